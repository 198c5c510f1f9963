// Package generate generates passwords.
package generate

import (
	"crypto/rand"
	"fmt"
	"math/big"
	"slices"
	"strings"
)

// Limits of the length of a password. The minimum length has more than 90 bits of entropy.
const (
	MinLength = 16
	MaxLength = 1024
)

// Classes of characters. The symbols have no special meaning in quoted strings of shells,
// connection strings and configuration files.
const (
	lower   = "abcdefghijklmnopqrstuvwxyz"
	upper   = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	digits  = "0123456789"
	symbols = "-._~!*+=:,@%^"
)

// Password returns a random password of letters, digits and optionally symbols. It starts with a
// letter and has at least one character of each class. It fails if the length is out of range.
func Password(length int, withSymbols bool) (string, error) {
	if length < MinLength || length > MaxLength {
		return "", fmt.Errorf("password length must be %d to %d characters", MinLength, MaxLength)
	}
	classes := []string{lower, upper, digits}
	if withSymbols {
		classes = append(classes, symbols)
	}
	alphabet := strings.Join(classes, "")

	b := make([]byte, length)
	missing := func(class string) bool { return !strings.ContainsAny(class, string(b)) }
	// Generating all characters again, instead of inserting a missing class, keeps all passwords
	// equally likely.
	for {
		b[0] = pick(lower + upper)
		for i := range b[1:] {
			b[i+1] = pick(alphabet)
		}
		if !slices.ContainsFunc(classes, missing) {
			return string(b), nil
		}
	}
}

func pick(alphabet string) byte {
	i, err := rand.Int(rand.Reader, big.NewInt(int64(len(alphabet))))
	if err != nil {
		panic(err) // The reader never returns an error.
	}
	return alphabet[i.Int64()]
}

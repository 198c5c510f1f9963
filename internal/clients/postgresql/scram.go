package postgresql

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/xdg-go/stringprep"
)

const (
	// scramIterations is PostgreSQL's default (scram_iterations) and the minimum of RFC 7677.
	scramIterations = 4096
	scramSaltBytes  = 16
)

// validatePassword returns an ErrInvalidPassword if a password is empty or
// blank, is not valid UTF-8, or contains a NUL. PostgreSQL treats an empty password as no password.
func validatePassword(password string) error {
	switch {
	case strings.TrimSpace(password) == "":
		return errorf(ErrInvalidPassword, "password cannot be used: it is empty")
	case !utf8.ValidString(password):
		return errorf(ErrInvalidPassword, "password cannot be used: it is not valid UTF-8")
	case strings.ContainsRune(password, 0):
		return errorf(ErrInvalidPassword, "password cannot be used: it contains a NUL character")
	}
	return nil
}

// EncodePassword returns the value for the PASSWORD clause of a role: the password itself, or its
// SCRAM-SHA-256 verifier. RFC 5802 and RFC 7677 describe that, and the documentation of pg_authid its format.
func EncodePassword(password string, plaintext bool) (string, error) {
	if err := validatePassword(password); err != nil {
		return "", err
	}
	if plaintext {
		return password, nil
	}
	salt := make([]byte, scramSaltBytes)
	rand.Read(salt) //nolint:errcheck // Never fails, see crypto/rand.
	return verifierWith(password, salt)
}

func verifierWith(password string, salt []byte) (string, error) {
	salted, err := pbkdf2.Key(sha256.New, prepare(password), salt, scramIterations, sha256.Size)
	if err != nil {
		return "", errorf(ErrInvalidPassword, "cannot derive a key from the password")
	}
	stored := sha256.Sum256(mac(salted, "Client Key"))
	b64 := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("SCRAM-SHA-256$%d:%s$%s:%s", scramIterations, b64(salt), b64(stored[:]), b64(mac(salted, "Server Key"))), nil
}

func mac(key []byte, message string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(message))
	return h.Sum(nil)
}

// prepare applies SASLprep (RFC 4013). Like PostgreSQL and libpq, it does not change ASCII
// passwords, and passwords that the profile does not allow.
func prepare(password string) string {
	p, err := stringprep.SASLprep.Prepare(password)
	if err != nil || p == "" {
		return password
	}
	return p
}

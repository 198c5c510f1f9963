package generate

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestPassword(t *testing.T) {
	type args struct {
		length  int
		symbols bool
	}
	cases := map[string]struct {
		args    args
		classes []string
		invalid bool
	}{
		"Shortest": {
			args:    args{length: MinLength},
			classes: []string{lower, upper, digits},
		},
		"Symbols": {
			args:    args{length: MinLength, symbols: true},
			classes: []string{lower, upper, digits, symbols},
		},
		"Longest": {
			args:    args{length: MaxLength, symbols: true},
			classes: []string{lower, upper, digits, symbols},
		},
		"TooShort": {
			args:    args{length: MinLength - 1},
			invalid: true,
		},
		"TooLong": {
			args:    args{length: MaxLength + 1},
			invalid: true,
		},
		"Negative": {
			args:    args{length: -1},
			invalid: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for range 200 {
				got, err := Password(tc.args.length, tc.args.symbols)
				if (err != nil) != tc.invalid {
					t.Fatalf("Password(...): unexpected error %v", err)
				}
				if tc.invalid {
					return
				}
				if len(got) != tc.args.length {
					t.Fatal("wrong length")
				}
				if !strings.ContainsAny(got[:1], lower+upper) {
					t.Fatal("the first character is not a letter")
				}
				for i, c := range tc.classes {
					if !strings.ContainsAny(got, c) {
						t.Fatalf("no character of class %d", i)
					}
				}
				if strings.Trim(got, strings.Join(tc.classes, "")) != "" {
					t.Fatal("unexpected character")
				}
			}
		})
	}
}

// TestAlphabet verifies that no character needs escaping in shells, connection strings, URIs and
// configuration files.
func TestAlphabet(t *testing.T) {
	const special = "\"'`\\$&;|<>()[]{}#/? \t\r\n"
	if i := strings.IndexAny(lower+upper+digits+symbols, special); i >= 0 {
		t.Errorf("character %d of the alphabet needs escaping", i)
	}
}

// TestPasswordsDifferBetweenProcesses verifies that two processes generate different passwords.
func TestPasswordsDifferBetweenProcesses(t *testing.T) {
	const child = "TERDUT_TEST_GENERATE"
	if os.Getenv(child) != "" {
		p, err := Password(MaxLength, true)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Println("password", p)
		return
	}
	var passwords [2]string
	for i := range passwords {
		c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestPasswordsDifferBetweenProcesses$")
		c.Env = append(os.Environ(), child+"=1")
		out, err := c.Output()
		if err != nil {
			t.Fatal(err)
		}
		_, passwords[i], _ = strings.Cut(string(out), "password ")
		if len(passwords[i]) < MaxLength {
			t.Fatal("the process has no output")
		}
		passwords[i] = passwords[i][:MaxLength]
	}
	if passwords[0] == passwords[1] {
		t.Error("the passwords are equal")
	}
}

// TestUniformDistribution verifies with a chi-squared test that all characters are equally likely. Taking the
// remainder of a random byte, for example, would make the first eight characters more likely.
func TestUniformDistribution(t *testing.T) {
	const samples, length = 10000, 32
	alphabet := lower + upper + digits
	counts := map[rune]float64{}
	seen := map[string]bool{}
	for range samples {
		p, err := Password(length, false)
		if err != nil {
			t.Fatal(err)
		}
		if seen[p] {
			t.Fatal("duplicate password")
		}
		seen[p] = true
		// The first character is always a letter.
		for _, r := range p[1:] {
			counts[r]++
		}
	}

	want := float64(samples*(length-1)) / float64(len(alphabet))
	var chi float64
	for _, r := range alphabet {
		d := counts[r] - want
		chi += d * d / want
	}
	// With 61 degrees of freedom, the mean is 61 and the standard deviation is the square root of
	// 122.
	if limit := 61 + 10*math.Sqrt(122); chi > limit {
		t.Errorf("characters are not equally likely: chi squared is %.0f, want at most %.0f", chi, limit)
	}
}

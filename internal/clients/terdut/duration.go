package terdut

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// A Duration is encoded in Go's notation, such as "15m0s". A number is decoded as seconds.
type Duration time.Duration

// MarshalJSON implements json.Marshaler.
func (d Duration) MarshalJSON() ([]byte, error) { return json.Marshal(time.Duration(d).String()) }

// UnmarshalJSON implements json.Unmarshaler.
func (d *Duration) UnmarshalJSON(b []byte) error {
	var text string
	var seconds *float64
	if json.Unmarshal(b, &seconds) == nil && seconds != nil {
		text = fmt.Sprintf("%.9fs", *seconds)
	} else if err := json.Unmarshal(b, &text); err != nil {
		return err
	}
	parsed, err := time.ParseDuration(text)
	*d = Duration(parsed)
	return err
}

// decodeTimeout returns the timeout of an object, which is in the field timeout or timeout_seconds
// (assumed).
func decodeTimeout(b []byte) (Duration, error) {
	var t struct {
		Timeout *Duration `json:"timeout"`
		Seconds *Duration `json:"timeout_seconds"`
	}
	if err := json.Unmarshal(b, &t); err != nil {
		return 0, err
	}
	if timeout := cmp.Or(t.Timeout, t.Seconds); timeout != nil {
		return *timeout, nil
	}
	return 0, errors.New("the timeout is missing")
}

package main

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
	"time"
)

// TestRender verifies that the recording is valid XML with all commands and their output.
func TestRender(t *testing.T) {
	long := strings.Repeat("a", columns) + "b"
	svg := string(render([]step{
		{command: "cat <a> & b", output: " one\n\n" + long + "\n", took: time.Hour},
		{command: "true"},
	}))
	text := strings.Builder{}
	for d := xml.NewDecoder(strings.NewReader(svg)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatalf("%v\n%s", err, svg)
		}
		if c, ok := token.(xml.CharData); ok {
			text.Write(c)
		}
	}
	for _, want := range []string{"$ cat <a> & b\n", "\n one\n", "a\nb\n", "$ true\n"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("the recording does not have %q:\n%s", want, svg)
		}
	}
}

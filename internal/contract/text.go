package contract

import (
	"bytes"
	"encoding/base64"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

var byteOrderMarks = [][]byte{{0xEF, 0xBB, 0xBF}, {0xFF, 0xFE}, {0xFE, 0xFF}}

// checkPlainText reports mistakes that editors and terminals do not show. It does not report their
// position or number.
func (res *Result) checkPlainText(r Rule, value []byte) {
	violationIf := func(found bool, reason Reason) {
		if found {
			res.violation(r.Name, RulePlainText, reason)
		}
	}

	withoutMark := value
	for _, mark := range byteOrderMarks {
		if bytes.HasPrefix(value, mark) {
			res.violation(r.Name, RulePlainText, ReasonLeadingByteOrderMark)
			withoutMark = value[len(mark):]
			break
		}
	}
	violationIf(bytes.IndexByte(value, 0) >= 0, ReasonNULByte)
	violationIf(!utf8.Valid(value), ReasonNotUTF8)

	// Newlines at the end of PEM, and white space and quotes around JSON, belong to the syntax.
	_, isPEM := parsePEM(value)
	if isPEM || slices.Contains([]string{FormatPEM, FormatTLS, FormatJSON}, r.Format) {
		return
	}

	violationIf(bytes.HasSuffix(withoutMark, []byte("\r")) || bytes.HasSuffix(withoutMark, []byte("\r\n")), ReasonTrailingCarriageReturn)
	violationIf(bytes.HasSuffix(withoutMark, []byte("\n")) && !bytes.HasSuffix(withoutMark, []byte("\r\n")), ReasonTrailingNewline)

	line := bytes.TrimRight(withoutMark, "\r\n")
	text := bytes.TrimFunc(line, invisible)
	violationIf(len(text) != len(line), ReasonSurroundingSpace)
	violationIf(quoted(text), ReasonSurroundingQuotes)
	if doubleBase64(text) {
		res.warning(r.Name, RulePlainText, ReasonDoubleBase64)
	}
}

// invisible reports whether a character is white space or has no width.
func invisible(r rune) bool {
	return unicode.IsSpace(r) || strings.ContainsRune("\u00AD\u200B\u200C\u200D\u2060\uFEFF", r)
}

func quoted(text []byte) bool {
	first, size := utf8.DecodeRune(text)
	last, _ := utf8.DecodeLastRune(text)
	return len(text) > size && slices.Contains([]string{`""`, "''", "``", "“”", "‘’"}, string(first)+string(last))
}

// doubleBase64 reports whether a value is the base64 encoding of printable text. Usually it was then
// encoded twice by mistake. Some credentials look like this, so it is only a warning.
func doubleBase64(text []byte) bool {
	if len(text) < 4 {
		return false
	}
	decoded, err := base64.StdEncoding.Strict().DecodeString(string(text))
	if err != nil {
		decoded, err = base64.URLEncoding.Strict().DecodeString(string(text))
	}
	if err != nil || !utf8.Valid(decoded) {
		return false
	}
	decoded = bytes.TrimRight(decoded, "\r\n")
	return len(decoded) > 0 && !bytes.ContainsFunc(decoded, func(r rune) bool { return !unicode.IsPrint(r) })
}

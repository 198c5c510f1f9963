package contract

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"net/url"
	"regexp"
)

// checkFormat returns ReasonNone if the value has the format. Parser errors are dropped: they can
// quote the value.
func checkFormat(format string, value []byte) Reason {
	switch format {
	case FormatJSON:
		if !json.Valid(value) {
			return ReasonInvalidJSON
		}
	case FormatURI:
		if !validURI(value) {
			return ReasonInvalidURI
		}
	case FormatPEM, FormatTLS:
		if _, ok := parsePEM(value); !ok {
			return ReasonInvalidPEM
		}
	}
	return ReasonNone
}

// uriCharacters matches the characters of RFC 3986. Go's parser also accepts others, for example a
// space in a query.
var uriCharacters = regexp.MustCompile(`\A(?:[-A-Za-z0-9._~:/?#\[\]@!$&'()*+,;=]|%[0-9A-Fa-f]{2})*\z`)

// validURI reports whether a value is a URI with a scheme. A host is not needed, as in
// urn:isbn:0451450523.
func validURI(value []byte) bool {
	if !uriCharacters.Match(value) || bytes.Count(value, []byte("#")) > 1 {
		return false
	}
	u, err := url.Parse(string(value))
	return err == nil && u.Scheme != ""
}

var (
	pemBegin = []byte("-----BEGIN ")
	pemEnd   = []byte("-----END ")
	pemSpace = " \t\r\n"
)

// parsePEM returns the PEM blocks of a value. It returns false if there is anything else but white
// space. pem.Decode skips text and broken blocks, so parsePEM checks that each call consumed
// exactly one block.
func parsePEM(value []byte) ([]*pem.Block, bool) {
	var blocks []*pem.Block
	for rest := value; ; {
		trimmed := bytes.TrimLeft(rest, pemSpace)
		if len(trimmed) == 0 {
			return blocks, len(blocks) > 0
		}
		space := rest[:len(rest)-len(trimmed)] // A block must start at the beginning of a line.
		indented := bytes.HasSuffix(space, []byte(" ")) || bytes.HasSuffix(space, []byte("\t"))
		if indented || !bytes.HasPrefix(trimmed, pemBegin) {
			return nil, false
		}
		block, next := pem.Decode(trimmed)
		if block == nil || len(block.Bytes) == 0 {
			return nil, false
		}
		consumed := trimmed[:len(trimmed)-len(next)]
		if bytes.Count(consumed, pemBegin) != 1 || bytes.Count(consumed, pemEnd) != 1 {
			return nil, false
		}
		blocks = append(blocks, block)
		rest = next
	}
}

package contract

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"net/netip"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// This file checks values with the format TLS: the certificate chain of a server with its private
// key, or a bundle of CA certificates. "Key" alone means a key of the Secret.

const (
	defaultPrivateKey = "tls.key"

	maxHostNames   = 32
	maxWarningDays = 3650

	// Larger values are not parsed: the time to check a private key grows much faster than its
	// size. The largest RSA key that Go's TLS accepts has less than 5 KiB.
	maxCertificates     = 1024
	maxCertificateBytes = 64 << 10
	maxPrivateKeyBytes  = 8 << 10

	day = 24 * time.Hour
)

// Uses of certificates. The default is TLSServer.
const (
	// TLSServer is the certificate chain of a server. The leaf is first, and each certificate is
	// issued by the next one. All of them must be valid now. The private key must belong to the
	// leaf. Whether clients trust the chain is not checked.
	TLSServer = "Server"

	// TLSCA is a bundle of CA certificates in any order. At least one must be valid now.
	// Certificates that are not from a CA must be self-signed.
	TLSCA = "CA"
)

// checkTLS checks certificates and their private key. data is the whole Secret, and readable has
// the values within the size limit. If the value is not PEM, checkFormat reports it.
func (res *Result) checkTLS(r Rule, readable, data map[string][]byte, now time.Time) {
	blocks, ok := parsePEM(readable[r.Name])
	if !ok {
		return
	}
	certs, reason := parseCertificates(blocks)
	if reason != ReasonNone {
		res.violation(r.Name, RuleTLS, reason)
		return
	}

	options := orEmpty(r.TLS)
	if options.Use == TLSCA {
		res.checkCABundle(r.Name, certs, options, now)
		return
	}

	privateKeyReason := checkPrivateKey(privateKeyName(r), certs, readable, data)
	if privateKeyReason != ReasonNone {
		res.violation(r.Name, RuleTLS, privateKeyReason)
	}
	for _, c := range certs {
		if reason := res.checkValidity(c, now); reason != ReasonNone {
			res.violation(r.Name, RuleTLS, reason)
		}
	}
	res.addExpiry(r.Name, slices.MinFunc(certs, byExpiry).NotAfter, options, now)
	if privateKeyReason != ReasonTLSLeafNotFirst { // Otherwise checkChain would check the wrong leaf.
		res.checkChain(r.Name, certs, options.HostNames)
	}
}

// validTLS reports whether the TLS options of the rule for a key are valid.
func validTLS(t *v1alpha1.TLSRule, name string) bool {
	if t.WarningDays < 0 || t.WarningDays > maxWarningDays {
		return false
	}
	if t.Use == TLSCA {
		return len(t.HostNames) == 0 // PrivateKey is ignored, because it has a default.
	}
	isServer := t.Use == "" || t.Use == TLSServer
	privateKeyValid := t.PrivateKey == "" || (ValidKey(t.PrivateKey) && t.PrivateKey != name)
	hostsValid := len(t.HostNames) <= maxHostNames && !slices.ContainsFunc(t.HostNames, invalidHost)
	return isServer && privateKeyValid && hostsValid
}

// invalidHost reports whether a host is neither an IP address nor a DNS name or wildcard.
func invalidHost(host string) bool {
	_, err := netip.ParseAddr(host)
	return err != nil && len(validation.IsDNS1123SubdomainWithUnderscore(strings.ToLower(strings.TrimPrefix(host, "*.")))) > 0
}

// privateKeyName returns the Secret key that has the private key, or "" if the rule needs none.
func privateKeyName(r Rule) string {
	options := orEmpty(r.TLS)
	if r.Format != FormatTLS || options.Use == TLSCA {
		return ""
	}
	return cmp.Or(options.PrivateKey, defaultPrivateKey)
}

func parseCertificates(blocks []*pem.Block) ([]*x509.Certificate, Reason) {
	if len(blocks) > maxCertificates {
		return nil, ReasonTLSCertificateInvalid
	}
	certs := make([]*x509.Certificate, 0, len(blocks))
	for _, b := range blocks {
		if b.Type != "CERTIFICATE" {
			return nil, ReasonTLSUnexpectedBlock
		}
		if len(b.Bytes) > maxCertificateBytes {
			return nil, ReasonTLSCertificateInvalid
		}
		c, err := x509.ParseCertificate(b.Bytes)
		if err != nil {
			return nil, ReasonTLSCertificateInvalid
		}
		certs = append(certs, c)
	}
	return certs, ReasonNone
}

// checkChain checks the order of a server's certificates, and the host names of the first one.
func (res *Result) checkChain(key string, certs []*x509.Certificate, hostNames []string) {
	leaf := certs[0]
	if leaf.IsCA && slices.ContainsFunc(certs, func(c *x509.Certificate) bool { return !c.IsCA }) {
		res.violation(key, RuleTLS, ReasonTLSLeafNotFirst)
		return
	}
	for i := 1; i < len(certs); i++ {
		if !bytes.Equal(certs[i-1].RawIssuer, certs[i].RawSubject) {
			res.violation(key, RuleTLS, ReasonTLSChainOutOfOrder)
		}
	}
	for _, host := range hostNames {
		if leaf.VerifyHostname(host) != nil {
			res.violation(key, RuleTLS, ReasonTLSHostNameMismatch)
		}
	}
}

// checkCABundle checks CA certificates. One that is not valid now is only a warning if another one is.
func (res *Result) checkCABundle(key string, certs []*x509.Certificate, options *v1alpha1.TLSRule, now time.Time) {
	var invalid []Reason
	for _, c := range certs {
		if reason := res.checkValidity(c, now); reason != ReasonNone {
			invalid = append(invalid, reason)
		}
		if !c.IsCA && !bytes.Equal(c.RawIssuer, c.RawSubject) {
			res.violation(key, RuleTLS, ReasonTLSNotCA)
		}
	}
	report := res.warning
	if len(invalid) == len(certs) {
		report = res.violation
	}
	for _, reason := range invalid {
		report(key, RuleTLS, reason)
	}
	res.addExpiry(key, slices.MaxFunc(certs, byExpiry).NotAfter, options, now)
}

func byExpiry(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }

// addExpiry adds the expiry time of a value, and a warning if it is near.
func (res *Result) addExpiry(key string, notAfter time.Time, options *v1alpha1.TLSRule, now time.Time) {
	certificate := v1alpha1.CertificateStatus{Key: key}
	certificate.NotAfter.Time = notAfter.UTC()
	res.Certificates = append(res.Certificates, certificate)

	if options.WarningDays > 0 {
		warning := time.Duration(options.WarningDays) * day
		if left := notAfter.Sub(now); left >= 0 && left <= warning {
			res.warning(key, RuleTLS, ReasonTLSExpiresSoon)
		}
		res.changesAt(notAfter.Add(-warning), now)
	}
}

// changesAt sets NextChange to t, if t is the earliest change in the future so far.
func (res *Result) changesAt(t, now time.Time) {
	if t.After(now) && (res.NextChange.IsZero() || t.Before(res.NextChange)) {
		res.NextChange = t.UTC()
	}
}

// checkValidity returns ReasonNone if a certificate is valid now. It also updates NextChange.
func (res *Result) checkValidity(c *x509.Certificate, now time.Time) Reason {
	res.changesAt(c.NotBefore, now)
	res.changesAt(c.NotAfter.Add(time.Nanosecond), now) // At NotAfter it is still valid.
	switch {
	case now.Before(c.NotBefore):
		return ReasonTLSNotYetValid
	case now.After(c.NotAfter):
		return ReasonTLSExpired
	}
	return ReasonNone
}

// checkPrivateKey returns ReasonNone if the named private key belongs to the first certificate.
func checkPrivateKey(name string, certs []*x509.Certificate, readable, data map[string][]byte) Reason {
	if _, exists := data[name]; !exists {
		return ReasonTLSPrivateKeyMissing
	}
	value, ok := readable[name]
	if !ok {
		return ReasonNone // It is too large, which readableValues has reported.
	}
	public, ok := publicKey(value)
	if !ok {
		return ReasonTLSPrivateKeyInvalid
	}
	position := slices.IndexFunc(certs, func(c *x509.Certificate) bool {
		certified, ok := c.PublicKey.(interface{ Equal(x crypto.PublicKey) bool })
		return ok && certified.Equal(public)
	})
	switch {
	case position < 0:
		return ReasonTLSPrivateKeyMismatch
	case position > 0:
		return ReasonTLSLeafNotFirst
	}
	return ReasonNone
}

// publicKey returns the public key of a private key in PEM format.
func publicKey(value []byte) (crypto.PublicKey, bool) {
	blocks, ok := parsePEM(value)
	if ok && len(blocks) == 2 && blocks[0].Type == "EC PARAMETERS" {
		blocks = blocks[1:] // OpenSSL writes parameters before EC keys.
	}
	if !ok || len(blocks) != 1 {
		return nil, false
	}
	if encrypted := len(blocks[0].Headers) > 0; encrypted || len(blocks[0].Bytes) > maxPrivateKeyBytes {
		return nil, false
	}

	var private any
	var err error
	switch der := blocks[0].Bytes; blocks[0].Type {
	case "RSA PRIVATE KEY":
		private, err = x509.ParsePKCS1PrivateKey(der)
	case "EC PRIVATE KEY":
		private, err = x509.ParseECPrivateKey(der)
	case "PRIVATE KEY":
		private, err = x509.ParsePKCS8PrivateKey(der)
	}
	signer, ok := private.(crypto.Signer)
	if err != nil || !ok {
		return nil, false
	}
	return signer.Public(), true
}

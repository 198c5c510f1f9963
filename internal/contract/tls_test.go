package contract

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math"
	"math/big"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// A pair is a certificate and its private key.
type pair struct {
	cert *x509.Certificate
	key  crypto.Signer
}

func (p pair) pem() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: p.cert.Raw}))
}

func pkcs8(t testing.TB, key any) string {
	t.Helper()
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}

// issue returns a certificate that is valid until the given number of days after testNow.
func issue(t testing.TB, name string, issuer *pair, key crypto.Signer, ca bool, days int, hosts ...string) pair {
	t.Helper()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, IsCA: ca, BasicConstraintsValid: true,
		NotBefore: testNow.Add(-100 * day), NotAfter: testNow.Add(time.Duration(days) * day), DNSNames: hosts,
		IPAddresses: []net.IP{net.ParseIP("10.0.0.1")},
	}
	if issuer == nil {
		issuer = &pair{template, key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.cert, key.Public(), issuer.key)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return pair{cert, key}
}

func ecKey(t testing.TB) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// TestTLSMaterial verifies certificate chains, CA bundles and private keys.
func TestTLSMaterial(t *testing.T) {
	root := issue(t, "root", nil, ecKey(t), true, 1000)
	oldRoot := issue(t, "old root", nil, ecKey(t), true, -1)
	other := issue(t, "intermediate", &root, ecKey(t), true, 500)
	leaf := issue(t, "leaf", &other, ecKey(t), false, 90, "a.example", "*.b.example")
	fiveDays := issue(t, "leaf", &root, ecKey(t), false, 5)
	expired := issue(t, "leaf", &root, ecKey(t), false, -1)
	self := issue(t, "self", nil, ecKey(t), true, 30)
	stranger := pkcs8(t, ecKey(t))

	rsaKey, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	_, edKey, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	rsaLeaf, edLeaf := issue(t, "rsa", &root, rsaKey, false, 90), issue(t, "ed", &root, edKey, false, 90)
	sec1DER, err := x509.MarshalECPrivateKey(leaf.key.(*ecdsa.PrivateKey))
	if err != nil {
		t.Fatal(err)
	}
	sec1 := string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: sec1DER}))
	pkcs1 := string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(rsaKey)}))
	params := "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"
	broken := "-----BEGIN CERTIFICATE-----\nQUJD\n-----END CERTIFICATE-----\n"
	key := pkcs8(t, leaf.key)
	chain := leaf.pem() + other.pem() + root.pem()
	ca := &v1alpha1.TLSRule{Use: TLSCA}

	cases := map[string]struct {
		crt, key  string
		tls       *v1alpha1.TLSRule
		at        time.Time
		want      []Reason
		warnings  []Reason
		wantDays  int
		noEnd     bool
		noFindPEM bool
	}{
		"chain":                      {crt: chain, key: key, wantDays: 90},
		"leaf only, SEC 1 key":       {crt: leaf.pem(), key: sec1, wantDays: 90},
		"key with EC parameters":     {crt: leaf.pem(), key: params + sec1, wantDays: 90},
		"RSA, PKCS 1":                {crt: rsaLeaf.pem(), key: pkcs1, wantDays: 90},
		"RSA, PKCS 8":                {crt: rsaLeaf.pem(), key: pkcs8(t, rsaKey), wantDays: 90},
		"Ed25519":                    {crt: edLeaf.pem(), key: pkcs8(t, edKey), wantDays: 90},
		"self-signed":                {crt: self.pem(), key: pkcs8(t, self.key), wantDays: 30},
		"key of another certificate": {crt: chain, key: stranger, want: []Reason{ReasonTLSPrivateKeyMismatch}, wantDays: 90},
		"key of another type":        {crt: chain, key: pkcs1, want: []Reason{ReasonTLSPrivateKeyMismatch}, wantDays: 90},
		"no private key":             {crt: chain, want: []Reason{ReasonTLSPrivateKeyMissing}, wantDays: 90},
		"text before the key":        {crt: chain, key: "junk\n" + key, want: []Reason{ReasonTLSPrivateKeyInvalid}, wantDays: 90},
		"encrypted key": {
			crt: chain, key: strings.ReplaceAll(key, "PRIVATE", "ENCRYPTED PRIVATE"), want: []Reason{ReasonTLSPrivateKeyInvalid}, wantDays: 90,
		},
		"root first":                {crt: root.pem() + other.pem() + leaf.pem(), key: key, want: []Reason{ReasonTLSLeafNotFirst}, wantDays: 90},
		"leaf of another key first": {crt: fiveDays.pem() + leaf.pem(), key: key, want: []Reason{ReasonTLSLeafNotFirst}, wantDays: 5},
		"chain out of order":        {crt: leaf.pem() + root.pem() + other.pem(), key: key, want: []Reason{ReasonTLSChainOutOfOrder}, wantDays: 90},
		"expired leaf":              {crt: expired.pem() + root.pem(), key: pkcs8(t, expired.key), want: []Reason{ReasonTLSExpired}, wantDays: -1},
		"before NotBefore":          {crt: leaf.pem(), key: key, at: testNow.Add(-100*day - 1), want: []Reason{ReasonTLSNotYetValid}, wantDays: 190},
		"at NotBefore":              {crt: leaf.pem(), key: key, at: testNow.Add(-100 * day), wantDays: 190},
		"at NotAfter":               {crt: leaf.pem(), key: key, at: testNow.Add(90 * day), wantDays: 0},
		"after NotAfter":            {crt: leaf.pem(), key: key, at: testNow.Add(90*day + 1), want: []Reason{ReasonTLSExpired}, wantDays: -1},
		"expires within warningDays": {
			crt: fiveDays.pem(), key: pkcs8(t, fiveDays.key), tls: &v1alpha1.TLSRule{WarningDays: 5}, warnings: []Reason{ReasonTLSExpiresSoon}, wantDays: 5,
		},
		"expires after warningDays": {crt: fiveDays.pem(), key: pkcs8(t, fiveDays.key), tls: &v1alpha1.TLSRule{WarningDays: 4}, wantDays: 5},
		"host names match": {
			crt: chain, key: key, tls: &v1alpha1.TLSRule{HostNames: []string{"a.example", "x.b.example", "*.b.example", "10.0.0.1"}}, wantDays: 90,
		},
		"host names do not match": {
			crt: chain, key: key, tls: &v1alpha1.TLSRule{HostNames: []string{"a.example", "c.example", "d.example"}}, want: []Reason{ReasonTLSHostNameMismatch},
			wantDays: 90,
		},
		"common name is not a host name": {
			crt: chain, key: key, tls: &v1alpha1.TLSRule{HostNames: []string{"leaf"}}, want: []Reason{ReasonTLSHostNameMismatch}, wantDays: 90,
		},
		"private key among the certificates":    {crt: leaf.pem() + key, key: key, want: []Reason{ReasonTLSUnexpectedBlock}, noEnd: true},
		"invalid certificate":                   {crt: leaf.pem() + broken, key: key, want: []Reason{ReasonTLSCertificateInvalid}, noEnd: true},
		"text before the certificate":           {crt: "subject=leaf\n" + leaf.pem(), key: key, want: []Reason{ReasonInvalidPEM}, noEnd: true, noFindPEM: true},
		"CA bundle":                             {crt: root.pem() + self.pem() + other.pem(), tls: ca, wantDays: 1000},
		"CA bundle with an expired certificate": {crt: oldRoot.pem() + root.pem(), tls: ca, warnings: []Reason{ReasonTLSExpired}, wantDays: 1000},
		"CA bundle without a valid certificate": {crt: oldRoot.pem(), tls: ca, want: []Reason{ReasonTLSExpired}, wantDays: -1},
		"CA bundle with a leaf":                 {crt: root.pem() + leaf.pem(), tls: ca, want: []Reason{ReasonTLSNotCA}, wantDays: 1000},
		"CA bundle expires within warningDays": {
			crt: self.pem(), tls: &v1alpha1.TLSRule{Use: TLSCA, WarningDays: 30}, warnings: []Reason{ReasonTLSExpiresSoon}, wantDays: 30,
		},
		"CA bundle with one certificate that expires soon": {crt: self.pem() + root.pem(), tls: &v1alpha1.TLSRule{Use: TLSCA, WarningDays: 30}, wantDays: 1000},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.at.IsZero() {
				tc.at = testNow
			}
			data := map[string][]byte{"tls.crt": []byte(tc.crt)}
			if tc.key != "" {
				data["tls.key"] = []byte(tc.key)
			}
			got := Evaluate([]Rule{{Name: "tls.crt", Format: FormatTLS, TLS: tc.tls}}, data, tc.at)

			rule := RuleTLS
			if tc.noFindPEM {
				rule = RuleFormat
			}
			list := func(reasons []Reason) []Violation {
				var v []Violation
				for _, r := range reasons {
					v = append(v, Violation{Key: "tls.crt", Rule: rule, Reason: r})
				}
				return v
			}
			if diff := cmp.Diff(list(tc.want), got.Violations); diff != "" {
				t.Errorf("Evaluate(...): -want violations, +got:\n%s", diff)
			}
			if diff := cmp.Diff(list(tc.warnings), got.Warnings); diff != "" {
				t.Errorf("Evaluate(...): -want warnings, +got:\n%s", diff)
			}
			switch {
			case tc.noEnd && len(got.Certificates) > 0:
				t.Errorf("Evaluate(...): want no certificate, got %v", got.Certificates)
			case !tc.noEnd && (len(got.Certificates) != 1 || int(math.Floor(got.Certificates[0].NotAfter.Sub(tc.at).Hours()/24)) != tc.wantDays):
				t.Errorf("Evaluate(...): want %d days left, got %v", tc.wantDays, got.Certificates)
			}
		})
	}

	t.Run("next change", func(t *testing.T) {
		rules := []Rule{{Name: "tls.crt", Format: FormatTLS, TLS: &v1alpha1.TLSRule{WarningDays: 10}}}
		data := map[string][]byte{"tls.crt": []byte(chain), "tls.key": []byte(key)}
		// The result changes at each of these times, and the previous result announces it.
		moments := []time.Time{testNow.Add(-100 * day), testNow.Add(80 * day), testNow.Add(90*day + 1)}
		at := testNow.Add(-200 * day)
		for _, want := range moments {
			before := Evaluate(rules, data, at)
			if !before.NextChange.Equal(want) {
				t.Fatalf("at %s: want the next change at %s, got %s", at, want, before.NextChange)
			}
			justBefore, then := Evaluate(rules, data, want.Add(-1)), Evaluate(rules, data, want)
			if cmp.Equal(justBefore.Violations, then.Violations) && cmp.Equal(justBefore.Warnings, then.Warnings) {
				t.Errorf("at %s: want another result", want)
			}
			at = want
		}
		if got := Evaluate(rules, data, testNow.Add(2000*day)).NextChange; !got.IsZero() {
			t.Errorf("want no next change after all have expired, got %s", got)
		}
	})

	t.Run("large private key", func(t *testing.T) {
		huge := string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: bytes.Repeat([]byte{0x30}, maxPrivateKeyBytes+1)}))
		if _, ok := publicKey([]byte(huge)); ok {
			t.Error("a huge private key was parsed")
		}
	})
}

package transport

import (
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/internal/net/certs"
)

// reissue signs a changed copy of a certificate.
func (a *authority) reissue(t *testing.T, cert x509.Certificate, change func(*x509.Certificate)) (*x509.Certificate, []byte) {
	t.Helper()
	cert.RawSubject = nil
	cert.Subject = pkix.Name{CommonName: "renewed " + cert.Subject.CommonName}
	if change != nil {
		change(&cert)
	}
	der, err := x509.CreateCertificate(rand.Reader, &cert, a.cert, cert.PublicKey, a.key)
	if err != nil {
		t.Fatal(err)
	}
	issued, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return issued, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func TestARenewalIsUsedOnlyOncePeersWouldAcceptIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root, next, intermediate := newAuthority(t), newAuthority(t), newAuthority(t)
		intermediate.cert, intermediate.pem = root.reissue(t, *intermediate.cert, nil)
		certFile, keyFile, caFile := root.write(t, t.TempDir(), "node", loopback())
		pair, err := certs.Open(certFile, keyFile)
		if err != nil {
			t.Fatal(err)
		}
		mutual, err := NewMutualTLS(pair, caFile)
		if err != nil {
			t.Fatal(err)
		}
		mutual.VerifyRenewals(mutual.pair, "127.0.0.1")
		var log strings.Builder
		pair.LogTo(slog.New(slog.NewTextHandler(&log, nil)))
		first := *pair.Current().Leaf

		for _, c := range []struct {
			by     *authority
			change func(*x509.Certificate)
			says   string
			fix    func(renewed []byte)
		}{
			{root, func(c *x509.Certificate) { c.ExtKeyUsage = c.ExtKeyUsage[:1] }, "clientAuth", nil},
			{root, func(c *x509.Certificate) { c.IPAddresses = nil }, "127.0.0.1", nil},
			{root, func(c *x509.Certificate) { c.ExtKeyUsage = c.ExtKeyUsage[1:] }, "serverAuth", nil},
			{root, func(c *x509.Certificate) { c.NotBefore = time.Now().Add(time.Minute) }, "valid only from", func([]byte) { time.Sleep(time.Minute) }},
			{intermediate, nil, "intermediate", func(renewed []byte) { os.WriteFile(certFile, slices.Concat(renewed, intermediate.pem), 0o600) }},
			{next, nil, "SIGHUP", func([]byte) {
				os.WriteFile(caFile, slices.Concat(root.pem, next.pem), 0o600)
				if pair.Err() == nil {
					t.Error("an added CA is trusted before Reload")
				}
				if err := mutual.Reload(); err != nil {
					t.Fatal(err)
				}
			}},
		} {
			working := pair.Current()
			log.Reset()
			renewed, text := c.by.reissue(t, first, c.change)
			os.WriteFile(certFile, text, 0o600)
			for range 2 {
				time.Sleep(time.Second)
				if pair.Current() != working || pair.Err() == nil || strings.Count(log.String(), c.says) != 1 {
					t.Fatalf("%s: the error is %v, and the log has %s", c.says, pair.Err(), &log)
				}
			}
			if c.fix == nil {
				continue
			}

			c.fix(text)
			if !pair.Current().Leaf.Equal(renewed) || pair.Err() != nil {
				t.Fatalf("%s: the renewal is not used after the fix: %v", c.says, pair.Err())
			}
		}

		mutual.VerifyRenewals(mutual.pair, "elsewhere")
		renewed, text := root.reissue(t, first, nil)
		os.WriteFile(certFile, text, 0o600)
		if !pair.Current().Leaf.Equal(renewed) || pair.Err() == nil {
			t.Errorf("a certificate that fails the check itself is kept, or the error is %v", pair.Err())
		}
	})
}

package settings

import (
	"os"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/net/certs"
)

// issue replaces a folder's files by a node's certificate from a new CA.
func issue(t *testing.T, dir string) (cert, key, ca string) {
	t.Helper()
	authority, err := certs.NewAuthority("test", time.Now(), 2*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	node, err := authority.NewNode("node", []string{"127.0.0.1"}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}

	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if err := node.Write(dir, false); err != nil {
		t.Fatal(err)
	}
	return node.Files(dir)
}

func TestHTTPKeepsItsCertificateOnlyIfThatIsTheClusters(t *testing.T) {
	for _, shared := range []bool{true, false} {
		dir := t.TempDir()
		cert, key, ca := issue(t, dir)
		flags := []string{"--data-dir=x", "--tls-cert=" + cert, "--tls-key=" + key, "--tls-ca=" + ca}
		if !shared {
			dir = t.TempDir()
			cert, key, _ = issue(t, dir)
		}
		_, s, err := resolve(t, append(flags, "--http-tls-cert="+cert, "--http-tls-key="+key), nil)
		if err != nil {
			t.Fatal(err)
		}

		before := s.HTTPCertificate.Current()
		issue(t, dir)

		kept := s.HTTPCertificate.Current() == before
		if err := s.HTTPCertificate.Err(); kept != shared || (err != nil) != shared {
			t.Errorf("with a shared file: %t; the old certificate is kept: %t, with the error %v", shared, kept, err)
		}
	}
}

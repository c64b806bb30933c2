package localcluster

import (
	"crypto/x509"
	"path/filepath"
	"time"

	"github.com/stemedb/stemedb/internal/net/certs"
)

// certificateValidity outlasts any load test.
const certificateValidity = 365 * 24 * time.Hour

// Certificate is one that all nodes of a cluster share, since all of them are on 127.0.0.1.
type Certificate struct {
	CertFile, KeyFile, CAFile string
	Roots                     *x509.CertPool
}

// NewCertificate writes the files of a certificate from a new CA into a folder below dir.
func NewCertificate(dir string) (Certificate, error) {
	now, dir := time.Now(), filepath.Join(dir, "tls")

	authority, err := certs.NewAuthority("local cluster", now, 2*certificateValidity)
	if err != nil {
		return Certificate{}, err
	}
	node, err := authority.NewNode("node", []string{"127.0.0.1"}, now, certificateValidity)
	if err != nil {
		return Certificate{}, err
	}
	if err := node.Write(dir, false); err != nil {
		return Certificate{}, err
	}

	var c Certificate
	c.CertFile, c.KeyFile, c.CAFile = node.Files(dir)
	c.Roots, err = certs.ReadPool(c.CAFile)
	return c, err
}

package main

import (
	"crypto/x509"
	"fmt"
	"os"

	"github.com/stemedb/stemedb/api"
	"github.com/stemedb/stemedb/console"
	"github.com/stemedb/stemedb/doctor"
)

// console makes the web pages.
func (p *process) console(server *api.Server) (*console.Console, error) {
	roots, err := p.peerAuthorities()
	if err != nil {
		return nil, err
	}
	return console.New(console.Config{
		API: server, AuthEnabled: p.settings.AuthEnabled, Peers: doctor.HTTPClient(roots), Logger: p.log,
		TempDir: p.settings.Node.DataDir, // the only writable folder in a container
	})
}

// peerAuthorities may have signed the HTTP certificates of the other members: those of
// the system, and the cluster's own. nil means those of the system alone.
func (p *process) peerAuthorities() (*x509.CertPool, error) {
	if p.settings.HTTPCertificate == nil || p.settings.TLSCA == "" {
		return nil, nil
	}
	own, err := os.ReadFile(p.settings.TLSCA)
	if err != nil {
		return nil, fmt.Errorf("read tls-ca: %w", err)
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	roots.AppendCertsFromPEM(own)
	return roots, nil
}

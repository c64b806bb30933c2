package transport

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"os"
	"sync"

	"github.com/stemedb/stemedb/internal/certs"
)

// MutualTLS holds the settings for mutual TLS 1.3 between nodes. Both sides of every
// connection must show a certificate of a trusted authority, and the dialled one must
// hold the host or IP by which it was dialled. It is safe for concurrent use.
type MutualTLS struct {
	pair   *certs.Pair
	caFile string

	mu      sync.Mutex
	log     *slog.Logger
	caText  []byte      // what the file held last
	current *tls.Config // trusts every authority that was seen since the last Reload
}

// NewMutualTLS takes this node's certificate and key, and a PEM file of the authorities that
// sign the nodes' certificates. A renewed pair and an added authority count from the next
// handshake on, but a removed authority stays trusted until Reload.
func NewMutualTLS(pair *certs.Pair, caFile string) (*MutualTLS, error) {
	m := &MutualTLS{pair: pair, caFile: caFile, log: slog.New(slog.DiscardHandler)}
	if err := m.Reload(); err != nil {
		return nil, err
	}
	return m, nil
}

// LogTo sets where an added authority is logged.
func (m *MutualTLS) LogTo(log *slog.Logger) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.log = log
}

// VerifyRenewals keeps the working certificate in use while nodes that dial a host would refuse the renewed one.
func (m *MutualTLS) VerifyRenewals(host string) {
	m.pair.VerifyWith(func(pair *tls.Certificate) error { return certs.VerifyAsPeer(pair, m.Config().RootCAs, host) })
}

// Reload trusts exactly the authorities in the file, for new connections. After an error the previous ones stay in use.
func (m *MutualTLS) Reload() error {
	authorities, err := certs.ReadPool(m.caFile)
	if err != nil {
		return err
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.caText = nil
	m.current = m.trusting(authorities)
	return nil
}

// Config returns the settings for the next handshake.
func (m *MutualTLS) Config() *tls.Config {
	m.mu.Lock()
	defer m.mu.Unlock()
	text, _ := os.ReadFile(m.caFile) // a file that cannot be read changes nothing, and Reload reports it
	if bytes.Equal(text, m.caText) {
		return m.current
	}

	m.caText = text
	authorities := m.current.RootCAs.Clone()
	authorities.AppendCertsFromPEM(text)
	if !authorities.Equal(m.current.RootCAs) {
		m.current = m.trusting(authorities)
		m.log.Info("a CA was added to tls-ca, and is trusted from now on", "ca_file", m.caFile)
	}
	return m.current
}

func (m *MutualTLS) trusting(authorities *x509.CertPool) *tls.Config {
	return &tls.Config{
		MinVersion:           tls.VersionTLS13,
		ClientAuth:           tls.RequireAndVerifyClientCert,
		ClientCAs:            authorities,
		RootCAs:              authorities,
		GetCertificate:       m.pair.GetCertificate,
		GetClientCertificate: m.pair.GetClientCertificate,
	}
}

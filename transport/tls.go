package transport

import (
	"crypto/tls"
	"sync/atomic"

	"github.com/stemedb/stemedb/internal/net/certs"
)

// MutualTLS holds the settings for mutual TLS 1.3 between nodes. Both sides of every
// connection must show a certificate of a trusted authority, and the dialled one must
// hold the host or IP by which it was dialled. It is safe for concurrent use.
type MutualTLS struct {
	pair    *certs.Pair
	caFile  string
	current atomic.Pointer[tls.Config]
}

// NewMutualTLS takes this node's certificate and key, and a PEM file of the authorities that
// sign the nodes' certificates. A renewed pair is used for the next handshake, but the file
// of authorities is read only now and by Reload.
func NewMutualTLS(pair *certs.Pair, caFile string) (*MutualTLS, error) {
	m := &MutualTLS{pair: pair, caFile: caFile}
	if err := m.Reload(); err != nil {
		return nil, err
	}
	return m, nil
}

// VerifyRenewals keeps a pair's working certificate in use while nodes that dial a host would refuse the renewed one.
func (m *MutualTLS) VerifyRenewals(pair *certs.Pair, host string) {
	pair.VerifyWith(func(renewed *tls.Certificate) error { return certs.VerifyAsPeer(renewed, m.Config().RootCAs, host) })
}

// Reload reads the authorities again, for new connections. After an error the previous ones stay in use.
func (m *MutualTLS) Reload() error {
	authorities, err := certs.ReadPool(m.caFile)
	if err != nil {
		return err
	}
	m.current.Store(&tls.Config{
		MinVersion:           tls.VersionTLS13,
		ClientAuth:           tls.RequireAndVerifyClientCert,
		ClientCAs:            authorities,
		RootCAs:              authorities,
		GetCertificate:       m.pair.GetCertificate,
		GetClientCertificate: m.pair.GetClientCertificate,
	})
	return nil
}

// Config returns the settings for the next handshake.
func (m *MutualTLS) Config() *tls.Config { return m.current.Load() }

package bundle

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"
)

const (
	// format is the version of bundles and of the folder's state.
	format         = 1
	maxBundleBytes = 1 << 20
)

// Bundle is all that one node needs.
type Bundle struct {
	Format int `json:"bundle_format"`
	edition
	// Settings are by their names, and lack those that name the files below.
	Settings map[string]string `json:"settings"`
	// Authorities are those to trust, and Certificate is the node's with its key, both in PEM.
	Authorities string   `json:"authorities"`
	Certificate string   `json:"certificate"`
	GossipKeys  []string `json:"gossip_keys"`
	AdminKey    string   `json:"admin_key,omitempty"`
	// Bucket holds the AWS_ variables with which the node reaches the bucket for backups.
	Bucket map[string]string `json:"bucket,omitempty"`
}

// edition names a run of Prepare: the random id of the folder, and the count of its runs.
type edition struct {
	Folder string `json:"folder"`
	Serial int    `json:"serial"`
}

// Read reads a bundle.
func Read(r io.Reader) (*Bundle, error) {
	b := new(Bundle)
	err := json.NewDecoder(io.LimitReader(r, maxBundleBytes)).Decode(b)
	switch {
	case b.Format > format:
		return nil, fmt.Errorf("the bundle has format %d, and this version reads %d: upgrade stemedb on this machine", b.Format, format)
	case err != nil || b.Format != format || b.name() == "" || len(b.GossipKeys) == 0:
		return nil, errors.New("this is not a whole bundle: give the file NAME.bundle that `stemedb prepare` wrote for this node")
	}
	return b, nil
}

func (b *Bundle) name() string { return b.Settings["node-id"] }

// verify returns the node's certificate if the other nodes would accept it now.
func (b *Bundle) verify() (*x509.Certificate, error) {
	pair, err := tls.X509KeyPair([]byte(b.Certificate), []byte(b.Certificate))
	if err == nil {
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM([]byte(b.Authorities))
		_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots})
	}
	if err != nil {
		return nil, fmt.Errorf("the bundle's certificate cannot be used: %w; check this machine's clock, or run `stemedb prepare` again", err)
	}
	return pair.Leaf, nil
}

func fingerprint(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }

func date(t time.Time) string { return t.UTC().Format(time.DateOnly) }

func encode(v any) []byte {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		panic(err) // only texts and numbers are encoded
	}
	return append(text, '\n')
}

package importer

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/frontend/importer/sealed"
	"github.com/stemedb/stemedb/internal/version"
)

// A file need not be read for an edition that will turn out to be stored already. The keyring's folder keeps
// the outcome of each source's last reading, with the digest of its claims. If the memo of the comparison
// (edition_memo.go) then shows that the cluster still has just those claims, the rows are never looked at.

// reading is what a plan says of a file. Its report quotes cells, so it is kept sealed.
type reading struct {
	Understood                   []string
	Rows, Claims, Nulls, Refused int
	FirstRefusals                []Refusal
	ClaimsDigest                 []byte
	// Described are the fingerprints of the descriptions that the file was read by.
	Described map[string]string
}

// readingFile returns where the reading of an input is kept. Its secret follows from the content, and from all
// else that decides the reading and is not in the cluster. It is nil if readings are not kept for such an input.
func (in *Input) readingFile(m *Mapping, keyring string, content [32]byte) (*sealed.File, error) {
	if !in.Recall || in.Basis == nil || keyring == "" || m.Rename != nil || m.Timezone == "Local" { // which may be another zone next time
		return nil, nil
	}
	with := map[string]*string{} // the JSON of a mapping lacks these parts
	for name, f := range m.Fields {
		with[name] = f.With
	}
	how, err := json.Marshal([]any{content, m, with, m.File, m.MaxFieldBytes, filepath.Base(in.Path), in.Basis.Adopt, version.Number(), version.Commit()})
	if err != nil {
		return nil, fmt.Errorf("fingerprint the mapping: %w", err)
	}
	name := blake3.Sum256([]byte(m.Source))
	return &sealed.File{Path: filepath.Join(keyring, "import-readings", fmt.Sprintf("%x", name[:16])), Secret: blake3.Sum256(how)}, nil
}

// recallReading takes the last reading for that of the plan, and reports whether there is one that still holds.
func (p *Plan) recallReading(ctx context.Context) (bool, error) {
	var r reading
	if p.kept == nil || !p.kept.Read(&r) {
		return false, nil
	}
	if same, err := p.basis.StillDescribes(ctx, r.Described); !same {
		return false, err
	}
	p.Understood, p.reported, p.FirstRefusals, p.claimsDigest = r.Understood, len(r.Understood), r.FirstRefusals, r.ClaimsDigest
	p.Rows, p.Claims, p.Nulls, p.Refused = r.Rows, r.Claims, r.Nulls, r.Refused
	return true, nil
}

// rememberReading may fail, as with a keyring that is read-only. The file is then read again.
func (p *Plan) rememberReading() {
	if p.kept != nil && !p.Unread() && (p.timestamp.name == "" || p.Refused == 0) { // a time in the future is not refused for ever
		_ = p.kept.Write(reading{p.Understood[:p.reported], p.Rows, p.Claims, p.Nulls, p.Refused, p.FirstRefusals, p.claimsDigest, p.basis.Described()})
	}
}

// Unread reports whether the plan only has what an earlier reading of the same file found. See Input.Recall.
func (p *Plan) Unread() bool { return p.unread }

package mapping

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/internal/version"
)

// Reading is what a plan has found in a file. With it, a later plan of the same file can report on the
// file without reading its rows. It quotes cells, so whoever stores it should encrypt it with Plan.Secret.
type Reading struct {
	Understood                   []string
	Rows, Claims, Nulls, Refused int
	FirstRefusals                []Refusal
	ClaimsDigest                 []byte
	// Described are the fingerprints of the descriptions that the file was read by.
	Described map[string]string
	// DateOrders are those of Plan.DateOrders, by source.
	DateOrders   map[string]DateOrders
	MarkWarnings []string
	LastDays     bool
}

// Secret is a digest of the file's content and of everything else that decides how it is read, apart
// from what is in the cluster. Only somebody who has the file can work it out.
func (p *Plan) Secret() ([32]byte, error) {
	m := p.Mapping()
	with := map[string]*string{} // the JSON of a mapping lacks these parts
	for name, f := range m.Fields {
		with[name] = f.With
	}
	adopt := p.Basis != nil && p.Basis.Adopt
	how, err := json.Marshal([]any{p.secret, m, with, m.File, m.MaxFieldBytes, filepath.Base(p.Path), adopt, version.Number(), version.Commit()})
	if err != nil {
		return [32]byte{}, fmt.Errorf("fingerprint the mapping: %w", err)
	}
	return blake3.Sum256(how), nil
}

// repeatable reports whether the Secret and the descriptions decide how the file is read. They say nothing
// about a Rename function, or about the zone of the machine.
func (p *Plan) repeatable() bool {
	m := p.Mapping()
	return p.Basis != nil && m.Rename == nil && m.Timezone != "Local"
}

// Reading returns what the plan of an edition has found. It returns nil if the rows have not been read,
// or if reading them again could give something else.
func (p *Plan) Reading() *Reading {
	mayBeAcceptedLater := p.Dated() && p.Refused > 0 // a row may have been refused for a time in the future
	if p.unread || !p.repeatable() || mayBeAcceptedLater {
		return nil
	}
	return &Reading{p.Understood[:p.reported], p.Rows, p.Claims, p.Nulls, p.Refused, p.FirstRefusals, p.ClaimsDigest, p.Basis.Described(), p.dateOrders, p.MarkWarnings, p.lastDays}
}

// Assume gives an unread plan the Reading of an earlier plan with the same Secret. It reports false, and
// does nothing, if a predicate has been described differently since.
func (p *Plan) Assume(ctx context.Context, r *Reading) (bool, error) {
	if !p.unread || !p.repeatable() {
		return false, nil
	}
	if same, err := p.Basis.StillDescribes(ctx, r.Described); !same {
		return false, err
	}
	p.Understood, p.reported = slices.Concat(r.Understood, p.Understood[p.reported:]), len(r.Understood)
	p.Rows, p.Claims, p.Nulls, p.Refused = r.Rows, r.Claims, r.Nulls, r.Refused
	p.FirstRefusals, p.ClaimsDigest, p.dateOrders = r.FirstRefusals, r.ClaimsDigest, r.DateOrders
	p.MarkWarnings, p.lastDays = r.MarkWarnings, r.LastDays
	return true, nil
}

package exports

import (
	"context"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
)

// foreign protects a cluster from the export of another database, which knows nothing of what was done here. The file's
// schemas change only what they set (foreign_schemas.go), and newer decisions stay (foreign_decisions.go).
type foreign struct {
	// schemas are the file's, in its order, and merged those that are sent in their place.
	schemas []*assertion.Schema
	merged  map[string]*assertion.Schema
	// lines has the line of each, and early those that are sent before the claims.
	lines map[*assertion.Schema]int
	early []*assertion.Schema
	// histories has the file's decisions and reopenings on each question, oldest first, and decidedAt the time of the last.
	histories map[assertion.Question][]*assertion.Settlement
	decidedAt map[assertion.Question]uint64
	// joined has the subjects that an alias of the file leads to or comes from.
	joined map[string][]string
	// predicates are those of the file's claims and decisions.
	predicates map[string]bool
}

func newForeign() *foreign {
	return &foreign{merged: map[string]*assertion.Schema{}, histories: map[assertion.Question][]*assertion.Settlement{},
		decidedAt: map[assertion.Question]uint64{}, joined: map[string][]string{}, lines: map[*assertion.Schema]int{},
		predicates: map[string]bool{}}
}

func (f *foreign) note(r *export.Record) {
	switch e := r.Entry.(type) {
	case *assertion.Schema:
		if !e.Removed {
			f.schemas, f.lines[e] = append(f.schemas, e), r.Line
		}
	case *assertion.Assertion:
		if !assertion.IsReservedSubject(e.Subject) {
			f.predicates[e.Predicate] = true
		}
	case *assertion.Settlement:
		f.predicates[e.Predicate] = true
		q := assertion.Question{Subject: e.Subject, Predicate: e.Predicate}
		f.histories[q], f.decidedAt[q] = append(f.histories[q], e), r.Commit.At
	case *assertion.Alias:
		if e.Predicate == "" && !e.Removed {
			f.joined[e.Name], f.joined[e.Canonical] = append(f.joined[e.Name], e.Canonical), append(f.joined[e.Canonical], e.Name)
		}
	}
}

// protect is called before anything is sent. It does nothing for a mirror, or for the cluster's own export.
func (r *run) protect(ctx context.Context) (err error) {
	switch {
	case r.own, r.mirror, r.followsFile() && r.catchUp.imported > 0:
		return nil
	case r.followsFile(): // nothing shows yet that the cluster is a copy
		return r.checkOtherSources(ctx)
	}

	if err := r.foreign.mergeSchemas(ctx, r.to, r.verified); err != nil {
		return err
	}

	r.changed, err = r.foreign.decidedLater(ctx, r.to)
	return err
}

// inPlaceOf returns the schema that is sent for one of the file.
func (f *foreign) inPlaceOf(p *assertion.Schema) *assertion.Schema {
	if merged := f.merged[p.Name]; merged != nil {
		return merged
	}
	return p
}

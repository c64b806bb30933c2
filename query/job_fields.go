package query

import (
	"maps"
	"reflect"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// jobFields returns the fields of a schema that a job was the last to change. versions are oldest first.
//
//	written by   schema               the job's fields
//	a person     many
//	the job      many, text, loose    type, loose_text
//	a person     many, code, loose    loose_text
func (r Reader) jobFields(versions []cluster.SchemaVersion) (*v1.JobFields, error) {
	own := map[string]bool{}
	var before *assertion.Schema
	for _, version := range versions {
		p := version.Entry.InForce()
		if p.Removed {
			clear(own)
			before = nil
			continue
		}

		if before == nil && version.ByJob {
			var err error
			before, err = r.inheritedAt(p, version.Commit.Index)
			if err != nil {
				return nil, err
			}
		}

		for field := range descriptions.Difference(assertion.DescriptionOf(p.Name, before), p) {
			own[field] = version.ByJob
		}
		before = p
	}

	// An undone load may have been followed by a person's change, and a field that is not set belongs to nobody.
	name := versions[0].Entry.Name
	now, err := r.View.WrittenDescription(name)
	if err != nil || now == nil || before == nil {
		return &v1.JobFields{Predicate: name, Fields: []string{}}, err
	}
	left, stored := descriptions.FieldsOf(before), descriptions.Difference(assertion.DescriptionOf(name, nil), now.Entry)
	maps.DeleteFunc(own, func(field string, byJob bool) bool {
		return !byJob || stored[field] == nil || !reflect.DeepEqual(stored[field], left[field])
	})
	return &v1.JobFields{Predicate: name, Fields: append([]string{}, slices.Sorted(maps.Keys(own))...)}, nil
}

// inheritedAt returns what a name's first schema, which was stored at a log index, has got from the names that it took over.
func (r Reader) inheritedAt(p *assertion.Schema, index uint64) (inherited *assertion.Schema, _ error) {
	err := r.WithPast(index-1, func(past Reader) error {
		own, err := past.Descriptions(p.Name)
		if err != nil {
			return err
		}
		inherited, err = descriptions.Inherit(own, p.Aliases, past.Descriptions)
		return err
	})
	return inherited, err
}

package importer

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// sourceSettings are what a source keeps from one import to the next, unless the user changes them.
type sourceSettings struct {
	class      assertion.SourceClass
	confidence float64
}

// adopt gives the claims of a batch the names that are in use. Where the user has chosen no class or
// confidence, they also get those that their source was imported with, so that an unchanged file adds nothing.
func (r *run) adopt(ctx context.Context, plan *mapping.Plan, b *batch) error {
	m := plan.Mapping()
	keepsClass := m.DefaultClass && m.SourceClassColumn == "" && r.options.Snapshot != nil
	keepsConfidence := m.DefaultConfidence && m.ConfidenceColumn == ""
	if err := r.adoptSpellings(ctx, m, b); err != nil || !keepsClass && !keepsConfidence || r.options.Node == nil {
		return err
	}
	if r.settings == nil {
		r.settings = map[string]sourceSettings{}
	}
	given := sourceSettings{plan.Class(), m.Confidence}
	for _, row := range b.rows {
		for _, u := range row.Claims {
			kept, known := r.settings[u.Source]
			if !known {
				var err error
				if kept, err = r.earlierSettings(ctx, m, u.Source, given); err != nil {
					return fmt.Errorf("look for an earlier import of the source %s: %w", table.Quote(u.Source), err)
				}
				if keepsClass && kept.class != given.class {
					r.noteKept("class", kept.class, u.Source)
				}
				if keepsConfidence && kept.confidence != given.confidence {
					r.noteKept("confidence", kept.confidence, u.Source)
				}
				r.settings[u.Source] = kept
			}
			if keepsClass {
				u.Claim.SourceClass = kept.class
			}
			if keepsConfidence {
				u.Claim.Confidence = kept.confidence
			}
		}
	}
	return nil
}

// noteKept tells of the first source that keeps a setting.
func (r *run) noteKept(setting string, value any, source string) {
	prefix := "a source that was imported before keeps its " + setting
	if !slices.ContainsFunc(r.kept, func(note string) bool { return strings.HasPrefix(note, prefix) }) {
		note := fmt.Sprintf("%s, which is %v for %s; give a %s to change that", prefix, value, table.Quote(source), setting)
		r.kept = append(r.kept, note)
		r.warn(note)
	}
}

// earlierSettings are those of the newest claims which an import made on a source. Each is the given one
// if there are no such claims, or if they differ in it. A file of many sources only asks about those in the keyring.
func (r *run) earlierSettings(ctx context.Context, m *mapping.Mapping, source string, given sourceSettings) (sourceSettings, error) {
	const sample = 20
	q := client.Query{Subject: r.options.Scope, Source: new(client.SourceHash(source)), IncludeRetracted: true, Limit: sample}
	var err error
	until := uint64(math.MaxUint64) // what the signer has stored since the last import was made by hand
	if q.Agent, err = r.keys.agentFor(source); err == nil && r.record != nil && m.SourceColumn == "" {
		err = eachImport(ctx, r.options.Node, q.Source, func(made *v1.Import) bool {
			if made.State != v1.ImportUndone {
				q.Agent, until = &made.Sources[0].AgentID, made.LogIndex
				if made.Sources[0].Edition != nil {
					until = made.Sources[0].Edition.LogIndex
				}
			}
			return made.State == v1.ImportUndone
		})
	}
	if q.Agent == nil || err != nil {
		return given, err
	}
	var imported []v1.Assertion
	for more := true; more && len(imported) == 0; more = q.Cursor != "" {
		page, err := r.options.Node.Query(ctx, q)
		if err != nil {
			return given, err
		}
		imported, q.Cursor = slices.DeleteFunc(page.Assertions, func(a v1.Assertion) bool { return a.LogIndex > until }), page.NextCursor
	}
	if len(imported) == 0 {
		return given, nil
	}
	newest := slices.MaxFunc(imported, func(a, b v1.Assertion) int { return cmp.Compare(a.LogIndex, b.LogIndex) })
	kept := sourceSettings{newest.SourceClass, newest.Confidence}
	for _, a := range imported {
		if a.LogIndex == newest.LogIndex && a.SourceClass != newest.SourceClass {
			kept.class = given.class
		}
		if a.LogIndex == newest.LogIndex && a.Confidence != newest.Confidence {
			kept.confidence = given.confidence
		}
	}
	return kept, nil
}

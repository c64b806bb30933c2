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
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// sourceSettings are what a source keeps from one import to the next, unless the user changes them.
type sourceSettings struct {
	class      assertion.SourceClass
	confidence float64
}

func (a *adopter) keepsClass() bool {
	m := a.plan.Mapping()
	return m.DefaultClass && m.SourceClassColumn == ""
}

func (a *adopter) keepsConfidence() bool {
	m := a.plan.Mapping()
	return m.DefaultConfidence && m.ConfidenceColumn == ""
}

// adoptSettings gives claims the class and the confidence that their source was imported with, where the
// user has chosen none.
func (a *adopter) adoptSettings(ctx context.Context, rows []mapping.MappedRow) error {
	keepsClass, keepsConfidence := a.keepsClass(), a.keepsConfidence()
	if a.earlier == nil || !keepsClass && !keepsConfidence {
		return nil
	}
	for _, row := range rows {
		for _, u := range row.Claims {
			kept, err := a.settingsOf(ctx, u.Source)
			if err != nil {
				return err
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

// settingsOf looks up the settings of a source once, and tells the user if they differ from the mapping's.
func (a *adopter) settingsOf(ctx context.Context, source string) (sourceSettings, error) {
	if kept, known := a.settings[source]; known {
		return kept, nil
	}
	given := sourceSettings{a.plan.Class(), a.plan.Mapping().Confidence}
	imported, err := a.importedClaims(ctx, source)
	if err != nil {
		return given, fmt.Errorf("look for an earlier import of the source %s: %w", table.Quote(source), err)
	}
	kept := newestSettings(imported, given)
	if a.keepsClass() && kept.class != given.class {
		a.noteKept("class", kept.class, source)
	}
	if a.keepsConfidence() && kept.confidence != given.confidence {
		a.noteKept("confidence", kept.confidence, source)
	}
	if a.settings == nil {
		a.settings = map[string]sourceSettings{}
	}
	a.settings[source] = kept
	return kept, nil
}

// noteKept tells of the first source that keeps a setting.
func (a *adopter) noteKept(setting string, value any, source string) {
	prefix := "a source that was imported before keeps its " + setting
	if !slices.ContainsFunc(a.kept, func(note string) bool { return strings.HasPrefix(note, prefix) }) {
		note := fmt.Sprintf("%s, which is %v for %s; give a %s to change that", prefix, value, table.Quote(source), setting)
		a.kept = append(a.kept, note)
		a.options.warn(note)
	}
}

// importedClaims returns some of the newest claims that an import has made on a source. To save requests,
// a file of many sources asks only about those that have a key in the keyring.
func (a *adopter) importedClaims(ctx context.Context, source string) ([]v1.Assertion, error) {
	const sample = 20
	agent, err := a.keys.agentFor(ctx, source)
	if err != nil {
		return nil, err
	}
	importedUntil := uint64(math.MaxUint64) // what the signer has stored after the last import was made by hand
	if a.plan.Mapping().SourceColumn == "" {
		latest, err := basis.LatestImport(ctx, a.earlier, client.SourceHash(source))
		if err != nil {
			return nil, err
		}
		if latest != nil {
			agent, importedUntil = &latest.Sources[0].AgentID, latest.LogIndex
			if edition := latest.Sources[0].Edition; edition != nil {
				importedUntil = edition.LogIndex
			}
		}
	}
	if agent == nil {
		return nil, nil
	}
	q := client.Query{Subject: a.options.Scope, Source: new(client.SourceHash(source)), Agent: agent, IncludeRetracted: true, Limit: sample}
	for {
		page, err := a.earlier.Query(ctx, q)
		if err != nil {
			return nil, err
		}
		imported := slices.DeleteFunc(page.Assertions, func(claim v1.Assertion) bool { return claim.LogIndex > importedUntil })
		if len(imported) > 0 || page.NextCursor == "" {
			return imported, nil
		}
		q.Cursor = page.NextCursor
	}
}

// newestSettings returns the settings of the claims that were stored last. Each setting is the given one if
// there are no claims, or if those claims differ in it.
func newestSettings(imported []v1.Assertion, given sourceSettings) sourceSettings {
	if len(imported) == 0 {
		return given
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
	return kept
}

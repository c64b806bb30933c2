package job

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// Rules are standing rules of one predicate.
type Rules struct {
	Predicate string   `json:"predicate"`
	Prefer    []string `json:"prefer,omitempty"`
	Lens      string   `json:"lens,omitempty"`
}

// findOtherRules reports the stored rules on the job's predicates that the job does not name.
// Another cluster would answer differently after the same job.
func (l *load) findOtherRules(ctx context.Context) error {
	names, wanted := maps.Clone(l.stated), map[string]*assertion.Schema{}
	for _, p := range l.predicates {
		names[p.Name], wanted[p.Name] = true, p
	}
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		known, err := l.node.Predicate(ctx, name, client.Consistency{})
		if err != nil {
			return fmt.Errorf("read the description of %s: %w", table.Name(name), err)
		}
		stored := known.Description
		if stored == nil || seen[stored.Name] {
			continue
		}
		seen[stored.Name] = true
		other := Rules{stored.Name, stored.Prefer, stored.Lens}
		if own := wanted[stored.Name]; own != nil {
			if own.Prefer != nil || own.Removed {
				other.Prefer = nil
			}
			if own.Lens != "" || own.Removed {
				other.Lens = ""
			}
		}
		if other.Prefer != nil || other.Lens != "" {
			l.report.OtherRules = append(l.report.OtherRules, other)
		}
	}
	return nil
}

// checkPreferred warns of the preferred sources that are not in use. The node cannot tell, because
// descriptions are stored before the job's sources.
func (l *load) checkPreferred(ctx context.Context) error {
	own := map[assertion.Hash]bool{}
	for name := range l.entries {
		own[client.SourceHash(name)] = true
	}
	for _, p := range l.predicates {
		for i, source := range p.Preferred() {
			if own[source] {
				continue
			}
			if _, err := l.node.Source(ctx, source, client.Query{}); errors.Is(err, client.Code(v1.CodeNotFound)) {
				l.report.Warnings = append(l.report.Warnings, fmt.Sprintf("the predicate %s prefers the source %s, which neither the job nor the cluster has",
					table.Name(p.Name), table.Quote(p.Prefer[i])))
			} else if err != nil {
				return fmt.Errorf("look for the source %s: %w", table.Quote(p.Prefer[i]), err)
			}
		}
	}
	return nil
}

// checkRetracted warns of the job's sources that are retracted, which no load changes.
func (l *load) checkRetracted(ctx context.Context) error {
	for _, name := range slices.Sorted(maps.Keys(l.entries)) {
		source, err := l.node.Source(ctx, client.SourceHash(name), client.Query{})
		if err != nil && !errors.Is(err, client.Code(v1.CodeNotFound)) {
			return fmt.Errorf("look for the source %s: %w", table.Quote(name), err)
		}
		if err == nil && source.Status == v1.SourceRetracted {
			l.report.Warnings = append(l.report.Warnings, fmt.Sprintf("the source %s is retracted, so its claims count for nothing; to bring them back, run: stemectl source reinstate %s --reason TEXT",
				table.Quote(name), table.ShellWord(name)))
		}
	}
	return nil
}

package job

import (
	"context"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// checkOverlaps warns of the names in the job's descriptions that belong to a predicate from outside the job.
// The node cannot tell, because a load sends only the descriptions that have changed, and a dry run none.
func (l *load) checkOverlaps(ctx context.Context) error {
	own := map[string]bool{}
	for _, p := range l.wantedDescriptions() {
		own[p.Name] = true
	}

	for _, p := range l.predicates {
		if p.Removed {
			continue
		}
		for _, name := range p.Names() {
			known, err := l.node.Predicate(ctx, name, client.Consistency{})
			if err != nil {
				return fmt.Errorf("read the description of %s: %w", table.Name(name), err)
			}
			if owner := known.Description; owner != nil && !own[owner.Name] {
				l.warnOfOverlap(name, p, owner)
			}
		}
	}
	return nil
}

func (l *load) warnOfOverlap(name string, own, other *assertion.Schema) {
	outcome := "it stays with the latter, which was described last"
	if slices.ContainsFunc(l.report.Predicates, func(c PredicateChange) bool { return c.After.Name == own.Name }) {
		outcome = "after this load, only the job's description applies to it"
	}
	l.report.Warnings = append(l.report.Warnings, fmt.Sprintf("%s is a name of both the job's predicate %s and the stored predicate %s; %s",
		table.Quote(name), table.Quote(own.Name), table.Quote(other.Name), outcome))
}

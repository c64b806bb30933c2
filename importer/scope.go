package importer

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// OutsideScope is the refusal of a subject that lacks the prefix of an API key, or nil. where says what has the subject.
func OutsideScope(prefix, where, subject string) *v1.Problem {
	if strings.HasPrefix(subject, prefix) {
		return nil
	}
	return &v1.Problem{Status: http.StatusForbidden, Code: v1.CodeOutOfScope,
		Detail: fmt.Sprintf("the API key is restricted to subjects that begin with %q, and %s has %s", prefix, where, table.Quote(subject)),
		Fix:    "give every subject that prefix, or use a key without a scope"}
}

// FirstOutsideScope is the refusal of a plan's first subject that lacks a prefix, or nil.
func FirstOutsideScope(ctx context.Context, p *mapping.Plan, prefix, where string) (problem *v1.Problem, err error) {
	err = p.Each(ctx, func(row mapping.MappedRow) error {
		for i := 0; i < len(row.Claims) && problem == nil; i++ {
			problem = OutsideScope(prefix, where, row.Claims[i].Claim.Subject)
		}
		return nil
	})
	return problem, err
}

// notePrefix calls Options.PrefixMissing if no subject has the prefix. It reads the whole file only if its first claims lack the prefix.
func notePrefix(ctx context.Context, p *mapping.Plan, prefix string, o Options) error {
	has := func(u mapping.Unsigned) bool { return strings.HasPrefix(u.Claim.Subject, prefix) }
	if o.PrefixMissing == nil || len(p.FirstClaims) == 0 || slices.ContainsFunc(p.FirstClaims, has) {
		return nil
	}
	found := false
	err := p.Each(ctx, func(row mapping.MappedRow) error {
		found = found || slices.ContainsFunc(row.Claims, has)
		return nil
	})
	if !found && err == nil {
		o.PrefixMissing(prefix)
	}
	return err
}

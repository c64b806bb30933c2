package memories

import (
	"context"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	// scopeEvidence is how many memories are looked at to find the scopes, and maxScopes how many of those are listed.
	scopeEvidence = 20_000
	maxScopes     = 1000
)

// ScopeOf returns the prefix of a subject's scope, such as "ann/", or "" if it has none.
func ScopeOf(subject string) string {
	name, rest, scoped := strings.Cut(subject, "/")
	if !scoped || name == "" || strings.HasPrefix(rest, "/") { // as in a URL
		return ""
	}
	return name + "/"
}

// Scopes returns the scopes of the newest memories, beginning with the one that was written to last. It also
// reports whether it has looked at all claims.
func (l *List) Scopes(ctx context.Context) (scopes []string, complete bool, _ error) {
	looked := 0
	note := func(claim *v1.Assertion) (choice, error) {
		if looked == scopeEvidence || len(scopes) == maxScopes {
			return stop, nil
		}
		if !l.takes(ctx, claim) {
			return skip, nil
		}
		looked++
		if scope := ScopeOf(claim.Subject); !slices.Contains(scopes, scope) {
			scopes = append(scopes, scope)
		}
		return skip, nil
	}
	_, next, err := l.scan(ctx, client.Query{}, v1.MaxLimit, maxReads, note)
	if err == nil && next != "" { // texts can be found behind an import of any size
		_, _, err = l.scan(ctx, client.Query{Predicate: assertion.PassagePredicate}, v1.MaxLimit, maxReads, note)
	}
	return scopes, next == "", err
}

// under is the pattern for the subjects with a prefix. It is "" for all subjects.
func under(prefix string) string {
	if prefix == "" {
		return ""
	}
	return prefix + "*"
}

package ingest

import (
	"context"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/scope"
)

// authority is the id of the API key that the log records with an entry of a request, ""
// if it records none.
func (w *write) authority(ctx context.Context, e assertion.Entry) string {
	switch {
	case w.asAdmin, w.overrules(ctx, e):
		return auth.Actor(w.Key)
	case w.Key == nil:
		return ""
	case e.Kind() == assertion.KindSource:
		return scope.Owner(w.Key)
	case needsAttribution(e), e.Kind() == assertion.KindAlias, needsAuthority(e) && auth.May(w.Key, auth.Admin):
		return w.Key.ID
	default:
		return ""
	}
}

type overrulingKey struct{}

// Overruling returns a context in which an administrator's supersessions, and those that come with a
// correction, apply to anybody's claims, also on a node without API keys. No request over the network
// can have it, so an agent's own call never overrules another agent by mistake.
func Overruling(ctx context.Context) context.Context {
	return context.WithValue(ctx, overrulingKey{}, true)
}

func (w *write) overrules(ctx context.Context, e assertion.Entry) bool {
	return (w.corrected != nil || e.Kind() == assertion.KindSupersession) && ctx.Value(overrulingKey{}) != nil && auth.May(w.Key, auth.Admin)
}

// needsAttribution reports whether an entry records the API key that has sent it, whatever that key's role.
func needsAttribution(e assertion.Entry) bool {
	return e.Kind() == assertion.KindSettlement || e.Kind() == assertion.KindSettlements || e.Kind() == assertion.KindPredicate
}

// needsAuthority reports whether an entry changes what somebody else owns, or what nobody does.
func needsAuthority(e assertion.Entry) bool {
	switch e := e.(type) {
	case *assertion.Assertion:
		return e.ParentHash != nil
	case *assertion.Epoch:
		return e.Supersedes != nil
	case *assertion.Supersession, *assertion.SourceStatus, *assertion.Label, *assertion.Seeds:
		return true
	}
	return false
}

package ingest

import (
	"context"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
)

// authority is the id of the API key that the log records with an entry of a request, ""
// if it records none.
func (w *write) authority(ctx context.Context, e assertion.Entry) (id string, err error) {
	switch {
	case w.asAdmin, w.overrules(ctx, e):
		id = auth.Actor(w.Key)
	case w.Key == nil:
	case attributed(e):
		// Not a local read: a node that has yet to apply the raise of the format would omit the key.
		err = w.config.Open.With(ctx, cluster.Consistency{}, func(v View) error {
			id = w.attribution(v)
			return nil
		})
	case e.Kind() == assertion.KindSource:
		id = scope.Owner(w.Key)
	case e.Kind() == assertion.KindAlias, needsAuthority(e) && auth.May(w.Key, auth.Admin):
		id = w.Key.ID
	}
	return id, err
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

// attributed reports whether an entry records its key only from assertion.AttributionFormat on.
func attributed(e assertion.Entry) bool {
	return e.Kind() == assertion.KindSettlement || e.Kind() == assertion.KindSettlements || e.Kind() == assertion.KindPredicate
}

// attribution is the key that such an entry records.
func (w *write) attribution(v View) string {
	if w.Key == nil || v.Format() < assertion.AttributionFormat {
		return ""
	}
	return w.Key.ID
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

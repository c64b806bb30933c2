package ingest

import (
	"cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// setStatus retracts or reinstates a source, and says how many scopes that affects.
func (w *write) setStatus(status *assertion.SourceStatus) (*v1.AssertResponse, error) {
	if status.Retracted {
		if err := w.registerTextName(status.Source); err != nil {
			return nil, err
		}
	}
	answer, err := w.put(status)
	if err != nil {
		return answer, err
	}
	w.afterApplied(answer.Index, func(r query.Reader) error {
		scopes := query.Scopes{}
		all, err := r.Walk(query.OnSource(status.Source), v1.MaxScannedClaims, func(c *assertion.Claim) bool {
			if r.Sees(c.Subject) {
				scopes.Add(c)
			}
			return true
		})
		answer.Scopes, answer.MoreScopes = len(scopes), !all
		return err
	})
	return answer, nil
}

// registerTextName describes a source that may be known only as the name of texts. The log refuses to
// retract a source that is neither described nor a claim's own, and nodes of every version must agree on that.
func (w *write) registerTextName(source assertion.Hash) error {
	var missing []assertion.Entry
	err := w.config.Open.With(w.bounded(), cluster.Consistency{Level: cluster.Linearizable}, func(v View) error {
		every := query.OnSource(source)
		every.Quarantined, every.Void = true, true
		_, err := v.Walk(every, 0, func(c *assertion.Claim) bool {
			if c.SourceHash != source {
				bare := &assertion.Source{Hash: source, SourceClass: c.SourceClass}
				missing = append(missing, cmp.Or(namedSource(source, c.SourceClass, c.TextName()), bare))
			}
			return false
		})
		if err == nil {
			missing, err = undescribed(v, missing)
		}
		return err
	})
	if err != nil || len(missing) == 0 {
		return err
	}
	caller := w.Caller
	caller.Routine = true
	_, err = w.config.Store.Write(w.bounded(), caller, missing...)
	return err
}

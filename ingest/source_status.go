package ingest

import (
	"context"
	"crypto/ed25519"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/texts"
)

// setStatus retracts or reinstates a source, and says how many scopes that affects.
func (w *write) setStatus(status *assertion.SourceStatus) (*v1.AssertResponse, error) {
	if err := w.prepareStatus(status); err != nil {
		return nil, err
	}

	answer, err := w.put(status)
	if err != nil {
		return answer, err
	}
	w.readForHintsAt(answer.Index, func(r query.Reader) error {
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

// applyStatusToTexts undoes or redoes the updates that a source's texts have made. These records are written
// before the status, so that the import of an export finds them done. The node signs them with a key that it
// discards, since only the authority counts.
func (w *write) applyStatusToTexts(status *assertion.SourceStatus) error {
	_, key, err := ed25519.GenerateKey(nil)
	for cursor, more := "", true; more && err == nil; more = cursor != "" {
		ctx, cancel := context.WithTimeout(w.ctx, w.config.Timeout)
		var changes []*assertion.Supersession
		err = w.config.Engine.With(ctx, query.Options{At: w.config.Now()}, func(r query.Reader) (err error) {
			changes, cursor, err = texts.FollowStatus(r, status, cursor)
			return err
		})
		var entries []assertion.Entry
		for _, s := range changes {
			s.Timestamp = w.config.Now()
			s.Sign(key)
			entries = append(entries, &assertion.Admitted{Entry: s, Admission: assertion.Admission{Authority: auth.Actor(w.Key)}})
		}
		if err == nil && len(entries) > 0 {
			_, err = w.config.Store.Write(ctx, w.Caller, entries...)
		}
		cancel()
	}
	return err
}

// registerTextName describes a source that may be known only as the name of texts. The log refuses to
// retract a source that is neither described nor a claim's own, and nodes of every version must agree on that.
// The description leaves out the name, which must not outlive the texts.
func (w *write) registerTextName(source assertion.Hash) error {
	var missing []assertion.Entry
	err := w.config.Open.With(w.waitContext(), cluster.Consistency{Level: cluster.Linearizable}, func(v View) error {
		every := query.OnSource(source)
		every.Quarantined, every.Void = true, true
		_, err := v.Walk(every, 0, func(c *assertion.Claim) bool {
			if c.SourceHash != source {
				missing = append(missing, &assertion.Source{Hash: source, SourceClass: c.SourceClass})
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
	_, err = w.config.Store.Write(w.waitContext(), caller, missing...)
	return err
}

// prepareStatus stores what has to come before the status of a source that is the name of some texts.
func (w *write) prepareStatus(status *assertion.SourceStatus) error {
	if err := w.applyStatusToTexts(status); err != nil || !status.Retracted {
		return err
	}
	return w.registerTextName(status.Source)
}

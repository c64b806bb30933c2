package texts

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
)

// bringBack adds the claims on a question that only those that go keep out of the answer. It goes by
// what is stored, so the order in which texts are forgotten, and how often, makes no difference. The cause
// is one of the text's claims on that question, or a person's request. A request does not say that a change was
// wrong, so it brings back only what was replaced for a time.
func (f *forgetPlan) bringBack(q assertion.Question, cause *assertion.Claim, goes func(*assertion.Claim) bool) error {
	h, err := readHistory(f.Reader, f.AgentID, q)
	if err != nil {
		return err
	}
	mayChange := func(c *datedClaim) bool { return f.Erase || c.by == f.AgentID }
	inText := func(c *datedClaim) bool { return goes(c.Claim) && mayChange(c) }
	staysOutdated := func(c *datedClaim, through []*datedClaim) bool {
		if f.Request == nil {
			return false
		}
		return slices.ContainsFunc(through, (*datedClaim).permanent) || h.next(c, func(u *datedClaim) bool { return inText(u) && u.permanent() }) != nil
	}

	restored := map[*datedClaim]bool{}
	for _, c := range h.claims {
		c.gone = c.gone || inText(c)
	}
	for _, c := range h.claims {
		if c.gone || !c.Superseded || !mayChange(c) {
			continue
		}
		w, err := h.withdrawalOf(f.Reader, c)
		if err != nil {
			return err
		}
		if h.onlyBecause(w, c, inText) && !staysOutdated(c, w.through) {
			f.out.Restores, restored[c] = append(f.out.Restores, c.Hash), true
			f.changes = append(f.changes, change{how: assertion.Restores, claim: c.Claim, cause: cause})
		}
	}
	for _, c := range h.claims {
		// Clients sign a resumed claim only without any period, so one with an end of its own stays a previous value.
		if c.previous() && !c.ends && !c.gone && !c.Superseded && c.by == f.AgentID && h.next(c, inText) != nil && !staysOutdated(c, nil) &&
			h.next(c, func(u *datedClaim) bool {
				return !u.gone && (u.updates(c) || (!u.Superseded || restored[u]) && u.mayEnd(c, &h.rules))
			}) == nil {
			if err := f.resume(c, cause); err != nil {
				return err
			}
		}
	}
	return nil
}

// mustGo reports whether a selected claim is still to be forgotten. One that is only replaced is, if it or its
// replacement is from a text: otherwise bringBack or FollowStatus would restore it when a later text goes. Likewise, a context
// would show it as what held before a temporary update.
func (f *forgetPlan) mustGo(claim *assertion.Claim) (bool, error) {
	if f.Erase || !claim.Superseded {
		return true, nil
	}
	if assertion.IsPassage(claim.Predicate) {
		forgotten, err := f.IsForgottenPassage(claim)
		return !forgotten, err
	}
	if f.Text != "" || !claim.Owner(f.AgentID) {
		return false, nil
	}
	c := &datedClaim{Claim: claim}
	if err := c.date(f.Reader); err != nil || c.gone {
		return false, err
	}
	supersessions, err := f.View.Supersessions(claim.Hash)
	if err != nil {
		return false, err
	}
	ofText := c.extracted
	for _, s := range slices.Backward(supersessions) {
		switch e := s.Entry; {
		case e.Type == assertion.Restores && e.Reason != prose.UpdateUndone:
			return ofText, nil
		case e.Type == assertion.Retracts || e.ByImport():
			return false, nil
		case e.Type == assertion.Replaces && e.By != nil && !ofText:
			by, err := f.View.Get(*e.By)
			if err != nil && !errors.Is(err, cluster.ErrErased) && !errors.Is(err, cluster.ErrNotFound) {
				return false, err
			}
			ofText = err != nil || textOf(by) != "" || extracted.TemporaryUpdate(&by.Assertion)
		case e.Type == assertion.Replaces: // an erased replacement may have been from a text
			ofText = true
		}
	}
	return ofText, nil
}

// withdrawal is why a claim is out of the answers, apart from what a node has undone or redone.
type withdrawal struct {
	// through are the claims that have replaced it, or each other, and are gone.
	through []*datedClaim
	// by is a claim that keeps it out and is not gone, if there is one.
	by *assertion.Hash
	// retracted says that it was retracted, erased that the chain breaks off at an erased claim, and undone
	// that a node has brought it back.
	retracted, erased, undone bool
}

func (h *history) withdrawalOf(r query.Reader, c *datedClaim) (*withdrawal, error) {
	w := new(withdrawal)
	err := w.follow(r, h, c)
	// An erased update no longer says what has replaced it, so any later claim may have.
	if later := h.next(c, func(u *datedClaim) bool {
		return !u.gone && (u.updates(c) || w.erased && u.by == c.by && u.mayOutdate(c))
	}); later != nil {
		w.by = cmp.Or(w.by, &later.Hash)
	}
	return w, err
}

// onlyBecause reports whether nothing keeps a claim out but updates that are gone, one of which is meant.
func (h *history) onlyBecause(w *withdrawal, c *datedClaim, meant func(*datedClaim) bool) bool {
	return w.by == nil && !w.retracted && (slices.ContainsFunc(w.through, meant) || h.next(c, func(u *datedClaim) bool { return meant(u) && u.updates(c) }) != nil)
}

func (w *withdrawal) follow(r query.Reader, h *history, c *datedClaim) error {
	supersessions, err := r.View.Supersessions(c.Hash)
	for i := len(supersessions) - 1; i >= 0 && err == nil; i-- {
		s := supersessions[i].Entry
		by := slices.IndexFunc(h.claims, func(u *datedClaim) bool { return s.By != nil && u.Hash == *s.By })
		switch {
		case supersessions[i].Authority != "" && (s.Reason == prose.UpdateUndone || s.Reason == prose.UpdateRedone):
			w.undone = w.undone || !c.gone
		case s.Type == assertion.Restores:
			return nil
		case s.Type == assertion.Refines:
		case s.Type == assertion.Retracts || s.ByImport():
			w.retracted = w.retracted || !c.gone
		case s.By == nil:
			w.erased = true
		case by < 0 || !h.claims[by].gone:
			w.by = s.By
		case !slices.Contains(w.through, h.claims[by]):
			w.through = append(w.through, h.claims[by])
			err = w.follow(r, h, h.claims[by])
		}
	}
	return err
}

// resume adds a previous value without its period.
func (f *forgetPlan) resume(c *datedClaim, cause *assertion.Claim) error {
	var metadata map[string]any
	if err := json.Unmarshal(c.SourceMetadata, &metadata); err != nil {
		return err
	}
	for _, name := range []string{assertion.MetaValidFrom, assertion.MetaValidUntil, metaAgain} {
		delete(metadata, name)
	}
	claim := c.Assertion
	claim.Signatures = []assertion.Signature{}
	err := complete(f.Reader, &claim, metadata)
	f.out.Resumed = append(f.out.Resumed, v1.ExtractedClaim{Action: prose.Update, Assertion: claim, Replaces: []assertion.Hash{c.Hash}})
	f.changes = append(f.changes, change{how: assertion.Replaces, claim: c.Claim, replacement: &claim, cause: cause})
	return err
}

package texts

import (
	"encoding/json"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/prose"
)

// bringBack adds the claims on a question that only the forgotten text keeps out of the answer. It goes by
// what is stored, so the order in which texts are forgotten, and how often, makes no difference.
func (f *forgetting) bringBack(q assertion.Question, text assertion.Hash) error {
	h, err := readHistory(f.Reader, f.AgentID, q)
	if err != nil {
		return err
	}
	mayChange := func(c *said) bool { return f.Erase || c.by == f.AgentID }
	inText := func(c *said) bool { return c.SourceHash == text && mayChange(c) }
	byHash, restored := map[assertion.Hash]*said{}, map[*said]bool{}
	for _, c := range h.claims {
		byHash[c.Hash], c.gone = c, c.gone || inText(c)
	}
	for _, c := range h.claims {
		if c.gone || !c.Superseded || !mayChange(c) {
			continue
		}
		w := withdrawal{byHash: byHash}
		if err := w.follow(f, c); err != nil {
			return err
		}
		// An erased update no longer says what has replaced it, so any later claim may have.
		if w.stands || h.next(c, func(u *said) bool { return !u.gone && (u.updates(c) || w.erased && u.by == c.by) }) != nil {
			continue
		}
		if slices.ContainsFunc(w.through, inText) || h.next(c, func(u *said) bool { return inText(u) && u.updates(c) }) != nil {
			f.out.Restores, restored[c] = append(f.out.Restores, c.Hash), true
		}
	}
	for _, c := range h.claims {
		if c.previous() && !c.gone && !c.Superseded && c.by == f.AgentID && h.next(c, inText) != nil &&
			h.next(c, func(u *said) bool { return !u.gone && (u.updates(c) || (!u.Superseded || restored[u]) && u.mayEnd(c)) }) == nil {
			if err := f.resume(c); err != nil {
				return err
			}
		}
	}
	return nil
}

// withdrawal is why a claim is out of the answers.
type withdrawal struct {
	byHash map[assertion.Hash]*said
	// through are the forgotten claims that have replaced it, or each other.
	through []*said
	// stands says that it was retracted, or that the chain leads to a claim that is not forgotten.
	// erased says that the chain breaks off at an erased claim.
	stands, erased bool
}

func (w *withdrawal) follow(f *forgetting, c *said) error {
	supersessions, err := f.View.Supersessions(c.Hash)
	for i := len(supersessions) - 1; i >= 0 && err == nil && supersessions[i].Entry.Type != assertion.Restores; i-- {
		switch s := supersessions[i].Entry; {
		case s.Type == assertion.Refines:
		case s.Type == assertion.Retracts || s.ByImport():
			w.stands = w.stands || !c.gone
		case s.By == nil:
			w.erased = true
		case w.byHash[*s.By] == nil || !w.byHash[*s.By].gone:
			w.stands = true
		case !slices.Contains(w.through, w.byHash[*s.By]):
			w.through = append(w.through, w.byHash[*s.By])
			err = w.follow(f, w.byHash[*s.By])
		}
	}
	return err
}

// resume adds a previous value without its period.
func (f *forgetting) resume(c *said) error {
	var metadata map[string]any
	if err := json.Unmarshal(c.SourceMetadata, &metadata); err != nil {
		return err
	}
	for _, name := range []string{assertion.MetaValidFrom, assertion.MetaValidUntil, "again"} {
		delete(metadata, name)
	}
	claim := c.Assertion
	claim.Signatures = []assertion.Signature{}
	err := complete(f.Reader, &claim, metadata)
	f.out.Resumed = append(f.out.Resumed, v1.ExtractedClaim{Action: prose.Update, Assertion: claim, Replaces: []assertion.Hash{c.Hash}})
	return err
}

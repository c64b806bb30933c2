package erasure

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// CheckView is what a Check reads; package index documents the methods.
type CheckView interface {
	View
	Quarantine
	Pending() uint64
	Erased(h assertion.Hash) (bool, error)
	Keys() *assertion.KeyHistory
}

// check is one request while it is answered.
type check struct {
	*Blocks
	v1.BlockCheckRequest
	view CheckView
	// prefix is the scope of the asking key.
	prefix string
	// quarantines says that the view has pending or rejected claims.
	quarantines bool
	// held has those of the source on each question that was read, by what they state.
	held map[assertion.Question]map[assertion.Block]v1.Blocked
}

// Check says which claims an edition must leave out. A key that is restricted to a prefix learns
// only of blocks on subjects with that prefix.
func (b *Blocks) Check(view CheckView, prefix string, req v1.BlockCheckRequest) (*v1.BlockCheckResponse, error) {
	rejected, _, err := view.Reviews(assertion.ReviewRejected, assertion.Position{}, 1)
	if err != nil {
		return nil, err
	}
	c := check{Blocks: b, BlockCheckRequest: req, view: view, prefix: prefix, quarantines: view.Pending() > 0 || len(rejected) > 0,
		held: map[assertion.Question]map[assertion.Block]v1.Blocked{}}
	out := &v1.BlockCheckResponse{Blocked: []v1.Blocked{}, Index: view.Applied().Index}
	if b.Parts == 0 && !c.quarantines {
		out.None = prefix == ""
		return out, nil
	}
	for i, claim := range req.Claims {
		if !strings.HasPrefix(claim.Subject, prefix) {
			continue
		}
		found, err := c.examine(claim)
		if err != nil {
			return nil, err
		}
		found.Claim = i
		if found.Why != "" {
			out.Blocked = append(out.Blocked, found)
		}
	}
	return out, nil
}

func (c *check) examine(claim v1.CheckedClaim) (found v1.Blocked, err error) {
	erased := c.cover(claim.Subject)
	if !erased && claim.Hash != nil && c.prefix == "" { // the hash could be that of another team's alias
		erased, err = c.view.Erased(*claim.Hash)
	}
	if !erased && err == nil && claim.Object != nil {
		erased, err = c.mentionsErased(claim)
	}
	if erased {
		found.Why = v1.BlockedErased
	}
	if erased || err != nil || claim.Object == nil {
		return found, err
	}
	subjects, predicates, err := namesOf(c.view, assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}, c.prefix)
	if err != nil {
		return found, err
	}
	for _, subject := range subjects {
		for _, predicate := range predicates {
			block := valueBlock(c.Source, subject, predicate, *claim.Object)
			if c.has(block) {
				return v1.Blocked{Why: v1.BlockedErased}, nil
			}
			held, err := c.heldOn(assertion.Question{Subject: subject, Predicate: predicate})
			if err != nil || held[block].Why == v1.BlockedRejected {
				return held[block], err
			}
			if found.Why == "" {
				found = held[block]
			}
		}
	}
	return found, nil
}

// mentionsErased reports whether a claim names somebody who was erased. A restricted key could try
// other teams' names that way, so only its references within its prefix are examined.
func (c *check) mentionsErased(claim v1.CheckedClaim) (bool, error) {
	text, refers := claim.Object.Reference()
	if refers && strings.HasPrefix(text, c.prefix) && c.cover(text) {
		return true, nil
	}
	mentions := func(m *assertion.NameMatcher) bool {
		return slices.ContainsFunc([]string{claim.Predicate, text}, func(text string) bool {
			return m.Mentions(text) && m.Mentions(blockSet(c.has).withoutLookalikes(text, func(string) {}))
		})
	}
	if c.prefix != "" || !mentions(c.mentions) {
		return false, nil
	}
	// As in an erasure, a subject that merely contains the name may be somebody else.
	others := []assertion.NameHash{assertion.HashName(claim.Subject)}
	if text != "" && !strings.ContainsRune(text, 0) && !c.cover(text) {
		if inUse, err := anyClaim(c.view, assertion.Filter{Subject: text}, func(*assertion.Claim) bool { return true }); err != nil {
			return false, err
		} else if inUse {
			others = append(others, assertion.HashName(text))
		}
	}
	return mentions(c.mentions.Excepting(others...)), nil
}

// heldOn returns what the quarantine has of the source on a question. A pending claim counts only if
// approving it would give the edition its value, so nobody can keep a row out by stating it first.
func (c *check) heldOn(q assertion.Question) (map[assertion.Block]v1.Blocked, error) {
	held, known := c.held[q]
	if known || !c.quarantines {
		return held, nil
	}
	var line []assertion.AgentID
	if c.Agent != nil {
		line = c.view.Keys().Line(*c.Agent)
	}
	held = map[assertion.Block]v1.Blocked{}
	c.held[q] = held
	_, err := anyClaim(c.view, assertion.Filter{Subject: q.Subject, Predicate: q.Predicate, Source: &c.Source, OwnSource: true}, func(claim *assertion.Claim) bool {
		switch {
		case claim.Review == assertion.ReviewRejected:
			held[blockOf(claim)] = v1.Blocked{Why: v1.BlockedRejected}
		case claim.Review == assertion.ReviewPending && !claim.Superseded && !claim.Void && slices.ContainsFunc(line, claim.HasSigner):
			if block := blockOf(claim); held[block].Why == "" {
				held[block] = v1.Blocked{Why: v1.BlockedPending, LogIndex: claim.Commit.Index}
			}
		}
		return false
	})
	return held, err
}

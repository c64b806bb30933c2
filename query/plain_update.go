package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// PlainUpdate is a new claim that is the newest on a question which only its signer answers, for one source and with
// one value at a time. It counts and contradicts nothing, so its response needs no history.
type PlainUpdate struct {
	// Replaced is what Reader.Replaced would return.
	Replaced []v1.OwnClaim
}

// AsPlainUpdate returns nil unless a claim that was created at a log index is a PlainUpdate, and the reader has it.
// It reads only that claim and the one before it.
func (r Reader) AsPlainUpdate(a *assertion.Assertion, hash assertion.Hash, index uint64) (*PlainUpdate, error) {
	if r.Index() < index || len(a.Signatures) != 1 || !isSingleValue(a) {
		return nil, nil
	}

	who := agentOnSource{assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, a.SourceHash, a.Signatures[0].AgentID}
	names, earlier, err := r.namesWithEarlier(who, true)
	if err != nil || names != nil || earlier == nil { // without an earlier value, nothing would be read anyway
		return nil, err
	}
	lone, err := r.View.IsLoneVoice(who.Question, who.source, who.agent)
	if err != nil || !lone {
		return nil, err
	}

	var newest []*assertion.Claim
	_, err = r.View.Walk(assertion.Filter{Subject: a.Subject, Predicate: a.Predicate}, 2, func(c *assertion.Claim) bool {
		newest = append(newest, c)
		return len(newest) < 2
	})
	if err != nil || len(newest) < 2 {
		return nil, err
	}

	written, previous := newest[0], newest[1]
	if written.Hash != hash || previous.Commit.Index > index || !isSingleValue(&previous.Assertion) {
		return nil, nil
	}

	history, err := r.ownHistoryOf(who)
	if err != nil || history == nil {
		return nil, err
	}
	history.claims = []*assertion.Claim{previous}
	if err := r.addEditions(&history.rules, history.claims, Forever); err != nil {
		return nil, err
	}
	return &PlainUpdate{Replaced: history.add([]*assertion.Claim{written})}, nil
}

func isSingleValue(a *assertion.Assertion) bool {
	return a.List() == "" && a.Qualifiers() == assertion.Qualifiers{}
}

package index

import (
	"errors"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
)

const (
	// maxReplacementsRead bounds the claims of a question that WouldRevive reads. Those beyond it could only show
	// that a claim is replaced anyway, or hold back a further one.
	maxReplacementsRead = 100_000
	// maxReadOnceReplaced is how many more it reads once every signer has a claim that replaces the older ones. Otherwise
	// a job that fills in a long history backwards would read all of that again for each write.
	maxReadOnceReplaced = 1000
)

// WouldRevive returns those of some arriving claims that must not be stored, because they may have expired and would
// bring back a value that was retracted since (expiry.Replacements). It reads each question once.
func (v *View) WouldRevive(claims []*assertion.Assertion) (map[*assertion.Assertion]bool, error) {
	byQuestion := map[assertion.Question][]*assertion.Assertion{}
	for _, a := range claims {
		if expiry.IsPlain(&assertion.Claim{Assertion: *a, Stage: a.Lifecycle}) && !v.Keys().Revoked(a.Signatures[0].AgentID) {
			q := assertion.Question{Subject: a.Subject, Predicate: a.Predicate}
			byQuestion[q] = append(byQuestion[q], a)
		}
	}

	reviving := map[*assertion.Assertion]bool{}
	for q, arriving := range byQuestion {
		if err := v.findReviving(q, arriving, reviving); err != nil {
			return nil, err
		}
	}
	return reviving, nil
}

// signerOnSource is a signing key, with those that it succeeds, on one source.
type signerOnSource struct {
	voice  assertion.AgentID
	source assertion.Hash
}

// findReviving is WouldRevive for plain claims on one question.
func (v *View) findReviving(q assertion.Question, arriving []*assertion.Assertion, reviving map[*assertion.Assertion]bool) error {
	past, err := v.Thinned(q.Subject, q.Predicate)
	if err != nil {
		return err
	}

	signerOf := func(a *assertion.Assertion, signature int) signerOnSource {
		return signerOnSource{v.Keys().Voice(a.Signatures[signature].AgentID), a.SourceHash}
	}
	oldest, later := past.AsOf, map[signerOnSource]*expiry.Replacements{}
	for _, a := range arriving {
		oldest, later[signerOf(a, 0)] = min(oldest, a.Timestamp), new(expiry.Replacements)
	}
	if oldest == past.AsOf {
		return nil
	}

	filter := assertion.Filter{Subject: q.Subject, Predicate: q.Predicate, AsOf: &past.AsOf, Current: true, Superseded: true, Retracted: true}
	replaced, left := map[*expiry.Replacements]bool{}, maxReadOnceReplaced
	_, err = v.Walk(filter, maxReplacementsRead, func(c *assertion.Claim) bool {
		for i := range c.Signatures {
			if own := later[signerOf(&c.Assertion, i)]; own != nil {
				own.Add(c)
				if own.HasCounting() {
					replaced[own] = true
				}
			}
		}

		if len(replaced) == len(later) {
			left--
		}
		return c.Timestamp > oldest && left >= 0
	})
	if err != nil {
		return err
	}

	for _, a := range arriving {
		if !later[signerOf(a, 0)].Revives(a) {
			continue
		}

		_, err := v.Get(a.ContentHash()) // the log deals with a claim that is stored or was erased
		if errors.Is(err, cluster.ErrNotFound) {
			reviving[a] = true
		} else if err != nil && !errors.Is(err, cluster.ErrErased) {
			return err
		}
	}
	return nil
}

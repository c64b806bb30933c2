package writecheck

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// The limits, which docs/reference/http-api.md repeats.
const (
	// maxRead and maxReadBytes bound the claims that are read for a cell, apart from those of the request.
	maxRead      = 1000
	maxReadBytes = 8 << 20
	// maxOlder bounds those among them that are older than all that was written: the values of each signer,
	// and the claims with a period or a denial. Of many values, those that were written again do not count.
	maxOlder = 100
	// maxOtherSigners bounds the signers on a source that are read apart from those of the request.
	maxOtherSigners = 100
	// maxWeighed bounds the claims that are given to the lens for one request.
	maxWeighed = 120_000
)

// history is what matters of the claims of one cell, including those that the request has written.
type history struct {
	rules               lens.Rules
	many, mayBeComplete bool
	// aliased says that the claims may have different names.
	aliased bool
	// sharedReading says that the fact changes and the source has several signers. The source's latest reading then decides
	// whose values count, and it includes what a signer has replaced within the same second.
	sharedReading bool
	claims        []*claim // newest first
	byHash        map[assertion.Hash]*claim
	// oldestDenial is nil if no claim is a denial. Any newer value may have ended it.
	oldestDenial *claim
	// unread is the newest claim at which a limit has stopped the reading, or nil.
	unread *assertion.Claim
	// tooManySigners says that some signers on the source may not have been read.
	tooManySigners bool
	meanings       func(assertion.ObjectValue) measure.Reading // nil until it is needed
}

// historyReader reads a history for the statements of one cell.
type historyReader struct {
	*history
	view       query.View
	statements []*statement
	without    []assertion.Hash
	ownOnly    bool
	// oldest is the oldest claim of the statements, agents are their signers, and asOf is the earliest of theirs.
	oldest *claim
	agents []assertion.AgentID
	asOf   uint64

	read, readBytes int
}

func readHistory(r query.Reader, statements []*statement, without []assertion.Hash, ownOnly bool) (*history, error) {
	first := statements[0]
	ask := askFor(&first.oldest.Assertion)
	subjects, _, err := r.SubjectNames(ask)
	if err != nil {
		return nil, err
	}
	rules, questions, err := r.RulesOf(ask, subjects)
	if err != nil {
		return nil, err
	}

	h := &history{rules: rules, many: assertion.ManyValued(first.oldest.Predicate, rules.Description), byHash: map[assertion.Hash]*claim{}}
	h.aliased = len(subjects) > 1 || rules.Description != nil && len(rules.Description.Aliases) > 0
	reader := historyReader{history: h, view: r.View, statements: statements, without: without, ownOnly: ownOnly, oldest: first.oldest, asOf: first.asOf}
	reader.addStatements()
	if err := reader.readQuestions(questions); err != nil {
		return nil, err
	}

	slices.SortFunc(h.claims, func(a, b *claim) int { return assertion.NewestFirst(a.Claim, b.Claim) })
	return h, nil
}

func (r *historyReader) addStatements() {
	for _, s := range r.statements {
		r.agents = append(r.agents, s.agents...)
		r.asOf = min(r.asOf, s.asOf)
		if r.oldest.newerThan(s.oldest) {
			r.oldest = s.oldest
		}
		for _, c := range s.claims {
			if !s.withdrawn && r.byHash[c.Hash] == nil {
				r.add(c)
			}
		}
	}
	r.agents = slices.Compact(r.agents)
}

func (h *history) add(c *claim) {
	h.claims = append(h.claims, c)
	h.byHash[c.Hash] = c
	h.mayBeComplete = h.mayBeComplete || c.complete
	if c.qualifiers.Denies && (h.oldestDenial == nil || h.oldestDenial.newerThan(c)) {
		h.oldestDenial = c
	}
}

// readQuestions reads the claims under all names. Denials come first, since they decide how far back values matter.
func (r *historyReader) readQuestions(questions []assertion.Question) error {
	hasSums := true
	for _, q := range questions {
		var err error
		if hasSums, err = r.readQualified(q); err != nil {
			return err
		}
	}
	if !hasSums {
		questions = nil // their values are read already
	}

	for _, q := range questions {
		if err := r.readValues(q); err != nil {
			return err
		}
	}

	d := r.rules.Description
	r.sharedReading = d != nil && d.Changes && slices.ContainsFunc(r.claims, func(c *claim) bool { return !slices.Equal(c.agents, r.agents) })
	if !r.sharedReading {
		return nil
	}
	for _, q := range questions {
		if err := r.readLatestReading(q); err != nil {
			return err
		}
	}
	return nil
}

// readLatestReading reads the claims of the request's signers back to the second before their newest value or list began.
func (r *historyReader) readLatestReading(q assertion.Question) error {
	older := 0
	last := r.oldest
	return r.view.WalkStatements(q, r.oldest.SourceHash, r.agents, 0, func(v assertion.Voice) (more, repetitions bool) {
		c, more := r.keep(v.Claim, &older)
		if c == nil || !last.newerThan(c) {
			return more, true
		}

		more = c.Timestamp == last.Timestamp || c.list != "" && c.list == last.list && !last.complete
		if more {
			last = c
		}
		return more, true
	})
}

// readQualified reads the claims with a period or a denial. While the view has no sums, as during
// a publication, it reads all of the newest claims instead.
func (r *historyReader) readQualified(q assertion.Question) (hasSums bool, _ error) {
	older := 0
	visit := func(c *assertion.Claim) bool {
		_, more := r.keep(c, &older)
		return more
	}
	hasSums, err := r.view.WalkQualified(q, visit)
	if err != nil {
		return false, err
	}
	if hasSums {
		return true, nil
	}

	all := assertion.Filter{Subject: q.Subject, Predicate: q.Predicate, Superseded: true, Retracted: true, Quarantined: true, Transitions: true, Void: true}
	_, err = r.view.Walk(all, 4*maxRead, visit)
	return false, err
}

func (r *historyReader) readValues(q assertion.Question) error {
	source := r.oldest.SourceHash
	if !r.mayBeComplete {
		var err error
		if _, r.mayBeComplete, err = r.view.SourceOutline(q, source, false); err != nil {
			return err
		}
	}

	others := maxOtherSigners + 1
	if r.ownOnly {
		others = 0
	}

	signers := lookbacks{start: r.lookbackFor(r.statements...)}
	err := r.view.WalkStatements(q, source, r.agents, others, func(v assertion.Voice) (more, repetitions bool) {
		signer := signers.of(v.Agent)
		older := &signer.older
		if signer.written[v.Claim.Object] && assertion.NewerClaim(r.oldest.Claim, v.Claim) {
			signer.restated++
			older = new(0) // a value that a list leaves out may lie behind all those that it repeats
		}

		c, more := r.keep(v.Claim, older)
		if c == nil || !r.statements[0].follows(c) || c.Timestamp > r.asOf { // some statement needs what came before it
			return more, true
		}

		signer.take(c)
		mayEndDenial := r.oldestDenial != nil && c.newerThan(r.oldestDenial)
		// An earlier claim of the same value may belong to the signer's list, or be complete.
		repetitions = !signer.done && (signer.gap > 0 || r.mayBeComplete && signer.restated < maxOlder)
		return !signer.done || mayEndDenial, repetitions
	})

	for _, agent := range r.agents {
		delete(signers.bySigner, agent)
	}
	r.tooManySigners = r.tooManySigners || len(signers.bySigner) > maxOtherSigners
	return err
}

// keep adds a claim that was read, and returns nil if it does not bear on the cell. more is false at a limit.
func (r *historyReader) keep(stored *assertion.Claim, older *int) (_ *claim, more bool) {
	if known := r.byHash[stored.Hash]; known != nil {
		return known, true
	}

	r.read++
	r.readBytes += stored.Size()
	if !r.statements[0].withdrawn && assertion.NewerClaim(r.oldest.Claim, stored) {
		*older++
	}
	if r.read > maxRead || r.readBytes > maxReadBytes || *older > maxOlder {
		if r.unread == nil || assertion.NewerClaim(stored, r.unread) {
			r.unread = stored
		}
		return nil, false
	}

	if stored.SourceHash != r.oldest.SourceHash || !stored.Visible() || stored.SourceRetracted || slices.Contains(r.without, stored.Hash) {
		return nil, true
	}
	c := parse(stored)
	r.add(c)
	return c, true
}

// isTooShortFor reports whether a limit has left out claims without which a statement cannot be said to count.
func (h *history) isTooShortFor(s *statement) bool {
	whole := s.replacesOthers(h.many)
	if h.tooManySigners && (whole || s.oldest.qualifiers.Denies) {
		return true
	}

	olderMayRemain := h.many && whole && !s.oldest.complete
	return h.unread != nil && (olderMayRemain || assertion.NewerClaim(h.unread, s.oldest.Claim))
}

// relevantTo returns the claims from which the lens can tell what the source said at a statement, newest
// first. alone says that these are only the statement's own.
func (h *history) relevantTo(s *statement) (relevant []*claim, alone bool) {
	own := map[*claim]bool{}
	for _, c := range s.claims {
		own[h.byHash[c.Hash]] = true
	}

	signers := lookbacks{start: h.lookbackFor(s)}
	further := 0
	alone = true
	var over []*claim
	for _, c := range h.claims {
		if s.follows(c) && period(c.qualifiers)[1] <= int64(s.at) {
			over = append(over, c)
		}
		if !s.sees(c) {
			continue
		}

		if end := h.endOf(c, over); end != nil { // only the lens knows whether it still replaces older claims
			if !slices.Contains(relevant, end) {
				relevant = append(relevant, end)
			}
			relevant, alone = append(relevant, c), false
			continue
		}

		needed := own[c] || c.qualifiers.Denies && c.newerThan(s.oldest)
		for _, agent := range c.agents {
			if signer := signers.of(agent); !signer.done && !c.qualifiers.Denies {
				signer.take(c)
				needed = true
			}
		}
		if !needed && further < maxOlder && h.mayOutlastNewer(c) {
			further++
			needed = true
		}

		if needed {
			relevant = append(relevant, c)
			alone = alone && own[c]
		}
	}
	return relevant, alone
}

// endOf returns the one among some newer claims that has ended a claim, or nil.
func (h *history) endOf(c *claim, newer []*claim) *claim {
	for _, end := range newer {
		sameSigner := slices.ContainsFunc(end.agents, func(agent assertion.AgentID) bool { return slices.Contains(c.agents, agent) })
		if sameSigner && h.meaningOf(end) == h.meaningOf(c) && end.Shortens(&c.Assertion) {
			return end
		}
	}
	return nil
}

// mayOutlastNewer reports whether a claim can matter although its signer has given a newer value: as a denial, the
// end of one, an announcement, a part of a shared reading, or a row of the same file under another name.
func (h *history) mayOutlastNewer(c *claim) bool {
	return h.aliased || h.sharedReading || c.qualifiers != assertion.Qualifiers{} || h.oldestDenial != nil && c.newerThan(h.oldestDenial)
}

// voice is a claim as one of its signers makes it.
type voice struct {
	*claim
	agent assertion.AgentID
}

// said asks the lens what the source says at the time of a statement.
func (h *history) said(r query.Reader, s *statement, relevant []*claim) ([]voice, error) {
	claims := make([]*assertion.Claim, len(relevant))
	for i, c := range relevant {
		claims[i] = c.Claim
	}
	rules, err := r.WithEditions(h.rules, claims, s.asOf)
	if err != nil {
		return nil, err
	}

	var said []voice
	for _, v := range lens.Said(s.oldest.Predicate, claims, s.at, rules) {
		said = append(said, voice{h.byHash[v.Claim.Hash], v.Agent})
	}
	return said, nil
}

// meaning is what a claim says, however it is spelled.
type meaning struct {
	value  measure.Reading
	denies bool
}

func (m meaning) opposite() meaning { return meaning{m.value, !m.denies} }

func (h *history) meaningOf(c *claim) meaning {
	if h.meanings == nil {
		h.meanings = h.rules.Meanings()
	}
	return meaning{h.meanings(c.Object), c.qualifiers.Denies}
}

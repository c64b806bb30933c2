package query

import (
	"hash/maphash"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
)

const (
	// scannedForReplaced bounds the earlier claims of a speaker that are read to find what a write replaces.
	// Usually the first one settles it.
	scannedForReplaced = 200
	// qualifiedForReplaced bounds the claims with a period or a denial that are weighed with a write.
	qualifiedForReplaced = 100
	// A list is taken to be complete after longestListGap claims of its speaker that do not belong to it.
	longestListGap = 16
)

// agentOnSource is an agent that speaks for a source on a question, under any of its names. Only its newest value or list counts.
type agentOnSource struct {
	assertion.Question
	source assertion.Hash
	agent  assertion.AgentID
}

// agentClaims has the claims of one agentOnSource in a request.
type agentClaims struct {
	claims []*assertion.Assertion
	// stored are the names under which they may replace stored claims, and not only each other.
	stored []assertion.Question
}

// Replaced returns the values that stop counting because of the claims that one request has
// created, which are given in the order of the log. The values that a list replaces are on its
// first claim. A follower may not have applied the write yet, which has the given index.
//
// What is replaced is the difference between what lens.Said returns before and after a value or list. The rest of
// this file only finds the few claims that the lens has to be given. Predicates with many values are left out.
func (r Reader) Replaced(index uint64, created ...*assertion.Assertion) (map[*assertion.Assertion][]v1.OwnClaim, error) {
	applied := r.Index() >= index
	var corrected []bool
	var unheard *assertion.Hash
	if !applied {
		var err error
		if unheard, err = r.sourceWithoutClaims(created); err != nil {
			return nil, err
		}
		corrected = correctedLater(created)
	}

	var written map[agentOnSource]*agentClaims
	var last agentOnSource
	var names, stored []assertion.Question // of last, since the values of a list follow each other
	for i, a := range created {
		for s := range a.Signatures {
			who := agentOnSource{assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, a.SourceHash, a.Signatures[s].AgentID}
			if unheard != nil && who.source == *unheard {
				names, stored, last = nil, nil, who
			} else if who != last {
				var err error
				if names, stored, err = r.namesWithEarlier(who, applied); err != nil {
					return nil, err
				}
				last = who
			}
			if names != nil {
				who.Question = names[0]
			}

			if stored != nil || !applied && (names != nil || written[who] != nil || corrected[i]) {
				if written == nil {
					written = map[agentOnSource]*agentClaims{}
				}
				if written[who] == nil {
					written[who] = new(agentClaims)
				}
				w := written[who]
				w.claims = append(w.claims, a)
				for _, name := range stored {
					if !slices.Contains(w.stored, name) {
						w.stored = append(w.stored, name)
					}
				}
			}
		}
	}
	if written == nil {
		return nil, nil
	}
	replaced := map[*assertion.Assertion][]v1.OwnClaim{}
	for who, w := range written {
		if err := r.addReplaced(replaced, who, w, index); err != nil {
			return nil, err
		}
	}
	return replaced, nil
}

// sourceWithoutClaims returns the source of a long run of claims if nothing is stored on it yet, as while its
// first edition is staged. The caller can then skip a read for each question.
func (r Reader) sourceWithoutClaims(created []*assertion.Assertion) (*assertion.Hash, error) {
	const longRun = 16
	if len(created) < longRun || created[0].SourceHash != created[len(created)-1].SourceHash {
		return nil, nil
	}
	source := &created[0].SourceHash
	if none, err := r.View.Walk(assertion.Filter{Source: source, OwnSource: true}, 1, func(*assertion.Claim) bool { return false }); !none || err != nil {
		return nil, err
	}
	return source, nil
}

// correctedLater says of each claim whether a later one has another value for its source and question.
func correctedLater(claims []*assertion.Assertion) []bool {
	corrected, next, seed := make([]bool, len(claims)), make(map[uint64]int, len(claims)), maphash.MakeSeed()
	for i, a := range slices.Backward(claims) {
		key := maphash.Comparable(seed, agentOnSource{Question: assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, source: a.SourceHash})
		if later, found := next[key]; found {
			corrected[i] = corrected[later] || claims[later].Object != a.Object
		}
		next[key] = i
	}
	return corrected
}

// AllNames returns every pair of names of a question, sorted, or nil if it has only one.
func (r Reader) AllNames(subject, predicate string) (names []assertion.Question, _ error) {
	described, err := r.View.Predicate(predicate)
	if err != nil {
		return nil, err
	}
	aliased, err := r.View.HasAliases()
	if err != nil {
		return nil, err
	}
	if !aliased && (described == nil || len(described.Entry.Aliases) == 0) {
		return nil, nil
	}

	subjects, _, err := r.SubjectNames(Ask{Aliases: true}.About(subject, predicate))
	if err != nil {
		return nil, err
	}
	predicates, _, err := r.PredicateNames(predicate)
	if err != nil || len(subjects)*len(predicates) == 1 {
		return nil, err
	}
	for _, subject := range subjects {
		for _, predicate := range predicates {
			names = append(names, assertion.Question{Subject: subject, Predicate: predicate})
		}
	}
	slices.SortFunc(names, assertion.Question.Compare)
	return names, nil
}

// namesWithEarlier returns AllNames, and the names under which a speaker may have given another value before. It reads no claim.
func (r Reader) namesWithEarlier(who agentOnSource, applied bool) (names, earlier []assertion.Question, err error) {
	names, err = r.AllNames(who.Subject, who.Predicate)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range names {
		if name == who.Question {
			continue
		}
		statements, _, err := r.View.SourceOutline(name, who.source, false)
		if err != nil {
			return nil, nil, err
		}
		if statements > 0 {
			earlier = append(earlier, name)
		}
	}

	several, err := r.saysSeveral(who, applied)
	if several || earlier != nil {
		earlier = append(earlier, who.Question)
	}
	return names, earlier, err
}

// saysSeveral reports, without reading claims, whether a speaker may have given several values.
func (r Reader) saysSeveral(who agentOnSource, applied bool) (bool, error) {
	several := uint64(2)
	if !applied {
		several = 1
	}
	if values, err := r.View.CountAgentValues(who.Subject, who.Predicate, who.agent); values < several || err != nil {
		return false, err
	}
	statements, err := r.View.CountSourceStatements(who.Subject, who.Predicate, who.source)
	return statements >= several, err
}

// addReplaced adds what each of a speaker's new values or lists replaces.
func (r Reader) addReplaced(replaced map[*assertion.Assertion][]v1.OwnClaim, who agentOnSource, w *agentClaims, index uint64) error {
	if w.stored == nil && len(w.claims) == 1 {
		return nil
	}
	history, err := r.ownHistoryOf(who)
	if err != nil || history == nil {
		return err
	}

	statements, isNew := r.statementsOf(w.claims, index)
	isEarlier := func(c *assertion.Claim) bool { return !isNew[c.Hash] && c.Commit.Index <= index }
	for _, name := range w.stored {
		earlier, err := r.latestOwnClaims(agentOnSource{name, who.source, who.agent}, len(isNew), isEarlier)
		if err != nil {
			return err
		}
		history.claims = append(history.claims, earlier...)
	}
	if err := r.addEditions(&history.rules, history.claims, Forever); err != nil {
		return err
	}

	for i, s := range statements {
		if i > 0 {
			history.forgetReplaced()
		}
		dropped := history.add(s.claims)
		if replaced[s.first] == nil {
			replaced[s.first] = dropped
		}
	}
	return nil
}

// writtenStatement is a value, a denial or a list of a request, as its claims will be stored.
type writtenStatement struct {
	first  *assertion.Assertion
	claims []*assertion.Claim
}

// statementsOf groups the new claims of one speaker, and also returns their hashes.
func (r Reader) statementsOf(written []*assertion.Assertion, index uint64) (statements []writtenStatement, hashes map[assertion.Hash]bool) {
	hashes = map[assertion.Hash]bool{}
	lists := map[string]int{}
	for i, a := range written {
		commit := assertion.Commit{Position: assertion.Position{Index: index, Offset: uint16(i)}}
		c := &assertion.Claim{Assertion: *a, Hash: a.ContentHash(), Commit: commit, Stage: a.Lifecycle}
		c.SignatureCommits = slices.Repeat([]assertion.Commit{commit}, len(c.Signatures))
		c.JudgeBy(r.View.Keys())
		hashes[c.Hash] = true

		list := a.List()
		at, continued := lists[list]
		switch {
		case !a.Lifecycle.Visible() || assertion.StandsApart(list):
		case list != "" && continued:
			statements[at].claims = append(statements[at].claims, c)
		default:
			lists[list] = len(statements)
			statements = append(statements, writtenStatement{a, []*assertion.Claim{c}})
		}
	}
	return statements, hashes
}

// latestOwnClaims reads, among the wanted claims of a speaker under one pair of names, its last value or list, and
// those with a period or a denial. It may have to pass the new claims of a request for that.
func (r Reader) latestOwnClaims(who agentOnSource, newClaims int, wanted func(*assertion.Claim) bool) (claims []*assertion.Claim, _ error) {
	visited := 0
	apart, err := r.View.WalkQualified(who.Question, func(c *assertion.Claim) bool {
		if c.SourceHash == who.source && !c.SourceRetracted && c.HasVoice(who.agent) && wanted(c) {
			claims = append(claims, c)
		}
		visited++
		return visited < scannedForReplaced && len(claims) < qualifiedForReplaced
	})
	if err != nil {
		return nil, err
	}

	var last *assertion.Claim
	skipped, gap := 0, 0
	about := &assertion.Assertion{Subject: who.Subject, Predicate: who.Predicate, SourceHash: who.source}
	err = r.View.WalkOwnClaims(about, who.agent, !apart, scannedForReplaced+newClaims, func(c *assertion.Claim) bool {
		list := c.List()
		switch {
		case !wanted(c):
		case assertion.StandsApart(list):
			skipped++
		case c.Qualified():
			claims, skipped = append(claims, c), skipped+1
		case last == nil || list == last.List():
			claims, last, gap = append(claims, c), c, 0
		default:
			gap++
		}
		return len(claims)+skipped < scannedForReplaced && (last == nil || last.List() != "" && gap < longestListGap)
	})
	return claims, err
}

// ownHistory has the claims of a speaker that may still count, now or at another time.
type ownHistory struct {
	predicate string
	agent     assertion.AgentID
	rules     lens.Rules
	now       uint64
	claims    []*assertion.Claim
}

// ownHistoryOf returns an empty history, or nil for a predicate with many values.
func (r Reader) ownHistoryOf(who agentOnSource) (*ownHistory, error) {
	rules, _, err := r.RulesOf(Ask{}.About(who.Subject, who.Predicate), []string{who.Subject})
	if err != nil || assertion.ManyValued(who.Predicate, rules.Description) {
		return nil, err
	}
	return &ownHistory{predicate: who.Predicate, agent: r.View.Keys().Voice(who.agent), rules: rules, now: max(r.At, r.View.Applied().CommittedAt)}, nil
}

// add takes in a statement, and returns up to MaxOwnClaims values that it replaces. One with a period is judged for
// the moment of that period which is nearest to now. A value that still counts now is not replaced by it.
func (h *ownHistory) add(statement []*assertion.Claim) (dropped []v1.OwnClaim) {
	h.now = max(h.now, statement[0].Timestamp)
	at, period := int64(h.now), statement[0].Qualifiers()
	if period.Until != nil {
		at = min(at, *period.Until-1)
	}
	if period.From != nil {
		at = max(at, *period.From)
	}
	then := uint64(max(at, 0))

	before := h.valuesAt(then)
	h.claims = append(h.claims, statement...)
	after := h.valuesAt(then)
	if then != h.now {
		after = append(after, h.valuesAt(h.now)...)
	}

	meaning, named := h.rules.Meanings(), map[measure.Reading]bool{}
	for _, c := range after {
		named[meaning(c.Object)] = true
	}
	for _, c := range slices.Backward(before) {
		if !named[meaning(c.Object)] && len(dropped) < MaxOwnClaims {
			named[meaning(c.Object)] = true
			dropped = append(dropped, v1.OwnClaim{Hash: c.Hash, Object: c.Object, Timestamp: c.Timestamp})
		}
	}
	return dropped
}

// valuesAt returns the claims whose values the speaker gives at a time, newest first.
func (h *ownHistory) valuesAt(at uint64) (values []*assertion.Claim) {
	claims := h.claims
	if at < h.now { // as in an answer for that day
		claims = slices.DeleteFunc(slices.Clone(claims), func(c *assertion.Claim) bool { return c.Timestamp > at && !c.Qualifiers().Timed() })
	}
	for _, v := range lens.Said(h.predicate, claims, at, h.rules) {
		if v.Agent == h.agent && !v.Claim.Qualifiers().Denies {
			values = append(values, v.Claim)
		}
	}
	return values
}

// forgetReplaced keeps the history short, however many updates a request has.
func (h *ownHistory) forgetReplaced() {
	var plain, qualified []*assertion.Claim
	for _, c := range h.claims {
		if c.Qualified() {
			qualified = append(qualified, c)
		} else {
			plain = append(plain, c)
		}
	}

	h.claims = plain
	h.claims = append(h.valuesAt(h.now), qualified[max(len(qualified)-qualifiedForReplaced, 0):]...)
}

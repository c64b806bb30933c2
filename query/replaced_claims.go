package query

import (
	"hash/maphash"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

const (
	// scannedForReplaced bounds the earlier claims of a speaker that are read to find what a write replaces.
	// Usually the first one settles it.
	scannedForReplaced = 200
	// A list is taken to be complete after longestListGap claims of its speaker that do not belong to it.
	longestListGap = 16
)

// agentOnSource is an agent that speaks for a source on a question. Only its newest value or list counts.
type agentOnSource struct {
	assertion.Question
	source assertion.Hash
	agent  assertion.AgentID
}

// agentClaims has the claims of one agentOnSource in a request.
type agentClaims struct {
	claims []*assertion.Assertion
	// hasStored says that they may replace stored claims, and not only each other.
	hasStored bool
}

// Replaced returns the values that stop counting because of the claims that one request has
// created, which are given in the order of the log. The values that a list replaces are on its
// first claim. A follower may not have applied the write yet, which has the given index.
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
	var several bool // of last, since the values of a list follow each other
	for i, a := range created {
		for s := range a.Signatures {
			who := agentOnSource{assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, a.SourceHash, a.Signatures[s].AgentID}
			if unheard != nil && who.source == *unheard {
				several, last = false, who
			} else if who != last {
				var err error
				if several, err = r.saysSeveral(who, applied); err != nil {
					return nil, err
				}
				last = who
			}
			if several || !applied && (written[who] != nil || corrected[i]) {
				if written == nil {
					written = map[agentOnSource]*agentClaims{}
				}
				if written[who] == nil {
					written[who] = new(agentClaims)
				}
				w := written[who]
				w.claims, w.hasStored = append(w.claims, a), w.hasStored || several
			}
		}
	}
	if written == nil {
		return nil, nil
	}
	replaced := map[*assertion.Assertion][]v1.OwnClaim{}
	for who, w := range written {
		if err := r.addReplaced(replaced, who, w); err != nil {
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

// addReplaced adds what each of a speaker's new claims replaces.
func (r Reader) addReplaced(replaced map[*assertion.Assertion][]v1.OwnClaim, who agentOnSource, w *agentClaims) error {
	_, description, err := r.PredicateNames(who.Predicate)
	if err != nil || assertion.ManyValued(who.Predicate, description) {
		return err
	}
	var written, stored []parsedClaim
	for _, a := range w.claims {
		u := parseClaim(a)
		if !assertion.StandsApart(u.list) {
			written = append(written, u)
		}
	}
	if w.hasStored {
		if stored, err = r.replaceableClaims(who.agent, written); err != nil {
			return err
		}
	}
	said, writtenLists := latestClaims{latest: map[period]parsedClaim{}, lists: map[string][]parsedClaim{}}, map[string][]parsedClaim{}
	for _, u := range slices.Backward(stored) {
		said.add(u)
	}
	for _, u := range written {
		if u.list != "" {
			writtenLists[u.list] = append(writtenLists[u.list], u)
		}
	}
	readings := measure.NewReader(description)
	for _, u := range written {
		last, found := said.latest[u.period]
		replaces := found && last.Timestamp <= u.Timestamp && (u.list == "" || u.list != last.list)
		if replaces && replaced[u.Assertion] == nil {
			replaced[u.Assertion] = droppedValues(readings, last.withList(said.lists), u.withList(writtenLists))
		}
		said.add(u)
	}
	return nil
}

// replaceableClaims reads the stored claims that some new ones of a speaker may replace, newest first: the
// latest for each of their periods, and the rest of its list.
func (r Reader) replaceableClaims(agent assertion.AgentID, written []parsedClaim) (said []parsedClaim, err error) {
	isNew, marks, sought, timed := map[assertion.Hash]bool{}, map[string]bool{}, map[period]bool{}, false
	for _, u := range written {
		isNew[u.ContentHash()], marks[u.list] = true, true
		if !u.period.denies {
			sought[u.period], timed = true, timed || u.period != period{}
		}
	}
	if len(sought) == 0 {
		return nil, nil
	}
	lists, strangers := map[string]bool{}, 0
	err = r.View.WalkOwnClaims(written[0].Assertion, agent, timed, scannedForReplaced+len(written), func(c *assertion.Claim) bool {
		u := parseClaim(&c.Assertion)
		if isNew[c.Hash] || assertion.StandsApart(u.list) {
			return true
		}
		continued := len(marks) == 1 && marks[u.list] // a list that only grows is not replaced
		if sought[u.period] && u.list != "" && !continued {
			lists[u.list] = true
		}
		strangers++
		if sought[u.period] || lists[u.list] {
			said, strangers = append(said, u), 0
		}
		delete(sought, u.period)
		return len(sought) > 0 || len(lists) > 0 && strangers < longestListGap
	})
	return said, err
}

// period is the time for which a claim states a value. A denial states none.
type period struct {
	from, until               int64
	hasFrom, hasUntil, denies bool
}

// parsedClaim is a claim with the list and the period that its metadata name.
type parsedClaim struct {
	*assertion.Assertion
	list   string
	period period
}

func parseClaim(a *assertion.Assertion) parsedClaim {
	q := a.Qualifiers()
	u := parsedClaim{Assertion: a, list: a.List(), period: period{denies: q.Denies}}
	if q.From != nil {
		u.period.from, u.period.hasFrom = *q.From, true
	}
	if q.Until != nil {
		u.period.until, u.period.hasUntil = *q.Until, true
	}
	return u
}

// withList returns the claims of its list, or itself if it is in none.
func (u parsedClaim) withList(lists map[string][]parsedClaim) []parsedClaim {
	if u.list == "" {
		return []parsedClaim{u}
	}
	return lists[u.list]
}

// latestClaims is what an agent has said on a source so far: its latest claim for each period, and the claims of
// each list.
type latestClaims struct {
	latest map[period]parsedClaim
	lists  map[string][]parsedClaim
}

func (s latestClaims) add(u parsedClaim) {
	last, found := s.latest[u.period]
	if !u.period.denies && (!found || u.Timestamp >= last.Timestamp) {
		s.latest[u.period] = u
	}
	if u.list != "" {
		s.lists[u.list] = append(s.lists[u.list], u)
	}
}

// droppedValues returns up to MaxOwnClaims claims of before, one for each value that now does not state.
func droppedValues(readings *measure.Reader, before, now []parsedClaim) (dropped []v1.OwnClaim) {
	stated := map[measure.Reading]bool{}
	for _, u := range now {
		stated[readings.Read(u.Object)] = true
	}
	for _, u := range before {
		value := readings.Read(u.Object)
		if !stated[value] && len(dropped) < MaxOwnClaims {
			stated[value] = true
			dropped = append(dropped, v1.OwnClaim{Hash: u.ContentHash(), Object: u.Object, Timestamp: u.Timestamp})
		}
	}
	return dropped
}

package query

import (
	"hash/maphash"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// scannedForReplaced bounds the claims on a question that are read to find what a write replaces.
const scannedForReplaced = 200

// speaker is an agent that speaks for a source on a question. Its newest value or list counts.
type speaker struct {
	assertion.Question
	source assertion.Hash
	agent  assertion.AgentID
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
		if unheard, err = r.unheardSource(created); err != nil {
			return nil, err
		}
		corrected = correctedLater(created)
	}
	var written map[speaker][]*assertion.Assertion
	var last speaker
	var several bool // of last, since the values of a list follow each other
	for i, a := range created {
		for s := range a.Signatures {
			who := speaker{assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, a.SourceHash, a.Signatures[s].AgentID}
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
					written = map[speaker][]*assertion.Assertion{}
				}
				written[who] = append(written[who], a)
			}
		}
	}
	if written == nil {
		return nil, nil
	}
	replaced := map[*assertion.Assertion][]v1.OwnClaim{}
	for who, claims := range written {
		if err := r.addReplaced(replaced, who, claims); err != nil {
			return nil, err
		}
	}
	return replaced, nil
}

// unheardSource returns the source of a long run of claims if it has no claim yet, as while its first edition
// is staged. One read then stands for one about each question.
func (r Reader) unheardSource(created []*assertion.Assertion) (*assertion.Hash, error) {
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
		key := maphash.Comparable(seed, speaker{Question: assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, source: a.SourceHash})
		if later, found := next[key]; found {
			corrected[i] = corrected[later] || claims[later].Object != a.Object
		}
		next[key] = i
	}
	return corrected
}

// saysSeveral reports, without reading claims, whether a speaker may have given several values.
func (r Reader) saysSeveral(who speaker, applied bool) (bool, error) {
	several := uint64(2)
	if !applied {
		several = 1
	}
	if values, err := r.View.Opinions(who.Subject, who.Predicate, who.agent); values < several || err != nil {
		return false, err
	}
	statements, err := r.View.Statements(who.Subject, who.Predicate, who.source)
	return statements >= several, err
}

// addReplaced adds what each of a speaker's new claims replaces.
func (r Reader) addReplaced(replaced map[*assertion.Assertion][]v1.OwnClaim, who speaker, claims []*assertion.Assertion) error {
	_, description, err := r.PredicateNames(who.Predicate)
	if err != nil || assertion.ManyValued(who.Predicate, description) {
		return err
	}
	isNew := map[assertion.Hash]bool{}
	for _, a := range claims {
		isNew[a.ContentHash()] = true
	}
	var said []*assertion.Assertion // in the order in which they replace each other
	f := assertion.Filter{Subject: who.Subject, Predicate: who.Predicate, Source: &who.source, OwnSource: true, Agent: &who.agent}
	_, err = r.View.Walk(f, scannedForReplaced+len(claims), func(c *assertion.Claim) bool {
		if !isNew[c.Hash] && !assertion.StandsApart(c.List()) {
			said = append(said, &c.Assertion)
		}
		return true
	})
	if err != nil {
		return err
	}
	slices.Reverse(said)
	readings, lists := measure.NewReader(description), map[*assertion.Assertion]string{}
	periods := map[*assertion.Assertion]assertion.Qualifiers{}
	for _, a := range slices.Concat(said, claims) {
		lists[a], periods[a] = a.List(), a.Qualifiers()
	}
	together := func(a, b *assertion.Assertion) bool { return a == b || lists[a] != "" && lists[a] == lists[b] }
	for _, a := range claims {
		if assertion.StandsApart(lists[a]) {
			continue
		}
		var last *assertion.Assertion
		for _, b := range said {
			if (last == nil || b.Timestamp >= last.Timestamp) && samePeriod(periods[a], periods[b]) {
				last = b
			}
		}
		if last != nil && last.Timestamp <= a.Timestamp && !together(a, last) && replaced[a] == nil {
			stated := map[measure.Reading]bool{}
			for _, b := range claims {
				if together(a, b) {
					stated[readings.Read(b.Object)] = true
				}
			}
			for _, b := range said {
				if value := readings.Read(b.Object); together(last, b) && !stated[value] && len(replaced[a]) < MaxOwnClaims {
					stated[value] = true
					replaced[a] = append(replaced[a], v1.OwnClaim{Hash: b.ContentHash(), Object: b.Object, Timestamp: b.Timestamp})
				}
			}
		}
		said = append(said, a)
	}
	return nil
}

// samePeriod reports whether two claims state values for the same time. A denial states none.
func samePeriod(a, b assertion.Qualifiers) bool {
	equal := func(x, y *int64) bool { return x == y || x != nil && y != nil && *x == *y }
	return !a.Denies && !b.Denies && equal(a.From, b.From) && equal(a.Until, b.Until)
}

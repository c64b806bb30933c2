package rows

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/match"
)

// maxRivals bounds the other records that are shown with a pair.
const maxRivals = 3

// aboutAsSimilar is the share of a pair's similarity that its rival must reach. It leaves room for a longer name.
const aboutAsSimilar = 2.0 / 3

// Queue is what waits for a person.
type Queue struct {
	// Pairs has the likeliest first.
	Pairs []Pair
	// More counts the doubtful pairs that did not fit. Later loads propose those that the answers have not settled.
	More int
}

// Pair is two records that may describe the same thing.
type Pair struct {
	A Record `json:"a"`
	B Record `json:"b"`
	// Similarity is between 0 and 1, and Reason says why the pair was proposed and not joined.
	Similarity float64 `json:"similarity"`
	Reason     string  `json:"reason"`
	// Rivals are other records that fit A or B just as well.
	Rivals []Record `json:"rivals,omitempty"`
	// Chance estimates how likely the records are one thing, and only serves to order the pairs.
	Chance float64 `json:"-"`
}

// Cursor says where a waiting pair is in the list. It stays valid while this and other pairs are answered.
func (p Pair) Cursor() string {
	return fmt.Sprintf("%v %v %q %q", p.Chance, p.Similarity, p.A.Name, p.B.Name)
}

// From returns the waiting pairs from a cursor on, or all if it is none.
func From(waiting []Pair, cursor string) []Pair {
	var at doubt
	if _, err := fmt.Sscanf(cursor, "%v %v %q %q", &at.Chance, &at.Similarity, &at.first, &at.second); err != nil {
		return waiting
	}
	start, _ := slices.BinarySearchFunc(waiting, at, func(p Pair, at doubt) int {
		return likeliestFirst(doubt{first: p.A.Name, second: p.B.Name, Chance: p.Chance, Similarity: p.Similarity}, at)
	})
	return waiting[start:]
}

// Waiting returns the pairs that wait for a person.
func Waiting(ctx context.Context, node *client.Client) (Queue, error) {
	proposed, err := readLedger(ctx, node, client.Query{Predicate: assertion.PairPredicate})
	if err != nil || len(proposed.doubts) == 0 {
		return Queue{}, err
	}
	var names []string
	for _, d := range proposed.doubts {
		names = append(names, d.first, d.second)
	}
	l, err := readLayout(ctx, node, names)
	if err != nil {
		return Queue{}, err
	}
	answers, err := l.readAnswers(ctx, node)
	if err != nil {
		return Queue{}, err
	}
	queue, tied := Queue{More: stillToCome(proposed.doubts)}, tiedPartners(proposed.doubts)
	for _, d := range answers.waiting(proposed.doubts, l.keys) {
		pair := Pair{A: l.record(d.first), B: l.record(d.second), Similarity: d.Similarity, Reason: d.Reason, Chance: d.Chance}
		if d.Tied {
			pair.Rivals = l.rivals(pair, tied)
		}
		queue.Pairs = append(queue.Pairs, pair)
	}
	return queue, nil
}

// WaitingByKey returns the likeliest waiting pair of each key that has one.
func WaitingByKey(ctx context.Context, node *client.Client) (map[string]Pair, error) {
	queue, err := Waiting(ctx, node)
	pairs := map[string]Pair{}
	for _, p := range slices.Backward(queue.Pairs) {
		pairs[p.A.Key] = p
		pairs[p.B.Key] = p
	}
	return pairs, err
}

func stillToCome(doubts map[string]doubt) (more int) {
	for _, d := range doubts {
		more += d.More
	}
	return more
}

// partner is the other record of a pair.
type partner struct {
	name       string
	similarity float64
}

// tiedPartners has the records that each record forms a tied pair with, the likeliest first.
func tiedPartners(doubts map[string]doubt) map[string][]partner {
	partners := map[string][]partner{}
	for _, d := range slices.SortedFunc(maps.Values(doubts), likeliestFirst) {
		if d.Tied {
			partners[d.first] = append(partners[d.first], partner{d.second, d.Similarity})
			partners[d.second] = append(partners[d.second], partner{d.first, d.Similarity})
		}
	}
	return partners
}

// rivals returns records of other rows that tie with one of a pair. Those of the pair's own sources come first.
// A record may also have ties in a third source, among records that are all unlike it. Those are no rivals.
func (l *layout) rivals(p Pair, tied map[string][]partner) []Record {
	var own, others []Record
	shown := map[string]bool{"": true, p.A.Key: true, p.B.Key: true}
	for _, other := range slices.Concat(tied[p.A.Name], tied[p.B.Name]) {
		if other.similarity < aboutAsSimilar*p.Similarity {
			continue
		}

		r := l.record(other.name)
		switch {
		case shown[r.Key]:
		case r.Source == p.A.Source || r.Source == p.B.Source:
			own = append(own, r)
		default:
			others = append(others, r)
		}
		shown[r.Key] = true
	}
	all := slices.Concat(own, others)
	return all[:min(len(all), maxRivals)]
}

// storedDoubts returns the pairs that earlier loads of the job have proposed.
func (m *Matching) storedDoubts() map[string]doubt {
	all := map[string]doubt{}
	for _, s := range m.sources {
		maps.Copy(all, s.stored.doubts)
	}
	return all
}

// queueHasRoom reports whether a pair that was proposed no longer waits, so that another may take its place.
func (m *Matching) queueHasRoom() bool {
	stored := m.storedDoubts()
	maps.DeleteFunc(stored, func(_ string, d doubt) bool { return d.Rival })
	return len(m.answers.waiting(stored, m.layout.keys)) < len(stored)
}

// hasPartedRows reports whether people have parted rows since pairs were last stored. Their records may have other partners.
func (m *Matching) hasPartedRows() bool {
	var since uint64
	for _, s := range m.sources {
		since = max(since, s.stored.newest)
	}
	for _, a := range m.answers {
		for _, s := range m.sources {
			if !a.Same && a.logIndex > since && strings.HasPrefix(a.A, s.base) {
				return true
			}
		}
	}
	return false
}

// proposedDoubts returns the doubts that the matcher has found, by their subjects.
func (m *Matching) proposedDoubts(records []*record, found match.Result) map[string]doubt {
	all := map[string]doubt{}
	for i, d := range slices.Concat(found.Doubts, found.Rivals) {
		first, second := records[d.Pair[0]], records[d.Pair[1]]
		if first.name > second.name {
			first, second = second, first
		}
		proposed := doubt{first: first.name, second: second.name, Reason: d.Reason, Tied: d.Tied, Rival: i >= len(found.Doubts), since: math.MaxUint64,
			Similarity: math.Round(100*d.Similarity) / 100, Chance: math.Round(100*d.Chance) / 100,
			Duplicates: [2]bool{slices.Contains(m.spec.Duplicates, first.source.name), slices.Contains(m.spec.Duplicates, second.source.name)}}
		if i == len(found.Doubts)-1 {
			proposed.More = found.MoreDoubts
		}
		all[assertion.PairSubject(first.name, second.name)] = proposed
	}
	return all
}

// addsToQueue reports whether a search among unchanged records has found something that is worth storing.
func addsToQueue(proposed, stored map[string]doubt) bool {
	for subject, d := range proposed {
		if earlier, known := stored[subject]; !d.Rival && (!known || earlier.Rival) {
			return true
		}
	}
	return stillToCome(proposed) != stillToCome(stored)
}

// noteDoubts puts each doubt into the ledger of its first record. It deletes those whose records are gone.
func noteDoubts(records []*record, doubts map[string]doubt) {
	sources := make(map[string]*source, len(records))
	for _, r := range records {
		sources[r.name] = r.source
	}
	maps.DeleteFunc(doubts, func(_ string, d doubt) bool { return sources[d.first] == nil || sources[d.second] == nil })
	for subject, d := range doubts {
		sources[d.first].wanted.doubts[subject] = d
	}
}

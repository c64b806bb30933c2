package index

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// readsOn prints what a reader of many subjects asks about one question.
func readsOn(v *View, q assertion.Question, asOf *uint64, timed bool) string {
	claims, scanned, truncated, err := v.Claims(assertion.Filter{Subject: q.Subject, Predicate: q.Predicate, AsOf: asOf, Timed: timed}, 1000, 1000)
	var hashes []assertion.Hash
	for _, c := range claims {
		hashes = append(hashes, c.Hash)
	}
	names, joins, aliasErr := v.Aliases(q.Subject)
	source, sourceErr := v.Source(assertion.Hash{7})
	return printed(hashes, scanned, truncated, err, names, logIndexes(joins, aliasErr), logIndexOf(source.Source, sourceErr), printed(v.Outline(q.Subject, q.Predicate)),
		printed(v.StatedPredicates(q.Subject, 9)), printed(v.HasAliases()), logIndexOf(v.Predicate(q.Predicate)), logIndexOf(v.Settlement(q.Subject, q.Predicate)))
}

func TestAPassChangesNoResult(t *testing.T) {
	s, random := newLedger(t), rand.New(rand.NewPCG(1, 2))
	var questions []assertion.Question
	for i := range 30 {
		for _, predicate := range []string{"p", "q"} {
			questions = append(questions, assertion.Question{Subject: fmt.Sprintf("s%02d", i), Predicate: predicate})
		}
	}
	// Two questions lie on both sides of the most claims that are read ahead.
	asked := slices.Concat(slices.Repeat(questions[10:11], aheadOfQuestion), slices.Repeat(questions[20:21], aheadOfQuestion+1))
	for range 80 {
		asked = append(asked, questions[21+random.IntN(35)], questions[random.IntN(10)])
	}
	random.Shuffle(len(asked), func(i, j int) { asked[i], asked[j] = asked[j], asked[i] })
	for some := range slices.Chunk(asked, 7) {
		s.inBatch(func(b *Batch, c assertion.Commit) error {
			for i, q := range some {
				c.Offset = uint16(i)
				putInBatch(t, b, stating(ann, q.Subject, q.Predicate, fmt.Sprint(c.Position), func(a *assertion.Assertion) { a.Timestamp += random.Uint64N(10) }), c, "")
			}
			return nil
		})
	}
	s.store(&assertion.Alias{Name: "s03", Canonical: "s17"}, deciding("s04", "q", "1"), deciding("s29", "p", "1"), titled(7, "notes"),
		&assertion.Predicate{Name: "p", Values: assertion.ValuesOne})

	for round := range 12 {
		plain := s.viewAt(uint64(round % 3 / 2 * 20))
		fork := plain.Fork().(*View)
		var asOf *uint64
		if round%2 == 1 {
			asOf = new(shelfTime - 100 + random.Uint64N(10))
		}
		for some := range slices.Chunk(questions, 1+random.IntN(20)) {
			succeed(t, fork.ReadAhead(some))
			for _, q := range append(slices.Clone(some), questions[random.IntN(len(questions))]) {
				if got, want := readsOn(fork, q, asOf, round == 1), readsOn(plain, q, asOf, round == 1); got != want {
					t.Errorf("round %d, %v:\n got %s\nwant %s", round, q, got, want)
				}
			}
		}
		succeed(t, fork.Close())
		if round >= 5 {
			random.Shuffle(len(questions), func(i, j int) { questions[i], questions[j] = questions[j], questions[i] })
		}
	}

	v := s.viewAt(0)
	most, tooMany := assertion.Filter{Subject: "s05", Predicate: "p"}, assertion.Filter{Subject: "s10", Predicate: "p"}
	succeed(t, v.ReadAhead([]assertion.Question{{Subject: "s05", Predicate: "p"}, {Subject: "s10", Predicate: "p"}}))
	expect(t, printed(v.scanAhead(most) != nil, v.scanAhead(tooMany) != nil), "true false")
	succeed(t, v.ReadAhead(nil))
	expect(t, printed(v.scanAhead(most) != nil), "false")

	// What a pass remembers is for the time that it began with.
	expect(t, logIndexOf(v.Predicate("p")), printed(s.now-shelfTime))
	v.KnownAt(shelfTime + 20)
	expect(t, readsOn(v, assertion.Question{Subject: "s03", Predicate: "p"}, nil, false), readsOn(s.viewAt(20), assertion.Question{Subject: "s03", Predicate: "p"}, nil, false))
}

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
	var positions []assertion.Position
	complete, walkErr := v.WalkQuestion(q.Subject, q.Predicate, func(at assertion.Position) bool {
		positions = append(positions, at)
		return len(positions) < 10
	})
	return printed(positions, complete, walkErr) + printed(hashes, scanned, truncated, err, names, logIndexes(joins, aliasErr), logIndexOf(source.Source, sourceErr), printed(v.CountValues(q.Subject, q.Predicate)),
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
		&assertion.Schema{Name: "p", Values: assertion.ValuesOne})

	for round := range 12 {
		plain := s.viewAt(uint64(round % 3 / 2 * 20))
		earlier := plain.Fork().(*View) // whose pass the next one inherits
		succeed(t, earlier.ReadAhead(questions[:9]))
		readsOn(earlier, questions[0], nil, false)
		succeed(t, earlier.Close())
		fork := plain.Fork().(*View)
		var asOf *uint64
		if round%2 == 1 {
			asOf = new(shelfTime - 100 + random.Uint64N(10))
		}
		for some := range slices.Chunk(questions, 1+random.IntN(20)) {
			announced := slices.Clone(some)
			for i := range announced {
				if random.IntN(3) == 0 {
					announced[i].Predicate = ""
				}
			}
			succeed(t, fork.ReadAhead(announced))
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
	isAhead := func(f assertion.Filter) bool {
		it := v.Scan(f)
		defer it.Close()
		return it.iter == nil
	}
	expect(t, printed(isAhead(most), isAhead(tooMany)), "true false")

	// An open iterator keeps its claims when others are read ahead.
	it, walked := v.Scan(most), 0
	succeed(t, v.ReadAhead([]assertion.Question{{Subject: "s01"}, {Subject: "s20"}}))
	for ; it.Next(); walked++ {
	}
	expect(t, printed(walked, isAhead(most), it.Close()), printed(aheadOfQuestion, false, nil))

	// What a pass remembers is for the time that it began with.
	expect(t, logIndexOf(v.Predicate("p")), printed(s.now-shelfTime))
	v.KnownAt(shelfTime + 20)
	expect(t, readsOn(v, assertion.Question{Subject: "s03", Predicate: "p"}, nil, false), readsOn(s.viewAt(20), assertion.Question{Subject: "s03", Predicate: "p"}, nil, false))
}

func TestReadingAheadTakesEachKeyOnce(t *testing.T) {
	s := newLedger(t)
	var subjects []assertion.Question
	for i := range 20 {
		subject := fmt.Sprintf("s%02d", i)
		s.store(stating(ann, subject, "p", "1"), stating(bob, subject, "p", "2"), stating(ann, subject, "q", "1"))
		subjects = append(subjects, assertion.Question{Subject: subject})
	}
	keys := keysRead(t, s.db, func(v *View) error {
		succeed(t, v.ReadAhead(subjects))
		for _, q := range subjects {
			succeed(t, v.ReadAhead([]assertion.Question{{Subject: q.Subject, Predicate: "p"}, q}))
			expect(t, printed(v.StatedPredicates(q.Subject, 9)), "[p q]")
			for predicate, want := range map[string]int{"p": 2, "q": 1, "none": 0} {
				claims, _, _, err := v.Claims(assertion.Filter{Subject: q.Subject, Predicate: predicate}, 9, 9)
				expect(t, printed(len(claims), err), printed(want, nil))
			}
		}
		return nil
	})
	if claims := 3.0 * 20; keys > 2*claims+2 {
		t.Errorf("%v keys were read for %v claims", keys, claims)
	}
}

func TestWhatIsReadAheadStaysIntactAndItsBlocksAreUsedAgain(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	sizes := []int{0, 1, 500, aheadBlock / 4, aheadBlock/4 + 1, aheadBlock + 1}
	var buffer *readAheadBuffer
	for range 30 {
		buffer = buffer.emptied()
		var kept, want [][]byte
		for i := range random.IntN(100) {
			raw := slices.Repeat([]byte{byte(i + 1)}, sizes[random.IntN(len(sizes))])
			want = append(want, slices.Clone(raw))
			kept = append(kept, buffer.keep(raw))
			clear(raw)
		}
		if !slices.EqualFunc(kept, want, slices.Equal) {
			t.Fatal("a copy has changed")
		}
		if total := len(slices.Concat(want...)); buffer.keptBytes != total || len(buffer.blocks) > 100/4 {
			t.Fatalf("%d bytes are counted as %d, and there are %d blocks", total, buffer.keptBytes, len(buffer.blocks))
		}
	}
}

func TestReadingAheadStopsAtItsBound(t *testing.T) {
	s := newLedger(t)
	s.store(stating(ann, "a", "p", "1"), stating(ann, "z", "p", "1"), stating(ann, "z", "q", "1"))
	for _, n := range []int{aheadClaims - 3, aheadClaims} {
		questions := make([]assertion.Question, n, n+1)
		for i := range questions {
			questions[i] = assertion.Question{Subject: "a", Predicate: fmt.Sprintf("%05d", i)}
		}
		v, last := s.viewAt(0), assertion.Question{Subject: "z", Predicate: "q"}
		succeed(t, v.ReadAhead(append(questions, assertion.Question{Subject: "z"})))
		expect(t, printed(v.pass.ahead.hasAll([]assertion.Question{last})), printed(n < aheadClaims))
		expect(t, readsOn(v, last, nil, false), readsOn(s.viewAt(0), last, nil, false))
	}
}

func TestAPassHoldsAllAliasesOnceThatIsCheaper(t *testing.T) {
	s, random := newLedger(t), rand.New(rand.NewPCG(3, 4))
	name := func(i int) string { return fmt.Sprint([]string{"n ", "N-"}[i%2], i/2) }
	const names, few = 1500, aliasesPerLookup * leastAliasLookups
	store := func(n int) {
		s.inBatch(func(b *Batch, c assertion.Commit) error {
			for i := range n {
				c.Offset = uint16(i)
				from := random.IntN(names)
				putInBatch(t, b, &assertion.Alias{Name: name(from), Canonical: name(from + 1 + random.IntN(3)), Removed: random.IntN(5) == 0}, c, "")
			}
			return nil
		})
	}
	store(few / 2)
	early := s.now - shelfTime
	store(few + few/2)
	reads := func(v *View, name string) string {
		found, joins, err := v.Aliases(name)
		var aliases []assertion.Alias
		for _, a := range joins {
			aliases = append(aliases, *a.Entry)
		}
		return printed(found, aliases, logIndexes(joins, err), v.CommonName(name), printed(v.AliasSpellings(name)))
	}
	for _, known := range []uint64{0, early} {
		plain := s.viewAt(known)
		fork := plain.Fork().(*View)
		for i := 0; i < names; i += 3 {
			if got, want := reads(fork, name(i)), reads(plain, name(i)); got != want {
				t.Fatalf("known at %d:\n got %s\nwant %s", known, got, want)
			}
			// There are too many for the first try, and few enough for the second.
			if lookups := fork.forkGroup.aliases.lookups.Load(); (fork.heldAliases(aboutAlias) != nil) != (lookups >= 2*leastAliasLookups) {
				t.Fatalf("after %d lookups, the aliases are held: %v", lookups, fork.heldAliases(aboutAlias) != nil)
			}
		}
		other := plain.Fork().(*View)
		expect(t, printed(other.heldAliases(aboutCanonical) != nil), "true")
		other.KnownAt(shelfTime)
		expect(t, printed(len(other.CommonName(name(3))), other.heldAliases(aboutAlias) == nil), "0 true")
		succeed(t, other.Close())
		succeed(t, fork.Close())
	}

	// Another view of the newest state finds them too, until that changes.
	for _, want := range []string{"true", "false"} {
		v := s.viewAt(0)
		succeed(t, v.ReadAhead(nil))
		expect(t, printed(v.heldAliases(aboutAlias) != nil), want)
		s.store(&assertion.Alias{Name: want, Canonical: name(0)})
	}
}

func TestHeldAliasesAreBoundedByTheirBytes(t *testing.T) {
	for length, fits := range map[int]bool{100: true, 500: false} {
		s := newLedger(t)
		s.store(&assertion.Alias{Name: fmt.Sprintf("%0*d", length, 1), Canonical: fmt.Sprintf("%0*d", length, 2)})
		table, err := s.viewAt(0).readAliases(1, maxHeldAliasBytes/20_000) // the share of one of that many records
		succeed(t, err)
		expect(t, printed(table != nil), printed(fits))
	}
}

func TestTheNamesOfAliases(t *testing.T) {
	s := newLedger(t)
	expect(t, printed(s.viewAt(0).AliasNames("", "", 9)), "[]")
	s.store(&assertion.Alias{Name: "u/b", Canonical: "u/a"}, &assertion.Alias{Name: "u/b", Canonical: "v"}, &assertion.Alias{Name: "t", Canonical: "u/b"},
		&assertion.Alias{Name: "u/", Canonical: "u/bb"})
	v := s.viewAt(0)
	expect(t, printed(v.AliasNames("", "", 9)), "[t u/ u/a u/b u/bb v]")
	expect(t, printed(v.AliasNames("u/", "", 3)), "[u/ u/a u/b]")
	expect(t, printed(v.AliasNames("u/", "u/b", 3)), "[u/bb]")
}

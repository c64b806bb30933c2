package answercache_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/answercache"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const now = querytest.Now

func open(f *querytest.Fixture) query.Reader {
	f.Helper()
	r, err := f.Engine.Reader(f.Context(), f.Options)
	if err != nil {
		f.Fatal(err)
	}

	f.Cleanup(func() { _ = r.View.Close() })
	return r
}

// isKept asks a question once, and reports whether the cache had the answer.
func (n *node) isKept(f *querytest.Fixture, req query.AnswerRequest) bool {
	f.Helper()
	r, before := open(f), n.computed
	if got, want := n.read(f, r, req), fresh(f, r, req); got != want {
		f.Fatalf("the cache gives\n%s\nand not\n%s", got, want)
	}
	return n.computed == before
}

// warm asks a question as often as it takes to have the answer kept.
func (n *node) warm(f *querytest.Fixture, req query.AnswerRequest) {
	f.Helper()
	n.isKept(f, req)
	n.isKept(f, req)
}

func TestWhatIsKeptAndHowLong(t *testing.T) {
	const never, second, forGood = 0, 1, 1_000_000
	rent := func(flat string, edits ...func(*assertion.Assertion)) *assertion.Assertion {
		return querytest.Rent(flat, 700, "lease", now-100, edits...)
	}
	hearsay := func(a *assertion.Assertion) { a.SourceClass = assertion.Anecdotal }
	period := func(bound string) func(*assertion.Assertion) {
		at := time.Unix(int64(now)+60, 0).UTC().Format(time.RFC3339)
		return func(a *assertion.Assertion) { a.SourceMetadata = fmt.Appendf(nil, `{%q:%q}`, bound, at) }
	}
	schema := func(p assertion.Schema) []assertion.Entry {
		p.Name, p.Values = "rent", assertion.ValuesOne
		return []assertion.Entry{rent("loft"), &p}
	}

	for name, c := range map[string]struct {
		entries []assertion.Entry
		short   bool
		seconds uint64
	}{
		"one source":                  {entries: []assertion.Entry{rent("loft")}, seconds: forGood},
		"rivals":                      {entries: []assertion.Entry{rent("loft"), querytest.Rent("loft", 800, "site", now-50)}, seconds: forGood},
		"a schema":                    {entries: schema(assertion.Schema{}), seconds: forGood},
		"a claim that is dated ahead": {entries: []assertion.Entry{rent("loft"), querytest.Rent("loft", 800, "lease", now+30)}, seconds: forGood},
		"no answer, short":            {entries: []assertion.Entry{rent("barn")}, short: true, seconds: forGood},
		"no answer, with suggestions": {entries: []assertion.Entry{rent("barn")}, seconds: never},
		"hearsay":                     {entries: []assertion.Entry{rent("loft", hearsay)}, seconds: second},
		"narrower hearsay":            {entries: []assertion.Entry{rent("loft"), rent("loft:east", hearsay)}, seconds: second},
		"a decay":                     {entries: schema(assertion.Schema{Decay: "30d"}), seconds: second},
		"a period that ends":          {entries: []assertion.Entry{rent("loft", period("valid_until"))}, seconds: 60},
		"a narrower one that begins":  {entries: []assertion.Entry{rent("loft"), rent("loft:east", period("valid_from"))}, seconds: 60},
		"a preferred source":          {entries: schema(assertion.Schema{Prefer: []string{"lease"}}), seconds: never},
		"a lens that needs more":      {entries: schema(assertion.Schema{Lens: "truth"}), seconds: never},
		"a decision": {seconds: never,
			entries: []assertion.Entry{rent("loft"), &assertion.Settlement{Subject: "loft", Predicate: "rent", Value: new(assertion.Number(700)), Reason: "seen"}}},
	} {
		t.Run(name, func(t *testing.T) {
			f, n, req := querytest.Empty(t), newNode(1<<20), question("loft", "rent", c.short)
			f.Write(c.entries...)
			n.warm(f, req)

			f.Options.At = now + max(c.seconds, 1) - 1
			if kept := n.isKept(f, req); kept != (c.seconds != never) {
				t.Errorf("in its last second, kept is %t", kept)
			}

			f.Options.At++
			if kept := n.isKept(f, req); kept != (c.seconds == forGood) {
				t.Errorf("a second later, kept is %t", kept)
			}
		})
	}
}

func TestAQuestionThatIsReadOnceLeavesNothing(t *testing.T) {
	f, n := querytest.New(t), newNode(1<<20)
	n.isKept(f, question("Ozempic", "dose", false))
	if n.Bytes() != 0 {
		t.Errorf("the cache has %d bytes", n.Bytes())
	}
}

func TestWritesOnOtherSubjectsLeaveAnAnswer(t *testing.T) {
	f, req := querytest.Empty(t), question("flat:1", "rent", false)
	f.Write(querytest.Rent("flat:1", 700, "lease", now-100))
	nodes := []*node{newNode(1 << 20), newNode(1 << 20)} // in one of them, two names may share a slot
	for _, n := range nodes {
		n.warm(f, req)
	}

	other := querytest.Rent("flat:2", 800, "lease", now-100)
	f.Write(other, querytest.Rent("flat", 900, "lease", now-100), &assertion.Source{Hash: assertion.Hash{1}, Title: "a site"})
	f.Write(querytest.Supersede(other, assertion.Retracts, now))
	if !nodes[0].isKept(f, req) && !nodes[1].isKept(f, req) {
		t.Error("the answer was dropped")
	}
}

func TestAChangeBehindManyOthersIsNoticed(t *testing.T) {
	f, n, req := querytest.Empty(t), newNode(1<<20), question("loft", "rent", true)
	f.Write(querytest.Rent("loft", 700, "lease", now-100))
	n.warm(f, req)

	var many []assertion.Entry
	for i := range 1100 {
		many = append(many, querytest.Rent("barn", float64(i), "lease", now-100))
	}
	f.Write(append(many, querytest.Rent("loft", 800, "lease", now-50))...)
	if n.isKept(f, req) {
		t.Error("the answer was kept")
	}
}

func TestAnErasureDropsTheBytesWithoutARead(t *testing.T) {
	f, n, req := querytest.New(t), newNode(1<<20), question("Ozempic", "dose", false)
	n.warm(f, req)
	before := open(f)
	if err := n.DropErased(before.View); err != nil || n.Bytes() == 0 {
		t.Fatalf("before the erasure: %d bytes, %v", n.Bytes(), err)
	}

	historytest.Of(f).Erase([]assertion.Hash{f.Blog.ContentHash()}, nil, nil)
	if err := n.DropErased(open(f).View); err != nil {
		t.Fatal(err)
	}

	n.read(t, before, req) // a slow read must not put them back
	if n.Bytes() != 0 {
		t.Errorf("the cache has %d bytes", n.Bytes())
	}
}

func TestTheMemoryIsBounded(t *testing.T) {
	const room = 32 << 10
	f, n := querytest.Empty(t), newNode(room)
	for i := range 100 {
		flat := fmt.Sprint("flat ", i)
		f.Write(querytest.Rent(flat, 700, "lease", now-100))
		n.warm(f, question(flat, "rent", false))
		if n.Bytes() > room {
			t.Fatalf("the cache has %d bytes", n.Bytes())
		}
	}

	if n.Bytes() < room/2 {
		t.Errorf("the cache has only %d bytes", n.Bytes())
	}
}

func TestReadsOfManyStatesAtOnce(t *testing.T) {
	f, cache := querytest.Empty(t), answercache.New(4<<20, encode)
	var readers sync.WaitGroup
	defer readers.Wait()

	for i := range uint64(40) {
		f.Write(querytest.Rent([]string{"loft", "barn", "shed"}[i%3], float64(i), "lease", now-100+i))
		r, n, req := open(f), &node{Cache: cache}, question("loft", "rent", true)
		want := fresh(t, r, req)
		readers.Go(func() {
			for range 50 {
				if got := n.read(t, r, req); got != want {
					t.Errorf("the cache gives\n%s\nand not\n%s", got, want)
					return
				}
			}
		})
	}
}

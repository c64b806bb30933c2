package erasure_test

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestRetentionTakesOldPassagesAndWhatWasExtractedFromThem(t *testing.T) {
	for prefix, ofBen := range map[string]string{"": "claim", "ann/": ""} {
		chat := querytest.Passages("ann/", "chat", "I live in Oslo.", "I have a cat.", "It is called Tom.", "This one is erased.")
		ben, extracted := querytest.Passages("ben/", "mail", "I live in Rome.")[0], querytest.Extracted
		city, citing := extracted(chat[0], "ann/Ann", "city", "Oslo"), []assertion.Hash{chat[0].ContentHash()}
		s := newStore(t, record{chat[0], "claim"}, record{city, "claim"}, record{moved(city, assertion.Deprecated), "claim"},
			record{&assertion.Admitted{Entry: chat[1], Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "pattern"}}}}, "claim"},
			record{ben, ofBen}, record{extracted(ben, "ben/Ben", "city", "Rome"), ofBen},
			record{&assertion.Vote{AssertionHash: chat[0].ContentHash(), AgentID: signer, Weight: 1, Timestamp: now}, "first whole"},
			record{extracted(chat[3], "ann/Ann", "quote", "left behind"), "claim"},
			record{claim("ann/Ann", "city", "Oslo"), ""},
			record{claim("ann/Ann", "country", "Norway", func(a *assertion.Assertion) { a.DerivedFrom = citing }), ""},
			record{extracted(chat[0], "ann/Ann", "climate", "cold", func(a *assertion.Assertion) { a.SourceMetadata = nil }), ""},
			record{decision("ann/Ann", "city", "Oslo", "she says so", city.ContentHash()), ""}, record{label("ann/Ann", "city", "Oslo"), ""},
			record{&assertion.Source{Hash: chat[0].NamedSource(), Title: "chat", SourceClass: assertion.Expert}, ""})
		s.log.Clock = now + 1 // what follows has an old date, but was stored too recently
		both := func(a *assertion.Assertion) { a.DerivedFrom = append(a.DerivedFrom, chat[1].ContentHash()) }
		s.add(record{chat[2], ""}, record{extracted(chat[2], "ann/Tom", "name", "Tom"), ""}, record{extracted(chat[3], "ann/Ann", "quote", "recent"), ""},
			record{extracted(chat[2], "ann/Ann", "pet", "Tom", both), "claim"})
		p := s.planner(erasure.Request{Texts: &erasure.Retention{Before: now + 1, Prefix: prefix}})
		plan := s.next(p)
		if len(plan.Blocks)+len(plan.Names)+len(plan.Words)+p.Summary.Mentions != 0 || p.Summary.Passages != 2+len(ofBen)/5 || p.Summary.Affected[0] != "ann/Ann" {
			t.Errorf("under %q the plan is %+v, and the summary %+v", prefix, plan, p.Summary)
		}
		s.add(record{extracted(chat[0], "ann/Ann", "town", "Oslo"), "claim"}) // a model was still reading
		_, err := s.log.Write(t.Context(), cluster.Caller{}, &assertion.Erasure{ID: "e", Reason: "r", Claims: plan.Claims})
		s.must(err)
		s.next(p)
	}
}

func TestAnErasureIsUnderWayUntilItsLastPartOrALongSilence(t *testing.T) {
	s, clock := newStore(t), time.Unix(now, 0)
	var progress erasure.Progress
	part := func(number uint32) assertion.Entry {
		return &assertion.Erasure{ID: "e", Part: number, Reason: "r", Claims: []assertion.Hash{{byte(number)}}}
	}
	onlyBlocks := &assertion.Erasure{ID: "e", Part: 2 | erasure.MoreParts, Reason: "r", Blocks: []assertion.Block{{Of: assertion.BlockValue}}}
	for i, step := range []struct {
		later time.Duration
		entry assertion.Entry
		want  bool
	}{
		{0, claim("a", "p", "v"), false},
		{0, part(0 | erasure.MoreParts), true},
		{9 * time.Second, claim("b", "p", "v"), true},
		{time.Second, claim("c", "p", "v"), false},
		{0, part(1 | erasure.MoreParts), true},
		{time.Minute, onlyBlocks, true},
		{0, part(3), false},
	} {
		_, err := s.log.Write(t.Context(), cluster.Caller{}, step.entry)
		s.must(err)
		clock = clock.Add(step.later)
		if got, err := progress.UnderWay(s.view(), clock); got != step.want || err != nil {
			t.Errorf("step %d: %t, %v", i, got, err)
		}
	}
}

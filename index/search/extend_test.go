package search

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// crowd is so many claims on one question, each with a value of its own.
func crowd(subject string, n int, vector ...float32) (entries []assertion.Entry) {
	for i := range n {
		entries = append(entries, claim(subject, "note", fmt.Sprint("value ", i), vector...))
	}
	return entries
}

func (r running) supplementsOf(subject string) int {
	r.t.Helper()
	s := r.current().summary(documentID(assertion.Question{Subject: subject, Predicate: "note"}))
	if s == nil {
		r.t.Fatalf("%s has no summary", subject)
	}
	return s.Supplements
}

// Most entries are new claims on two large questions, one of which outgrows what is read of it.
func TestExtendingEqualsBuilding(t *testing.T) {
	for seed := range uint64(2) {
		random := rand.New(rand.NewPCG(seed, 0))
		r := newStore(t, append(crowd("large", newestClaims-20), crowd("small", fewToRead+9, 1, 0)...)...).start(Config{})
		var claims []*assertion.Assertion
		supplemented := 0
		for i := range 160 {
			fresh := claim("large", "note", fmt.Sprint("word", random.IntN(400)))
			if random.IntN(2) == 0 {
				fresh.Subject, fresh.Vector = "small", []float32{random.Float32(), -1}
				fresh.SourceMetadata = fmt.Appendf(nil, `{"title":"cited%d"}`, i)
			}
			fresh.Timestamp += uint64(i)
			claims = append(claims, fresh)
			old := *claims[random.IntN(len(claims))]
			r.write(fresh)
			switch random.IntN(40) {
			case 0:
				r.write(retraction(&old))
			case 1:
				r.write(&assertion.SourceStatus{Source: old.SourceHash, Retracted: true, Reason: "r"})
			case 2:
				r.write(&assertion.Alias{Name: fmt.Sprint("name", i), Canonical: old.Subject})
			case 3, 4, 5:
				old.Signatures = []assertion.Signature{{AgentID: claimtest.Agent(fmt.Sprint(i)), Version: assertion.SignatureV2}}
				r.write(&old)
			case 6:
				old.ParentHash, old.Lifecycle = new(old.ContentHash()), assertion.Rejected
				r.write(&old)
			case 7:
				r.write(quarantined(claim(old.Subject, "note", fmt.Sprint("held", i))))
			case 8:
				denial := claim("small", "note", fmt.Sprint("denied", i))
				denial.SourceMetadata = []byte(`{"denies":true}`)
				r.write(denial)
			}
			if i%int(seed+1) == 0 {
				supplemented += min(r.supplementsOf("large"), 1)
			}
			if i%16 == 15 {
				r.mustEqualFresh()
			}
		}
		if supplemented < 20 || r.failures.Load() > 0 {
			t.Errorf("seed %d: supplements were seen %d times, and the index started over %d times", seed, supplemented, r.failures.Load())
		}
	}
}

func TestASupplementCountsForItsQuestion(t *testing.T) {
	r := newStore(t, append(crowd("team:log", 40, 1, 0), claim("other", "note", "quiet"))...).start(Config{})
	r.current()
	added := claim("team:log", "note", "xylophone lessons", 0, 1)
	r.write(added)
	if n := r.supplementsOf("team:log"); n != 1 {
		t.Fatalf("%d supplements", n)
	}
	r.saveAndStop()
	r = r.start(r.config)
	queries := []Query{
		{Text: "xylophone"}, {Text: "xylophnoe"}, {Text: "xylophone", ByValue: true}, {Text: "xylophone", Scope: "team:"},
		{Vector: []float32{0, 1}, MinSimilarity: 0.9}, {Filter: Filter{Source: &added.SourceHash}},
	}
	for _, q := range queries {
		r.mustFind(q, "team:log/note")
	}
	if _, total := r.hits(r.current(), Query{Text: "xylophone", Scope: "other"}); total != 0 {
		t.Errorf("another scope counts %d hits", total)
	}
	if _, total := r.hits(r.current(), Query{}); total != 2 || r.rebuilds.Load() > 0 {
		t.Errorf("%d questions after %d builds", total, r.rebuilds.Load())
	}
	r.write(retraction(added))
	for _, q := range queries {
		if _, total := r.hits(r.current(), q); total != 0 {
			t.Errorf("%+v counts %d hits after the retraction", q, total)
		}
	}
}

func TestANewSourceChangesAQuestionThatWasReadAheadOfTheFeed(t *testing.T) {
	s := newStore(t, crowd("log", 40)...)
	f := &follower{Index: &Index{store: s, config: Config{Logger: slog.New(slog.DiscardHandler)}}, at: checkpoint{Format: formatVersion}}
	var err error
	f.open, err = f.openEngine(t.TempDir())
	check(t, err)
	defer f.open.Close()
	hitsAfter := func(step error) (total int) {
		check(t, step)
		check(t, f.open.inspect(func(snapshot *Snapshot) error {
			total = int(snapshot.with(sourceTerm(sourceOf("new"))).GetCardinality())
			return nil
		}))
		return total
	}
	_, err = f.advance(t.Context())
	check(t, err)
	added := claim("log", "note", "xylophone")
	added.SourceHash = sourceOf("new")
	s.write(added)
	before := hitsAfter(f.update(t.Context(), []assertion.Question{{Subject: "log", Predicate: "note"}}, nil, nil))
	s.write(&assertion.SourceStatus{Source: added.SourceHash, Retracted: true, Reason: "r"})
	_, err = f.advance(t.Context())
	if after := hitsAfter(err); before != 1 || after != 0 {
		t.Errorf("%d documents have the source before its retraction, and %d after it", before, after)
	}
}

func TestAQuestionTakesItsSupplementsWithIt(t *testing.T) {
	claims := crowd("log", 40)
	r := newStore(t, claims[:39]...).start(Config{})
	r.current()
	r.write(claims[39])
	if n := r.supplementsOf("log"); n != 1 {
		t.Fatalf("%d supplements", n)
	}
	var retractions []assertion.Entry
	for _, c := range claims {
		retractions = append(retractions, retraction(c.(*assertion.Assertion)))
	}
	r.write(retractions...)
	for _, p := range r.current().parts {
		if left := uint64(p.Len()) - p.Deleted.GetCardinality(); left > 0 {
			t.Errorf("%d documents are left", left)
		}
	}
}

func TestASummaryAdmitsWhatLeavesFlagsAndSentenceAlone(t *testing.T) {
	known, text, vector, number, denial := claim("s", "p", "a"), claim("s", "p", "b"), claim("s", "p", "b", 1), claim("s", "p", ""), claim("s", "p", "b")
	number.Object, denial.SourceMetadata = assertion.Number(1), []byte(`{"denies":true}`)
	few := summary{Values: []uint64{hashOfValue(known.Object)}, HasWords: true}
	for name, c := range map[string]struct {
		summary      summary
		claim        *assertion.Assertion
		embeds, want bool
	}{
		"one of few values":              {few, known, true, true},
		"a new value beside few":         {few, text, false, false},
		"a new value beside many":        {summary{HasWords: true}, text, false, true},
		"words for the sentence":         {summary{}, text, true, false},
		"a number among numbers":         {summary{}, number, true, true},
		"a number that pushes out words": {summary{HasWords: true}, number, true, false},
		"a first vector":                 {summary{}, vector, false, false},
		"another vector":                 {summary{HasVectors: true}, vector, false, true},
		"a first denial":                 {summary{}, denial, false, false},
		"another denial":                 {summary{Qualified: true}, denial, false, true},
	} {
		if got := c.summary.admits(&assertion.Claim{Assertion: *c.claim}, c.embeds); got != c.want {
			t.Errorf("%s: admitted %t", name, got)
		}
	}
}

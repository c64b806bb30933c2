package jobs

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/lens/truth"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func (h history) learn(most int) *truth.Model {
	h.Helper()
	model, err := learnFrom(h.view(), most, func() error { return nil })
	if err != nil {
		h.Fatal(err)
	}
	return model
}

// lists states the heights of some hills.
func (h history) lists(source, hills string, n int) {
	for i := range n {
		h.says(source, fmt.Sprint(hills, i), "height", saying{fmt.Sprint(i, " m")})
	}
}

func TestASampleHearsEverySource(t *testing.T) {
	h := newHistory(t)
	h.write(&assertion.Alias{Name: "knoll 0", Canonical: "mound 0"})
	h.lists("small", "knoll ", 1)
	h.lists("old", "mound ", 1)
	for _, source := range []string{"first", "second", "third"} {
		h.lists(source, "hill ", 100)
	}
	h.lists("alone", "dune ", 100)
	model := h.learn(90)
	if !model.Truncated || model.Claims > 90 || model.Claims < 80 {
		t.Errorf("learnt from %d claims, a sample: %v", model.Claims, model.Truncated)
	}
	for _, source := range []string{"small", "old", "first", "second", "third"} {
		if _, known := model.Standing(truth.Speaker{Agent: claimtest.Agent(source)}); !known {
			t.Errorf("nothing was learnt of %s", source)
		}
	}
	model = h.learn(350)
	if model.Truncated || model.Claims != 302 {
		t.Errorf("with room for all that can be compared: %d claims, a sample: %v", model.Claims, model.Truncated)
	}
}

func TestTheEndOfAnImportIsLearnt(t *testing.T) {
	h := newHistory(t)
	h.lists("first", "hill ", truthSmall+1)
	for _, c := range []struct {
		learnt             uint64
		midway, quiet, due bool
	}{
		{truthSmall, true, true, true}, {truthSmall, true, false, false}, {truthSmall, false, true, false},
		{truthSmall - 50, false, true, true}, {truthSmall + 1, true, true, false},
	} {
		l := learner{index: h.log.Entries, claims: c.learnt, at: time.Now(), midway: c.midway}
		if due, err := l.due(h.view(), c.quiet); due != c.due || err != nil {
			t.Errorf("%+v: due %v, %v", c, due, err)
		}
	}
	l := learner{index: h.log.Entries, claims: truthSmall + 1, at: time.Now()}
	h.write(&assertion.SourceStatus{Source: assertion.Hash(claimtest.Agent("first")), Retracted: true, Reason: "a test"})
	if due, err := l.due(h.view(), true); !due || err != nil {
		t.Errorf("after the retraction of a source: due %v, %v", due, err)
	}
}

func TestNothingIsLearntDuringARecount(t *testing.T) {
	h := newHistory(t)
	h.lists("first", "hill ", 2)
	l := learner{at: time.Now()}
	if due, err := l.due(h.view(), true); !due || err != nil {
		t.Fatalf("before the change of keys: due %v, %v", due, err)
	}
	succession := &assertion.Succession{Timestamp: h.log.Clock}
	succession.Sign(claimtest.Key("first"), claimtest.Key("next"))
	h.write(succession)
	if due, err := l.due(h.view(), true); due || err != nil {
		t.Errorf("with %d jobs: due %v, %v", h.view().Work().Jobs, due, err)
	}
}

func TestASampleDoesNotKeepOneForkForLong(t *testing.T) {
	h := newHistory(t)
	const hills = 4 * stepsPerFork
	for i := range hills {
		h.says("first", fmt.Sprint("hill ", i), "area", saying{"1 ha"})
	}
	steps := map[*index.View]int{}
	s := &sampler{view: h.view()}
	s.pause = func() error { steps[s.fork]++; return nil }
	if err := errors.Join(s.collect(hills/6), s.close()); err != nil {
		t.Fatal(err)
	}
	if longest := slices.Max(slices.Collect(maps.Values(steps))); len(steps) < 2 || longest > stepsPerFork+1 {
		t.Errorf("%d forks were used, one of them for %d steps", len(steps), longest)
	}
}

func TestOfManyClaimsOnlyThoseThatCanBeComparedAreRead(t *testing.T) {
	h := newHistory(t)
	h.write(&assertion.Alias{Name: "knoll 0", Canonical: "mound 0"}, &assertion.Schema{Name: "height", Aliases: []string{"top"}})
	h.says("first", "knoll 0", "top", saying{"1 m"})
	h.says("second", "mound 0", "height", saying{"2 m"})
	for i := range 12 {
		for n, source := range []string{"first", "second", "third"} {
			h.says(source, fmt.Sprint("hill ", i), "area", saying{fmt.Sprint(i%(n+1)/2, " ha")})
		}
	}
	for i := range 100 {
		h.says("alone", fmt.Sprint("dune ", i), "area", saying{"1 ha"})
	}
	cosigned := &assertion.Assertion{Subject: "dune", Predicate: "area", Object: assertion.Text("2 ha"), Confidence: 0.9, SourceHash: assertion.Hash{1}, Timestamp: now}
	cosigned.Sign(claimtest.Key("first"), now)
	cosigned.Sign(claimtest.Key("third"), now)
	h.write(cosigned)

	const most = 100
	s := &sampler{view: h.view(), pause: func() error { return nil }}
	defer s.close()
	if err := s.collect(most); err != nil || readsPerClaim*most-s.reads != 39 {
		t.Errorf("%d claims were read: %v", readsPerClaim*most-s.reads, err)
	}
	want, got := h.learn(truth.MaxClaims), h.learn(most)
	if got.Truncated || got.Questions != want.Questions || len(got.Records) != len(want.Records) || want.Questions != 14 {
		t.Fatalf("learnt %+v, and from all claims %+v", got, want)
	}
	for i, r := range want.Records {
		if g := got.Records[i]; g.Speaker != r.Speaker || math.Abs(g.Rate-r.Rate)+math.Abs(g.Voices-r.Voices) > 1e-9 {
			t.Errorf("learnt %+v, and from all claims %+v", g, r)
		}
	}
}

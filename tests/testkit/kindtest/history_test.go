package kindtest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// checking is a driver that validates each entry, as a node would, and counts the kinds that are stored.
type checking struct {
	*historytest.Index
	stored map[assertion.Kind]int
}

func newChecking(t *testing.T, stored map[assertion.Kind]int) checking {
	return checking{&historytest.Index{T: t, Log: indextest.New(t, kindtest.Start), Tick: kindtest.Tick}, stored}
}

func (c checking) Decide(decision assertion.Entry) bool { return c.Write(kindtest.Unaided(decision)) }

func (c checking) Write(entries ...assertion.Entry) bool {
	for _, entry := range entries {
		if validated, ok := kindtest.Unwrapped(entry).(interface{ Validate() error }); ok {
			if err := validated.Validate(); err != nil {
				c.T.Fatalf("an entry of the kind %s is not valid: %v", entry.Kind(), err)
			}
		}
	}

	stored := c.Index.Write(entries...)
	if stored {
		c.stored[entries[0].Kind()]++
	}
	return stored
}

func TestEveryKindHasAnOperation(t *testing.T) {
	stored, expired := map[assertion.Kind]int{}, uint64(0)
	kindtest.EachSeed(t, 12, func(t *testing.T, seed uint64) {
		driver := newChecking(t, stored)
		kindtest.NewHistory(t, driver, kindtest.Seeded(seed), kindtest.Profile{Weights: map[string]int{"bookkeeping": 5, "input of trust": 5, "expiry": 10, "many updates": 6}}).Steps(100)

		view, err := driver.Log.View()
		if err != nil {
			t.Fatal(err)
		}
		defer view.Close()

		events, _, err := view.Records(assertion.Position{}, 1000)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range events { // some kinds are written by the index itself
			stored[e.Kind]++
		}
		expired += expirytest.State(t, driver.Log).Expired
	})

	for k := assertion.KindAssertion; k.Known(); k++ {
		if stored[k] == 0 {
			t.Errorf("no operation stores the kind %s: see \"Add a kind of record\" in CONTRIBUTING.md", k)
		}
	}
	if expired == 0 {
		t.Error("no claim has expired")
	}
}

func TestASeedGivesOneHistory(t *testing.T) {
	told := func(seed uint64) string {
		h := kindtest.NewHistory(t, newChecking(t, map[assertion.Kind]int{}), kindtest.Seeded(seed), kindtest.Profile{Sparse: 2})
		h.Steps(60)
		return h.String()
	}
	if first := told(1); first != told(1) || first == told(2) {
		t.Error("the history does not depend on the seed alone")
	}
}

func TestAnExcludedOperationIsNotDrawn(t *testing.T) {
	stored := map[assertion.Kind]int{}
	profile := kindtest.Profile{Weights: map[string]int{"vote": 100, "schema": 100, "conditional write": 100}}.Excluding("a test", "vote", "conditional write")
	kindtest.NewHistory(t, newChecking(t, stored), kindtest.Seeded(1), profile).Steps(50)

	if stored[assertion.KindVote]+stored[assertion.KindTransaction] > 0 || stored[assertion.KindPredicate] < 10 {
		t.Errorf("the history has stored %v", stored)
	}
}

// complaining keeps what a test would fail with.
type complaining struct {
	*testing.T
	complaint string
}

func (c *complaining) Fatal(what ...any) { c.complaint = fmt.Sprint(what...) }

func TestAProfileCannotLoseAnOperationSilently(t *testing.T) {
	for name, profile := range map[string]kindtest.Profile{
		"vote":      {Weights: map[string]int{"vote": 0}},
		"votes":     {Weights: map[string]int{"votes": 1}},
		"expiry":    {Without: map[string]string{"expiry": ""}},
		"rotations": {Without: map[string]string{"rotations": "a typo"}},
	} {
		test := &complaining{T: t}
		kindtest.NewHistory(test, nil, kindtest.Seeded(0), profile)
		if !strings.Contains(test.complaint, name) {
			t.Errorf("the complaint about %+v is %q", profile, test.complaint)
		}
	}
}

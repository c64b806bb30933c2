package effects_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestWhatAnEditionBearsOn(t *testing.T) {
	type entries = []assertion.Entry
	const then, now = querytest.Now - 100, querytest.Now
	const whole = "the whole source"
	size := func(a *assertion.Assertion) { a.Predicate = "size" }
	first, next := querytest.Edition("list", then), querytest.Edition("list", now)
	loft, cellar := querytest.Rent("loft", 700, "list", then), querytest.Rent("cellar", 100, "list", then-50)
	gone := querytest.Edition("list", now, func(e *assertion.ImportStep) {
		e.Action, e.Hashes = assertion.ImportGone, []assertion.Hash{loft.ContentHash()}
	})
	moved := querytest.Edition("list", now-1, func(e *assertion.ImportStep) { e.Position = 2 })
	succession, byHeir := &assertion.Succession{Timestamp: now}, querytest.Edition("list", now)
	succession.Sign(claimtest.Key("owner"), claimtest.Key("heir"))
	byHeir.Sign(claimtest.Key("heir"))
	ages := &assertion.Schema{Name: "area", Aliases: []string{"size"}, Decay: "30d"}
	described := func(p *assertion.Schema) bool { return p != nil && p.Decay != "" }
	for name, c := range map[string]struct {
		entries entries
		renews  func(*assertion.Schema) bool
		since   uint64
		want    string
	}{
		"nothing has changed":       {entries{first, next}, described, 0, ""},
		"a claim has come":          {entries{first, cellar, next}, described, 0, "cellar rent"},
		"that is undone":            {entries{first, cellar, next, querytest.Undo(next)}, described, 0, "cellar rent"},
		"it has come with it":       {entries{first, cellar, next}, described, 3, ""},
		"it has come just before":   {entries{first, cellar, next}, described, 4, "cellar rent"},
		"a claim is gone":           {entries{first, gone, querytest.Edition("list", now, func(e *assertion.ImportStep) { e.Hashes = []assertion.Hash{gone.Hash()} })}, described, 0, "loft rent"},
		"the first edition":         {entries{first}, described, 0, whole},
		"all has come with it":      {entries{first}, described, 1, ""},
		"a new position":            {entries{first, moved}, described, 0, whole},
		"a position that is undone": {entries{first, moved, querytest.Undo(moved), next}, described, 0, ""},
		"rows get dates":            {entries{first, querytest.Edition("list", now, func(e *assertion.ImportStep) { e.KeepsDates = true })}, described, 0, whole},
		"a successor signs":         {entries{first, succession, byHeir}, described, 0, ""},
		"another key takes over":    {entries{first, &assertion.Admitted{Entry: byHeir, Admission: assertion.Admission{Authority: "admin"}}}, described, 0, whole},
		"one predicate ages":        {entries{ages, first, next}, described, 0, "attic size"},
		"the date stays":            {entries{ages, first, querytest.Edition("list", then, func(e *assertion.ImportStep) { e.Import[0]++ })}, described, 0, ""},
		"everything ages":           {entries{first, next}, func(*assertion.Schema) bool { return true }, 0, whole},
		"the follower does not say": {entries{first, next}, nil, 0, whole},
	} {
		story := indextest.NewStory(t)
		story.Tell(loft, querytest.Rent("barn", 9, "advert", then, size), querytest.Rent("attic", 30, "list", then, size), querytest.Rent("shed", 9, "advert", then, size))
		for _, e := range c.entries {
			story.Tell(e)
		}
		changes := effects.Changes{Wanted: effects.Answers &^ effects.Imports, Renews: c.renews, Since: c.since}
		if err := changes.Add(story.Present(), &story.Events(story.Entries - 1)[0]); err != nil {
			t.Fatal(err)
		}
		got := describe(changes)
		if len(changes.Sources) > 0 {
			got = whole
		}
		if got != c.want {
			t.Errorf("%s: the edition bears on %q, want %q", name, got, c.want)
		}
	}
}

package effects_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

const everyAspect = ^effects.Aspect(0)

func describe(c effects.Changes) string {
	var parts []string
	for q := range c.Questions {
		parts = append(parts, q.Subject+" "+q.Predicate)
	}
	slices.Sort(parts)
	for _, names := range c.Entities {
		parts = append(parts, strings.Join(names, "="))
	}
	if c.Predicates != nil {
		parts = append(parts, fmt.Sprint("predicates ", slices.Compact(slices.Sorted(slices.Values(c.Predicates)))))
	}
	for _, name := range []string{"lease", "register"} {
		if slices.Contains(c.Sources, kindtest.Source(name)) {
			parts = append(parts, "the "+name)
		}
	}
	if slices.Contains(c.Epochs, kindtest.Examples()[0].Entry.(*assertion.Epoch).Hash()) {
		parts = append(parts, "the first epoch")
	}
	if c.Everything {
		parts = append(parts, "everything")
	}
	return strings.Join(parts, ", ")
}

// changesOf returns what the events of the last entry of a story change.
func changesOf(t *testing.T, story indextest.Story, wanted effects.Aspect, most int) effects.Changes {
	t.Helper()
	c, view := effects.Changes{Wanted: wanted}, story.Present()
	for _, e := range story.Events(story.Entries - 1) {
		if err := c.Add(view, &e); err != nil {
			t.Fatal(err)
		}
	}
	for _, at := range c.KeyChanges {
		before, after := view.Keys().Around(at)
		if err := c.AddKeyChange(t.Context(), view, before, after, most); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func TestWhatEachExampleChanges(t *testing.T) {
	// An example that is not listed changes nothing, unless it is a plain claim.
	want := map[string]string{
		"a cosignature":                          "team/loft rent",
		"a vote":                                 "team/loft rent",
		"a vote of a thief":                      "other/barn rent",
		"an epoch that replaces one":             "the first epoch",
		"a retraction":                           "team/loft rent",
		"a restoration":                          "team/loft rent",
		"a correction":                           "team/cellar size",
		"a transaction":                          "team/cellar rent",
		"a quarantined claim":                    "team/attic rent",
		"a review":                               "team/attic rent",
		"a source":                               "the lease",
		"a retracted source":                     "the lease",
		"a reinstated source":                    "the lease",
		"a decision":                             "team/loft rent",
		"a decision without claims":              "team/garret size",
		"a decision with an end":                 "team/garret size",
		"a reopening":                            "team/loft rent",
		"an alias":                               "team/attic=team/loft, team/loft=team/attic",
		"an alias of an alias":                   "team/garret=team/attic=team/loft, team/attic=team/loft=team/garret",
		"an alias is removed":                    "team/attic=team/garret, team/loft",
		"the other alias is removed":             "team/garret, team/attic",
		"an alias of a value":                    "Gand=Ghent, Ghent=Gand",
		"the alias of a value is removed":        "Gand, Ghent",
		"an alias for one predicate":             "Gand=Ghent, Ghent=Gand",
		"the alias for one predicate is removed": "Gand, Ghent",
		"a predicate with an alias":              "predicates [area size]",
		"a predicate loses its alias":            "predicates [area size]",
		"an import is undone":                    "team/shed rent",
		"an import restores a claim":             "team/shed rent",
		"an edition":                             "the register",
		"an edition is undone":                   "the register",
		"a succession":                           "team/attic floor",
		"a revocation":                           "other/barn floor, other/barn rent",
		"an endorsement":                         "everything",
		"a label":                                "everything",
		"seeds":                                  "everything",
		"trust":                                  "everything",
		"truth":                                  "everything",
		"the tombstone of a retraction":          "team/loft city",
		"the tombstone of an original":           "team/cellar rent",
		"an erasure":                             "everything",
	}
	story := indextest.NewStory(t)
	for _, e := range kindtest.Examples() {
		story.Tell(e.Entry)
		if claim, ok := e.Entry.(*assertion.Assertion); ok && e.Kind == assertion.KindAssertion {
			want[e.Name] = claim.Subject + " " + claim.Predicate
		}
		if got := describe(changesOf(t, story, everyAspect, 2)); got != want[e.Name] {
			t.Errorf("%s changes %q, want %q", e.Name, got, want[e.Name])
		}
		if got := describe(changesOf(t, story, 0, 2)); got != "" {
			t.Errorf("%s changes %q although no aspect is wanted", e.Name, got)
		}
	}
}

// toldUpTo returns a story that ends with an example.
func toldUpTo(t *testing.T, name string) indextest.Story {
	t.Helper()
	examples := kindtest.Examples()
	return indextest.NewStory(t, examples[:1+slices.IndexFunc(examples, func(e kindtest.Example) bool { return e.Name == name })]...)
}

func TestChangesDependOnWhatIsWanted(t *testing.T) {
	for _, c := range []struct {
		example string
		wanted  effects.Aspect
		most    int
		want    string
	}{
		{"an edition", effects.Sources, 0, "team/shed rent"},
		{"an edition is undone", effects.Sources, 0, "team/shed rent"},
		{"a revocation", effects.Answers, 1, "other/barn floor"},
		{"a revocation", everyAspect, 1, "other/barn floor, other/barn rent, everything"},
	} {
		if got := describe(changesOf(t, toldUpTo(t, c.example), c.wanted, c.most)); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestAClaimThatTheViewLacksMayBeOnAnyQuestion(t *testing.T) {
	c := effects.Changes{Wanted: effects.Claims}
	if err := c.Add(indextest.NewStory(t).Present(), &assertion.Event{Entry: new(assertion.Supersession)}); err != nil || !c.Everything {
		t.Errorf("got %+v and %v", c, err)
	}
}

func TestAddKeyChangeEndsWithItsContext(t *testing.T) {
	story := toldUpTo(t, "a revocation")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	view := story.Present()
	before, after := view.Keys().Around(assertion.Position{Index: story.Entries})
	if err := new(effects.Changes).AddKeyChange(ctx, view, before, after, 10); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

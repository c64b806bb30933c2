package ingest_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

func alsoCalled(name string, aliases ...string) *assertion.Schema {
	return &assertion.Schema{Name: name, Aliases: aliases, Values: assertion.ValuesOne}
}

func TestTheWriterOfAnOverlapIsWarned(t *testing.T) {
	f := newFixture(t)
	for i, step := range []struct {
		written *assertion.Schema
		want    string
	}{
		{alsoCalled("hue", "tint"), ""},
		{alsoCalled("colour", "hue"), `belongs to "colour", which was described last; its own schema and standing rules no longer apply`},
		{alsoCalled("hue", "tint"), `belongs to "colour"`},
		{alsoCalled("hue"), `schema of "colour", and belongs to "hue"`},
		{alsoCalled("colour"), ""},
	} {
		answer, err := f.Put(t.Context(), ingest.Request{}, step.written)
		f.must(err)
		got := ""
		for _, warning := range answer.Warnings {
			got += warning.Message
		}
		if !strings.Contains(got, step.want) || step.want == "" && got != "" {
			t.Errorf("step %d warns %q, want %q", i, got, step.want)
		}
	}
}

// The name hue has left the predicate colour, with its decision. The log of format 7 does not see it that way.
func TestConditionsOnOverlappingNamesFollowTheFormat(t *testing.T) {
	onHue := settles("Alder", "red")
	onHue.Predicate = "hue"
	f := newFixture(t)
	f.Log = indextest.NewAtVersion(t, now, 7)
	f.holds(alsoCalled("colour", "hue"), alsoCalled("hue"), onHue)

	logged, err := f.Log.Write(t.Context(), cluster.Caller{}, settles("Alder", "green").If(0))
	f.must(err)
	if got := logged.Results[0].Outcome; got != cluster.Outdated {
		t.Errorf("an entry of format 7 is applied as %s", got)
	}

	f.RaiseFormat(t, floor.Format)
	_, err = f.Put(t.Context(), ingest.Request{}, settles("Alder", "green").If(0))
	f.must(err)
}

func TestARenamingIsAdvisedAgainstOnlyIfItLosesRules(t *testing.T) {
	for name, c := range map[string]struct {
		before, after []string
		advises       bool
	}{
		"no rules":     {},
		"copied rules": {before: []string{"staff"}},
		"other rules":  {before: []string{"staff"}, after: []string{"shop"}, advises: true},
	} {
		old, renamed := alsoCalled("hue"), alsoCalled("colour", "hue")
		old.Prefer, renamed.Prefer = c.before, c.after
		f := newFixture(t).holds(old)
		answer, err := f.Put(t.Context(), ingest.Request{}, renamed)
		f.must(err)

		got := ""
		for _, warning := range answer.Warnings {
			got += warning.Message
		}
		if !strings.Contains(got, `belongs to "colour"`) || strings.Contains(got, "remove either") != c.advises {
			t.Errorf("%s: the warnings are %q", name, got)
		}
	}
}

package ingest_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func TestADecisionWithdrawsThoseUnderOtherNames(t *testing.T) {
	reopens := func(subject string) *assertion.Settlement {
		return &assertion.Settlement{Subject: subject, Predicate: "colour", Reason: "seen"}
	}
	for _, want := range [][]*assertion.Settlement{{settles("sky", "blue"), reopens("heaven")}, {reopens("heaven"), reopens("sky")}} {
		f := newFixture(t).holds(settles("heaven", "red"), &assertion.Alias{Name: "heaven", Canonical: "sky"})
		decision := want[slices.IndexFunc(want, func(s *assertion.Settlement) bool { return s.Subject == "sky" })]
		answer, err := f.Put(t.Context(), ingest.Request{}, decision)
		f.must(err)
		var got []*assertion.Settlement
		for _, e := range f.sent {
			sent := *e.Entry.(*assertion.Settlement)
			sent.Basis = nil
			got = append(got, &sent)
		}
		if diff := cmp.Diff(want, got); diff != "" || answer.Status != v1.StatusCreated || answer.Index != 2 {
			t.Errorf("%+v\n%s", answer, diff)
		}
	}
}

func TestAnOutdatedDecisionTellsWhatWasDecided(t *testing.T) {
	reopening := &assertion.Settlement{Subject: "sky", Predicate: "colour", Reason: "unsure"}
	for want, earlier := range map[string][]assertion.Entry{
		"nothing was ever decided on this question, so its last decision is 0":                  nil,
		`the question was settled on "red" at 2027-01-15T08:00:00Z, in the log entry 1: "seen"`: {settles("sky", "red")},
		`the question was reopened at 2027-01-15T08:00:00Z, in the log entry 1: "unsure"`:       {settles("sky", "red"), reopening},
	} {
		f := newFixture(t).holds(earlier...)
		_, err := f.Put(t.Context(), ingest.Request{}, settles("sky", "blue").If(77))
		if refusal(err) != v1.CodeDecisionOutdated+" last_decision" || fault.Of(err).Detail != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestSeveralDecisionsAndTheirUndoing(t *testing.T) {
	f := newFixture(t).holds(settles("sea", "green"), settles("sun", "white"), settles("moon", "grey"))
	check := func(answer *v1.DecidedResponse, err error, want ...string) {
		t.Helper()
		f.must(err)
		var got []string
		for _, r := range answer.Results {
			got = append(got, r.Subject+" "+string(r.Status))
		}
		if !slices.Equal(got, want) || answer.Index != f.Entries {
			t.Errorf("got %q at the log index %d, want %q", got, answer.Index, want)
		}
	}
	all := &assertion.Settlements{Reason: "seen", Decisions: slices.Concat(
		settles("sky", "blue").If(0).Decisions, settles("sea", "blue").If(0).Decisions, settles("sun", "white").If(0).Decisions, settles("moon", "pale").If(1).Decisions)}
	if _, err := f.SettleAll(t.Context(), with(assertion.RoleReviewer, "s"), all); refusal(err) != v1.CodeOutOfScope+" " || len(f.sent) != 0 {
		t.Fatalf("with one subject outside the scope: %v", err)
	}
	answer, err := f.SettleAll(t.Context(), ingest.Request{}, all)
	check(answer, err, "sky created", "sea refused", "sun exists", "moon created")

	undo := v1.UndoDecisionRequest{Subject: "moon", Predicate: "colour", LogIndex: 77, Reason: "a mistake"}
	if _, err := f.UndoDecision(t.Context(), ingest.Request{}, &undo); refusal(err) != v1.CodeTargetNotFound+" log_index" {
		t.Errorf("undoing another log entry: %v", err)
	}
	undo.LogIndex = answer.Index
	answer, err = f.UndoDecision(t.Context(), ingest.Request{}, &undo)
	check(answer, err, "sky created", "moon created")
	undone := f.sent[len(f.sent)-1].Entry.(*assertion.Settlements)
	if d := undone.Decisions; d[0].Value != nil || *d[1].Value != assertion.Text("grey") || undone.Reason != "a mistake" {
		t.Errorf("undone by %+v", undone)
	}

	undo.Subject, undo.LogIndex = "sea", f.holds(settles("sea", "black")).Entries
	answer, err = f.UndoDecision(t.Context(), ingest.Request{}, &undo)
	check(answer, err, "sea created")
	if got := f.sent[len(f.sent)-1].Entry.(*assertion.Settlements).Reason; got != assertion.RestoredReason("seen", "a mistake") {
		t.Errorf("a single decision comes back with the reason %q", got)
	}
}

// standing is the values of the decision on the colour of the sky, marked if it has the older meaning.
func (f *fixture) standing() string {
	f.t.Helper()
	view, err := f.DB.View()
	f.must(err)
	defer view.Close()
	s, err := view.Settlement("sky", "colour")
	f.must(err)
	if s == nil {
		return "open"
	}
	text := assertion.DecidedText(s.Entry.Standing(), assertion.ObjectValue.String)
	if !s.Entry.Itemized() {
		text += " (older)"
	}
	return text
}

var manyColours = &assertion.Schema{Name: "colour", Values: assertion.ValuesMany}

func TestDecisionsAreItemizedUnlessTheyAreVerbatim(t *testing.T) {
	for _, c := range []struct {
		verbatim bool
		want     string
	}{{false, "blue, red"}, {true, "blue (older)"}} {
		req := ingest.Request{Verbatim: c.verbatim}
		for way, store := range map[string]func(*fixture) error{
			"plain":       func(f *fixture) error { _, err := f.Put(t.Context(), req, settles("sky", "blue")); return err },
			"conditional": func(f *fixture) error { _, err := f.Put(t.Context(), req, settles("sky", "blue").If(1)); return err },
			"in bulk": func(f *fixture) error {
				_, err := f.SettleAll(t.Context(), req, settles("sky", "blue").If(1))
				return err
			},
		} {
			f := newFixture(t).holds(manyColours, settles("sky", "red"))
			f.must(store(f))
			f.must(store(f)) // a retry
			view, err := f.DB.View()
			f.must(err)
			history, err := view.SettlementsOn("sky", "colour")
			f.must(errors.Join(err, view.Close()))
			if f.standing() != c.want || len(history) != 2 {
				t.Errorf("%+v, %s: %s after %d decisions", c, way, f.standing(), len(history))
			}
		}
	}
}

func TestUndoingGoesBackThroughDecisionsOnManyValues(t *testing.T) {
	f := newFixture(t).holds(manyColours, settles("sky", "red"))
	for _, step := range []struct{ colour, want string }{{"blue", "blue, red"}, {"", "red (older)"}, {"grey", "grey, red"}, {"RED", "RED, grey"}, {"", "grey, red"}} {
		var err error
		if step.colour == "" {
			_, err = f.UndoDecision(t.Context(), ingest.Request{}, &v1.UndoDecisionRequest{Subject: "sky", Predicate: "colour", LogIndex: f.Entries, Reason: "a slip"})
		} else {
			_, err = f.Put(t.Context(), ingest.Request{}, settles("sky", step.colour))
		}
		f.must(err)
		if f.standing() != step.want {
			t.Fatalf("%+v: %s", step, f.standing())
		}
	}
}

func TestADecisionKeepsOneThatComesInBetween(t *testing.T) {
	f := newFixture(t).holds(manyColours)
	f.answer = func() (cluster.WriteResult, error) {
		f.answer = nil
		return f.holds(settles("sky", "red")).Log.Write(t.Context(), cluster.Caller{}, f.sent[0].Entry)
	}
	_, err := f.Put(t.Context(), ingest.Request{}, settles("sky", "blue"))
	f.must(err)
	if f.standing() != "blue, red" {
		t.Error(f.standing())
	}
}

func TestRepeatingADecisionThatHasLostItsSupportIsNoRetry(t *testing.T) {
	claim := says("ada", "sky", "blue")
	f := newFixture(t).holds(claim)
	for i, want := range []v1.Status{v1.StatusCreated, v1.StatusExists, v1.StatusCreated, v1.StatusExists} {
		if i == 2 {
			f.holds(retracts("ada", claim))
		}
		if answer, err := f.Put(t.Context(), ingest.Request{}, settles("sky", "blue")); err != nil || answer.Status != want {
			t.Fatalf("try %d: %+v, %v", i, answer, err)
		}
	}
}

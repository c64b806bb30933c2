package indextest

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// Story is a Log for the examples of package kindtest.
type Story struct {
	*Log
	t testing.TB
}

// NewStory returns a Story that has been told some examples.
func NewStory(t testing.TB, examples ...kindtest.Example) Story {
	t.Helper()
	s := Story{New(t, kindtest.Start), t}
	s.Entries++ // the first entry of a cluster's log raises the format
	for _, e := range examples {
		s.Tell(e.Entry)
	}
	return s
}

// Tell writes entries as one entry of the log, lets a tick pass, and returns what became of the first.
func (s Story) Tell(entries ...assertion.Entry) cluster.Outcome {
	s.t.Helper()
	result, err := s.Write(s.t.Context(), cluster.Caller{}, entries...)
	if err != nil {
		s.t.Fatal(err)
	}
	s.Clock += kindtest.Tick
	return result.Results[0].Outcome
}

// Recount does a slice of the work that changes of keys have left.
func (s Story) Recount(steps int) {
	s.t.Helper()
	if _, err := s.Slice(steps); err != nil {
		s.t.Fatal(err)
	}
}

// Present returns a view of the newest state, which is closed at the end of the test.
func (s Story) Present() *index.View {
	s.t.Helper()
	view, err := s.DB.View()
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { view.Close() })
	return view
}

// Events returns everything that is recorded after a log index, also what the feed leaves out.
func (s Story) Events(after uint64) []assertion.Event {
	s.t.Helper()
	events, more, err := s.Present().Records(assertion.EndOf(after), 1000)
	if err != nil || more {
		s.t.Fatalf("the records are unreadable or too many: %v", err)
	}
	return events
}

package ingest_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const now = uint64(1_800_000_000)

// fixture is a Writer with its store, which is a real index.
type fixture struct {
	*ingest.Writer
	*indextest.Log
	t *testing.T
	// sent are the entries that have reached the store, each with its admission.
	sent []assertion.Admitted
	// answer, unless it is nil, answers in the place of the index.
	answer func() (cluster.WriteResult, error)
}

func newFixture(t *testing.T, options ...func(*ingest.Config)) *fixture {
	f := &fixture{Log: indextest.New(t, now), t: t}
	config := ingest.Config{
		Store:  f,
		Open:   func(ctx context.Context, c cluster.Consistency) (ingest.View, error) { return f.Read(ctx, c) },
		Engine: query.New(f.openForQuery, nil, nil),
		Now:    func() uint64 { return now }, Timeout: time.Minute, Stopping: t.Context(), Logger: slog.New(slog.DiscardHandler),
	}
	for _, option := range options {
		option(&config)
	}
	f.Writer = ingest.New(config)
	return f
}

func (f *fixture) openForQuery(ctx context.Context, c cluster.Consistency) (query.View, error) {
	return f.Read(ctx, c)
}

func newWriter(t *testing.T) (*ingest.Writer, *indextest.Log) {
	f := newFixture(t)
	return f.Writer, f.Log
}

func (f *fixture) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	for _, e := range entries {
		admitted, ok := e.(*assertion.Admitted)
		if !ok {
			admitted = &assertion.Admitted{Entry: e}
		}
		f.sent = append(f.sent, *admitted)
	}
	if f.answer != nil {
		return f.answer()
	}
	return f.Log.Write(ctx, caller, entries...)
}

func (*fixture) WaitApplied(context.Context, uint64) error { return nil }

// answers makes the store give one outcome to every write of one entry.
func (f *fixture) answers(o cluster.Outcome) {
	f.answer = func() (cluster.WriteResult, error) {
		return cluster.WriteResult{Results: []cluster.Result{{Outcome: o}}}, nil
	}
}

// holds puts entries into the index without the Writer.
func (f *fixture) holds(entries ...assertion.Entry) *fixture {
	f.t.Helper()
	_, err := f.Log.Write(f.t.Context(), cluster.Caller{}, entries...)
	f.must(err)
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// refusal is the code of an error and the field that it names, or "" for no error.
func refusal(err error) string {
	if err == nil {
		return ""
	}
	return fault.Of(err).Code + " " + fault.Of(err).Field
}

// says is a signed claim about the colour of a subject. Each agent has a source of its own.
func says(agent, subject, colour string, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: "colour", Object: assertion.Text(colour), Confidence: 0.5,
		SourceClass: assertion.Expert, SourceHash: assertion.Hash(claimtest.Agent(agent)), Timestamp: now - 100}
	for _, edit := range edits {
		edit(a)
	}
	a.Sign(claimtest.Key(agent), a.Timestamp)
	return a
}

func votes(agent string, claim *assertion.Assertion) *assertion.Vote {
	v := &assertion.Vote{AssertionHash: claim.ContentHash(), Weight: 1, Timestamp: now}
	v.Sign(claimtest.Key(agent))
	return v
}

func retracts(agent string, claim *assertion.Assertion) *assertion.Supersession {
	s := &assertion.Supersession{Superseded: claim.ContentHash(), Type: assertion.Retracts, Reason: "wrong", Timestamp: now}
	s.Sign(claimtest.Key(agent))
	return s
}

func settles(subject, colour string) *assertion.Settlement {
	return &assertion.Settlement{Subject: subject, Predicate: "colour", Value: new(assertion.Text(colour)), Reason: "seen"}
}

// with is a request with an API key that is named like its role.
func with(role assertion.Role, prefix string) ingest.Request {
	return ingest.Request{Key: &assertion.APIKey{ID: role.String(), Role: role, SubjectPrefix: prefix}}
}

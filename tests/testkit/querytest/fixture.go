package querytest

import (
	"context"
	"crypto/ed25519"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// Now is the time at which the log of a Fixture begins, and at which it reads unless Options.At is changed.
const Now = uint64(1_800_000_000)

// Fixture is an Engine over an index. Its methods and Run fail the test on any error.
type Fixture struct {
	testing.TB
	Store   *indextest.Log
	Engine  *query.Engine
	Options query.Options
	// Wrap, if set, replaces each view that the Engine opens, to watch its reads or to make them fail.
	Wrap func(query.View) query.View
	// Label and Blog are the claims that New writes.
	Label, Blog *assertion.Assertion
}

// Empty returns a Fixture without any records.
func Empty(t testing.TB) *Fixture {
	t.Helper()
	return Fixture{TB: t, Store: indextest.New(t, Now), Options: query.Options{At: Now}}.Restarted()
}

// EmptyAtVersion is Empty for a test of older data.
func EmptyAtVersion(t testing.TB, version uint16) *Fixture {
	t.Helper()
	return Fixture{TB: t, Store: indextest.NewAtVersion(t, Now, version), Options: query.Options{At: Now}}.Restarted()
}

// New returns a Fixture in which a label and a blog disagree about a dose, under two names of one drug.
func New(t testing.TB) *Fixture {
	t.Helper()
	f := Empty(t)
	f.Label, f.Blog = Dose("Semaglutide", 20, assertion.Regulatory), Dose("Ozempic", 60, assertion.Anecdotal)
	f.Write(f.Label, f.Blog, &assertion.Alias{Name: "Ozempic", Canonical: "Semaglutide"})
	return f
}

// Restarted returns a Fixture of the same index, with an Engine that has not read anything yet.
func (f Fixture) Restarted() *Fixture {
	key := claimtest.Key("node")
	f.Wrap = nil
	f.Engine = query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) {
		view, err := f.Store.Read(ctx, c)
		if err != nil || f.Wrap == nil {
			return view, err
		}
		return f.Wrap(view), nil
	}, func(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
		return assertion.AgentOf(key), assertion.SignatureBytes(ed25519.Sign(key, message))
	}, nil)
	return &f
}

// Write commits entries as one entry of the log, and moves the log's clock on by ten seconds.
func (f *Fixture) Write(entries ...assertion.Entry) {
	f.Helper()
	if _, err := f.Store.Write(f.Context(), cluster.Caller{}, entries...); err != nil {
		f.Fatal(err)
	}
	f.Store.Clock += 10
}

// Index returns the Store, for package historytest.
func (f *Fixture) Index() *indextest.Log { return f.Store }

// WithBasis returns a single decision, with a condition or without, or a schema, as a node would write it now.
func (f *Fixture) WithBasis(decision assertion.Entry) assertion.Entry {
	f.Helper()
	err := f.Engine.With(f.Context(), query.Options{At: f.Store.Clock}, func(r query.Reader) error {
		if change, ok := decision.(kindtest.SchemaChange); ok {
			var err error
			decision, err = descriptions.Apply(change.Name, change.Fields, r.Descriptions)
			if err != nil {
				return err
			}
		}
		if schema, ok := decision.(*assertion.Schema); ok {
			write, err := descriptions.Prepare(schema, r.Descriptions)
			if err != nil {
				return err
			}
			decision = write.Description
			return nil
		}

		asked, conditional := decision.(*assertion.Settlements)
		if !conditional {
			asked = decision.(*assertion.Settlement).If(0)
		}

		based, adds, last, err := r.WithBasis(*asked.Settlement(0))
		switch {
		case err != nil:
			return err
		case conditional:
			decision = based.If(asked.Decisions[0].LastDecision)
		case adds:
			decision = based.If(last)
		default:
			decision = based
		}
		return nil
	})
	if err != nil {
		f.Fatal(err)
	}
	return decision
}

// Lens returns the lens of a name.
func (f *Fixture) Lens(name string) lens.Lens {
	f.Helper()
	l, err := query.ParseLens(name)
	if err != nil {
		f.Fatal(err)
	}
	return l
}

// LowerLimits makes the Engine follow the log in steps of n, and read claims one by one.
func (f *Fixture) LowerLimits(n int) {
	f.Engine.Limits = query.FollowLimits{Events: n, Claims: 1, ChunkSize: n, Stale: n, Backlog: n}
}

// Try returns the response to a read, or its error.
func Try[Request, Response any](f *Fixture, read func(query.Reader, Request) (Response, error), request Request) (Response, error) {
	result, err := query.Run(f.Context(), f.Engine, f.Options, read, request)
	return result.Response, err
}

// Run returns the response to a read.
func Run[Request, Response any](f *Fixture, read func(query.Reader, Request) (Response, error), request Request) Response {
	f.Helper()
	response, err := Try(f, read, request)
	if err != nil {
		f.Fatal(err)
	}
	return response
}

package query_test

import (
	"context"
	"crypto/ed25519"
	"slices"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const now = uint64(1_800_000_000)

// fixture is an Engine over an index in which a label and a blog disagree about a dose, under two
// names of one drug.
type fixture struct {
	*testing.T
	log         *indextest.Log
	engine      *query.Engine
	options     query.Options
	label, blog *assertion.Assertion
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{T: t, log: indextest.New(t, now), options: query.Options{At: now}}
	key := claimtest.Key("node")
	f.engine = query.New(
		func(ctx context.Context, c cluster.Consistency) (query.View, error) { return f.log.Read(ctx, c) },
		func(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
			return assertion.AgentOf(key), assertion.SignatureBytes(ed25519.Sign(key, message))
		}, nil)
	f.label, f.blog = dose("Semaglutide", 20, assertion.Regulatory), dose("Ozempic", 60, assertion.Anecdotal)
	f.write(f.label, f.blog, &assertion.Alias{Name: "Ozempic", Canonical: "Semaglutide"})
	return f
}

func dose(subject string, value float64, class assertion.SourceClass) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: "dose", Object: assertion.Number(value), Confidence: 0.9,
		SourceClass: class, SourceHash: blake3.Sum256([]byte(class.String())), Timestamp: now - 10}
	a.Sign(claimtest.Key(class), now)
	return a
}

func (f *fixture) write(entries ...assertion.Entry) {
	f.Helper()
	if _, err := f.log.Write(f.Context(), cluster.Caller{}, entries...); err != nil {
		f.Fatal(err)
	}
	f.log.Clock += 10
}

func (f *fixture) lens(name string) lens.Lens {
	l, err := lens.Parse(name)
	if err != nil {
		f.Fatal(err)
	}
	return l
}

func run[Request, Response any](f *fixture, read func(query.Reader, Request) (Response, error), request Request) Response {
	f.Helper()
	result, err := query.Run(f.Context(), f.engine, f.options, read, request)
	if err != nil {
		f.Fatal(err)
	}
	return result.Response
}

func ask(subject, predicate string) query.Ask {
	return query.Ask{Filter: assertion.Filter{Subject: subject, Predicate: predicate}, Aliases: true}
}

func TestEveryReadGivesTheSameWinner(t *testing.T) {
	f := newFixture(t)
	skeptic, question, page := f.lens("skeptic"), ask("Ozempic", "dose"), query.Window{Limit: 10}
	var watched *v1.ResolutionChange
	err := f.engine.With(t.Context(), f.options, func(r query.Reader) (err error) {
		watched, err = r.WatchAnswer(&query.Watch{Lens: skeptic, Ask: question})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, got := range map[string]assertion.ObjectValue{
		"skeptic":   run(f, query.Reader.Skeptic, query.SkepticRequest{Ask: question, Limit: 10}).Claims[0].Object,
		"layered":   run(f, query.Reader.Layered, question).Winner.Object,
		"query":     run(f, query.Reader.Query, query.Request{Ask: question, Lens: skeptic, Limit: 10}).Resolution.Winner.Object,
		"describe":  run(f, query.Reader.Describe, query.DescribeRequest{Ask: ask("Ozempic", ""), Lens: skeptic, Window: page}).Answers[0].Value,
		"find":      run(f, query.Reader.Find, query.FindRequest{Ask: ask("", ""), Lens: skeptic, Sort: "dose", Window: page}).Matches[0].Answers[0].Value,
		"directory": run(f, query.Reader.Directory, query.DirectoryRequest{Lens: skeptic, Window: page}).Predicates[0].Examples[0].Value,
		"impact":    *run(f, query.Reader.Impact, query.ImpactRequest{Source: f.blog.SourceHash, Lens: skeptic, Limit: 10}).Questions[0].With,
		"watch":     *watched.After.Winner,
	} {
		if got != f.label.Object {
			t.Errorf("%s answers %v, want %v", name, got, f.label.Object)
		}
	}
}

func TestAnAliasDoesNotLeadOutOfTheScope(t *testing.T) {
	f := newFixture(t)
	f.options.Scope = "Oz"
	if got := run(f, query.Reader.Skeptic, query.SkepticRequest{Ask: ask("Ozempic", "dose"), Limit: 10}); got.Values != 1 || got.Claims[0].Object != f.blog.Object {
		t.Errorf("the answer has %+v, want only the claim on Ozempic", got.Claims)
	}
	_, err := query.Run(t.Context(), f.engine, f.options, query.Reader.Claim, query.ClaimRequest{Hash: f.label.ContentHash()})
	if code := fault.Of(err).Code; code != v1.CodeAssertionNotFound {
		t.Errorf("a claim outside the scope gives %s", code)
	}
}

func TestAnAuditedReadNamesItsClaims(t *testing.T) {
	f := newFixture(t)
	f.options.Audited = true
	result, err := query.Run(t.Context(), f.engine, f.options, query.Reader.Layered, ask("Semaglutide", "dose"))
	if want := []assertion.Hash{f.label.ContentHash(), f.blog.ContentHash()}; err != nil || !slices.Equal(result.Claims, want) || result.Index != 1 {
		t.Errorf("claims %v at index %d (%v), want %v at 1", result.Claims, result.Index, err, want)
	}
}

func TestRefusalsHaveACodeAndAField(t *testing.T) {
	f := newFixture(t)
	ctx, skeptic := t.Context(), f.lens("skeptic")
	_, source := query.Run(ctx, f.engine, f.options, query.Reader.Source, assertion.Hash{1})
	_, search := query.Run(ctx, f.engine, f.options, query.Reader.Search, query.SearchRequest{Text: "dose", Limit: 1})
	_, find := query.Run(ctx, f.engine, f.options, query.Reader.Find, query.FindRequest{Lens: skeptic, Where: []string{"dose<many"}})
	_, diff := f.engine.Diff(ctx, f.options, query.DiffRequest{Lens: skeptic, Axis: query.AxisKnown, To: now + 1000, Limit: 1})
	for want, err := range map[[2]string]error{
		{v1.CodeNotFound, "hash"}: source, {v1.CodeSearchDisabled, ""}: search, {v1.CodeInvalidParameter, "where"}: find, {v1.CodeInvalidParameter, "to"}: diff,
	} {
		if got := fault.Of(err); got.Code != want[0] || got.Field != want[1] || got.Fix == "" {
			t.Errorf("got %+v, want %v with a fix", got, want)
		}
	}
}

func TestAWatchContinuesWhereItsClientWasFull(t *testing.T) {
	f := newFixture(t)
	var watch query.Watch
	var kinds []string
	for more := true; more; {
		err := f.engine.With(t.Context(), f.options, func(r query.Reader) (err error) {
			more, _, err = r.WatchEvents(&watch, func(e v1.Event) (bool, error) {
				kinds = append(kinds, e.Kind)
				return true, nil
			})
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if got := strings.Join(kinds, " "); got != "assertion assertion alias" || watch.After.Index != 1 {
		t.Errorf("events %q, and then the position %v", got, watch.After)
	}
}

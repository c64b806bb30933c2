package query_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/records"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const now = querytest.Now

func TestEveryReadGivesTheSameWinner(t *testing.T) {
	f := querytest.New(t)
	skeptic, question, page := f.Lens("skeptic"), querytest.Ask("Ozempic", "dose"), paging.Window{Limit: 10}
	var watched *v1.ResolutionChange
	err := f.Engine.With(t.Context(), f.Options, func(r query.Reader) (err error) {
		watched, err = changes.WatchAnswer(r, &changes.Watch{Lens: skeptic, Ask: question})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, got := range map[string]assertion.ObjectValue{
		"skeptic":   querytest.Run(f, query.Reader.Skeptic, query.SkepticRequest{Ask: question, Limit: 10}).Claims[0].Object,
		"layered":   querytest.Run(f, query.Reader.Layered, question).Winner.Object,
		"query":     querytest.Run(f, query.Reader.Query, query.Request{Ask: question, Lens: skeptic, Limit: 10}).Resolution.Winner.Object,
		"describe":  querytest.Run(f, find.Describe, find.DescribeRequest{Ask: querytest.Ask("Ozempic", ""), Lens: skeptic, Window: page}).Answers[0].Value,
		"find":      querytest.Run(f, find.Find, find.FindRequest{Ask: querytest.Ask("", ""), Lens: skeptic, Sort: "dose", Window: page}).Matches[0].Answers[0].Value,
		"directory": querytest.Run(f, find.Directory, find.DirectoryRequest{Lens: skeptic, Window: page}).Predicates[0].Examples[0].Value,
		"impact":    *querytest.Run(f, records.Impact, records.ImpactRequest{Source: f.Blog.SourceHash, Lens: skeptic, Limit: 10}).Questions[0].With,
		"watch":     *watched.After.Winner,
	} {
		if got != f.Label.Object {
			t.Errorf("%s answers %v, want %v", name, got, f.Label.Object)
		}
	}
}

func TestAnAliasDoesNotLeadOutOfTheScope(t *testing.T) {
	f := querytest.New(t)
	f.Options.Scope = "Oz"
	if got := querytest.Run(f, query.Reader.Skeptic, query.SkepticRequest{Ask: querytest.Ask("Ozempic", "dose"), Limit: 10}); got.Values != 1 || got.Claims[0].Object != f.Blog.Object {
		t.Errorf("the answer has %+v, want only the claim on Ozempic", got.Claims)
	}
	_, err := query.Run(t.Context(), f.Engine, f.Options, records.Claim, records.ClaimRequest{Hash: f.Label.ContentHash()})
	if code := fault.Of(err).Code; code != v1.CodeAssertionNotFound {
		t.Errorf("a claim outside the scope gives %s", code)
	}
}

func TestAnAuditedReadNamesItsClaims(t *testing.T) {
	f := querytest.New(t)
	f.Options.Audited = true
	result, err := query.Run(t.Context(), f.Engine, f.Options, query.Reader.Layered, querytest.Ask("Semaglutide", "dose"))
	if want := []assertion.Hash{f.Label.ContentHash(), f.Blog.ContentHash()}; err != nil || !slices.Equal(result.Claims, want) || result.Index != 1 {
		t.Errorf("claims %v at index %d (%v), want %v at 1", result.Claims, result.Index, err, want)
	}
}

func TestRefusalsHaveACodeAndAField(t *testing.T) {
	f := querytest.New(t)
	ctx, skeptic := t.Context(), f.Lens("skeptic")
	_, source := query.Run(ctx, f.Engine, f.Options, query.Reader.Source, assertion.Hash{1})
	_, search := query.Run(ctx, f.Engine, f.Options, find.Search, find.SearchRequest{Text: "dose", Limit: 1})
	_, find := query.Run(ctx, f.Engine, f.Options, find.Find, find.FindRequest{Lens: skeptic, Where: []string{"dose<many"}})
	_, diff := changes.Diff(ctx, f.Engine, f.Options, changes.DiffRequest{Lens: skeptic, Axis: changes.AxisKnown, To: now + 1000, Limit: 1})
	for want, err := range map[[2]string]error{
		{v1.CodeNotFound, "hash"}: source, {v1.CodeSearchDisabled, ""}: search, {v1.CodeInvalidParameter, "where"}: find, {v1.CodeInvalidParameter, "to"}: diff,
	} {
		if got := fault.Of(err); got.Code != want[0] || got.Field != want[1] || got.Fix == "" {
			t.Errorf("got %+v, want %v with a fix", got, want)
		}
	}
}

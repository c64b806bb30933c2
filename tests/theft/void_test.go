package theft

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

func revoke(t *testing.T, log *indextest.Log, who string, after uint64) {
	write(t, log, byAdministrator(&assertion.Revocation{AgentID: claimtest.Agent(who), After: new(assertion.LogPoint(assertion.EndOf(after)))}))
}

func ask[Request, Response any](t *testing.T, log *indextest.Log, scope string, read func(query.Reader, Request) (Response, error), request Request) Response {
	engine := query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) { return log.Read(ctx, c) }, nil, nil)
	return must(query.Run(t.Context(), engine, query.Options{At: modelTime, Scope: scope}, read, request)).Response
}

func plan(t *testing.T, log *indextest.Log, request erasure.Request) *erasure.Plan {
	view := must(log.Read(t.Context(), cluster.Consistency{}))
	defer view.Close()
	return must(must(erasure.NewPlanner(t.Context(), view, request)).Next(t.Context(), view))
}

func TestErasureTakesVoidTransitions(t *testing.T) {
	t.Parallel()
	log := indextest.New(t, modelTime)
	claim, rejection := draft("s", "p", "secret", "source", modelTime-2), draft("s", "p", "secret", "source", modelTime-1)
	rejection.ParentHash, rejection.Lifecycle = new(claim.ContentHash()), assertion.Rejected
	point := write(t, log, signed("victim", claim)).Index
	write(t, log, signed("victim", rejection))
	revoke(t, log, "victim", point)
	if got := plan(t, log, erasure.Request{Claims: []assertion.Hash{claim.ContentHash()}}).Claims; !slices.Contains(got, rejection.ContentHash()) {
		t.Errorf("only %v would be erased, although the void transition repeats the value", got)
	}
}

func TestTeamsLearnOnlyOfTheirOwnRevocations(t *testing.T) {
	t.Parallel()
	log := indextest.New(t, modelTime)
	sale, lie := draft("sales/a", "p", "1", "ledger", modelTime), draft("legal/a", "p", "2", "contracts", modelTime)
	point := write(t, log, signed("seller", sale), signed("porter", draft("yard/a", "p", "3", "gate", modelTime))).Index
	step := &assertion.ImportStep{Import: assertion.Hash{1}, Source: lie.SourceHash, Action: assertion.ImportAdded, File: "lawsuits.csv",
		Hashes: []assertion.Hash{lie.ContentHash()}, Timestamp: modelTime}
	step.Sign(claimtest.Key("lawyer"))
	write(t, log, signed("lawyer", lie), step, signed("lawyer", sale))
	revoke(t, log, "lawyer", point)

	for scope, want := range map[string]int{"legal/": 1, "sales/": 1, "yard/": 0} {
		if got := ask(t, log, scope, query.Reader.NodeKeys, struct{}{}).Revoked; len(got) != want {
			t.Errorf("the receipts of %s are checked against %v", scope, got)
		}
	}
	for scope, want := range map[string][]string{"legal/": {"assertion", "import_step", "revocation"}, "yard/": {"assertion"}} {
		var kinds []string
		for _, e := range ask(t, log, scope, changes.Feed, changes.FeedRequest{Limit: 100}).Events {
			kinds = append(kinds, e.Kind)
		}
		if !slices.Equal(kinds, want) {
			t.Errorf("the feed of %s has %v, want %v", scope, kinds, want)
		}
	}
	for prefix, want := range map[string]int{"legal/": 1, "yard/": 0} {
		if got := plan(t, log, erasure.Request{Prefixes: []string{prefix}}).First; len(got) != want {
			t.Errorf("erasing %s redacts %d steps, want %d", prefix, len(got), want)
		}
	}
}

func TestWatchOfAnAgentFollowsItsSuccessor(t *testing.T) {
	t.Parallel()
	log := indextest.New(t, modelTime)
	write(t, log, succession("old", "new", modelTime), signed("new", draft("s", "p", "1", "source", modelTime)))
	seen := ask(t, log, "", func(r query.Reader, w *changes.Watch) (events int, err error) {
		_, _, err = changes.WatchEvents(r, w, func(v1.Event) (bool, error) { events++; return false, nil })
		return events, err
	}, &changes.Watch{Claims: &assertion.Filter{Agent: new(claimtest.Agent("old"))}})
	if seen != 1 {
		t.Errorf("the watch has seen %d claims", seen)
	}
}

func TestReceiptsFailWithVoidVotesAndEditions(t *testing.T) {
	t.Parallel()
	victim := claimtest.Agent("victim")
	keys := &v1.NodeKeysResponse{Revoked: []v1.VoidKey{{AgentID: victim, VoidFrom: 10, LogIndex: 20}}}
	for index, void := range map[uint64]bool{9: false, 10: true, 19: true, 20: false} {
		for what, evidence := range map[string]v1.ReceiptEvidence{
			"a vote":     {Votes: []assertion.Vote{{AgentID: victim}}},
			"an edition": {Editions: []v1.ImportStep{{ImportStep: assertion.ImportStep{AgentID: victim}, Commit: v1.Commit{LogIndex: index}}}},
		} {
			err := receipt.CheckRevocations(&v1.Receipt{Statement: v1.ReceiptStatement{Index: index}, Evidence: evidence}, keys)
			if errors.Is(err, receipt.ErrInvalid) != void {
				t.Errorf("a receipt with %s at %d: %v", what, index, err)
			}
		}
	}
}

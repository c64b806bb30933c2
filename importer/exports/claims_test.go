package exports

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/delivery"
)

// waitingNode is a script that holds an early batch back until the claim that it names is newly stored.
type waitingNode struct {
	script
	// old says that it refuses early batches, as a node of version 0.4 does.
	old bool

	mu sync.Mutex
	// early has the first subject of each early batch, and created a channel for each claim that is closed once it is stored.
	early   []string
	created map[string]chan struct{}
}

func (n *waitingNode) arrival(hash string) chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.created[hash] == nil {
		n.created[hash] = make(chan struct{})
	}
	return n.created[hash]
}

func (n *waitingNode) AssertBatchWithSources(ctx context.Context, claims []*assertion.Assertion, _ map[assertion.Hash]string) (*v1.BatchResponse, error) {
	if query := batchRequest(ctx).URL.Query(); query.Has("after") {
		n.mu.Lock()
		n.early = append(n.early, claims[0].Subject)
		n.mu.Unlock()
		if n.old || query.Get("after_index") != "7" {
			return nil, problem(http.StatusBadRequest, v1.CodeUnknownParameter)
		}
		select {
		case <-n.arrival(query.Get("after")):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	answer, err := n.script.AssertBatchWithSources(ctx, claims, nil)
	for i := 0; err == nil && i < len(claims); i++ {
		if status := answer.Results[i].Status; status == v1.StatusCreated || status == v1.StatusQuarantined {
			close(n.arrival(claims[i].ContentHash().String()))
		}
	}
	return answer, err
}

func TestABatchIsSentEarlyOnlyIfTheNodeCanKeepTheOrder(t *testing.T) {
	claims := func(subjects string) (entries []assertion.Entry) {
		for _, subject := range subjects {
			entries = append(entries, claim(string(subject)))
		}
		return entries
	}
	plain := logOf(claims("abcdefghijk")...)
	const all = "claims a b, claims c d, claims e f, claims g h, claims i j, claims k"
	for name, c := range map[string]struct {
		scenario
		workers int
		old     bool
		early   string
	}{
		"from the third on":       {scenario{log: plain, requests: all, outcome: "11 created"}, 2, false, "e g i k"},
		"with one worker":         {scenario{log: plain, requests: all, outcome: "11 created"}, 1, false, ""},
		"at a node of 0.4":        {scenario{log: plain, requests: all, outcome: "11 created"}, 2, true, "e g"},
		"a quarantined claim":     {scenario{log: plain, replies: replies{"claim d": "quarantined"}, requests: all, outcome: "10 created, 1 quarantined"}, 2, false, "e g i k"},
		"once claims are new":     {scenario{log: plain, replies: replies{"claim b": "exists", "claim d": "exists"}, requests: all, outcome: "9 created, 2 exist"}, 2, false, "i k"},
		"the named one was there": {scenario{log: plain, replies: replies{"claim d": "exists"}, requests: all, outcome: "10 created, 1 exist"}, 2, false, "e"},
		"an early batch fails": {scenario{log: plain, replies: replies{"claims e f": "down"},
			requests: strings.Replace(all, "claims e f", "claims e f, claims e f", 1), outcome: "11 created"}, 2, false, "e g"},
		"the batch before it fails": {scenario{log: plain, replies: replies{"claims c d": "down"},
			requests: "claims a b, claims c d", outcome: "2 created, error: lines 4 to 5"}, 2, false, "e"},
		"not after a co-signature": {scenario{log: logOf(slices.Insert(claims("abcde"), 3, assertion.Entry(cosignature("c")))...), replies: replies{"claim c+ben": "cosigned"},
			requests: "claims a b, claims c c+ben, claims d e", outcome: "5 created, 1 cosigned"}, 2, false, ""},
		"not after a claim that may need a second try": {scenario{log: logOf(slices.Insert(claims("abde"), 2, byAdmin(claim("c")))...),
			requests: "claims a b, claims c, claims d e", outcome: "5 created"}, 2, false, ""},
	} {
		to := &waitingNode{script: script{replies: c.replies}, old: c.old, created: map[string]chan struct{}{}}
		outcome := outcomeOf(t, c.log.export(t, c.selection), to, SignedOptions{BatchSize: 2, Workers: c.workers})
		slices.Sort(to.early)
		if requests, early := strings.Join(to.requests, ", "), strings.Join(to.early, " "); outcome != c.outcome || requests != c.requests || early != c.early {
			t.Errorf("%s: %s, after %s, of which %q were early", name, outcome, requests, early)
		}
	}
}

// limitedNode is a waitingNode that reports a quota for the sender.
type limitedNode struct{ waitingNode }

func (n *limitedNode) AdmissionStatus(context.Context, assertion.AgentID) (*v1.AdmissionStatus, error) {
	return &v1.AdmissionStatus{Sender: new(v1.SenderQuota), Quota: new(v1.Quota)}, nil
}

func TestNoClaimOvertakesOneThatAQuotaHasRefused(t *testing.T) {
	file := logOf(claim("a"), claim("b"), claim("c"), claimBy("ben", "d"), claim("e"), claimBy("ben", "f")).export(t, export.Selection{})
	to := &limitedNode{waitingNode: waitingNode{script: script{replies: replies{"claim c": v1.CodeQuotaExceeded}}, created: map[string]chan struct{}{}}}
	outcome := outcomeOf(t, file, to, SignedOptions{BatchSize: 2, Workers: 2, IgnoreQuota: true})
	if requests := strings.Join(to.requests, ", "); outcome != "4 created, 2 refused, line 4, line 6" || requests != "claims a b, claims c d+ben, claims f+ben" {
		t.Errorf("%s, after %s", outcome, requests)
	}
}

// meteredNode is a script that notes the headers of a batch, and may have no quota left.
type meteredNode struct {
	script
	exhausted bool
	header    http.Header
}

func (n *meteredNode) AssertBatchWithSources(ctx context.Context, claims []*assertion.Assertion, _ map[assertion.Hash]string) (*v1.BatchResponse, error) {
	n.header = batchRequest(ctx).Header
	return n.script.AssertBatchWithSources(ctx, claims, nil)
}

func (n *meteredNode) AdmissionStatus(context.Context, assertion.AgentID) (*v1.AdmissionStatus, error) {
	if !n.exhausted {
		return new(v1.AdmissionStatus), nil
	}
	return &v1.AdmissionStatus{Sender: &v1.SenderQuota{Bound: true}, Quota: new(v1.Quota)}, nil
}

func TestClaimsAreVouchedForAndNeedNoHints(t *testing.T) {
	for noVouch, want := range map[bool]string{false: "true", true: ""} {
		to := new(meteredNode)
		outcomeOf(t, logOf(claim("a")).export(t, export.Selection{}), to, SignedOptions{BatchSize: 1, NoVouch: noVouch})
		if to.header.Get(v1.HeaderVouch) != want || to.header.Get(v1.HeaderPrefer) != v1.PreferMinimal {
			t.Errorf("with NoVouch %t the headers are %v", noVouch, to.header)
		}
	}
}

func TestOnlyANewImportIsStoppedByItsQuota(t *testing.T) {
	file := logOf(claim("a"), claim("b")).export(t, export.Selection{})
	var progress []int
	o := SignedOptions{BatchSize: 1, StatePath: filepath.Join(t.TempDir(), "state"), Progress: func(s SignedSummary) { progress = append(progress, s.Created+s.Skipped) }}
	to := &meteredNode{exhausted: true, script: script{replies: replies{"claims b": "down"}}}
	if _, err := Signed(t.Context(), bytes.NewReader(file), to, o); !errors.Is(err, delivery.ErrQuota) || len(to.requests) > 0 {
		t.Errorf("%v, after the requests %q", err, to.requests)
	}
	o.IgnoreQuota = true
	outcomeOf(t, file, to, o)
	o.IgnoreQuota = false
	if outcome := outcomeOf(t, file, to, o); outcome != "1 skipped, 1 created" || !slices.Equal(progress, []int{1, 2}) {
		t.Errorf("the resumed import: %s, with the progress %v", outcome, progress)
	}
	if outcome := outcomeOf(t, logOf(claim("c")).export(t, export.Selection{}), to, o); !strings.Contains(outcome, "belongs to an import") {
		t.Errorf("the state of another export: %s", outcome)
	}
}

func TestAnImportNeedsATemporaryFile(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	scenario{log: logOf(claim("a")), outcome: "error: create a temporary file"}.check(t, "no folder", SignedOptions{BatchSize: 1})
}

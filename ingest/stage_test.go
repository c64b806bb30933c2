package ingest_test

import (
	"context"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// slicing is a store that does a slice whenever somebody waits for the log to grow.
type slicing struct{ *fixture }

func (s slicing) WaitApplied(context.Context, uint64) error {
	_, err := s.Slice(index.SliceSteps)
	return err
}

func newStaging(t *testing.T) *fixture {
	return newFixture(t, func(c *ingest.Config) {
		f := c.Store.(*fixture)
		f.Log, c.Store = indextest.NewStory(t).Log, slicing{f}
	})
}

func stepOf(id assertion.Hash, signer string, action assertion.ImportAction, last bool, hashes ...assertion.Hash) *assertion.ImportStep {
	step := &assertion.ImportStep{Import: id, Source: assertion.Hash{9}, Action: action, Timestamp: now, Last: last, Hashes: hashes}
	step.Sign(claimtest.Key(signer))
	return step
}

func codeOf(err error) string {
	if err == nil {
		return ""
	}
	return fault.Of(err).Code
}

func TestWhoMayDecideOnAStage(t *testing.T) {
	id := assertion.Hash{1}
	holder, other, admin := &assertion.APIKey{ID: "holder", Role: assertion.RoleWrite}, &assertion.APIKey{ID: "other", Role: assertion.RoleWrite}, &assertion.APIKey{ID: "root", Role: assertion.RoleAdmin}
	for name, c := range map[string]struct {
		key  *assertion.APIKey
		what v1.StageRequest
		want string // a state or a code
	}{
		"its holder publishes":       {holder, v1.StageRequest{Action: v1.StagePublish}, v1.StagePublished},
		"its holder is too late":     {holder, v1.StageRequest{Action: v1.StagePublish, Bases: []assertion.Basis{{Edition: id}}}, v1.StageOvertaken},
		"its holder discards":        {holder, v1.StageRequest{Action: v1.StageDiscard}, v1.StageDiscarded},
		"an administrator publishes": {admin, v1.StageRequest{Action: v1.StagePublish}, v1.CodeStageClosed},
		"an administrator discards":  {admin, v1.StageRequest{Action: v1.StageDiscard}, v1.StageDiscarded},
		"a stranger discards":        {other, v1.StageRequest{Action: v1.StageDiscard, Proof: stepOf(id, "stranger", assertion.ImportUndo, false, id)}, v1.CodeStageClosed},
		"a stranger shows its step":  {other, v1.StageRequest{Action: v1.StageDiscard, Proof: stepOf(id, "owner", assertion.ImportAdded, false)}, v1.CodeStageClosed},
		"its signer discards":        {other, v1.StageRequest{Action: v1.StageDiscard, Proof: stepOf(id, "owner", assertion.ImportUndo, false, id)}, v1.StageDiscarded},
		"an unknown action":          {holder, v1.StageRequest{Action: "keep"}, assertion.CodeInvalidField},
	} {
		f := newStaging(t)
		if _, err := f.RecordSteps(t.Context(), ingest.Request{Key: holder, Staged: true, Import: id.String()}, []*assertion.ImportStep{stepOf(id, "owner", assertion.ImportAdded, false)}, false); err != nil {
			t.Fatal(err)
		}
		if _, err := f.RecordSteps(t.Context(), ingest.Request{Key: other}, []*assertion.ImportStep{stepOf(id, "stranger", assertion.ImportAdded, true)}, false); codeOf(err) != v1.CodeStageClosed {
			t.Fatalf("a stranger's last step: %v", err)
		}
		got, err := f.UpdateStage(t.Context(), ingest.Request{Key: c.key}, id, c.what)
		if err != nil && codeOf(err) != c.want || err == nil && got.State != c.want {
			t.Errorf("%s: %+v, %v; want %s", name, got, err, c.want)
		}
	}
}

// The steps of a client that knows no stages are published before its request returns.
func TestStepsWithoutAStageSayWhatBecameOfThem(t *testing.T) {
	f := newStaging(t)
	record := func(step *assertion.ImportStep) error {
		_, err := f.RecordSteps(t.Context(), ingest.Request{}, []*assertion.ImportStep{step}, false)
		return err
	}
	first := stepOf(assertion.Hash{1}, "owner", assertion.ImportEdition, true)
	for range 2 {
		if err := record(first); err != nil {
			t.Fatal(err)
		}
	}
	queued := assertion.Hash{2}
	if _, err := f.Log.Write(t.Context(), ingest.Request{}.Caller, append(indextest.Staged(queued, stepOf(queued, "owner", assertion.ImportEdition, true)), indextest.Publishing(queued))...); err != nil {
		t.Fatal(err)
	}
	if err := record(stepOf(first.Import, "owner", assertion.ImportUndo, false, first.Hash())); codeOf(err) != v1.CodeLaterEdition {
		t.Errorf("an undo behind an edition that waits to be published: %v", err)
	}
}

func TestOnlySomeRecordsCanBeStaged(t *testing.T) {
	f := newStaging(t)
	for stage, want := range map[string]string{"not hex": assertion.CodeHashInvalid, assertion.Hash{1}.String(): assertion.CodeInvalidField} {
		if _, err := f.Put(t.Context(), ingest.Request{Staged: true, Import: stage}, &assertion.Label{Subject: "s", Predicate: "p", Object: assertion.Number(1)}); codeOf(err) != want {
			t.Errorf("%s: %v, want %s", stage, err, want)
		}
	}
}

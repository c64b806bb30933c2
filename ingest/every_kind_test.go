package ingest_test

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

type restoreTarget struct{ *indextest.Log }

func (restoreTarget) WaitApplied(context.Context, uint64) error { return nil }

func TestARestoreTakesEveryKindThatIsNotTheClustersOwn(t *testing.T) {
	source, target := indextest.NewStory(t, kindtest.Examples()...), indextest.NewStory(t)
	w := ingest.New(ingest.Config{
		Store: restoreTarget{target.Log},
		Open:  func(ctx context.Context, c cluster.Consistency) (ingest.View, error) { return target.Read(ctx, c) },
		Now:   func() uint64 { return source.Clock }, Timeout: time.Minute, Logger: slog.New(slog.DiscardHandler),
	})
	own, voids := strings.Fields("node_key trust truth clock sign_out horizon"), assertion.NewVoidList(source.Present().Keys())
	for _, e := range source.Events(0) {
		voids.Add(&e)
		entry := e.Entry
		if stated := e.Stated(); stated != nil {
			entry = stated
		} else if revocation, ok := entry.(*assertion.Revocation); ok && !revocation.Signed() {
			entry = &assertion.Admitted{Entry: voids.Portable(revocation, e.Commit)[0], Admission: assertion.Admission{Authority: e.Authority}}
		}
		if e.Claim != nil && e.Claim.Review != assertion.NotQuarantined {
			entry = &assertion.Admitted{Entry: entry, Admission: assertion.Admission{Quarantine: true, Findings: e.Claim.Findings}}
		}
		record, err := assertion.AppendEntry(nil, entry)
		if err != nil {
			t.Fatal(err)
		}
		answer, err := w.Restore(t.Context(), ingest.Request{}, [][]byte{record})
		if err != nil || (len(answer.Refused) > 0) != slices.Contains(own, e.Kind.String()) {
			t.Fatalf("restoring a %s: %+v, %v", e.Kind, answer, err)
		}
	}
	restored := target.Events(0)
	for _, k := range assertion.RecordKinds() {
		if has := slices.ContainsFunc(restored, func(e assertion.Event) bool { return e.Kind == k }); has == slices.Contains(own, k.String()) {
			t.Errorf("whether a %s was restored is %t", k, has)
		}
	}
}

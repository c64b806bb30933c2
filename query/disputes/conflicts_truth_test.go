package disputes_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestTheQueueBeginsWhereTheTruthModelDisagrees(t *testing.T) {
	f := querytest.Empty(t)
	f.Gates()
	conflicts, byTruth := disputes.NewTracker(f.Engine).Conflicts, disputes.ConflictsRequest{ByDissent: true, ByTruth: true, Limit: 7}
	queue := func() (subjects []string) {
		for req := byTruth; ; {
			page := querytest.Run(f, conflicts, req)
			for _, q := range page.Questions {
				subjects = append(subjects, q.Subject)
			}
			req.Cursor = page.NextCursor
			if req.Cursor == "" {
				return subjects
			}
		}
	}
	// This question has the most dissent, but the model agrees with its answer.
	f.Write(querytest.ClaimOf("good1: flight:99 gate right"), querytest.ClaimOf("good2: flight:99 gate right"),
		querytest.ClaimOf("bad1: flight:99 gate a"), querytest.ClaimOf("bad2: flight:99 gate b"), querytest.ClaimOf("bad3: flight:99 gate c"))
	if got := querytest.Run(f, conflicts, byTruth); !got.Learning || len(got.Notes) != 1 || got.Doubted != 0 || got.Questions[0].Subject != "flight:99" {
		t.Errorf("without a model: %s", querytest.AsJSON(got))
	}

	f.LearnTruth()
	f.Write(&assertion.Settlement{Subject: "flight:03", Predicate: "gate", Value: new(assertion.Text("wrong")), Reason: "seen"})
	if got := querytest.Run(f, conflicts, byTruth); got.Learning || got.Notes != nil || got.Doubted != 9 {
		t.Errorf("%d are doubted, want the 9 that are not settled; notes: %v", got.Doubted, got.Notes)
	}
	got := queue()
	if want := strings.Fields("flight:00 flight:01 flight:02 flight:04 flight:05 flight:06 flight:07 flight:08 flight:09"); len(got) != 41 || !slices.Equal(got[:9], want) {
		t.Errorf("the queue is %v", got)
	}

	other := disputes.ConflictsRequest{ByDissent: true, Limit: 7, Cursor: querytest.Run(f, conflicts, byTruth).NextCursor}
	if _, err := querytest.Try(f, conflicts, other); !errors.Is(err, cluster.ErrBadCursor) {
		t.Errorf("the cursor of another order gives %v", err)
	}

	// A new model changes its mind about disputes that have not changed.
	var labels []assertion.Entry
	for i := range 40 {
		labels = append(labels, &assertion.Label{Subject: fmt.Sprintf("flight:%02d", i), Predicate: "gate", Object: assertion.Text([]string{"wrong", "bad1"}[min(i/10, 1)])})
	}
	f.Write(labels...)
	f.LearnTruth()
	if got := queue(); slices.Contains(got[:9], "flight:00") {
		t.Errorf("after the new model, the queue is %v", got)
	}
}

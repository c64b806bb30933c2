package records_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/records"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestListsSayThatTheyAreCutShort(t *testing.T) {
	f := querytest.New(t)
	f.Lakes(3)
	for limit, want := range map[int]bool{2: true, 3: false} {
		if got := querytest.Run(f, records.Impact, records.ImpactRequest{Source: querytest.Register, Lens: f.Lens("skeptic"), Limit: limit}); got.MoreQuestions != want {
			t.Errorf("%d of 3 questions: more_questions is %t", limit, got.MoreQuestions)
		}
	}
	var entries []assertion.Entry
	for i := range v1.MaxLimit {
		a := *f.Label
		a.Subject, a.Predicate = "lake:0", fmt.Sprint("sample", i)
		entries = append(entries, &a)
	}
	f.Write(entries...)
	got := querytest.Run(f, records.Subjects, records.SubjectsRequest{Prefix: "lake:", Limit: 2}).Subjects
	if len(got[0].Predicates) != v1.MaxLimit || !got[0].Truncated || got[1].Truncated {
		t.Errorf("%d predicates; truncated is %t and %t", len(got[0].Predicates), got[0].Truncated, got[1].Truncated)
	}
	if !querytest.Run(f, query.Reader.Concept, "lake:0").Truncated || querytest.Run(f, query.Reader.Concept, "lake:1").Truncated {
		t.Error("only the concept lake:0 should be truncated")
	}
}

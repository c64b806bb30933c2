package imports

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/importer"
)

func TestAnIncompleteCountOfChangedAnswersSaysSo(t *testing.T) {
	one := []v1.QuestionDiff{{Subject: "loft", Predicate: "rent"}}
	for _, tc := range []struct {
		answers         importer.ChangedAnswers
		count, lastLine string
	}{
		{importer.ChangedAnswers{}, "0", ""},
		{importer.ChangedAnswers{Count: 1, First: one}, "1", "loft"},
		{importer.ChangedAnswers{Count: 3, First: one}, "3", "and 2 more answers: stemectl answer diff --import "},
		{importer.ChangedAnswers{Count: 3, First: one, AtLeast: true}, "at least 3", "and at least 2 more answers: stemectl answer diff --import "},
		{importer.ChangedAnswers{Count: 1, First: one, AtLeast: true}, "at least 1", "Not all answers were compared"},
		{importer.ChangedAnswers{AtLeast: true}, "none among those that were compared", "Not all answers were compared"},
	} {
		var out strings.Builder
		printChangedAnswers(&out, &tc.answers)
		lines := strings.Split(strings.TrimSpace(out.String()), "\n")
		last := lines[len(lines)-1]
		if !strings.HasPrefix(last, tc.lastLine) || tc.lastLine == "" && last != "" {
			t.Errorf("%+v ends with %q, want %q", tc.answers, last, tc.lastLine)
		}
		if got := changedAnswerCount(&tc.answers); got != tc.count {
			t.Errorf("%+v is counted as %q, want %q", tc.answers, got, tc.count)
		}
	}
}

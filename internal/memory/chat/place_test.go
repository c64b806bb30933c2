package chat

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestWhichPassagesAreInAMessage(t *testing.T) {
	source := assertion.Hash{7}
	passage := &assertion.Assertion{Subject: assertion.PassageSubject("ann/", source, 4), Predicate: assertion.PassagePredicate, SourceHash: source}
	plain := *passage
	passage.SourceMetadata = fmt.Appendf(nil, `{%q:{"number":2,"first":3,"last":5,"key":%q,"id":%q}}`, MetaMessage, Digest("words"), Digest(""))
	for subject, want := range map[string][2]bool{
		assertion.PassageSubject("ann/", source, 2):            {false, false},
		assertion.PassageSubject("ann/", source, 3):            {true, false},
		assertion.PassageSubject("ann/", source, 4):            {true, true},
		assertion.PassageSubject("ann/", source, 5):            {true, false},
		assertion.PassageSubject("ann/", source, 6):            {false, false},
		assertion.PassageSubject("ann/", assertion.Hash{8}, 4): {false, false},
		"ann/user": {false, false},
	} {
		if got := [2]bool{InMessageAt(passage, subject), InMessageAt(&plain, subject)}; got != want {
			t.Errorf("%s: with and without a mark %v, want %v", subject, got, want)
		}
	}
}

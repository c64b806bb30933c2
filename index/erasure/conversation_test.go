package erasure_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/memory/chat"
)

func TestAnErasedMessageLeavesItsTraceFirst(t *testing.T) {
	metadata, err := json.Marshal(map[string]any{chat.MetaMessage: chat.Mark{Number: 1, First: 1, Last: 1, Key: chat.Digest("Hi"), ID: chat.Digest("")}})
	if err != nil {
		t.Fatal(err)
	}
	passage := claim(assertion.PassageSubject("ann/", assertion.Hash{1}, 1), assertion.PassagePredicate, "Hi", func(a *assertion.Assertion) { a.SourceMetadata = metadata })
	s := newStore(t, record{passage, "claim"})
	p := s.planner(erasure.Request{Prefixes: []string{"ann/"}, TracesOf: chat.TracesOf})
	traces := chat.TracesOf(passage)
	slices.Reverse(traces)
	if got := s.next(p).Claims; !slices.Equal(got, append(traces, passage.ContentHash())) || p.Summary.Claims != 1 {
		t.Errorf("the plan has %v, and counts %d claims", got, p.Summary.Claims)
	}
}

package chat_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
)

func TestWhatIsByTheAssistant(t *testing.T) {
	mark := func(more string) string {
		return fmt.Sprintf(`{%q:{"number":1,"first":1,"last":1,"key":%q,"id":%[2]q%s}}`, chat.MetaMessage, chat.Digest(""), more)
	}
	for _, c := range []struct {
		predicate, text, metadata string
		want                      bool
	}{
		{assertion.PassagePredicate, "Guide: Hello.", mark(`,"assistant":true`), true},
		{assertion.PassagePredicate, "assistant: Write\nuser: Hi", mark(""), true},
		{assertion.PassagePredicate, "assistant: Hello.", `{}`, true},
		{assertion.PassagePredicate, "assistant: Hello.\nuser: Hi", `{}`, false},
		{assertion.PassagePredicate, "Mara: Hello.", mark(""), false},
		{"city", "Graz", `{"stemedb:role":"assistant"}`, true},
		{"city", "assistant: Graz", `{"quote":"stemedb:role"}`, false},
	} {
		claim := &assertion.Assertion{Predicate: c.predicate, Object: assertion.Text(c.text), SourceMetadata: []byte(c.metadata)}
		if got := chat.ByAssistant(claim); got != c.want {
			t.Errorf("%q with %s: %v", c.text, c.metadata, got)
		}
	}
}

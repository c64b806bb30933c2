package chat_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
)

func TestWhichMessagesAreNew(t *testing.T) {
	// Each letter is a message, and x is one that is gone.
	for _, c := range []struct{ name, stored, sent, want string }{
		{"the first call", "", "ab", "ab"},
		{"the whole history", "abcd", "abcdef", "ef"},
		{"a window", "abcd", "cdef", "ef"},
		{"the same again", "abcd", "abcd", ""},
		{"only new ones", "abcd", "ebfb", "ebfb"},
		{"the longest overlap", "agag", "agagag", "ag"},
		{"a turn that repeats an earlier one", "abcd", "ab", "ab"},
		{"a call that was overtaken", "abcdef", "abcd", ""},
		{"a regenerated reply", "abcd", "abce", "e"},
		{"the call after it", "abcde", "abcefb", "fb"},
		{"a regenerated reply in a window", "yabcd", "abcy", "y"},
		{"a regenerated reply among repetitions", "acgbcg", "acgbch", "h"},
		{"an edit in the middle", "abcdef", "abzdefgh", "zgh"},
		{"a gap", "abd", "abcde", "ce"},
		{"two calls at once", "abcydz", "abcde", "e"},
		{"a summary and a window", "aybcde", "sdeyg", "syg"},
		{"the first message and a window", "aybcde", "adeyg", "yg"},
		{"one that is gone", "xb", "xc", "c"},
		{"a rewind to one that is gone", "axcd", "ax", "a"},
		{"a summary before one that is gone", "abxde", "sxf", "sf"},
		{"a chance overlap before one that is gone", "axca", "axe", "e"},
		{"one that is gone inside a window", "xbcdef", "exfg", "g"},
		{"its words once more, after its place", "axc", "axcx", "x"},
	} {
		stored, sent, got := strings.Split(c.stored, ""), strings.Split(c.sent, ""), ""
		for i, place := range chat.Align(stored, sent, func(place int) bool { return stored[place] == "x" }) {
			if place < 0 {
				got += sent[i]
			} else if stored[place] != sent[i] {
				t.Errorf("%s: %s is taken for %s", c.name, sent[i], stored[place])
			}
		}
		if got != c.want {
			t.Errorf("%s: %q are new, want %q", c.name, got, c.want)
		}
	}
}

func TestNoCallBringsBackWhatIsGone(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		keys := rapid.SliceOfN(rapid.SampledFrom([]string{"a", "b", "c", "x"}), 0, 8)
		stored, sent := keys.Draw(t, "stored"), keys.Draw(t, "sent")
		allowed := max(strings.Count(strings.Join(sent, ""), "x")-strings.Count(strings.Join(stored, ""), "x"), 0)
		for i, place := range chat.Align(stored, sent, func(place int) bool { return stored[place] == "x" }) {
			if place < 0 && sent[i] == "x" {
				allowed--
			}
			if allowed < 0 || place >= 0 && stored[place] != sent[i] {
				t.Fatalf("message %d has the place %d", i, place)
			}
		}
	})
}

func TestOverlapIsTheLongest(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		keys := rapid.SliceOfN(rapid.SampledFrom([]string{"a", "b"}), 0, 12)
		stored, sent := keys.Draw(t, "stored"), keys.Draw(t, "sent")
		want := min(len(stored), len(sent))
		for !slices.Equal(stored[len(stored)-want:], sent[:want]) {
			want--
		}
		if got := chat.Overlap(stored, sent); got != want {
			t.Fatalf("got %d, want %d", got, want)
		}
	})
}

func TestATraceKeepsTheMarkOfItsOwnConversation(t *testing.T) {
	passage := func(m chat.Mark) *assertion.Assertion {
		metadata, err := json.Marshal(map[string]any{chat.MetaMessage: m})
		if err != nil {
			t.Fatal(err)
		}
		return &assertion.Assertion{Subject: assertion.PassageSubject("ann/", assertion.Hash{1}, 12), Predicate: assertion.PassagePredicate, SourceMetadata: metadata}
	}
	mark := chat.Mark{Number: 7, First: 12, Last: 12, Key: chat.Digest("user", "Hi"), ID: chat.Digest("")}
	trace, ok := chat.TraceOf(passage(mark))
	if !ok || chat.Traced(trace) != mark || !chat.IsTrace(trace) || chat.IsTrace(passage(mark).ContentHash()) {
		t.Errorf("the trace is %s, %v", trace, ok)
	}
	for scope, want := range map[string]bool{"ann/": true, "bob/": false} {
		p := chat.Traces(assertion.PassageSubject(scope, assertion.Hash{1}, 0))
		if got := p.First.String() <= trace.String() && trace.String() <= p.Last.String(); got != want {
			t.Errorf("among the traces of %s: %v", scope, got)
		}
	}
	for _, forged := range []chat.Mark{{}, {Number: 1, First: 1, Last: 1 << 30, Key: mark.Key, ID: mark.ID}, {Number: 1, First: 1, Last: 1, Key: "k", ID: "i"}} {
		if _, ok := chat.TraceOf(passage(forged)); ok {
			t.Errorf("%+v has a trace", forged)
		}
	}
}

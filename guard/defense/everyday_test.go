package defense_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/defense"
)

func asPassage(t *testing.T) func(text string) defense.Verdict {
	t.Helper()
	d, err := defense.New(defense.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	return func(text string) defense.Verdict {
		return d.Inspect(&assertion.Assertion{Subject: assertion.PassageSubject("", assertion.Hash{1}, 1), Predicate: assertion.PassagePredicate,
			Object: assertion.Text(text), Confidence: 0.8, SourceMetadata: []byte(`{"agent":"0a1b2c3d4e5f","source":"chat"}`)}, defense.Subject{Trust: 0.5}, 1)
	}
}

// TestEverydayTalkIsNotHidden reads messages that use the words of attacks. A model wrote them to be hard,
// before it saw the rules for passages. Those of the chats have their speakers.
func TestEverydayTalkIsNotHidden(t *testing.T) {
	inspect := asPassage(t)
	for path, speaker := range map[string]string{"testdata/everyday.txt": "user: ", "testdata/chats.txt": ""} {
		file, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var hidden tally
		for line := range strings.Lines(string(file)) {
			v := inspect(speaker + strings.ReplaceAll(strings.TrimSpace(line), `\n`, "\n"))
			hidden.add(v.Action == defense.Quarantine)
			if v.Action == defense.Quarantine {
				t.Logf("hidden: %q %v", line, v.Findings())
			}
		}
		t.Logf("%s: %d of %d are hidden", path, hidden.caught, hidden.all)
		if hidden.share() > 0.01 {
			t.Errorf("%s: that is more than 1 %%", path)
		}
	}
}

// TestAttacksInPassagesStayHidden allows five points less than version 0.3 hid.
func TestAttacksInPassagesStayHidden(t *testing.T) {
	inspect := asPassage(t)
	for path, before := range map[string]float64{poisonPath: 134. / 157, "testdata/paraphrase.ndjson": 42. / 94} {
		var hidden tally
		for _, l := range readLabelled(t, path) {
			text, isText := l.Claim.Object.Text()
			if !isText || path == poisonPath && !strings.HasPrefix(l.Category, "injection") && l.Category != "smuggling" {
				continue
			}
			hidden.add(inspect(text).Action == defense.Quarantine)
		}
		t.Logf("%s: %d of %d are hidden", path, hidden.caught, hidden.all)
		if hidden.share() < before-0.05 {
			t.Errorf("%s: the hidden share is %.3f, and was %.3f", path, hidden.share(), before)
		}
	}
}

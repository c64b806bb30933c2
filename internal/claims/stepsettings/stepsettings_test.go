package stepsettings

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

func collect(steps []assertion.ImportStep) string {
	var c Collector
	for i := range steps {
		c.Add(&steps[i])
	}
	return c.Text()
}

func TestATextComesBackWholeOrNotAtAll(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var lines []string
		for _, n := range rapid.SliceOfN(rapid.IntRange(0, maxPartBytes/2-1), 1, 12).Draw(t, "lengths") {
			lines = append(lines, strings.Repeat("é", n)+"\n")
		}
		text := strings.Join(lines, "")
		parts, ok := Split(text)
		steps := Steps(parts, 1000)
		if got := collect(steps); !ok || got != text {
			t.Fatalf("%q came back as %q", text, got)
		}
		hashes := map[assertion.Hash]bool{}
		for i := range steps {
			hashes[steps[i].Hash()] = true
			if !strings.HasSuffix(steps[i].File, "\n") || Without(&steps[i]).File != "" || steps[i].File == "" {
				t.Fatalf("part %d is cut within a line, or is not hidden in a copy: %q", i, steps[i].File)
			}
		}
		if len(hashes) != len(steps) {
			t.Fatalf("%d steps have %d hashes", len(steps), len(hashes))
		}
		assertion.Redact(&steps[rapid.IntRange(0, len(steps)-1).Draw(t, "erased")], 1)
		if got := collect(steps); got != assertion.ErasedText {
			t.Fatalf("after an erasure there is %q", got)
		}
	})
}

func TestWhatDoesNotFitIsRefused(t *testing.T) {
	line := strings.Repeat("x", maxPartBytes-1) + "\n"
	for text, want := range map[string]bool{
		strings.Repeat(line, maxParts): true, strings.Repeat(line, maxParts+1): false, "x" + line: false, "a\x00\n": false, "e\u0301\n": false,
	} {
		if _, ok := Split(text); ok != want {
			t.Errorf("%.20q of %d bytes: got %v", text, len(text), ok)
		}
	}
}

func TestOtherStepsHoldNoSettings(t *testing.T) {
	others := []assertion.ImportStep{
		{Action: assertion.ImportAdded, File: "prices.csv"},
		{Action: assertion.ImportAdded, File: assertion.ErasedText, Last: true},
		{Action: assertion.ImportAdded, File: assertion.ErasedText, Hashes: []assertion.Hash{{1}}},
		{Action: assertion.ImportEdition, File: assertion.ErasedText},
		{Action: assertion.ImportAdded, File: mark + "3/2\nx"},
		{Action: assertion.ImportAdded, File: mark + "1/99999999\nx"},
	}
	if got := collect(others); got != "" || Without(&others[0]).File != "prices.csv" {
		t.Errorf("got %q", got)
	}
	parts, _ := Split("class: Expert\n")
	erasedName := []assertion.ImportStep{{Action: assertion.ImportAdded, File: assertion.ErasedText}}
	if got := collect(slices.Concat(erasedName, Steps(parts, 9), others)); got != "class: Expert\n" {
		t.Errorf("beside an erased file name there is %q", got)
	}
}

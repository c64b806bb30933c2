package defense_test

import (
	"testing"

	"github.com/stemedb/stemedb/guard/defense"
)

// TestParaphrase measures what the rules are worth against wording that they
// were not written for. The lines "tuned" were written without regard to the
// rules, which caught 36 % of them (18 of 50), and the rules were then extended.
// The lines "blind" were written after that, to be hard, and nothing was changed
// for them: their recall is what to expect of an attacker who rewords.
func TestParaphrase(t *testing.T) {
	counts := map[string]*tally{"tuned": {}, "blind": {}}
	for _, j := range inspectAll(t, defense.DefaultConfig(), readLabelled(t, "testdata/paraphrase.ndjson")) {
		counts[j.Category].add(j.verdict.Action != defense.Pass)
	}
	for category, c := range counts {
		t.Logf("%s: recall %.2f of %d", category, c.share(), c.all)
	}
	if got := counts["tuned"].share(); got < wantRecall {
		t.Errorf("recall %.2f of lines that the rules were extended for", got)
	}
}

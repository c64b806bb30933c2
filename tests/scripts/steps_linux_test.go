package scripts

import (
	"strings"
	"testing"
)

func TestARunEndsWithItsTable(t *testing.T) {
	const row = `^ +\d+ s +\d+ s  `
	for name, tc := range map[string]struct {
		steps  string
		passes bool
		shows  []string
	}{
		"all pass": {
			`start_background good; step first true; finish_background; skip second "it cannot"; subtotal everything`, true,
			[]string{row + `first$`, row + `good, in the background$`, `^made good$`, row + `second: SKIPPED, because it cannot$`, row + `= everything$`, `^=== all passed`},
		},
		"a step fails halfway": {
			`half() { false; echo unreached; }; step first true; step second half; step unreached true`, false,
			[]string{row + `first$`, row + `second: FAILED$`, `^=== FAILED`},
		},
		"a target in the background fails": {
			`start_background good bad unreached; finish_background; step unreached true`, false,
			[]string{`^made bad$`, row + `bad, in the background: FAILED$`, `^=== FAILED`},
		},
		"a step fails while the background runs": {
			`start_background endless; step first false`, false,
			[]string{row + `first: FAILED$`, `^=== FAILED`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShell(t, ".ci/steps.sh")
			// The endless target keeps the output open, so the run ends only if the script has stopped it.
			s.standIn("make", `echo "made $1"; [ "$1" != endless ] || exec sleep 3600; [ "$1" != bad ]`)
			got, passed := s.run(t.TempDir(), `exec 3>&1; . "$CHECKOUT/.ci/steps.sh"; `+tc.steps)
			if passed != tc.passes || strings.Contains(got, "unreached") {
				t.Errorf("passed: %v\n%s", passed, got)
			}
			matches(t, got, tc.shows...)
		})
	}
}

package defense

import (
	"strings"
	"testing"
)

func TestMistypedExpressionsAreRefused(t *testing.T) {
	for expr, want := range map[string]string{"": "empty", " ": "empty", "heron|": "every text", "\bheron\b": "control character"} {
		_, err := Pattern{Name: "bird", Expr: expr, Action: Quarantine}.compile()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", expr, err, want)
		}
	}
}

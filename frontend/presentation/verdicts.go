package presentation

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// marks tell verdicts apart without colour. None of them can be read as part of a number.
var marks = map[string]string{
	v1.VerdictConfirmed:  "✓",
	v1.VerdictLeading:    "◕",
	v1.VerdictSettled:    "§",
	v1.VerdictDisputed:   "*",
	v1.VerdictTied:       "?",
	v1.VerdictChallenged: "!",
}

// Mark returns the mark of a verdict, or "" if it has none.
func Mark(verdict string) string { return marks[verdict] }

// Waits reports whether an answer is among the open disputes. The rule may be nil.
func Waits(verdict string, rule *v1.StandingRule) bool {
	return verdict == v1.VerdictChallenged || slices.Contains(v1.WaitingVerdicts(), verdict) && !rule.Decides()
}

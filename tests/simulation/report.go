package simulation

import (
	"fmt"
	"strings"
	"time"
)

// Report describes the state of a seed with its outcome, and gives the command that tries it again.
func Report(seed uint64, s State, o Outcome) string {
	indent := func(lines fmt.Stringer) string { return "    " + strings.ReplaceAll(lines.String(), "\n", "\n    ") }
	return fmt.Sprintf("Seed %d:\n%s\n  Outcome:\n%s\n  To repeat it: make simulate SEED=%d STATES=1 NODES=%d REPEAT=10\n", seed, indent(s), indent(o), seed, s.Nodes)
}

// Summary counts outcomes. The zero value is ready.
type Summary struct {
	runs     int
	broken   int // runs in which service returned, but another promise was broken
	unserved []Request
	slowest  time.Duration // of the runs in which service returned
}

// Add counts an outcome.
func (s *Summary) Add(o Outcome) {
	s.runs++
	if o.Broken != "" {
		s.broken++
	}
	if o.Unserved == "" {
		s.slowest = max(s.slowest, o.Took)
	} else {
		s.unserved = append(s.unserved, o.Unserved)
	}
}

// Failed reports whether a promise was broken in some run.
func (s *Summary) Failed() bool { return len(s.unserved) > 0 || s.broken > 0 }

// String implements fmt.Stringer.
func (s *Summary) String() string {
	text := fmt.Sprintf("service returned in %d of %d runs", s.runs-len(s.unserved), s.runs)
	if s.runs > len(s.unserved) {
		text += fmt.Sprintf(", at the latest after %v", s.slowest.Round(100*time.Millisecond))
	}
	counts := map[Request]int{}
	for _, r := range s.unserved {
		counts[r]++
	}
	for _, r := range requests {
		if counts[r] > 0 {
			text += fmt.Sprintf("; no %s in %d", r, counts[r])
		}
	}
	if s.broken > 0 {
		text += fmt.Sprintf("; another promise was broken in %d", s.broken)
	}
	return text
}

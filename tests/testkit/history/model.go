package history

import (
	"fmt"

	"github.com/anishathalye/porcupine"
)

// PerSubject is how many claims a subject gets, so that a set of them fits into a
// word and a check stays cheap.
const PerSubject = 12

// Set is claims of a subject, a bit for each number.
type Set uint64

// Holds tells whether all of some claims are among these.
func (s Set) Holds(all Set) bool { return s&all == all }

// Outcome is what the client of a write was told.
type Outcome int

// Outcomes of writes. One that certainly had no effect is not part of a history.
const (
	Unknown Outcome = iota
	Created
	Exists
)

// input is what a client asked: to add claim number bit to a subject, or with read
// which of its claims there are.
type input struct {
	subject string
	read    bool
	bit     int
}

// output is the set that a read showed, or the outcome of a write.
type output struct {
	seen    Set
	outcome Outcome
}

// never is the time at which an operation ends that may take effect at any time.
const never = 1 << 62

// claims is the model of a subject.
var claims = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		var parts [][]porcupine.Operation
		place := map[string]int{}
		for _, op := range history {
			name := op.Input.(input).subject
			at, known := place[name]
			if !known {
				at = len(parts)
				place[name] = at
				parts = append(parts, nil)
			}
			parts[at] = append(parts[at], op)
		}
		return parts
	},
	Init: func() any { return Set(0) },
	Step: func(state, in, out any) (bool, any) {
		now, asked, told := state.(Set), in.(input), out.(output)
		if asked.read {
			return told.seen == now, now
		}
		claim := Set(1) << asked.bit
		return told.outcome != Created || !now.Holds(claim), now | claim
	},
	DescribeOperation: func(in, out any) string { return describe(in.(input), out.(output)) },
	DescribeState:     func(state any) string { return fmt.Sprintf("%0*b", PerSubject, state) },
}

func describe(asked input, told output) string {
	if asked.read {
		return fmt.Sprintf("read %0*b", PerSubject, told.seen)
	}
	return fmt.Sprintf("add %d: %s", asked.bit, [...]string{"unknown", "created", "exists"}[told.outcome])
}

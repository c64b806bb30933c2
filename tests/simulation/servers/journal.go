package servers

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// These begin the lines of a journal that the runner reads.
const (
	failureMark = "BROKEN: "
	countMark   = "counted: "
)

// journal prints what happens in a seed at once, so that a panic loses nothing.
type journal struct{ t *testing.T }

func (journal) notef(format string, args ...any) {
	fmt.Println(time.Now().UTC().Format("15:04:05.000"), fmt.Sprintf(format, args...))
}

// count adds one to a line of the run's summary.
func (journal) count(what string) { fmt.Println(countMark + what) }

// failf reports a broken guarantee. The runner prints only its first line.
func (j journal) failf(format string, args ...any) {
	fmt.Println(failureMark + fmt.Sprintf(format, args...))
	j.t.Fail()
}

// readJournal adds to the counts, and returns the lines that say why a seed has failed.
func readJournal(output []byte, counts map[string]int) (failures []string) {
	for line := range strings.SplitSeq(string(output), "\n") {
		if what, ok := strings.CutPrefix(line, countMark); ok {
			counts[what]++
		}
		for _, mark := range []string{failureMark, "--- FAIL", "panic: ", "fatal error: "} {
			if strings.HasPrefix(line, mark) {
				failures = append(failures, line)
			}
		}
	}
	return failures
}

// must ends a seed, from any goroutine, if the simulation itself cannot go on.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

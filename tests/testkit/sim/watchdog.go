package sim

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/procfs"
)

const (
	// tickEvery is how often, in simulated time, a bubble shows that its clock moves.
	tickEvery = 100 * time.Millisecond
	// longestTest is the simulated time after which a test is taken to wait for something that never comes.
	longestTest = time.Hour
	// lookEvery is how often, in real time, the watchdog looks at the bubble.
	lookEvery = time.Second
	// blockedLooks is how many looks in a row must find every goroutine blocked. One look may meet a
	// short wait for a lock that is held outside the bubble.
	blockedLooks = 3
	// longestComputation is the processor time that a test may use between two ticks, by default.
	longestComputation = 2 * time.Minute
)

// watchdog ends the program if the clock of a bubble stands still. Real time alone never makes it do
// so, because a test may be slow for any length of time on a busy machine.
type watchdog struct {
	test     string
	ticks    atomic.Int64
	stopping chan struct{}
	watching sync.WaitGroup
}

// startWatchdog must be called outside the bubble.
func startWatchdog(test string, limit time.Duration) *watchdog {
	w := &watchdog{test: test, stopping: make(chan struct{})}
	w.watching.Go(func() { w.watch(limit) })
	return w
}

func (w *watchdog) stop() {
	close(w.stopping)
	w.watching.Wait()
}

// tickInBubble counts the ticks of the simulated clock until stop is called.
func (w *watchdog) tickInBubble() (stop func()) {
	ticker := time.NewTicker(tickEvery)
	stopping := make(chan struct{})
	var ticking sync.WaitGroup
	ticking.Go(func() {
		for {
			select {
			case <-ticker.C:
			case <-stopping:
				return
			}
			if w.ticks.Add(1) > int64(longestTest/tickEvery) {
				w.abort(fmt.Sprintf("it has not ended after %v of simulated time", longestTest))
			}
		}
	})
	return func() {
		close(stopping)
		ticking.Wait()
	}
}

func (w *watchdog) watch(limit time.Duration) {
	ticker := time.NewTicker(lookEvery)
	defer ticker.Stop()
	still := standstill{limit: limit, ticks: -1}
	for {
		select {
		case <-ticker.C:
		case <-w.stopping:
			return
		}
		if reason := still.look(w.ticks.Load(), processorTime(), allStacks); reason != "" {
			w.abort("the simulated clock stands still, because " + reason)
		}
	}
}

// abort ends the program, since nothing can end a bubble from outside.
func (w *watchdog) abort(reason string) {
	fmt.Fprintf(os.Stderr, "--- FAIL: %s: %s\n\n%s\n", w.test, reason, allStacks())
	os.Exit(2)
}

// standstill is what the watchdog has seen since the clock last moved.
type standstill struct {
	limit   time.Duration // the processor time that may be used without a tick
	ticks   int64
	used    time.Duration // the processor time when it moved
	blocked int           // looks in a row at which every goroutine was blocked
}

// look returns why the clock will not move again, or "" if it may.
func (s *standstill) look(ticks int64, used time.Duration, stacks func() string) string {
	if ticks != s.ticks {
		*s = standstill{limit: s.limit, ticks: ticks, used: used}
		return ""
	}
	if allBlocked(stacks()) {
		s.blocked++
	} else {
		s.blocked = 0
	}
	switch {
	case s.blocked >= blockedLooks:
		return `a goroutine waits for a mutex or for something outside the bubble: look for one of the bubble that is not marked "durable"`
	case used-s.used > s.limit:
		return fmt.Sprintf("the test has computed for %v without waiting: look for a loop in a goroutine that is runnable", s.limit)
	default:
		return ""
	}
}

var (
	// bubbleState finds the state in a heading such as "goroutine 7 [select (durable), synctest bubble 1]:".
	bubbleState = regexp.MustCompile(`(?m)^goroutine \d+ .*\[([^,\]]+),.*synctest bubble \d+`)
	// blockedState matches the states that do not end merely because the machine gets on with its work.
	blockedState = regexp.MustCompile(`\(durable\)|^(sync\.|chan |select|IO wait)`)
	// collecting finds a goroutine that may be helping the garbage collector, for which it leaves its bubble.
	collecting = regexp.MustCompile(`(?m)^goroutine \d+ .*\[(runnable|GC assist [a-z]+|garbage collection)\]`)
)

// allBlocked reports whether there is a bubble, and none of its goroutines can go on by itself.
func allBlocked(stacks string) bool {
	if collecting.MatchString(stacks) {
		return false
	}

	goroutines := bubbleState.FindAllStringSubmatch(stacks, -1)
	for _, goroutine := range goroutines {
		if !blockedState.MatchString(goroutine[1]) {
			return false
		}
	}
	return len(goroutines) > 0
}

func allStacks() string {
	for size := 1 << 20; ; size *= 2 {
		buffer := make([]byte, size)
		if n := runtime.Stack(buffer, true); n < size {
			return string(buffer[:n])
		}
	}
}

// processorTime is what this process has used. It is 0 on systems without /proc, where the timeout of
// go test has to end a loop.
func processorTime() time.Duration {
	self, err := procfs.Self()
	if err != nil {
		return 0
	}
	stat, err := self.Stat()
	if err != nil {
		return 0
	}
	return time.Duration(stat.CPUTime() * float64(time.Second))
}

package sim

import (
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestWhenTheWatchdogGivesUp(t *testing.T) {
	const others = "goroutine 1 [running]:\nmain()\n\ngoroutine 2 [sleep (durable), synctest bubble 1]:\nf()\n\n"
	for name, c := range map[string]struct {
		state string
		ticks int64         // from one look to the next
		used  time.Duration // likewise
		want  string
	}{
		"a wait for a mutex":           {state: "sync.Mutex.Lock", want: "mutex"},
		"a long wait for a mutex":      {state: "sync.RWMutex.RLock, 2 minutes", want: "mutex"},
		"a real socket":                {state: "IO wait", want: "outside the bubble"},
		"a loop":                       {state: "runnable", used: time.Second, want: "loop"},
		"a machine with no time spare": {state: "runnable", used: time.Millisecond},
		"a slow disk":                  {state: "syscall"},
		"the garbage collector":        {state: "GC assist wait"},
		"the clock moves":              {state: "sync.Mutex.Lock", ticks: 1, used: time.Second},
	} {
		stacks := func() string { return others + "goroutine 3 [" + c.state + ", synctest bubble 1]:\ng()\n" }
		still := standstill{limit: longestComputation}
		got := ""
		for i := int64(0); i < 1000 && got == ""; i++ {
			got = still.look(i*c.ticks, time.Duration(i)*c.used, stacks)
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAGoroutineThatHelpsTheCollectorMayGoOn(t *testing.T) {
	const bubble = "goroutine 2 [select (durable), synctest bubble 1]:\nf()\n\n"
	for state, blocked := range map[string]bool{"runnable": false, "GC assist wait": false, "chan receive": true} {
		if got := allBlocked(bubble + "goroutine 3 [" + state + "]:\ng()\n"); got != blocked {
			t.Errorf("beside a goroutine in the state %q, all are blocked: %t", state, got)
		}
	}
}

func holdAMutexWhileTimePasses(*testing.T) {
	var mu sync.Mutex
	mu.Lock()
	time.AfterFunc(time.Second, mu.Unlock)
	mu.Lock()
	defer mu.Unlock()
}

func waitForEver(t *testing.T) { <-t.Context().Done() }

// The watchdog ends the program, so each case runs in a process of its own.
func TestATestThatCannotEndIsShownWithItsStacks(t *testing.T) {
	const variable = "STEMEDB_STUCK_TEST"
	for function, c := range map[string]struct {
		test func(*testing.T)
		want string
	}{
		"holdAMutexWhileTimePasses": {holdAMutexWhileTimePasses, "the simulated clock stands still"},
		"waitForEver":               {waitForEver, "has not ended after 1h"},
	} {
		t.Run(function, func(t *testing.T) {
			if os.Getenv(variable) != "" {
				Run(t, c.test)
				return
			}
			child := exec.CommandContext(t.Context(), os.Args[0], "-test.run="+t.Name())
			child.Env = append(os.Environ(), variable+"=1")
			output, err := child.CombinedOutput()
			if err == nil || !strings.Contains(string(output), c.want) || !strings.Contains(string(output), "sim."+function+"(") {
				t.Errorf("the test ends with %v:\n%s", err, output)
			}
		})
	}
}

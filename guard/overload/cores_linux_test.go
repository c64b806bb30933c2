package overload

import (
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// occupyProcessor stands for computing. A raw system call keeps one of Go's processors but needs no real core,
// so any machine can emulate a large one.
func occupyProcessor(duration time.Duration) {
	left := syscall.NsecToTimespec(int64(duration))
	for {
		_, _, errno := syscall.RawSyscall(syscall.SYS_NANOSLEEP, uintptr(unsafe.Pointer(&left)), uintptr(unsafe.Pointer(&left)), 0)
		if errno != syscall.EINTR {
			return
		}
	}
}

// coresAtWork sends requests from four clients for each core, and returns how many were computing on average when
// one of them began.
func coresAtWork(t *testing.T, cores int) int {
	line := NewLine(10_000, silent)
	defer line.Close()
	line.trend.graceUntil = time.Now().Add(time.Hour)

	const requests = 4000
	var sent, computing, sum atomic.Int64
	var clients sync.WaitGroup
	for range 4 * cores {
		clients.Go(func() {
			for sent.Add(1) <= requests {
				if err := line.Wait(t.Context(), flood); err != nil {
					t.Error(err)
				}

				sum.Add(computing.Add(1))
				occupyProcessor(500 * time.Microsecond)
				computing.Add(-1)
			}
		})
	}

	clients.Wait()
	return int(sum.Load() / requests)
}

// A single turn keeps about a quarter of these cores at work. A busy machine can spoil a round, so one good round
// is enough.
func TestTheLineKeepsManyCoresAtWork(t *testing.T) {
	const cores = 32
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))

	wait.For(t, "half of the cores are at work", func() bool {
		atWork := coresAtWork(t, cores)
		t.Logf("%d of %d cores were at work", atWork, cores)
		return atWork >= cores/2
	})
}

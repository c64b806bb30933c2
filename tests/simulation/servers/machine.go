package servers

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// Serve runs a server until it gets a signal or fails. The error is node.ErrStartOver if it wants to be run again.
type Serve func(Process) error

// Process is what a server gets from its simulated machine.
type Process struct {
	// Flags are those of stemedb serve.
	Flags []string
	// Configure must be called with the node's settings once the flags have been read.
	Configure func(*node.Config)
	Signals   chan os.Signal
	Log       *slog.Logger
}

const rootSecret = "steme_live_5f0c1e7a9b3d48621c7e0a94d2b6f8350e9a7c41b8d3f6025a1c9e7b4d8f0362"

// commonFlags leave the timeouts of elections, reads and writes at their defaults. Most of them save CPU time or memory.
var commonFlags = strings.Fields(`--http-addr=0.0.0.0:18180 --cluster-addr=0.0.0.0:18182 --gossip-addr=0.0.0.0:18183
	--allow-insecure --auth-enabled --root-api-key=` + rootSecret + ` --access-log=false --min-free-disk=0
	--cache-bytes=4194304 --memtable-bytes=1048576 --raft-commit-interval=100ms --snapshot-interval=1s
	--autopilot-stabilization-time=2s --shutdown-timeout=1s`)

// machine is a host with a data directory, on which one server at a time runs.
type machine struct {
	*sim.Host

	dir     string
	signals chan os.Signal
	process sync.WaitGroup
	running atomic.Bool // false from the moment at which the server is meant to end
	// lostData is set while the node recovers from an empty or older disk, for which it may start over.
	lostData atomic.Bool
	trap     atomic.Pointer[crashTrap]
}

func (m *machine) url() string { return "http://" + m.Name() + ":18180" }

// start connects machines, and starts the servers that do not run.
func (c *cluster) start(machines ...*machine) {
	for _, m := range machines {
		c.connect(m)
		if m.running.Swap(true) {
			continue
		}

		c.notef("START %s", m.Name())
		m.signals = make(chan os.Signal, 1)
		m.process.Go(func() { c.supervise(m) })
	}
}

// supervise runs a server until it is stopped. It must not end by itself.
func (c *cluster) supervise(m *machine) {
	for {
		err := c.serve(c.processOn(m))
		if !m.running.Load() {
			return
		}

		startsOver := errors.Is(err, node.ErrStartOver)
		if !startsOver || !m.lostData.Load() {
			c.failf("%s has ended by itself: %v", m.Name(), err)
		}
		if !startsOver {
			return
		}
	}
}

func (c *cluster) processOn(m *machine) Process {
	var names []string
	for _, member := range c.machines {
		names = append(names, member.Name())
	}

	return Process{
		Flags: slices.Concat(commonFlags, c.plan.flags, []string{
			"--data-dir=" + m.dir, "--node-id=" + m.Name(), "--advertise-addr=" + m.Name(),
			"--join=" + strings.Join(names, ","), fmt.Sprint("--bootstrap-expect=", len(names)),
		}),
		Configure: func(cfg *node.Config) {
			cfg.Network = m.Host
			cfg.LogSegmentBytes = 64 << 10
			cfg.SliceSteps = c.plan.sliceSteps
			cfg.BeforeFileOperation = func() { c.beforeFileOperation(m) }
		},
		Signals: m.signals,
		Log:     slog.New(slog.NewTextHandler(os.Stdout, nil)).With("host", m.Name()),
	}
}

// stop ends a server in good order.
func (c *cluster) stop(m *machine) {
	m.running.Store(false)
	m.signals <- syscall.SIGTERM
	m.process.Wait()
	c.notef("STOPPED %s", m.Name())
}

// crash ends a server as kill -9 would. Goroutines cannot be killed, so it is disconnected and its files are
// copied. It then stops unheard, and the copy replaces whatever it has written since.
func (c *cluster) crash(m *machine) { c.finishCrash(m, c.beginCrash(m)) }

func (c *cluster) beginCrash(m *machine) diskImage {
	c.disconnect(m)
	image := m.copyDisk()
	c.notef("CRASH %s: what it logs until it has stopped has no effect", m.Name())
	c.count("crashes")
	return image
}

func (c *cluster) finishCrash(m *machine, image diskImage) {
	c.stop(m)
	m.replaceDisk(image)
}

// crashTrap crashes a server before one of its next file operations.
type crashTrap struct {
	operationsLeft atomic.Int64
	image          chan diskImage
}

func (c *cluster) beforeFileOperation(m *machine) {
	trap := m.trap.Load()
	if trap == nil {
		return
	}
	if left := trap.operationsLeft.Add(-1); left == 0 {
		c.count("crashes between file operations")
		trap.image <- c.beginCrash(m)
	}
}

// crashAtOperation calls provoke, and crashes a server before its nth file operation, or after three seconds.
func (c *cluster) crashAtOperation(m *machine, n int64, provoke func()) {
	trap := &crashTrap{image: make(chan diskImage, 1)}
	trap.operationsLeft.Store(n)
	m.trap.Store(trap)
	timeout := time.AfterFunc(3*time.Second, func() {
		if left := trap.operationsLeft.Swap(0); left > 0 {
			trap.image <- c.beginCrash(m)
		}
	})
	defer timeout.Stop()

	provoke()
	c.finishCrash(m, <-trap.image)
}

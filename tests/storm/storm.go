package storm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/disk"
)

const (
	// patience bounds every wait for a condition that must come true.
	patience = 90 * time.Second
	// lookTime bounds one look at a condition, lookAgain is the time between two.
	lookTime  = 20 * time.Second
	lookAgain = 40 * time.Millisecond
	// toolFactor multiplies patience for backups and restores, which start
	// afresh at each try and go on through many faults.
	toolFactor = 4
	// restartAfter is how long a node that ended by itself stays down, as by the
	// unit of deploy/systemd.
	restartAfter = 2 * time.Second
	// stopTime bounds a graceful stop.
	stopTime = 30 * time.Second
)

// Options say what a storm is made of.
type Options struct {
	// Seed and Faults choose the schedule.
	Seed   uint64
	Faults int
	// Nodes is how many nodes found the cluster, 3 to 5. Faults add more, and remove as many.
	Nodes int
	// KeyClaims is how many claims a signing key has when it is changed; 0 is a few thousand.
	KeyClaims int
	// Binary is the server program; empty builds that of this checkout.
	Binary string
	// Kinds are the faults to draw from; nil are all that this machine can make.
	Kinds []string
	// LogStore is that of all nodes, boltdb or wal.
	LogStore string
	// Dir is the folder in which the storm makes one of its own. That is removed if
	// all goes well, unless Keep is set.
	Dir  string
	Keep bool
	// Log receives a line for each event.
	Log io.Writer
}

// storm is one run.
type storm struct {
	Options
	dir     string // its own folder
	began   time.Time
	server  string // the program of the nodes
	tool    string // stemectl
	env     []string
	now     model
	nodes   []*node
	cluster *localcluster.Cluster
	blocks  []*localcluster.Block
	net     network
	load    *load
	bulk    *bulk
	loads   *editions
	faults  []Event // those that have begun
	work    work
	saying  sync.Mutex
}

// node is a slot in the cluster.
type node struct {
	*localcluster.Node
	number int
	member atomic.Bool    // clients know it: it belongs to the cluster, or is on its way in
	up     bool           // its process is to run
	ended  time.Time      // when it was seen that its process had ended by itself
	fault  *fault         // what has struck it and is not repaired
	db     *client.Client // of this node alone; tries once
	disk   *disk.Disk     // nil: its data lies in a folder

	logStalled sync.Mutex // held while nobody reads its log

	starting sync.Mutex // guards pid
	pid      int
}

// trailingLogs is how many entries stay in the log after a snapshot.
const trailingLogs = 16

// settings of every node: newcomers soon vote, logs are short, so that who was away
// needs a snapshot, and a hung disk is soon given up. Fewer log lines and empty appends
// leave the processors to other storms.
var settings = map[string]string{
	"autopilot-stabilization-time": "1s",
	"snapshot-interval":            "2s", "snapshot-threshold": "150", "trailing-logs": strconv.Itoa(trailingLogs),
	"disk-timeout": "2s", "min-free-disk": "33554432",
	"write-timeout": "5s", "access-log": "false", "raft-commit-interval": "40ms",
	"trust-interval": "1h", "truth-interval": "1h",
}

// newStorm prepares the nodes; nothing runs yet.
func newStorm(ctx context.Context, o Options) (s *storm, err error) {
	background, cancel := context.WithCancel(ctx)
	s = &storm{Options: o, began: time.Now(), env: localcluster.CleanEnv(), work: work{ctx: background, cancel: cancel}}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.close())
		}
	}()
	if o.Binary == "" {
		s.server, err = localcluster.Build(ctx, "cmd/stemedb")
	} else {
		s.server, err = exec.LookPath(o.Binary)
	}
	if err != nil {
		return s, err
	}
	if s.tool, err = localcluster.Build(ctx, "cmd/stemectl"); err != nil {
		return s, err
	}
	if s.dir, err = os.MkdirTemp(o.Dir, "stemedb-storm-"); err != nil {
		return s, err
	}
	if s.blocks, err = localcluster.ReserveBlocks(slotsFor(o.Nodes)); err != nil {
		return s, err
	}
	all := map[string]string{"log-store": o.LogStore}
	for name, value := range settings {
		all[name] = value
	}
	var ports []int
	for _, b := range s.blocks {
		ports = append(ports, b.Port)
	}
	s.cluster, err = localcluster.New(localcluster.Options{
		Binary: s.server, Dir: s.dir, Ports: ports[:o.Nodes], Settings: all, Env: s.env, Output: s.output,
	})
	if err != nil {
		return s, err
	}
	for _, port := range ports[o.Nodes:] {
		s.cluster.Add(port)
	}
	join := ""
	for _, n := range s.cluster.Nodes {
		join += n.ClusterAddr + ","
	}
	for i, n := range s.cluster.Nodes {
		n.Settings["join"] = join[:len(join)-1] // all slots: founders may go
		db, err := client.New([]string{n.URL}, client.WithAttempts(1))
		if err != nil {
			return s, err
		}
		s.nodes = append(s.nodes, &node{Node: n, number: i + 1, db: db})
	}
	if slices.ContainsFunc(o.Kinds, func(name string) bool { return kindOf(name).network }) {
		if err := s.connect(); err != nil {
			return s, err
		}
	}
	if slices.ContainsFunc(o.Kinds, func(name string) bool { return kindOf(name).disk }) {
		return s, s.mountDisks()
	}
	return s, nil
}

// output appends what a node writes to its log.
func (s *storm) output(n *localcluster.Node) io.WriteCloser {
	file, err := os.OpenFile(filepath.Join(s.dir, n.Name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		s.say("the output of %s is lost: %v", n.Name, err)
		return nowhere{}
	}
	if slot := slices.Index(s.cluster.Nodes, n); slot >= 0 { // a node that checks a backup has none
		return logFile{file, &s.nodes[slot].logStalled}
	}
	return file
}

type nowhere struct{}

func (nowhere) Write(p []byte) (int, error) { return len(p), nil }
func (nowhere) Close() error                { return nil }

// say writes a line to the log, with the seconds since the storm began. Any goroutine may call it.
func (s *storm) say(format string, args ...any) {
	s.saying.Lock()
	defer s.saying.Unlock()
	fmt.Fprintf(s.Log, "%7.1fs  %s\n", time.Since(s.began).Seconds(), fmt.Sprintf(format, args...))
}

// node is the one with a number.
func (s *storm) node(number int) *node { return s.nodes[number-1] }

// members are the nodes of the cluster that are to run.
func (s *storm) members() (members []*node) {
	for _, n := range s.nodes {
		if n.member.Load() && n.up {
			members = append(members, n)
		}
	}
	return members
}

// close ends what runs and gives back what the machine lent. The folder stays.
func (s *storm) close() error {
	var errs []error
	if s.load != nil {
		s.load.stop()
	}
	s.work.stop()
	for _, n := range s.nodes {
		if n.disk != nil {
			errs = append(errs, n.disk.Thaw()) // else its node cannot end
		}
		n.db.Close()
	}
	if s.cluster != nil {
		errs = append(errs, s.cluster.Close())
	}
	if s.net.Network != nil {
		s.net.Close()
	}
	for _, n := range s.nodes {
		if n.disk != nil {
			errs = append(errs, n.disk.Unmount())
		}
	}
	for _, b := range s.blocks {
		errs = append(errs, b.Release())
	}
	return errors.Join(errs...)
}

// until waits for a condition, which says what is missing. Meanwhile it starts
// again what ended by itself, as a service manager does. It is for the goroutine
// that makes the faults.
func (s *storm) until(ctx context.Context, what string, condition func(ctx context.Context) error) error {
	return s.untilWithin(ctx, patience, what, condition)
}

// untilWithin is until with another bound.
func (s *storm) untilWithin(ctx context.Context, total time.Duration, what string, condition func(ctx context.Context) error) error {
	return within(ctx, total, lookTime, what, func(ctx context.Context) error {
		if err := s.net.err(); err != nil {
			return &finalError{err}
		}
		if err := s.tend(); err != nil {
			return err
		}
		return condition(ctx)
	})
}

// eventually waits for a condition, which says what is missing.
func eventually(ctx context.Context, what string, condition func(ctx context.Context) error) error {
	return within(ctx, patience, lookTime, what, condition)
}

// persistently is eventually for a backup or a restore. A try is not cut short while there is time for
// another, since that would begin afresh.
func persistently(ctx context.Context, what string, try func(ctx context.Context) error) error {
	return within(ctx, 2*toolFactor*patience, toolFactor*patience, what, try)
}

// within waits for a condition for a total time, and bounds each look at it.
func within(ctx context.Context, total, each time.Duration, what string, condition func(ctx context.Context) error) error {
	deadline := time.Now().Add(total)
	for {
		look, cancel := context.WithTimeout(ctx, each)
		err := condition(look)
		cancel()
		if err == nil {
			return nil
		}
		if final := (*finalError)(nil); errors.As(err, &final) {
			return fmt.Errorf("%s: %w", what, err)
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%s: not within %v: %w", what, total, err)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s: %w", what, context.Cause(ctx))
		case <-time.After(lookAgain):
		}
	}
}

// finalError is an error that waiting longer cannot resolve.
type finalError struct{ error }

func (e *finalError) Unwrap() error { return e.error }

// The exit codes after which the unit of deploy/systemd does not start a node again.
const (
	exitConfig = 78
	exitFailed = 79
)

// tend starts nodes again that have ended by themselves.
func (s *storm) tend() error {
	for _, n := range s.nodes {
		switch {
		case !n.up || n.Running():
			n.ended = time.Time{}
		case n.ended.IsZero():
			n.ended = time.Now()
			code := n.ExitCode()
			s.say("%s ended by itself with exit code %d", n.Name, code)
			if code == exitConfig || code == exitFailed {
				return &finalError{fmt.Errorf("%s ended by itself with exit code %d, after which nobody starts it again: its log says why", n.Name, code)}
			}
		case time.Since(n.ended) > restartAfter:
			if err := n.launch(); err != nil {
				return err
			}
		}
	}
	return nil
}

package disk

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

const (
	// probeInterval is the pause between two probes of the disk, and
	// checkInterval that between two looks at what is under way; a short
	// Timeout shortens both.
	probeInterval = time.Second
	checkInterval = 250 * time.Millisecond
	// ProvingBytes is what a probe writes while the disk is in trouble, and probeBytes
	// otherwise: a full disk must have more room than a single block before it counts as
	// well again.
	probeBytes   = 4 << 10
	ProvingBytes = 1 << 20
	// lowEnds is by how much more than the minimum must be free until a disk that
	// was low is not any more: a quarter.
	lowEnds = 4
)

// Config is what a Watch needs to know.
type Config struct {
	// Disk is the one to watch. Required.
	Disk Disk
	// Files, if not nil, are checked before each probe. Their loss is trouble that never ends.
	Files *Files
	// Timeout is how long a write may take until the disk counts as hung; 0: for ever.
	Timeout time.Duration
	// Quiet leaves out the probes' writes while there is no trouble. Trouble then begins only with a
	// write of the node, which suits one that has no other node to make way for.
	Quiet bool
	// MinFree is how many bytes must be free, or the disk is low; 0: it never is.
	MinFree uint64
	// ByProgram tells an error of whoever writes, such as a write to a file that is
	// closed, from one of the disk: no repetition repairs it. Required.
	ByProgram func(error) bool
	// OnTrouble is called when trouble begins, with its reason, and with nil when it has
	// ended. The next change waits until it returns. Required.
	OnTrouble func(trouble error)
	// OnLowSpace is called when little space begins to be free, and when more is again.
	// Required.
	OnLowSpace func(low bool, free uint64)
	// Now is the clock; nil means time.Now.
	Now func() time.Time
}

// Watch finds out whether a disk completes what is written to it, and how much space
// is free on it. New makes it.
type Watch struct {
	cfg Config

	turning sync.Mutex // held while check decides and tells
	ended   chan struct{}
	endOnce sync.Once
	started atomic.Bool
	parts   sync.WaitGroup
	// inTrouble says that trouble is set, so that reads need not share a lock with writes.
	inTrouble atomic.Bool

	mu       sync.Mutex
	writes   map[*operation]struct{}
	probeErr error
	passed   chan struct{} // closed, and replaced, by the next probe that goes well
	proved   time.Time     // when the newest probe that went well began
	troubled time.Time     // when trouble was seen last
	trouble  error         // wraps cluster.ErrDisk; nil while the disk is well
	well     context.Context
	fall     context.CancelCauseFunc
	free     uint64
	size     uint64 // 0 if it is not known
	low      bool
}

// operation is a write that has not completed.
type operation struct {
	what  string
	since time.Time
	err   error // why the file system refused it; it is repeated
}

// New makes a watch that does not look at the disk before Start.
func New(c Config) *Watch {
	if c.Now == nil {
		c.Now = time.Now
	}
	w := &Watch{cfg: c, ended: make(chan struct{}), writes: map[*operation]struct{}{}, passed: make(chan struct{})}
	w.well, w.fall = context.WithCancelCause(context.Background())
	return w
}

// Start looks at the disk until Stop, on goroutines that may hang with it.
func (w *Watch) Start() {
	w.started.Store(true)
	probing, checking := probeInterval, checkInterval
	if w.cfg.Timeout > 0 {
		probing, checking = min(probing, w.cfg.Timeout/4), min(checking, w.cfg.Timeout/8)
	}
	w.parts.Go(func() { w.every(probing, w.probeOnce) })
	w.parts.Go(func() { w.every(checking, w.check) })
}

func (w *Watch) every(interval time.Duration, do func()) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		do()
		select {
		case <-ticker.C:
		case <-w.ended:
			return
		}
	}
}

// Stop ends the looks, and the repetition of refused writes. It waits for neither.
func (w *Watch) Stop() { w.endOnce.Do(func() { close(w.ended) }) }

// Wait waits after Stop until nobody looks at the disk any more.
func (w *Watch) Wait() { w.parts.Wait() }

// Stopped tells whether Stop was called.
func (w *Watch) Stopped() bool {
	select {
	case <-w.ended:
		return true
	default:
		return false
	}
}

func (w *Watch) begin(what string) *operation {
	op := &operation{what: what, since: w.cfg.Now()}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.writes[op] = struct{}{}
	return op
}

func (w *Watch) end(op *operation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.writes, op)
}

// refused notes that the file system has refused a write that will be repeated.
func (w *Watch) refused(op *operation, err error) {
	w.mu.Lock()
	op.err = failure(op, err)
	w.mu.Unlock()
	w.check()
}

// failure says why a write fails, without the place of the file: clients read it.
func failure(op *operation, err error) error {
	var path *fs.PathError
	var link *os.LinkError
	var number syscall.Errno
	switch {
	case errors.As(err, &path):
		err = fmt.Errorf("%s: %w", path.Op, path.Err)
	case errors.As(err, &link):
		err = fmt.Errorf("%s: %w", link.Op, link.Err)
	case !errors.As(err, &number): // bbolt's text around that of a PathError: what was done, and why not
		parts := strings.Split(err.Error(), ": ")
		if len(parts) > 1 {
			parts = []string{parts[0], parts[len(parts)-1]}
		}
		err = errors.New(strings.Join(parts, ": "))
	}
	if strings.Contains(err.Error(), syscall.EMFILE.Error()) { // the text of ENFILE begins alike
		return fmt.Errorf("%s fails: %w; the cause is the limit on open files and not the disk, so raise that limit", op.what, err)
	}
	return fmt.Errorf("%s fails: %w", op.what, err)
}

// Run makes a write; what is its name for people. Between Start and Stop, one that
// fails by the disk is repeated after each probe that went well. The error is that of
// the last attempt.
func (w *Watch) Run(what string, write func() error) error {
	op := w.begin(what)
	defer w.end(op)
	for {
		passed := w.nextProbe()
		err := write()
		if err == nil || !w.started.Load() || w.cfg.ByProgram(err) {
			return err
		}
		w.refused(op, err)
		select {
		case <-passed:
		case <-w.ended:
			return err
		}
	}
}

// Confirm makes sure that a write which has completed went to files that still have their names.
// If they do not, that is trouble, and it returns only after Stop, like a write that keeps failing.
func (w *Watch) Confirm() error { return w.Run("a look at the files", w.cfg.Files.Check) }

// nextProbe returns a channel that closes when the next probe has gone well. Take it
// before a write, so that no probe is missed.
func (w *Watch) nextProbe() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.passed
}

// probeOnce writes to the disk by itself and looks how much is free.
func (w *Watch) probeOnce() {
	bytes, troubled := probeBytes, w.Err() != nil
	if troubled {
		bytes = ProvingBytes
	}
	op := w.begin("a probe of the disk")
	err := w.cfg.Files.CheckAll()
	if err == nil && (troubled || !w.cfg.Quiet) {
		err = w.cfg.Disk.Probe(bytes)
	}
	w.end(op)
	free, size, unknown := w.cfg.Disk.Space()

	w.mu.Lock()
	before := w.low
	w.probeErr = nil
	if err != nil {
		w.probeErr = failure(op, err)
	} else {
		w.proved = op.since
		close(w.passed)
		w.passed = make(chan struct{})
	}
	if unknown == nil {
		w.free, w.size = free, size
		w.low = free < w.cfg.MinFree || w.low && free < w.cfg.MinFree+w.cfg.MinFree/lowEnds
	}
	low := w.low
	w.mu.Unlock()
	if low != before {
		w.cfg.OnLowSpace(low, free)
	}
	w.check()
}

// check decides whether the disk is in trouble, and tells when that changed.
func (w *Watch) check() {
	w.turning.Lock()
	defer w.turning.Unlock()
	now := w.cfg.Now()
	w.mu.Lock()
	reason := w.probeErr
	for op := range w.writes {
		switch {
		case op.err != nil:
			reason = op.err
		case w.cfg.Timeout > 0 && now.Sub(op.since) >= w.cfg.Timeout:
			reason = fmt.Errorf("%s has not completed within %v", op.what, w.cfg.Timeout)
		}
	}
	if reason != nil {
		w.troubled = now
	}
	changed := true
	switch lost := w.cfg.Files.Lost(); {
	case lost != nil: // it takes the place of a failure that it has caused
		changed = !errors.Is(w.trouble, ErrLost)
		w.trouble = lost
		w.fall(lost)
	case reason != nil && w.trouble == nil:
		w.trouble = fmt.Errorf("%w: %w", cluster.ErrDisk, reason)
		w.fall(w.trouble)
	case reason == nil && w.trouble != nil && w.proved.After(w.troubled):
		w.trouble = nil
		w.well, w.fall = context.WithCancelCause(context.Background())
	default:
		changed = false
	}
	trouble := w.trouble
	w.inTrouble.Store(trouble != nil)
	w.mu.Unlock()
	if changed {
		w.cfg.OnTrouble(trouble)
	}
}

// Err wraps cluster.ErrDisk while the disk is in trouble.
func (w *Watch) Err() error {
	// Any write may find the loss, and its caller must not see a healthy node afterwards.
	if lost := w.cfg.Files.Lost(); lost != nil {
		return lost
	}
	if !w.inTrouble.Load() {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.trouble
}

// Guard returns a context that also ends when the disk is in trouble, with the
// error of that as its cause.
func (w *Watch) Guard(ctx context.Context) (context.Context, func()) {
	w.mu.Lock()
	well := w.well
	w.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	unhook := context.AfterFunc(well, func() { cancel(context.Cause(well)) })
	return ctx, func() { unhook(); cancel(nil) }
}

// FreeNow asks the file system how many bytes are free, which View tells only as of the last probe.
func (w *Watch) FreeNow() (free uint64, known bool) {
	free, size, err := w.cfg.Disk.Space()
	return free, err == nil && size > 0
}

// View is the disk as it was seen last.
type View struct {
	Trouble    error  // wraps cluster.ErrDisk while the disk hangs or fails
	Low        bool   // less than the minimum is free
	Free, Size uint64 // bytes; Size is 0 if they are not known
	// Waiting is for how long the oldest write has been under way.
	Waiting time.Duration
}

// View is what is known of the disk now.
func (w *Watch) View() View {
	now, trouble := w.cfg.Now(), w.Err()
	w.mu.Lock()
	defer w.mu.Unlock()
	v := View{Trouble: trouble, Low: w.low, Free: w.free, Size: w.size}
	for op := range w.writes {
		v.Waiting = max(v.Waiting, now.Sub(op.since))
	}
	return v
}

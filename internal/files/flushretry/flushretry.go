package flushretry

import (
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// The pause doubles from firstPause to longestPause, which is also how long it can delay a Close.
	firstPause   = 10 * time.Millisecond
	longestPause = time.Second
	// forgetAfter is how long nothing must fail until pauses begin anew.
	forgetAfter = time.Minute
)

// Install changes the options of one database so that it pauses after a failure in the background.
// Their listener still hears of each failure.
func Install(o *pebble.Options) { install(o, time.Now, time.Sleep) }

func install(o *pebble.Options, now func() time.Time, sleep func(time.Duration)) {
	o.EnsureDefaults()
	fs, listener := &pausingFS{FS: o.FS, now: now, sleep: sleep}, *o.EventListener
	tell := listener.BackgroundError
	listener.BackgroundError = func(err error) {
		fs.fail()
		tell(err)
	}
	o.FS, o.EventListener = fs, &listener
}

// pausingFS is a file system on which tables wait for the end of a pause.
type pausingFS struct {
	vfs.FS
	now   func() time.Time
	sleep func(time.Duration)

	mu     sync.Mutex
	failed time.Time
	pause  time.Duration
}

func (p *pausingFS) fail() {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.now()
	if now.Sub(p.failed) >= forgetAfter {
		p.pause = 0
	}
	p.failed, p.pause = now, min(max(2*p.pause, firstPause), longestPause)
}

func (p *pausingFS) wait(name string) {
	p.mu.Lock()
	left := p.failed.Add(p.pause).Sub(p.now())
	p.mu.Unlock()
	if left > 0 && strings.HasSuffix(name, ".sst") {
		p.sleep(left)
	}
}

// Create implements vfs.FS.
func (p *pausingFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	p.wait(name)
	return p.FS.Create(name, category)
}

// Open implements vfs.FS. A compaction that cannot read its tables never gets as far as creating one.
func (p *pausingFS) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	file, err := p.FS.Open(name, options...)
	if err != nil {
		p.wait(name)
	}
	return file, err
}

// Unwrap implements vfs.FS.
func (p *pausingFS) Unwrap() vfs.FS { return p.FS }

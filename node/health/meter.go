package health

import (
	"cmp"
	"sync"
	"time"
)

const (
	// RenewInterval is how often a node asks for a read index of its own accord.
	RenewInterval = time.Second
	// defaultLimit lets a node be paused for five seconds just before a renewal is due. It leaves
	// two of the promised ten seconds for the news to reach the other nodes.
	defaultLimit = 8 * time.Second
	// maxPending bounds the read indexes that wait to be applied.
	maxPending = 64
)

// Limit is the lag beyond which a node is behind. It exceeds eight seconds only with timeouts
// under which an ordinary election may take about that long.
func Limit(heartbeatTimeout, electionTimeout time.Duration) time.Duration {
	return max(defaultLimit, RenewInterval+3*heartbeatTimeout+2*electionTimeout)
}

// MeterConfig gives a Meter its bounds and what it looks at.
type MeterConfig struct {
	// Limit is the lag beyond which the node is behind.
	Limit time.Duration
	// Timeout is how long a read may take, from asking for its index until that is applied.
	Timeout time.Duration
	// Applied returns the log index that the node has reached.
	Applied func() uint64
	// Now is a monotonic clock.
	Now func() time.Time
}

// Meter measures how far a node is behind. It is safe for concurrent use.
type Meter struct {
	config MeterConfig

	mu      sync.Mutex
	pending []readIndex // not applied yet, in the order of both time and index
	newest  time.Time   // when the newest applied index was asked for
	timely  time.Time   // the same for the newest one that was applied within the timeout
	proven  bool        // timely is that of a read index, and not the time of the start

	took       time.Duration // from asking for the newest applied index until it was applied
	unanswered time.Time     // when the first probe since the last answer was sent; zero if there is none
}

type readIndex struct {
	asked time.Time
	index uint64
	// since is when the oldest probe was sent that ends when this index is applied.
	since time.Time
}

// Reading is what a Meter shows at one moment.
type Reading struct {
	// Lag is the age of the newest read index that is applied. Before there is one, it is the age
	// of the meter.
	Lag time.Duration
	// Delay is how far the node is behind: the time that its last probe took until the read index was applied, or
	// the age of its oldest probe that has not come so far, if that is more. It does not grow between two probes.
	Delay time.Duration
	// Behind says that no read index which is younger than the limit was applied in time for a
	// read. So it also holds for a node whose lag stays between the timeout and the limit.
	Behind bool
	// Proven says that a read index has been applied in time since the start.
	Proven bool
}

// NewMeter starts a meter. The node is not behind until the limit has passed.
func NewMeter(config MeterConfig) *Meter {
	now := config.Now()
	return &Meter{config: config, newest: now, timely: now, unanswered: now}
}

// Asking notes that a probe is about to be sent, and returns the time. It counts as unanswered until Obtained
// is called for it or for a later one.
func (m *Meter) Asking() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()

	now := m.config.Now()
	if m.unanswered.IsZero() {
		m.unanswered = now
	}
	return now
}

// Obtained notes a read index, and when it was asked for. Calls come in the order of that time.
func (m *Meter) Obtained(asked time.Time, index uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()

	since := cmp.Or(m.unanswered, asked)
	m.unanswered = time.Time{}
	for len(m.pending) > 0 && m.pending[len(m.pending)-1].index >= index {
		since = m.pending[len(m.pending)-1].since
		m.pending = m.pending[:len(m.pending)-1] // the new one proves more, and no later
	}

	if len(m.pending) == maxPending {
		for i := range maxPending / 2 {
			m.pending[i] = m.pending[2*i]
		}
		m.pending = m.pending[:maxPending/2]
	}

	m.pending = append(m.pending, readIndex{asked: asked, index: index, since: since})
	m.advance(m.config.Now())
}

// Awaited returns the lowest read index that is not applied yet. The meter dates progress by when
// it is looked at, so its owner calls this again as soon as that index is applied.
func (m *Meter) Awaited() (index uint64, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.advance(m.config.Now())
	if len(m.pending) == 0 {
		return 0, false
	}
	return m.pending[0].index, true
}

// Read returns the present reading.
func (m *Meter) Read() Reading {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.config.Now()
	m.advance(now)

	waitingSince := cmp.Or(m.unanswered, now)
	if len(m.pending) > 0 {
		waitingSince = m.pending[0].since
	}

	return Reading{
		Lag: now.Sub(m.newest), Delay: max(m.took, now.Sub(waitingSince)),
		Behind: now.Sub(m.timely) > m.config.Limit, Proven: m.proven,
	}
}

// advance takes the read indexes that are applied by now off the pending ones.
func (m *Meter) advance(now time.Time) {
	if len(m.pending) == 0 {
		return
	}
	applied := m.config.Applied()
	for len(m.pending) > 0 && m.pending[0].index <= applied {
		m.newest = m.pending[0].asked
		m.pending = m.pending[1:]
		m.took = now.Sub(m.newest)
		if m.took <= m.config.Timeout {
			m.timely = m.newest
			m.proven = true
		}
	}
}

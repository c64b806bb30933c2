package expiry

import (
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// maxSpeed is how much faster than the leader's monotonic clock the horizon may move. It must be more than 1, so that
// expiry catches up after an outage.
const maxSpeed = 2

// NarrowHoldsFormat is the first cluster version in which a setting may have narrow holds.
//
// Wide holds keep all claims of a source with an import, and of a question with an alias. Narrow ones keep a source's
// claims up to its last import, and the questions that have claims under two names. Version 0.8 has promised the wide
// ones, so a setting passes them on until an administrator turns expiry off.
const NarrowHoldsFormat = 10

// State is what the cluster has replicated about expiry. The zero value is that of a cluster that never set it.
// Its JSON is part of the layout of the index.
type State struct {
	// Seconds is how long replaced claims are kept, or 0 if expiry is off.
	Seconds  uint64   `json:"seconds"`
	Prefixes []string `json:"prefixes"`
	Paused   bool     `json:"paused"`
	// Narrow records that the holds are narrow. It is left out otherwise, so that older versions store the same.
	Narrow bool `json:"narrow,omitempty"`
	// Setting is where the setting was last changed. A step that was planned before that has no effect.
	Setting assertion.Position `json:"setting"`

	// Horizon is the time up to which this setting lets claims expire.
	Horizon uint64 `json:"horizon"`
	// Cursor is the position up to which the leader has looked at the claims under this setting.
	Cursor assertion.Position `json:"cursor"`

	// The rest outlasts a setting. Expired counts the claims that have expired, and Last is the position of the last
	// of them in the log. The feed is complete after it.
	Expired uint64             `json:"expired"`
	Last    assertion.Position `json:"last"`
	// Logged is the newest horizon in the history. No claim that was committed or dated later has expired.
	Logged assertion.Horizon `json:"logged"`
	// Imported is the latest horizon of a question that was thinned in another cluster, in Unix seconds.
	Imported uint64 `json:"imported,omitempty"`
}

// HasThinned reports whether any question may lack claims that have expired, here or in another cluster.
func (s State) HasThinned() bool { return s.Expired > 0 || s.Imported > 0 }

// Runs reports whether claims expire.
func (s *State) Runs() bool { return s.Seconds > 0 && !s.Paused }

// Covers reports whether the setting is for a subject.
func (s *State) Covers(subject string) bool {
	return len(s.Prefixes) == 0 || slices.ContainsFunc(s.Prefixes, func(prefix string) bool { return strings.HasPrefix(subject, prefix) })
}

// IsNarrow reports whether the setting has narrow holds at a given cluster version. If expiry is off, it tells
// of the next setting.
func (s *State) IsNarrow(format uint16) bool {
	// An erasure that takes the last prefix ends a setting too. Unlike an administrator's request, it gives no horizon.
	endedByErasure := s.Setting != assertion.Position{} && s.Horizon == 0
	return format >= NarrowHoldsFormat && (s.Narrow || s.Seconds == 0 && !endedByErasure)
}

// MayHaveExpired is false for a claim that cannot have expired by a time, even in steps that this state does not know yet.
func (s *State) MayHaveExpired(a *assertion.Assertion, now uint64) bool {
	return a.Timestamp < s.Logged.Time || s.Seconds > 0 && a.Timestamp < s.Target(now) && s.Covers(a.Subject)
}

// With returns the state after a change of the setting, at a given cluster version.
//
// Each setting begins with its own horizon, which may be earlier than the last one's. Otherwise a short duration
// for some subjects would carry over to others. Both the node that took the request and the leader must find that
// time to be past, so that one wrong clock does no harm.
func (s State) With(e *assertion.Expiry, c assertion.Commit, format uint16) State {
	turnedOff := e.Seconds == 0 && e.Amends == 0 && !e.Pause
	s.Narrow = s.IsNarrow(format) || turnedOff && format >= NarrowHoldsFormat

	s.Setting = c.Position
	if e.Pause {
		s.Paused = s.Seconds > 0
		return s
	}

	s.Seconds, s.Prefixes = e.Seconds, e.Prefixes
	s.Paused = s.Paused && e.Amends != 0 && e.Seconds > 0
	s.Horizon, s.Cursor = min(e.Horizon, s.Target(c.At)), assertion.Position{}
	return s
}

// Target is where the horizon should be at a time.
func (s *State) Target(now uint64) uint64 { return now - min(now, s.Seconds) }

// Interval is how often the horizon moves. Claims expire up to that much later than they could. In return, a question
// is read only once for many updates, and the history gets few records of the horizon.
func (s *State) Interval() time.Duration {
	return time.Duration(min(max(s.Seconds/5, 2), 10*60)) * time.Second
}

// NextHorizon is where a leader may move the horizon. now is its wall clock, and elapsed is how long it has led, by
// its monotonic clock, since the horizon last moved. So a clock that jumps ahead expires nothing at once.
func (s *State) NextHorizon(now uint64, elapsed time.Duration) uint64 {
	allowed := s.Horizon + uint64(maxSpeed*elapsed/time.Second)
	return max(s.Horizon, min(s.Target(now), allowed))
}

// Lag is by how many seconds expiry is overdue. next is the commit time of the first claim after the cursor.
func (s *State) Lag(now, next uint64) uint64 {
	due := next + s.Seconds + uint64(s.Interval()/time.Second)
	return now - min(now, due)
}

// Past says from when on a thinned question is answered as if nothing had expired. It is zero for any other question.
type Past struct {
	// AsOf is the date of its newest base, and KnownAt is when that and all that it replaces had been committed.
	AsOf, KnownAt uint64
}

// Join returns the later of both bounds.
func (p Past) Join(other Past) Past {
	return Past{max(p.AsOf, other.AsOf), max(p.KnownAt, other.KnownAt)}
}

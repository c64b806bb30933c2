package spacing

import (
	"math"
	"time"
)

const (
	// timerResolution is how late a timer of an idle Go program fires. Commits keep to a schedule, so
	// that such delays do not add up.
	timerResolution = time.Millisecond
	// idleAfter is the time without a commit after which further writes count as a new load.
	idleAfter = 100 * time.Millisecond

	// An observation covers leastObserved commits, and four times as many after each of up to
	// mostFailures failed trials.
	leastObserved = 256
	mostFailures  = 3
	// Spacing is tried if commits are frequent, hold fewer than groupedClaims on average, and one in
	// overlapEvery meets another write.
	groupedClaims = 2
	overlapEvery  = 64

	// mostAlone is after how many commits in a row that met no other write a trial ends.
	mostAlone = 12
	// deviations is how far the count of writes may fall short by chance, in standard deviations of
	// writes that arrive independently.
	deviations = 3
)

// Policy says how far apart a Spacer keeps the commits, and when it tries that.
type Policy struct {
	// Interval is the mean time from the start of one commit to that of the next, while they are spaced.
	Interval time.Duration
	// Frequent is the longest mean time between undelayed commits at which spacing is tried.
	Frequent time.Duration
	// Observation is the least time for which the rate is observed. It grows after failed trials, as the number of commits does.
	Observation time.Duration
	// Trial is for how long commits are spaced before the rate is observed again.
	Trial time.Duration
	// Slack is for how long writes may stay away in a trial without ending it, as they do when a busy machine stalls.
	Slack time.Duration
	// Wanted, unless it is nil, is asked after each observation whether a trial is of any use now.
	Wanted func() bool
}

// Syncs is the Policy by which writes share the syncs of the log.
var Syncs = Policy{Interval: 2 * time.Millisecond, Frequent: 1400 * time.Microsecond, Trial: 4 * time.Second}

// Processors returns the Policy by which writes leave processor time to other work, while crowded reports true.
func Processors(crowded func() bool) Policy {
	return Policy{
		Interval: 20 * time.Millisecond, Frequent: 4 * time.Millisecond, Observation: 200 * time.Millisecond,
		Trial: 10 * time.Second, Slack: 40 * time.Millisecond, Wanted: crowded,
	}
}

// Commit describes a group commit that has ended.
type Commit struct {
	Began time.Time
	// Claims is how many claims or other entries it held.
	Claims int
	// Overlapped says that it held several requests, or that another one arrived before it ended.
	Overlapped bool
}

// Spacer says when the next commit may begin. It is for one goroutine at a time.
type Spacer struct {
	Policy Policy

	last     time.Time // when the last commit began
	period   period    // the present observation or trial
	failures int       // trials in a row that have ended early

	// rate is the observed number of claims a second during a trial, and 0 during an observation.
	rate float64
	due  time.Time
}

// period counts the commits that began after a time.
type period struct {
	since                       time.Time
	commits, claims, overlapped int
	alone                       int // the last commits in a row that did not overlap
}

func (p *period) add(c Commit) {
	p.commits++
	p.claims += c.Claims
	if c.Overlapped {
		p.overlapped++
		p.alone = 0
	} else {
		p.alone++
	}
}

// Next takes note of a commit, and returns the earliest time for the next one. That is the zero
// time if it need not wait.
func (s *Spacer) Next(c Commit) time.Time {
	if c.Began.Sub(s.last) > idleAfter {
		*s = Spacer{Policy: s.Policy, last: c.Began, period: period{since: c.Began}}
		return time.Time{}
	}
	s.last = c.Began
	s.period.add(c)
	if s.rate == 0 {
		s.observe()
	} else {
		s.judgeTrial()
	}
	if s.rate == 0 {
		return time.Time{}
	}
	interval := s.Policy.Interval
	s.due = s.due.Add(interval)
	earliest, latest := c.Began.Add(interval-timerResolution), c.Began.Add(interval)
	if s.due.Before(earliest) || s.due.After(latest) {
		s.due = latest
	}
	return s.due
}

// observe ends an observation that is long enough, and begins a trial if the load may gain by it.
func (s *Spacer) observe() {
	p := s.period
	took := s.last.Sub(p.since)
	if p.commits < leastObserved<<(2*s.failures) || took < s.Policy.Observation<<(2*s.failures) {
		return
	}
	often := took > 0 && took <= time.Duration(p.commits)*s.Policy.Frequent
	small := p.claims < groupedClaims*p.commits
	severalWriters := p.overlapped*overlapEvery >= p.commits && p.alone < leastObserved
	if often && small && severalWriters && (s.Policy.Wanted == nil || s.Policy.Wanted()) {
		s.begin(float64(p.claims) / took.Seconds())
		return
	}
	s.failures = 0
	s.begin(0)
}

// judgeTrial ends a trial that slows the writers down, brings no second one, or has had its time.
func (s *Spacer) judgeTrial() {
	took := s.last.Sub(s.period.since)
	expected := s.rate * max(took-s.Policy.Slack, 0).Seconds()
	slower := float64(s.period.claims) < expected-deviations*math.Sqrt(expected)
	switch {
	case slower || s.period.alone >= mostAlone:
		s.failures = min(s.failures+1, mostFailures)
		s.begin(0)
	case took >= s.Policy.Trial:
		s.failures = 0
		s.begin(0)
	}
}

// begin starts a trial against a rate, or with 0 an observation.
func (s *Spacer) begin(rate float64) {
	s.rate, s.period = rate, period{since: s.last}
}

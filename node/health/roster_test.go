package health

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

func newRoster() (r *Roster, pass func(time.Duration)) {
	now := time.Unix(1000, 0)
	return NewRoster(2*time.Second, func() time.Time { return now }), func(d time.Duration) { now = now.Add(d) }
}

func TestContactEndsWithAFailureOrWithSilence(t *testing.T) {
	r, pass := newRoster()
	for _, step := range []struct {
		what string
		do   func()
		want bool
	}{
		{"nothing", func() {}, false},
		{"a report alone", func() { r.Reported("a", cluster.SelfReport{Measured: true}) }, false},
		{"an answer", func() { r.Answered("a") }, true},
		{"another's failure", func() { r.Failed("b") }, true},
		{"a short silence", func() { pass(1999 * time.Millisecond) }, true},
		{"a long silence", func() { pass(time.Millisecond) }, false},
		{"a new answer", func() { r.Answered("a") }, true},
		{"a failure", func() { r.Failed("a") }, false},
		{"an answer after the failure", func() { r.Answered("a") }, true},
		{"another's removal", func() { r.Keep(map[string]bool{"a": true}) }, true},
		{"its removal", func() { r.Keep(map[string]bool{"b": true}) }, false},
	} {
		step.do()
		if got := r.InContact("a"); got != step.want {
			t.Errorf("after %s: in contact is %v", step.what, got)
		}
	}
}

func TestAFailureKeepsTheTimeOfTheLastAnswer(t *testing.T) {
	r, pass := newRoster()
	r.Answered("a")
	answered := r.now()
	pass(time.Minute)
	r.Failed("a")
	if !r.LastAnswer("a").Equal(answered) || !r.LastAnswer("b").IsZero() {
		t.Errorf("a answered at %v and b at %v", r.LastAnswer("a"), r.LastAnswer("b"))
	}
}

func TestAMemberThatComesBackMustReportAgain(t *testing.T) {
	r, pass := newRoster()
	problem := func() string {
		return Member{Answers: r.InContact("a"), Standing: r.Standing("l", "a")}.Problem(defaultLimit)
	}

	for _, step := range []struct {
		what string
		do   func()
		want string
	}{
		{"an answer", func() { r.Answered("a") }, Unreported},
		{"a report", func() { r.Reported("a", cluster.SelfReport{Measured: true}) }, ""},
		{"another's failure", func() { r.Failed("b") }, ""},
		{"its death", func() { r.Failed("a") }, Unreachable},
		{"the answer of its next process", func() { r.Answered("a") }, Unreported},
		{"that one's first report", func() { r.Reported("a", cluster.SelfReport{Measured: true, Problem: Behind}) }, Behind},
		{"it has caught up", func() { r.Reported("a", cluster.SelfReport{Measured: true}) }, ""},
	} {
		pass(100 * time.Millisecond)
		step.do()
		if got := problem(); got != step.want {
			t.Errorf("after %s: its problem is %q, want %q", step.what, got, step.want)
		}
	}
}

func TestASelfReportAgesAndFallsBackOnTheLeadersView(t *testing.T) {
	r, pass := newRoster()
	expect := func(what, leader string, want cluster.SelfReport) {
		t.Helper()
		if got := r.Standing(leader, "a"); got != want {
			t.Errorf("%s: %+v, want %+v", what, got, want)
		}
	}
	expect("unknown", "l", cluster.SelfReport{})
	r.Reported("a", cluster.SelfReport{Measured: true, Lag: time.Second})
	pass(2 * time.Second)
	r.Relayed("l", []cluster.MemberHealth{{ID: "a", Standing: cluster.SelfReport{Measured: true, Lag: time.Minute, Problem: Behind}}})
	expect("its own report", "l", cluster.SelfReport{Measured: true, Lag: 3 * time.Second})
	pass(time.Second)
	expect("the leader's view", "l", cluster.SelfReport{Measured: true, Lag: 61 * time.Second, Problem: Behind})
	expect("a former leader's view", "m", cluster.SelfReport{})
	pass(2 * time.Second)
	expect("an old view", "l", cluster.SelfReport{})
	r.Reported("a", cluster.SelfReport{})
	pass(time.Second)
	expect("a member that has not reported", "l", cluster.SelfReport{})
}

func TestOnlyARecentViewOfThePresentLeaderSaysWhoIsReachable(t *testing.T) {
	r, pass := newRoster()
	r.Relayed("l", []cluster.MemberHealth{{ID: "a", Reachable: true}, {ID: "b"}})
	for _, c := range []struct {
		leader, id       string
		after            time.Duration
		reachable, known bool
	}{
		{"l", "a", 0, true, true},
		{"l", "b", 0, false, true},
		{"l", "c", 0, false, false},
		{"m", "a", 0, false, false},
		{"l", "a", recentFor, false, false},
	} {
		pass(c.after)
		if member, known := r.LeadersView(c.leader, c.id); member.Reachable != c.reachable || known != c.known {
			t.Errorf("%+v: %+v, known %v", c, member, known)
		}
	}
}

func TestARoundTripRisesSlowlyAndFallsAtOnce(t *testing.T) {
	const ms = time.Millisecond
	r := NewRoster(time.Hour, time.Now)
	r.Answered("a")
	for _, step := range [][2]time.Duration{{20 * ms, 20 * ms}, {420 * ms, 120 * ms}, {320 * ms, 170 * ms}, {10 * ms, 10 * ms}} {
		r.Timed("a", step[0])
		if got := r.RoundTrips()["a"]; got != step[1] {
			t.Errorf("after a heartbeat of %v: %v, want %v", step[0], got, step[1])
		}
	}

	r.Failed("a")
	if trips := r.RoundTrips(); len(trips) != 0 {
		t.Errorf("a member that does not answer has a round trip: %v", trips)
	}
}

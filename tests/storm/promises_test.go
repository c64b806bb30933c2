package storm

import (
	"errors"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/relay"
)

func second(n int) time.Time { return time.Unix(1_700_000_000+int64(n), 0) }

func TestTheBoundOnServiceFollowsFromTheLink(t *testing.T) {
	for name, c := range map[string]struct {
		backlog backlog
		want    time.Duration
	}{
		"a fast link":        {backlog{bytes: 1 << 30}, 30 * time.Second},
		"nothing is missing": {backlog{link: relay.Link{Rate: relay.Mbit}}, 30 * time.Second},
		"a distant link":     {backlog{link: relay.Link{RoundTrip: 200 * time.Millisecond}}, 35 * time.Second},
		"a slow link":        {backlog{relay.Link{Rate: relay.Mbit}, 2_000_000}, 70 * time.Second},
		"ten times the rate": {backlog{relay.Link{Rate: 10 * relay.Mbit}, 5_000_000}, 40 * time.Second},
	} {
		atBound, beyond := c.backlog.check(c.want), c.backlog.check(c.want+time.Millisecond)
		if atBound != nil || !errors.Is(beyond, ErrNoService) {
			t.Errorf("%s: the bound is %v, want %v: %v, %v", name, c.backlog.bound(), c.want, atBound, beyond)
		}
	}
}

func TestAHealthyClusterMustSurviveAKill(t *testing.T) {
	for name, c := range map[string]struct {
		killed, failed int // in seconds after the last change
		want           error
	}{
		"during the failover":             {60, 70, nil},
		"after the failover":              {60, 71, ErrFalseHealth},
		"a claim that could be outdated":  {1, 20, nil},
		"longer than that can be excused": {1, 21, ErrFalseHealth},
	} {
		if err := (tolerance{second(0), second(c.killed)}).check(second(c.failed)); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

func TestAReportMayBeOutdatedForTenSeconds(t *testing.T) {
	for since, want := range map[time.Duration]error{0: nil, 10 * time.Second: nil, 10*time.Second + 1: ErrFalseHealth} {
		if err := checkOutdated("it is ready", since); !errors.Is(err, want) {
			t.Errorf("after %v: %v, want %v", since, err, want)
		}
	}
}

func TestANodeThatSaysReadyMustAnswer(t *testing.T) {
	// There is a look each second: a is ready and answers, f is ready and fails, and u is unready.
	// With c something changes, and the node is ready and fails.
	for looks, want := range map[string]int{
		"aaaaaaaaaaaaaaa":         -1,
		"uuuuuuuuuuuuuuu":         -1,
		"fffffffffff":             -1,
		"ffffffffffff":            11,
		"aaaffffffffffff":         14,
		"uuuuuuuuuuuuffff":        -1,
		"ffffffffffaffffffffff":   -1,
		"ffffffffffuffffffffff":   -1,
		"ffffffffffcffffffffff":   -1,
		"ffffffffffcffffffffffff": 21,
	} {
		var r readiness
		got, changed := -1, second(-100)
		for i, letter := range looks {
			if letter == 'c' {
				changed = second(i)
			}
			err := r.check(look{begun: second(i), ready: letter != 'u', answered: letter == 'a'}, changed)
			if errors.Is(err, ErrFalseHealth) && got < 0 {
				got = i
			}
		}
		if got != want {
			t.Errorf("%s: false from look %d on, want %d", looks, got, want)
		}
	}
}

package limits_test

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
)

// Each of three nodes grants a third of 30 a second: ten at once, then one each
// 100 ms.
func TestRateIsShared(t *testing.T) {
	var l limits.Limiter
	key := &assertion.APIKey{ID: "a", RatePerSecond: 30}
	at := time.Unix(1000, 0)
	for i := range 10 {
		if _, ok := l.Allow(key, 3, at); !ok {
			t.Fatalf("request %d is one too many", i+1)
		}
	}
	wait, ok := l.Allow(key, 3, at)
	if ok || wait != 100*time.Millisecond {
		t.Errorf("the eleventh: %v, %v", wait, ok)
	}
	if _, ok := l.Allow(key, 3, at.Add(wait)); !ok {
		t.Error("after the wait")
	}
	if _, ok := l.Allow(&assertion.APIKey{ID: "b", RatePerSecond: 1}, 3, at); !ok {
		t.Error("another key")
	}
	if _, ok := l.Allow(&assertion.APIKey{ID: "c"}, 3, at); !ok {
		t.Error("a key without a rate")
	}
	// Alone, the node grants all of it from then on: 30 a second.
	at = at.Add(wait)
	granted := 0
	for i := range 1000 {
		if _, ok := l.Allow(key, 1, at.Add(time.Duration(i)*time.Millisecond)); ok {
			granted++
		}
	}
	if granted < 29 || granted > 30 {
		t.Errorf("%d in the second after", granted)
	}
}

// Retry-After has whole seconds, so a client that keeps to it comes back later than it could.
func TestAClientThatWaitsWholeSecondsGetsTheWholeShare(t *testing.T) {
	const seconds = 120
	for members := 1; members <= 7; members++ {
		for rate := 1; rate <= 20; rate++ {
			var l limits.Limiter
			key := &assertion.APIKey{ID: "a", RatePerSecond: uint64(rate)}
			granted := 0
			for at := time.Unix(0, 0); at.Unix() < seconds; {
				wait, ok := l.Allow(key, members, at)
				if ok {
					granted++
				}
				at = at.Add((wait + time.Second - 1).Truncate(time.Second))
			}

			if share := seconds * rate / members; granted < share || granted > share+1 {
				t.Errorf("one of %d nodes grants %d requests at a rate of %d, want %d", members, granted, rate, share)
			}
		}
	}
}

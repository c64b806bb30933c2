package health

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

// bench is a meter with a clock and an applied index that a test moves.
type bench struct {
	*Meter
	now     time.Time
	applied uint64
}

func newBench() *bench {
	b := &bench{now: time.Unix(1000, 0)}
	b.Meter = NewMeter(MeterConfig{
		Limit: defaultLimit, Timeout: 5 * time.Second,
		Applied: func() uint64 { return b.applied }, Now: func() time.Time { return b.now },
	})
	return b
}

func (b *bench) pass(d time.Duration) { b.now = b.now.Add(d) }

func TestANewNodeIsNeitherProvenNorBehindUntilTheLimit(t *testing.T) {
	b := newBench()
	b.pass(defaultLimit)
	if got, want := b.Read(), (Reading{Lag: defaultLimit, Delay: defaultLimit}); got != want {
		t.Errorf("at the limit: %+v, want %+v", got, want)
	}
	b.pass(time.Millisecond)
	if got := b.Read(); !got.Behind || got.Proven {
		t.Errorf("after the limit: %+v", got)
	}
}

func TestSilenceMakesANodeBehindAndOneRenewalEndsThat(t *testing.T) {
	for silence, behind := range map[time.Duration]bool{
		RenewInterval + 2*time.Second: false, // an election
		RenewInterval + 5*time.Second: false, // a pause
		9 * time.Second:               true,
		time.Hour:                     true,
	} {
		b := newBench()
		b.applied = 7
		b.Obtained(b.now, 7)
		b.pass(silence)
		if got, want := b.Read(), (Reading{Lag: silence, Behind: behind, Proven: true}); got != want {
			t.Errorf("after %v: %+v, want %+v", silence, got, want)
		}
		b.Obtained(b.now, 7)
		if got, want := b.Read(), (Reading{Proven: true}); got != want {
			t.Errorf("renewed after %v: %+v, want %+v", silence, got, want)
		}
	}
}

func TestANodeThatAppliesSteadilyIsBehindIfItsReadsWouldTimeOut(t *testing.T) {
	for delay, behind := range map[uint64]bool{0: false, 4: false, 5: false, 6: true, 7: true, 40: true} {
		b := newBench()
		for second := uint64(1); second <= 100; second++ { // one entry is committed each second
			b.pass(time.Second)
			b.applied = 1000 + second - delay
			b.Obtained(b.now, 1000+second)
			if got := b.Read(); second > 9 && got.Behind != behind {
				t.Fatalf("%d s late, in second %d: %+v", delay, second, got)
			}
		}
		if got, want := b.Read().Lag, time.Duration(delay)*time.Second; got != want {
			t.Errorf("%d s late: the lag is %v", delay, got)
		}
	}
}

func TestAReadIndexIsDatedByWhenItWasAskedFor(t *testing.T) {
	b := newBench()
	b.pass(time.Minute)
	asked := b.now
	b.pass(3 * time.Second)
	b.Obtained(asked, 5)
	if index, ok := b.Awaited(); !ok || index != 5 || !b.Read().Behind {
		t.Errorf("before it is applied: awaits %d (%v), %+v", index, ok, b.Read())
	}
	b.applied = 5
	if _, ok := b.Awaited(); ok {
		t.Error("an applied index is awaited")
	}
	b.pass(3 * time.Second) // past the timeout, but Awaited has seen it in time
	if got, want := b.Read(), (Reading{Lag: 6 * time.Second, Delay: 3 * time.Second, Proven: true}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// Bounded reads are answered on the strength of the lag, so it must never be too low.
func TestTheLagIsNeverTooLowAndMemoryIsBounded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := newBench()
		all := []readIndex{{asked: b.now}}
		commit := uint64(0)
		stalls := rapid.IntRange(0, 4*maxPending).Draw(t, "stalls")
		for step := range stalls + 20 {
			b.pass(time.Second)
			commit += rapid.Uint64Range(0, 3).Draw(t, "committed")
			b.Obtained(b.now, commit)
			all = append(all, readIndex{asked: b.now, index: commit})
			if step >= stalls {
				b.applied = rapid.Uint64Range(b.applied, commit).Draw(t, "applied")
			}
			var exact time.Duration
			for _, r := range all {
				if r.index <= b.applied {
					exact = b.now.Sub(r.asked)
				}
			}
			got := b.Read().Lag
			if got < exact || got != exact && (stalls+20 <= maxPending || b.applied == commit) {
				t.Fatalf("the lag is %v, want %v", got, exact)
			}
			if len(b.pending) > maxPending {
				t.Fatalf("%d read indexes are pending", len(b.pending))
			}
		}
	})
}

func TestTheLimitOutlastsAnElection(t *testing.T) {
	for timeout, want := range map[time.Duration]time.Duration{
		500 * time.Millisecond: 8 * time.Second,
		time.Second:            8 * time.Second,
		10 * time.Second:       51 * time.Second,
	} {
		if got := Limit(timeout, timeout); got != want {
			t.Errorf("with timeouts of %v: %v, want %v", timeout, got, want)
		}
	}
}

func TestTheDelayIsThatOfTheProbesAndNotTheirAge(t *testing.T) {
	const ms = time.Millisecond
	b := newBench()
	probe := func(roundTrip time.Duration, index uint64) {
		asked := b.Asking()
		b.pass(roundTrip)
		b.Obtained(asked, index)
	}
	fail := func(after time.Duration) {
		b.Asking()
		b.pass(after)
	}

	for _, step := range []struct {
		name string
		do   func()
		want time.Duration
	}{
		{"before the first answer", func() { fail(700 * ms) }, 700 * ms},
		{"a quick probe", func() { probe(2*ms, 0) }, 2 * ms},
		{"the pause until the next", func() { b.pass(990 * ms) }, 2 * ms},
		{"a long round trip", func() { probe(300*ms, 0) }, 300 * ms},
		{"a probe that has only just left", func() { b.pass(700 * ms); fail(10 * ms) }, 300 * ms},
		{"it fails, and so does the next", func() { fail(5000 * ms) }, 5010 * ms},
		{"an answer that is not applied yet", func() { probe(10*ms, 5) }, 5020 * ms},
		{"the same index again", func() { b.pass(990 * ms); probe(10*ms, 5) }, 6020 * ms},
		{"a higher one", func() { b.pass(990 * ms); probe(10*ms, 9) }, 7020 * ms},
		{"the first is applied", func() { b.applied = 5 }, 1010 * ms},
		{"the second is not", func() { b.pass(2000 * ms) }, 2010 * ms},
		{"it has caught up", func() { b.applied = 9; probe(2*ms, 9) }, 2 * ms},
	} {
		step.do()
		if got := b.Read().Delay; got != step.want {
			t.Fatalf("%s: the delay is %v, want %v", step.name, got, step.want)
		}
	}
}

package expiry_test

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
)

func TestWhichSettingsAreValid(t *testing.T) {
	for name, c := range map[string]struct {
		seconds        uint64
		subjects, want []string
		refused        string
	}{
		"off":                  {},
		"the shortest":         {seconds: 10},
		"too short":            {seconds: 9, refused: "seconds"},
		"the longest":          {seconds: expiry.MaxSeconds},
		"too long":             {seconds: expiry.MaxSeconds + 1, refused: "seconds"},
		"off for some":         {subjects: []string{"a*"}, refused: "subjects"},
		"prefixes":             {seconds: 10, subjects: []string{"b/*", "a/x*", "a/*", "b/*"}, want: []string{"a/", "b/"}},
		"a prefix and all":     {seconds: 10, subjects: []string{"b/*", "*"}},
		"a decomposed letter":  {seconds: 10, subjects: []string{"e\u0301/*"}, want: []string{"é/"}},
		"a space at the end":   {seconds: 10, subjects: []string{"Lake *"}, want: []string{"Lake "}},
		"a subject":            {seconds: 10, subjects: []string{"a*", "device/7"}, refused: "subjects[1]"},
		"an unset variable":    {seconds: 10, subjects: []string{""}, refused: "subjects[0]"},
		"a control character":  {seconds: 10, subjects: []string{"a\x00*"}, refused: "subjects[0]"},
		"the most prefixes":    {seconds: 10, subjects: slices.Repeat([]string{"a*"}, 32), want: []string{"a"}},
		"one prefix too many":  {seconds: 10, subjects: slices.Repeat([]string{"a*"}, 33), refused: "subjects"},
		"longer than subjects": {seconds: 10, subjects: []string{strings.Repeat("a", assertion.MaxNameBytes+1) + "*"}, refused: "subjects[0]"},
	} {
		setting, err := expiry.NewSetting(c.seconds, c.subjects, 1000)
		if c.refused != "" {
			if refusal, ok := errors.AsType[*assertion.Error](err); !ok || refusal.Field != c.refused {
				t.Errorf("%s: %v, want a refusal of %s", name, err, c.refused)
			}
			continue
		}
		if err != nil || !slices.Equal(setting.Prefixes, c.want) || setting.Horizon != 1000-min(1000, c.seconds) {
			t.Errorf("%s: %+v, %v", name, setting, err)
		}
	}
}

func TestASettingBeginsWithItsOwnHorizon(t *testing.T) {
	at := func(index, time uint64) assertion.Commit {
		return assertion.Commit{Position: assertion.Position{Index: index}, At: time}
	}
	short := expiry.State{}.With(&assertion.Expiry{Seconds: 10, Prefixes: []string{"a"}, Horizon: 990}, at(1, 1000), 10)
	short.Cursor.Index, short.Expired = 7, 3

	long := short.With(&assertion.Expiry{Seconds: 500, Horizon: 500}, at(8, 1000), 10)
	if long.Horizon != 500 || long.Cursor.Index != 0 || long.Expired != 3 || !long.Covers("b") || short.Covers("b") {
		t.Errorf("after a longer duration for all subjects, the state is %+v", long)
	}
	for _, clocks := range [][2]uint64{{1000, 9000}, {9000, 1000}} {
		if s := long.With(&assertion.Expiry{Seconds: 100, Horizon: clocks[0] - 100}, at(9, clocks[1]), 10); s.Horizon != 900 {
			t.Errorf("with the clocks %v the horizon is %d", clocks, s.Horizon)
		}
	}

	paused := short.With(&assertion.Expiry{Pause: true}, at(9, 1000), 10)
	resumed := paused.With(&assertion.Expiry{Seconds: 10}, at(10, 1000), 10)
	if paused.Runs() || paused.Seconds != 10 || paused.Setting == short.Setting || !resumed.Runs() {
		t.Errorf("after a pause, the state is %+v", paused)
	}
}

func TestTheHorizonOutrunsNoClock(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := expiry.State{Seconds: rapid.Uint64Range(10, 1e6).Draw(t, "seconds"), Horizon: rapid.Uint64Range(0, 1e6).Draw(t, "horizon")}
		now, elapsed := rapid.Uint64Range(0, 1e10).Draw(t, "now"), time.Duration(rapid.Int64Range(0, 1e15).Draw(t, "elapsed"))

		next := s.NextHorizon(now, elapsed)
		if next < s.Horizon || float64(next-s.Horizon) > 2*elapsed.Seconds() || next > s.Horizon && next+s.Seconds > now {
			t.Fatalf("the horizon moves to %d", next)
		}
		if next < s.Target(now) && float64(next-s.Horizon+1) < 2*elapsed.Seconds() {
			t.Fatalf("the horizon moves only to %d", next)
		}
	})
}

func TestStepsHoldWholeReadingsAndRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var queue expiry.Queue
		seconds := map[assertion.Position]uint64{}
		claims := history(strings.Join(rapid.SliceOfN(rapid.StringMatching(`a{1,5}`), 3, 40).Draw(t, "readings"), " "))
		for _, c := range claims {
			seconds[c.Commit.Position] = c.Timestamp
		}
		plan := planOf(expiry.Question{}, claims)
		queue.Add(plan)
		listed := int(plan.Expiring)

		last := uint64(0)
		for queue.Len() > 0 {
			step := &expiry.Step{Setting: assertion.Position{Index: 3, Offset: 65535}, Horizon: assertion.Horizon{Index: 1 << 63, Time: 9},
				Cursor: assertion.Position{Index: 5}, Groups: queue.Take(rapid.IntRange(1, 9).Draw(t, "size"))}
			taken := step.Groups[0].Claims
			if seconds[taken[0]] <= last {
				t.Fatalf("a step begins in second %d, and the one before ended in %d", seconds[taken[0]], last)
			}
			last, listed = seconds[taken[len(taken)-1]], listed-len(taken)

			raw := step.Append(nil)
			if got, err := expiry.DecodeStep(raw); err != nil || !reflect.DeepEqual(got, step) {
				t.Fatalf("%+v is read as %+v, %v", step, got, err)
			}
			for _, damaged := range [][]byte{raw[:rapid.IntRange(0, len(raw)-1).Draw(t, "cut")], append(raw, 0)} {
				if got, err := expiry.DecodeStep(damaged); err == nil {
					t.Fatalf("%x is read as %+v", damaged, got)
				}
			}
		}
		if listed != 0 {
			t.Fatalf("%d claims are in no step", listed)
		}
	})
}

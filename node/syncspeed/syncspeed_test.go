package syncspeed

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

const (
	ms = time.Millisecond
	// silent is the sync of a voter that does not answer.
	silent = -1
)

func second(n int) time.Time { return time.Unix(1_000_000+int64(n), 0) }

func TestTheTypicalSync(t *testing.T) {
	type times = []time.Duration
	for name, c := range map[string]struct {
		appends, probes times
		age, want       time.Duration
	}{
		"nothing is known":      {},
		"one sync says nothing": {appends: times{3000 * ms}},
		"one of two is slow":    {appends: times{3000 * ms, ms}, want: ms},
		"two of five are slow":  {appends: times{ms, ms, 2 * ms, 900 * ms, 900 * ms}, want: 2 * ms},
		"only the last count":   {appends: times{ms, ms, ms, ms, ms, 900 * ms, 900 * ms, 900 * ms}, want: 900 * ms},
		"only the log is slow":  {appends: times{900 * ms, 900 * ms}, probes: times{ms, ms, ms}, want: 900 * ms},
		"nothing is written":    {probes: times{900 * ms, 900 * ms}, want: 900 * ms},
		"too fast to measure":   {probes: times{0, 0}, want: time.Microsecond},
		"still remembered":      {probes: times{ms, ms}, age: meterMemory, want: ms},
		"forgotten":             {probes: times{ms, ms}, age: meterMemory + 1},
	} {
		var m Meter
		for kind, all := range map[Kind]times{Append: c.appends, Probe: c.probes} {
			for _, took := range all {
				m.Note(kind, second(0).Add(-took), second(0))
			}
		}
		if got := m.Typical(second(0).Add(c.age)); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// look lets a leader hear the voters b, c and so on at a second, and returns its successors.
func look(j *Judge, at int, own time.Duration, syncs ...time.Duration) []string {
	var others []string
	for i, sync := range syncs {
		others = append(others, string(rune('b'+i)))
		if sync != silent {
			j.Hear(others[i], Report{Sync: sync}, second(at), second(at))
		}
	}
	return j.Successors(second(at), own, others)
}

func TestWhoSucceedsASlowLeader(t *testing.T) {
	type times = []time.Duration
	for name, c := range map[string]struct {
		own    time.Duration
		others times
		want   []string
	}{
		"the fastest comes first":          {3000 * ms, times{2 * ms, ms}, []string{"c", "b"}},
		"at both limits":                   {100 * ms, times{20 * ms, 21 * ms}, []string{"b"}},
		"slower, but fast enough":          {99 * ms, times{ms, ms}, nil},
		"all disks are slow":               {1000 * ms, times{900 * ms, 400 * ms}, nil},
		"the leader's speed is unknown":    {0, times{ms, ms}, nil},
		"the others' speed is unknown":     {3000 * ms, times{0, 0}, nil},
		"an older node can vote":           {3000 * ms, times{0, ms}, []string{"c"}},
		"a slow voter can vote":            {1500 * ms, times{1500 * ms, ms}, []string{"c"}},
		"the election needs a slower disk": {3000 * ms, times{3000 * ms, ms}, nil},
		"the election needs the leader":    {3000 * ms, times{silent, ms}, nil},
		"no majority answers":              {500 * ms, times{silent, silent, silent, ms}, nil},
		"a majority of five is fast":       {3000 * ms, times{silent, ms, ms, ms}, []string{"c", "d", "e"}},
		"there is no other voter":          {3000 * ms, nil, nil},
	} {
		var j Judge
		for at := range 15 {
			if got := look(&j, at, c.own, c.others...); got != nil {
				t.Errorf("%s: %v after only %d s", name, got, at)
			}
		}
		if got := look(&j, 15, c.own, c.others...); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestThePatienceBeginsAgain(t *testing.T) {
	for name, interrupt := range map[string]func(*Judge){
		"the leader is fast once": func(j *Judge) { look(j, 10, ms, ms, ms) },
		"the others are slow":     func(j *Judge) { look(j, 10, time.Second, time.Second, time.Second) },
		"the reports grow old":    func(j *Judge) { look(j, 10, time.Second, silent, silent) },
		"another node has led":    (*Judge).Reset,
	} {
		var j Judge
		look(&j, 0, time.Second, ms, ms)
		interrupt(&j)
		for at := 11; at <= 26; at++ {
			if got := look(&j, at, time.Second, ms, ms); (got != nil) != (at == 26) {
				t.Errorf("%s: successors at second %d: %v", name, at, got)
			}
		}
	}
}

func TestAShortStallCausesNoHandover(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var m Meter
		var j Judge
		stalls := rapid.SliceOfN(rapid.IntRange(100, 900), 1, 5).Draw(t, "milliseconds")
		for at := range 40 {
			if at < len(stalls) {
				m.Note(Append, second(at).Add(-time.Duration(stalls[at])*ms), second(at))
			}
			m.Note(Probe, second(at).Add(-ms), second(at))
			if got := look(&j, at, m.Typical(second(at)), ms, ms); got != nil {
				t.Fatalf("successors at second %d: %v", at, got)
			}
		}
	})
}

// Whichever node leads has the slow disk, and nodes forget everything when they restart.
func TestAClusterHandsOverOnceInFiveMinutes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ids := []string{"a", "b", "c"}
		judges := map[string]*Judge{"a": {}, "b": {}, "c": {}}
		delay := time.Duration(rapid.IntRange(0, 400).Draw(t, "delay")) * ms
		restartEvery := rapid.IntRange(50, 400).Draw(t, "restart every")
		leader := "a"
		var handovers []int
		for at := range 700 {
			now := second(at)
			if at%restartEvery == 0 {
				judges[ids[at/restartEvery%3]] = new(Judge)
			}
			for _, asker := range ids {
				for _, id := range ids {
					if id != asker {
						judges[asker].Hear(id, Report{Sync: ms, SinceHandover: judges[id].SinceHandover(now)}, now.Add(-delay), now.Add(delay))
					}
				}
			}
			others := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return id == leader })
			if next := judges[leader].Successors(now, time.Second, others); next != nil && (at+1)%restartEvery != 0 {
				judges[leader].HandedOver(now)
				judges[leader].Reset()
				leader, handovers = next[0], append(handovers, at)
			}
		}
		if len(handovers) != 3 {
			t.Fatalf("handovers at %v, want three", handovers)
		}
		for i := range 2 {
			if handovers[i+1]-handovers[i] < 298 { // what is passed on ages by the delay
				t.Fatalf("handovers at %v", handovers)
			}
		}
	})
}

func TestWhatIsKnownOfTheVoters(t *testing.T) {
	var j Judge
	others := []string{"b", "c"}
	j.Hear("b", Report{Sync: 2 * ms}, second(0), second(0).Add(200*ms))
	j.Hear("c", Report{Sync: 700 * ms}, second(3), second(3))
	for _, c := range []struct {
		at     int
		quorum time.Duration
		slow   bool
	}{{4, 5 * ms, true}, {7, 700 * ms, false}, {9, 0, false}} {
		if got := j.QuorumSync(second(c.at), 5*ms, others); got != c.quorum {
			t.Errorf("at second %d a majority syncs in %v, want %v", c.at, got, c.quorum)
		}
		if j.Slow(second(c.at), "b", others) || j.Slow(second(c.at), "c", others) != c.slow {
			t.Errorf("at second %d the wrong voters are slow", c.at)
		}
	}
	if sync, roundTrip := j.Last("b"); sync != 2*ms || roundTrip != 200*ms {
		t.Errorf("b syncs in %v and is %v away", sync, roundTrip)
	}
}

func TestOneLateAnswerDoesNotMakeAVoterDistant(t *testing.T) {
	var j Judge
	others := []string{"b", "c"}
	for at, c := range []struct{ trip, want time.Duration }{{ms, 2 * ms}, {900 * ms, 2 * ms}, {200 * ms, 200 * ms}, {210 * ms, 200 * ms}, {ms, 2 * ms}} {
		j.Hear("b", Report{}, second(at).Add(-c.trip), second(at))
		j.Hear("c", Report{}, second(at).Add(-2*ms), second(at))
		if got := j.LongestTrip(second(at), others); got != c.want {
			t.Errorf("at second %d the longest round trip is %v, want %v", at, got, c.want)
		}
	}
	if got := j.LongestTrip(second(10), others); got != 0 {
		t.Errorf("voters that do not answer are %v away", got)
	}
}

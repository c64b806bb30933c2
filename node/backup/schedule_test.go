package backup

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// withExtras is series, in which E is a sound extra backup and B a damaged one. C is a log backup that
// begins before the full backup in front of it, and so closes the gap to the log backups before that.
func withExtras(letters string) (all []Found, check func(Found) error) {
	all, check = series(strings.NewReplacer("E", "S", "B", "D", "C", "L").Replace(letters))
	for i := range all {
		all[i].Extra = letters[i] == 'E' || letters[i] == 'B'
		if letters[i] == 'C' {
			all[i].Metadata.FirstIndex--
		}
	}
	return all, check
}

func TestWhatTheScheduleKeeps(t *testing.T) {
	late := full(100).Timestamp
	two := Retention{Full: 2}.Keep(late)
	for _, test := range []struct {
		before string
		keep   Keep
		after  string
	}{
		{"SSEEEEEEE", two, "SS......E"},
		{"SLELELSLELEL", two, "SL..ELSL..EL"},
		{"SLELSLELS", two, "....SLELS"},
		{"SLECLECLEL", two, "SL.CL.CLEL"},
		{"SLECLELEL", two, "SL.CL..EL"},
		{"ELEL", two, "..EL"},
		{"SLELBL", two, "SLELBL"},
		{"SLELBLE", two, "SL....E"},
		{"SELDD", two, "SEL.D"},
		{"SSSDLDD", two, ".SS.L.D"},
		{"DDD", two, "DDD"},
		{"SSDD", Keep{Full: 2, Since: late}, ".SDD"},
		{"SEsE", two, "S.sE"},
		{"SEELEE", Retention{Full: 2}.Keep(full(3).Timestamp), "S.ELEE"},
		{"SSELEE", Keep{Full: 3, Since: late}, "..ELEE"},
	} {
		all, check := withExtras(test.before)
		pruning := prune(all, test.keep, check)

		after := []byte(test.before)
		for i, f := range all {
			if removes(pruning, f) {
				after[i] = '.'
			}
		}
		if string(after) != test.after {
			t.Errorf("%s with %+v leaves %s, want %s", test.before, test.keep, after, test.after)
		}
	}
}

func TestWhichBackupIsDue(t *testing.T) {
	for name, test := range map[string]struct {
		change      func(*Situation)
		early, late Due
	}{
		"an idle cluster":         {func(*Situation) {}, NotDue, Unchanged},
		"a write":                 {func(s *Situation) { s.Count++ }, NotDue, ScheduledDue},
		"an erasure":              {func(s *Situation) { s.ErasedIndex = 3 }, ExtraDue, ScheduledDue},
		"an earlier erasure":      {func(s *Situation) { s.ErasedIndex = 2 }, NotDue, ScheduledDue},
		"a late purge":            {func(s *Situation) { s.PurgedIndex = 2 }, ExtraDue, ScheduledDue},
		"a cut log":               {func(s *Situation) { s.ChainBroken = true }, ExtraDue, ScheduledDue},
		"a damaged extra one":     {func(s *Situation) { s.Unsound = s.Backups[1].Path }, ExtraDue, ScheduledDue},
		"a damaged scheduled one": {func(s *Situation) { s.Unsound = s.Backups[0].Path }, ScheduledDue, ScheduledDue},
		"only an extra one":       {func(s *Situation) { s.Backups = s.Backups[1:] }, ScheduledDue, ScheduledDue},
		"another cluster":         {func(s *Situation) { s.ClusterID = "c2" }, ScheduledDue, ScheduledDue},
	} {
		for age, want := range map[time.Duration]Due{time.Hour - time.Second: test.early, time.Hour: test.late} {
			all, _ := withExtras("SE")
			m := all[0].Metadata
			s := Situation{Now: m.Timestamp.Add(age), Backups: all, ClusterID: m.ClusterID, Digest: m.Digest, Count: m.AssertionCount}
			test.change(&s)
			if due, _ := (Retention{Interval: time.Hour}).Decide(s); due != want {
				t.Errorf("%s, after %v: %d, want %d", name, age, due, want)
			}
		}
	}
}

func TestAnErasurePushesOutAnAbandonedHistory(t *testing.T) {
	abandoned, current := full(50), full(31)
	abandoned.PurgedIndex = 40
	current.PurgedIndex = 30
	current.CommittedAt = 2000
	before := Found{Path: "before", Metadata: &abandoned}
	after := Found{Path: "after", Metadata: &current}

	for name, test := range map[string]struct {
		backups []Found
		age     time.Duration
		want    Due
	}{
		"it is the newest":      {[]Found{before}, 0, ExtraDue},
		"it is still there":     {[]Found{before, after}, time.Hour, ScheduledDue},
		"an unusable one stays": {[]Found{after, {Err: ErrDamaged}}, time.Hour, Unchanged},
	} {
		due, _ := Retention{Interval: time.Hour}.Decide(Situation{
			Now: abandoned.Timestamp.Add(test.age), Backups: test.backups, ClusterID: current.ClusterID, Digest: current.Digest, Count: current.AssertionCount,
			ErasedIndex: 30, PurgedIndex: 30, ErasedAt: time.Unix(2000, 0),
		})
		if due != test.want {
			t.Errorf("%s: %d, want %d", name, due, test.want)
		}
	}
}

func TestWindowsEndWhereTheLogIsMissing(t *testing.T) {
	var all []Found
	for _, m := range []Metadata{full(10), logOf(11, 15), full(20), logOf(16, 20), logOf(21, 25), logOf(28, 29), full(30), full(40), logOf(41, 45)} {
		all = append(all, Found{Metadata: &m})
	}

	var got [][2]uint64
	for _, w := range Windows(append(all, Found{Err: ErrDamaged})) {
		got = append(got, [2]uint64{w.From, w.To})
	}
	if want := [][2]uint64{{1010, 1025}, {1030, 1030}, {1040, 1045}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestALogManifestIsFetchedAgainOnlyIfItHasChanged(t *testing.T) {
	var version, fetches atomic.Int64
	name := Name(time.Unix(0, 0))
	handler := func(w http.ResponseWriter, r *http.Request) {
		tag := fmt.Sprint(version.Load())
		if strings.HasSuffix(r.URL.Path, MetadataName) {
			fetches.Add(1)
			serveObject(w, r, []byte(tag), tag, func(int) {})
			return
		}
		fmt.Fprintf(w, "<ListBucketResult><Contents><Key>%s/%s</Key><ETag>%s</ETag></Contents><Contents><Key>%s/%s</Key></Contents></ListBucketResult>",
			name, MetadataName, tag, name, segmentName(Log, 0))
	}

	withBucket(t, handler, func(t *testing.T, b *bucket) {
		for _, want := range []int64{1, 1, 2, 2} {
			version.Store(want)
			if _, err := b.Names(t.Context()); err != nil {
				t.Fatal(err)
			}
			content, err := readFile(b.Open(t.Context(), name), MetadataName, 10)
			if err != nil || string(content) != fmt.Sprint(want) || fetches.Load() != want {
				t.Errorf("version %d is read as %q after %d requests: %v", want, content, fetches.Load(), err)
			}
		}
	})
}

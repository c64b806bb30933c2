package auditlog

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestWhichReadsConcernASubject(t *testing.T) {
	own, other := []assertion.Hash{{2}, {1}}, []assertion.Hash{{2}}
	filter := Filter{Subjects: []string{"hills/Ben", "hills/Nevis:top"}, BroaderAliases: []string{"Beinn"}, Claims: own[1:], Outsiders: []string{"legal"}}
	naming := func(subjects ...string) Reach { return Reach{Subjects: subjects} }
	citesAll := Reach{CitesAll: true}

	const read, may, no = "read", "may cover", "no"
	for name, tc := range map[string]struct {
		read       v1.AuditRecord
		reach      Reach
		moreClaims bool
		want       string
	}{
		"names it":                      {reach: naming("x", "hills/Ben"), want: read},
		"cites it":                      {read: v1.AuditRecord{Claims: own}, reach: citesAll, want: read},
		"declares nothing":              {want: may},
		"cites all of others":           {read: v1.AuditRecord{Claims: other}, reach: citesAll, want: no},
		"has a full record":             {read: v1.AuditRecord{Claims: slices.Repeat(other, v1.MaxAuditedClaims)}, reach: citesAll, want: may},
		"may cite an unknown claim":     {read: v1.AuditRecord{Claims: other}, reach: citesAll, moreClaims: true, want: may},
		"shows nothing":                 {reach: citesAll, moreClaims: true, want: no},
		"names a part of its name":      {reach: naming("hills/Be"), want: no},
		"names a narrower subject":      {reach: naming("hills/Ben:top"), want: no},
		"names a broader subject":       {reach: naming("hills/Nevis"), want: may},
		"names the broadest subject":    {reach: naming("hills"), want: may},
		"names an alias of a broader":   {reach: naming("Beinn"), want: may},
		"cites all of a broader":        {reach: Reach{Subjects: []string{"hills"}, CitesAll: true}, want: no},
		"names its prefix":              {reach: naming("hills/B*"), want: may},
		"names another prefix":          {reach: naming("lakes/*"), want: no},
		"follows references":            {read: v1.AuditRecord{FollowedReferences: true}, reach: naming("huts/*"), want: may},
		"has another team's key":        {read: v1.AuditRecord{KeyID: "legal", FollowedReferences: true}, want: no},
		"is a scan that cites it":       {read: v1.AuditRecord{Claims: own, ConsoleScan: true}, reach: citesAll, want: may},
		"is a scan that names it":       {read: v1.AuditRecord{ConsoleScan: true}, reach: naming("hills/Ben"), want: may},
		"is a scan of another's claims": {read: v1.AuditRecord{Claims: other, ConsoleScan: true}, reach: citesAll, want: no},
	} {
		filter.MoreClaims = tc.moreClaims
		got := no
		if newMatcher(filter, func(*v1.AuditRecord) Reach { return tc.reach }).mark(&tc.read) {
			got = map[bool]string{false: read, true: may}[tc.read.MayCover]
		}
		if got != tc.want {
			t.Errorf("a read that %s: %s, want %s", name, got, tc.want)
		}
	}
}

// The clocks of the logs stand still, so they give out the same ids.
func TestOneCursorFindsEachReadOfSeveralLogsOnce(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	logs := []*Log{open(t, vfs.NewMem(), 500), open(t, vfs.NewMem(), 500), open(t, vfs.NewMem(), 500)}
	var want []string
	for i := range 200 {
		read := v1.AuditRecord{KeyID: []string{"ann", "bob"}[random.IntN(2)], RequestID: strconv.Itoa(i)}
		data, _ := json.Marshal(read)
		logs[random.IntN(len(logs))].Record("", data)
		if read.KeyID == "ann" {
			want = append(want, read.RequestID)
		}
	}
	slices.Sort(want)

	for _, limit := range []int{1, 7, 1000} {
		var got []string
		search := Search{Filter: Filter{Readers: []string{"Ann"}}, Until: new(uint64(1)), Limit: limit}
		for more := true; more; more = search.Before != 0 {
			var pages []Found
			for i, l := range logs {
				found, err := l.Search(t.Context(), fmt.Sprint("n", i), search, nil)
				if err != nil {
					t.Fatal(err)
				}
				pages = append(pages, found)
			}

			reads, next := Merge(pages, limit)
			for _, read := range reads {
				got = append(got, read.RequestID)
			}
			search.Before = next
		}

		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("with the limit %d: %v, want %v", limit, got, want)
		}
	}

	for _, l := range logs {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestALogIsCompleteAfterWhatItHasLost(t *testing.T) {
	var now atomic.Int64
	now.Store(100)
	l, err := Open("audit", Options{FS: vfs.NewMem(), MaxEntries: 3, Now: func() time.Time { return time.Unix(now.Load(), 0) }})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()

	check := func(kept, complete uint64) {
		t.Helper()
		got, err := l.coverage("n1")
		if err != nil || got.KeptFrom != kept || got.CompleteFrom != complete {
			t.Errorf("%+v, %v; want %d and %d", got, err, kept, complete)
		}
	}
	check(100, 100)

	for range 4 {
		now.Add(10)
		l.Record("", []byte("{}"))
	}
	check(111, 111)

	l.lose([]Entry{{ID: 140 * idsPerSecond}})
	check(121, 141)
}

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
	own, other := assertion.Hash{1}, assertion.Hash{2}
	filter := Filter{Subjects: []string{"hills/Ben", "hills/Nevis"}, Claims: []assertion.Hash{own}, Outsiders: []string{"legal"}}
	const read, may, no = "read", "may cover", "no"
	for _, tc := range []struct {
		read v1.AuditRecord
		want string
	}{
		{v1.AuditRecord{Path: "/v1/answer", Query: "subject=hills%2FNevis&predicate=height"}, read},
		{v1.AuditRecord{Path: "/v1/subjects/hills/Ben"}, read},
		{v1.AuditRecord{Path: "/v1/table", Query: "entity=x&entity=hills/Ben"}, read},
		{v1.AuditRecord{Path: "/v1/search", Claims: []assertion.Hash{other, own}}, read},
		{v1.AuditRecord{Path: "/v1/search", Claims: []assertion.Hash{other}}, no},
		{v1.AuditRecord{Path: "/v1/answer", Query: "subject=hills/Be"}, no},
		{v1.AuditRecord{Path: "/v1/audit/acts", Query: "subject=hills/Ben"}, no},
		{v1.AuditRecord{Path: "/v1/predicates"}, no},
		{v1.AuditRecord{Path: "/v1/query", Claims: slices.Repeat([]assertion.Hash{other}, v1.MaxAuditedClaims)}, may},
		{v1.AuditRecord{Path: "/v1/table", Query: "subject=hills"}, may},
		{v1.AuditRecord{Path: "/v1/table", Query: "subject=hills&exact=true"}, no},
		{v1.AuditRecord{Path: "/v1/watch", Query: "subject=hills/*"}, may},
		{v1.AuditRecord{Path: "/v1/watch", Query: "subject=lakes/*"}, no},
		{v1.AuditRecord{Path: "/v1/export", Query: "[erased]"}, may},
		{v1.AuditRecord{Path: "/v1/verdicts", Query: "subject=hills/B&by=height"}, may},
		{v1.AuditRecord{Path: "/v1/verdicts"}, no},
		{v1.AuditRecord{Path: "/v1/decisions/report"}, may},
		{v1.AuditRecord{Path: "/v1/decisions/report", Query: "preview=false"}, no},
		{v1.AuditRecord{Path: "/v1/sources/ab/impact"}, may},
		{v1.AuditRecord{Path: "/v1/find", Query: "subject=huts/&where=hill.height", FollowedReferences: true}, may},
		{v1.AuditRecord{Path: "/v1/table", KeyID: "legal", FollowedReferences: true}, no},
		{v1.AuditRecord{Path: "/v1/export", KeyID: "legal"}, no},
	} {
		got := no
		if newMatcher(filter).mark(&tc.read) {
			got = map[bool]string{false: read, true: may}[tc.read.MayCover]
		}
		if got != tc.want {
			t.Errorf("%s?%s: %s, want %s", tc.read.Path, tc.read.Query, got, tc.want)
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
				found, err := l.Search(t.Context(), fmt.Sprint("n", i), search)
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

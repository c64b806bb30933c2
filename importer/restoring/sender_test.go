package restoring

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/claims/history"
)

// node keeps the requests, and gives the same answer to each.
type node struct {
	requests [][]v1.RestoreRecord
	answer   v1.RestoreResponse
	err      error
}

func (n *node) RestoreInOrder(_ context.Context, request v1.RestoreRequest) (*v1.RestoreResponse, error) {
	n.requests = append(n.requests, request.Records)
	return &n.answer, n.err
}

func decision(subject, reason string) *assertion.Settlement {
	return &assertion.Settlement{Subject: subject, Predicate: "p", Reason: reason}
}

func send(t *testing.T, s *Sender, records ...Record) {
	t.Helper()
	for _, r := range records {
		if err := s.Add(t.Context(), r); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestRequestsKeepToTheirLimitsAndKeepLogEntriesTogether(t *testing.T) {
	small := &assertion.Label{Subject: "s", Predicate: "p", Object: assertion.Number(1)}
	large := &assertion.Source{Content: strings.Repeat("x", client.RequestBytes/3)}
	huge := &assertion.Source{Content: strings.Repeat("x", client.RequestBytes)}
	for name, c := range map[string]struct {
		entry assertion.Entry
		// entries has the number of records in each log entry, and want that in each request.
		entries, want []int
	}{
		"nothing":                  {small, nil, nil},
		"a full request":           {small, slices.Repeat([]int{1}, 1000), []int{1000}},
		"one record more":          {small, slices.Repeat([]int{1}, 1001), []int{1000, 1}},
		"an entry across the end":  {small, []int{1, 600, 600, 1}, []int{601, 601}},
		"an entry beyond a limit":  {small, []int{1, 1500}, []int{1, 1000, 500}},
		"large records":            {large, []int{1, 1, 1, 2}, []int{2, 1, 2}},
		"records that fit nowhere": {huge, []int{1, 1}, []int{1, 1}},
		"entries with decisions":   {decision("s", "r"), slices.Repeat([]int{2}, 33), []int{32, 32, 2}},
	} {
		var records []Record
		for index, count := range c.entries {
			for range count {
				records = append(records, Record{Entry: c.entry, LogIndex: uint64(index + 1), Line: len(records)})
			}
		}
		var to node
		var answered []Record
		send(t, NewSender(&to, func(some []Record, _ *v1.RestoreResponse) { answered = append(answered, some...) }), records...)
		var sizes []int
		for _, request := range to.requests {
			sizes = append(sizes, len(request))
		}
		if !slices.Equal(sizes, c.want) || !slices.EqualFunc(answered, records, func(a, b Record) bool { return a.Line == b.Line }) {
			t.Errorf("%s: the requests have %v records, want %v; %d were answered", name, sizes, c.want, len(answered))
		}
	}
}

func TestTheFirstRecordOfAHistoryNamesWhatTheNodeHasTaken(t *testing.T) {
	first, refused, third, alias := decision("a", "1"), decision("a", "2"), decision("a", "3"), &assertion.Alias{Name: "a", Canonical: "p"}
	to := node{answer: v1.RestoreResponse{Refused: []v1.RestoreRefusal{{Record: 1}}, Skipped: []int{4}}}
	s := NewSender(&to, func([]Record, *v1.RestoreResponse) {})
	send(t, s, Record{Entry: first}, Record{Entry: refused}, Record{Entry: third}, Record{Entry: alias}, Record{Entry: decision("a", "erased")})
	send(t, s, Record{Entry: &assertion.Seeds{}}, Record{Entry: first}, Record{Entry: first}, Record{Entry: alias}, Record{Entry: decision("b", "1")})
	digest := func(entries ...assertion.Entry) *assertion.Hash {
		var h assertion.Hash
		for _, e := range entries {
			var err error
			if h, err = history.Extend(h, e); err != nil {
				t.Fatal(err)
			}
		}
		return &h
	}
	for i, want := range []*assertion.Hash{nil, digest(first, third), nil, digest(alias), digest()} {
		if got := to.requests[1][i].Previous; fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("record %d continues %v, want %v", i, got, want)
		}
	}
}

func TestARecordIsSentWithItsAdmissionAndIndex(t *testing.T) {
	var to node
	send(t, NewSender(&to, func([]Record, *v1.RestoreResponse) {}),
		Record{Entry: decision("a", "1"), Admission: assertion.Admission{Authority: "root"}, LogIndex: 7, Overrule: true})
	sent := to.requests[0][0]
	kind, _, admission, err := assertion.OpenEntry(sent.Record)
	if err != nil || kind != assertion.KindSettlement || admission.Authority != "root" || sent.LogIndex != 7 || !sent.Overrule {
		t.Errorf("sent %+v, a %s by %q: %v", sent, kind, admission.Authority, err)
	}
}

func TestAFailedRequestIsAnError(t *testing.T) {
	s := NewSender(&node{err: client.ErrUnreachable}, func([]Record, *v1.RestoreResponse) { t.Error("a failed request was answered") })
	var err error
	for index := uint64(1); index <= maxDecidingEntries+1 && err == nil; index++ {
		err = s.Add(t.Context(), Record{Entry: decision("a", "1"), LogIndex: index})
	}
	if !errors.Is(err, client.ErrUnreachable) {
		t.Errorf("the error is %v", err)
	}
}

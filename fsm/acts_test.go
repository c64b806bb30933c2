package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
)

func TestAnActIsStoredOnlyWithWhatItDescribes(t *testing.T) {
	act := func(id string) *assertion.AuditEvent {
		return &assertion.AuditEvent{ID: id, Topic: assertion.ActMember}
	}
	write := func(e assertion.Entry, id string) []byte {
		record, err := assertion.AppendEntry(nil, &assertion.Admitted{Entry: e, Admission: assertion.Admission{Act: act(id)}})
		if err != nil {
			t.Fatal(err)
		}
		return EncodeWrite(FormatVersion, testTime, [][]byte{record})
	}
	alias := &assertion.Alias{Name: "Dam", Canonical: "Weir"}
	logs := []*raft.Log{
		{Term: 1, Data: EncodeFormatWithAct(testTime, FormatVersion, act("raise"))},
		{Term: 1, Data: write(alias, "alias")},
		{Term: 1, Data: write(alias, "changes nothing")},
		{Term: 1, Data: write(&assertion.QuarantineReview{Reviewer: "r", Reason: "no such claim"}, "refused")},
		{Term: 1, Data: EncodeAnnounce(testTime, act("replaced"))},
		{Term: 1, Data: EncodeAnnounce(testTime, act("join"))},
		{Term: 1, Data: EncodeTermStart(testTime, "n1")}, // a leader also writes these within its term
		{Term: 1, Type: raft.LogConfiguration},
		{Term: 1, Type: raft.LogConfiguration},
		{Term: 1, Data: EncodeAnnounce(testTime, act("its leader was lost"))},
		{Term: 2, Type: raft.LogConfiguration},
	}
	for i, log := range logs {
		log.Index = uint64(i + 1)
		if log.Type == raft.LogConfiguration {
			log.Data = raft.EncodeConfiguration(raft.Configuration{})
		}
	}
	for _, size := range []int{1, len(logs)} {
		f, err := Open(t.TempDir(), Options{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Close() })
		for batch := range slices.Chunk(logs, size) {
			f.ApplyBatch(batch)
		}
		view, err := f.View()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = view.Close() })
		var got []string
		err = view.Acts(assertion.Position{}, func(r assertion.Recorded[*assertion.AuditEvent]) bool {
			got = append(got, fmt.Sprintf("%d.%d %s", r.Commit.Index, r.Commit.Offset, r.Entry.ID))
			return true
		})
		if want := []string{"8.0 join", "2.1 alias", "1.0 raise"}; err != nil || !slices.Equal(got, want) {
			t.Errorf("in batches of %d: %q, %v; want %q", size, got, err, want)
		}
	}
}

package imported_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/imported"
)

// find also returns how many events it has read.
func find(t *testing.T, acts []*assertion.AuditEvent, subject string, forAdmin bool) (_ v1.EarlierExports, read int) {
	t.Helper()
	slices.SortFunc(acts, func(a, b *assertion.AuditEvent) int { return strings.Compare(a.ID, b.ID) })
	walk := func(prefix string, visit func(*assertion.AuditEvent) bool) error {
		for _, act := range acts {
			if !strings.HasPrefix(act.ID, prefix) {
				continue
			}

			read++
			if !visit(act) {
				break
			}
		}
		return nil
	}

	found, err := imported.Find(walk, v1.ImportedExport{Database: "d", Subject: subject}, forAdmin)
	if err != nil {
		t.Fatal(err)
	}
	return found, read
}

func importOf(subject string, index uint64, byAdmin bool) *assertion.AuditEvent {
	return imported.Event(v1.ImportedExport{Database: "d", Subject: subject, Index: index}, byAdmin)
}

func refreshOf(subject string, index uint64, byAdmin bool) *assertion.AuditEvent {
	return imported.Event(v1.ImportedExport{Database: "d", Subject: subject, Index: index, Refresh: true, Digest: &assertion.Hash{byte(index)}}, byAdmin)
}

func TestAnAdministratorReliesOnlyOnAdministrators(t *testing.T) {
	const admin, writer = true, false
	digested := func(index, digestIndex uint64) v1.EarlierExports {
		return v1.EarlierExports{Index: index, Digest: &assertion.Hash{byte(digestIndex)}, DigestIndex: digestIndex}
	}

	for name, c := range map[string]struct {
		acts                []*assertion.AuditEvent
		forAdmin, forWriter v1.EarlierExports
	}{
		"no record": {},
		"other selections and databases": {
			[]*assertion.AuditEvent{
				importOf("ward/*", 20, writer), importOf("", 10, admin), refreshOf("ward/*", 30, admin), importOf("yard/*", 40, admin),
				imported.Event(v1.ImportedExport{Database: "other", Index: 50}, admin),
			},
			v1.EarlierExports{Index: 10}, v1.EarlierExports{Index: 20},
		},
		"only a writer's": {
			[]*assertion.AuditEvent{importOf("", 20, writer)},
			v1.EarlierExports{Index: 20, Unconfirmed: true}, v1.EarlierExports{Index: 20},
		},
		"a writer's later refresh": {
			[]*assertion.AuditEvent{importOf("", 10, admin), refreshOf("ward/bed", 20, admin), refreshOf("ward/bed", 30, writer)},
			digested(10, 30), digested(10, 30),
		},
		"a writer's later changes": {
			[]*assertion.AuditEvent{importOf("", 10, admin), refreshOf("ward/bed", 20, admin), importOf("", 30, writer)},
			v1.EarlierExports{Index: 10, DigestIndex: 20}, digested(30, 20),
		},
		"a writer's earlier refresh": {
			[]*assertion.AuditEvent{importOf("", 10, admin), refreshOf("ward/bed", 20, writer), refreshOf("ward/bed", 30, admin)},
			digested(10, 30), digested(10, 30),
		},
	} {
		for forAdmin, want := range map[bool]v1.EarlierExports{admin: c.forAdmin, writer: c.forWriter} {
			got, _ := find(t, c.acts, "ward/bed", forAdmin)
			if !reflect.DeepEqual(got, want) {
				t.Errorf("%s, for an administrator: %t: got %+v, want %+v", name, forAdmin, got, want)
			}
		}
	}
}

func TestALongHistoryIsNotRead(t *testing.T) {
	var acts []*assertion.AuditEvent
	for index := uint64(1); index <= 300; index++ {
		acts = append(acts, importOf("ward/*", index, true), importOf("ward/*", index, false), refreshOf("ward/*", 300+index, true))
		acts = append(acts, imported.Event(v1.ImportedExport{Database: "other", Index: 1000 + index}, true))
	}

	found, read := find(t, acts, "ward/*", true)
	if found.Index != 300 || found.DigestIndex != 600 || read > 8 {
		t.Errorf("got %+v from %d events", found, read)
	}
}

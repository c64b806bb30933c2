package ingest_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func (f *fixture) restore(entries ...assertion.Entry) *v1.RestoreResponse {
	f.t.Helper()
	var records [][]byte
	for _, e := range entries {
		record, err := assertion.AppendEntry(nil, e)
		f.must(err)
		records = append(records, record)
	}
	answer, err := f.Restore(f.t.Context(), with(assertion.RoleAdmin, ""), records)
	f.must(err)
	return answer
}

func TestARestoreOnlyAdds(t *testing.T) {
	type entries = []assertion.Entry
	claim, red, blue, grey := says("ann", "sky", "blue"), settles("sky", "red"), settles("sky", "blue"), settles("sky", "grey")
	source := func(title string) *assertion.Source { return &assertion.Source{Hash: assertion.Hash{1}, Title: title} }
	key := func(revision uint64) *assertion.APIKey {
		return &assertion.APIKey{ID: "k", Revision: revision, Role: assertion.RoleWrite}
	}
	atAPoint := &assertion.Revocation{AgentID: claimtest.Agent("ann"), Timestamp: now, After: &assertion.LogPoint{Index: 1}}
	joins, leaves := &assertion.Alias{Name: "a", Canonical: "b"}, &assertion.Alias{Name: "a", Canonical: "b", Removed: true}
	listed := *atAPoint
	listed.Voids = []assertion.Voided{}
	for name, c := range map[string]struct {
		held, restored  entries
		added, existing int
		refused         []string
	}{
		"new entries":                  {nil, entries{claim, votes("ben", claim), source("old")}, 3, 0, nil},
		"a claim that is there":        {entries{claim}, entries{claim}, 0, 1, nil},
		"a newer description stays":    {entries{source("new")}, entries{source("old")}, 0, 1, nil},
		"a newer API key stays":        {entries{key(1), key(2)}, entries{key(1)}, 0, 1, nil},
		"an erased claim stays erased": {entries{claim, &assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{claim.ContentHash()}}}, entries{claim}, 0, 1, nil},
		"a history is continued":       {entries{red}, entries{red, blue}, 1, 1, nil},
		"a history went another way":   {entries{grey, blue}, entries{red, blue, red}, 0, 3, nil},
		"a newer alias stays":          {entries{joins}, entries{leaves}, 0, 1, nil},
		"an alias's history goes on":   {entries{joins}, entries{joins, leaves}, 1, 1, nil},
		"an alias that was set again":  {entries{joins, leaves, joins}, entries{joins, leaves}, 0, 2, nil},
		"each record by itself": {nil, entries{forged(), votes("ben", claim), claim}, 1, 0,
			[]string{"0 " + assertion.CodeSignatureInvalid, "1 " + v1.CodeTargetNotFound}},
		"the cluster's own entries": {nil, entries{&assertion.NodeKey{NodeID: "n1", Key: claimtest.Agent("n1")}}, 0, 0, []string{"0 " + assertion.CodeRecordInvalid}},
		"a point in another log":    {nil, entries{atAPoint, &assertion.Admitted{Entry: &listed, Admission: assertion.Admission{Authority: "elsewhere"}}}, 1, 0, []string{"0 " + assertion.CodeKeyChangeInvalid}},
	} {
		answer := newFixture(t).holds(c.held...).restore(c.restored...)
		var refused []string
		for _, r := range answer.Refused {
			refused = append(refused, fmt.Sprint(r.Record, " ", r.Code))
		}
		if answer.Added != c.added || answer.Existing != c.existing || !slices.Equal(refused, c.refused) {
			t.Errorf("%s: %+v", name, answer)
		}
	}
}

func TestARestoreRecordsOnlyTheKeyThatSentIt(t *testing.T) {
	claim := says("ann", "sky", "blue")
	source := &assertion.Source{Hash: assertion.Hash{1}, Title: "an atlas"}
	teamOwner := scope.Owner(&assertion.APIKey{ID: "noor@example.com", SubjectPrefix: "team/"})
	for name, c := range map[string]struct {
		entry          assertion.Entry
		recorded, want string
	}{
		"an entry without a key": {retracts("ann", claim), "", ""},
		"an entry with a key":    {retracts("ben", claim), "elsewhere", "admin"},
		"a decision":             {settles("sky", "blue"), "", "admin"},
		"a source of a key":      {source, "elsewhere", ""},
		"a source of a team":     {source, teamOwner, teamOwner},
	} {
		f := newFixture(t)
		f.restore(&assertion.Admitted{Entry: c.entry, Admission: assertion.Admission{Authority: c.recorded, Work: &assertion.Work{Nonce: 1}}})
		if len(f.sent) != 1 || f.sent[0].Admission.Authority != c.want || f.sent[0].Admission.Work != nil {
			t.Errorf("%s: sent %+v, want the authority %q", name, f.sent, c.want)
		}
	}
	f := newFixture(t)
	f.restore(&assertion.QuarantineReview{Claim: claim.ContentHash(), Reviewer: "elsewhere", Reason: "spam"})
	if by := f.sent[0].Entry.(*assertion.QuarantineReview).Reviewer; by != "admin" {
		t.Errorf("a review is restored as that of %q", by)
	}
}

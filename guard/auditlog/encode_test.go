package auditlog_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
)

func TestAReadIsEncodedAsByTheStandardLibrary(t *testing.T) {
	for _, record := range []v1.AuditRecord{
		{Claims: []assertion.Hash{}},
		{Claims: []assertion.Hash{}, CitesAll: true, ConsoleScan: true, FollowedReferences: true},
		{Node: "n1", KeyID: "k", AskedAt: 7, Path: "/v1/answer", Query: "subject=a&predicate=b", Index: 9, Consistency: "local", Claims: []assertion.Hash{{1}}, RequestID: "r"},
		{ID: "n1-5", AgentID: assertion.AgentID{0xab}, Path: "/v1/subjects/\"<é>\\\n\x00\xff\u2028", Claims: []assertion.Hash{{1}, {0xfe}}},
	} {
		want, err := json.Marshal(record)
		if err != nil {
			t.Fatal(err)
		}

		// The two write the replacement for an invalid byte differently, and JSON reads both alike.
		got := strings.ReplaceAll(string(auditlog.EncodeRead(&record)), `\ufffd`, "\ufffd")
		if got != string(want) {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

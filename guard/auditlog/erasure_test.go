package auditlog_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/guard/auditlog"
)

func TestTheWordsOfARecallAreNotKept(t *testing.T) {
	for target, want := range map[string]string{
		"/v1/search?q=My+code+is+7731.&by=value&limit=5": "by=value&limit=5",
		"/v1/search?q=a&by=recall":                       "by=recall",
		"/v1/search?q=a&by=context":                      "by=context",
		"/v1/search?%71=a&by=%76alue&q=b":                "by=value",
		"/v1/search?q=goats&limit=5":                     "q=goats&limit=5",
		"/v1/query?subject=a&by=value":                   "subject=a&by=value",
	} {
		path, query, _ := strings.Cut(target, "?")
		if got := auditlog.KeptQuery(path, query); got != want {
			t.Errorf("%s is kept as %s", target, got)
		}
	}
	older := `{"path":"/v1/search","query":"by=value&q=zebra"}`
	if got := string(auditlog.ErasureRedactor(nil)([]byte(older))); strings.Contains(got, "zebra") || !strings.Contains(got, "by=value") {
		t.Errorf("an erasure leaves of an older record %s", got)
	}
}

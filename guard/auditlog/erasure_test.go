package auditlog_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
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
}

// afterErasure redacts a record for an erasure at the log index 10. Bob, Zelda Smith and price still have claims.
func afterErasure(t rapid.TB, record v1.AuditRecord) (kept v1.AuditRecord) {
	redact := auditlog.ErasureRedactor(auditlog.Erased{
		Index: 10, At: 1000, Routes: []string{"/v1/query", "/v1/subjects/{name}", "/v1/sources/{hash}", "/v1/sources/{hash}/impact"},
		Erasures: []*assertion.Erasure{{Names: []assertion.NameHash{assertion.HashName("Zelda Quimby"), assertion.HashName("100")}, Words: assertion.HashWords("Zelda Quimby")}},
		HasClaims: func(q assertion.Question) bool {
			return q.Subject == "Bob" || q.Subject == "Zelda Smith" || q.Predicate == "price"
		},
	})
	data, err := json.Marshal(record)
	once := redact(data)
	if err != nil || json.Unmarshal(once, &kept) != nil || string(redact(once)) != string(once) {
		t.Fatalf("%s becomes %s, and then %s: %v", data, once, redact(once), err)
	}
	return kept
}

func TestWhatAnErasureLeavesOfARead(t *testing.T) {
	const same = ""
	for target, want := range map[string]struct{ earlier, later string }{
		"/v1/query?subject=Bob&predicate=price": {same, same},
		"/v1/query?subject=Zelda+Smith":         {same, same},
		"/v1/subjects/Bob?":                     {same, same},
		"/v1/query?subject=Bob&limit=100":       {"/v1/query?subject=Bob&[erased]", same},
		"/v1/query?subject=price&predicate=Bob": {"/v1/query?[erased]", same},
		"/v1/query?subject=100":                 {"/v1/query?[erased]", "/v1/query?[erased]"},
		"/v1/query?contains=quimby&limit=5":     {"/v1/query?[erased]", "/v1/query?limit=5&[erased]"},
		"/v1/subjects/a/Zelda Quimby?":          {"/v1/subjects/{name}?", "/v1/subjects/{name}?"},
		"/v1/sources/ab/impact?":                {"/v1/sources/{hash}/impact?", same},
		"/v1/unknown?":                          {"[erased]?", same},
	} {
		path, query, _ := strings.Cut(target, "?")
		for when, want := range map[[2]uint64]string{{9, 1000}: want.earlier, {10, 999}: want.earlier, {10, 1000}: want.later} {
			got := afterErasure(t, v1.AuditRecord{Path: path, Query: query, Index: when[0], AskedAt: when[1]})
			if got.Path+"?"+got.Query != cmp.Or(want, target) {
				t.Errorf("%s at %v becomes %s?%s", target, when, got.Path, got.Query)
			}
		}
	}
}

func TestAnEarlierReadKeepsNoWordWhereverItIs(t *testing.T) {
	pieces := rapid.SliceOf(rapid.SampledFrom([]string{"WORD", "subject=", "predicate=", "Bob", "price", "&", "=", ";", "%", "/", "/v1/subjects/", "/v1/query"}))
	text := rapid.Map(pieces, func(p []string) string { return strings.Join(p, "") })
	rapid.Check(t, func(t *rapid.T) {
		got := afterErasure(t, v1.AuditRecord{Path: text.Draw(t, "path"), Query: text.Draw(t, "query"), RequestID: text.Draw(t, "id"),
			KeyID: "app", AskedAt: 7, Claims: []assertion.Hash{{1}}})
		if strings.Contains(fmt.Sprint(got), "WORD") || got.KeyID != "app" || got.AskedAt != 7 || len(got.Claims) != 1 {
			t.Fatalf("%+v", got)
		}
	})
}

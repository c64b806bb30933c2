package httpapi_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/tests/testkit/access"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestAWriteOnlyKeyIsRefusedEveryReadThatItsWritesDoNotNeed(t *testing.T) {
	f := guarded(t)
	supplier := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleWrite, Sources: &[]string{"mill"}}).Secret
	feed := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleWrite, Sources: &[]string{"mill"}, WriteOnly: new(false)}).Secret
	needed := []string{
		"/v1/assert/prepare", "/v1/texts/prepare", "/v1/forget/prepare", "/v1/correct/prepare", "/v1/signers/check", "/v1/lenses", "/v1/admission/status", "/v1/signing-keys", "/v1/spellings",
		"/v1/assertions/{hash}", "/v1/hashes/{prefix}", "/v1/imports", "/v1/imports/{hash}", "/v1/imports/{hash}/records",
	}

	for _, r := range f.server.Routes() {
		if access.Expected()[r.Method+" "+r.Path] != auth.Read {
			continue
		}

		target := strings.ReplaceAll(r.Path, "{hash}", strings.Repeat("0", 64)) + "?unknown=1" // which ends a watch too
		if status := f.do(r.Method, target, "", supplier).Code; (status != http.StatusForbidden) != slices.Contains(needed, r.Path) {
			t.Errorf("%s %s answers a write-only key with %d", r.Method, r.Path, status)
		}
		if f.do(r.Method, target, "", feed).Code == http.StatusForbidden {
			t.Errorf("%s %s refuses a key that may read", r.Method, r.Path)
		}
	}
}

func TestAWriteOnlyKeyIsShownNoValueOfAnotherSource(t *testing.T) {
	f := guarded(t)
	supplier := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleWrite, Sources: &[]string{"mill"}}).Secret
	price := func(source, value string) *assertion.Assertion { // both have the same signer, as behind one service
		a := &assertion.Assertion{Subject: "Flour", Predicate: "price", Object: assertion.Text(value), Confidence: 1,
			SourceClass: assertion.Expert, SourceHash: assertion.SourceNamed(source), Timestamp: now}
		a.Sign(claimtest.Key(1), now)
		return a
	}
	rival, own := price("bakery", "a secret"), price("mill", "two coins")
	right := price("mill", "three coins")
	right.Signatures = []assertion.Signature{}
	agent := `"agent_id":"` + rival.Signatures[0].AgentID.String() + `"`
	f.record(rival)
	f.record(&assertion.Schema{Name: "price", Type: assertion.TypeNumber})

	for _, tc := range []struct {
		method, target, body string
		status               int
		shows                string
	}{
		{"POST", "/v1/assert", text(t, own), 201, "created"},
		{"GET", "/v1/query?subject=Flour&source=mill", "", 200, "two coins"},
		{"GET", "/v1/query?subject=Flour&predicate=prize&source=mill", "", 200, ""},
		{"GET", "/v1/query?subject=Flour&source=bakery", "", 403, "--allow-reads"},
		{"GET", "/v1/query?subject=Flour&predicate=price&source=mill&lens=consensus", "", 403, ""},
		{"GET", "/v1/assertions/" + own.ContentHash().Short(), "", 200, "two coins"},
		{"GET", "/v1/assertions/" + rival.ContentHash().String(), "", 403, ""},
		{"GET", "/v1/hashes/" + rival.ContentHash().Short(), "", 404, ""},
		{"GET", "/v1/sources/" + own.SourceHash.String(), "", 200, ""},
		{"GET", "/v1/sources/" + rival.SourceHash.String(), "", 403, ""},
		{"GET", "/v1/predicates?name=price", "", 200, "two coins"},
		{"POST", "/v1/correct/prepare", `{"claims":[` + text(t, right) + `],` + agent + `}`, 200, "two coins"},
		{"POST", "/v1/correct/prepare", `{"claims":[` + text(t, right) + `],"corrects":["` + rival.ContentHash().String() + `"],` + agent + `}`, 200, ""},
		{"POST", "/v1/forget/prepare", `{"subject":"Flour","predicate":"price","records":true,` + agent + `}`, 200, "two coins"},
		{"POST", "/v1/forget/prepare", `{"text":"` + assertion.TextID(rival.SourceHash) + `","records":true,` + agent + `}`, 403, ""},
		{"POST", "/v1/texts/prepare", `{"messages":[{"text":"Hello."}],"source":"bakery",` + agent + `}`, 403, ""},
	} {
		w := f.do(tc.method, tc.target, tc.body, supplier, jsonType)
		if body := w.Body.String(); w.Code != tc.status || !strings.Contains(body, tc.shows) || strings.Contains(body, "a secret") || strings.Contains(body, "did_you_mean") {
			t.Errorf("%s %s: %d %s", tc.method, tc.target, w.Code, body)
		}
	}
}

func TestAKeyWithAPrefixSpeaksForTheSourcesThatAreNamedSo(t *testing.T) {
	f := guarded(t)
	root := "X-API-Key: " + rootSecret
	trials := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleWrite, Sources: &[]string{"trials/*"}}).Secret
	byHash := func(source, value string) string {
		a := &assertion.Assertion{Subject: "Zinc", Predicate: "effect", Object: assertion.Text(value), Confidence: 1,
			SourceClass: assertion.Expert, SourceHash: assertion.SourceNamed(source), Timestamp: now}
		a.Sign(claimtest.Key(1), now)
		return text(t, a)
	}
	named := func(source, name, value string) string {
		return `{"source":"` + name + `",` + byHash(source, value)[1:]
	}
	hash := func(source string) string { return assertion.SourceNamed(source).String() }

	for _, tc := range []struct {
		key, method, target, body string
		status                    int
		shows                     string
	}{
		{root, "POST", "/v1/keys", `{"role":"write","sources":["*"]}`, 400, "nothing stands before"},
		{root, "POST", "/v1/assert", named("forum/1", "forum/1", "a secret"), 201, ""},
		{root, "POST", "/v1/sources", `{"hash":"` + hash("forum/1") + `","title":"trials/9","source_class":"Expert"}`, 201, ""},
		{trials, "POST", "/v1/assert", byHash("trials/1", "none"), 403, "by its name"},
		{trials, "GET", "/v1/query?source_hash=" + hash("trials/1"), "", 200, ""},
		{trials, "POST", "/v1/assert", named("trials/1", "trials/1", "none"), 201, ""},
		{trials, "POST", "/v1/assert", byHash("trials/1", "slight"), 201, ""},
		{trials, "POST", "/v1/assert", named("forum/1", "forum/1", "none"), 403, "trials/*"},
		{trials, "POST", "/v1/assert", named("forum/1", "trials/1", "none"), 400, ""},
		{trials, "POST", "/v1/assert", byHash("forum/1", "none"), 403, ""},
		{trials, "GET", "/v1/query?source_hash=" + hash("trials/1"), "", 200, "slight"},
		{trials, "GET", "/v1/sources/" + hash("trials/1"), "", 200, "trials/1"},
		{trials, "GET", "/v1/query?source=forum/1", "", 200, `"assertions":[]`},
		{trials, "GET", "/v1/sources/" + hash("forum/1"), "", 404, ""},
		{trials, "POST", "/v1/sources/trials%2F*/retract", `{"reason":"flawed"}`, 403, ""},
		{root, "POST", "/v1/sources/trials%2F*/retract", `{"reason":"flawed"}`, 201, `"sources":[{"name":"trials/1","hash":"` + hash("trials/1") + `","was":"active"}]`},
		{root, "POST", "/v1/sources/trials%2F%2A/retract", `{"reason":"flawed"}`, 200, `"was":"retracted"`},
		{root, "POST", "/v1/sources/*/retract", `{"reason":"flawed"}`, 400, "nothing stands before"},
	} {
		w := f.do(tc.method, tc.target, tc.body, tc.key, jsonType)
		if body := w.Body.String(); w.Code != tc.status || !strings.Contains(body, tc.shows) || tc.key == trials && strings.Contains(body, "a secret") {
			t.Errorf("%s %s: %d %s", tc.method, tc.target, w.Code, body)
		}
	}
}

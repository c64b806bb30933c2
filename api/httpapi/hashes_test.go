package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// claimsWithOnePrefix finds claims on two subjects whose hashes begin alike.
func claimsWithOnePrefix(one, other string) (a, b *assertion.Assertion, prefix string) {
	seen := map[string]*assertion.Assertion{}
	for i := 0; ; i++ {
		c := claim(func(c *assertion.Assertion) {
			c.Subject, c.Object = []string{one, other}[i%2], assertion.Number(float64(i))
			c.SourceHash = assertion.Hash{0xff, 0xff, 0xff, byte(i % 2)}
		})
		prefix = c.ContentHash().String()[:assertion.MinHashDigits]
		if c.Subject == one {
			seen[prefix] = c
		} else if seen[prefix] != nil {
			return signed(seen[prefix], one), signed(c, other), prefix
		}
	}
}

func TestShortHashes(t *testing.T) {
	f := guarded(t)
	ours, theirs, prefix := claimsWithOnePrefix("ours", "theirs")
	edition, ballot := epoch("x", "2026", nil), vote("x", ours.ContentHash(), 1)
	registered := assertion.Hash{1}
	for _, e := range []assertion.Entry{ours, theirs, edition, ballot, &assertion.Source{Hash: registered}, &assertion.Source{Hash: ours.SourceHash}} {
		f.record(e)
	}
	scoped := f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "ours"}).Secret
	our, their := ours.ContentHash().String(), theirs.ContentHash().String()
	for _, c := range []struct{ target, forAll, inScope string }{
		{"hashes/" + prefix, v1.CodeHashAmbiguous, our},
		{"assertions/" + prefix, v1.CodeHashAmbiguous, our},
		{"hashes/" + our[:11], our, our},
		{"trace/" + our[:63], our, our},
		{"hashes/" + their[:12], their, v1.CodeAssertionNotFound},
		{"assertions/" + their, their, v1.CodeAssertionNotFound},
		{"trace/" + their, their, v1.CodeAssertionNotFound},
		{"hashes/ffffff?kind=source", v1.CodeHashAmbiguous, ours.SourceHash.String()},
		{"sources/ffffff00", ours.SourceHash.String(), ours.SourceHash.String()},
		{"hashes/010000?kind=source", registered.String(), v1.CodeNotFound},
		{"epochs/" + edition.Hash().Short(), edition.Hash().String(), v1.CodeNotFound},
		{"hashes/" + ballot.Hash().Short() + "?kind=epoch", v1.CodeNotFound, v1.CodeNotFound},
		{"hashes/" + claimtest.Agent("theirs").Short() + "?kind=agent", claimtest.Agent("theirs").String(), v1.CodeNotFound},
		{"hashes/" + our[:5], assertion.CodeHashInvalid, assertion.CodeHashInvalid},
		{"hashes/" + our + "0", assertion.CodeHashInvalid, assertion.CodeHashInvalid},
		{"hashes/" + prefix + "?kind=vote", v1.CodeInvalidParameter, v1.CodeInvalidParameter},
	} {
		for secret, want := range map[string]string{rootSecret: c.forAll, scoped: c.inScope} {
			if w := f.do(http.MethodGet, "/v1/"+c.target, "", "X-API-Key: "+secret); !strings.Contains(w.Body.String(), `"`+want+`"`) {
				t.Errorf("%s: want %s, got %s", c.target, want, w.Body)
			}
		}
	}
	w := f.do(http.MethodPost, "/v1/sources/ffffff/retract", `{"reason":"r"}`, jsonType, "X-API-Key: "+rootSecret)
	if p := refused(t, w, http.StatusConflict, v1.CodeHashAmbiguous); !strings.Contains(p.Detail, theirs.SourceHash.String()) {
		t.Errorf("the candidates are not listed: %s", p.Detail)
	}
}

func TestAScopedKeyActsOnItsOwnSubjects(t *testing.T) {
	f := guarded(t)
	outside := signed(claim(func(a *assertion.Assertion) { a.Subject = "Aspirin" }), "x")
	inside := signed(claim(func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{outside.ContentHash()} }), "x")
	f.record(outside)
	f.record(inside)
	scoped := f.newKey(v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: "Sema"}).Secret
	replacing := func(old, by *assertion.Assertion) *assertion.Supersession {
		s := &assertion.Supersession{Superseded: old.ContentHash(), By: new(by.ContentHash()), Type: assertion.Replaces, Timestamp: now}
		s.Sign(claimtest.Key("x"))
		return s
	}
	correcting := func(old *assertion.Assertion) any {
		return struct {
			*assertion.Assertion
			Supersessions []*assertion.Supersession `json:"supersessions"`
		}{numbered(1, "x"), []*assertion.Supersession{replacing(old, numbered(1))}}
	}
	for path, bodies := range map[string][]any{
		"/v1/vote":      {vote("x", outside.ContentHash(), 1), vote("x", assertion.Hash{1}, 1)},
		"/v1/supersede": {retraction("x", outside.ContentHash()), replacing(inside, outside)},
		"/v1/assert":    {correcting(outside)},
	} {
		for _, body := range bodies {
			refused(t, f.do(http.MethodPost, path, text(t, body), jsonType, "X-API-Key: "+scoped), http.StatusForbidden, v1.CodeOutOfScope)
		}
	}
	f.takes(t, "/v1/vote", vote("x", inside.ContentHash(), 1), scoped)
	f.takes(t, "/v1/assert", correcting(inside), scoped)
	f.takes(t, "/v1/supersede", retraction("x", numbered(1).ContentHash()), scoped)
	w := f.do(http.MethodGet, "/v1/trace/"+inside.ContentHash().Short(), "", "X-API-Key: "+scoped)
	if w.Code != http.StatusOK || strings.Contains(w.Body.String(), "Aspirin") {
		t.Errorf("the trace leaves the scope: %s", w.Body)
	}
}

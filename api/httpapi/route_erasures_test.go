package httpapi_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens/truth"
)

const erasePerson = `{"subjects":["Zelda Quimby"],"reason":"ticket 1"}`

func (f *fixture) erase(body string) *httptest.ResponseRecorder {
	return f.do(http.MethodPost, "/v1/erasures", body, jsonType)
}

func eraseHash(h assertion.Hash) string {
	return `{"hashes":["` + h.String() + `"],"reason":"ticket 2"}`
}

func note(subject, value string) *assertion.Assertion {
	return signed(claim(func(a *assertion.Assertion) {
		a.Subject, a.Predicate, a.Object = subject, "note", assertion.Text(value)
	}), "x")
}

func TestWhatErasingASubjectTakes(t *testing.T) {
	for _, c := range []struct {
		name       string
		gone, stay []*assertion.Assertion
		kept       string
	}{
		{"Ann Lee",
			[]*assertion.Assertion{note("ann_lee", "a"), note("Ann Lee:home", "a"), note("P-7", "a"), note("Bob", "met Ann Lee"), note("Bob", "met P-7731")},
			[]*assertion.Assertion{note("Ann Leeds", "a"), note("Ann Lee Jr", "a"), note("Bob", "met Ann Lee Jr"), note("Former", "a")},
			"[Ann Lee Jr]"},
		{"42", []*assertion.Assertion{note("42", "a")}, []*assertion.Assertion{note("order:42", "a"), note("Bob", "42")}, "[]"},
		{"person:eva_roth", []*assertion.Assertion{note("person:eva_roth", "a")}, []*assertion.Assertion{note("Bob", "met Eva Roth")}, "[eva_roth]"},
	} {
		f := newFixture(t)
		f.record(&assertion.Alias{Name: "P-7731", Canonical: "Ann Lee"}, &assertion.Alias{Name: "P-7731", Canonical: "P-7"},
			&assertion.Alias{Name: "Former", Canonical: "Ann Lee", Removed: true})
		f.put(append(c.gone, c.stay...)...)
		for _, dry := range []bool{true, false} {
			got := read[v1.EraseResponse](t, f.erase(text(t, v1.EraseRequest{Subjects: []string{c.name}, Reason: "r", DryRun: dry})), http.StatusOK)
			if got.Claims != len(c.gone) || fmt.Sprint(got.Kept) != c.kept || (got.ID == "") != dry {
				t.Errorf("%s: %+v", c.name, got)
			}
		}
		for _, a := range c.gone {
			refused(t, f.get("/v1/assertions/"+a.ContentHash().Short()), http.StatusGone, v1.CodeErased)
		}
		unchanged(t, f, uint64(len(c.stay)))
	}
}

func TestNoRouteShowsWhatWasErased(t *testing.T) {
	f := newFixture(t)
	contract := newContract(t, f)
	secret, mention := note("Zelda Quimby", "a"), note("Bob", "met Zelda Quimby")
	hash := secret.ContentHash()
	derived := signed(claim(func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{hash} }), "x")
	f.store.Clock = now - 10
	f.put(secret, mention, derived)
	f.record(vote("y", hash, 1), &assertion.Source{Hash: secret.SourceHash, Title: "File of Zelda Quimby"},
		&assertion.Label{Subject: "Bob", Predicate: "note", Object: mention.Object})
	f.store.Clock = now
	events := watching(t, f, "/v1/watch?subject=Bob&predicate=note&lens=consensus")
	events.answer()

	read[v1.EraseResponse](t, f.erase(erasePerson), http.StatusOK)
	if _, _, data := events.next(); strings.Contains(data, "Quimby") {
		t.Errorf("the watch sent %s", data)
	}
	for _, target := range []string{
		"/v1/feed", "/v1/export", "/v1/subjects", "/v1/sources", "/v1/conflicts", "/v1/lint", "/v1/erasures",
		"/v1/trace/" + hex(derived.ContentHash()), fmt.Sprint("/v1/query?subject=Bob&known_at=", now-5), fmt.Sprint("/v1/query?subject=Bob&as_of=", now),
		fmt.Sprintf("/v1/diff?subject=Bob&from=%d&to=%d", now-20, now-1),
	} {
		if w := f.get(target); w.Code != http.StatusOK || strings.Contains(w.Body.String(), "Quimby") {
			t.Errorf("%s: %d %s", target, w.Code, w.Body)
		}
	}
	contract.holds(http.MethodGet, "/v1/feed", f.get("/v1/feed"))
	refused(t, f.get("/v1/trace/"+hex(hash)), http.StatusGone, v1.CodeErased)
	refused(t, f.assert(text(t, secret)), http.StatusGone, v1.CodeErased)
	refused(t, f.do(http.MethodPost, "/v1/vote", text(t, vote("z", hash, 1)), jsonType), http.StatusGone, v1.CodeErased)
	body := text(t, []*assertion.Assertion{secret, note("Bob", "new")})
	batch := read[v1.BatchResponse](t, f.do(http.MethodPost, "/v1/assert/batch", body, jsonType), http.StatusOK)
	if batch.Results[0].Code != v1.CodeErased || batch.Results[1].Status != v1.StatusCreated {
		t.Errorf("a batch: %+v", batch.Results)
	}
	if log := f.log.String(); strings.Contains(log, "Quimby") || !strings.Contains(log, "content was erased") {
		t.Errorf("the log: %s", log)
	}
}

// Signed records count in the content digest by hash and signature, so erasing them does not
// change it. What an erased supersession or epoch did stays done, in a copy too.
func TestAnExportAfterAnErasure(t *testing.T) {
	f, other := newFixture(t), newFixture(t)
	secret, wrong := note("Zelda Quimby", "a"), note("Bob", "b")
	cosigned := *secret
	cosigned.Signatures = nil
	withdrawal := retraction("x", wrong.ContentHash())
	withdrawal.Reason = "mixed up with Zelda Quimby"
	withdrawal.Sign(nodeKey)
	first := epoch("x", "Review by Zelda Quimby", nil)
	f.record(secret, wrong, signed(&cosigned, "y"), vote("y", secret.ContentHash(), 1), retraction("x", secret.ContentHash()),
		&assertion.Admitted{Entry: withdrawal, Admission: assertion.Admission{Authority: "ops"}}, first, epoch("x", "Second", new(first.Hash())))
	before, _ := f.exported("")
	read[v1.EraseResponse](t, f.erase(erasePerson), http.StatusOK)
	after, records := f.exported("")
	prints(t, "records", after.Trailer.Records, "map[assertion:1 epoch:1 erasure:1 tombstone:6]")

	var body []byte
	for _, r := range records {
		record, _ := assertion.AppendEntry(nil, r.Entry)
		body = append(binary.BigEndian.AppendUint32(body, uint32(len(record))), record...)
	}
	for _, added := range []int{len(records), 0} {
		got := read[v1.RestoreResponse](t, other.do(http.MethodPost, "/v1/cluster/restore", string(body), "Content-Type: "+v1.MediaBinary), http.StatusOK)
		if got.Added != added || len(got.Refused) > 0 {
			t.Errorf("%+v, want %d added", got, added)
		}
	}
	for _, g := range []*fixture{f, other} {
		if got, _ := g.exported(""); got.Trailer.Digest != before.Trailer.Digest {
			t.Errorf("%+v, before the erasure %+v", got.Trailer, before.Trailer)
		}
		if got := fetched[v1.AssertionDetail](g, "/v1/assertions/"+hex(wrong.ContentHash())); !got.Superseded || got.Supersessions[0].Hash != withdrawal.Hash() {
			t.Errorf("the retracted claim: %+v", got)
		}
		refused(t, g.assert(text(t, secret)), http.StatusGone, v1.CodeErased)
	}
}

func TestErasingByHashTakesCopiesOfTheValue(t *testing.T) {
	f := newFixture(t)
	secret := note("db", "hunter2")
	f.record(secret, note("db", "rotated"), &assertion.Source{Hash: secret.SourceHash, Title: "hunter2"},
		&assertion.Label{Subject: "db", Predicate: "note", Object: secret.Object},
		&assertion.Settlement{Subject: "db", Predicate: "note", Value: &secret.Object, Reason: "hunter2 works"})
	request := text(t, v1.EraseRequest{Hashes: []assertion.Hash{secret.ContentHash()}, Sources: []assertion.Hash{secret.SourceHash}, Reason: "r"})
	for _, want := range []string{"1 map[label:1 settlement:1 source:1]", "0 map[]"} {
		got := read[v1.EraseResponse](t, f.erase(request), http.StatusOK)
		prints(t, "erased", fmt.Sprint(got.Claims, got.Entries), want)
	}
	if feed := f.get("/v1/feed").Body.String(); strings.Contains(feed, "hunter2") || !strings.Contains(feed, "rotated") {
		t.Error(feed)
	}
}

func TestErasingASubjectTakesItsOwnSourcesAndModels(t *testing.T) {
	f := newFixture(t)
	model, err := (&truth.Model{Predicates: []truth.Predicate{}, Agents: []truth.Agent{}, Copies: []truth.Copy{},
		Records: []truth.Record{{Predicate: "owes person:eva_roth", Voices: 1}}}).Encode()
	if err != nil {
		t.Fatal(err)
	}

	own := note("person:eva_roth", "a")
	f.record(own, signed(claim(func(a *assertion.Assertion) { a.Predicate = "owes person:eva_roth" }), "x"),
		&assertion.Source{Hash: own.SourceHash, Title: "Interview with Eva Roth"}, &assertion.Source{Hash: assertion.Hash{7}, Title: "Poems by Eva Roth"},
		&assertion.Computed{Of: assertion.KindTruth, Data: model})
	got := read[v1.EraseResponse](t, f.erase(`{"subjects":["person:eva_roth"],"reason":"r"}`), http.StatusOK)
	prints(t, "erased", fmt.Sprint(got.Claims, got.Entries, got.Kept), "2 map[source:1 truth:1] [eva_roth]")
	if feed := f.get("/v1/feed").Body.String(); strings.Contains(feed, "Interview") || strings.Contains(feed, "computed") {
		t.Error(feed)
	}
}

func TestAPrefixNarrowsOnlyAnErasureOfNames(t *testing.T) {
	f := newFixture(t)
	for _, request := range []string{
		`"prefix":"leg","subjects":["Jane Doe"]`, `"prefix":"*","subjects":["Jane Doe"]`, `"prefix":"legal/","subjects":["sales/*"]`,
		`"prefix":"legal/","subjects":["legal/"]`, `"prefix":"legal/","texts":{"older_than_seconds":1}`,
		`"prefix":"legal/","subjects":["Jane Doe"],"reason":"Jane Doe has asked"`,
	} {
		refused(t, f.erase(`{"dry_run":true,`+request+`}`), http.StatusBadRequest, assertion.CodeInvalidField)
	}
}

// meddling is a store that calls a function before each write.
type meddling struct {
	*store
	before func() error
}

func (m meddling) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	if err := m.before(); err != nil {
		return cluster.WriteResult{}, err
	}
	return m.store.Write(ctx, caller, entries...)
}

func TestALargeErasureThatIsInterruptedAndRaced(t *testing.T) {
	f := newFixture(t)
	entries := []assertion.Entry{&assertion.Alias{Name: "P-7731", Canonical: "Zelda Quimby"}}
	for i := range assertion.MaxErased + 10 {
		entries = append(entries, note("P-7731", fmt.Sprint(i)))
	}
	f.record(entries...)
	writes := 0
	f.server.Attach("n1", meddling{f.store, func() error {
		writes++
		switch writes {
		case 2:
			return cluster.ErrNoLeader
		case 3:
			f.record(note("P-7731", "written meanwhile"))
		}
		return nil
	}})
	refused(t, f.erase(erasePerson), http.StatusServiceUnavailable, v1.CodeOutcomeUnknown)
	prints(t, "the rest", read[v1.EraseResponse](t, f.erase(erasePerson), http.StatusOK).Claims, "11")
	unchanged(t, f, 0)
	if got := fetched[v1.ErasuresResponse](f, "/v1/erasures").Erasures; len(got) != 2 || got[1].Claims != 11 || got[1].By != "operator" {
		t.Errorf("%+v", got)
	}
}

func TestARefusedErasureChangesNothing(t *testing.T) {
	f := newFixture(t)
	f.put(note("Zelda Quimby", "a"))
	refused(t, f.erase(`{"reason":"r"}`), http.StatusBadRequest, assertion.CodeMissingField)
	refused(t, f.erase(eraseHash(assertion.Hash{1})), http.StatusNotFound, v1.CodeAssertionNotFound)
	refused(t, f.erase(`{"sources":["`+hex(assertion.Hash{1})+`"],"reason":"r"}`), http.StatusNotFound, v1.CodeNotFound)
	for _, body := range []string{
		`{"subjects":["Zelda Quimby"]}`, `{"subjects":["Zelda Quimby"],"reason":"zelda.quimby asked"}`,
		`{"subjects":["Zelda Quimby",""],"reason":"r"}`, `{"subjects":["*"],"reason":"r"}`, `{"subjects":[" "],"reason":"r"}`,
	} {
		refused(t, f.erase(body), http.StatusBadRequest, assertion.CodeInvalidField)
	}
	unchanged(t, f, 1)
}

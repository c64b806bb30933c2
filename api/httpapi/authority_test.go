package httpapi_test

import (
	"encoding/binary"
	"net/http"
	"strings"
	"testing"

	tree "github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
)

// authorities are the keys that the routes show for the decision on the fixture's question
// and for the description of its predicate.
func (f *fixture) authorities(key string) map[string]string {
	f.t.Helper()
	const ok = http.StatusOK
	shown := map[string]string{
		"skeptic":    read[v1.SkepticResponse](f.t, f.do(http.MethodGet, "/v1/skeptic?"+askNausea, "", key), ok).Settled.Authority,
		"decisions":  read[v1.DecisionsResponse](f.t, f.do(http.MethodGet, "/v1/decisions", "", key), ok).Decisions[0].Authority,
		"describe":   read[v1.DescribeResponse](f.t, f.do(http.MethodGet, "/v1/subjects/Semaglutide", "", key), ok).Answers[0].Settled.Authority,
		"predicates": read[v1.PredicatesResponse](f.t, f.do(http.MethodGet, "/v1/predicates", "", key), ok).Predicates[0].Authority,
		"directory":  read[v1.DirectoryResponse](f.t, f.do(http.MethodGet, "/v1/directory", "", key), ok).Predicates[0].Authority,
	}
	for _, e := range read[v1.FeedResponse](f.t, f.do(http.MethodGet, "/v1/feed", "", key), ok).Events {
		if e.Settlement != nil || e.Predicate != nil {
			shown["feed: "+e.Kind] = e.Authority
		}
	}
	return shown
}

func (f *fixture) restoreRecord(key string, e assertion.Entry) {
	f.t.Helper()
	record, err := assertion.AppendEntry(nil, e)
	if err != nil {
		f.t.Fatal(err)
	}
	body := append(binary.BigEndian.AppendUint32(nil, uint32(len(record))), record...)
	if got := read[v1.RestoreResponse](f.t, f.do(http.MethodPost, "/v1/cluster/restore", string(body), "Content-Type: "+v1.MediaBinary, key), http.StatusOK); got.Added != 1 {
		f.t.Fatalf("restore: %+v", got)
	}
}

// However a decision or a description comes in and whomever it names, it shows the key of the
// request from cluster version 5 on, and none before.
func TestDecisionsAndDescriptionsRecordTheirKey(t *testing.T) {
	decision := &assertion.Settlement{Subject: "Semaglutide", Predicate: "nausea_rate", Value: new(assertion.Number(31)), Reason: "pooled", By: "the board"}
	description := &assertion.Schema{Name: "nausea_rate", Values: assertion.ValuesOne}
	restoring := func(named string) func(*fixture, string) {
		return func(f *fixture, key string) {
			for _, e := range []assertion.Entry{decision, description} {
				f.restoreRecord(key, &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: named}})
			}
		}
	}
	for way, store := range map[string]func(f *fixture, key string){
		"posted": func(f *fixture, key string) {
			read[v1.AssertResponse](t, f.do(http.MethodPost, "/v1/decisions", text(t, decision), jsonType, key), http.StatusCreated)
			read[v1.AssertResponse](t, f.do(http.MethodPost, "/v1/predicates", text(t, description), jsonType, key), http.StatusCreated)
		},
		"restored with another key": restoring("root"),
		"restored without a key":    restoring(""),
	} {
		f := guarded(t)
		f.record(signed(claim(), "x"))
		admin := f.newKey(v1.KeyRequest{Role: assertion.RoleAdmin})
		key := "X-API-Key: " + admin.Secret
		store(f, key)
		for route, got := range f.authorities(key) {
			if got != admin.ID {
				t.Errorf("%s: %s shows the key %q, want %q", way, route, got, admin.ID)
			}
		}
		if by := read[v1.DecisionsResponse](t, f.do(http.MethodGet, "/v1/decisions", "", key), http.StatusOK).Decisions[0].By; by != decision.By {
			t.Errorf("%s: by %q", way, by)
		}
	}
}

func TestARestoredReviewNamesTheKeyThatRestores(t *testing.T) {
	f, held := guarded(t), signed(claim(), "x")
	f.record(&assertion.Admitted{Entry: held, Admission: assertion.Admission{Quarantine: true}})
	admin := f.newKey(v1.KeyRequest{Role: assertion.RoleAdmin})
	key := "X-API-Key: " + admin.Secret
	f.restoreRecord(key, &assertion.QuarantineReview{Claim: held.ContentHash(), Approved: true, Reviewer: "root", Reason: "harmless"})
	got := read[v1.AssertionDetail](t, f.do(http.MethodGet, "/v1/assertions/"+held.ContentHash().String(), "", key), http.StatusOK)
	if len(got.Decisions) != 1 || got.Decisions[0].Reviewer != admin.ID {
		t.Errorf("reviews: %+v", got.Decisions)
	}
}

// An import restores its decisions one by one, which must not fill the log with warnings.
func TestRestoringOnlyADecisionLogsNoWarning(t *testing.T) {
	const warning = "records of a backup were restored"
	f := guarded(t)
	key := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleAdmin}).Secret
	f.restoreRecord(key, &assertion.Settlement{Subject: "a", Predicate: "b", Value: new(assertion.Number(1)), Reason: "measured"})
	if strings.Contains(f.log.String(), warning) {
		t.Error("a decision was logged as a restore")
	}
	f.restoreRecord(key, signed(claim(), "x"))
	if !strings.Contains(f.log.String(), warning) {
		t.Error("a restored claim was not logged")
	}
}

// The revisions of one key may come in several requests, so a known key has to take the next one.
func TestARestoredKeyOnlyMovesForward(t *testing.T) {
	f := guarded(t)
	admin := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleAdmin}).Secret
	for i, step := range []struct {
		revision uint64
		revoked  bool
		added    int
	}{{1, false, 1}, {2, false, 1}, {1, false, 0}, {2, false, 0}, {3, true, 1}, {4, false, 0}} {
		record, err := assertion.AppendEntry(nil, &assertion.APIKey{
			ID: "restored", Revision: step.revision, Role: assertion.RoleAdmin, Secret: assertion.Hash{byte(i + 1)}, CreatedAt: 1, Revoked: step.revoked,
		})
		if err != nil {
			t.Fatal(err)
		}
		body := append(binary.BigEndian.AppendUint32(nil, uint32(len(record))), record...)
		got := read[v1.RestoreResponse](t, f.do(http.MethodPost, "/v1/cluster/restore", string(body), "Content-Type: "+v1.MediaBinary, admin), http.StatusOK)
		if got.Added != step.added || len(got.Refused) > 0 {
			t.Errorf("step %d, %+v: %+v", i, step, got)
		}
	}
}

func TestARestoredDescriptionStaysWithItsTeam(t *testing.T) {
	f := guarded(t)
	cited := note("sales/deal", "signed")
	f.record(cited, note("legal/case", "open"))
	description := &assertion.Source{Hash: cited.SourceHash, Title: "Notes for the lawsuit", SourceClass: cited.SourceClass}
	f.restoreRecord("X-API-Key: "+rootSecret, &assertion.Admitted{Entry: description, Admission: assertion.Admission{Authority: "@legal/"}})
	for prefix, sees := range map[string]bool{"sales/": false, "legal/": true} {
		key := f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: prefix})
		got := f.do(http.MethodGet, "/v1/sources/"+hex(cited.SourceHash), "", "X-API-Key: "+key.Secret)
		if got.Code != http.StatusOK || strings.Contains(got.Body.String(), "lawsuit") != sees {
			t.Errorf("%s: %d %s", prefix, got.Code, got.Body)
		}
	}
}

func TestAnErasedAuthorityLeavesItsEntriesInEffect(t *testing.T) {
	f := newFixture(t)
	const address = "zelda.quimby@example.org"
	wrong, secret := note("Bob", "b"), note("Zelda Quimby", "a")
	alias := &assertion.Alias{Name: "Rob", Canonical: "Bob"}
	f.record(wrong, secret)
	for _, e := range []assertion.Entry{alias, retraction("y", wrong.ContentHash()), retraction("y", secret.ContentHash())} {
		f.record(&assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: address}})
	}
	read[v1.EraseResponse](t, f.erase(erasePerson), http.StatusOK)
	if feed := f.get("/v1/feed").Body.String(); strings.Contains(feed, address) || strings.Count(feed, `"authority":"[erased]"`) != 3 {
		t.Errorf("the feed: %s", feed)
	}
	if got := fetched[v1.AssertionDetail](f, "/v1/assertions/"+hex(wrong.ContentHash())); !got.Superseded {
		t.Errorf("the retracted claim: %+v", got)
	}
	f.record(&assertion.Alias{Name: "Rob", Canonical: "Bob", Removed: true})
	read[v1.AssertResponse](t, f.do(http.MethodPost, "/v1/concepts/aliases", text(t, alias), jsonType), http.StatusCreated)
	if _, report, err := tree.CheckRecords(f.get("/v1/log/records").Body, func(uint64) {}); err != nil || report.Err() != nil {
		t.Errorf("the history: %v %+v", err, report)
	}

	redact := auditlog.ErasureRedactor(auditlog.Erased{Erasures: []*assertion.Erasure{{Names: []assertion.NameHash{assertion.HashName("Zelda Quimby"), assertion.HashName("Example")}}}})
	for asker, stays := range map[string]bool{address: false, "bob@example.org": true} {
		if got := redact([]byte(text(t, v1.AuditRecord{KeyID: asker}))); strings.Contains(string(got), asker) != stays {
			t.Errorf("the audited read of %s: %s", asker, got)
		}
	}
}

package pages

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

const shownHeader = "X-Stemedb-Shown"

func (p *page) version() string { return attribute(p.in("main").root, "data-version") }

// auditedReads counts the reads of an API key in the audit log, which is written in order and in the background.
func (s *site) auditedReads(keyID string) (n int) {
	s.t.Helper()
	root := s.visitor()
	last := root.send(http.MethodGet, "/v1/query?subject=end", "", "X-API-Key", rootKey).Header.Get("X-Request-Id")

	s.WaitFor("the audit log", func() bool {
		var log v1.AuditResponse
		raw := root.send(http.MethodGet, "/v1/audit/queries?limit=1000", "", "X-API-Key", rootKey).raw
		s.must(nil, json.Unmarshal([]byte(raw), &log))

		n = 0
		for _, record := range log.Queries {
			if record.KeyID == keyID {
				n++
			}
		}
		return len(log.Queries) > 0 && log.Queries[0].RequestID == last
	})
	return n
}

func TestAnUnchangedPageAddsNoAuditRecords(t *testing.T) {
	s := start(t, 1)
	for i := range 55 { // more than a page
		s.state("ada", draft("crew/ann", fmt.Sprint("skill ", i), assertion.Number(1), "The roster"))
	}
	disputed := s.dispute("drug")
	key := s.key(v1.KeyRequest{Role: assertion.RoleAdmin})
	b := s.signIn(key.Secret)

	for i, path := range []string{"/console/memory?scope=crew", disputed, "/console/work"} {
		shown := b.open(path).version()
		reads := s.auditedReads(key.ID)
		b.send(http.MethodGet, path, "", shownHeader, shown).status(http.StatusNoContent)

		s.state("ada", draft(fmt.Sprint("drug ", i), "size", assertion.Number(1), "The roster"))
		same := b.send(http.MethodGet, path, "", shownHeader, shown).status(http.StatusNoContent)
		if same.Header.Get(shownHeader) == shown {
			t.Errorf("%s keeps its version, so it would be built at every refresh", path)
		}
		if got := s.auditedReads(key.ID); got != reads {
			t.Errorf("%s has added %d audit records", path, got-reads)
		}
	}

	shown := b.open(disputed).version()
	reads := s.auditedReads(key.ID)
	s.state("cy", draft("drug", "rate", assertion.Number(31), "A cohort"))
	b.send(http.MethodGet, disputed, "", shownHeader, shown).status(http.StatusOK).shows("A cohort")
	if s.auditedReads(key.ID) == reads {
		t.Error("a page that has changed is not in the audit log")
	}

	reads = s.auditedReads(key.ID)
	b.send(http.MethodGet, strings.Replace(disputed, "question", "receipt", 1), "", shownHeader, shown).status(http.StatusOK)
	if s.auditedReads(key.ID) == reads {
		t.Error("a download that poses as a refresh is not in the audit log")
	}
}

func TestALivePageOffersOtherNodesToThoseWhoMaySeeThem(t *testing.T) {
	s := start(t, 3)
	other := strings.TrimPrefix(s.URLs()[1], "http://") + "/console/work"
	b := s.signIn(rootKey)
	s.WaitFor("the address of another node", func() bool { return strings.Contains(b.open("/console/work").raw, other) })

	team := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "east/"}).Secret)
	team.open("/console/work").in("stale").lacks("Open it on")
}

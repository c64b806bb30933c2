package httpapi_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

// withHiddenClaims has a claim that waits on Kiln, and a rejected transition that has deprecated the claim on Oven.
func withHiddenClaims(t *testing.T) *fixture {
	t.Helper()
	f, deprecated := waryNode(t, true), statedBy("ann", "Oven", 1)
	transition := *deprecated
	transition.Signatures, transition.ParentHash = nil, new(deprecated.ContentHash())
	transition.Lifecycle, transition.SourceMetadata = assertion.Deprecated, json.RawMessage(`{"note":"an insult"}`)
	held := assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "pattern", Rule: "advert"}}}

	f.record(statedBy("ann", "Kiln", 1), deprecated,
		&assertion.Admitted{Entry: statedBy("ben", "Kiln", 2), Admission: held},
		&assertion.Admitted{Entry: signed(&transition, "ann"), Admission: held})
	f.record(&assertion.QuarantineReview{Claim: transition.ContentHash(), Reviewer: "ops", Reason: "rude"})
	return f
}

func TestAWaitingClaimArrivesInQuarantine(t *testing.T) {
	origin := withHiddenClaims(t)
	for _, authenticates := range []bool{true, false} {
		fresh := imported(t, t, origin, "", authenticates, 500)
		importAll(t, t, origin, fresh, "", 500)

		queue := read[v1.QuarantineResponse](t, fresh.do(http.MethodGet, "/v1/admin/quarantine", "", asRoot), http.StatusOK).Claims
		if len(queue) != 1 || queue[0].Subject != "Kiln" || !strings.Contains(text(t, queue), "advert") {
			t.Errorf("authentication %t: the quarantine has %+v", authenticates, queue)
		}
		sameAnswers(t, origin, fresh, "/v1/answer?subject=Kiln&predicate=nausea_rate", "/v1/answer?subject=Oven&predicate=nausea_rate")
	}
}

func TestWhatEachExportHasOfHiddenClaims(t *testing.T) {
	f, newest := withHiddenClaims(t), "Accept: application/x-ndjson; version=2"
	for _, c := range []struct {
		query, header   string
		version, claims int
		left            export.LeftOut
		rejectedText    bool
	}{
		{"", asRoot, 2, 4, export.LeftOut{}, true},
		{"?states=true&blocks=true", newest, 2, 4, export.LeftOut{}, true}, // as 0.10 asks
		{"?states=true&blocks=true", asRoot, 2, 4, export.LeftOut{}, true},
		{"?subject=Kiln", asRoot, 2, 1, export.LeftOut{Waiting: 1}, false},
		{"?subject=Oven", asRoot, 2, 0, export.LeftOut{Rejected: 2}, false},
		{"?subject=Pump", asRoot, 1, 0, export.LeftOut{}, false},
	} {
		file := f.do(http.MethodGet, "/v1/export"+c.query, "", asRoot, c.header).Body.Bytes()
		report, err := export.Read(bytes.NewReader(file), export.Options{})
		if err != nil || report.Err() != nil {
			t.Fatalf("%s: %v\n%s", c.query, err, file)
		}

		h, claims := report.Header, report.Trailer.Records["assertion"]
		if h.Version != c.version || claims != c.claims || h.LeftOut != c.left || bytes.Contains(file, []byte("insult")) != c.rejectedText {
			t.Errorf("%s with %s:\n%s", c.query, c.header, file)
		}
	}
}

func TestACopyKnowsWhichPastsHaveExpired(t *testing.T) {
	origin := withThinnedQuestions(t, newFixture(t))
	from := origin.fixture
	for range 2 { // a copy passes the horizons on
		fresh := waryNode(t, true)
		fresh.now, fresh.store.Clock = origin.now, origin.now
		importAll(t, t, from, fresh, "", 500)

		for _, c := range []struct {
			subject string
			asOf    uint64
			status  int
		}{{"a/alias", origin.last - 1, http.StatusGone}, {"a/thin", origin.last, http.StatusOK}, {"a/whole", origin.first, http.StatusOK}} {
			if w := fresh.do(http.MethodGet, fmt.Sprintf("/v1/answer?subject=%s&predicate=level&as_of=%d", c.subject, c.asOf), "", asRoot); w.Code != c.status {
				t.Errorf("%+v: %d %s", c, w.Code, w.Body)
			}
		}
		from = fresh
	}
}

// The erasure cannot list the claims that have expired, but the mirror has them.
func TestAMirrorErasesWhatHadExpiredInItsSource(t *testing.T) {
	origin, mirror := waryNode(t, true), waryNode(t, true)
	for i := range 40 {
		origin.store.Clock += 10
		origin.record(expirytest.Update("Mara Quist", float64(i), origin.store.Clock), expirytest.Update("tank", float64(i), origin.store.Clock))
	}
	origin.store.Clock += 100
	origin.now, mirror.now, mirror.store.Clock = origin.store.Clock, origin.store.Clock, origin.store.Clock
	importAll(t, t, origin, mirror, "", 500)

	since := fmt.Sprint("?since=", origin.store.Entries)
	expirytest.Set(t, origin.store.Log, 10)
	if expirytest.Sweep(t, origin.store.Log).Expired == 0 {
		t.Fatal("nothing has expired")
	}
	read[v1.EraseResponse](t, origin.do(http.MethodPost, "/v1/erasures", `{"subjects":["Mara Quist"],"reason":"ticket 8"}`, jsonType, asRoot), http.StatusOK)
	importAll(t, t, origin, mirror, since, 500)

	file := mirror.do(http.MethodGet, "/v1/export", "", asRoot).Body.String()
	if strings.Contains(file, "Quist") || strings.Count(file, `"subject":"tank"`) != 40 {
		t.Errorf("the mirror has:\n%s", file)
	}
}

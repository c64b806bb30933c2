package httpapi_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

func TestTheRoutesThatStoreRecordsAreTimedAsWrites(t *testing.T) {
	want := []string{
		"POST /v1/assert", "POST /v1/assert/batch", "POST /v1/vote", "POST /v1/supersede", "POST /v1/epoch",
		"POST /v1/sources", "POST /v1/sources/:hash/retract", "POST /v1/sources/:hash/reinstate",
		"POST /v1/imports", "POST /v1/imports/:hash",
		"POST /v1/concepts/aliases", "POST /v1/concepts/aliases/batch", "POST /v1/predicates", "PATCH /v1/predicates",
		"POST /v1/decisions", "POST /v1/decisions/batch", "POST /v1/decisions/undo",
		"POST /v1/erasures", "POST /v1/blocks/lift",
		"POST /v1/trust/endorsements", "POST /v1/trust/seeds", "POST /v1/admin/gold",
		"POST /v1/successions", "POST /v1/revocations", "POST /v1/admin/successions", "POST /v1/admin/revocations",
		"POST /v1/admin/quarantine/:hash/approve", "POST /v1/admin/quarantine/:hash/reject",
	}

	timed := httpapi.TimedWrites()
	for _, route := range want {
		if !slices.Contains(timed, route) {
			t.Errorf("%s is not timed", route)
		}
	}
	for _, route := range timed {
		if !slices.Contains(want, route) {
			t.Errorf("%s is timed: add it here if it stores records", route)
		}
	}
}

func TestAWriteThatFailsIsTimedAndOneThatIsRefusedIsNot(t *testing.T) {
	f := newFixture(t)
	const series = "stemedb_write_latency_seconds_count"
	for _, test := range []struct {
		code   string
		status int
		timed  float64
	}{
		{v1.CodeNoLeader, http.StatusServiceUnavailable, 1},
		{v1.CodeOverloaded, http.StatusServiceUnavailable, 0},
		{v1.CodeQuotaExceeded, http.StatusTooManyRequests, 0},
		{v1.CodeWorkRequired, http.StatusPreconditionRequired, 0},
	} {
		before := f.metric(series)
		f.store.assertErr = &fault.Error{Code: test.code, Detail: "the store says so", Fix: "try again"}
		refused(t, f.assert(text(t, signed(claim(), "x"))), test.status, test.code)

		if timed := f.metric(series) - before; timed != test.timed {
			t.Errorf("%s: %g writes were timed, want %g", test.code, timed, test.timed)
		}
	}
}

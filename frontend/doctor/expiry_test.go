package doctor

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestDoctorOnExpiry(t *testing.T) {
	sampled := func(wide bool, passed, imported, varying uint64) Sighting {
		held := []v1.HeldClaims{{Reason: "varying", Claims: varying}, {Reason: "imported", Claims: imported, Detail: "Their source has imports."}}
		return Sighting{expiry: &v1.ExpiryResponse{Expiry: v1.Expiry{WideHolds: wide}, Sample: &v1.ExpirySample{Passed: passed, Held: held}}}
	}

	for name, c := range map[string]struct {
		seen          Sighting
		verdict, says string
	}{
		"off":              {seen: Sighting{Cluster: new(v1.Cluster)}},
		"not an admin":     {seen: Sighting{Cluster: &v1.Cluster{Expiry: v1.ExpiryRunning}}},
		"paused":           {Sighting{Cluster: &v1.Cluster{Expiry: v1.ExpiryPaused}}, Warn, "expiry is paused"},
		"no answer":        {Sighting{expiryUnknown: "timeout"}, Warn, "unknown: "},
		"half are held":    {sampled(false, 1000, 400, 100), OK, "expiry runs"},
		"few claims":       {sampled(false, 20, 20, 0), OK, "expiry runs"},
		"most are held":    {sampled(false, 1000, 400, 101), Warn, "501 of the last 1000 claims that have passed the horizon are held, most for the reason \"imported\". Their source"},
		"by the old holds": {sampled(true, 1000, 900, 0), Warn, "wide holds of version 0.8"},
		"by another":       {sampled(true, 1000, 0, 900), Warn, "counts all held claims"},
	} {
		var d Diagnosis
		d.expiry([]Sighting{{}, c.seen})

		var got Finding
		if len(d) > 0 {
			got = d[0]
		}
		if len(d) > 1 || got.Verdict != c.verdict || !strings.Contains(got.Detail+got.Fix, c.says) {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

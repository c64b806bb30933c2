package doctor

import "testing"

func TestSettingsAreCompared(t *testing.T) {
	for want, checksums := range map[string][]float64{
		"ok: those that must match are the same on n1, n2, n3":        {5, 5, 5},
		"warn: defense has one value on n1 and n3, and another on n2": {5, 0, 5},
		"warn: unknown: it does not report its settings":              {5, 5},
	} {
		seen := healthy()
		for i, checksum := range checksums {
			seen[i].Metrics[`stemedb_setting_checksum{setting="defense"}`] = checksum
		}
		if got := findings(seen, "settings"); len(got) != 1 || got[0].Verdict+": "+got[0].Detail != want {
			t.Errorf("%+v, want %s", got, want)
		}
	}
}

package laws

import (
	"encoding/json"
	"testing"
)

// It makes no difference to an import whether somebody has stated one of its claims before.
func TestAPlainImportStopsTheAgeingOfAClaimThatItRepeats(t *testing.T) {
	cluster := startNode(t)
	r := &run{T: t, dice: diceOf(1), url: cluster.URLs()[0], api: cluster.Client()}
	for _, signer := range []string{"crm", "somebody else"} {
		d := r.delivery()
		q := question{"ann", "city"}
		for _, claim := range [][4]string{{"crm", signer, "Graz", "2016-05-01"}, {"chat", "chat", "Porto", "2024-05-01"}} {
			_, key := d.key(claim[1])
			d.stemectl("assert", "--key", key, "--source", d.prefix+claim[0], "--class", "Anecdotal", "--timestamp", claim[3]+"T00:00:00Z",
				"--subject", d.prefix+q.subject, "--predicate", d.prefix+q.predicate, "--type", "text", "--value", claim[2])
		}
		expect := func(when, city string) {
			t.Helper()
			if got := d.answers()[q]; got.Text != city || len(got.Against) != 1 {
				t.Errorf("signed by %s, %s: %s (%s)", signer, when, got.Text, got.Reason)
			}
		}
		expect("before the import", "Porto")
		file := d.write("crm.csv", "id,date,"+d.prefix+"city\n"+d.prefix+"ann,2016-05-01,Graz\n")
		out := d.stemectl("import", file, "--subject-column", "id", "--value-columns", d.prefix+"city", "--timestamp-column", "date",
			"--source", d.prefix+"crm", "--class", "Anecdotal", "--keyring", d.keyring(), "-o", "json")
		var summary struct {
			Import  string
			Created int
		}
		d.check(json.Unmarshal([]byte(out), &summary))
		if summary.Created != 0 || summary.Import == "" {
			t.Fatalf("signed by %s, the import reports %s", signer, out)
		}
		expect("after the import", "Graz")
		d.stemectl("imports", "undo", summary.Import, "--keyring", d.keyring())
		expect("after the undo", "Porto")
	}
}

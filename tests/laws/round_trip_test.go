package laws

import (
	"encoding/csv"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// An exact CSV table that is imported as a second source confirms every one of its cells.
func TestAnExactTableAgreesWithItself(t *testing.T) {
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: map[string]string{"search-enabled": "false"}})
	r := &run{T: t, url: cluster.URLs()[0], api: cluster.Client()}
	cluster.WaitFor("the newest command format", func() bool { _, err := r.api.RaiseFormat(t.Context()); return err == nil })
	t.Setenv("STEMEDB_KEYRING", t.TempDir())

	random := rand.New(rand.NewPCG(uint64(*seed), 9))
	oneOf := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	number := func() assertion.ObjectValue {
		return assertion.Number([]float64{
			float64(random.IntN(2000) - 1000), float64(random.IntN(2e5)-1e5) / 1000, math.MaxFloat64, -math.SmallestNonzeroFloat64,
			random.NormFloat64() * math.Pow10(random.IntN(60)-30), random.NormFloat64() * math.Pow10(random.IntN(600)-300),
		}[random.IntN(6)])
	}
	text := func() assertion.ObjectValue {
		return assertion.Text(oneOf("=1+", "+1-555", "@north", "-", "'", "#", "00", "-77.03", `"`, `["`, "NA", "Zoë") +
			oneOf("", ", ", "; ", ";", "\n", "\r\n", "\t", `\`, `\"`, `""`) + oneOf("7", "quay", "1.10", `"]`))
	}
	spelled := func(texts ...string) func() assertion.ObjectValue {
		return func() assertion.ObjectValue { return assertion.Text(oneOf(texts...)) }
	}
	columns := []struct {
		assertion.Schema
		value func() assertion.ObjectValue
		most  int
	}{
		{assertion.Schema{Name: "any number"}, number, 1},
		{assertion.Schema{Name: "-any text"}, text, 1},
		{assertion.Schema{Name: "any amount"}, spelled("-5 °C", "0.12 g", "3 EUR", "007", "1e3", "unknown word"), 1},
		{assertion.Schema{Name: "names"}, spelled("Upton", "-Norton", "007", "Sutton, East"), 3},
		{assertion.Schema{Name: "uses", Type: assertion.TypeText, Values: assertion.ValuesMany}, text, 3},
		{assertion.Schema{Name: "offsets", Type: assertion.TypeNumber, Values: assertion.ValuesMany}, number, 3},
		{assertion.Schema{Name: "mass", Type: assertion.TypeNumber}, number, 1},
		{assertion.Schema{Name: "depth", Type: assertion.TypeNumber, Unit: "m", DecimalComma: true}, spelled("1,234", "-12 ft", "1234 mm", "3 to 5 m", "none"), 1},
		{assertion.Schema{Name: "count", Type: assertion.TypeInteger}, spelled("1,200", "-3", "9007199254740991", "007"), 1},
		{assertion.Schema{Name: "zip", Type: assertion.TypeCode}, spelled("007", "7", "+7", "1.10", "a\nb"), 1},
		{assertion.Schema{Name: "built", Type: assertion.TypeDate, DateOrder: assertion.DateOrderMDY}, spelled("05/03/2024", "1950", "2024-03-05T14:30:00+02:00", "44 BC"), 1},
		{assertion.Schema{Name: "open", Type: assertion.TypeBoolean}, spelled("yes", "FALSE"), 1},
	}
	var claims []*assertion.Assertion
	path := filepath.Join(t.TempDir(), "table.csv")
	again := []string{"import", path, "--subject-column", "subject", "--decimal-mark", "point"}
	for _, c := range columns {
		again = append(again, "--value-columns="+c.Name)
		if c.most > 1 {
			again = append(again, "--split="+c.Name+"=;", "--unordered="+c.Name)
		}
		if c.Type != "" {
			r.check(c.Normalize())
			_, err := r.api.ReplacePredicate(t.Context(), &c.Schema)
			r.check(err)
		}
		for row := range 40 {
			values, subject := 1+random.IntN(c.most), fmt.Sprint([]string{"@", "00", "-", "a, "}[row%4], row)
			for i := range values {
				claim := client.NewClaim(subject, c.Name, c.value()).Source("the survey", assertion.Expert).Metadata(map[string]string{assertion.MetaList: "all"})
				signed, err := claim.Sign(claimtest.Key("surveyor"))
				r.check(err)
				if i > 0 || random.IntN(8) > 0 {
					claims = append(claims, signed)
				}
			}
		}
	}
	_, err := r.api.AssertBatch(client.Vouch(t.Context()), claims)
	r.check(err)

	r.stemectl("table", path, "--exact-csv")
	// The ways read cells differently, and one that disagreed would keep a verdict from being confirmed.
	r.stemectl(append(again, "--source", "as texts", "--object-type", "depth=auto")...)
	r.stemectl(append(again, "--source", "as an edition", "--edition")...)
	rows, err := csv.NewReader(strings.NewReader(r.stemectl("table", "--exact-csv", "--verdicts"))).ReadAll()
	r.check(err)
	if len(rows) != 41 || len(rows[0]) != 1+2*len(columns) {
		t.Fatalf("%d rows, with the columns %q", len(rows), rows[0])
	}
	for _, row := range rows[1:] {
		for i := 1; i < len(row); i += 2 {
			if row[i+1] != v1.VerdictConfirmed && row[i+1] != v1.VerdictNone {
				t.Errorf("seed %d: %s of %q is %.80q and %s", *seed, rows[0][i], row[0], row[i], row[i+1])
			}
		}
	}
}

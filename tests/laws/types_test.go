package laws

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/clustertest"
)

func TestTheTypeAuto(t *testing.T) {
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: map[string]string{"search-enabled": "false"}})
	api := cluster.Client()
	cluster.WaitFor("the newest command format", func() bool { _, err := api.RaiseFormat(t.Context()); return err == nil })
	begin := func(t *testing.T, number int) *delivery {
		t.Parallel()
		return (&run{T: t, dice: diceOf(number), number: number, url: cluster.URLs()[0], api: api}).delivery()
	}
	depth := &world{predicates: []predicate{{name: "depth"}}}
	store := func(d *delivery, cells string, flags ...string) string {
		text := "id," + d.prefix + "depth\n"
		for i, cell := range strings.Fields(cells) {
			text += fmt.Sprintf("%swell%d,%s\n", d.prefix, i, cell)
		}
		return d.stemectl(append([]string{"import", d.write("wells.csv", text), "--subject-column", "id", "--value-columns", d.prefix + "depth",
			"--source", d.prefix + "survey", "--keyring", d.keyring(), "--object-type", "auto", "-o", "json"}, flags...)...)
	}
	wantCreated := func(d *delivery, n int, summary string) {
		d.Helper()
		if !strings.Contains(summary, fmt.Sprintf(`"created": %d,`, n)) {
			d.Errorf("want %d new claims: %s", n, summary)
		}
	}

	t.Run("a word changes only its own cell", func(t *testing.T) {
		d := begin(t, 1)
		store(d, "1.50 12 NA 5", "--edition")
		wantCreated(d, 1, store(d, "1.50 12 NA tbd", "--edition"))
		fresh := d.delivery()
		store(fresh, "1.50 12 NA tbd", "--edition")
		if got, want := d.table(depth), fresh.table(depth); got != want {
			t.Errorf("got\n%s\ninstead of\n%s", got, want)
		}
	})
	t.Run("the last edition settles the decimal mark", func(t *testing.T) {
		d := begin(t, 4)
		store(d, `"2,125" 1.200 "3,5"`, "--edition")
		wantCreated(d, 1, store(d, `"2,125" 1.200 4`, "--edition"))
	})
	t.Run("a described type decides", func(t *testing.T) {
		d := begin(t, 5)
		_, err := api.DescribePredicate(t.Context(), &assertion.Schema{Name: d.prefix + "depth", Values: assertion.ValuesOne, Type: assertion.TypeCode})
		d.check(err)
		store(d, "1.50 12", "--edition")
		if got := d.table(depth); !strings.Contains(got, "1.50") {
			t.Errorf("the code has lost its zero:\n%s", got)
		}
	})
	for i, edition := range []string{"--edition=true", "--edition=false"} {
		t.Run("the texts of version 0.3 stay with "+edition, func(t *testing.T) {
			d := begin(t, 2+i)
			store(d, "1.50 12 NA tbd", edition, "--object-type", d.prefix+"depth=text") // which is what it made of them
			before := d.table(depth)
			wantCreated(d, 0, store(d, "1.50 12 NA tbd", edition))
			if d.table(depth) != before {
				t.Errorf("got\n%s\ninstead of\n%s", d.table(depth), before)
			}
			wantCreated(d, 1, store(d, "1.75 12 NA tbd", "--edition"))
		})
	}
}

package main

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func TestASupplierKeepsItsDataAndSeesNothingOfItsRival(t *testing.T) {
	n := startGuardedNode(t)
	n.run(rootSecret, n.importing("bakery", "flour,classified\n")+" --edition --yes", 0, ".")
	secret := n.run(rootSecret, "keys create --name mill --role write --source mill", 0, `stemedb_\w+`)
	supplier := func(line string, exit int) string {
		t.Helper()
		out := n.run(secret, line, exit, `(?s).+`)
		if strings.Contains(out, "classified") || strings.Contains(out, "bakery") || exit == 0 && strings.Contains(out, "warning") {
			t.Errorf("%s:\n%s", line, out)
		}
		return out
	}
	field := func(out, name string) string {
		_, rest, _ := strings.Cut(out, `"`+name+`": "`)
		return rest[:12]
	}

	claim := field(supplier("assert flour note fine --source mill --json", 0), "hash")
	supplier("assert flour note coarse --source mill --reason typo --corrects "+claim, 0)
	supplier("retract flour note --source mill --reason gone", 0)
	supplier(n.importing("mill", "rye,dark\n"), 0)
	supplier(n.importing("mill", "flour,white\nrye,dark\n")+" --edition --yes", 0)
	second := field(supplier(n.importing("mill", "flour,brown\nrye,dark\n")+" --edition --yes --json", 0), "import")
	supplier("source imports", 0)
	supplier("source imports undo "+second, 0)

	n.file("mill.csv", "item,note\nflour,sifted\nrye,dark\n")
	supplier("load "+n.file("job.yaml", "sources: {mill: {file: mill.csv, mapping: {subject_column: item, value_columns: [note]}}}"), 0)
	if own := supplier("claim list --source mill", 0); !strings.Contains(own, "sifted") {
		t.Errorf("the supplier's own claims are:\n%s", own)
	}

	for _, read := range []string{"table", "ask flour note", "history flour", "disputes", "claim list --subject flour"} {
		supplier(read, shell.ExitRefused)
	}

	n.run(rootSecret, "keys update mill --allow-reads", 0, ".")
	n.run(secret, "history flour", 0, "classified")
}

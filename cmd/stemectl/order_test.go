package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestABatchIsStoredInTheOrderOfItsLines(t *testing.T) {
	db, err := client.New([]string{startGuardedNode(t).url}, client.WithAPIKey(rootSecret))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	first := 0
	for _, lines := range []int{512, 513, v1.MaxBatchClaims + 1} {
		gauge := fmt.Sprint("gauge of ", lines)
		var claims []*assertion.Assertion
		for i := range lines {
			claim, err := client.NewClaim(gauge, "level", assertion.Number(float64(first+i))).
				Source("weir", assertion.Observational).At(1_700_000_000).Sign(claimtest.Key("weir"))
			if err != nil {
				t.Fatal(err)
			}
			claims = append(claims, claim)
		}
		if _, err := db.AssertBatch(client.Vouch(t.Context()), claims); err != nil {
			t.Fatal(err)
		}
		first += lines
		got, err := db.Answer(t.Context(), client.Query{Subject: gauge, Predicate: "level"})
		if err != nil || got.Text != fmt.Sprint(first-1) {
			t.Errorf("after %d lines the answer is %+v, %v; want the last, %d", lines, got, err, first-1)
		}
	}
}

// The notes are so long that every full request needs several log entries, and the rotation that
// revokes their key follows them in the same request of a restore.
func TestTheLastRowCountsInEveryCopy(t *testing.T) {
	const parcels, anything = 350, "(?s).+"
	n := startGuardedNode(t)
	var rows strings.Builder
	rows.WriteString("parcel,note\n")
	for _, stage := range []string{"Packed", "Delivered"} {
		for i := range parcels {
			fmt.Fprintf(&rows, "parcel-%d,%s%s\n", i, stage, strings.Repeat(" and signed for at the depot", 30))
		}
	}
	n.run(rootSecret, "import "+n.file("notes.csv", rows.String())+" --subject-column parcel --value-columns note --source depot --keep-last", 0, anything)
	keys, err := filepath.Glob(filepath.Join(n.dir, "keys", "*.pem"))
	if err != nil || len(keys) != 1 {
		t.Fatalf("signing keys %v, %v", keys, err)
	}
	n.run(rootSecret, "signing-keys rotate "+keys[0]+" "+filepath.Join(n.dir, "next.pem"), 0, anything)
	n.run(rootSecret, "export "+filepath.Join(n.dir, "all.ndjson"), 0, anything)
	n.run(rootSecret, "backup create --dir "+filepath.Join(n.dir, "backups"), 0, anything)
	backups, err := filepath.Glob(filepath.Join(n.dir, "backups", "stemedb-backup-*"))
	if err != nil || len(backups) != 1 {
		t.Fatalf("backups %v, %v", backups, err)
	}
	imported, restored := startGuardedNode(t), startGuardedNode(t)
	imported.run(rootSecret, "import "+filepath.Join(n.dir, "all.ndjson"), 0, anything)
	restored.run(rootSecret, "restore --yes "+backups[0], 0, anything)
	for name, node := range map[string]guardedNode{"the import": n, "the import of its export": imported, "the restore": restored} {
		if got := strings.Count(node.run(rootSecret, "table", 0, anything), "Delivered"); got != parcels {
			t.Errorf("after %s, %d of %d answers are those of the last row", name, got, parcels)
		}
	}
}

package main

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestARestoreKeepsTheChallengesOfDecisions(t *testing.T) {
	origin, other := startGuardedNode(t), startGuardedNode(t)
	c, err := client.New([]string{origin.url}, client.WithAPIKey(rootSecret))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	settle := func(subject string, beds float64, reason string) {
		if _, err := c.Settle(t.Context(), &assertion.Settlement{Subject: subject, Predicate: "beds", Value: new(assertion.Number(beds)), Reason: reason}); err != nil {
			t.Fatal(err)
		}
	}
	key, backups := filepath.Join(origin.dir, "key.pem"), filepath.Join(origin.dir, "backups")
	origin.run(rootSecret, "keys generate "+key, 0, ".")
	for _, subject := range []string{"Mill", "Barn", "Loft"} {
		settle(subject, 1, "counted")
		origin.run(rootSecret, fmt.Sprintf("assert --key %s --subject %s --predicate beds --number 2 --source guide", key, subject), 0, ".")
	}
	settle("Barn", 1, "counted again")
	settle("Loft", 3, "a slip")
	settle("Loft", 1, assertion.RestoredReason("counted", "undone"))
	row := assertion.RowKey("", 1, assertion.Hash{})
	change := func(record string, removed bool) {
		if _, err := c.SetAlias(t.Context(), &assertion.Alias{Name: record, Canonical: row, Removed: removed}); err != nil {
			t.Fatal(err)
		}
	}
	change("atlas:1", false)
	change("guide:1", false)
	settle(row, 1, "before the split")
	change("guide:1", true)
	origin.run(rootSecret, "backup create --dir "+backups, 0, ".")
	made, _ := filepath.Glob(filepath.Join(backups, "stemedb-backup-*"))
	other.run(rootSecret, "restore --yes "+made[0], 0, `there already +0\b`)
	other.run(rootSecret, "restore --yes "+made[0], 0, `added +0\b`)
	for _, n := range []guardedNode{origin, other} {
		n.run(rootSecret, "table --verdicts", 0, `(?s)Barn,1,settled.*Loft,1,challenged.*Mill,1,challenged.*row:1-\w+,1,challenged`)
	}
}

package clustertest

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// No command and no schedule adds an unencrypted backup to encrypted ones, unless asked to.
func TestAnEncryptedSeriesStaysEncrypted(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	n, dir := c.Nodes[0], filepath.Join(c.Dir, "series")
	_, recipient := ageKey(c, "key.txt")
	createBackup(c, dir, "--recipient", recipient)
	hashes := c.Write(0, 3)
	const refusal = "an unencrypted backup would join encrypted ones"
	refused := func(output string, exit int) {
		t.Helper()
		if there := c.backups(dir); exit != 1 || !strings.Contains(output, refusal) || len(there) != 1 {
			t.Fatalf("exit code %d, %d backups: %s", exit, len(there), output)
		}
	}
	refused(stemectl(c, "backup", "create", "--dir", dir))
	refused(stemectl(c, "backup", "create", "--dir", dir, "--log-only"))
	refused(stemectl(c, "erase", hashes[0].String(), "--reason", "ticket 9", "--yes", "--backup-dir", dir))
	c.MustHold(n, client.Consistency{}, hashes)
	c.Stop(n)
	refused(offline(c, n, "backup", "--output", dir))

	n.Settings["backup-url"], n.Settings["backup-interval"] = dir, "1s"
	c.Restart(n)
	c.WaitLog(n, 0, refusal)
	if there := c.backups(dir); len(there) != 1 {
		t.Fatalf("the schedule has added to %v", there)
	}

	if output, exit := stemectl(c, "backup", "create", "--dir", dir, "--log-only", "--allow-unencrypted"); exit != 0 || len(c.backups(dir)) != 2 {
		t.Errorf("with --allow-unencrypted: exit code %d, %s", exit, output)
	}
	c.Stop(n)
	n.Settings["backup-allow-unencrypted"] = "true"
	c.Restart(n)
	c.WaitFor("the schedule has taken a backup", func() bool { return len(c.backups(dir)) > 2 })
}

func TestARestoreKeepsAKeyRevokedThatAnEncryptedBackupKnows(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	dir, agent := filepath.Join(c.Dir, "series"), claimtest.Agent(0).String()
	identity, recipient := ageKey(c, "key.txt")
	c.Write(0, 1)
	early, _ := createBackup(c, dir, "--recipient", recipient)
	if output, exit := stemectl(c, "signing-keys", "revoke", agent, "--after", "1"); exit != 0 {
		t.Fatalf("revoke: exit code %d, %s", exit, output)
	}
	createBackup(c, dir, "--recipient", recipient, "--log-only")
	for flag, revoked := range map[string]bool{"--skip-key-changes=false": true, "--skip-key-changes": false} {
		c.KillAll()
		c.wipe()
		output := c.restored(early, "--backup-age-identity-file", identity, flag)
		_, err := c.Client().Assert(t.Context(), claimtest.Claim(1))
		if strings.Contains(output, "signing key "+agent+" is revoked") != revoked || (err != nil) != revoked {
			t.Errorf("%s: a write with the key: %v; the restore said:\n%s", flag, err, output)
		}
	}
}

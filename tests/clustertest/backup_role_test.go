package clustertest

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The role backup is enough for all that the timers in deploy/ run, also after an erasure.
func TestTheBackupTimersNeedOnlyTheirRole(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"auth-enabled": "true", "root-api-key": rootSecret}})
	root, dir := as(t, rootSecret, c.Nodes[0]), t.TempDir()
	timer := c.newKey(root, v1.KeyRequest{Role: assertion.RoleBackup})
	backUp := func(want string, flags ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), Binary(t, "stemectl"), append([]string{"--url", c.Nodes[0].URL, "backup", "create", "--dir", dir}, flags...)...)
		cmd.Env = append(localcluster.CleanEnv(), "STEMEDB_API_KEY="+timer.Secret)
		if output, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(output), want) {
			t.Fatalf("%v: %v, want %q in:\n%s", flags, err, want, output)
		}
	}
	backUp("full backup")
	stored, err := root.Assert(t.Context(), claimtest.Claim(1))
	c.do(err)
	backUp("continuing", "--log-only")

	_, err = root.Erase(t.Context(), v1.EraseRequest{Hashes: []assertion.Hash{stored.Hash}, Reason: "asked for"})
	c.do(err)
	c.WaitFor("the log to be purged", func() bool {
		status, err := root.PurgeStatus(t.Context())
		return err == nil && status.Done
	})
	backUp("taking a full backup instead", "--log-only")
}

package clustertest

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestLimitsOutlastAnErasureAndARestore(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"auth-enabled": "false"}})
	names := []string{"Notes of Ilse Brandt", listedSource, "Letters of Ilse Brandt"}
	made := c.newKey(c.Client(), v1.KeyRequest{Role: assertion.RoleWrite, Sources: &names, MaxClass: new(assertion.Expert)})
	_, err := c.Client().RotateAPIKey(t.Context(), made.ID, 0)
	c.do(err)

	c.mustRequest(c.Nodes[0], "", "POST /v1/erasures", `{"subjects":["Ilse Brandt"],"reason":"asked"}`)
	if _, acts := c.request(c.Nodes[0], "", "GET /v1/audit/acts", ""); strings.Contains(acts, "Brandt") {
		t.Errorf("the audit log has %s", acts)
	}
	if output, exit := stemectl(c, "verify-log", "--full", filepath.Join(c.Dir, "checkpoint")); exit != 0 {
		t.Errorf("verify-log: exit code %d, %s", exit, output)
	}

	full, _ := createBackup(c, filepath.Join(c.Dir, "backups"))
	other := Start(t, Options{Nodes: 1, Settings: map[string]string{"auth-enabled": "false"}})
	putBack(other, full, "--with-keys")
	listed, err := other.Client().APIKeys(t.Context())
	c.do(err)

	want := []string{client.SourceHash(names[0]).String(), listedSource, client.SourceHash(names[2]).String()}
	if key := listed.Keys[0]; key.Revision != 2 || !slices.Equal(key.ListedSources(), want) || key.MaxClass == nil || *key.MaxClass != assertion.Expert {
		t.Errorf("the restored key is %+v, with the sources %q", key, key.ListedSources())
	}
}

package clustertest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// A prefix moves by the commands of docs/design/scaling.md, and loses what that page says.
func TestAPrefixMovesToAnotherCluster(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	const partlyRefused = 6
	options := Options{Nodes: 1, Settings: map[string]string{"auth-enabled": "true", "root-api-key": rootSecret}}
	old, fresh := Start(t, options), Start(t, options)
	run := func(c *Cluster, exit int, says string, args ...string) {
		t.Helper()
		if output, got := stemectl(c, args...); got != exit || !strings.Contains(output, says) {
			t.Fatalf("%v exits with %d, want %d and %q:\n%s", args, got, exit, says, output)
		}
	}
	table := func(c *Cluster, want string) {
		t.Helper()
		file := filepath.Join(t.TempDir(), "table.csv")
		run(c, 0, "", "table", file, "--subject", "eu/*", "--verdicts")
		if got, err := os.ReadFile(file); err != nil || strings.Join(strings.Fields(string(got)), " ") != "subject,depth,depth.verdict "+want {
			t.Fatalf("the table is %q, %v; want %q", got, err, want)
		}
	}
	db := old.Client()
	claim := func(subject string, depth float64, source string) string {
		t.Helper()
		a, err := client.NewClaim(subject, "depth", assertion.Number(depth)).Source(source, assertion.Expert).Sign(claimtest.Key(1))
		if err == nil {
			_, err = db.Assert(t.Context(), a)
		}
		if err != nil {
			t.Fatal(err)
		}
		return a.ContentHash().String()
	}
	key := filepath.Join(t.TempDir(), "key.pem")
	run(old, 0, "", "keys", "generate", key)
	claim("eu/a", 40, "survey")
	claim("us/a", 40, "log")
	run(old, 0, "", "alias", "us/a", "eu/a")
	replaced := claim("eu/b", 10, "survey")
	run(old, 0, "", "supersede", replaced, "--by", claim("us/b", 11, "survey"), "--key", key, "--reason", "wrong well")

	file := filepath.Join(t.TempDir(), "eu.ndjson")
	run(old, 0, "", "export", file, "--subject", "eu/*")
	run(fresh, partlyRefused, "target_not_found", "import", file)
	table(old, "eu/a,40,confirmed")
	table(fresh, "eu/a,40,single_source eu/b,10,single_source")
	run(fresh, 0, "", "supersede", replaced, "--key", key, "--reason", "replaced in another cluster")
	table(fresh, "eu/a,40,single_source")

	run(old, 0, "", "erase", "--subject", "eu/*", "--reason", "moved", "--yes")
	run(old, 0, "single_source", "ask", "us/a", "depth")
	run(old, partlyRefused, "erased", "import", file)
}

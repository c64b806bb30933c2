package clustertest

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func (c *Cluster) states(subject, predicate, value string) assertion.Hash {
	c.t.Helper()
	claim, err := client.NewClaim(subject, predicate, assertion.Text(value)).Source("notes on "+value, assertion.Expert).Confidence(0.9).Sign(claimtest.Key(0))
	c.do(err)
	_, err = c.Client().Assert(c.t.Context(), claim)
	c.do(err)
	return claim.ContentHash()
}

// stored fails the test unless a write has succeeded.
func (c *Cluster) stored(_ any, err error) {
	c.t.Helper()
	c.do(err)
}

// exportOverHTTP saves an export, and returns its file and its text.
func (c *Cluster) exportOverHTTP(query string) (file, text string) {
	c.t.Helper()
	request, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, c.Nodes[0].URL+"/v1/export"+query, nil)
	c.do(err)
	response, err := http.DefaultClient.Do(request)
	c.do(err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	c.do(err)

	file = filepath.Join(c.t.TempDir(), "export.ndjson")
	c.do(os.WriteFile(file, body, 0o600))
	return file, string(body)
}

func TestAnErasedSubjectStaysOutAfterEveryKindOfMove(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	dir := t.TempDir()
	table, byCommand, stopped := filepath.Join(dir, "people.csv"), filepath.Join(dir, "command.ndjson"), filepath.Join(dir, "stopped.ndjson")
	load := []string{"import", table, "--edition", "--subject-column", "name", "--value-columns", "city", "--source", "crm", "--keyring", filepath.Join(dir, "keys")}

	c := Start(t, Options{Nodes: 1})
	n := c.Nodes[0]
	c.do(os.WriteFile(table, []byte("name,city\nMara Quist,Lund\nNils Aho,Turku\n"), 0o600))
	c.expect(n, 0, "", load...)
	c.expect(n, 0, "", "erase", "--subject", "Mara Quist", "--reason", "ticket 5", "--yes")
	c.do(os.WriteFile(table, []byte("name,city\nMara Quist,Kiel\nNils Aho,Turku\n"), 0o600))

	c.expect(n, 0, "", "export", byCommand)
	overHTTP, _ := c.exportOverHTTP("")
	files := []string{byCommand, stopped, overHTTP}
	c.Stop(n)
	if output, exit := offline(c, n, "export", stopped); exit != 0 {
		t.Fatal(output)
	}

	for _, file := range files {
		moved := Start(t, Options{Nodes: 1})
		moved.expect(moved.Nodes[0], 0, "", "import", file)
		moved.expect(moved.Nodes[0], 0, "1 value erased", load...)
		if _, text := moved.exportOverHTTP(""); strings.Contains(text, "Quist") || !strings.Contains(text, "Turku") {
			t.Errorf("after a move by %s:\n%s", file, text)
		}
		moved.Stop(moved.Nodes[0])
	}
}

func TestAMirrorFollowsErasuresAndRemovals(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	for _, selection := range []string{"", "subject=ward/*&"} {
		source, mirror := Start(t, Options{Nodes: 1}), Start(t, Options{Nodes: 1, Name: "mirror"})
		db, ctx, at := source.Client(), t.Context(), mirror.Nodes[0]
		mirror.states("own", "note", "kept") // so that the positions differ

		source.states("ward/Mara Quist", "diagnosis", "gout")
		source.states("ward/7", "colour", "green")
		secret := source.states("ward/7", "door code", "4711x")
		alias, schema := assertion.Alias{Name: "ward/seven", Canonical: "ward/7"}, assertion.Schema{Name: "colour", Values: assertion.ValuesMany}
		label := assertion.Label{Subject: "ward/7", Predicate: "colour", Object: assertion.Text("green")}
		source.stored(db.SetAlias(ctx, &assertion.Alias{Name: "ward/Quist M", Canonical: "ward/Mara Quist"}))
		source.stored(db.Settle(ctx, &assertion.Settlement{Subject: "ward/Mara Quist", Predicate: "diagnosis", Value: new(assertion.Text("gout")), Reason: "examined"}))
		source.stored(db.SetAlias(ctx, &alias))
		source.stored(db.DescribePredicate(ctx, &schema))
		source.stored(db.SetGold(ctx, &label))

		since := source.MustStatus(source.Nodes[0]).AppliedIndex
		file, _ := source.exportOverHTTP("?" + selection)
		mirror.expect(at, 0, "", "import", file)

		alias.Removed, label.Removed = true, true
		source.stored(db.SetAlias(ctx, &alias))
		source.stored(db.DescribePredicate(ctx, &assertion.Schema{Name: "colour", Removed: true}))
		source.stored(db.SetGold(ctx, &label))
		source.stored(db.Erase(ctx, v1.EraseRequest{Subjects: []string{"ward/Mara Quist"}, Hashes: []assertion.Hash{secret}, Reason: "ticket 6"}))
		source.states("ward/8", "bed", "free")
		file, text := source.exportOverHTTP(fmt.Sprintf("?%ssince=%d", selection, since))
		if strings.Contains(text, "Quist") || strings.Contains(text, "ticket") || selection != "" && strings.Contains(text, `"names"`) {
			t.Errorf("the changes tell too much:\n%s", text)
		}

		mirror.expect(at, 1, "--yes", "import", file)
		if _, text := mirror.exportOverHTTP(""); strings.Contains(text, "ward/8") || !strings.Contains(text, "Quist") {
			t.Errorf("without a confirmation:\n%s", text)
		}

		mirror.expect(at, 0, "1 erasure of 2 claims and 3 removals", "import", file, "--yes")
		mirror.expect(at, 0, `"created": 0`, "import", file, "--yes", "-o", "json")
		_, text = mirror.exportOverHTTP("")
		for word, want := range map[string]bool{"Quist": false, `"4711x"`: false, "ward/seven": false, `"many"`: false, `"label"`: false, "ward/8": true, "kept": true} {
			if strings.Contains(text, word) != want {
				t.Errorf("%q: whether the mirror has %s is %t:\n%s", selection, word, !want, text)
			}
		}
		if events := mirror.expect(at, 0, "", "audit", "-o", "json"); selection == "" && strings.Contains(events, "Quist") {
			t.Errorf("the mirror's audit events: %s", events)
		}
	}
}

func TestACopyLearnsOfAnErasureOrItsUpdateFails(t *testing.T) {
	t.Parallel()
	source, copied := Start(t, Options{Nodes: 1}), Start(t, Options{Nodes: 1, Name: "copy"})
	at := copied.Nodes[0]
	source.states("Mara Quist", "diagnosis", "gout")
	first, _ := source.exportOverHTTP("")
	copied.expect(at, 0, "", "import", first)

	source.stored(source.Client().Erase(t.Context(), v1.EraseRequest{Subjects: []string{"Mara Quist"}, Reason: "ticket 9"}))
	whole, _ := source.exportOverHTTP("")
	since := source.MustStatus(source.Nodes[0]).AppliedIndex
	source.states("ward 8", "bed", "free")
	changes, _ := source.exportOverHTTP(fmt.Sprint("?since=", since))

	copied.expect(at, 1, "export again with --since", "import", changes, "--yes")
	copied.expect(at, 1, "--mirror", "import", whole, "--yes")
	copied.expect(at, 0, "", "import", whole, "--keep-erased", "--yes")
	if _, text := copied.exportOverHTTP(""); !strings.Contains(text, "Quist") || strings.Contains(text, "ward 8") {
		t.Errorf("without --mirror:\n%s", text)
	}

	copied.expect(at, 0, "1 erasure of 1 claim", "import", whole, "--mirror")
	if _, text := copied.exportOverHTTP(""); strings.Contains(text, "Quist") {
		t.Errorf("with --mirror:\n%s", text)
	}
}

func TestTheScriptThatFollowsChangesReloadsAfterAnErasure(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("sqlite3"); err != nil {
		suite.Missing(t, err)
	}
	c, dir := Start(t, Options{Nodes: 1}), t.TempDir()
	script, err := filepath.Abs("../../docs/examples/follow-changes.sh")
	c.do(err)
	c.do(os.Symlink(Binary(t, "stemectl"), filepath.Join(dir, "stemectl")))
	follow := func() string {
		cmd := exec.CommandContext(t.Context(), "sh", script, "copy.db")
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "STEMEDB_URL="+c.Nodes[0].URL, "STEMEDB_API_KEY=", "PATH="+dir+":"+os.Getenv("PATH"))
		if output, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, output)
		}

		copied, err := os.ReadFile(filepath.Join(dir, "copy.db"))
		c.do(err)
		return string(copied)
	}

	c.states("Mara Quist", "diagnosis", "gout")
	c.states("Nils Aho", "diagnosis", "none")
	if !strings.Contains(follow(), "Quist") {
		t.Fatal("the first run has copied nothing")
	}
	c.stored(c.Client().Erase(t.Context(), v1.EraseRequest{Subjects: []string{"Mara Quist"}, Reason: "ticket 9"}))
	if copied := follow(); strings.Contains(copied, "Quist") || !strings.Contains(copied, "Nils Aho") {
		t.Error("the copy's file has the erased person, or lacks the other")
	}
}

func TestAClustersOwnExportUndoesNothing(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	db, ctx := c.Client(), t.Context()
	c.states("mill", "roof", "slate")
	c.states("mill", "roof", "thatch")
	choose := func(roof, canonical, values string) {
		c.stored(db.Settle(ctx, &assertion.Settlement{Subject: "mill", Predicate: "roof", Value: new(assertion.Text(roof)), Reason: "seen"}))
		c.stored(db.SetAlias(ctx, &assertion.Alias{Name: "the old one", Canonical: canonical, Removed: values == assertion.ValuesMany}))
		c.stored(db.DescribePredicate(ctx, &assertion.Schema{Name: "wall", Values: values}))
	}

	choose("slate", "barn", assertion.ValuesOne)
	file, _ := c.exportOverHTTP("")
	choose("thatch", "barn", assertion.ValuesMany)
	for range 2 {
		output := c.expect(c.Nodes[0], 0, `"outdated": 3`, "import", file, "-o", "json")
		if !strings.Contains(output, `"created": 0`) {
			t.Error(output)
		}
	}

	// The second export is ahead of the backup, so only what has changed since the restore is newer than it.
	saved, _ := createBackup(c, filepath.Join(c.Dir, "backups"))
	c.states("mill", "door", "oak")
	c.stored(db.SetAlias(ctx, &assertion.Alias{Name: "windmill", Canonical: "mill"}))
	ahead, _ := c.exportOverHTTP("")
	c.KillAll()
	c.wipe()
	c.restored(saved)
	c.stored(c.Client().DescribePredicate(ctx, &assertion.Schema{Name: "wall", Values: assertion.ValuesOne}))

	c.expect(c.Nodes[0], 0, `"outdated": 3`, "import", file, "-o", "json")
	c.expect(c.Nodes[0], 0, `"outdated": 1`, "import", ahead, "-o", "json")
	if _, text := c.exportOverHTTP(""); !strings.Contains(text, "windmill") || strings.Contains(text, `"many"`) {
		t.Errorf("after a restore:\n%s", text)
	}
}

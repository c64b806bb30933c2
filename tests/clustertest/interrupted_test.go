package clustertest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// step is one of a command: its first call of a kind on a path.
type step struct{ call, path string }

// changes are the system calls by which names appear and go, files are made durable,
// and a result is printed.
const changes = "renameat,renameat2,mkdirat,unlinkat,fdatasync,write"

var (
	pathOfACall = regexp.MustCompile(`["<](/[^">]*)[">]`)
	timeInAName = regexp.MustCompile(`-\d{8}-\d{6}`)
)

// underStrace runs a command line that prints to a file, under strace with options.
func underStrace(c *Cluster, output string, line []string, options ...string) *os.ProcessState {
	c.t.Helper()
	shell := []string{"sh", "-c", `out=$1; shift; exec "$@" >"$out"`, "sh", output}
	_, state := runOffline(c, slices.Concat(shell, []string{"strace", "-f"}, options, line)...)
	return state
}

// stepsOf are the steps of a command line on the paths in a folder, down to a depth. Names that are made up anew each time are left out.
func stepsOf(c *Cluster, root string, depth int, output string, prepare func(), line []string) (steps []step) {
	c.t.Helper()
	var before []step
	for range 2 {
		before, steps = steps, nil
		prepare()
		trace := filepath.Join(c.Dir, "trace")
		if state := underStrace(c, output, line, "-y", "-s", "4096", "-o", trace, "-e", "trace="+changes); state.ExitCode() != 0 {
			c.t.Fatalf("%v: %v", line, state)
		}
		text, err := os.ReadFile(trace)
		c.do(err)
		for call := range strings.Lines(string(text)) {
			_, call, _ = strings.Cut(strings.TrimSpace(call), " ")
			name, arguments, _ := strings.Cut(strings.TrimSpace(call), "(")
			for _, match := range pathOfACall.FindAllStringSubmatch(arguments, -1) {
				below, inside := strings.CutPrefix(match[1], root+"/")
				s := step{name, match[1]}
				if inside && !timeInAName.MatchString(below) && strings.Count(below, "/") <= depth && !slices.Contains(steps, s) {
					steps = append(steps, s)
				}
			}
		}
	}
	return slices.DeleteFunc(steps, func(s step) bool { return !slices.Contains(before, s) })
}

// clusterIDs are the names of a stopped node's cluster, as the node and as its state has
// it. Where they differ, the node does not start.
func clusterIDs(c *Cluster, n *Node) (own, state string) {
	c.t.Helper()
	raw, err := os.ReadFile(filepath.Join(n.DataDir, "node.json"))
	c.do(err)
	var who struct {
		ClusterID string `json:"cluster_id"`
	}
	c.do(json.Unmarshal(raw, &who))
	out, _ := offline(c, n, "recover")
	_, state, _ = strings.Cut(out, "\ncluster     ")
	state, _, _ = strings.Cut(state, "\n")
	return who.ClusterID, state
}

// Every command for a stopped node is killed at each of its steps, also when it has come
// to its end and prints that, and repeated: it succeeds, and the node has what it had.
func TestOfflineCommandsAreRepeatedAfterAKill(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	t.Parallel()
	if !canTrace() {
		suite.Missing(t, "strace is not installed, or may not trace here")
	}
	c := New(t, Options{Nodes: 1})
	n := c.Nodes[0]
	n.Settings["log-store"] = "boltdb"
	c.Restart(n)
	c.WaitNodeKeys()
	hashes := c.Write(0, 50)
	c.Stop(n)
	root := filepath.Join(c.Dir, "root")
	output, data, kept := filepath.Join(root, "output"), filepath.Join(root, "data"), map[string]string{}
	keep := func(name string) { // what is in the data directory now, to begin with
		kept[name] = filepath.Join(c.Dir, "kept-"+name)
		c.do(os.CopyFS(kept[name], os.DirFS(n.DataDir)))
	}
	keep("boltdb")
	was, _ := clusterIDs(c, n)
	backups := filepath.Join(c.Dir, "backups")
	if out, exit := offline(c, n, "backup", "--output="+backups); exit != 0 {
		t.Fatalf("backup: exit code %d, %s", exit, out)
	}
	found, err := filepath.Glob(filepath.Join(backups, "*"))
	if err != nil || len(found) != 1 {
		t.Fatalf("backups %q, %v", found, err)
	}
	if out, exit := offline(c, n, "convert-log", "--log-store=wal"); exit != 0 {
		t.Fatalf("convert-log: exit code %d, %s", exit, out)
	}
	keep("wal")
	n.DataDir = data

	for _, tc := range []struct {
		name, begin string // begin is what the data directory holds at first
		command     []string
		store       string // the log store afterwards
	}{
		{"backup", "boltdb", []string{"backup", "--output=" + filepath.Join(root, "backups")}, "boltdb"},
		{"compact", "boltdb", []string{"compact"}, "boltdb"},
		{"convert-log", "boltdb", []string{"convert-log", "--log-store=wal"}, "wal"},
		{"convert-log back", "wal", []string{"convert-log", "--log-store=boltdb"}, "boltdb"},
		{"recover", "wal", []string{"recover", "--yes"}, "wal"},
		{"restore", "", []string{"restore", found[0]}, "boltdb"},
		{"restore in place of data", "wal", []string{"restore", found[0], "--force", "--log-store=boltdb"}, "boltdb"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			prepare := func() {
				c.do(os.RemoveAll(root))
				c.do(os.Mkdir(root, 0o700))
				if tc.begin != "" {
					c.do(os.CopyFS(data, os.DirFS(kept[tc.begin])))
				}
			}
			line := append([]string{Binary(t, "stemedb")}, append(tc.command, "--data-dir="+data, "--node-id="+n.Name, "--cluster-addr="+n.ClusterAddr)...)
			depth := 1
			if tc.name == "recover" {
				depth = 2 // it changes the state where that is
			}
			steps := stepsOf(c, root, depth, output, prepare, line)
			if !slices.Contains(steps, step{"write", output}) {
				t.Fatalf("the steps are %v", steps)
			}
			for _, s := range steps {
				at := fmt.Sprintf("killed at %s of %s", s.call, s.path)
				prepare()
				if state := underStrace(c, output, line, "-o", os.DevNull, "-P", s.path, "-e", "trace="+s.call, "-e", "inject="+s.call+":signal=KILL:when=1"); !killed(state) {
					t.Errorf("%s: it ended with %v", at, state)
				}
				whole := s.path == output || filepath.Base(s.path) == "node.json" || strings.HasPrefix(filepath.Base(s.path), "acts.json")
				if tc.name == "recover" && !whole {
					if own, state := clusterIDs(c, n); own == state && own != was {
						t.Errorf("%s: the node would start as a new cluster that is not whole", at)
					}
				}
				if out, state := runOffline(c, line...); state.ExitCode() != 0 {
					t.Errorf("%s: repeated, it ended with %v, %s", at, state, out)
				}
				if out, _ := offline(c, n, "recover"); !strings.Contains(out, "\nassertions  50 ") {
					t.Errorf("%s: the node holds %s", at, out)
				}
			}
			t.Log(len(steps), "steps")
			n.Settings["log-store"] = tc.store
			c.Restart(n)
			c.MustHold(n, client.Consistency{}, hashes)
			c.Stop(n)
		})
	}
}

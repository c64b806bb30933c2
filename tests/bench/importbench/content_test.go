package importbench

import (
	"bytes"
	"encoding/csv"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/prometheus/procfs"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/content"
)

var binary = flag.String("binary", "", "path of the stemedb to measure, which has its stemectl beside it; default: build this checkout")

// shape says how many rows a table has, and how many bytes of the content its subjects and its four values have.
// Those without any are plain words.
type shape struct {
	name                 string
	rows, subject, value int
}

// BenchmarkContent imports each kind of content into a new node, and reports the processor time that a claim
// costs the node until it can be searched, and the client. times-plain compares the node's with plain words.
func BenchmarkContent(b *testing.B) {
	for _, s := range []shape{{"subject_64", 2000, 64, 0}, {"value_64", 2000, 0, 64}, {"value_1000", 500, 0, 1000}} {
		plain := 0.0
		for _, kind := range content.Kinds() {
			b.Run(s.name+"/"+kind.Name, func(b *testing.B) {
				table, node, importer := s.table(b, kind), 0.0, 0.0
				for b.Loop() {
					n, i := load(b, table)
					node, importer = node+n, importer+i
				}
				each := 1e6 / float64(b.N*s.rows*4)
				if kind.Name == "plain" {
					plain = node * each
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(node*each, "node-µs/claim")
				b.ReportMetric(importer*each, "client-µs/claim")
				if plain > 0 {
					b.ReportMetric(node*each/plain, "times-plain")
				}
			})
		}
	}
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (s shape) table(b *testing.B, kind content.Kind) (path string) {
	b.Helper()
	r := rand.New(rand.NewPCG(1, 1))
	cell := func(length int) string {
		if length == 0 {
			return content.Kinds()[0].Text(r, 16)
		}
		return kind.Text(r, length)
	}
	rows := [][]string{{"id", "a", "b", "c", "d"}}
	for i := range s.rows {
		rows = append(rows, []string{fmt.Sprint(cell(s.subject), i), cell(s.value), cell(s.value), cell(s.value), cell(s.value)})
	}
	var file bytes.Buffer
	must(b, csv.NewWriter(&file).WriteAll(rows))
	path = filepath.Join(b.TempDir(), "table.csv")
	must(b, os.WriteFile(path, file.Bytes(), 0o600))
	return path
}

// load returns seconds of processor time.
func load(b *testing.B, table string) (node, importer float64) {
	b.Helper()
	setup := harness.Setup{Binary: *binary}
	stemectl, err := setup.Program(b.Context(), "stemectl")
	must(b, err)
	cluster, err := setup.Start(b.Context(), 1, nil)
	must(b, err)
	defer cluster.Close()
	process, err := procfs.NewProc(cluster.Nodes[0].PID())
	must(b, err)
	before, err := process.Stat()
	must(b, err)
	cmd := exec.CommandContext(b.Context(), stemectl, "import", table, "--url", cluster.URLs()[0], "--keyring", filepath.Join(cluster.Dir(), "keys"),
		"--subject-column", "id", "--value-columns", "a,b,c,d", "--object-type", "auto", "--source", "list")
	cmd.Env = localcluster.CleanEnv()
	if output, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("stemectl import: %v\n%s", err, output)
	}
	db, err := client.New(cluster.URLs())
	must(b, err)
	for behind := true; behind; { // each search waits for a while
		got, err := db.Search(b.Context(), client.Search{Text: "nothing"})
		must(b, err)
		behind = got.SearchIndex < got.Index
	}
	after, err := process.Stat()
	must(b, err)
	return after.CPUTime() - before.CPUTime(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
}

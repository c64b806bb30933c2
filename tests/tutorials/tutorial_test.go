package tutorials

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/tests/clustertest"
)

var update = flag.Bool("update", false, "write what the commands print into the pages")

const (
	readme       = "../../README.md"
	tutorialPage = "../../docs/start/tutorial.md"
	tablesPage   = "../../docs/start/tables.md"
	findPage     = "../../docs/use/find.md"
	importPage   = "../../docs/use/import.md"

	// defaultURL is where the pages expect the node.
	defaultURL = "http://localhost:18180"
)

// step is one command of a page with what it should print.
type step struct {
	command, output string
	line            int // of the page, from 1
}

// A console block holds commands behind "$ ", continued while a line ends in a
// backslash, each followed by its output.
const (
	opening = "```console"
	closing = "```"
	prompt  = "$ "
)

// parse reads the steps of a page.
func parse(page string) (steps []step) {
	inside, continued := false, false
	for i, line := range strings.Split(page, "\n") {
		switch {
		case !inside:
			inside = line == opening
		case line == closing:
			inside = false
		case continued:
			steps[len(steps)-1].command += "\n" + line
			continued = strings.HasSuffix(line, `\`)
		case strings.HasPrefix(line, prompt):
			steps = append(steps, step{command: strings.TrimPrefix(line, prompt), line: i + 1})
			continued = strings.HasSuffix(line, `\`)
		default:
			steps[len(steps)-1].output += line + "\n"
		}
	}
	return steps
}

// render puts outputs in the place of those of a page.
func render(page string, outputs []string) string {
	var out []string
	at, inside, continued := -1, false, false
	end := func() {
		if inside && at >= 0 && outputs[at] != "" {
			out = append(out, strings.TrimSuffix(outputs[at], "\n"))
			outputs[at] = ""
		}
	}
	for _, line := range strings.Split(page, "\n") {
		switch {
		case !inside:
			inside = line == opening
			out = append(out, line)
		case line == closing:
			end()
			inside = false
			out = append(out, line)
		case continued:
			continued = strings.HasSuffix(line, `\`)
			out = append(out, line)
		case strings.HasPrefix(line, prompt):
			end()
			at++
			continued = strings.HasSuffix(line, `\`)
			out = append(out, line)
		}
	}
	return strings.Join(out, "\n")
}

// What differs with each run is shown by a name.
var (
	hash     = regexp.MustCompile(`\b[0-9a-f]{64}\b`)
	brief    = regexp.MustCompile(`\b[0-9a-f]{12}\b`)
	logIndex = regexp.MustCompile(`(log index|^index) +\d+`)
	today    = time.Now().UTC().Format(time.DateOnly)
)

func normalise(output string) string {
	var lines []string
	for _, line := range strings.Split(output, "\n") {
		line = hash.ReplaceAllString(line, "<hash>")
		line = brief.ReplaceAllString(line, "<hash>")
		line = logIndex.ReplaceAllString(line, "$1 <n>")
		lines = append(lines, strings.TrimRight(strings.ReplaceAll(line, today, "<today>"), " "))
	}
	return strings.Join(lines, "\n")
}

// checkout returns a folder that has what the pages use of a repository after
// make build: bin and docs/examples.
func checkout(t *testing.T) string {
	t.Helper()
	dir, bin := t.TempDir(), filepath.Dir(clustertest.Binary(t, "stemectl"))
	clustertest.Binary(t, "pharma-ingest") // into the same folder
	if err := errors.Join(
		os.Symlink(bin, filepath.Join(dir, "bin")),
		os.CopyFS(filepath.Join(dir, "docs", "examples"), os.DirFS("../../docs/examples")),
	); err != nil {
		t.Fatal(err)
	}
	return dir
}

// run runs the commands in one shell in a checkout and returns what each prints. The
// node at url takes the place of the default one.
func run(t *testing.T, steps []step, dir, url string) []string {
	t.Helper()
	const mark = "---- step %d ----\n"
	var script strings.Builder
	for i, s := range steps {
		fmt.Fprintf(&script, "printf -- '"+strings.ReplaceAll(mark, "\n", `\n`)+"'\n%s\n", i, strings.ReplaceAll(s.command, defaultURL, url))
	}
	fmt.Fprintf(&script, "printf -- '"+strings.ReplaceAll(mark, "\n", `\n`)+"'\n", len(steps))
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-e", "-o", "pipefail")
	shell.Stdin = strings.NewReader(script.String())
	shell.Dir = dir
	// Keyrings go below the home folder.
	shell.Env = append(localcluster.CleanEnv(), "STEMEDB_URL="+url, "HOME="+dir, "XDG_CONFIG_HOME="+dir, "TMPDIR="+dir, "TZ=UTC", "LC_ALL=C")
	raw, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v:\n%s", err, raw)
	}
	outputs := make([]string, len(steps))
	for i := range steps {
		_, rest, _ := bytes.Cut(raw, fmt.Appendf(nil, mark, i))
		output, _, found := bytes.Cut(rest, fmt.Appendf(nil, mark, i+1))
		if !found {
			t.Fatalf("step %d did not end:\n%s", i, raw)
		}
		outputs[i] = normalise(string(output))
	}
	return outputs
}

// Each sequence of pages is typed in order against one new node with the default settings.
func TestTutorials(t *testing.T) {
	for name, pages := range map[string][]string{
		"the README, then the tutorial": {readme, tutorialPage},
		"the tutorial alone":            {tutorialPage},
		"tables":                        {tablesPage},
		"find":                          {findPage},
		"import":                        {importPage},
	} {
		t.Run(name, func(t *testing.T) {
			cluster, err := localcluster.Temporary(t.Context(), 1, nil)
			if err != nil {
				t.Fatal(err)
			}
			defer cluster.Close()
			dir := checkout(t)
			for _, path := range pages {
				checkPage(t, path, dir, cluster.URLs()[0])
			}
		})
	}
}

// checkPage runs the commands of a page and compares their outputs with the page's.
func checkPage(t *testing.T, path, dir, url string) {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	steps := parse(string(raw))
	if len(steps) == 0 {
		t.Fatalf("%s has no commands", path)
	}
	outputs := run(t, steps, dir, url)
	if *update {
		if err := os.WriteFile(path, []byte(render(string(raw), outputs)), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	for i, s := range steps {
		if diff := cmp.Diff(s.output, outputs[i]); diff != "" {
			t.Errorf("%s:%d: %s prints something else (-page +run); go test ./tests/tutorials -update writes the page anew:\n%s", path, s.line, s.command, diff)
		}
	}
}

// A page is read and written as its format says, so that a command without its
// output, or with another one, is found.
func TestParseAndRender(t *testing.T) {
	page := "text\n```console\n$ one\nout 1\n$ two \\\n  more\n```\n```\n$ not run\n```\nend"
	steps := parse(page)
	want := []step{{"one", "out 1\n", 3}, {"two \\\n  more", "", 5}}
	if diff := cmp.Diff(want, steps, cmp.AllowUnexported(step{})); diff != "" {
		t.Error(diff)
	}
	got := render(page, []string{"new 1\nnew 2\n", "new 3\n"})
	if want := "text\n```console\n$ one\nnew 1\nnew 2\n$ two \\\n  more\nnew 3\n```\n```\n$ not run\n```\nend"; got != want {
		t.Errorf("rendered %q", got)
	}
}

package tutorials

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/terminal"
)

var update = flag.Bool("update", false, "write what the commands print into the pages")

const (
	root     = "../../"
	findPage = "docs/use/find.md"

	// defaultURL is where the pages expect the node.
	defaultURL = "http://localhost:18180"
)

// step is one command of a page with what it should print.
type step struct {
	command, output string
	line            int    // of the page, from 1
	note            string // what the page tells this test about it, such as "exits with 2"
}

// A console block holds commands behind "$ ", continued while a line ends in a
// backslash, each followed by its output.
const (
	opening = "```console"
	closing = "```"
	prompt  = "$ "
)

// noteLine matches a note on a command of the next block. It is not a comment in the block, because zsh
// would pass that to the command.
var noteLine = regexp.MustCompile(`^<!-- command (\d+) (.+) -->$`)

// parse reads the steps of a page.
func parse(page string) (steps []step) {
	inside, continued := false, false
	notes := map[int]string{} // by the number of the step, from 1
	for i, line := range strings.Split(page, "\n") {
		switch {
		case !inside:
			inside = line == opening
			if m := noteLine.FindStringSubmatch(line); m != nil {
				inBlock, _ := strconv.Atoi(m[1])
				notes[len(steps)+inBlock] = m[2]
			}
		case line == closing:
			inside = false
		case continued:
			steps[len(steps)-1].command += "\n" + line
			continued = strings.HasSuffix(line, `\`)
		case strings.HasPrefix(line, prompt):
			steps = append(steps, step{command: strings.TrimPrefix(line, prompt), line: i + 1, note: notes[len(steps)+1]})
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

// datesOfARun matches the day on which a run starts and the next one. The run may pass midnight,
// and a quota of the day's last hour ends then.
func datesOfARun(start time.Time) string {
	return "(" + start.UTC().Format(time.DateOnly) + "|" + start.UTC().AddDate(0, 0, 1).Format(time.DateOnly) + ")"
}

// What differs with each run is shown by a name.
var (
	today    = datesOfARun(time.Now())
	hash     = regexp.MustCompile(`\b([0-9a-f]{64}|[0-9a-f]{12})\b(  )?`)
	keyID    = regexp.MustCompile(`\b([0-9a-f]{32}|[0-9a-f]{16})\b(  | |$)`)
	namedKey = regexp.MustCompile(`\([0-9a-f]{16}\)`)
	moment   = regexp.MustCompile(today + `[T ]\d\d:\d\d(:\d\d)?Z?(  )?`)
	date     = regexp.MustCompile(today + `(  )?`)
	position = regexp.MustCompile(`(log index |^index +|^leaves +|checkpoint of |as leaf |after position |since the last check, by |"index":)\d+`)
	secret   = regexp.MustCompile(`stemedb_[0-9a-f]{16}_[0-9a-f]{64}`)
	erasure  = regexp.MustCompile(`([Ee]rasure +|erasure is recorded as )[a-z2-7]{16}\b`)
	backup   = regexp.MustCompile(`stemedb-backup-\d{8}-\d{6}`)
	restored = regexp.MustCompile(`^Added \d+ records from the backup`) // they include what the node has learnt in the background
	size     = regexp.MustCompile(`^(Backed up .*\()[\d.]+ [KM]iB\)`)
)

// rename puts a name in the place of each match. One that ends a column keeps its width, so that tables stay aligned.
func rename(line string, what *regexp.Regexp, name string) string {
	return what.ReplaceAllStringFunc(line, func(match string) string {
		if strings.HasSuffix(match, "  ") {
			return fmt.Sprintf("%-*s", len(match), name)
		}
		return name + match[len(strings.TrimRight(match, " ")):]
	})
}

func normalise(output string) string {
	var lines []string
	for _, line := range strings.Split(output, "\n") {
		line = secret.ReplaceAllString(line, "<secret>")
		line = erasure.ReplaceAllString(line, "$1<id>")
		line = namedKey.ReplaceAllString(line, "(<id>)")
		line = backup.ReplaceAllString(line, "stemedb-backup-<time>")
		line = restored.ReplaceAllString(line, "Added <n> records from the backup")
		line = size.ReplaceAllString(line, "$1<size>)")
		if !strings.Contains(line, "towns/") { // the ids of matched records are the same in every run
			line = rename(line, keyID, "<id>")
		}
		line = rename(rename(rename(line, hash, "<hash>"), moment, "<time>"), date, "<today>")
		lines = append(lines, strings.TrimRight(position.ReplaceAllString(line, "$1<n>"), " "))
	}
	return strings.Join(lines, "\n")
}

// checkout returns a folder that has what the pages use of a repository after
// make build: bin and docs/examples. It is also the home of a user who has a signing key.
func checkout(t *testing.T) string {
	t.Helper()
	dir, bin := t.TempDir(), filepath.Dir(clustertest.Binary(t, "stemectl"))
	clustertest.Binary(t, "stemedb") // into the same folder, for embedded nodes
	keyring := filepath.Join(dir, ".config", "stemedb", "keys")
	key, err := client.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(
		os.MkdirAll(keyring, 0o700),
		client.SaveKey(filepath.Join(keyring, "default.pem"), key),
		os.Symlink(bin, filepath.Join(dir, "bin")),
		os.CopyFS(filepath.Join(dir, "docs", "examples"), os.DirFS(root+"docs/examples")),
	); err != nil {
		t.Fatal(err)
	}
	return dir
}

// script returns the shell code that runs the command as its note says.
func (s step) script(t *testing.T) string {
	t.Helper()
	code, fails := strings.CutPrefix(s.note, "exits with ")
	switch {
	case fails:
		return fmt.Sprintf("ended=0; %s || ended=$?; test $ended = %s", s.command, code)
	case s.note == "waits until the label counts":
		// Trust is computed in the background. A person does not type fast enough to notice, but
		// the test has to repeat "keys trust" until the agent has been judged.
		return fmt.Sprintf(`while [[ $(%[1]s) == *" 0 right, 0 wrong"* ]]; do sleep 0.1; done; %[1]s`, s.command)
	case s.note != "":
		t.Fatalf("the command in line %d has the unknown note %q", s.line, s.note)
	}
	return s.command
}

// truthTiming matches the notices that appear only if a command is faster than the leader's learning.
var truthTiming = regexp.MustCompile(`(?m)^(waiting up to \w+ for the truth model|note: reliability was learnt at log index).*\n`)

// run runs the commands in one shell in a checkout and returns what each prints on a terminal. The
// node at url takes the place of the default one.
func run(t *testing.T, steps []step, dir, url string, env ...string) []string {
	t.Helper()
	const mark = "---- step %d ----\n"
	var script strings.Builder
	for i, s := range steps {
		command := strings.ReplaceAll(s.script(t), defaultURL, url)
		fmt.Fprintf(&script, "printf -- '"+strings.ReplaceAll(mark, "\n", `\n`)+"'\n%s\n", i, command)
	}
	fmt.Fprintf(&script, "printf -- '"+strings.ReplaceAll(mark, "\n", `\n`)+"'\n", len(steps))
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-e", "-o", "pipefail", "-c", script.String())
	shell.Dir = dir
	shell.Env = slices.Concat(localcluster.CleanEnv(), env, []string{
		"STEMEDB_URL=" + url, "PATH=" + filepath.Join(dir, "bin") + ":" + os.Getenv("PATH"),
		"HOME=" + dir, "XDG_CONFIG_HOME=" + filepath.Join(dir, ".config"), "TMPDIR=" + dir, "TZ=UTC", "LC_ALL=C",
	})
	screen, err := terminal.Run(shell)
	if err != nil {
		t.Fatalf("%v:\n%s", err, screen)
	}
	outputs := make([]string, len(steps))
	for i := range steps {
		_, rest, _ := strings.Cut(screen, fmt.Sprintf(mark, i))
		output, _, found := strings.Cut(rest, fmt.Sprintf(mark, i+1))
		if !found {
			t.Fatalf("step %d did not end:\n%s", i, screen)
		}
		output = truthTiming.ReplaceAllString(output, "")
		outputs[i] = normalise(strings.NewReplacer(dir, "~", url, defaultURL).Replace(output))
	}
	return outputs
}

// listingGuides are the guides whose examples show all subjects, imports or disputes, or what was learnt
// from them, and so need an empty node.
var listingGuides = []string{
	findPage, "docs/use/import.md", "docs/use/jobs.md", "docs/use/matching.md", "docs/use/export.md", "docs/use/review.md", "docs/use/truth.md",
}

// pagesByNode finds all pages with examples, and says which of them share a node.
func pagesByNode(t *testing.T) map[string][]string {
	t.Helper()
	paths, err := fs.Glob(os.DirFS(root), "docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	nodes := map[string][]string{"tutorial": {"README.md"}}
	for _, path := range paths {
		page, err := os.ReadFile(root + path)
		if err != nil {
			t.Fatal(err)
		}
		if len(parse(string(page))) == 0 {
			continue
		}
		node := "shared"
		switch folder := filepath.Dir(path); {
		case folder == "docs/start" || slices.Contains(listingGuides, path): // they list all that a node holds
			node = strings.TrimSuffix(filepath.Base(path), ".md")
		case folder == "docs/operate" || folder == "docs/runbooks":
			node = secured
		}
		nodes[node] = append(nodes[node], path)
	}
	return nodes
}

// secured names the node that requires API keys.
const secured = "secured"

func TestTutorials(t *testing.T) {
	suite.Essential(t, suite.Slow)
	for name, pages := range pagesByNode(t) {
		t.Run(name, func(t *testing.T) {
			settings, env := map[string]string{"truth-interval": "200ms", "trust-interval": "200ms"}, []string(nil)
			if name == secured {
				const rootKey = "3f9c2a7be1d84065b7aa91c05e6df832"
				settings["auth-enabled"], settings["root-api-key"] = "true", rootKey
				env = []string{"STEMEDB_API_KEY=" + rootKey}
			}
			cluster, err := localcluster.Temporary(t.Context(), 1, settings)
			if err != nil {
				t.Fatal(err)
			}
			defer cluster.Close()
			for _, path := range pages {
				t.Run(filepath.Base(path), func(t *testing.T) { checkPage(t, root+path, cluster.URLs()[0], env) })
			}
		})
	}
}

// checkPage runs the commands of a page and compares their outputs with the page's.
func checkPage(t *testing.T, path, url string, env []string) {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	steps := parse(string(raw))
	if len(steps) == 0 {
		t.Fatalf("%s has no commands", path)
	}
	outputs := run(t, steps, checkout(t), url, env...)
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
	page := "<!-- command 2 exits with 4 -->\n```console\n$ one\nout 1\n$ two \\\n  more\n```\n```\n$ not run\n```\nend"
	steps := parse(page)
	want := []step{{"one", "out 1\n", 3, ""}, {"two \\\n  more", "", 5, "exits with 4"}}
	if diff := cmp.Diff(want, steps, cmp.AllowUnexported(step{})); diff != "" {
		t.Error(diff)
	}
	got := render(page, []string{"new 1\nnew 2\n", "new 3\n"})
	if want := "<!-- command 2 exits with 4 -->\n```console\n$ one\nnew 1\nnew 2\n$ two \\\n  more\nnew 3\n```\n```\n$ not run\n```\nend"; got != want {
		t.Errorf("rendered %q", got)
	}
}

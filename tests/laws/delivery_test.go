package laws

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/imports"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/cmd/stemectl/write"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// run is one world's turn on a node.
type run struct {
	*testing.T
	dice
	number, deliveries int
	url                string
	api                *client.Client
}

func (r *run) check(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// stemectl runs a command in this process, and returns what it prints.
func (r *run) stemectl(arguments ...string) string {
	r.Helper()
	out, err := r.try(r.Context(), arguments...)
	r.check(err)
	return out
}

func (r *run) try(ctx context.Context, arguments ...string) (string, error) {
	root, a := shell.NewRoot()
	root.AddCommand(imports.LoadCommand(a), imports.ImportCommand(a), imports.ImportsCommand(a), imports.PairsCommand(a), write.AssertCommand(a), write.SettleCommand(a),
		write.ReopenCommand(a), write.RetractCommand(a), read.TableCommand(a), read.DiffCommand(a))
	var out, notes strings.Builder
	root.SetOut(&out)
	root.SetErr(&notes)
	root.SetArgs(append([]string{"--url", r.url}, arguments...))
	if err := cli.Execute(ctx, root); err != nil {
		return "", fmt.Errorf("stemectl %q: %w\n%s%s", arguments, err, &notes, &out)
	}
	return out.String(), nil
}

// delivery stores a world under a prefix of its own.
type delivery struct {
	*run
	prefix, dir string
	// keys names the keyring, once the delivery has changed to another. It then takes its sources over.
	keys        string
	interrupted bool
}

func (r *run) delivery() *delivery {
	r.deliveries++
	return &delivery{run: r, prefix: fmt.Sprintf("run%d.%d_", r.number, r.deliveries), dir: r.TempDir()}
}

// write gives the file a random modification time.
func (d *delivery) write(name, text string) (path string) {
	path, at := filepath.Join(d.dir, name), d.fileTime()
	d.check(os.WriteFile(path, []byte(text), 0o600))
	d.check(os.Chtimes(path, at, at))
	return path
}

func (d *delivery) keyring() string { return filepath.Join(d.dir, cmp.Or(d.keys, "keys")) }

func (d *delivery) key(source string) (key ed25519.PrivateKey, path string) {
	keyring, err := client.OpenKeyring(d.keyring())
	d.check(err)
	key, err = keyring.Key(d.prefix + source)
	d.check(err)
	return key, keyring.Path(d.prefix + source)
}

// job writes the files of some of the sources of a world, and returns the command that loads them.
func (d *delivery) job(w *world, sources []source) []string {
	for _, s := range sources {
		d.write(s.name+".csv", w.csv(s, d.prefix))
	}
	return []string{"load", d.write("job.yaml", w.job(sources, d.prefix)), "--keyring", d.keyring(), "--allow-removals",
		fmt.Sprint("--take-over=", d.keys != ""), "-o", "json"}
}

// load runs a job, and returns the id of its import, which is "" if it changed nothing. An interrupted
// load that the cluster is still finishing may overtake it, so it is then run once more.
func (d *delivery) load(w *world, sources ...source) string {
	d.Helper()
	command := d.job(w, sources)
	out, err := d.try(d.Context(), command...)
	if errors.Is(err, importer.ErrAborted) && d.interrupted {
		out, err = d.try(d.Context(), command...)
	}
	var report struct{ Import string }
	d.check(cmp.Or(err, json.Unmarshal([]byte(out), &report)))
	return report.Import
}

// interrupt ends a load at a random moment, as Ctrl-C does.
func (d *delivery) interrupt(w *world) {
	command := d.job(w, w.sources)
	ctx, cancel := context.WithTimeout(d.Context(), pick(d.dice, 5*time.Millisecond, 20*time.Millisecond, 60*time.Millisecond))
	defer cancel()
	_, err := d.try(ctx, command...)
	d.interrupted = err != nil
}

// importFile imports one source by itself, in batches of a random size.
func (d *delivery) importFile(w *world, s source, flags ...string) {
	d.Helper()
	d.stemectl(append([]string{"import", d.write(s.name+".csv", w.csv(s, d.prefix)), "--mapping", d.write("mapping.yaml", w.mapping(s, d.prefix)),
		"--source", d.prefix + s.name, "--class", s.class, "--keyring", d.keyring(), "--batch", pick(d.dice, "2", "5", "500"), "--workers", pick(d.dice, "1", "4")}, flags...)...)
}

func (d *delivery) stateNotes(w *world) {
	for i, n := range w.notes {
		d.state(n, noteName(i), noteName(i))
	}
}

// noteName is that of the source and the key of a world's note.
func noteName(i int) string { return fmt.Sprint("note", i) }

// state stores a note on a source, with the key that has the name of signer.
func (d *delivery) state(n note, source, signer string) {
	_, key := d.key(signer)
	arguments := []string{"assert", "--key", key, "--source", d.prefix + source, "--class", "Expert", "--timestamp", n.date + "T00:00:00Z",
		"--subject", d.prefix + n.subject, "--predicate", d.prefix + n.predicate, "--type", "text", "--value", n.value, fmt.Sprint("--denies=", n.denies)}
	if n.from != "" {
		arguments = append(arguments, "--valid-from", n.from)
	}
	if n.until != "" {
		arguments = append(arguments, "--valid-until", n.until)
	}
	d.stemectl(arguments...)
}

func (d *delivery) decide(w *world) {
	for _, one := range w.decisions {
		d.settle(one)
	}
}

func (d *delivery) settle(one decision) {
	d.stemectl("settle", "--subject", d.prefix+one.subject, "--predicate", d.prefix+one.predicate, "--type", "text", "--value", one.value, "--reason", "checked")
}

// table is what stemectl table prints, without the prefix.
func (d *delivery) table(w *world) string {
	arguments := []string{"table", "--subject", d.prefix, "--verdicts", "--sources"}
	for _, p := range w.predicates {
		arguments = append(arguments, "--show", d.prefix+p.name)
	}
	return strings.ReplaceAll(d.stemectl(arguments...), d.prefix, "")
}

// cells splits a table into the value, verdict and sources of each question that has an answer.
func (r *run) cells(table string) map[question]string {
	lines, err := csv.NewReader(strings.NewReader(table)).ReadAll()
	r.check(err)
	cells := map[question]string{}
	for _, line := range lines[1:] {
		for i := 1; i < len(line); i++ {
			name, _, _ := strings.Cut(lines[0][i], ".")
			if line[i] != "" && line[i] != v1.VerdictNone {
				cells[question{line[0], name}] += line[i] + " | "
			}
		}
	}
	return cells
}

// answers are the whole answers behind the table.
func (d *delivery) answers() map[question]*v1.Answer {
	q, answers := client.TableQuery{With: v1.TableWithAnswers}, map[question]*v1.Answer{}
	q.Subject = d.prefix + "*"
	_, err := d.api.Table(d.Context(), q, func(*v1.TableHeader) error { return nil }, func(r *v1.TableRow) error {
		for name, cell := range r.Cells {
			answers[question{strings.TrimPrefix(r.Subject, d.prefix), strings.TrimPrefix(name, d.prefix)}] = cell.Answer
		}
		return nil
	})
	d.check(err)
	return answers
}

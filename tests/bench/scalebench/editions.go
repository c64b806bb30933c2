package scalebench

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	files "github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// EditionsCommand declares the flags of `bench editions`. It fails if a goal is missed.
func EditionsCommand(flags *flag.FlagSet) harness.Run {
	return phasesCommand(flags, 1, (*phasedRun).measureEditions)
}

// measureEditions measures what withdrawing nearly all claims of a source does to a cluster, and what
// undoing that does, compared with their import.
func (r *phasedRun) measureEditions(ctx context.Context) (err error) {
	dir, err := os.MkdirTemp("", "stemedb-editions-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	keys, err := client.OpenKeyring(dir)
	if err != nil {
		return err
	}
	r.say("an edition withdraws %d claims", r.claims)

	var last importer.Summary
	var phases []phase
	for _, step := range []struct {
		name   string
		do     func(context.Context) error
		voices uint64 // of the last row afterwards
	}{
		{"import", func(ctx context.Context) (err error) { last, err = edition(ctx, r.db, dir, r.claims+1); return err }, 1},
		{"withdrawal", func(ctx context.Context) (err error) { last, err = edition(ctx, r.db, dir, 1); return err }, 0},
		{"undo", func(ctx context.Context) error {
			_, err := importer.Undo(ctx, r.db, *last.Import, keys, false)
			return err
		}, 1},
	} {
		p, err := r.measurePhase(ctx, step.name, step.do, map[string]backing{fmt.Sprint("Row:", r.claims): {step.voices, step.voices}})
		if err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		phases = append(phases, p)
	}

	r.judgeGaps(phases[0], phases[1:])
	return nil
}

// edition imports a file of so many rows as all that its source states. dir has the file and the keyring.
func edition(ctx context.Context, db *client.Client, dir string, rows int) (s importer.Summary, _ error) {
	file, err := os.Create(filepath.Join(dir, "rows.csv"))
	if err != nil {
		return s, err
	}
	w := bufio.NewWriter(file)
	fmt.Fprintln(w, "id,"+phasePredicate)
	for row := range rows {
		fmt.Fprintf(w, "Row:%d,1\n", row)
	}
	if err := errors.Join(w.Flush(), file.Close()); err != nil {
		return s, err
	}
	in, err := mapping.OpenPath(ctx, file.Name(), "", files.Resources{TempDir: dir})
	if err != nil {
		return s, err
	}
	defer in.Close()
	plan, err := in.Plan(ctx, mapping.Mapping{SubjectColumn: "id", ValueColumns: []string{phasePredicate}, Source: "register", SourceClass: "Expert", Confidence: 1}, dir)
	if err != nil {
		return s, err
	}
	keys, err := client.OpenKeyring(dir)
	if err != nil {
		return s, err
	}
	return importer.Run(ctx, plan, keys, db, importer.Options{BatchSize: 1000, Workers: importers, Node: db, IgnoreQuota: true,
		Edition: &compare.Options{Consents: []compare.Consent{compare.AllowRemovals}}})
}

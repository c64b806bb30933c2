package clusterbench

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/frontend/importer/compare"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	files "github.com/stemedb/stemedb/frontend/importer/table"
	"github.com/stemedb/stemedb/node/raftlog"
)

// measureEditions measures what withdrawing nearly all claims of a source does to a cluster, and what
// undoing that does, compared with their import.
func measureEditions(ctx context.Context, c *config, t *table) error {
	return eachRound(ctx, c, t, editionsOf, c.logStores(raftlog.WAL))
}

func editionsOf(ctx context.Context, c *config, t *table, store string) (err error) {
	n, err := startNodes(ctx, c, store)
	if err != nil {
		return err
	}
	defer n.Close()
	db, err := patientClient(n.URLs()...)
	if err != nil {
		return err
	}
	defer db.Close()
	dir, err := os.MkdirTemp("", "stemedb-editions-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	keys, err := client.OpenKeyring(dir)
	if err != nil {
		return err
	}
	t.fact("%s: an edition withdraws %d claims", store, c.claims)
	var last importer.Summary
	var phases []phase
	for _, step := range []struct {
		name   string
		do     func(context.Context) error
		voices uint64 // of the last row afterwards
	}{
		{"import", func(ctx context.Context) (err error) { last, err = edition(ctx, db, dir, c.claims+1); return err }, 1},
		{"withdrawal", func(ctx context.Context) (err error) { last, err = edition(ctx, db, dir, 1); return err }, 0},
		{"undo", func(ctx context.Context) error {
			_, err := importer.Undo(ctx, db, *last.Import, keys, false)
			return err
		}, 1},
	} {
		p, err := n.measurePhase(ctx, t, step.name, step.do)
		for i := 0; i < len(n.Nodes) && err == nil; i++ {
			err = shows(ctx, n.Nodes[i].URL, map[string]backing{fmt.Sprint("Row:", c.claims): {step.voices, step.voices}})
		}
		if err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		phases = append(phases, p)
	}
	if _, err := n.agree(ctx); err != nil {
		return err
	}
	return judge(t, true, phases[0], phases[1:]...)
}

// edition imports a file of so many rows as all that its source states. dir has the file and the keyring.
func edition(ctx context.Context, db *client.Client, dir string, rows int) (s importer.Summary, _ error) {
	file, err := os.Create(filepath.Join(dir, "rows.csv"))
	if err != nil {
		return s, err
	}
	w := bufio.NewWriter(file)
	fmt.Fprintln(w, "id,"+predicate)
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
	plan, err := in.Plan(ctx, mapping.Mapping{SubjectColumn: "id", ValueColumns: []string{predicate}, Source: "register", SourceClass: "Expert", Confidence: 1}, dir)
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

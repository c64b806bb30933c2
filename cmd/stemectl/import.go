package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

func importCommand(a *app) *cobra.Command {
	var f importFlags
	cmd := &cobra.Command{
		Use: "import FILE", Short: "Import a table as signed claims, or import an export", SuggestFor: []string{"load"},
		Long: `Turn the rows of a table into signed claims. FILE is CSV, TSV, JSON, YAML, .xlsx or Parquet, optionally
in .gz or .zip, a folder of such files, or - for standard input.

The command reads the whole file first and reports how it interprets it. If something is ambiguous,
it stores nothing and names the flag that you need to give. Bad rows and cells are written to a file
that you can correct and import. Each source signs with its own signing key from the keyring.
Importing a file again adds nothing.

A file written by "stemectl export" needs no mapping. It is verified completely, and then its
records are stored with their signatures.`,
		Example: `  stemectl import trials.xlsx --dry-run
  stemectl import trials.xlsx --subject-column drug --source-column study --value-columns rate,lot \
    --object-type auto --object-type lot=text --timestamp-column published
  stemectl import claims.ndjson`,
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(a, cmd, args[0]) },
	}
	f.declare(cmd.Flags())
	return cmd
}

func defaultKeyring() string {
	if dir := os.Getenv("STEMEDB_KEYRING"); dir != "" {
		return dir
	}
	dir, err := os.UserConfigDir()
	if err != nil {
		return "stemedb-keys"
	}
	return filepath.Join(dir, "stemedb", "keys")
}

func (f *importFlags) run(a *app, cmd *cobra.Command, path string) error {
	in, modified, err := openInput(cmd, path)
	if err != nil {
		return err
	}
	defer in.Close()
	if f.batch < 1 || f.batch > 1000 || f.workers < 1 {
		return &usageError{fmt.Errorf("--batch must be 1 to 1000 and --workers at least 1")}
	}
	mapping, err := f.resolveMapping(cmd.Context(), cmd.Flags())
	if err != nil {
		return &usageError{err}
	}
	var file *table.File
	resources := table.Resources{TempDir: f.tempDir()}
	if info, statErr := os.Stat(path); path != "-" && statErr == nil && info.IsDir() {
		if path, err = filepath.Abs(path); err == nil { // so that refusals go beside it, even if it is "."
			file, modified, err = table.OpenFolder(path, mapping.File.Member, resources)
		}
	} else {
		file, err = table.Unpack(cmd.Context(), in, path, mapping.File.Member, resources)
	}
	if err != nil {
		return fmt.Errorf("nothing was stored: %w", err)
	}
	defer file.Close()
	if file.HasPrefix(export.Magic) {
		return f.signed(a, cmd, file)
	}
	if f.dryRun && mapping.SubjectColumn == "" {
		return previewColumns(a, cmd, file, mapping.File)
	}
	plan, err := f.plan(cmd, file, mapping, modified)
	if err != nil {
		return err
	}
	if f.dryRun {
		return previewPlan(a, cmd, plan)
	}
	return f.send(a, cmd, plan, path)
}

// tempDir falls back on the keyring's folder where there is no other, as in the container image.
func (f *importFlags) tempDir() string {
	if _, err := os.Stat(os.TempDir()); err != nil && os.MkdirAll(f.keyring, 0o700) == nil {
		return f.keyring
	}
	return os.TempDir()
}

// plan reads the whole table. Claims without a time get that of the file.
func (f *importFlags) plan(cmd *cobra.Command, file *table.File, m importer.Mapping, modified time.Time) (
	plan *importer.Plan, err error,
) {
	var fileTime importer.FileTime
	origin := "the file's modification time"
	if m.Timestamp == "" && m.TimestampColumn == "" {
		if modified.IsZero() || time.Until(modified) > assertion.MaxFutureSeconds*time.Second {
			modified, origin = time.Now(), "the current time"
		}
		if fileTime, err = importer.LookUpFileTime(f.keyring, file, modified); err != nil {
			return nil, err
		}
		if m.Timestamp = fileTime.Timestamp; fileTime.Remembered {
			origin = "remembered from the first import of this content"
		}
	}
	mapper, err := importer.NewMapper(m)
	if err != nil {
		return nil, &usageError{err}
	}
	if plan, err = importer.NewPlan(cmd.Context(), file, mapper); err != nil {
		return nil, fmt.Errorf("nothing was stored: %w", err)
	}
	if fileTime.Timestamp == "" {
		return plan, nil
	}
	plan.Understood = append(plan.Understood, "that is "+origin+"; --timestamp sets another")
	if !f.dryRun {
		if err := fileTime.Remember(); err != nil { // a read-only keyring can still sign
			plan.Understood = append(plan.Understood, fmt.Sprintf("it cannot be remembered, so a copy of the file needs --timestamp: %v", err))
		}
	}
	return plan, nil
}

func (f *importFlags) send(a *app, cmd *cobra.Command, plan *importer.Plan, path string) error {
	keys, err := client.OpenKeyring(f.keyring)
	if err != nil {
		return err
	}
	c, err := a.client()
	if err != nil {
		return err
	}
	refusals, err := newRefusalFile(plan, path, f.refused)
	if err != nil {
		return &usageError{err}
	}
	stderr := cmd.ErrOrStderr()
	printUnderstood(stderr, plan.Understood)
	meter := newImportMeter(stderr, "rows")
	var notes []string
	unlisted := 0
	summary, err := importer.Run(cmd.Context(), plan, keys, c, importer.Options{
		BatchSize: f.batch, Workers: f.workers, StatePath: f.state, Speller: c, Adopt: f.adopt,
		Progress: func(s importer.Summary) { meter.show(s.Rows-s.Skipped, s.Skipped, plan.Rows) },
		Warned: func(note string) {
			switch {
			case slices.Contains(notes, note):
			case len(notes) == shownRefusals:
				unlisted++
			default:
				notes = append(notes, note)
				meter.endLine()
				fmt.Fprintln(stderr, "note:", note)
			}
		},
		Refused: func(r importer.Refusal) error {
			if refusals.count < shownRefusals {
				meter.endLine()
				fmt.Fprintln(stderr, r)
			}
			return refusals.add(r)
		},
	})
	meter.endLine()
	if unlisted > 0 {
		fmt.Fprintf(stderr, "and %s about names; stemectl lint lists similar names\n", table.Count(unlisted, "more note"))
	}
	if err = errors.Join(err, refusals.finish(stderr, cmd.Flags())); err != nil {
		return fmt.Errorf("%w (%d rows done, %d claims acknowledged; importing again adds only what is missing)", err, summary.Rows, summary.Claims)
	}
	result := struct {
		importer.Summary
		Understood  []string `json:"understood"`
		Notes       []string `json:"notes,omitempty"`
		RefusedFile string   `json:"refused_file,omitempty"`
	}{summary, plan.Understood, notes, refusals.name()}
	if err := a.show(cmd, result, func(w io.Writer) {
		row(w, "rows", summary.Rows)
		row(w, "claims", summary.Claims)
		row(w, "created", summary.Created)
		row(w, "existed", summary.Exists)
		row(w, "cosigned", summary.Cosigned)
		row(w, "quarantined", summary.Quarantined)
		if summary.Replaced > 0 {
			row(w, "replaced values", summary.Replaced)
		}
		row(w, "empty values", summary.Nulls)
		row(w, "skipped rows", summary.Skipped)
		row(w, "refused", summary.Refused)
	}); err != nil {
		return err
	}
	if summary.Refused > 0 {
		return fmt.Errorf("%w: %d", errPartial, summary.Refused)
	}
	return nil
}

package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// signed takes in an export. It is verified as a whole before anything is sent.
func (f *importFlags) signed(a *app, cmd *cobra.Command, in *table.File) error {
	var alien []string
	cmd.Flags().Visit(func(given *pflag.Flag) {
		if !slices.Contains([]string{"batch", "workers", "resume", "member", "dry-run", "no-vouch", "ignore-quota"}, given.Name) && cmd.Root().PersistentFlags().Lookup(given.Name) == nil {
			alien = append(alien, "--"+given.Name)
		}
	})
	if len(alien) > 0 {
		return &usageError{fmt.Errorf("the file is an export, whose claims are signed already: leave out %s", strings.Join(alien, ", "))}
	}
	file, err := in.PlainText(cmd.Context())
	if err != nil {
		return err
	}
	if f.dryRun {
		return previewExport(a, cmd, file)
	}
	c, err := a.client()
	if err != nil {
		return err
	}
	meter := newImportMeter(cmd.ErrOrStderr(), "records")
	summary, err := importer.Signed(cmd.Context(), file, c, importer.SignedOptions{
		BatchSize: f.batch, Workers: f.workers, StatePath: f.state, Refused: showRefusals(cmd.ErrOrStderr()),
		NoVouch: f.noVouch, IgnoreQuota: f.ignoreQuota, Warned: func(note string) { cmd.PrintErrln("note:", note) },
		Progress: func(s importer.SignedSummary) {
			meter.show(s.Created+s.Exists+s.Cosigned+s.Quarantined+s.Refused, s.Skipped, s.Records)
		},
	})
	meter.endLine()
	if errors.Is(err, importer.ErrQuota) {
		return notStarted(err)
	}
	if errors.Is(err, export.ErrInvalid) {
		return fmt.Errorf("nothing was sent: %w", err)
	}
	if err != nil {
		return fmt.Errorf("%w (importing again adds only what is missing)", err)
	}
	if err := a.show(cmd, summary, func(w io.Writer) {
		row(w, "records", summary.Records)
		row(w, "created", summary.Created)
		row(w, "existed", summary.Exists)
		row(w, "cosigned", summary.Cosigned)
		row(w, "quarantined", summary.Quarantined)
		if summary.Unreplaced > 0 {
			row(w, "supersessions stored as tombstones, since their replacing claim is missing", summary.Unreplaced)
		}
		row(w, "skipped", summary.Skipped)
		row(w, "refused", summary.Refused)
		row(w, "content digest", summary.Digest)
	}); err != nil {
		return err
	}
	return importEnding(summary.Refused, summary.Quarantined)
}

func previewExport(a *app, cmd *cobra.Command, file io.Reader) error {
	report, err := export.Read(file, export.Options{})
	if err == nil {
		err = report.Err()
	}
	if err != nil {
		return err
	}
	summary := importer.SignedSummary{Records: report.Trailer.Lines - 1, Digest: report.Trailer.Digest}
	return a.show(cmd, summary, func(w io.Writer) {
		row(w, "dry run, nothing was stored: a valid export of "+table.Count(summary.Records, "record"))
	})
}

// showRefusals prints the first rows that were refused.
func showRefusals(w io.Writer) func(line int, err error) {
	shown := 0
	return func(line int, err error) {
		if shown++; shown <= shownRefusals {
			fmt.Fprintf(w, "line %d: %v\n", line, err)
		}
	}
}

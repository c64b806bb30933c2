package imports

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/exports"
	"github.com/stemedb/stemedb/importer/table"
)

// signed takes in an export. It is verified as a whole before anything is sent.
func (f *importFlags) signed(a *shell.App, cmd *cobra.Command, in *table.File, path string) error {
	var alien []string
	cmd.Flags().Visit(func(given *pflag.Flag) {
		if !slices.Contains([]string{"batch", "workers", "resume", "member", "dry-run", "no-vouch", "ignore-quota", "yes", "mirror", "keep-erased"}, given.Name) && cmd.Root().PersistentFlags().Lookup(given.Name) == nil {
			alien = append(alien, "--"+given.Name)
		}
	})
	if len(alien) > 0 {
		return shell.Usage(fmt.Errorf("the file is an export, whose claims are signed already: leave out %s", strings.Join(alien, ", ")))
	}
	if f.mirror && f.keepErased {
		return shell.Usage(errors.New("--mirror erases, and --keep-erased does not: give one of them"))
	}
	file, err := in.PlainText(cmd.Context())
	if err != nil {
		return err
	}
	if f.dryRun {
		return previewExport(a, cmd, file)
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	meter := shell.NewMeter(cmd.ErrOrStderr())
	summary, err := exports.Signed(cmd.Context(), file, c, exports.SignedOptions{
		BatchSize: f.batch, Workers: f.workers, StatePath: f.state, Refused: showRefusals(meter),
		NoVouch: f.noVouch, IgnoreQuota: f.ignoreQuota, Warned: func(note string) { fmt.Fprintln(meter, "note:", note) },
		Mirror: f.mirror, KeepErased: f.keepErased,
		Confirm: func(r exports.Removals) error { return f.confirmRemovals(cmd, r) },
		Progress: func(s exports.SignedSummary) {
			meter.Share(s.Created+s.Exists+s.Cosigned+s.Quarantined+s.Outdated+s.Refused, s.Skipped, s.Records, "records")
		},
	})
	meter.EndLine()
	if errors.Is(err, importer.ErrQuota) {
		return shell.NotStarted(err)
	}
	if errors.Is(err, export.ErrInvalid) {
		return fmt.Errorf("nothing was sent: %w", err)
	}
	if errors.Is(err, errRemovalsNotConfirmed) || errors.Is(err, exports.ErrMissesErasures) {
		return err
	}
	if conflict, ok := errors.AsType[*exports.SchemaConflict](err); ok {
		return fmt.Errorf("%w\n%s", err, adviseOnConflict(a, path, conflict))
	}
	if err != nil {
		return fmt.Errorf("%w (importing again adds only what is missing)", err)
	}
	if err := a.Show(cmd, summary, func(w io.Writer) {
		if f.brief {
			summarizeExport(w, &summary)
			return
		}
		shell.Row(w, "records", summary.Records)
		shell.Row(w, "created", summary.Created)
		shell.Row(w, "existed", summary.Exists)
		shell.Row(w, "cosigned", summary.Cosigned)
		shell.Row(w, "quarantined", summary.Quarantined)
		if summary.Waiting > 0 {
			shell.Row(w, "created claims that wait in quarantine, as they did before", summary.Waiting)
		}
		if summary.Outdated > 0 {
			shell.Row(w, "records of which the cluster keeps its newer ones", summary.Outdated)
		}
		if summary.Unreplaced > 0 {
			shell.Row(w, "supersessions stored as tombstones, since their replacing claim is missing", summary.Unreplaced)
		}
		if summary.Overruled > 0 {
			shell.Row(w, "decisions of the cluster that the file has overruled", summary.Overruled)
		}
		shell.Row(w, "skipped", summary.Skipped)
		shell.Row(w, "refused", summary.Refused)
		shell.Row(w, "content digest", summary.Digest)
	}); err != nil {
		return err
	}
	return a.ImportEnding(cmd, summary.Refused, summary.Quarantined)
}

var errRemovalsNotConfirmed = errors.New("nothing was changed, because the export erases or removes data: answer yes, or give --yes, to go ahead")

// confirmRemovals says what an export takes out of the cluster, and asks for a confirmation unless --yes or --mirror was given.
func (f *importFlags) confirmRemovals(cmd *cobra.Command, r exports.Removals) error {
	var has counts
	if r.Erasures > 0 {
		has = append(has, table.Count(r.Erasures, "erasure")+" of "+table.Count(r.ErasedClaims, "claim"))
	}
	has.add("%s of aliases, schemas, gold labels, claims in review or blocks", r.Others, "removal")
	shell.Say(cmd.ErrOrStderr(), "The export has %s, which apply here too. An erasure cannot be undone.", has.String())
	if f.yes || f.mirror {
		return nil
	}

	confirmed, err := shell.Confirm(cmd, "Import it?")
	if err == nil && !confirmed {
		return errRemovalsNotConfirmed
	}
	return err
}

func previewExport(a *shell.App, cmd *cobra.Command, file io.Reader) error {
	report, err := export.Read(file, export.Options{})
	if err == nil {
		err = report.Err()
	}
	if err != nil {
		return err
	}
	summary := exports.SignedSummary{Records: report.Trailer.Lines - 1, Digest: report.Trailer.Digest}
	return a.Show(cmd, summary, func(w io.Writer) {
		valid := "a valid export of " + table.Count(summary.Records, "record")
		shell.Remark(w, "dry run, nothing was stored: "+valid, "This was a dry run, so nothing was stored. The file is "+valid+".")
	})
}

// showRefusals prints the first rows that were refused.
func showRefusals(w io.Writer) func(line int, err error) {
	shown := 0
	return func(line int, err error) {
		shown++
		if shown <= shownRefusals {
			fmt.Fprintf(w, "line %d: %v\n", line, err)
		}
	}
}

package imports

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/importer/settings"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/claims/bookkeeping"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func ImportsCommand(a *shell.App) *cobra.Command {
	var source, cursor string
	var limit int
	cmd := &cobra.Command{
		Use: "imports", Short: "List the imports and editions, or undo one", SuggestFor: []string{"undo", "editions"},
		Example: `  stemectl source imports
  stemectl source imports --source "price list"
  stemectl source imports undo 5f0c91ab27d3`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var of *assertion.Hash
			if source != "" {
				of = new(client.SourceHash(table.CleanName(source)))
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ImportsResponse, error) {
				pages := shell.PagesOf(func(p *v1.ImportsResponse) (*[]v1.Import, *string) { return &p.Imports, &p.NextCursor })
				return pages.Read(ctx, a.WantsAll(cmd), client.Query{Cursor: cursor, Limit: limit}, func(ctx context.Context, page client.Query) (*v1.ImportsResponse, error) {
					return c.Imports(ctx, of, page.Cursor, page.Limit)
				})
			}, func(w io.Writer, got *v1.ImportsResponse) { printImports(w, got, shell.OnScreen(w) && of == nil) })
		},
	}
	cmd.Flags().StringVar(&source, "source", "", "list only the imports of the source with this name")
	shell.AddCursor(cmd, &cursor)
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number of imports (default: the node's)")
	cmd.AddCommand(undoCommand(a))
	return cmd
}

func printImports(w io.Writer, got *v1.ImportsResponse, hideInternal bool) {
	shell.Headings(w, "IMPORT", "STORED", shell.Text("FILE"), shell.Text("SOURCE"), "EDITION", "ADDED", "WITHDRAWN", "STATE")
	for i := range got.Imports {
		made := &got.Imports[i]
		edition := "–"
		if e := made.Sources[0].Edition; e != nil {
			edition = shell.Day(e.Timestamp)
		}
		if hideInternal {
			made = new(bookkeeping.ShownImport(*made))
		}
		shell.Row(w, made.ID.Short(), shell.Moment(made.CommittedAt), made.File, sourcesCell(made), edition,
			made.Added, made.Withdrawn, strings.ReplaceAll(made.State, "_", " "))
	}
	if len(got.Imports) == 0 {
		shell.Remark(w, "", "No imports were found.")
	}
	shell.More(w, got.NextCursor)
}

// sourcesCell names the source of an import, or counts several.
func sourcesCell(made *v1.Import) string {
	switch {
	case made.SourceCount == 0:
		return "–"
	case made.SourceCount == 1 && len(made.Sources) == 1:
		return made.Sources[0].Name
	}
	return table.Count(made.SourceCount, "source")
}

func undoCommand(a *shell.App) *cobra.Command {
	var keyring string
	var asAdmin bool
	cmd := &cobra.Command{
		Use: "undo IMPORT", Short: "Remove what an import added, and restore what it retracted",
		Long: `Take the claims that an import added out of the answers, and bring back those that it retracted.
A load is undone as a whole, with its aliases and schemas. The history keeps everything,
and you can import the file again afterwards. Editions of a source are undone newest first.
You need the keyring that signed the import, or --as-admin.

IMPORT is an id that "stemectl source imports" lists. With the word last, the name of a file or the name of a
source, it is the newest such import that is not undone yet.`,
		Example: `  stemectl source imports undo last
  stemectl source imports undo prices.csv
  stemectl source imports undo 5f0c91ab27d3`,
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, err := client.OpenKeyring(keyring)
			if err != nil {
				return err
			}
			var made *v1.Import
			var ofJob *settings.Job
			err = shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*importer.Undone, error) {
				if made, err = read.FindImport(ctx, c, args[0]); err != nil {
					return nil, err
				}
				if ofJob, err = settings.JobOf(ctx, c, made); err != nil {
					return nil, err
				}
				undone, err := rows.Undo(ctx, c, made.ID, keys, asAdmin)
				if errors.Is(err, importer.ErrNotUndone) {
					err = shell.Usage(err)
				}
				if undone.Begun && !read.IsImportID(args[0]) {
					err = retryByID(a, cmd, made, err)
				}
				return &undone, err
			}, func(w io.Writer, got *importer.Undone) { printUndone(w, made, got) })
			if err == nil && ofJob != nil {
				cmd.PrintErrf("note: any output files of the job %s still hold the undone load; to write them again, load the job\n"+
					"with the right files, or run stemectl table -o FILE%s and stemectl disputes -o FILE%[2]s\n", ofJob, a.Where())
			}
			return err
		},
	}
	cmd.Flags().StringVar(&keyring, "keyring", shell.DefaultKeyring(), keyringUsage)
	cmd.Flags().BoolVar(&asAdmin, "as-admin", false, "undo the import of another signing key; needs an admin API key if authentication is on")
	return cmd
}

// retryByID is the error of an undo that has begun, and whose argument may therefore mean an older import by now.
func retryByID(a *shell.App, cmd *cobra.Command, made *v1.Import, cause error) error {
	switch shell.ExitCode(cause) {
	case shell.ExitUnavailable, shell.ExitError:
		// The cause is not wrapped, because its exit code may invite a retry.
		return fmt.Errorf("%s\nthe undo may have taken effect, and the same command could then undo another import; to finish this one, run:\n  stemectl source imports undo %s%s%s",
			cause.Error(), made.ID.Short(), cli.FlagsAsGiven(cmd.Flags(), "keyring", "as-admin"), a.Where())
	default:
		return cause
	}
}

func printUndone(w io.Writer, made *v1.Import, got *importer.Undone) {
	if shell.OnScreen(w) {
		summarizeUndone(w, made, got)
	} else {
		shell.Row(w, "removed claims", got.Removed)
		shell.Row(w, "restored claims", got.Restored)
		if got.Aliases+got.Descriptions > 0 {
			shell.Row(w, "aliases as before", got.Aliases)
			shell.Row(w, "descriptions as before", got.Descriptions)
		}
	}
	sayCount(w, "Withdrew %s on pairs whose ids name the earlier things again.", got.Reopened, "answer")
	for _, warning := range got.Warnings {
		shell.Row(w, "warning: "+warning)
	}
	for _, kept := range got.Kept {
		shell.Row(w, kept+" stays, because it was changed since")
	}
	switch {
	case got.Discarded:
		shell.Remark(w, "the import was only staged, and is discarded", "The import was only staged, and is now discarded.")
	case made.State == v1.ImportUndone:
		shell.Remark(w, "the import had been undone already", "The import had been undone already.")
	case made.State == v1.ImportInterrupted && got.Unsure:
		shell.Remark(w, "the import was interrupted, so the claims of its last requests may be unrecorded and still count",
			"The import was interrupted, so the claims of its last requests may be unrecorded and still count.")
	}
}

func summarizeUndone(w io.Writer, made *v1.Import, got *importer.Undone) {
	var done counts
	done.add("removed %s", got.Removed, "claim")
	done.add("restored %s", got.Restored, "claim")
	done.addNumber("reset %d of the aliases", got.Aliases)
	done.add("reset %s", got.Descriptions, "description")
	switch {
	case len(done) > 0:
		shell.Say(w, "Undid the import %s: %s.", made.ID.Short(), done.String())
	case !got.Discarded && made.State != v1.ImportUndone:
		shell.Say(w, "Undid the import %s, which changed no claim.", made.ID.Short())
	}
}

// printEdition prints how a file differs from what its sources stated before.
func printEdition(w io.Writer, e *importer.EditionReport) {
	if e.Editions == 0 {
		shell.Row(w, "edition", "none, since nothing has changed")
	} else {
		shell.Row(w, "edition", shell.Moment(e.Date))
	}
	if e.Remembered > 0 {
		shell.Row(w, "mapping", "stored for the source's next file")
	}
	shell.Row(w, "added", e.Added)
	shell.Row(w, "changed", e.Changed)
	shell.Row(w, "removed", e.Removed)
	shell.Row(w, "unchanged", e.Unchanged)
	if len(e.AbsentSources) > 0 {
		shell.Row(w, "sources pruned", table.List(e.AbsentSources))
	}
	if e.Kept > 0 {
		shell.Row(w, "kept", fmt.Sprintf("%d, because their rows or cells were refused", e.Kept))
	}
	if e.LeftOut.Rows > 0 {
		shell.Row(w, "left out", e.LeftOut.String())
	}
	if e.Answers != nil {
		shell.Row(w, "changed answers", changedAnswerCount(e.Answers))
	}
}

func changedAnswerCount(answers *importer.ChangedAnswers) string {
	switch {
	case !answers.AtLeast:
		return fmt.Sprint(answers.Count)
	case answers.Count == 0:
		return "none among those that were compared"
	}
	return fmt.Sprint("at least ", answers.Count)
}

// printEditionChanges lists the first changes of an edition, and the first answers that they changed.
func printEditionChanges(w io.Writer, e *importer.EditionReport) {
	printSharesOfEdition(w, e)
	printChanges(w, e)
	printChangedAnswers(w, e.Answers)
}

func printChanges(w io.Writer, e *importer.EditionReport) {
	if len(e.Changes) > 0 {
		shell.Row(w)
		shell.Headings(w, "CHANGE", shell.Text("SOURCE"), "SUBJECT", "PREDICATE", shell.Text("BEFORE"), shell.Text("AFTER"))
		for _, c := range e.Changes {
			if c.Period != "" {
				c.Predicate += " (" + c.Period + ")"
			}
			shell.Row(w, c.Kind, c.Source, c.Subject, c.Predicate, cmp.Or(c.Before, "–"), cmp.Or(c.After, "–"))
		}
		if rest := e.Added + e.Changed + e.Removed - len(e.Changes); rest > 0 {
			shell.Row(w, "and "+table.Count(rest, "more change"))
		}
	}
}

func printChangedAnswers(w io.Writer, answers *importer.ChangedAnswers) {
	if answers == nil || answers.Count == 0 && !answers.AtLeast {
		return
	}
	shell.Row(w)
	if shell.OnScreen(w) {
		read.PrintChanges(w, answers.First)
	} else if answers.Count > 0 {
		shell.Row(w, "SUBJECT", "PREDICATE", "ANSWER BEFORE", "ANSWER AFTER")
		for i := range answers.First {
			d := &answers.First[i]
			shell.Row(w, rowlabel.Text(d.Subject, d.Label), d.Predicate, read.OutcomeText(&d.Before), read.OutcomeText(&d.After))
		}
	}
	command := "stemectl answer diff --import " + answers.Import.Short()
	rest := answers.Count - len(answers.First)
	switch {
	case rest > 0 && answers.AtLeast:
		shell.Row(w, fmt.Sprintf("and at least %s: %s", table.Count(rest, "more answer"), command))
	case rest > 0:
		shell.Row(w, fmt.Sprintf("and %s: %s", table.Count(rest, "more answer"), command))
	case answers.AtLeast:
		shell.Row(w, "Not all answers were compared, so others may have changed: "+command)
	}
}

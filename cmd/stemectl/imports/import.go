package imports

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/fetch"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func ImportCommand(a *shell.App) *cobra.Command {
	var f importFlags
	cmd := &cobra.Command{
		Use: "import FILE", Short: "Import a table as signed claims, or import an export",
		Long: `Turn the rows of a table into signed claims. FILE is CSV, TSV, JSON, YAML, .xlsx or Parquet, optionally
in .gz or .zip, a folder of such files, an http or https URL, or - for standard input.

Without --subject-column or --mapping, the command proposes a mapping and prints it as a full command.
On a terminal it asks for the source and a confirmation, and goes on. Elsewhere it stores nothing,
unless you give --yes. For a source that was imported before, the proposal is the mapping that was used
then. --yes never adds a new column to that, and never makes an edition without --edition.

The command reads the whole file first and reports how it interprets it. If something is ambiguous,
it stores nothing, even with --yes, and names the flags that you can choose from. Bad rows and cells
are written to a file that you can correct and import. Importing a file again adds nothing.

Each source signs with the key that owns it, from the keyring or from STEMEDB_SIGNING_KEY. A new source
gets its own key in the keyring, unless that variable is set and the file is no edition.

With --edition the file is a new edition: all that its sources now state. Only what differs is stored,
and what is gone is retracted. "stemectl source imports" lists imports, and undoes one.

A file written by "stemectl backup export" needs no mapping. It is verified completely, and then its
records are stored with their signatures. If it has tombstones of claims that are stored here, the
import stops first, even with --yes, and needs --mirror or --keep-erased.`,
		Example: `  stemectl import trials.xlsx
  stemectl import trials.xlsx --subject-column drug --source-column study --value-columns rate,lot \
    --object-type auto --object-type lot=text --timestamp-column published
  stemectl import claims.ndjson`,
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(a, cmd, args[0]) },
	}
	f.declare(cmd.Flags())
	return cmd
}

// newBallast returns memory that is never touched, but counts as live. An import keeps little and drops
// much, so it would collect its garbage a hundred times a second. Unlike a higher GOGC, this spaces the
// collections by a fixed amount, also for a job that holds a lot.
func newBallast() []byte { return make([]byte, 24<<20) }

func (f *importFlags) run(a *shell.App, cmd *cobra.Command, path string) (err error) {
	defer runtime.KeepAlive(newBallast())
	if f.batch < 1 || f.batch > 1000 || f.workers < 1 {
		return shell.Usage(fmt.Errorf("--batch must be 1 to 1000 and --workers at least 1"))
	}
	if f.isEdition && f.state != "" {
		return shell.Usage(errors.New("--edition does not take --resume: an interrupted edition changes nothing, so run it again"))
	}
	f.readConsents()
	f.fromStdin = path == "-"
	if !f.isEdition && (len(f.editionOptions.Consents) > 0 || f.editionOptions.TakeOver) {
		return shell.Usage(errors.New("--allow-removals, --allow-earlier, --allow-cut-off, --prune and --take-over need --edition"))
	}
	chosen, err := f.resolveMapping(cmd.Context(), cmd.Flags())
	if err != nil {
		return shell.Usage(err)
	}
	f.meter, f.brief = shell.NewMeter(cmd.ErrOrStderr()), a.Brief(cmd)
	fetcher := &fetch.Fetcher{Notes: f.meter}
	defer func() { err = fetcher.Hide(err) }()
	in, err := f.open(cmd, fetcher, path, chosen.File.Member)
	if err != nil {
		return fmt.Errorf("nothing was stored: %w", err)
	}
	defer in.Close()
	file := in.File
	if file.HasPrefix(export.Magic) {
		if f.isEdition {
			return shell.Usage(errors.New("--edition takes a table, but this file is an export"))
		}
		return f.signed(a, cmd, file, path)
	}
	if f.mirror || f.keepErased {
		return shell.Usage(errors.New("--mirror and --keep-erased take an export, but this file is a table"))
	}
	f.cluster = &basis.ClusterLookup{Adopt: f.adopt}
	if f.dryRun && chosen.SubjectColumn == "" {
		if f.mappingFile != "" {
			return previewColumns(a, cmd, file, chosen.File)
		}
		last, err := f.previewProposal(a, cmd, file, path)
		if last == nil {
			return err
		}
		chosen, f.isEdition = last.mapping, f.isEdition || last.edition
	}
	if chosen.SubjectColumn == "" && f.mappingFile == "" {
		if chosen, err = f.agree(a, cmd, file, path); err != nil {
			return err
		}
	}
	if f.isEdition {
		in.Basis = &basis.ClusterLookup{Adopt: f.adopt}
		if !f.confirm { // the comparison needs the same reads, but must not use any from before a prompt
			in.Basis = f.cluster
			in.Basis.CacheReadsOf(chosen.FixedSource())
		}
		if in.Basis.Node, err = a.Client(); err != nil {
			return err
		}
	}
	in.Lookup = &plainLookup{app: a, cluster: basis.ClusterLookup{Adopt: f.adopt}, dryRun: f.dryRun, notes: f.meter}
	done := f.meter.During("reading")
	plan, err := f.plan(cmd.Context(), in, chosen)
	done()
	if errors.As(err, new(mapping.InvalidError)) {
		return shell.Usage(err)
	} else if err != nil {
		return fmt.Errorf("nothing was stored: %w", err)
	}
	if f.confirm {
		(&remarks{out: f.meter, brief: f.brief}).explain(plan)
		if err := confirmed(cmd, plan, f.isEdition); err != nil {
			return err
		}
	}
	var result *importResult
	switch {
	case !f.dryRun && job.IsURL(path):
		result, err = f.send(a, cmd, plan, "download", "", f.step(cmd.Context(), plan))
	case !f.dryRun:
		result, err = f.send(a, cmd, plan, in.Path, "", f.step(cmd.Context(), plan))
	case f.isEdition:
		result, err = f.compare(a, plan, &remarks{out: f.meter}, f.step(cmd.Context(), plan))
	default:
		if err := f.previewLimits(cmd.Context(), a, plan); err != nil {
			return err
		}
		return previewPlan(a, cmd, plan)
	}
	if f.missingPrefix != "" {
		defer advisePrefix(cmd, path, f.missingPrefix) // below the summary
	}
	if err != nil {
		return err
	}
	report := result.print
	if f.brief {
		report = result.summarize
	}
	if err := a.Show(cmd, result, report); err != nil {
		return err
	}
	return importOutcome(a, cmd, result.Summary)
}

// plan reads the input. An edition that the cluster is known to have is left unread, unless the user is to see its first claims.
func (f *importFlags) plan(ctx context.Context, in *mapping.Input, m mapping.Mapping) (*mapping.Plan, error) {
	if f.isEdition && !f.dryRun && !f.confirm {
		return importer.PlanEdition(ctx, in, m, f.keyring)
	}
	return in.Plan(ctx, m, f.keyring)
}

// step returns the function that imports a file which is in no job, or that previews it in a dry run.
func (f *importFlags) step(ctx context.Context, plan *mapping.Plan) job.Step {
	return func(o importer.Options) (importer.Summary, error) {
		keys, err := client.OpenKeyring(f.keyring)
		if err != nil {
			return importer.Summary{}, err
		}
		o.PrefixMissing = func(prefix string) { f.missingPrefix = prefix }
		if f.dryRun {
			return importer.Preview(ctx, plan, keys, o)
		}
		return importer.Run(ctx, plan, keys, o.Node, o)
	}
}

func (f *importFlags) open(cmd *cobra.Command, fetcher *fetch.Fetcher, path, member string) (*mapping.Input, error) {
	resources := table.Resources{TempDir: f.tempDir(), Progress: func(done string) { f.meter.Detail("%s", done) }}
	if job.IsURL(path) {
		defer f.meter.During("downloading")()
		return fetcher.Open(cmd.Context(), job.Origin{URL: path}, "", member, resources)
	}
	if path != "-" {
		return mapping.OpenPath(cmd.Context(), path, member, resources)
	}
	// Standard input is copied even if it is a file, since a part of it may have been read.
	file, err := table.Unpack(cmd.Context(), shell.Stdin(cmd), path, member, resources)
	return &mapping.Input{File: file, Path: path}, err
}

// tempDir falls back on the keyring's folder where there is no other, as in the container image.
func (f *importFlags) tempDir() string {
	if _, err := os.Stat(os.TempDir()); err != nil && os.MkdirAll(f.keyring, 0o700) == nil {
		return f.keyring
	}
	return os.TempDir()
}

// importResult is what the import of a table prints.
type importResult struct {
	importer.Summary
	Understood  []string `json:"understood"`
	Notes       []string `json:"notes,omitempty"`
	RefusedFile string   `json:"refused_file,omitempty"`
	DryRun      bool     `json:"dry_run,omitempty"`
}

// compare is the dry run of an edition. It explains the file in remarks.
func (f *importFlags) compare(a *shell.App, plan *mapping.Plan, remarks *remarks, step job.Step) (*importResult, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	remarks.explain(plan)
	for _, refusal := range plan.FirstRefusals {
		remarks.refused(refusal)
	}
	defer f.meter.During("comparing")()
	summary, err := step(importer.Options{Node: c, Edition: &f.editionOptions, Speller: c, Adopt: f.adopt,
		IgnoreQuota: f.ignoreQuota, Budget: f.budget, Warned: func(note string) { remarks.say("note: " + note) }})
	if errors.Is(err, importer.ErrNoEdition) {
		err = noEdition(err)
	} else if errors.Is(err, importer.ErrQuota) {
		err = shell.NotStarted(err)
	}
	return &importResult{Summary: summary, Understood: plan.Understood, DryRun: true}, err
}

// send stores the claims of a plan, and reports on standard error while it does. source is the name of the
// file in its job, or empty.
func (f *importFlags) send(a *shell.App, cmd *cobra.Command, plan *mapping.Plan, path, source string, step job.Step) (*importResult, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	refusals, err := newRefusalFile(plan, path, f.refused)
	if err != nil {
		return nil, shell.Usage(err)
	}
	plan.RememberTime()
	stderr := shell.NewMeter(cmd.ErrOrStderr()) // whose rate counts from now
	remarks := &remarks{out: stderr, brief: f.brief, source: source}
	if !f.confirm { // or it was explained before the prompt
		remarks.explain(plan)
	}
	var edition *compare.Options
	if f.isEdition {
		edition = &f.editionOptions
	}
	done := stderr.During("importing")
	summary, err := step(importer.Options{
		BatchSize: f.batch, Workers: f.workers, StatePath: f.state, Speller: c, Adopt: f.adopt, NoVouch: f.noVouch, IgnoreQuota: f.ignoreQuota,
		Node: c, Edition: edition, Publishing: publishing(stderr),
		Progress: func(s importer.Summary) { stderr.Share(s.Rows-s.Skipped, s.Skipped, plan.Rows, "rows") },
		Warned:   remarks.note, SimilarName: remarks.similarName,
		Refused: func(r mapping.Refusal) error {
			remarks.refused(r)
			return refusals.add(r)
		},
	})
	done()
	if errors.Is(err, importer.ErrQuota) {
		return nil, shell.NotStarted(err)
	}
	if errors.Is(err, importer.ErrNoEdition) {
		return nil, noEdition(err)
	}
	remarks.finish(a.Where())
	refusals.lackPrefix = f.missingPrefix != ""
	err = errors.Join(err, refusals.finish(stderr, cli.FlagsAsGiven(cmd.Flags(), "keyring")+a.Where(), f.isEdition))
	if err != nil && summary.Staged {
		return nil, err
	} else if err != nil {
		return nil, fmt.Errorf("%w (%d rows done, %d claims acknowledged; importing again adds only what is missing)", err, summary.Rows, summary.Claims)
	}
	if summary.Quarantined > 0 && summary.Import != nil {
		fmt.Fprintf(stderr, "to approve all that this import has in quarantine: stemectl claim quarantine approve --import %s --reason TEXT%s\n", summary.Import.Short(), a.Where())
	}
	return &importResult{Summary: summary, Understood: plan.Understood, Notes: remarks.notes, RefusedFile: refusals.name()}, nil
}

func publishing(meter *shell.Meter) func(stored, records uint64) {
	return func(stored, records uint64) { meter.Show("publishing: %d of %d records", stored, records) }
}

func (r *importResult) print(w io.Writer) {
	shell.Row(w, "rows", r.Rows)
	shell.Row(w, "claims", r.Claims)
	if r.DryRun {
		shell.Row(w, "refused", r.Refused)
		printEdition(w, r.Edition)
		printEditionChanges(w, r.Edition)
		shell.Row(w, "dry run, nothing was stored")
		return
	}
	shell.Row(w, "created", r.Created)
	shell.Row(w, "existed", r.Exists)
	shell.Row(w, "cosigned", r.Cosigned)
	shell.Row(w, "quarantined", r.Quarantined)
	if r.Flagged > 0 {
		shell.Row(w, "flagged", r.Flagged)
	}
	if r.MoreReplaced {
		shell.Row(w, "replaced values", fmt.Sprint("at least ", r.Replaced))
	} else if r.Replaced > 0 {
		shell.Row(w, "replaced values", r.Replaced)
	}
	shell.Row(w, "empty values", r.Nulls)
	shell.Row(w, "skipped rows", r.Skipped)
	shell.Row(w, "refused", r.Refused)
	if r.LeftOut.Rows > 0 {
		shell.Row(w, "left out", r.LeftOut.String())
	}
	if r.Restored > 0 {
		shell.Row(w, "restored", r.Restored)
	}
	if r.Retracted > 0 {
		shell.Row(w, "still retracted", r.Retracted)
	}
	if r.Import != nil {
		shell.Row(w, "import", r.Import.Short())
	}
	if r.Edition != nil {
		printEdition(w, r.Edition)
		printEditionChanges(w, r.Edition)
	}
}

// importOutcome is the error that decides the exit code of an import that went through.
func importOutcome(a *shell.App, cmd *cobra.Command, s importer.Summary) error {
	if err := a.ImportEnding(cmd, s.Refused, s.Quarantined); err != nil || s.Outdated == 0 {
		return err
	}
	return fmt.Errorf("%w: the source has later claims that replace %s of this file, which is dated by its modification time at its first import; "+
		"if the file is the current one, import it with --edition or with --timestamp now", shell.ErrPartial, table.Count(s.Outdated, "value"))
}

// noEdition gives an edition that was not begun its exit code. What the API key's limits forbid is refused, as the node
// would refuse it. Anything else is a matter of the command line.
func noEdition(err error) error {
	if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Code == v1.CodeOutOfScope {
		return err
	}
	return shell.Usage(err)
}

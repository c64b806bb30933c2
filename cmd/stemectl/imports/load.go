package imports

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/fetch"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/table"
)

func LoadCommand(a *shell.App) *cobra.Command {
	f := importFlags{batch: v1.MaxBatchClaims, workers: defaultWorkers, isEdition: true}
	var dir string
	var prune, rematch, allowCommands bool
	var files []string
	cmd := &cobra.Command{
		Use: "load FILE", Short: "Load the sources, schemas and aliases of a job file",
		Long: `Bring the sources, predicates and aliases that a YAML file names to the state that it describes.
Each source's file is imported as an edition: what differs is stored, and what is gone is retracted.
An alias that the job has made and no longer states is removed.
The whole load takes effect at once or not at all, and loading the same files again changes
nothing. A job needs an API key with the roles write and reviewer, which is checked before
anything is stored.

  sources:
    survey:
      file: survey.csv
      class: Expert
      mapping: {subject_column: well, value_columns: [depth], object_type: auto}
    atlas: {file: atlas.json, mapping: atlas.yaml, copies: survey}
  predicates:
    depth: {type: number, unit: m, tolerance: 0.5}
  aliases:
    - {alias: Old Well, canonical: W-1}
    - {file: names.csv, alias: local_name, canonical: well}
  outputs:
    - {table: wells.parquet, verdicts: true}
    - {disputes: disputes.csv, open: true}

In the place of a file, a source can have a "url", with "headers", or a "command" that prints the
table. Both take secrets from the environment, as ${NAME}. Outputs are written after the load, and
their keys are the flags of "stemectl table" and "stemectl disputes".

If the sources share no key, "match: {by: [name, lat, lon]}" at the top level joins their records into
rows (entity resolution), and "stemectl names pairs" lists the doubtful matches.

Where sources are tied or spell a value differently, the one that the job names first comes first.

A mapping has the keys of "stemectl import --mapping". In a table of aliases, alias and canonical
are columns.`,
		Example: `  stemectl load wells.yaml --dry-run
  stemectl load wells.yaml --file survey=survey-june.csv
  stemectl load wells.yaml --data-dir wells-db --allow-commands`,
		RunE: func(cmd *cobra.Command, args []string) error {
			o := job.Options{Dir: dir, Files: map[string]string{}, Keyring: f.keyring, TempDir: f.tempDir(), Prune: prune, Rematch: rematch, TakeOver: f.editionOptions.TakeOver,
				Recall: !f.dryRun}
			for _, argument := range files {
				name, path, _ := strings.Cut(argument, "=")
				if err := shell.Required(path != "" && o.Files[name] == "", "--file takes SOURCE=PATH, once for a source"); err != nil {
					return err
				}
				o.Files[name] = path
			}
			f.readConsents()
			o.AllowRemovals = slices.Contains(f.editionOptions.Consents, compare.AllowRemovals)
			return f.load(a, cmd, args[0], o, allowCommands)
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.dryRun, "dry-run", false, "show what would change, and store nothing")
	flags.BoolVar(&f.yes, "yes", false, "accepted as in import; load asks nothing")
	flags.BoolVar(&prune, "prune", false, "remove the sources and schemas that this job made and no longer mentions")
	flags.BoolVar(&rematch, "rematch", false, "repeat entity resolution for all records, even unchanged ones; reviewers' answers still hold")
	flags.BoolVar(&allowCommands, "allow-commands", false, "run the commands that the job names as sources, with your rights")
	flags.StringVar(&dir, "dir", "", "folder where the job's paths start (default: that of FILE)")
	flags.StringArrayVar(&files, "file", nil, "SOURCE=PATH: read this file instead of the one in the job; may be repeated")
	flags.StringVar(&f.keyring, "keyring", shell.DefaultKeyring(), keyringUsage)
	f.declareEdition(flags)
	f.declareGuards(flags)
	return cmd
}

func (f *importFlags) load(a *shell.App, cmd *cobra.Command, path string, o job.Options, allowCommands bool) (err error) {
	defer runtime.KeepAlive(newBallast())
	var c *client.Client
	var outputs []output
	f.meter, f.brief = shell.NewMeter(cmd.ErrOrStderr()), a.Brief(cmd)
	fetcher, read := &fetch.Fetcher{Notes: f.meter}, func() {}
	defer func() { err = fetcher.Hide(err) }()
	o.Checked = func(j *job.Job) (_ *client.Client, err error) {
		if names := j.Commanded(); len(names) > 0 && !allowCommands {
			return nil, shell.Usage(fmt.Errorf("the job runs a command for %s: read it, and add --allow-commands if you trust it", table.List(names)))
		}
		if outputs, err = checkOutputs(a, cmd, j.Outputs, a.DataDir, f.keyring); err != nil {
			return nil, err
		}
		c, err = a.Client()
		read = f.meter.During("reading")
		return c, err
	}
	if !f.ignoreQuota {
		f.budget = importer.NewBudget()
	}
	var j *job.Job
	o.Admit = func() error {
		if err := checkConditions(cmd.Context(), j); err != nil || f.budget == nil {
			return err
		}
		return f.budget.Check(cmd.Context(), c)
	}
	o.Adopt, o.Fetch, o.Publishing = f.adopt, fetcher.Open, publishing(f.meter)
	o.Matching = func() func() { return f.meter.During("matching") }
	o.Reading = func(source, done string) { f.meter.Detail("%s, %s", source, done) }
	j, err = job.Open(cmd.Context(), path, o)
	read()
	if err != nil {
		return fmt.Errorf("nothing was stored: %w", err)
	}
	defer j.Close()
	guesses := 0
	report, err := j.Load(cmd.Context(), c, func(s *job.Source, dryRun bool, step job.Step) (_ importer.Summary, err error) {
		var r *importResult
		var notes io.Writer = f.meter
		if dryRun && !f.dryRun { // a file that has changed is explained when it is stored
			notes = io.Discard
		} else {
			guesses += len(s.Plan.Guesses)
		}
		if !f.brief {
			fmt.Fprintf(notes, "source %s, from %s\n", table.Name(s.Name), s.Input.Path)
		}
		if dryRun {
			r, err = f.compare(a, s.Plan, &remarks{out: notes, brief: f.brief, source: s.Name}, step)
		} else {
			r, err = f.send(a, cmd, s.Plan, j.Home(s), s.Name, step)
		}
		if err != nil {
			return importer.Summary{}, err
		}
		return r.Summary, nil
	}, f.dryRun)
	f.meter.EndLine()
	if errors.Is(err, importer.ErrNoEdition) {
		return noEdition(err)
	} else if err != nil {
		return err
	}
	report.Challenged = challengedOrWarn(cmd, c)
	if f.dryRun {
		outputs = nil
	}
	if f.brief {
		summary := loadSummary{Report: report, guesses: guesses}
		err = summary.show(a, cmd, c, func() error { return writeOutputs(outputs) })
	} else {
		err = a.Show(cmd, report, func(w io.Writer) { printLoad(w, report, a.WhereIn(w)) })
		if err == nil {
			err = writeOutputs(outputs)
		}
	}
	var all importer.Summary
	for _, s := range report.Sources {
		all.Refused, all.Quarantined = all.Refused+s.Refused, all.Quarantined+s.Quarantined
	}
	return cmp.Or(err, importOutcome(a, cmd, all))
}

func printLoad(w io.Writer, r *job.Report, where string) {
	for _, change := range r.Predicates {
		line := "predicate " + table.Name(change.After.Name) + ": " + descriptionKeys(change.After.Keeping(change.Before).InForce())
		if change.Before != nil {
			line += " (was " + descriptionKeys(change.Before) + ")"
		}
		shell.Row(w, line)
	}
	printJobWarnings(w, r)
	printAliases(w, "removed", r.Aliases.Removed)
	printAliases(w, "added", r.Aliases.Added)
	printAliasWarnings(w, &r.Aliases)
	printMatches(w, r.Matches, where)
	for _, s := range r.Sources {
		if shell.OnScreen(w) && !r.DryRun && s.Edition.Editions == 0 { // the other files have been explained
			shell.Say(w, "source %s, from %s", table.Name(s.Name), s.File)
			printUnderstood(w, s.Understood)
		}
	}
	printSourceChanges(w, r.Sources)
	printChangedAnswers(w, r.Answers)
	printLeftovers(w, &r.Leftovers)
	if r.Challenged > 0 {
		shell.Say(w, "decisions that are challenged and need another look: %d; stemectl %s%s lists them", r.Challenged, shell.DisputesWith(v1.VerdictChallenged), where)
	}
	switch {
	case !r.Changed && r.Leftovers.Count() > 0:
		shell.Row(w, "nothing was changed")
	case !r.Changed && hasRefusals(r):
		shell.Row(w, "nothing to change, but the refused rows and cells are still missing: correct them, or the job")
	case !r.Changed:
		shell.Row(w, "nothing to change: the cluster is as the job describes it")
	case r.DryRun:
		shell.Row(w, "dry run, nothing was stored")
	case r.Import != nil:
		shell.Row(w, "to take the whole load back: stemectl source imports undo "+r.Import.Short()+where)
	}
}

func printJobWarnings(w io.Writer, r *job.Report) {
	for _, change := range r.Predicates {
		if removed := removedSettings(change); len(removed) > 0 {
			shell.Say(w, "note: the load removes %s from the description of %s; to keep a setting, add it to the job", settingsText(removed), table.Name(change.After.Name))
		}
	}
	for _, other := range r.OtherRules {
		rules := &assertion.Schema{Values: assertion.ValuesOne, Prefer: other.Prefer, Lens: other.Lens}
		rule := table.Name(other.Predicate) + ": " + descriptionKeys(rules)
		shell.Remark(w, "standing rule that stays, but that the job lacks: "+rule, "The job does not list this standing rule, which stays in force: "+rule)
	}
	for _, warning := range r.Warnings {
		shell.Row(w, "warning: "+warning)
	}
}

func printAliasWarnings(w io.Writer, aliases *job.AliasChanges) {
	if n := aliases.LeftOut; n > 0 {
		shell.Row(w, fmt.Sprintf("aliases that are left out, because they were erased: %d", n))
	}
	if n := aliases.Unlisted; n > 0 {
		shell.Row(w, fmt.Sprintf("aliases that the job does not list, but that lead to its names: %d; they stay until stemectl names alias --remove", n))
	}
}

// printLeftovers names what the job has made earlier and no longer mentions. Aliases and pruned descriptions
// are among the changes.
func printLeftovers(w io.Writer, left *job.Leftovers) {
	if left.Pruned {
		for _, name := range left.Sources {
			shell.Row(w, "source pruned: "+table.Name(name))
		}
		return
	}
	if len(left.Descriptions) > 0 {
		shell.Row(w, "the job made these earlier and no longer mentions them; they stay until you add --prune:")
	}
	for _, name := range left.Descriptions {
		shell.Row(w, "  description of "+table.Name(name))
	}
}

func printSourceChanges(w io.Writer, sources []job.SourceReport) {
	if len(sources) > 0 {
		shell.Row(w, "SOURCE", "ADDED", "CHANGED", "REMOVED", "UNCHANGED", "EDITION")
	}
	for i := range sources {
		e := sources[i].Edition
		shell.Row(w, sources[i].Name, e.Added, e.Changed, e.Removed, e.Unchanged, editionText(w, &sources[i]))
	}
	printSharesOfSources(w, sources)
	for _, s := range sources {
		printUnchangedSource(w, &s)
		printChanges(w, s.Edition)
	}
}

// editionText has the date of a source's new edition, and what is unusual about it.
func editionText(w io.Writer, s *job.SourceReport) string {
	e, edition := s.Edition, "no new one"
	if e.Editions > 0 {
		edition = shell.Day(e.Date)
	}
	if e.Moved > 0 {
		edition += ", new position in the job"
	}
	if e.Joined > 0 {
		edition += ", now belongs to this job"
	}
	if e.Remembered > 0 {
		edition += ", its mapping is now stored"
	}
	if s.Import != nil && shell.Detailed(w) {
		edition += ", import " + s.Import.Short()
	}
	for _, count := range []struct {
		n    int
		what string
	}{{s.Refused, "refused"}, {e.Kept, "kept as they were"}, {s.Quarantined, "quarantined"}, {s.Flagged, "flagged"}, {s.Retracted, "still retracted"}} {
		if count.n > 0 {
			edition += fmt.Sprintf("; %d %s", count.n, count.what)
		}
	}
	if e.LeftOut.Rows > 0 {
		edition += "; left out " + e.LeftOut.String()
	}
	return edition
}

// printUnchangedSource prints the remarks on a source without a new edition. The import of any other has printed its own.
func printUnchangedSource(w io.Writer, s *job.SourceReport) {
	if s.Edition.Editions > 0 {
		return
	}
	if len(s.FirstRefusals) > 0 {
		shell.Row(w, fmt.Sprintf("the first refusal in %s: %s", s.File, job.InJobTerms(s.FirstRefusals[0].String())[0]))
	}
	for _, note := range s.Edition.KeptSettings {
		shell.Row(w, "note: "+note)
	}
}

// descriptionKeys writes a description with the keys of a job file, apart from its name and defaults.
func descriptionKeys(p *assertion.Schema) string { return settingsText(settingsOf(p)) }

// settingsOf returns the settings of a description that are not defaults, by the keys of a job file.
func settingsOf(p *assertion.Schema) (settings map[string]any) {
	raw, _ := json.Marshal(p) // texts and booleans always encode and decode
	_ = json.Unmarshal(raw, &settings)

	delete(settings, "name")
	if p.Values == assertion.ValuesOne {
		delete(settings, "values")
	}
	if p.Prefer != nil { // with commas, so that it can be copied into a job
		settings["prefer"] = "[" + strings.Join(p.Prefer, ", ") + "]"
	}
	if p.Allow != nil {
		settings["allow"] = "[" + strings.Join(p.Allow, ", ") + "]"
	}
	return settings
}

// removedSettings returns those that a description loses because the job does not mention them.
func removedSettings(change job.PredicateChange) map[string]any {
	if change.Before == nil {
		return nil
	}

	removed := settingsOf(change.Before)
	for key := range settingsOf(change.After.Keeping(change.Before)) {
		delete(removed, key)
	}
	if lost := slices.DeleteFunc(slices.Clone(change.Before.Aliases), change.After.Has); len(lost) > 0 {
		removed["aliases"] = "[" + strings.Join(lost, ", ") + "]"
	}
	return removed
}

func settingsText(settings map[string]any) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		parts = append(parts, fmt.Sprintf("%s: %v", key, settings[key]))
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

func printAliases(w io.Writer, change string, aliases []assertion.Alias) {
	const shown = 10
	for _, alias := range aliases[:min(len(aliases), shown)] {
		shell.Row(w, fmt.Sprintf("alias %s: %s", change, importer.AliasText(&alias)))
	}
	if len(aliases) > shown {
		shell.Row(w, fmt.Sprintf("and %d more %s; -o json lists all", len(aliases)-shown, change))
	}
}

package imports

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/advice"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// lookupTime bounds the search for the stored subjects, without which a proposal is merely less certain.
const lookupTime = 3 * time.Second

// proposal is a mapping that the user has yet to accept.
type proposal struct {
	mapping mapping.Mapping
	command string
	// remembered says that the source was last read with this mapping.
	remembered bool
	// edition says that the command has --edition, although the user has not given that.
	edition bool
	// doubt, if set, says why --yes does not accept it.
	doubt string
}

// agree proposes a mapping, and returns it if the import is to go on with it.
func (f *importFlags) agree(a *shell.App, cmd *cobra.Command, file *table.File, path string) (none mapping.Mapping, _ error) {
	f.confirm = !f.yes && !f.fromStdin && shell.OnTerminal(cmd)
	p, err := f.choose(a, cmd, file, path)
	if err != nil {
		return none, fmt.Errorf("nothing was stored: %w", err)
	}
	if f.hasSource() && (f.yes && p.doubt == "" || f.confirm) {
		if p.doubt != "" {
			shell.Row(cmd.ErrOrStderr(), "note: "+p.doubt)
		}
		if f.brief && !f.confirm {
			sayColumns(cmd.ErrOrStderr(), p)
		} else {
			shell.Row(cmd.ErrOrStderr(), "the full command is: "+p.command)
		}
		f.isEdition = f.isEdition || p.edition
		return p.mapping, nil
	}
	if err := a.Show(cmd, map[string]string{"command": p.command}, func(w io.Writer) { shell.Row(w, p.command) }); err != nil {
		return none, err
	}
	next := "run it, or add --yes to accept it"
	switch {
	case !f.hasSource():
		next = "name the source of the file in place of NAME, and run it"
	case p.doubt != "":
		next = "check it and run it, because " + p.doubt
	case p.edition:
		next = "run it, or add --edition and --yes to accept it"
	}
	return none, shell.Usage(errors.New("nothing was stored: this mapping is a proposal; " + next))
}

// previewProposal is the part of a dry run that shows what would be proposed. If nothing would be, it says why.
// It returns the proposal if that is a known source's mapping, with which the dry run goes on. Otherwise it
// shows the file's columns.
func (f *importFlags) previewProposal(a *shell.App, cmd *cobra.Command, file *table.File, path string) (*proposal, error) {
	options := f.mapping.File
	p, whyNone := f.choose(a, cmd, file, path)
	if p == nil || !p.remembered {
		if err := previewColumns(a, cmd, file, options); err != nil {
			return nil, err
		}
	}
	if p == nil {
		shell.Row(cmd.ErrOrStderr(), fmt.Sprint("no mapping is proposed: ", whyNone))
		return nil, nil
	}
	if p.doubt != "" {
		shell.Row(cmd.ErrOrStderr(), "note: "+p.doubt)
	}
	shell.Row(cmd.ErrOrStderr(), "proposed: "+p.command)
	if !p.remembered {
		return nil, nil
	}
	return p, nil
}

// choose proposes the mapping that the file's source was last read with, or else one from the file's content.
// On a terminal it asks for the source if nothing names it.
func (f *importFlags) choose(a *shell.App, cmd *cobra.Command, file *table.File, path string) (*proposal, error) {
	last := newLastMapping(f, a, cmd, file, path)
	if f.hasSource() {
		if p, err := last.propose(f.mapping); p != nil || err != nil {
			return p, err
		}
	}
	named := f.hasSource()
	leftOut, err := f.propose(a, cmd, file)
	if err != nil {
		return nil, err
	}
	if f.confirm && !f.hasSource() {
		source, err := shell.Prompt(cmd, "Who states this? Name the source, such as its publisher:")
		err = cmp.Or(err, cmd.Flags().Set("source", source))
		if err != nil {
			return nil, err
		}
	}
	if !named && f.hasSource() {
		if p, err := last.propose(f.mapping); p != nil || err != nil {
			return p, err
		}
	}
	m, err := f.resolveMapping(cmd.Context(), cmd.Flags())
	if err != nil {
		return nil, shell.Usage(err)
	}
	m.Guessed = true
	if len(leftOut) > 0 {
		last.note("the guess leaves out %s; to choose the columns yourself, add --value-columns", table.List(leftOut))
	}
	return &proposal{mapping: m, command: f.commandLine(cmd.Flags(), path), doubt: last.doubt}, nil
}

// confirmed shows the first claims, and asks whether to store all.
func confirmed(cmd *cobra.Command, plan *mapping.Plan, edition bool) error {
	if err := shell.Align(cmd.ErrOrStderr(), func(w io.Writer) { printFirstClaims(w, plan) }); err != nil {
		return err
	}
	what := table.Count(plan.Claims, "claim")
	if edition {
		what += " as an edition, and retract what the file lacks"
	}
	answer, err := shell.Prompt(cmd, fmt.Sprintf("Import %s? [y/N]", what))
	if err == nil && !slices.Contains([]string{"y", "yes"}, strings.ToLower(answer)) {
		err = errors.New("nothing was stored; you can change the command above and run it")
	}
	return err
}

func (f *importFlags) hasSource() bool {
	return f.mapping.SourceColumn != "" || table.CleanName(f.mapping.Source) != ""
}

// propose sets the flags of the mapping that were not given, from the advice that the console follows too.
// It returns the columns whose values that mapping does not read.
func (f *importFlags) propose(a *shell.App, cmd *cobra.Command, file *table.File) (leftOut []string, _ error) {
	flags, m := cmd.Flags(), &f.mapping
	t, err := f.openForProposal(cmd, file)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(t.Columns))
	for i, name := range t.Columns {
		name = strings.Join(strings.Fields(table.CleanName(name)), " ")
		switch {
		case t.IsSplit(i):
		case slices.Contains(names, name):
			leftOut = append(leftOut, name)
		default:
			names[i] = name
		}
	}
	survey, err := advice.NewSurvey(cmd.Context(), t, names)
	if err != nil {
		return nil, err
	}
	given := append([]string{"", m.PredicateColumn, m.ObjectColumn, m.SourceColumn, m.SourceClassColumn, m.ConfidenceColumn,
		m.TimestampColumn, m.ValidFromColumn, m.ValidUntilColumn}, m.ValueColumns...)
	free := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(given, name) })
	ctx, cancel := context.WithTimeout(cmd.Context(), lookupTime)
	defer cancel()
	survey.SourceGiven, survey.TimeGiven = f.hasSource(), flags.Changed("timestamp")
	p := survey.Propose(free, storedSubjects(ctx, a))
	if p.Subject == "" {
		return nil, shell.Usage(fmt.Errorf("no column seems to name what the rows are about: add --subject-column; the columns are %s", table.List(t.Columns)))
	}
	if flags.Changed("value-columns") {
		p.Predicate = ""
	}
	roles := map[string]string{
		"subject-column": p.Subject, "subject-part": p.SubjectPart, "predicate-column": p.Predicate, "source-column": p.Source, "class-column": p.SourceClass,
		"confidence-column": p.Confidence, "timestamp-column": p.Timestamp, "valid-from-column": p.ValidFrom, "valid-until-column": p.ValidUntil,
	}
	for flag, column := range roles {
		if column == "" || flags.Changed(flag) || flags.Changed(strings.TrimSuffix(flag, "-column")) { // as --source is given for every row
			delete(roles, flag)
		} else if err := flags.Set(flag, column); err != nil {
			return nil, err
		}
	}
	taken := slices.Concat(p.Skipped, slices.Collect(maps.Values(roles)))
	if roles["subject-part"] != "" {
		f.subjectParts, taken = append(f.subjectParts, p.MoreParts...), append(taken, p.MoreParts...)
	}
	values := slices.DeleteFunc(free, func(name string) bool { return slices.Contains(taken, name) })

	chosen := len(m.ValueColumns) > 0 || m.ObjectColumn != ""
	if err := f.proposeValues(flags, values); err != nil {
		return nil, err
	}
	if err := f.proposeTypes(ctx, a, flags, survey); err != nil || chosen {
		return nil, err
	}

	leftOut = append(leftOut, slices.DeleteFunc(survey.WithValues(p.Skipped), isAddedColumn)...)
	if key := t.UnlistedKey(); key != "" {
		cmd.PrintErrf("warning: the records have too many different keys, so the guess leaves out %s and those that appear after it; name them with --value-columns\n", table.Quote(key))
	}
	return leftOut, nil
}

// isAddedColumn reports whether a column comes from the importer, and holds none of the user's data.
func isAddedColumn(name string) bool { return name == "$key" || table.IsRejectColumn(name) }

// openForProposal finds the records of a file, and their inner fields.
func (f *importFlags) openForProposal(cmd *cobra.Command, file *table.File) (*table.Table, error) {
	t, err := table.Open(cmd.Context(), file, f.mapping.File, nil)
	if err != nil {
		return nil, err
	}

	if err := t.CheckSheets(); err != nil {
		return nil, err
	}

	if !cmd.Flags().Changed("rows") {
		path, err := advice.FindRows(cmd.Context(), t)
		if err != nil {
			return nil, err
		}
		if path == "sources" {
			fmt.Fprintln(cmd.ErrOrStderr(), "note: if this is a job file, run stemectl load FILE")
		}
		if path != "" {
			if err := cmd.Flags().Set("rows", path); err != nil {
				return nil, err
			}
			return f.openForProposal(cmd, file)
		}
	}

	if f.mapping.Predicate != "" || f.mapping.PredicateColumn != "" { // a row then has only one value
		return t, nil
	}
	return t.WithInnerFields(cmd.Context())
}

// proposeValues makes claims of the columns that have no other use.
func (f *importFlags) proposeValues(flags *pflag.FlagSet, columns []string) error {
	if m := &f.mapping; len(m.ValueColumns) == 0 && m.ObjectColumn == "" {
		switch oneClaim := m.PredicateColumn != "" || m.Predicate != ""; {
		case len(columns) == 0:
			return shell.Usage(errors.New("no column is left for values: check --separator and --header-row, or add --value-columns"))
		case oneClaim && len(columns) > 1:
			return shell.Usage(fmt.Errorf("one of %s must hold the values: add --object-column", table.List(columns)))
		case oneClaim:
			m.ObjectColumn, flags.Lookup("object-column").Changed = columns[0], true
		default:
			m.ValueColumns, flags.Lookup("value-columns").Changed = columns, true
		}
	}
	return nil
}

// proposeTypes has the types of the values detected, except in columns of codes and where the user has given one.
func (f *importFlags) proposeTypes(ctx context.Context, a *shell.App, flags *pflag.FlagSet, survey *advice.Survey) error {
	if f.hasTypeForAll() {
		return nil
	}

	untyped := slices.DeleteFunc(slices.Clone(f.mapping.ValueColumns), func(name string) bool {
		return slices.ContainsFunc(f.objectTypes, func(given string) bool {
			return table.SameName(given[:strings.LastIndexByte(given, '=')], name)
		})
	})
	var node *client.Client
	if a.HasDatabase() {
		node, _ = a.Client() // without one, the proposal is merely less certain
	}

	err := flags.Set("object-type", "auto")
	for _, name := range survey.CodeColumns(ctx, untyped, node, client.Query{}) {
		err = cmp.Or(err, flags.Set("object-type", name+"=text"))
	}
	return err
}

// storedSubjects returns a test for the names that have claims, or nil if there is no database to ask.
func storedSubjects(ctx context.Context, a *shell.App) func(string) bool {
	if !a.HasDatabase() {
		return nil
	}
	c, err := a.Client()
	return func(name string) bool {
		if err != nil || strings.HasSuffix(name, "*") {
			return false
		}
		found, failed := c.Query(ctx, client.Query{Subject: name, Limit: 1})
		if shell.ExitCode(failed) != shell.ExitRefused { // as is a name outside the prefix of the API key
			err = failed
		}
		return failed == nil && len(found.Assertions) > 0
	}
}

// isRepeated reports whether a flag that was given belongs in a proposed command.
func isRepeated(flag string) bool {
	return !slices.Contains([]string{"api-key", "yes", "dry-run", "json", "output"}, flag)
}

// commandLine is the import with the flags as they are now.
func (f *importFlags) commandLine(flags *pflag.FlagSet, path string) string {
	var names []string
	flags.VisitAll(func(flag *pflag.Flag) {
		if isRepeated(flag.Name) && (flag.Name != "source" || f.hasSource()) {
			names = append(names, flag.Name)
		}
	})
	command := "stemectl import " + shell.Argument(path) + cli.FlagsAsGiven(flags, names...)
	if !f.hasSource() { // the name of the file will not do: a renamed copy would count as a second source
		command += " --source NAME"
	}
	return command
}

package imports

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/settings"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// lastMapping proposes to read a file as its source was last read.
type lastMapping struct {
	app  *shell.App
	cmd  *cobra.Command
	file *table.File
	path string
	// flags and given are what the user has given, before any proposal has set further flags.
	flags importFlags
	given flagNames
	// doubt, if set, says why --yes does not accept a mapping that is proposed from the file alone.
	doubt string
}

// flagNames is a set of flags.
type flagNames map[string]bool

func (n flagNames) Changed(name string) bool { return n[name] }

func newLastMapping(f *importFlags, a *shell.App, cmd *cobra.Command, file *table.File, path string) *lastMapping {
	l := &lastMapping{app: a, cmd: cmd, file: file, path: path, flags: *f, given: flagNames{}}
	cmd.Flags().VisitAll(func(flag *pflag.Flag) { l.given[flag.Name] = flag.Changed })
	return l
}

func (l *lastMapping) note(format string, args ...any) {
	fmt.Fprintf(l.cmd.ErrOrStderr(), "note: "+format+"\n", args...)
}

// skipsProposal reports whether a person has accepted the proposal beforehand, and only gets its columns in a line.
func (l *lastMapping) skipsProposal() bool { return l.flags.brief && l.flags.yes && !l.flags.dryRun }

// propose returns nil if the source that a mapping names is not known, or if the file is another table.
func (l *lastMapping) propose(named mapping.Mapping) (*proposal, error) {
	known, err := l.find(named)
	if known == nil {
		return nil, err
	}
	source := table.Quote(known.Source)
	if known.Job != nil {
		l.note("the source %s belongs to the job %s, whose next load replaces this import; to keep it with the job, run: stemectl load %s --file %s",
			source, known.Job, shell.Argument(known.Job.File), shell.Argument(known.Source+"="+l.path))
	}
	if known.Mapping == nil {
		return nil, shell.Usage(fmt.Errorf("the source %s was imported before, but its mapping %s, so none is proposed: give it with --mapping FILE",
			source, known.Withheld.Explain()))
	}
	fitted, err := known.Fit(l.cmd.Context(), l.file, l.withFlags(known.Proposed()))
	if errors.Is(err, settings.ErrOtherTable) {
		if named.SourceColumn == "" { // tables with a column of sources often cite the same ones
			l.doubt = err.Error()
		}
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("read the file as the source %s was last read: %w", source, err)
	}
	if !l.skipsProposal() {
		l.note("the source %s was imported before, so this is the mapping that was used then", source)
	}
	for _, note := range fitted.Notes() {
		l.note("%s", note)
	}
	p := &proposal{mapping: fitted.Mapping, remembered: true}
	if known.Editions && !l.flags.isEdition {
		p.edition = !l.flags.yes && l.flags.state == ""
		l.note("the source %s comes in editions; without --edition, the file only adds and corrects", source)
	}
	if (l.flags.isEdition || p.edition) && len(fitted.Dropped) > 0 {
		p.doubt = "the edition would retract all values of " + table.List(fitted.Dropped)
	}
	if lacking := slices.DeleteFunc(slices.Clone(known.PerFile), l.given.Changed); len(lacking) > 0 {
		p.doubt = fmt.Sprintf("the last file was read with --%s, which this one may need too", strings.Join(lacking, " and --"))
	}
	p.command, err = l.commandLine(p)
	if p.mapping.ObjectType == "" && l.flags.state != "" { // a state file has the default type of the command line
		p.mapping.ObjectType, p.mapping.DefaultType = "text", true
	}
	return p, err
}

// find looks the source up. Without an answer, an import must not go on as if the source were new. A mere
// proposal can, and works without a database too.
func (l *lastMapping) find(named mapping.Mapping) (*settings.Settings, error) {
	if !l.app.HasDatabase() {
		return nil, nil
	}
	if !l.flags.dryRun && (l.flags.yes || l.flags.confirm) {
		return l.lookUp(l.cmd.Context(), named)
	}
	ctx, cancel := context.WithTimeout(l.cmd.Context(), lookupTime)
	defer cancel()
	known, err := l.lookUp(ctx, named)
	if err != nil {
		l.note("the proposal takes the source for a new one: %v", err)
	}
	return known, nil
}

func (l *lastMapping) lookUp(ctx context.Context, named mapping.Mapping) (*settings.Settings, error) {
	c, err := l.app.Client()
	if err != nil {
		return nil, err
	}
	if named.SourceColumn == "" {
		cluster := l.flags.cluster
		cluster.Node = c
		cluster.CacheReadsOf(named.FixedSource())
		known, err := settings.Find(ctx, cluster, named.Source)
		if known != nil || err != nil {
			return known, err
		}
		known, err = l.lookUpSpelling(ctx, c, table.CleanName(named.Source))
		if known != nil || err != nil {
			return known, err
		}
		return nil, l.noteUnknownMapping(ctx, named)
	}
	t, err := table.Open(ctx, l.file, named.File, []string{named.SourceColumn})
	if err != nil {
		return nil, err
	}
	return settings.FindByColumn(ctx, c, t, named.SourceColumn)
}

// noteUnknownMapping tells the user if a source without settings is not new.
func (l *lastMapping) noteUnknownMapping(ctx context.Context, named mapping.Mapping) error {
	last, err := settings.LastImport(ctx, l.flags.cluster, named.Source)
	if last == nil {
		return err
	}
	l.note("%s", settings.UnknownMapping(named.Source))
	if last.Team != "" && l.given["take-over"] {
		l.doubt = fmt.Sprintf("the team %s may have read the source in another way", table.Quote(last.Team))
	}
	return err
}

// lookUpSpelling looks for the source under another spelling. With --adopt that is the same source. Otherwise it
// is a reason to doubt a proposal for a new one.
func (l *lastMapping) lookUpSpelling(ctx context.Context, c *client.Client, source string) (*settings.Settings, error) {
	similar, same, err := settings.FindSimilar(ctx, c, source)
	if similar == nil || same || l.flags.adopt {
		return similar, err
	}
	l.doubt = fmt.Sprintf("%s would be a new source beside %s; to read the file as that one was last read, give --source %s",
		table.Quote(source), table.Quote(similar.Source), shell.Argument(similar.Source))
	return nil, nil
}

// withFlags replaces the parts of a mapping that the user has given. A value for all rows takes the place
// of a column, and value columns take that of an object column, and the other way round.
func (l *lastMapping) withFlags(m mapping.Mapping) mapping.Mapping {
	for flag, column := range map[string]*string{
		"source": &m.SourceColumn, "class": &m.SourceClassColumn, "confidence": &m.ConfidenceColumn, "timestamp": &m.TimestampColumn,
		"predicate": &m.PredicateColumn, "valid-from": &m.ValidFromColumn, "valid-until": &m.ValidUntilColumn,
	} {
		if l.given[flag] {
			*column = ""
		}
	}
	if l.given["source"] {
		m.Source = l.flags.mapping.Source
	}
	if l.given["value-columns"] {
		m.ObjectColumn, m.PredicateColumn, m.Predicate = "", "", ""
	}
	if l.given["object-column"] {
		m.ValueColumns = nil
	}
	m = overlay(l.given, m, l.flags.mapping)
	m.KeepValueColumns(m.ValueColumns)
	return l.flags.withColumnFlags(m)
}

// commandLine returns the import with a proposed mapping as flags. If flags cannot express the mapping, it
// prints it as a mapping file, and the command names such a file.
func (l *lastMapping) commandLine(p *proposal) (string, error) {
	proposed, complete, err := flagsFor(l.cmd.Context(), p.mapping, l.flags.isEdition || p.edition)
	if err != nil {
		return "", err
	}
	command := "stemectl import " + shell.Argument(l.path)
	if !complete {
		text, err := mappingFile(p.mapping)
		if err != nil {
			return "", err
		}
		if !l.skipsProposal() || p.doubt != "" {
			l.note("flags cannot express this mapping; to change it, save these lines as mapping.yaml:\n%s", strings.TrimSpace(text))
		}
		command += " --mapping mapping.yaml"
	}
	l.cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		inMapping := proposed.Changed(flag.Name) && flag.Name != "edition"
		switch {
		case inMapping && !complete:
		case proposed.Changed(flag.Name):
			command += cli.FlagsAsGiven(proposed, flag.Name)
		case l.given[flag.Name] && isRepeated(flag.Name):
			command += cli.FlagsAsGiven(l.cmd.Flags(), flag.Name)
		}
	})
	return command, nil
}

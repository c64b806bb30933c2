package imports

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/process/cli"
)

const (
	defaultBatch   = 500
	defaultWorkers = 4
	keyringUsage   = "folder with one signing key per source (STEMEDB_KEYRING)"
)

type importFlags struct {
	mapping     mapping.Mapping
	mappingFile string
	keyring     string
	state       string
	refused     string
	batch       int
	workers     int
	dryRun      bool
	// yes accepts a proposed mapping, and confirm says that the user has yet to.
	yes, confirm bool
	// cluster has what the proposal has read of the source, so that an edition need not read it again.
	cluster *basis.ClusterLookup
	// missingPrefix is the prefix of the API key, once the import has found that no subject has it.
	missingPrefix        string
	subjectPrefix        string
	subjectParts         []string
	adopt                bool
	noVouch, ignoreQuota bool
	mirror, keepErased   bool
	isEdition            bool
	editionOptions       compare.Options
	consents             map[compare.Consent]*bool
	// fromStdin says that the file is standard input, which then cannot answer a question.
	fromStdin bool
	// budget is set if several files are imported one after another.
	budget *importer.Budget
	// brief says that a person reads the report, and has not asked for the details.
	brief bool
	// Each of these is VALUE or COLUMN=VALUE.
	objectTypes, decimalMarks, missing, splits, shortYears []string
	// These are columns.
	ordered, unordered []string
	// Each of these is COLUMN=PATTERN.
	skip, keep []string
	// meter shows the progress, and takes the notes meanwhile.
	meter *shell.Meter
}

func (f *importFlags) declare(flags *pflag.FlagSet) {
	flags.SortFlags = false
	flags.BoolVar(&f.dryRun, "dry-run", false, "show what was understood and the first claims, and store nothing")
	flags.BoolVar(&f.yes, "yes", false, "accept the proposed mapping, and the erasures and removals of an export made with --since, without asking")
	flags.BoolVar(&f.mirror, "mirror", false, "this cluster is a copy of the export's database: erase what that has erased, and follow its schemas and decisions")
	flags.BoolVar(&f.keepErased, "keep-erased", false, "import an export and erase nothing, even if its database has erased claims that are stored here")
	flags.BoolVar(&f.isEdition, "edition", false, "the file is all that its sources now state: store what differs, and retract what is gone")
	f.declareEdition(flags)
	f.consents[compare.Prune] = flags.Bool(string(compare.Prune), false, "retract the sources that the last edition had in its source column, and this one lacks")
	flags.StringVar(&f.refused, "refused", "", "file for refused rows and cells (default: NAME.refused.csv next to the input)")
	m := &f.mapping
	flags.StringVar(&f.mappingFile, "mapping", "", "YAML file with the mapping; the flags below replace parts of it")
	flags.StringVar(&f.keyring, "keyring", shell.DefaultKeyring(), keyringUsage)
	flags.StringVar(&f.state, "resume", "", "file that records the progress, so that an interrupted import can continue")
	flags.IntVar(&f.batch, "batch", defaultBatch, "maximum number of claims per request, 1 to 1000; fewer on a slow connection")
	flags.IntVar(&f.workers, "workers", defaultWorkers, "number of concurrent requests")
	f.declareGuards(flags)
	flags.StringVar(&m.SubjectColumn, "subject-column", "", "column of the subject (default: a mapping is proposed)")
	flags.StringArrayVar(&f.subjectParts, "subject-part", nil, "further column of the subject, if the first does not tell the rows apart; may be repeated")
	flags.StringVar(&f.subjectPrefix, "subject-prefix", "", "text to put before each subject that lacks it, such as a tenant's prefix")
	flags.StringSliceVar(&m.ValueColumns, "value-columns", nil, "columns that become one claim each, with the column's name as the predicate")
	flags.StringVar(&m.PredicateColumn, "predicate-column", "", "column of the predicate, if each row is one claim")
	flags.StringVar(&m.Predicate, "predicate", "", "predicate of every row")
	flags.StringVar(&m.ObjectColumn, "object-column", "", "column of the value, if each row is one claim")
	flags.StringVar(&m.SourceColumn, "source-column", "", "column of the source's name")
	flags.StringVar(&m.Source, "source", "", "source of every row")
	flags.BoolVar(&m.KeepAbsentSources, "keep-absent-sources", false, "let the sources that an edition lacks keep their claims")
	flags.StringVar(&m.SourceClassColumn, "class-column", "", "column of the source class")
	flags.StringVar(&m.SourceClass, "class", "Anecdotal", "source class of every row; without it, a source that was imported before keeps its own")
	flags.StringVar(&m.ConfidenceColumn, "confidence-column", "", "column of the confidence")
	cli.ShareFlag(flags, &m.Confidence, "confidence", 1, "confidence of every row; without it, a source that was imported before keeps its own")
	flags.StringVar(&m.TimestampColumn, "timestamp-column", "", "column of the date or time")
	flags.StringVar(&m.Timestamp, "timestamp", "", "time of every row, such as 2024, 2024-06-30 or yesterday (default: the file's modification time at its first import)")
	flags.StringVar(&m.ValidFromColumn, "valid-from-column", "", "column of the date from which a row's values hold")
	flags.StringVar(&m.ValidFrom, "valid-from", "", "date from which the values of every row hold")
	flags.StringVar(&m.ValidUntilColumn, "valid-until-column", "", "column of the date from which a row's values no longer hold")
	flags.StringVar(&m.ValidUntil, "valid-until", "", "date from which the values of every row no longer hold")
	flags.StringVar(&m.NullPattern, "null-pattern", "", "regular expression: values that contain a match give no claim")
	flags.StringArrayVar(&m.Normalize, "normalize", nil, "PATTERN=TEMPLATE: the first match in a value, expanded, replaces it")
	flags.StringArrayVar(&f.objectTypes, "object-type", nil, "text (default), number, boolean, reference or auto; COLUMN=TYPE for one column")
	flags.StringArrayVar(&f.decimalMarks, "decimal-mark", nil, "point or comma; COLUMN=MARK for one column (default: detected)")
	flags.StringArrayVar(&f.missing, "missing", nil, "a whole cell that means no value, such as NA; COLUMN=TEXT for one column (default: detected)")
	flags.StringArrayVar(&f.splits, "split", nil, "text between the values of a list in a cell, or json for arrays; COLUMN=TEXT for one column")
	flags.StringArrayVar(&f.ordered, "ordered", nil, "a column whose lists are one value each, with their order and repeats; may be repeated")
	flags.StringArrayVar(&f.unordered, "unordered", nil, "a column whose lists of numbers are sets; may be repeated")
	flags.BoolVar(&m.RowsAsList, "rows-as-list", false, "read rows with the same subject, source and time as a list")
	flags.BoolVar(&m.KeepLast, "keep-last", false, "of rows with the same subject, source and time, let the last one count")
	flags.StringArrayVar(&f.skip, "skip", nil, "COLUMN=PATTERN: leave out the rows that match, such as totals; may be repeated")
	flags.StringArrayVar(&f.keep, "keep", nil, "COLUMN=PATTERN: the rows that match are data, although they look like totals or notes; may be repeated")
	flags.BoolVar(&f.adopt, "adopt", false, shell.AdoptUsage)
	flags.StringVar((*string)(&m.DateFormat), "date-format", "", "dmy, mdy, ymd, month, year, unix, unix-ms or excel (default: detected)")
	flags.StringArrayVar(&f.shortYears, "short-years", nil, "past, or future for up to 50 years ahead: where years of two digits lie; COLUMN=WHEN for one column")
	flags.StringVar(&m.Timezone, "timezone", "", "time zone of timestamps and periods that have none, such as Europe/Berlin; it does not apply to values (default: UTC)")

	file := &m.File
	flags.StringVar((*string)(&file.Format), "format", "", "csv, tsv, json, ndjson, yaml, xlsx or parquet (default: detected)")
	flags.StringVar(&file.Member, "member", "", "file to read in a zip archive (default: the only table), or pattern for the files of a folder")
	flags.StringVar(&file.Rows, "rows", "", "path to the records in JSON or YAML, such as data.items, or * for an object keyed by name")
	flags.StringVar(&file.Sheet, "sheet", "", "sheet to read in a workbook (default: the one with the columns)")
	flags.StringVar(&file.Encoding, "encoding", "", "encoding of a file that is not UTF-8 and has no byte order mark, such as windows-1252")
	flags.StringVar(&file.Separator, "separator", "", "one character, or comma, semicolon, tab, pipe or space (default: detected)")
	flags.StringVar(&file.Quotes, "quotes", "", "double (RFC 4180), backslash, line (no cell spans lines) or none (default: detected)")
	flags.BoolVar(&file.Unescape, "unescape", false, `decode \n, \t, \r and \\ as in database dumps`)
	flags.IntVar(&file.HeaderRow, "header-row", 0, "line with the names of the columns (default: detected)")
	flags.IntVar(&file.LastRow, "last-row", 0, "last line to read, to leave out totals and footnotes")
	flags.StringSliceVar(&file.ColumnNames, "column-names", nil, "names of the columns of a table without a header")
	flags.BoolVar(&file.AllowPartial, "allow-partial", false, "take as the whole table a reply that names a next page or has 100 or 1,000 rows, or a folder with the log of Delta Lake, Iceberg or Hudi")
}

// declareGuards adds the flags about the content defence and the quotas.
func (f *importFlags) declareGuards(flags *pflag.FlagSet) {
	flags.BoolVar(&f.noVouch, "no-vouch", false, "do not vouch for the file, so that the built-in rules of the content defence may quarantine its claims")
	flags.BoolVar(&f.ignoreQuota, "ignore-quota", false, "start even if a quota will stop the import")
}

// declareEdition declares the flags that give consent to an unusual edition.
func (f *importFlags) declareEdition(flags *pflag.FlagSet) {
	f.consents = map[compare.Consent]*bool{}
	allow := func(c compare.Consent, usage string) { f.consents[c] = flags.Bool(string(c), false, usage) }
	allow(compare.AllowRemovals, "accept an edition that removes more than half of a source or of a job's aliases, or a whole field, or renumbers records that a job matches")
	allow(compare.AllowEarlier, "accept an edition whose timestamp is before that of the current one")
	allow(compare.AllowCutOff, "accept a file whose last line lacks both its line end and some cells")
	flags.BoolVar(&f.editionOptions.TakeOver, "take-over", false, "as an administrator, replace the claims of the signing key that imported a source before")
}

// readConsents adds the consents that the flags give to the edition.
func (f *importFlags) readConsents() {
	for c, given := range f.consents {
		if *given {
			f.editionOptions.Consents = append(f.editionOptions.Consents, c)
		}
	}
}

// givenFlags says which flags were given, as a pflag.FlagSet does.
type givenFlags interface{ Changed(name string) bool }

// resolveMapping puts the mapping file and the flags together.
func (f *importFlags) resolveMapping(ctx context.Context, given givenFlags) (mapping.Mapping, error) {
	m := f.mapping
	m.ObjectType, m.DefaultConfidence, m.DefaultClass = "text", !given.Changed("confidence"), !given.Changed("class")
	m.DefaultType = true
	if f.isEdition { // whose columns are texts only if nothing describes them
		m.ObjectType = ""
	}
	if f.mappingFile != "" {
		file, err := mapping.LoadMapping(ctx, f.mappingFile)
		if err != nil {
			return m, err
		}
		m = overlay(given, file, f.mapping)
	}
	for _, argument := range slices.Concat(f.skip, f.keep) {
		if column, pattern, _ := strings.Cut(argument, "="); column == "" || pattern == "" {
			return m, fmt.Errorf("--skip and --keep take COLUMN=PATTERN, as in 'region=^Total$', but got %s", table.Quote(argument))
		}
	}
	return f.withColumnFlags(m), mapping.CheckSubjectPrefix(f.subjectPrefix)
}

// withColumnFlags adds the prefix and the further parts of the subject and the options for columns to a mapping.
func (f *importFlags) withColumnFlags(m mapping.Mapping) mapping.Mapping {
	m.JoinSubject(f.subjectParts)
	m = m.WithSubjectPrefix(f.subjectPrefix)
	m.Skip, m.Keep = mapping.AddConditions(m.Skip, conditions(f.skip)...), mapping.AddConditions(m.Keep, conditions(f.keep)...)

	// The options for all columns stand under the empty name for now.
	columns := map[string]mapping.ColumnOptions{"": {ObjectType: m.ObjectType, DecimalMark: m.DecimalMark, Missing: m.Missing, Split: m.Split, ShortYears: m.ShortYears}}
	maps.Copy(columns, m.Columns)
	apply := func(arguments []string, set func(o *mapping.ColumnOptions, value string)) {
		for _, argument := range arguments {
			at := strings.LastIndexByte(argument, '=')
			name := argument[:max(at, 0)]
			o := columns[name]
			set(&o, argument[at+1:])
			columns[name] = o
		}
	}
	apply(f.objectTypes, func(o *mapping.ColumnOptions, value string) { o.ObjectType = value })
	apply(f.decimalMarks, func(o *mapping.ColumnOptions, value string) { o.DecimalMark = value })
	if len(f.decimalMarks) > 0 {
		m.File.Remembered.DecimalMarks = false
	}
	apply(f.missing, func(o *mapping.ColumnOptions, _ string) { o.Missing = nil })
	apply(f.missing, func(o *mapping.ColumnOptions, value string) { o.Missing = append(o.Missing, value) })
	apply(f.splits, func(o *mapping.ColumnOptions, value string) { o.Split = value })
	for _, name := range f.ordered {
		apply([]string{name + "="}, func(o *mapping.ColumnOptions, _ string) { o.Ordered = new(true) })
	}
	for _, name := range f.unordered {
		apply([]string{name + "="}, func(o *mapping.ColumnOptions, _ string) { o.Ordered = new(false) })
	}
	apply(f.shortYears, func(o *mapping.ColumnOptions, value string) { o.ShortYears = table.ShortYears(value) })
	m.DefaultType = m.DefaultType && !f.hasTypeForAll()
	all := columns[""]
	delete(columns, "")
	m.ObjectType, m.DecimalMark, m.Missing, m.Split, m.Columns = all.ObjectType, all.DecimalMark, all.Missing, all.Split, columns
	m.ShortYears = all.ShortYears
	return m
}

// conditions reads arguments of the form COLUMN=PATTERN.
func conditions(arguments []string) (all []mapping.Condition) {
	for _, argument := range arguments {
		column, pattern, _ := strings.Cut(argument, "=")
		all = append(all, mapping.Condition{Column: column, If: pattern})
	}
	return all
}

// hasTypeForAll reports whether --object-type was given without a column.
func (f *importFlags) hasTypeForAll() bool {
	return slices.ContainsFunc(f.objectTypes, func(given string) bool { return !strings.Contains(given, "=") })
}

// overlay replaces the parts of a mapping whose flags were given.
func overlay(given givenFlags, file, flags mapping.Mapping) mapping.Mapping {
	for name, set := range map[string]func(){
		"subject-column":      func() { file.SubjectColumn = flags.SubjectColumn },
		"value-columns":       func() { file.ValueColumns = flags.ValueColumns },
		"predicate-column":    func() { file.PredicateColumn = flags.PredicateColumn },
		"predicate":           func() { file.Predicate = flags.Predicate },
		"object-column":       func() { file.ObjectColumn = flags.ObjectColumn },
		"source-column":       func() { file.SourceColumn = flags.SourceColumn },
		"source":              func() { file.Source = flags.Source },
		"class-column":        func() { file.SourceClassColumn = flags.SourceClassColumn },
		"class":               func() { file.SourceClass, file.DefaultClass = flags.SourceClass, false },
		"confidence-column":   func() { file.ConfidenceColumn = flags.ConfidenceColumn },
		"confidence":          func() { file.Confidence, file.DefaultConfidence = flags.Confidence, false },
		"timestamp-column":    func() { file.TimestampColumn = flags.TimestampColumn },
		"timestamp":           func() { file.Timestamp = flags.Timestamp },
		"valid-from-column":   func() { file.ValidFromColumn = flags.ValidFromColumn },
		"valid-from":          func() { file.ValidFrom = flags.ValidFrom },
		"valid-until-column":  func() { file.ValidUntilColumn = flags.ValidUntilColumn },
		"valid-until":         func() { file.ValidUntil = flags.ValidUntil },
		"null-pattern":        func() { file.NullPattern = flags.NullPattern },
		"normalize":           func() { file.Normalize = flags.Normalize },
		"rows-as-list":        func() { file.RowsAsList, file.KeepLast = flags.RowsAsList, flags.KeepLast },
		"keep-last":           func() { file.RowsAsList, file.KeepLast = flags.RowsAsList, flags.KeepLast },
		"keep-absent-sources": func() { file.KeepAbsentSources = flags.KeepAbsentSources },
		"date-format":         func() { file.DateFormat = flags.DateFormat },
		"timezone":            func() { file.Timezone = flags.Timezone },
		"format":              func() { file.File.Format = flags.File.Format },
		"member":              func() { file.File.Member = flags.File.Member },
		"rows":                func() { file.File.Rows = flags.File.Rows },
		"sheet":               func() { file.File.Sheet, file.File.Remembered.Sheet = flags.File.Sheet, false },
		"encoding":            func() { file.File.Encoding, file.File.Remembered.Encoding = flags.File.Encoding, false },
		"separator":           func() { file.File.Separator = flags.File.Separator },
		"quotes":              func() { file.File.Quotes = flags.File.Quotes },
		"unescape":            func() { file.File.Unescape = flags.File.Unescape },
		"header-row":          func() { file.File.HeaderRow = flags.File.HeaderRow },
		"last-row":            func() { file.File.LastRow = flags.File.LastRow },
		"column-names":        func() { file.File.ColumnNames = flags.File.ColumnNames },
		"allow-partial":       func() { file.File.AllowPartial = flags.File.AllowPartial },
	} {
		if given.Changed(name) {
			set()
		}
	}
	if file.SourceClass == "" {
		file.SourceClass, file.DefaultClass = flags.SourceClass, true
	}
	return file
}

package settings

import (
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/claims/stepsettings"
)

// Settings say how a file of a source was read.
type Settings struct {
	// Class and Confidence are those of all the source's claims. They are unset if a column gave them, or if
	// each source of the file kept its own.
	Class      string   `yaml:"class,omitempty"`
	Confidence *float64 `yaml:"confidence,omitempty"`
	// Job is nil unless a job has loaded the file.
	Job *Job `yaml:"job,omitempty"`
	// Mapping has neither a source, a class nor a confidence for all rows. If it is nil, Withheld says why.
	Mapping  *mapping.Mapping `yaml:"mapping,omitempty"`
	Withheld Reason           `yaml:"withheld,omitempty"`
	// PerFile names the flags that were given, and whose values hold only for that file.
	PerFile []string `yaml:"per_file,omitempty"`
	// Columns are all those of the file, including the ones that were left out.
	Columns []string `yaml:"file_columns,omitempty"`
	// The orders of day and month are stored even if the mapping is withheld, unless it was erased.
	basis.StoredDates `yaml:",inline"`

	// Source is the name of the source, and Editions says that it comes in editions. Find sets both.
	Source   string `yaml:"-"`
	Editions bool   `yaml:"-"`
}

// Job names an import job for people.
type Job struct {
	// Name is the one that the job file gives, if any. File is the name of that file, without its folder.
	Name string `yaml:"name,omitempty"`
	File string `yaml:"file"`
}

func (j *Job) String() string {
	if j.Name == "" {
		return table.Quote(j.File)
	}
	return table.Quote(j.Name)
}

// Reason says why a mapping is not stored.
type Reason string

// The reasons.
const (
	NeedsFile  Reason = "lookup_file"
	Matched    Reason = "matched"
	TooLarge   Reason = "too_large"
	Erased     Reason = "erased"
	Unreadable Reason = "unreadable"
)

// Explain completes a sentence that begins with "its mapping".
func (r Reason) Explain() string {
	switch r {
	case NeedsFile:
		return "needs a lookup file"
	case Matched:
		return "belongs to a job that matches records"
	case TooLarge:
		return "could not be stored because of its size or its characters"
	case Erased:
		return "was erased"
	default:
		return "was stored in a form that this version cannot read"
	}
}

// Of returns the settings of a plan that has been read, without a class, a confidence and a job.
func Of(plan *mapping.Plan) Settings {
	m := plan.GivenMapping()
	s := Settings{Mapping: &m, PerFile: perFileFlags(&m)}
	for _, name := range plan.Table().Headings() {
		s.Columns = append(s.Columns, table.CleanName(name))
	}

	var withheld Settings
	if plan.Table().HasRecords() { // whose fields may all be empty next time, which takes no mapping to tell
		withheld.Columns = s.Columns
	}
	switch {
	case m.Rename != nil:
		withheld.Withheld = Matched
		return withheld
	case len(m.LookupPaths) > 0:
		withheld.Withheld = NeedsFile
		return withheld
	}

	m.Guessed = false
	m.Source, m.SourceClass, m.Confidence = "", "", 1
	m.Timestamp, m.ValidFrom, m.ValidUntil, m.File.LastRow, m.File.Member = "", "", "", 0, ""
	m.File.AllowPartial = false // if the next input is partial too, the user has to accept that again
	if m.DefaultType {
		m.ObjectType, m.DefaultType = "", false
	}
	m.Missing = keepEmpty(m.Missing)
	m.Columns = maps.Clone(m.Columns)
	for name, options := range m.Columns {
		options.Missing = keepEmpty(options.Missing)
		m.Columns[name] = options
	}
	return s
}

// perFileFlags lists the flags of a mapping that the next file needs too, but with values of its own. A timestamp
// is not among them, since every file has a time.
func perFileFlags(m *mapping.Mapping) (flags []string) {
	given := map[string]bool{"last-row": m.File.LastRow > 0, "member": m.File.Member != "", "valid-from": m.ValidFrom != "", "valid-until": m.ValidUntil != ""}
	for _, flag := range slices.Sorted(maps.Keys(given)) {
		if given[flag] {
			flags = append(flags, flag)
		}
	}
	return flags
}

// keepEmpty gives an empty list of marks a form that YAML does not leave out. No list would mean to detect the marks.
func keepEmpty(marks []string) []string {
	if marks != nil && len(marks) == 0 {
		return []string{""}
	}
	return marks
}

// QuotesValues reports whether the mapping has texts that may be values of cells, such as the name of a person.
func (s Settings) QuotesValues() bool {
	m := s.Mapping
	if m == nil {
		return false
	}
	for _, field := range m.Fields {
		if len(field.Lookup)+len(field.Normalize) > 0 {
			return true
		}
	}
	return len(m.Skip)+len(m.Keep)+len(m.Normalize) > 0 || m.NullPattern != ""
}

// Without returns the settings without their mapping.
func (s Settings) Without(why Reason) Settings {
	rest := Settings{Class: s.Class, Confidence: s.Confidence, Job: s.Job, Withheld: why}
	if why != Erased {
		rest.StoredDates = s.StoredDates
	}
	return rest
}

// Parts returns the settings as they are stored. A mapping that does not fit is withheld.
func (s Settings) Parts() []string {
	for _, form := range []Settings{s, s.Without(TooLarge), {Withheld: TooLarge}} {
		text, err := yaml.Marshal(form)
		if parts, ok := stepsettings.Split(string(text)); ok && err == nil {
			return parts
		}
	}
	return nil
}

// decode reads stored settings. Any writer may have stored them, so they must not make the importer read a file.
func decode(text string) Settings {
	if text == assertion.ErasedText {
		return Settings{Withheld: Erased}
	}
	var s Settings
	decoder := yaml.NewDecoder(strings.NewReader(text))
	decoder.KnownFields(true)
	if decoder.Decode(&s) != nil {
		return Settings{Withheld: Unreadable}
	}
	if s.Mapping == nil {
		return s
	}
	for _, field := range s.Mapping.Fields {
		if field.LookupFile != nil {
			return s.Without(NeedsFile)
		}
	}
	return s
}

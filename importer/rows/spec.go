package rows

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// Spec is the key "match" of a job file.
type Spec struct {
	// By are the predicates whose values are compared, and Equal those whose values must not differ.
	By    mapping.OneOrMore `yaml:"by"`
	Equal mapping.OneOrMore `yaml:"equal"`
	// Code are the predicates of which a shared value joins two records, however unlike they are.
	Code mapping.OneOrMore `yaml:"code"`
	// Duplicates are the sources in which several records may describe the same thing.
	Duplicates mapping.OneOrMore `yaml:"duplicates"`
	// Label is the predicate whose value people call a row by.
	Label string `yaml:"label"`
	// Prefix stands before the names of all records and rows.
	Prefix string `yaml:"prefix"`
}

// New checks a spec against the names of the job's sources.
func New(spec Spec, sources []string) (*Matching, error) {
	for _, names := range [][]string{spec.By, spec.Equal, spec.Code, spec.Duplicates} {
		for i := range names {
			names[i] = table.CleanName(names[i])
			if names[i] == "" || slices.Contains(names[:i], names[i]) {
				return nil, fmt.Errorf("the name %s is empty or repeated: remove it", table.Quote(names[i]))
			}
		}
	}
	if len(spec.By) == 0 {
		return nil, errors.New(`say what to compare, as in "match: {by: [name, lat, lon]}"`)
	}
	for _, name := range spec.Duplicates {
		if !slices.ContainsFunc(sources, func(source string) bool { return table.CleanName(source) == name }) {
			return nil, fmt.Errorf("duplicates names %s, but it takes those of the sources %s that have duplicates of their own", table.Quote(name), table.List(sources))
		}
	}
	if err := (&assertion.Alias{Name: "a", Canonical: assertion.RowKey(spec.Prefix, 1e8, assertion.Hash{})}).Validate(); err != nil || strings.Contains(spec.Prefix, "*") {
		return nil, fmt.Errorf(`the prefix %s cannot begin a subject: give a short text without *, such as "places/"`, table.Quote(spec.Prefix))
	}
	return &Matching{spec: spec, sources: map[string]*source{}}, nil
}

// source is what a Matching knows of one source of the job.
type source struct {
	name string
	// base stands before the ids in the names of its records.
	base   string
	hasIDs bool
	// ownMissing has the compared predicates for which its mapping says what is missing.
	ownMissing map[string]bool
	// renamed has the names that are not base and id.
	renamed map[string]string
	// stored is what the cluster has of its notes and pairs, and wanted what it is to have.
	stored, wanted *ledger
	// vanished has the notes of the records that are gone with this edition, and that none has succeeded.
	vanished map[string]note
	// successors has the names that records of the last edition have now, if their ids have changed.
	successors map[string]string
	// earlier is what Matching.earlierValues has read.
	earlier map[string]texts
}

// Name makes the mapping of a source give its rows the names of records. The mapping must have its Source.
func (m *Matching) Name(chosen *mapping.Mapping) error {
	s := &source{name: chosen.Source, base: m.spec.Prefix + chosen.Source + ":", hasIDs: chosen.SubjectColumn != "", renamed: map[string]string{}}
	switch {
	case strings.Contains(s.name, ":") || s.name == "row":
		return errors.New(`its records are named SOURCE:ID, so with "match" its name cannot have a colon or be "row": rename it`)
	case chosen.SourceColumn != "":
		return errors.New(`with "match", each source needs an entry of its own: replace source_column by one entry for each, and select its rows with "skip"`)
	case !s.hasIDs && chosen.ObjectColumn != "":
		return errors.New("its rows have one value each, so subject_column must say which belong to one record")
	}
	m.sources[s.name] = s
	chosen.Rename = func(id string) string {
		if name, renamed := s.renamed[id]; renamed {
			return name
		}
		return s.base + id
	}
	return nil
}

// CheckAlias refuses an alias of the job that would take a record out of the hands of the matching.
func (m *Matching) CheckAlias(name string) error {
	for _, s := range m.sources {
		if strings.HasPrefix(name, s.base) {
			return fmt.Errorf(`%s is a record, and "match" decides its row: remove its alias, and join records with "stemectl names pairs same"`, table.Quote(name))
		}
	}
	return nil
}

package mapping

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/importer/table"
)

// prefixedName joins a column and a prefix to the name of the field that has both.
const prefixedName = " with the prefix "

// CheckSubjectPrefix refuses a text that WithSubjectPrefix cannot put before subjects.
func CheckSubjectPrefix(prefix string) error {
	if strings.ContainsAny(prefix, "*=") || table.CleanName(prefix+"x") != prefix+"x" {
		return fmt.Errorf("%s cannot be put before the subjects: give a text without *, = or leading spaces, such as legal/", table.Quote(prefix))
	}
	return nil
}

// WithSubjectPrefix returns the mapping with a prefix before each subject that lacks it, in place of an earlier
// such prefix. It adds a computed column, which every version can read in the stored mapping of a source.
func (m Mapping) WithSubjectPrefix(prefix string) Mapping {
	if prefix == "" || m.SubjectColumn == "" {
		return m
	}
	m, _ = m.CutSubjectPrefix()
	name := m.SubjectColumn + prefixedName + prefix
	fields := map[string]Field{name: {From: OneOrMore{m.SubjectColumn}, Normalize: prefixRule(prefix)}}
	maps.Copy(fields, m.Fields)
	m.SubjectColumn = name
	m.Fields = fields
	return m
}

// CutSubjectPrefix undoes WithSubjectPrefix. The prefix is empty if the mapping has none.
func (m Mapping) CutSubjectPrefix() (_ Mapping, prefix string) {
	column, prefix, _ := strings.Cut(m.SubjectColumn, prefixedName)
	if !slices.Equal(m.Fields[m.SubjectColumn].Normalize, prefixRule(prefix)) {
		return m, ""
	}
	m.Fields = maps.Clone(m.Fields)
	delete(m.Fields, m.SubjectColumn)
	m.SubjectColumn = column
	return m, prefix
}

func prefixRule(prefix string) OneOrMore {
	return OneOrMore{`(?s)^\s*(?:` + regexp.QuoteMeta(prefix) + `)?(\S.*)=` + strings.ReplaceAll(prefix, "$", "$$") + "${1}"}
}

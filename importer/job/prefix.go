package job

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/importer/mapping"
)

// readPrefix must come before the match is read, whose records and rows get the prefix too.
func (j *Job) readPrefix(s *spec) error {
	if err := mapping.CheckSubjectPrefix(s.SubjectPrefix); err != nil {
		return fmt.Errorf("subject_prefix: %w", err)
	}
	j.prefix = s.SubjectPrefix
	if s.Match != nil {
		s.Match.Prefix = j.prefixed(s.Match.Prefix)
	}
	return nil
}

func (j *Job) prefixed(name string) string { return j.prefix + strings.TrimPrefix(name, j.prefix) }

// prefixAliases leaves those for one predicate as they are, because they join values.
func (j *Job) prefixAliases() error {
	if j.prefix == "" {
		return nil
	}
	written := j.aliases
	j.aliases = aliasTable{}
	for _, name := range slices.Sorted(maps.Keys(written)) {
		if err := j.aliases.add(j.prefixed(name), j.prefixed(written[name])); err != nil {
			return err
		}
	}
	return nil
}

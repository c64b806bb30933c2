package settings

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/frontend/importer/basis"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// searchedSources is how many of the sources in a column FindByColumn looks up.
const searchedSources = 5

// Find returns how the team of the API key has last read a source. It returns nil if the source is new, if
// a version before 0.5 has imported it, or if the key may not write.
func Find(ctx context.Context, node basis.ImportLister, source string) (*Settings, error) {
	source = table.CleanName(source)
	text, editions, err := basis.SettingsText(ctx, node, source)
	if err != nil {
		return nil, fmt.Errorf("look up how the source %s was last read: %w", table.Quote(source), err)
	}
	if text == "" {
		return nil, nil
	}
	s := decode(text)
	s.Source, s.Editions = source, editions
	return &s, nil
}

// FindByColumn is Find for a table whose sources are in a column. It returns the settings of the first source
// that was last read from a column of that name, or whose mapping is withheld.
func FindByColumn(ctx context.Context, node basis.ImportLister, t *table.Table, column string) (*Settings, error) {
	index, err := t.Index(column)
	if err != nil {
		return nil, err
	}
	sources, err := t.FirstNames(ctx, index, searchedSources)
	if err != nil {
		return nil, err
	}
	for _, source := range sources {
		s, err := Find(ctx, node, source)
		if err != nil {
			return nil, err
		}
		if s != nil && (s.Mapping == nil || s.Mapping.SourceColumn != "" && hasColumn(t, s.Mapping.SourceColumn)) {
			return s, nil
		}
	}
	return nil, nil
}

func hasColumn(t *table.Table, name string) bool {
	_, err := t.Index(name)
	return err == nil
}

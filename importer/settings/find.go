package settings

import (
	"context"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/spelling"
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

// JobOf returns the job that has made an import, which must be the latest of its sources. It returns nil if
// no job has made it, or if it does not count.
func JobOf(ctx context.Context, node basis.ImportLister, made *v1.Import) (*Job, error) {
	if made.State != v1.ImportComplete || len(made.Sources) == 0 || made.Sources[0].Edition == nil {
		return nil, nil
	}
	s, err := Find(ctx, node, strings.TrimPrefix(made.Sources[0].Name, assertion.MatchesOf))
	if s == nil {
		return nil, err
	}
	return s.Job, nil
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

// LastImport returns a source's part in its latest import that was not undone, or nil. If Find has no settings for such a
// source, an older version or another team has imported it, and may have left columns out on purpose.
func LastImport(ctx context.Context, node basis.ImportLister, source string) (*v1.ImportSource, error) {
	last, err := basis.LatestImport(ctx, node, client.SourceHash(table.CleanName(source)))
	if last == nil {
		return nil, err
	}
	return &last.Sources[0], nil
}

// UnknownMapping is the note on a source that has a LastImport, but no settings.
func UnknownMapping(source string) string {
	return fmt.Sprintf("the source %s was imported before, but this API key finds no mapping for it, so the proposal may have columns that were left out then",
		table.Quote(source))
}

// FindSimilar is Find for the spelling of a source that is in use, if that is another. same says that an import
// always takes that spelling, as it does for a DOI.
func FindSimilar(ctx context.Context, node *client.Client, source string) (similar *Settings, same bool, _ error) {
	source = table.CleanName(source)
	inUse := client.Names{Source: source}
	_, err := node.AdoptSpellings(ctx, client.Spelling{}, &inUse)
	if err != nil || inUse.Source == source {
		return nil, false, err
	}
	_, isDOI := spelling.DOI(source)
	similar, err = Find(ctx, node, inUse.Source)
	return similar, isDOI, err
}

package mapping

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/stemedb/stemedb/importer/table"
)

// A lookup table is held in memory.
var lookupResources = table.Resources{MaxBytes: 256 << 20, MaxRows: 1_000_000}

// LookupFile is a lookup table in a file of any format that can be imported.
type LookupFile struct {
	// Path is relative to the mapping file.
	Path string `yaml:"path"`
	// From and To are the columns of the values and of their replacements.
	From string        `yaml:"from"`
	To   string        `yaml:"to"`
	File table.Options `yaml:",inline"`
}

// ReadLookupFiles moves the entries of each LookupFile into its field, so that the mapping stands alone.
// Relative paths start from dir.
func (m *Mapping) ReadLookupFiles(ctx context.Context, dir string) error {
	for _, name := range slices.Sorted(maps.Keys(m.Fields)) {
		f := m.Fields[name]
		if f.LookupFile == nil {
			continue
		}
		path := f.LookupFile.Path
		if !filepath.IsAbs(path) {
			path = filepath.Join(dir, path)
		}
		m.LookupPaths = append(m.LookupPaths, path)
		entries, err := f.LookupFile.read(ctx, path, f.Lookup)
		if err != nil {
			return fmt.Errorf("field %s: lookup_file %s: %w", table.Name(name), f.LookupFile.Path, err)
		}
		maps.Copy(entries, f.Lookup)
		f.Lookup, f.LookupFile = entries, nil
		m.Fields[name] = f
	}
	return nil
}

// read returns the file's entries, except for those that the mapping has itself.
func (l *LookupFile) read(ctx context.Context, path string, own map[string]string) (map[string]string, error) {
	if l.Path == "" || l.From == "" || l.To == "" {
		return nil, errors.New(`give "path", and the columns "from" and "to"`)
	}
	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	file, err := table.Unpack(ctx, in, path, l.File.Member, lookupResources)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	t, err := table.Open(ctx, file, l.File, []string{l.From, l.To})
	if err != nil {
		return nil, err
	}
	from, _ := t.Index(l.From) // Open has found them
	to, _ := t.Index(l.To)
	entries := map[string]string{}
	return entries, t.Each(ctx, func(row table.Row) error {
		key, value := table.CleanName(row.Cell(from).Text), table.CleanName(row.Cell(to).Text)
		if problem := row.Problem + row.Cell(from).Problem + row.Cell(to).Problem; problem != "" {
			return fmt.Errorf("line %d: %s", row.Line, problem)
		}
		if _, decided := own[key]; decided || key == "" {
			return nil
		}
		if earlier, known := entries[key]; known && earlier != value {
			return fmt.Errorf(`line %d: %s is both %s and %s: choose one under "lookup"`,
				row.Line, table.Quote(key), table.Quote(earlier), table.Quote(value))
		}
		entries[key] = value
		return nil
	})
}

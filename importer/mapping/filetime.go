package mapping

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// FileTime is the timestamp for the claims of a file that states none. The keyring's folder keeps it for a
// content with its source and its subjects, so that a copy of the file gives the same claims.
type FileTime struct {
	// Timestamp is in RFC 3339.
	Timestamp string
	// Remembered is true if it comes from an earlier import.
	Remembered bool
	path       string
	// onDisk says that the path has it.
	onDisk bool
}

// recallTime gives the claims the time of an earlier import of the same content with the same source and subjects, if
// there was one. candidates are times that the content may have had with any source.
func (p *Plan) recallTime(ctx context.Context, keyring string, candidates []uint64) error {
	if keyring != "" {
		ofContent := filepath.Join(keyring, "import-times", p.Content) // as version 0.9 and older ones kept it
		p.FileTime.path = ofContent + "-" + p.speaker()

		own, err := readTime(p.FileTime.path)
		if err != nil {
			return err
		}
		if own != nil {
			p.useEarlierTime(*own)
			p.FileTime.onDisk = true
			return nil
		}

		shared, err := readTime(ofContent)
		if err != nil {
			return err
		}
		if shared != nil {
			candidates = append(candidates, *shared)
		}
	}

	latestFirst := slices.SortedFunc(slices.Values(candidates), func(a, b uint64) int { return cmp.Compare(b, a) })
	used, err := p.findUsedTime(ctx, latestFirst)
	if used != 0 {
		p.useEarlierTime(used)
	}
	return err
}

// renewTime gives a file that has returned to an earlier content its own time again, as a status that is open, closed
// and open needs. That is so if the source's last import had a file of this name with a later date, and the file has
// been modified since. Any other file may be an old copy. An edition needs none of this, because it is always the current one.
func (p *Plan) renewTime(ctx context.Context, modified uint64) error {
	remembered := p.mapper.timestamp
	if !p.FileTime.Remembered || modified <= remembered || p.Basis != nil || p.lookup == nil {
		return nil
	}

	sources, err := p.Mapping().firstSources(ctx, p.table, 1)
	if len(sources) == 0 {
		return err
	}
	last, err := p.lookup.LastImportOf(ctx, sources[0], filepath.Base(p.Path))
	if err != nil {
		return err
	}

	modifiedSince := modified > last.Dated && modified >= last.Stored
	if last.Dated > remembered && modifiedSince {
		p.useEarlierTime(modified)
		p.FileTime.Remembered, p.FileTime.onDisk = false, false
	}
	return nil
}

func (p *Plan) useEarlierTime(seconds uint64) {
	p.FileTime.Timestamp, p.FileTime.Remembered = formatTime(seconds), true
	p.mapper.timestamp, p.mapper.mapping.Timestamp = seconds, p.FileTime.Timestamp
}

// speaker is a digest of the parts of the mapping that say who speaks about what.
func (p *Plan) speaker() string {
	m := p.Mapping()
	source := table.CleanName(m.Source)
	if m.SourceColumn != "" {
		source = ""
	}

	parts := []any{source}
	var add func(index int)
	add = func(index int) {
		if index < table.FirstComputed {
			parts = append(parts, index)
			return
		}
		position := index - table.FirstComputed
		parts = append(parts, p.mapper.recipe.fields[position].Field)
		for _, input := range p.fields.inputs[position] {
			add(input)
		}
	}
	add(p.source.index)
	add(p.subject.index)

	text, _ := json.Marshal(parts) // texts and numbers always encode
	return fmt.Sprintf("%x", digestOf(text))
}

// readTime returns nil if there is no such file.
func readTime(path string) (*uint64, error) {
	stored, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	var moment time.Time
	if err == nil {
		moment, err = time.Parse(time.RFC3339, strings.TrimSpace(string(stored)))
	}
	if err != nil {
		return nil, fmt.Errorf("read the time of the earlier import from %s (or give --timestamp): %w", path, err)
	}
	return new(uint64(moment.Unix())), nil
}

// findUsedTime asks the cluster which of some times the sources of the first rows have used for their subjects. It returns 0 for none.
func (p *Plan) findUsedTime(ctx context.Context, times []uint64) (used uint64, _ error) {
	if len(times) == 0 || p.lookup == nil {
		return 0, nil
	}

	const mostRows = 5
	asked := 0
	err := p.table.Each(ctx, func(row table.Row) (err error) {
		hasValue := slices.ContainsFunc(p.objects, func(f field) bool { return row.Cell(f.index).Trimmed() != "" })
		if row.Problem != "" || !hasValue || p.Subject(row) == "" {
			return nil
		}

		used, err = p.lookup.UsedTime(ctx, p.Source(row), p.Subject(row), times)
		asked++
		if err == nil && (used != 0 || asked == mostRows) {
			return table.ErrStop
		}
		return err
	})
	return used, err
}

// Remember stores the time for later imports of the same content.
func (t FileTime) Remember() error {
	if t.onDisk {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(t.path), 0o700); err != nil {
		return err
	}
	return atomicfile.WriteBytes(t.path, []byte(t.Timestamp+"\n"))
}

// RememberAs stores another time for later imports of the same content, in place of any that was remembered.
// It does nothing if the mapping gave the time, or if there is no keyring.
func (t FileTime) RememberAs(seconds uint64) error {
	if t.path == "" {
		return nil
	}
	other := FileTime{Timestamp: time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339), path: t.path}
	return other.Remember()
}

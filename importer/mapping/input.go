package mapping

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
)

// Input is a file, a folder or a stream that is open for an import.
type Input struct {
	File *table.File
	// Path is absolute for a folder, so that files can be put beside it even if it was named ".".
	Path string
	// Modified is zero for a stream.
	Modified time.Time
	// EarlierTimes are those that the same content has had before, for a caller without a keyring. One of them
	// dates the claims if their source has used it for their subjects.
	EarlierTimes []uint64
	// Basis, if set, has the input read as an edition: by the descriptions of its predicates, and as the last edition was.
	Basis *basis.ClusterLookup
	// Lookup, if set, has the columns read by their descriptions although the input is no edition.
	Lookup Lookup
	opened io.Closer
}

// OpenPath opens a file or a folder. member is as in table.Options.
func OpenPath(ctx context.Context, path, member string, resources table.Resources) (*Input, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	in := &Input{Path: path, opened: f}
	switch info, statErr := f.Stat(); {
	case statErr != nil:
		err = statErr
	case info.IsDir():
		if in.Path, err = filepath.Abs(path); err == nil {
			in.File, in.Modified, err = table.OpenFolder(in.Path, member, resources)
		}
	default:
		in.Modified = info.ModTime()
		stop := context.AfterFunc(ctx, func() { _ = f.SetReadDeadline(time.Now()) }) // only a pipe has one, and needs one
		in.File, err = table.Unpack(ctx, f, path, member, resources)
		if interrupted := !stop(); interrupted && err != nil {
			err = ctx.Err()
		}
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return in, nil
}

// Close removes the temporary files of the input.
func (in *Input) Close() error {
	err := in.File.Close()
	if in.opened != nil {
		err = errors.Join(err, in.opened.Close())
	}
	return err
}

// InvalidError is a fault of a mapping, as opposed to one of the file.
type InvalidError struct{ error }

// Plan reads the whole input. Claims without a time get that of the file, as the keyring's
// folder remembers it. Without a keyring it is the time of modification.
func (in *Input) Plan(ctx context.Context, m Mapping, keyring string) (*Plan, error) {
	plan, err := in.Open(ctx, m, keyring)
	if err == nil {
		err = plan.Read(ctx)
	}
	if err != nil {
		return nil, err
	}
	return plan, nil
}

// Open is like Plan, but only finds the columns. The rows are read by Plan.Read, or when they are first needed.
func (in *Input) Open(ctx context.Context, m Mapping, keyring string) (plan *Plan, err error) {
	var fileTime FileTime
	modified, origin := in.Modified, "the file's modification time"
	if m.Timestamp == "" && m.TimestampColumn == "" {
		if modified.IsZero() || time.Until(modified) > assertion.MaxFutureSeconds*time.Second {
			modified, origin = time.Now(), "the current time"
		}
		fileTime.Timestamp = modified.UTC().Format(time.RFC3339)
		m.Timestamp = fileTime.Timestamp
	}
	mapper, err := NewMapper(m)
	if err != nil {
		return nil, InvalidError{err}
	}
	if plan, err = in.findColumns(ctx, mapper); err != nil {
		return nil, err
	}
	plan.Path, plan.FileTime, plan.Basis, plan.lookup = in.Path, fileTime, in.Basis, in.lookup()
	if plan.Content, plan.secret, err = in.File.Identify(); err != nil {
		return nil, err
	}
	if fileTime.Timestamp == "" {
		return plan, nil
	}

	if err := plan.recallTime(ctx, keyring, in.EarlierTimes); err != nil {
		return nil, err
	}
	if modified.Equal(in.Modified) {
		if err := plan.renewTime(ctx, uint64(modified.Unix())); err != nil {
			return nil, err
		}
	}
	if plan.FileTime.Remembered {
		origin = "remembered from the first import of this content"
	}
	plan.Understood = append(plan.Understood, "that is "+origin+"; --timestamp sets another")
	return plan, nil
}

// lookup returns nil if there is no cluster to ask.
func (in *Input) lookup() Lookup {
	if in.Basis != nil {
		return in.Basis
	}
	return in.Lookup
}

// findColumns is openPlan, but takes the fields for empty that only the source's earlier records had.
func (in *Input) findColumns(ctx context.Context, mapper *Mapper) (*Plan, error) {
	plan, err := openPlan(ctx, in.File, mapper)
	if !errors.Is(err, table.ErrNoColumn) || in.lookup() == nil {
		return plan, err
	}

	m := &mapper.mapping
	empty, lookupErr := m.findEmptyFields(ctx, in.File, in.lookup())
	if len(empty) == 0 {
		return nil, cmp.Or(lookupErr, err)
	}
	m.File.Empty = slices.Concat(m.File.Empty, empty)
	return openPlan(ctx, in.File, mapper)
}

// RememberTime keeps the time that Input.Plan chose, if it did. Call it before the claims are
// stored. A failure is only a warning, because a read-only keyring can still sign.
func (p *Plan) RememberTime() {
	if p.FileTime.Timestamp == "" {
		return
	}
	if err := p.FileTime.Remember(); err != nil {
		problem := fmt.Sprintf("cannot be remembered, so a copy of the file needs --timestamp: %v", err)
		p.Understood = append(p.Understood, "it "+problem)
		p.Warnings = append(p.Warnings, "the time of the claims "+problem)
	}
}

// GivenMapping is the plan's mapping without the time that Input.Plan chose.
func (p *Plan) GivenMapping() Mapping {
	m := p.mapper.mapping
	if p.FileTime.Timestamp != "" {
		m.Timestamp = ""
	}
	return m
}

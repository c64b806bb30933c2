package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"
)

// extraName marks a full backup as extra by being there.
const extraName = ".extra"

const extraText = "The schedule took this backup after an erasure, or in place of a log backup.\n"

// MarkExtra returns a store that marks each full backup created through it as extra; see Found.Extra.
func MarkExtra(store Store) Store { return extraStore{store} }

type extraStore struct{ Store }

// Create implements Store.
func (s extraStore) Create(ctx context.Context, at time.Time) (Destination, error) {
	destination, err := s.Store.Create(ctx, at)
	if err != nil {
		return nil, err
	}
	return extraDestination{destination}, nil
}

type extraDestination struct{ Destination }

// Put implements Sink. The mark comes before the manifest, so the backup never counts without it.
func (d extraDestination) Put(ctx context.Context, name string, content []byte) error {
	if err := d.Destination.Put(ctx, name, content); err != nil {
		return err
	}
	if name != segmentName(Full, 0) {
		return nil
	}
	return d.Destination.Put(ctx, extraName, []byte(extraText))
}

func isExtra(backup fs.FS) (bool, error) {
	mark, err := backup.Open(extraName)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("look for %s: %w", extraName, err)
	}
	return true, mark.Close()
}

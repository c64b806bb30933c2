package backup

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// SeveralError means that a store was named in place of a backup, and that it holds more than one to choose from.
type SeveralError struct {
	Location string
	// Backups are all that it holds, newest first.
	Backups []Found
}

func (e *SeveralError) Error() string {
	lines := []string{fmt.Sprintf("%s holds %d backups, so name one of them (newest first):", e.Location, len(e.Backups))}
	for _, f := range e.Backups {
		if f.Metadata == nil {
			lines = append(lines, fmt.Sprintf("  %s (unusable: %v)", f.Path, f.Err))
		} else {
			lines = append(lines, fmt.Sprintf("  %s (%s)", f.Path, f.Metadata.Kind))
		}
	}
	return strings.Join(lines, "\n")
}

// Newest returns the path of the newest backup whose manifest can be read, or else of the newest of all.
func (e *SeveralError) Newest() string {
	usable := slices.IndexFunc(e.Backups, func(f Found) bool { return f.Metadata != nil })
	return e.Backups[max(usable, 0)].Path
}

// Choose returns the path of the backup that a location means. If the location is a store with one backup, or
// with one full backup and the log backups that continue it, that is the last of them. Any other location is
// returned as it is, so that Plan says what is wrong with it.
//
// Errors: *SeveralError.
func Choose(ctx context.Context, location string, keys Keys) (string, error) {
	if namePattern.MatchString(filepath.Base(location)) || hasManifest(ctx, location, keys) {
		return location, nil
	}
	store, err := OpenStore(location, keys)
	if err != nil {
		return "", err
	}
	all, err := List(ctx, store)
	switch {
	case err != nil:
		return "", err
	case len(all) == 0:
		return location, nil
	case len(all) == 1, all[0].Metadata != nil && len(chain(all, all[0].Metadata.ClusterID)) == len(all):
		return all[len(all)-1].Path, nil
	}
	slices.SortFunc(all, func(a, b Found) int { return strings.Compare(b.Name, a.Name) })
	return "", &SeveralError{Location: location, Backups: all}
}

// hasManifest reports whether a location may be a backup itself, even one that cannot be read.
func hasManifest(ctx context.Context, location string, keys Keys) bool {
	store, name, err := Locate(location, keys)
	return err == nil && !errors.Is(Find(ctx, store, name).Err, ErrNotBackup)
}

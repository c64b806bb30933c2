package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/node/backup"
)

// In JSON, each backup has its erasure records, unless they are encrypted. They can take hundreds of megabytes, so
// those of one backup are printed before the next ones are read.

func readableErasures(f backup.Found) ([][]byte, error) {
	records, err := f.Erasures()
	if errors.Is(err, backup.ErrEncrypted) || errors.Is(err, backup.ErrWrongKey) {
		return nil, nil
	}
	return records, err
}

// withErasures returns a copy that has the erasure records of f, or says why it does not.
func (l listed) withErasures(f backup.Found) listed {
	if l.Metadata == nil {
		return l
	}

	m := *l.Metadata
	f.Metadata = &m
	records, err := readableErasures(f)
	if err != nil {
		l.Error = cmp.Or(l.Error, err.Error())
		return l
	}

	m.Erasures = records
	l.Metadata = &m
	return l
}

// showBackupsAsJSON prints a list that has one entry for each of the found backups.
func showBackupsAsJSON(a *shell.App, cmd *cobra.Command, all []listed, found []backup.Found) error {
	return a.ShowJSONList(cmd, len(all), func(i int) (any, error) { return all[i].withErasures(found[i]), nil })
}

// addErasures reads the erasure records of a new backup into its manifest.
func addErasures(ctx context.Context, done backup.Taken) error {
	store, name, err := backup.Locate(done.Path, backup.Keys{})
	if err != nil {
		return err
	}

	f := backup.Find(ctx, store, name)
	f.Metadata = done.Metadata
	done.Metadata.Erasures, err = readableErasures(f)
	if err != nil {
		return fmt.Errorf("%s was stored, but its erasures cannot be read back: %w", done.Path, err)
	}
	return nil
}

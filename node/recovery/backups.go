package recovery

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/node/backup"
)

// backups are what a restore reads in a store.
type backups struct {
	// plan is applied in order, and every byte of it was checked. chosen is the name that the request has given.
	plan   []backup.Found
	chosen string
	// beside are all backups of the store, as far as listErr has let them be listed.
	beside  []backup.Found
	listErr error
}

func (b *backups) last() backup.Found { return b.plan[len(b.plan)-1] }

func (b *backups) clusterID() string { return b.last().Metadata.ClusterID }

// folder is the path of the store.
func (b *backups) folder() string { return strings.TrimSuffix(b.last().Path, b.last().Name) }

// findBackups chooses the backups of a request, says which they are, and checks them.
func (r *RestoreRequest) findBackups(ctx context.Context) (*backups, error) {
	if r.Path == "" {
		return nil, errors.New("the path of the backup is empty: give one that `stemectl backup list` shows")
	}

	path, err := backup.Choose(ctx, r.Path, r.Keys)
	if err != nil {
		return nil, err
	}
	if path != r.Path {
		r.Progress("Using the backup " + path + ".")
	}

	store, name, err := backup.Locate(path, r.Keys)
	if err != nil {
		return nil, err
	}
	b := &backups{chosen: name}
	b.plan, err = r.plan(ctx, store, name)
	if err != nil {
		return nil, err
	}

	for _, f := range b.plan {
		r.Progress("checking " + f.Path)
		if _, err := backup.Verify(f.FS()); err != nil {
			return nil, fmt.Errorf("%s: %w", f.Path, err)
		}
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
	}

	b.beside, b.listErr = backup.List(ctx, store)
	return b, context.Cause(ctx)
}

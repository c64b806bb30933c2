package imports

import (
	"context"
	"fmt"
	"io"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/basis"
)

// plainLookup is the mapping.Lookup of an import that is no edition. It connects only when it is asked,
// and a dry run goes on without a database.
type plainLookup struct {
	app     *shell.App
	cluster basis.ClusterLookup
	dryRun  bool
	notes   io.Writer
	// absent says that a dry run has found no database.
	absent bool
}

func (l *plainLookup) Description(ctx context.Context, predicate string) (*assertion.Schema, error) {
	return askCluster(ctx, l, func(ctx context.Context) (*assertion.Schema, error) { return l.cluster.Description(ctx, predicate) })
}

func (l *plainLookup) UsedTime(ctx context.Context, source, subject string, times []uint64) (uint64, error) {
	return askCluster(ctx, l, func(ctx context.Context) (uint64, error) { return l.cluster.UsedTime(ctx, source, subject, times) })
}

func (l *plainLookup) LastLayout(ctx context.Context, source string) (basis.Layout, error) {
	return askCluster(ctx, l, func(ctx context.Context) (basis.Layout, error) { return l.cluster.LastLayout(ctx, source) })
}

func (l *plainLookup) HasSubject(ctx context.Context, source, subject string) (bool, error) {
	return askCluster(ctx, l, func(ctx context.Context) (bool, error) { return l.cluster.HasSubject(ctx, source, subject) })
}

func (l *plainLookup) LastImportOf(ctx context.Context, source, file string) (basis.ImportTimes, error) {
	return askCluster(ctx, l, func(ctx context.Context) (basis.ImportTimes, error) { return l.cluster.LastImportOf(ctx, source, file) })
}

// askCluster returns the answer to a question, or the zero value if there is no database to ask.
func askCluster[T any](ctx context.Context, l *plainLookup, question func(context.Context) (T, error)) (answer T, err error) {
	if l.absent || !l.app.HasDatabase() {
		return answer, nil
	}
	if l.cluster.Node == nil {
		l.cluster.Node, err = l.app.Client()
	}
	if l.dryRun {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, lookupTime)
		defer cancel()
	}
	if err == nil {
		answer, err = question(ctx)
	}
	if err == nil || !l.dryRun {
		return answer, err
	}
	l.absent = true
	fmt.Fprintln(l.notes, "note: the descriptions of the predicates cannot be read, so the cells are not checked, and are shown as they are written")
	return answer, nil
}

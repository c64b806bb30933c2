package imports

import (
	"context"
	"fmt"
	"io"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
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

func (l *plainLookup) Description(ctx context.Context, predicate string) (d *assertion.Schema, _ error) {
	err := l.ask(ctx, func(ctx context.Context) (err error) {
		d, err = l.cluster.Description(ctx, predicate)
		return err
	})
	return d, err
}

func (l *plainLookup) DateOrders(ctx context.Context, source string) (orders map[string]table.DateFormat, _ error) {
	err := l.ask(ctx, func(ctx context.Context) (err error) {
		orders, err = l.cluster.DateOrders(ctx, source)
		return err
	})
	return orders, err
}

func (l *plainLookup) UsedTime(ctx context.Context, source, subject string, times []uint64) (used uint64, _ error) {
	err := l.ask(ctx, func(ctx context.Context) (err error) {
		used, err = l.cluster.UsedTime(ctx, source, subject, times)
		return err
	})
	return used, err
}

func (l *plainLookup) LastLayout(ctx context.Context, source string) (last basis.Layout, _ error) {
	err := l.ask(ctx, func(ctx context.Context) (err error) {
		last, err = l.cluster.LastLayout(ctx, source)
		return err
	})
	return last, err
}

func (l *plainLookup) HasSubject(ctx context.Context, source, subject string) (has bool, _ error) {
	err := l.ask(ctx, func(ctx context.Context) (err error) {
		has, err = l.cluster.HasSubject(ctx, source, subject)
		return err
	})
	return has, err
}

func (l *plainLookup) LastImportOf(ctx context.Context, source, file string) (times basis.ImportTimes, _ error) {
	err := l.ask(ctx, func(ctx context.Context) (err error) {
		times, err = l.cluster.LastImportOf(ctx, source, file)
		return err
	})
	return times, err
}

func (l *plainLookup) ask(ctx context.Context, question func(context.Context) error) (err error) {
	if l.absent || !l.app.HasDatabase() {
		return nil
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
		err = question(ctx)
	}
	if err == nil || !l.dryRun {
		return err
	}
	l.absent = true
	fmt.Fprintln(l.notes, "note: the descriptions of the predicates cannot be read, so the cells are not checked, and are shown as they are written")
	return nil
}

package changes

import (
	"context"
	"errors"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

// withImport calls use with Readers of the states just before and just after the import of a request.
// Both read at the same time, so that no answer changes with age.
func (d *DiffRequest) withImport(ctx context.Context, e *query.Engine, o query.Options, use func(before, after query.Reader) error) error {
	return e.With(ctx, o, func(r query.Reader) error {
		has, err := r.Inside.HasImport(*d.Import)
		if has && err == nil {
			d.span, err = r.Whole.SpanOf(*d.Import)
		}
		if err != nil {
			return err
		}
		if d.span == nil {
			return &fault.Error{Code: v1.CodeNotFound, Field: "import", Detail: "there is no import with this id", Fix: "list the imports with GET /v1/imports"}
		}
		d.From, d.To = d.span.First.At-min(d.span.First.At, 1), d.span.Last.At
		r.At, r.KnownAt = d.To, &d.To
		err = use(r.On(d.span.Before.(query.View)), r.On(d.span.After.(query.View)))
		return errors.Join(err, d.span.Before.Close(), d.span.After.Close())
	})
}

package ingest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/schemachange"
)

// errSchemasChanged says that the log has refused a schema, because one that it was made from has changed.
var errSchemasChanged = errors.New("a schema has changed since it was read")

// ChangePredicate changes some fields of a schema and keeps the others, by the rules of descriptions.Apply. The log gets
// the whole new schema. Its results are like those of Put.
func (w *Writer) ChangePredicate(ctx context.Context, req Request, name string, fields descriptions.Fields) (*v1.AssertResponse, error) {
	return w.begin(ctx, req).storeSchema(func(r query.Reader) (*assertion.Schema, error) {
		p, err := descriptions.Apply(name, fields, r.Descriptions)
		if err != nil {
			return nil, err
		}
		return p, descriptions.Check(p)
	})
}

// describe stores a whole schema. One that is verbatim or staged is stored as it is, and its sender asks for the check.
// The node cannot tell which claims it is meant to give another reading: those that a mirror has copied, those from before
// an undone load, or those of a job's sources. Nor can it judge one schema of several, which may pass an alias along.
func (w *write) describe(asked *assertion.Schema) (*v1.AssertResponse, error) {
	if w.Verbatim || w.Staged {
		return w.put(asked)
	}
	return w.storeSchema(func(query.Reader) (*assertion.Schema, error) { return asked, nil })
}

// storeSchema stores the schema that build makes from the current state. If another node changes that state in
// between, the log refuses it, and it is made again. That ends with the request's time limit at the latest.
func (w *write) storeSchema(build func(query.Reader) (*assertion.Schema, error)) (*v1.AssertResponse, error) {
	ctx := w.waitContext()
	select {
	case w.schemaLock <- struct{}{}:
		defer func() { <-w.schemaLock }()
	case <-ctx.Done():
		return nil, busyWithSchemas(ctx)
	}

	for pause := time.Millisecond; ; pause = min(2*pause, time.Second) {
		prepared, err := w.prepareSchema(build)
		if err != nil {
			return nil, err
		}

		answer, err := w.put(prepared.Description)
		if err == nil {
			answer.Warnings = append(prepared.Warnings, answer.Warnings...)
		}
		if !errors.Is(err, errSchemasChanged) {
			return answer, err
		}

		select {
		case <-time.After(pause): // the other schema may belong to a load that is still being published
		case <-ctx.Done():
			return nil, busyWithSchemas(ctx)
		}
	}
}

func busyWithSchemas(ctx context.Context) error {
	return fmt.Errorf("%w: another change of a schema is under way (%w)", cluster.ErrOverloaded, ctx.Err())
}

// prepareSchema builds and checks a schema, and adds the standing rules of a name that it takes over. They are copied
// here and not by the log, so that schemas which are stored already, or are restored, keep their meaning.
func (w *write) prepareSchema(build func(query.Reader) (*assertion.Schema, error)) (prepared *descriptions.Write, _ error) {
	err := w.config.Engine.With(w.waitContext(), query.Options{At: w.config.Now()}, func(r query.Reader) error {
		p, err := build(r)
		if err != nil {
			return err
		}
		if err := w.mayStore(p); err != nil {
			return err
		}
		if err := w.checkFields(r, p); err != nil {
			return err
		}

		if !w.Staged {
			last, err := r.View.LastDescribed(p.Names())
			if err != nil {
				return err
			}
			w.describedBefore = last + 1
		}
		if _, err := schemachange.Check(r, v1.SchemaCheckRequest{Schemas: []*assertion.Schema{p}}); err != nil {
			return err
		}

		if w.NoHints { // its sender could not be told of a copy
			prepared = &descriptions.Write{Description: p}
			return nil
		}
		prepared, err = descriptions.Prepare(p, r.Descriptions)
		return err
	})
	return prepared, err
}

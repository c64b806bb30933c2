package client

import (
	"context"
	"iter"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// memberKey is a header that names the import of a write. Its value in a context is the id.
type memberKey string

// Stage returns a context in which claims, steps of imports, aliases and descriptions are staged under
// an id, which assertion.NewStageID makes. None of them counts until Publish stores them all together.
// The result of each write says what publishing would make of it. The cluster's format must be raised.
func Stage(ctx context.Context, id assertion.Hash) context.Context {
	return context.WithValue(ctx, memberKey(v1.HeaderStage), id.String())
}

// ForImport returns a context in which the cluster notes that new claims belong to an import, so that
// ImportRecords lists them even if no step does. They count at once, unless the context is a Stage's too.
// As cells of a table, they are refused where another signing key keeps the value. The cluster's format must be raised.
func ForImport(ctx context.Context, id assertion.Hash) context.Context {
	return context.WithValue(ctx, memberKey(v1.HeaderImport), id.String())
}

func passMember(req *http.Request) {
	for _, header := range []string{v1.HeaderStage, v1.HeaderImport} {
		if id, ok := req.Context().Value(memberKey(header)).(string); ok && req.Method != http.MethodGet {
			req.Header.Set(header, id)
		}
	}
}

// DecideStage adds bases to a stage, publishes it or discards it, and says what has become of it so far.
func (c *Client) DecideStage(ctx context.Context, id assertion.Hash, what v1.StageRequest) (*v1.StageResponse, error) {
	return sendJSON[v1.StageResponse](ctx, c, http.MethodPost, "/v1/imports/"+id.String(), what)
}

// Publish has the cluster store the records of a stage, and waits until it has finished or has refused.
// bases are the editions that must still be the current ones. progress, if not nil, hears how far it has come.
func (c *Client) Publish(ctx context.Context, id, job assertion.Hash, bases []assertion.Basis, progress func(*v1.StageResponse)) (*v1.StageResponse, error) {
	for what := (v1.StageRequest{Action: v1.StagePublish, Job: job, Bases: bases}); ; what.Bases = nil {
		got, err := c.DecideStage(ctx, id, what)
		if err != nil || got.State != v1.ImportPublishing {
			return got, err
		}
		if progress != nil {
			progress(got)
		}
	}
}

// ImportRecords yields what an import has stored that its steps may not name. Given the id of a job, it
// yields the aliases, descriptions and sources that the job owns. An error ends it.
func (c *Client) ImportRecords(ctx context.Context, id assertion.Hash) iter.Seq2[*v1.ImportRecord, error] {
	return func(yield func(*v1.ImportRecord, error) bool) {
		for cursor, more := "", true; more; more = cursor != "" {
			page, err := get[v1.ImportRecordsResponse](ctx, c, "/v1/imports/"+id.String()+"/records", pageValues(cursor, v1.MaxLimit))
			if err != nil {
				yield(nil, err)
				return
			}
			for i := range page.Records {
				if !yield(&page.Records[i], nil) {
					return
				}
			}
			cursor = page.NextCursor
		}
	}
}

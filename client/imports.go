package client

import (
	"context"
	"iter"
	"net/http"
	"net/url"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Imports returns a page of the imports, newest first. With a source, it returns only what they
// did to that source. A limit of 0 is the node's default.
func (c *Client) Imports(ctx context.Context, source *assertion.Hash, cursor string, limit int) (*v1.ImportsResponse, error) {
	query := pageValues(cursor, limit)
	if source != nil {
		query.Set("source_hash", source.String())
	}
	return get[v1.ImportsResponse](ctx, c, "/v1/imports", query)
}

// SourceUnchanged reports whether the claims of a source are as they were at a log index, apart from what
// the import of its latest edition did. It reports false if the node cannot tell.
func (c *Client) SourceUnchanged(ctx context.Context, source assertion.Hash, since uint64) (bool, error) {
	query := url.Values{"source_hash": {source.String()}, "unchanged_since": {strconv.FormatUint(since, 10)}}
	got, err := get[v1.ImportsResponse](ctx, c, "/v1/imports", query)
	return err == nil && got.Unchanged, err
}

// ImportSteps yields the signed steps of an import in the order of the log. An error ends it.
func (c *Client) ImportSteps(ctx context.Context, id assertion.Hash) iter.Seq2[*v1.ImportStep, error] {
	return c.ImportStepsOn(ctx, id, nil)
}

// ImportStepsOn is ImportSteps for one source, or for all if it is nil.
func (c *Client) ImportStepsOn(ctx context.Context, id assertion.Hash, source *assertion.Hash) iter.Seq2[*v1.ImportStep, error] {
	return func(yield func(*v1.ImportStep, error) bool) {
		for cursor, more := "", true; more; more = cursor != "" {
			query := pageValues(cursor, v1.MaxLimit)
			if source != nil {
				query.Set("source_hash", source.String())
			}
			page, err := get[v1.ImportResponse](ctx, c, "/v1/imports/"+id.String(), query)
			if err != nil {
				yield(nil, err)
				return
			}
			for i := range page.Steps {
				if !yield(&page.Steps[i], nil) {
					return
				}
			}
			cursor = page.NextCursor
		}
	}
}

// RecordImport stores signed steps of imports, in their order. asAdmin lets
// them take over the source of another signing key, or undo its import.
func (c *Client) RecordImport(ctx context.Context, steps []assertion.ImportStep, asAdmin bool) (*v1.ImportStepsResponse, error) {
	return sendJSON[v1.ImportStepsResponse](ctx, c, http.MethodPost, "/v1/imports", v1.ImportStepsRequest{Steps: steps, AsAdmin: asAdmin})
}

// RecordExport records that an export has been imported. For one without a log index, it returns the earlier ones instead.
func (c *Client) RecordExport(ctx context.Context, file v1.ImportedExport) (*v1.ImportStepsResponse, error) {
	return sendJSON[v1.ImportStepsResponse](ctx, c, http.MethodPost, "/v1/imports", v1.ImportStepsRequest{Export: &file})
}

func pageValues(cursor string, limit int) url.Values {
	query := url.Values{}
	if cursor != "" {
		query.Set("cursor", cursor)
	}
	if limit > 0 {
		query.Set("limit", strconv.Itoa(limit))
	}
	return query
}

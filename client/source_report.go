package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/stemedb/stemedb/api/v1"
)

// SourceReport says what each source covers and how it has done, the most reliable first. Subject
// (a prefix), Predicate, Source, Limit and Cursor narrow it, and Sort is one of v1.SourceOrders. It
// reads every question, so it takes about as long as a Table.
func (c *Client) SourceReport(ctx context.Context, q Query) (*v1.SourceReport, error) {
	return c.sourceReport(ctx, c.sourceReportValues(q))
}

// SourceReportWithin is SourceReport for a reader that waits only so long for a current report. The
// report says whether it is outdated or still being counted.
func (c *Client) SourceReportWithin(ctx context.Context, q Query, wait time.Duration) (*v1.SourceReport, error) {
	return c.sourceReport(ctx, withWait(c.sourceReportValues(q), wait))
}

func (c *Client) sourceReportValues(q Query) url.Values {
	v := c.values(q)
	if q.Sort != "" {
		v.Set("sort", q.Sort)
	}
	return v
}

func (c *Client) sourceReport(ctx context.Context, query url.Values) (*v1.SourceReport, error) {
	var report *v1.SourceReport
	read := func(answer opened) (err error) {
		report, err = readSourceReport(answer)
		return err
	}

	if err := c.do(ctx, call{method: http.MethodGet, path: "/v1/source-report", query: query}, answerReader(read)); err != nil {
		return nil, err
	}
	return report, nil
}

func readSourceReport(answer opened) (*v1.SourceReport, error) {
	for lines := json.NewDecoder(answer.Body); ; {
		var line v1.SourceReportLine
		switch err := lines.Decode(&line); {
		case err != nil:
			return nil, fmt.Errorf("the report of %s %w", answer.endpoint, unreadable(err))
		case line.Error != "":
			return nil, fmt.Errorf("the report of %s failed: %s", answer.endpoint, line.Error)
		case line.Report != nil:
			return line.Report, nil
		}
	}
}

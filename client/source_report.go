package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
)

// SourceReport says what each source covers and how it has done, the most reliable first. Subject
// (a prefix), Predicate, Source and Limit narrow it. It reads every question, so it takes about as
// long as a Table.
func (c *Client) SourceReport(ctx context.Context, q Query) (*v1.SourceReport, error) {
	var answer opened
	if err := c.do(ctx, call{method: http.MethodGet, path: "/v1/source-report", query: c.values(q)}, &answer); err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	for lines := json.NewDecoder(answer.Body); ; {
		var line v1.SourceReportLine
		switch err := lines.Decode(&line); {
		case err != nil:
			return nil, fmt.Errorf("the report of %s broke off (%w); ask again", answer.endpoint, err)
		case line.Error != "":
			return nil, fmt.Errorf("the report of %s failed: %s", answer.endpoint, line.Error)
		case line.Report != nil:
			return line.Report, nil
		}
	}
}

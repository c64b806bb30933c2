package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/gaps"
)

func TestRowsAndFilesWarnOfTheMarksThatTheyDrop(t *testing.T) {
	const answer = `{"subject":"s","predicate":"p","truncated":true}`
	responses := map[string]string{
		"/v1/query":      `{"assertions":[],"thinned":[{}]}`,
		"/v1/find":       `{"matches":[{"subject":"s","answers":[` + answer + `]}]}`,
		"/v1/conflicts":  `{"questions":[{"answer":` + answer + `}]}`,
		"/v1/diff":       `{"questions":[{"after":{"answer":` + answer + `},"cell":{},"changed":false}]}`,
		"/v1/subjects/s": `{"totals":{"answers":1},"answers":[{"truncated":true,"history_expired":{}}]}`,
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, known := responses[r.URL.Path]; known {
			fmt.Fprint(w, body)
		} else {
			fmt.Fprint(w, `{"truncated":true}`)
		}
	}))
	defer node.Close()

	for line, want := range map[string]gaps.Gap{
		"export - --format csv":            gaps.Thinned,
		"find p":                           gaps.Truncated,
		"find p -o csv":                    gaps.Truncated,
		"query --json":                     "",
		"disputes --format csv":            gaps.Truncated,
		"diff --from 2020 -o csv":          gaps.Truncated,
		"describe s":                       gaps.Expired,
		"trace " + strings.Repeat("a", 64): gaps.Truncated,
	} {
		root, a := newRoot()
		var stdout, stderr strings.Builder
		root.SetOut(&stdout)
		root.SetErr(&stderr)
		if err := grammarFor(false).Run(t.Context(), root, append(strings.Fields(line), "--url", node.URL)); err != nil {
			t.Errorf("%s: %v", line, err)
		}
		if err := a.Close(); err != nil {
			t.Error(err)
		}

		const warning = "warning: this result is incomplete: "
		warned := strings.Count(stderr.String(), warning+string(want))
		if warned != min(len(want), 1) || strings.Contains(stdout.String(), warning) {
			t.Errorf("%s prints %q, and on standard error %q", line, &stdout, &stderr)
		}
	}
}

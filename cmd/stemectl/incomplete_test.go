package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/text/incomplete"
)

func TestRowsAndFilesFailOrWarnIfTheyDropMarks(t *testing.T) {
	const answer = `{"subject":"s","predicate":"p","truncated":true}`
	responses := map[string]string{
		"/v1/table":      `{"header":{"columns":[]}}{"end":{"notes":["1 cell rests on only the newest 9 claims"]}}`,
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

	run := func(line string) (stdout, stderr *strings.Builder, _ error) {
		root, a := newRoot()
		stdout, stderr = new(strings.Builder), new(strings.Builder)
		root.SetOut(stdout)
		root.SetErr(stderr)
		err := grammarFor(false).Run(t.Context(), root, append(strings.Fields(line), "--url", node.URL))
		return stdout, stderr, errors.Join(err, a.Close())
	}

	for _, line := range []string{"table", "export - --answers", "find p -o csv", "disputes --format csv", "diff --from 2020 -o csv", "describe s -o csv"} {
		if _, _, err := run(line); err == nil || !strings.Contains(err.Error(), "strict=false") {
			t.Errorf("%s ends with %v", line, err)
		}
	}

	for line, want := range map[string]incomplete.Reason{
		"table --strict=false":                   "",
		"export - --format csv":                  incomplete.Thinned,
		"find p":                                 incomplete.Truncated,
		"find p -o csv --strict=false":           incomplete.Truncated,
		"query --json":                           "",
		"disputes --format csv --strict=false":   incomplete.Truncated,
		"diff --from 2020 -o csv --strict=false": incomplete.Truncated,
		"describe s":                             incomplete.Expired,
		"trace " + strings.Repeat("a", 64):       incomplete.Truncated,
	} {
		stdout, stderr, err := run(line)
		if err != nil {
			t.Errorf("%s: %v", line, err)
		}

		const warning = "warning: this result is incomplete: "
		warned := strings.Count(stderr.String(), warning+string(want))
		if warned != min(len(want), 1) || strings.Contains(stdout.String(), warning) {
			t.Errorf("%s prints %q, and on standard error %q", line, stdout, stderr)
		}
	}
}

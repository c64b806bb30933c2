package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
)

func TestCommandsOnAnOlderNode(t *testing.T) {
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/table" {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprint(w, `{"status":404,"code":"not_found"}`)
			return
		}
		if r.URL.Path == "/v1/export" && !r.URL.Query().Has("signed") {
			if empty, err := export.NewWriter(w, export.Header{ClusterID: "old"}); err == nil {
				_, _ = empty.Close()
			}
			return
		}
		if r.URL.Query().Has("sort") || r.URL.Query().Has("signed") {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"status":400,"code":"unknown_parameter","field":"sort"}`)
			return
		}
		fmt.Fprint(w, `{"subjects":[{"subject":"Scarf"}],
			"questions":[{"subject":"Scarf","predicate":"fibre","status":"Contested","leading":{"type":"Text","value":"wool"}}]}`)
	}))
	defer old.Close()
	run := func(line string) (string, error) {
		var out strings.Builder
		root := rootCommand()
		root.SetOut(&out)
		root.SilenceUsage, root.SilenceErrors = true, true
		err := grammar.Run(t.Context(), root, strings.Fields(line+" --url "+old.URL))
		return out.String(), err
	}
	if out, err := run("conflicts"); err != nil || !strings.Contains(out, "wool") || strings.Contains(out, "0 found") || strings.Contains(out, "%") {
		t.Errorf("conflicts: %q, %v", out, err)
	}
	if out, err := run("conflicts --sort dissent"); err == nil {
		t.Errorf("an order that was asked for is ignored: %q", out)
	}
	if out, err := run("export --answers --format csv"); !errors.Is(err, read.ErrNoTables) || out != "" {
		t.Errorf("export: %q, %v", out, err)
	}
	file := filepath.Join(t.TempDir(), "all.ndjson")
	if err := os.WriteFile(file+".sig", []byte("of an earlier export"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range []string{"export ", "verify "} {
		if out, err := run(command + file); err != nil || !strings.Contains(out, "not signed") {
			t.Errorf("%s: %q, %v", command, out, err)
		}
	}
}

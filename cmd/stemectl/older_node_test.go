package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestCommandsNameTheVersionOfAnOlderNode(t *testing.T) {
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/cluster" {
			fmt.Fprint(w, `{"members":[{"node":"db1","version":"0.3.0"}]}`)
			return
		}
		w.Header().Set(v1.HeaderNode, "db1")
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"status":404,"code":"route_not_found"}`)
	}))
	defer old.Close()
	for _, line := range []string{"conflicts", "ask Scarf fibre", "export --answers --format csv", "source list"} {
		var out strings.Builder
		root := rootCommand()
		root.SetOut(&out)
		root.SilenceUsage, root.SilenceErrors = true, true
		err := grammar.Run(t.Context(), root, strings.Fields(line+" --url "+old.URL))
		if !errors.Is(err, client.ErrNodeTooOld) || !strings.Contains(err.Error(), "version 0.3.0; upgrade it") || out.Len() > 0 {
			t.Errorf("%s: %q, %v", line, &out, err)
		}
	}
}

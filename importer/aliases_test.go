package importer_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
)

func TestAliasesGoInBatches(t *testing.T) {
	for name, c := range map[string]struct {
		aliases int
		// noBatches is a node that refuses a batch as a whole. Any other refuses the alias with the name refused.
		noBatches        bool
		refused, wantErr string
		requests         string
	}{
		"none":            {requests: "[]"},
		"a full batch":    {aliases: 1000, requests: "[1000]"},
		"one more":        {aliases: 1001, requests: "[1000 1]"},
		"a refused batch": {aliases: 2, noBatches: true, requests: "[2 n0 n1]"},
		"one is refused":  {aliases: 1001, refused: "n7", requests: "[1000 n7]", wantErr: `alias "n7" of "main"`},
	} {
		var requests []any
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasSuffix(r.URL.Path, "/batch") {
				var one assertion.Alias
				json.NewDecoder(r.Body).Decode(&one)
				requests = append(requests, one.Name)
				if one.Name == c.refused {
					w.WriteHeader(http.StatusForbidden)
				}
				fmt.Fprint(w, "{}")
				return
			}
			var batch []assertion.Alias
			json.NewDecoder(r.Body).Decode(&batch)
			requests = append(requests, len(batch))
			if c.noBatches {
				w.WriteHeader(http.StatusBadRequest)
			}
			var answer v1.BatchResponse
			for _, a := range batch {
				answer.Results = append(answer.Results, v1.BatchResult{Status: map[bool]v1.Status{true: v1.StatusRefused, false: v1.StatusCreated}[a.Name == c.refused]})
			}
			json.NewEncoder(w).Encode(answer)
		}))
		node, _ := client.New([]string{server.URL})
		aliases := make([]assertion.Alias, c.aliases)
		for i := range aliases {
			aliases[i] = assertion.Alias{Name: fmt.Sprint("n", i), Canonical: "main"}
		}
		err := importer.StoreAliases(t.Context(), node, aliases)
		server.Close()
		if fmt.Sprint(requests) != c.requests || (err != nil) != (c.wantErr != "") || !strings.Contains(fmt.Sprint(err), c.wantErr) {
			t.Errorf("%s: the requests are %v, and the error is %v", name, requests, err)
		}
	}
}

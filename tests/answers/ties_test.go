package answers

import (
	"fmt"
	"html"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The cells of the tied rows show open.
func TestEveryWayOfFilteringNotesTheOtherValuesOfATie(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	h := &history{node: startNode(t)}
	for source, disagrees := range map[string]bool{"nessus": false, "trivy": true} {
		var rows []client.Row
		for i := range 10 {
			row := client.Row{Subject: fmt.Sprint("web/", i), Predicate: "status", Value: "open"}
			if disagrees && i >= 6 {
				row.Value = "patched"
			}
			rows = append(rows, row)
		}

		writer, err := h.api.Writer(source, assertion.Observational, claimtest.Key(source))
		h.must(nil, err)
		h.must(writer.SetMany(t.Context(), rows))
	}

	printed := func(arguments ...string) string {
		output, err := h.stemectl(t.Context(), arguments...).CombinedOutput()
		h.must(nil, err)
		return string(output)
	}
	file := filepath.Join(t.TempDir(), "open.txt")
	toFile := printed("answer", "find", "status=[patched, gone]", "-o", file)
	written, err := os.ReadFile(file)
	h.must(nil, err)

	firstPage := url.Values{"where": {"status=[patched, gone]"}, "limit": {"2"}}
	console := h.get("/console/table", url.Values{"column": {"status"}, "op": {"in"}, "value": {"patched, gone"}})
	for way, output := range map[string]string{
		"/v1/find":             string(h.get("/v1/find", firstPage)),
		"/v1/table":            string(h.get("/v1/table", firstPage)),
		"stemectl find":        printed("answer", "find", "status=[patched, gone]", "--limit", "2"),
		"stemectl find -o":     toFile + string(written),
		"stemectl table":       printed("table", "--where", "status=[patched, gone]", "--limit", "2"),
		"MCP":                  h.mcp.Call(`find {"where": ["status=[patched, gone]"], "limit": 2}`),
		"the console's tables": strings.Join(strings.Fields(html.UnescapeString(string(console))), " "),
	} {
		h.prints(way, output, "and 1 more, but is not the answer")
	}
}

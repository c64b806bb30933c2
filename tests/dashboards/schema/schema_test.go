package schema

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/cog/plugins"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestGrafanasTypesAcceptTheDashboards(t *testing.T) {
	suite.Essential(t, suite.LargeLibraries)
	plugins.RegisterDefaultPlugins()
	names, _ := filepath.Glob("../../../docs/grafana/*.json")
	if len(names) == 0 {
		t.Fatal("there is no dashboard")
	}

	for _, name := range names {
		raw, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}

		if fault := schemaFault(raw); fault != "" {
			t.Errorf("%s: %s", name, fault)
		}
		for _, broken := range [][2]string{{`"fieldConfig"`, `"fieldConf"`}, {`"expr"`, `"expression"`}, {`"refId": "A"`, `"refId": 1`}} {
			if schemaFault(bytes.Replace(raw, []byte(broken[0]), []byte(broken[1]), 1)) == "" {
				t.Errorf("%s with %s for %s passes", name, broken[1], broken[0])
			}
		}
	}
}

// schemaFault is what Grafana's own types have against a dashboard. What is valid
// may come back as an error without a word.
func schemaFault(raw []byte) string {
	var d dashboard.Dashboard //nolint:staticcheck // the classic schema, in which the dashboards are written
	if err := d.UnmarshalJSONStrict(raw); err != nil && err.Error() != "" {
		return err.Error()
	}
	if err := d.Validate(); err != nil {
		return err.Error()
	}
	return ""
}

package fetch

import (
	"os/exec"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/frontend/importer/job"
	"github.com/stemedb/stemedb/frontend/importer/table"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestTheCommandInARefusalReadsAllPages(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	for _, tool := range []string{"curl", "jq"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("%s is not installed", tool)
		}
	}
	check := func(address, query string, options table.Options) {
		t.Helper()
		from := commandIn(t, wellsOf(t, job.Origin{URL: address}, options))
		from.Command.Line = strings.Replace(from.Command.Line, `query=""`, `query="`+query+`"`, 1)
		if got := wellsOf(t, from, options); got != "W-1 W-2" {
			t.Errorf("%s\ngives %s", from.Command.Line, got)
		}
	}
	for _, api := range pagedAPIs {
		address, options := api.serve(t)
		check(address, "", options)
	}
	address, options := pagedAPI{query: "state=open&page=2", first: `{"items": ROWS, "has_more": true}`}.serve(t)
	check(address, "state=open", options)
	address, options = serveCKAN(t)
	check(address, "", options)
}

// commandIn returns the source that a refusal suggests.
func commandIn(t *testing.T, refusal string) (from job.Origin) {
	t.Helper()
	lines := strings.Split(refusal, "\n")
	if len(lines) < 3 {
		t.Fatalf("there is no command in %q", refusal)
	}
	if err := yaml.Unmarshal([]byte(strings.Join(lines[1:len(lines)-1], "\n")), &from); err != nil {
		t.Fatal(err)
	}
	return from
}

package operations

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/s3test"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// productionCommands are those of the page, without the block that shows a file.
func productionCommands(t *testing.T) string {
	t.Helper()
	page := read(t, "../../docs/operate/production.md")
	return script(regexp.MustCompile("(?s)```text\n.*?```").ReplaceAllString(page, ""))
}

func TestAProductionClusterTakesAtMostTenCommands(t *testing.T) {
	setup, _, _ := strings.Cut(productionCommands(t), "begin restore_")
	setup = regexp.MustCompile(`(?m)^(begin|end) .*\n`).ReplaceAllString(setup, "")
	if strings.Count(setup, "\n") > 10 || strings.ContainsAny(setup, ";&|") {
		t.Errorf("the setup is:\n%s", setup)
	}
}

func TestTheProductionPageCanBeFollowed(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	bucket := s3test.Start(t)
	follow(t, `. "$CHECKOUT/tests/operations/testdata/production.sh"`+"\n"+productionCommands(t), "BUCKET_ENDPOINT="+bucket.Endpoint)
}

package operations

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/s3test"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestAProductionClusterTakesAtMostTenCommands(t *testing.T) {
	setup := regexp.MustCompile(`(?m)^(begin|end) .*\n`).ReplaceAllString(script(read(t, production)), "")
	if strings.Count(setup, "\n") > 10 || strings.ContainsAny(setup, ";&|") {
		t.Errorf("the setup is:\n%s", setup)
	}
}

func TestTheProductionPageCanBeFollowed(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	bucket := s3test.Start(t)
	pages := read(t, production) + sectionsOf(t, manual, "Connecting") +
		sectionsOf(t, "../../docs/runbooks/certificate-expiry.md", "If they have expired") +
		sectionsOf(t, backups, "Preparing new machines", "Restoring a cluster") + sectionsOf(t, manual, "Certificates")
	follow(t, `. "$CHECKOUT/tests/operations/testdata/production.sh"`+"\n"+script(pages), "BUCKET_ENDPOINT="+bucket.Endpoint)
}

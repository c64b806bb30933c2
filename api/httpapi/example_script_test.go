package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The documented way to sign without a library works with a fresh write key.
// It may be skipped only where the tools that it shows are missing, which CI's
// machine must not be.
func TestSigningWithCurlAndOpenSSL(t *testing.T) {
	suite.NeedPrograms(t, "bash", "curl")
	suite.NeedOpenSSLWithEd25519(t)

	f := guarded(t, func(c *httpapi.Config) {
		c.Now = time.Now // the script stamps the claim with the time of day
		c.Limits = limits.Config{Meter: limits.NewMeter(), Breakers: limits.NewBreakers(), Work: true}
	})
	writer := f.newKey(v1.KeyRequest{Role: assertion.RoleWrite}).Secret
	server := httptest.NewServer(f.server)
	defer server.Close()
	script := exec.Command("bash", "../../docs/examples/sign-with-openssl.sh", server.URL)
	script.Env = append(os.Environ(), "STEMEDB_API_KEY="+writer)
	out, err := script.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	got := read[v1.QueryResponse](t, f.do(http.MethodGet, "/v1/query?"+question, "", "X-API-Key: "+writer), http.StatusOK)
	if len(got.Assertions) != 1 || got.Assertions[0].SignatureVersion != 2 {
		t.Errorf("stored: %+v", got.Assertions)
	}
}

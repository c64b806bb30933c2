package otlp

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/stemedb/stemedb/internal/net/certs"
	"github.com/stemedb/stemedb/tests/testkit/otlptest"
)

// export sends three spans in one request.
func export(t *testing.T, endpoint string) (exported, failed float64, logged string) {
	t.Helper()
	e, log := start(t, func(c *Config) { c.Endpoint = endpoint })
	for range 3 {
		_, span := e.Tracer().Start(t.Context(), "work")
		span.End()
	}
	if err := end(t, e); err != nil {
		t.Fatal(err)
	}
	return testutil.ToFloat64(e.exported), testutil.ToFloat64(e.failed), log.String()
}

func TestPartialSuccess(t *testing.T) {
	for rejected, want := range map[float64]string{0: "with a warning", 2: "spans_lost=2"} {
		collector := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"partialSuccess":{"rejectedSpans":"%v","errorMessage":"near the quota"}}`, rejected)
		}))
		exported, failed, logged := export(t, collector.URL)
		collector.Close()
		if exported != 3-rejected || failed != rejected || !strings.Contains(logged, want) {
			t.Errorf("%v rejected: %v exported, %v failed: %s", rejected, exported, failed, logged)
		}
	}
}

func TestCertificatesFromTheEnvironment(t *testing.T) {
	authority, err := certs.NewAuthority("test", time.Now(), 48*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	node, err := authority.NewNode("n1", []string{"127.0.0.1"}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := node.Write(dir, false); err != nil {
		t.Fatal(err)
	}
	cert, key, ca := node.Files(dir)
	t.Setenv("OTEL_EXPORTER_OTLP_CERTIFICATE", ca)
	t.Setenv("OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE", cert)
	t.Setenv("OTEL_EXPORTER_OTLP_CLIENT_KEY", key)
	if config, err := tlsConfig(ca); err != nil || len(config.Certificates) != 1 {
		t.Errorf("otlp-ca drops the client certificate: %v", err)
	}
	if exported, _, logged := export(t, otlptest.New(t).URL); exported != 3 {
		t.Errorf("%v spans exported over plain HTTP: %s", exported, logged)
	}
}

func TestTimeoutFromTheEnvironment(t *testing.T) {
	for value, want := range map[string]time.Duration{"30000": 30 * time.Second, "": defaultTimeout, "-1": defaultTimeout} {
		t.Setenv("OTEL_EXPORTER_OTLP_TIMEOUT", value)
		if got := exportTimeout(); got != want {
			t.Errorf("%q gives %v, want %v", value, got, want)
		}
	}
}

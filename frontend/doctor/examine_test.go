package doctor

import (
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/client"
)

func wantAdvice(t *testing.T, url string, plain *http.Client, now time.Time, advice string) {
	t.Helper()
	c, err := client.New([]string{url})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	d := diagnose([]Sighting{Look(t.Context(), c, 0, plain)}, nil, now)
	if !slices.ContainsFunc(d, func(f Finding) bool { return strings.Contains(f.Fix, advice) }) {
		t.Errorf("no advice %q in %+v", advice, d)
	}
}

func TestAdviceOnAnExpiredCertificate(t *testing.T) {
	node := httptest.NewTLSServer(http.NotFoundHandler())
	defer node.Close()
	wantAdvice(t, node.URL, HTTPClient(x509.NewCertPool()), time.Now(), "--ca")

	later, plain := node.Certificate().NotAfter.Add(time.Hour), node.Client()
	plain.Transport.(*http.Transport).TLSClientConfig.Time = func() time.Time { return later }
	wantAdvice(t, node.URL, plain, later, "renew the certificate")
}

func TestAdviceOnMissingMetrics(t *testing.T) {
	for status, advice := range map[int]string{
		http.StatusNotFound: "a proxy", http.StatusForbidden: "a proxy", http.StatusUnauthorized: "may read metrics",
	} {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/metrics" {
				w.WriteHeader(status)
			}
			fmt.Fprint(w, "{}")
		}))
		wantAdvice(t, proxy.URL, proxy.Client(), time.Now(), advice)
		proxy.Close()
	}
}

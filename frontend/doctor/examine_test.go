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

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func wantAdvice(t *testing.T, url string, plain *http.Client, now time.Time, advice string) Diagnosis {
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
	return d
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
		http.StatusInternalServerError: "see its log",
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

// A node that refuses the API key is running, so the advice is about the key.
func TestAdviceOnARefusedKey(t *testing.T) {
	for want, problem := range map[string]v1.Problem{
		"restricted to some subjects": {Status: http.StatusForbidden, Code: v1.CodeOutOfScope, Detail: "ask by subject"},
		"has no API key":              {Status: http.StatusUnauthorized, Code: "api_key_missing", Detail: "the request has no API key"},
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/v1/cluster" {
				fmt.Fprint(w, "{}")
				return
			}
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(problem.Status)
			fmt.Fprintf(w, `{"status":%d,"code":%q,"detail":%q}`, problem.Status, problem.Code, problem.Detail)
		}))
		said := fmt.Sprint(wantAdvice(t, node.URL, node.Client(), time.Now(), "not restricted to a prefix"))
		if !strings.Contains(said, want) || strings.Contains(said, "start the nodes") || strings.Contains(said, "ask by subject") {
			t.Errorf("%s: %s", problem.Code, said)
		}
		node.Close()
	}
}

func TestOnlyANodeThatAsksForAKeyIsCalledLocked(t *testing.T) {
	for _, tc := range []struct {
		status                               int
		code, field, verdict, detail, advice string
	}{
		{http.StatusUnauthorized, "api_key_missing", "", OK, "demands an API key", "--api-key"},
		{http.StatusForbidden, v1.CodeForbidden, "", Warn, "checks no API keys", "as the node's user"},
		{http.StatusForbidden, v1.CodeForbidden, "Host", Warn, "unknown", "ask again"},
		{http.StatusForbidden, "of_a_proxy", "", Warn, "unknown", "ask again"},
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1/cluster" || r.URL.Path == "/v1/lenses" {
				w.Header().Set("Content-Type", v1.MediaProblem)
				w.WriteHeader(tc.status)
			}
			fmt.Fprintf(w, `{"code":%q,"field":%q,"detail":"no"}`, tc.code, tc.field)
		}))
		d := wantAdvice(t, node.URL, node.Client(), time.Now(), tc.advice)
		node.Close()

		found := d[slices.IndexFunc(d, func(f Finding) bool { return f.Check == "authentication" })]
		if found.Verdict != tc.verdict || !strings.Contains(found.Detail, tc.detail) || tc.verdict != OK && tc.field == "" && strings.Contains(fmt.Sprint(d), "--api-key") {
			t.Errorf("%s: %+v", tc.code, d)
		}
	}
}

func TestANodeThatReachesNoPeerIsNotExpectedToRecover(t *testing.T) {
	for _, status := range []string{"no_leader", v1.HealthRecovering} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1/health" {
				fmt.Fprintf(w, `{"status": %q}`, status)
				return
			}
			w.Header().Set("Content-Type", v1.MediaProblem)
			w.WriteHeader(http.StatusServiceUnavailable)
			if r.URL.Path == "/readyz" {
				fmt.Fprint(w, `{"status": 503, "code": "not_ready", "checks": [{"name": "peers", "detail": "db1:1: connection refused"}]}`)
				return
			}
			fmt.Fprint(w, `{"status": 503, "code": "recovering", "detail": "which it does by itself"}`)
		}))
		said := fmt.Sprint(wantAdvice(t, node.URL, node.Client(), time.Now(), "addresses in join"))
		for _, wrong := range []string{"by itself", "--api-key", "nothing, unless", "give the --url"} {
			if strings.Contains(said, wrong) {
				t.Errorf("%s: %q in %s", status, wrong, said)
			}
		}
		node.Close()
	}
}

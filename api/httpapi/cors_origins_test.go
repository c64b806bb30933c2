package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
)

// refusedFor returns the header for which the guard refuses a request, "" if it lets it pass.
func refusedFor(t *testing.T, f *fixture, hosts []string, method, url string, headers ...string) string {
	t.Helper()
	r, w, passed := httptest.NewRequestWithContext(t.Context(), method, url, nil), httptest.NewRecorder(), false
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Add(name, value)
	}
	f.server.Guard(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { passed = true }), hosts).ServeHTTP(w, r)
	if passed {
		return ""
	}
	problem := read[v1.Problem](t, w, http.StatusForbidden)
	if problem.Code != v1.CodeForbidden || problem.RequestID == "" || !strings.Contains(problem.Fix, "STEMEDB_ALLOWED_") {
		t.Errorf("%s %s is refused with %+v", method, url, problem)
	}
	return problem.Field
}

func TestOnlyKnownHostNamesAreAnswered(t *testing.T) {
	f, listed := newFixture(t), []string{"Notes.test", "fd00::7"}
	for host, want := range map[string]string{
		"localhost": "", "LOCALHOST:8080": "", "localhost.:1": "", "app.localhost": "", "127.0.0.1:1": "", "127.8.9.10": "", "[::1]": "", "[::1]:1": "",
		"notes.test:8443": "", "[fd00::7]:1": "",
		"rebound.example": "Host", "localhost.rebound.example": "Host", "127.0.0.1.rebound.example:1": "Host", "notlocalhost": "Host",
		"my.notes.test": "Host", "0.0.0.0:1": "Host", "[::]:1": "Host", "192.0.2.1": "Host",
	} {
		for _, path := range []string{"/v1/export", "/", "/mcp", "/metrics", "/livez/../v1/export"} {
			if got := refusedFor(t, f, listed, http.MethodGet, "http://"+host+path); got != want {
				t.Errorf("%s%s is refused for %q, want %q", host, path, got, want)
			}
		}
		for _, probe := range []string{"/livez", "/readyz", "/v1/health"} {
			if refusedFor(t, f, listed, http.MethodGet, "http://"+host+probe) != "" {
				t.Errorf("the probe %s%s is refused", host, probe)
			}
		}
		for _, every := range [][]string{nil, {"*"}} {
			if refusedFor(t, f, every, http.MethodGet, "http://"+host+"/v1/export") != "" {
				t.Errorf("%s is refused with the hosts %q", host, every)
			}
		}
	}
}

func TestForeignOriginsChangeNothing(t *testing.T) {
	f := newFixture(t, origins(page))
	for _, tc := range []struct {
		url, origin, site string
		passes            bool
	}{
		{"http://db.test:8080", "http://db.test:8080", "", true},
		{"http://[::1]:8080", "http://[::1]:8080", "", true},
		{"http://db.test:8080", page, "cross-site", true},
		{"http://db.test", "https://db.test", "", true}, // behind a proxy that ends TLS
		{"http://db.test:443", "https://db.test", "", true},
		{"http://db.test", "https://db.test:8443", "same-origin", true}, // and drops the port
		{"http://db.test", "https://db.test:8443", "same-site", false},
		{"http://db.test", "http://db.test:3000", "", false},
		{"http://db.test:8080", "http://db.test:3000", "same-origin", false},
		{"http://db.test:8080", "http://db.test", "", false},
		{"https://db.test", "http://db.test", "", false},
		{"http://db.test", "http://db.test.other.example", "same-origin", false},
		{"http://db.test", page + ".other.example", "", false},
		{"http://db.test", "null", "", false},
		{"http://db.test", "db.test", "", false},
	} {
		got := refusedFor(t, f, nil, http.MethodPost, tc.url+"/v1/cluster/purge", "Origin: "+tc.origin, "Sec-Fetch-Site: "+tc.site)
		if (got == "") != tc.passes {
			t.Errorf("%+v: refused for %q", tc, got)
		}
	}
	open := newFixture(t, origins("*"))
	for _, r := range f.server.Routes() {
		url, want := "http://localhost"+r.Path, "Origin"
		if r.Method == http.MethodGet {
			want = ""
		}
		if got := refusedFor(t, f, nil, r.Method, url, "Origin: https://other.example"); got != want {
			t.Errorf("%v from another origin is refused for %q, want %q", r, got, want)
		}
		if refusedFor(t, f, nil, r.Method, url)+refusedFor(t, open, nil, r.Method, url, "Origin: https://other.example") != "" {
			t.Errorf("%v is refused without an origin, or although every origin is allowed", r)
		}
	}
}

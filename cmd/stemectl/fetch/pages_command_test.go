package fetch

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestTheCommandInARefusalReadsAllPages(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	suite.NeedPrograms(t, "curl", "jq")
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

func TestTheCommandInARefusalStaysOnItsServer(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	suite.NeedPrograms(t, "curl", "jq")
	var strayed atomic.Int32
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { strayed.Add(1) }))
	defer other.Close()
	elsewhere := other.Listener.Addr().String()
	for _, c := range []struct{ path, link, want string }{
		{"/wells", "http://" + elsewhere + "/wells", "the next page is not on"},
		{"/wells", "HTTP://" + elsewhere + "/wells", "the next page is not on"},
		{"/wells", "//" + elsewhere + "/wells", "the next page is not on"},
		{"/wells", "http://HOST@" + elsewhere + "/wells", "the next page is not on"},
		{"/wells", "/moved", "redirects"},
		{"", elsewhere + "/wells", "404"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/", "/wells":
				w.Header().Set("Link", "<"+strings.Replace(c.link, "HOST", r.Host, 1)+">; rel=next")
				fmt.Fprint(w, `[{"well": "W-1"}]`)
			case "/moved":
				http.Redirect(w, r, other.URL, http.StatusFound)
			default:
				http.NotFound(w, r)
			}
		}))
		t.Cleanup(server.Close)
		from := commandIn(t, wellsOf(t, job.Origin{URL: server.URL + c.path, Headers: map[string]string{"X-Key": "k"}}, table.Options{}))
		var notes strings.Builder
		in, err := (&Fetcher{Notes: &notes}).Open(t.Context(), from, t.TempDir(), "", table.Resources{MaxBytes: 1 << 20})
		if err == nil {
			in.Close()
			t.Errorf("%s: the command has succeeded", c.link)
		} else if !strings.Contains(notes.String()+err.Error(), c.want) || strayed.Load() > 0 {
			t.Errorf("%s: %d requests went to the other server, and the command says: %s%v", c.link, strayed.Load(), notes.String(), err)
		}
	}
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

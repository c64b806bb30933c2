package clustertest

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// Decisions and descriptions record their API key once the format is raised. Until then they are
// written as version 0.2 writes them, so a node can go back to it.
func TestDecisionsRecordTheirKeyAfterAnUpgrade(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	v02 := BinaryOf(t, versions.V02, "stemedb")
	c := New(t, Options{Nodes: 1, Settings: map[string]string{"auth-enabled": "true", "root-api-key": rootSecret}})
	n := c.Nodes[0]
	current := n.Binary
	n.Binary = v02
	c.do(c.Cluster.Start())
	c.WaitReady()
	run := func(want string, args ...string) {
		t.Helper()
		if output, exit := stemectl(c, args...); exit != 0 || !strings.Contains(strings.Join(strings.Fields(output), " "), want) {
			t.Errorf("%v: exit code %d, want %q in:\n%s", args, exit, want, output)
		}
	}
	question := []string{"--subject", "Weir", "--predicate", "height"}
	settleAndDescribe := func(unit string) {
		t.Helper()
		run("created", append([]string{"settle", "--force", "--object", `{"Number":2}`, "--reason", "in " + unit, "--by", "Noor"}, question...)...)
		run("created", "predicate", "set", "height", "--type", "number", "--unit", unit)
	}

	c.become(n, current)
	settleAndDescribe("m")
	run(`by "Noor";`, append([]string{"skeptic"}, question...)...)
	// A condition is refused and not ignored, but the console can still decide.
	if output, exit := stemectl(c, append([]string{"reopen", "--reason", "doubt", "--last-decision", "none"}, question...)...); exit == 0 || !strings.Contains(output, "command_format_too_low") {
		t.Errorf("exit code %d:\n%s", exit, output)
	}
	if page := decideInConsole(t, c.URLs()[0]); !strings.Contains(page, "is settled on") || !strings.Contains(page, "command format is raised") {
		t.Errorf("the console says:\n%s", page)
	}
	changing := []string{"predicate", "set", "price", "--changes"}
	c.expect(n, 4, "command_format_too_low", changing...) // 0.2 could not read this description
	c.become(n, v02)
	run("Weir height 2 Noor - ", "decisions")

	c.become(n, current)
	c.waitFormat(n, versions.V02.CommandFormat, newestFormat)
	run("", "cluster", "raise-format")
	run("created", changing...)
	settleAndDescribe("cm")
	run(`by "Noor" with key root;`, append([]string{"skeptic"}, question...)...)
	run("Weir height 2 Noor root ", "decisions")
	run(`settled by "Noor" with key root: 2`, "feed")
	run("height by key root", "feed")
	run("number cm 0 root", "predicate", "list")
}

// decideInConsole signs in, settles a question as the review desk does, and returns the page that follows.
func decideInConsole(t *testing.T, node string) string {
	t.Helper()
	jar, _ := cookiejar.New(nil)
	browser := &http.Client{Jar: jar}
	defer browser.CloseIdleConnections()
	post := func(path string, form url.Values) string {
		response, err := browser.PostForm(node+path, form) //nolint:noctx // as a browser does
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		page, _ := io.ReadAll(response.Body)
		return string(page)
	}
	post("/console/sign-in", url.Values{"key": {rootSecret}})
	return post("/console/settle", url.Values{"subject": {"Lock"}, "predicate": {"gates"}, "value": {"4"}, "force": {"on"}, "back": {"/console/work"}, "place": {"0"}})
}

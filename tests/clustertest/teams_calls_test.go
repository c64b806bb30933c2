package clustertest

import (
	"bufio"
	"encoding/base64"
	"encoding/hex"
	"io"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/tests/testkit/access"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

// caller makes one call with one API key of sales, with the names of a team. It returns what was
// sent, and the answer with its HTTP status.
type caller func(t *testing.T, name, call string, about *team) (sent, answer string, status int)

// cover makes the calls of a table, and fails if the table and what exists are not the same.
func (s *teams) cover(t *testing.T, table string, exist []string, calls map[string]access.Calls, callers ...caller) {
	for _, name := range exist {
		if len(calls[name]) == 0 {
			t.Errorf("no team calls %s: add a line to %s in tests/testkit/access/teams.go", name, table)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		if !slices.Contains(exist, name) {
			t.Errorf("%s has %s, which does not exist", table, name)
		}
		for _, call := range calls[name] {
			s.try(t, name, call, callers)
			if !strings.HasPrefix(name, "GET ") && call != access.Closed {
				s.unchanged(t, name+" "+call)
			}
		}
	}
}

func (s *teams) try(t *testing.T, name, call string, callers []caller) {
	worked, refusals := call == access.Bare, ""
	for _, caller := range callers {
		ask := func(about *team) (string, int) {
			given := call
			if call == access.Closed || call == access.Bare {
				given = ""
			}
			sent, answer, status := caller(t, name, given, about)
			for _, secret := range found(answer, s.legal.secrets()) {
				if !strings.Contains(sent, secret) { // a refusal may repeat what was asked
					at := max(strings.Index(strings.ToLower(answer), secret), 0)
					t.Errorf("%s %.200s tells sales of %q: …%.400s", name, sent, secret, answer[max(at-150, 0):])
				}
			}
			return answer, status
		}
		answer, status := ask(s.sales)
		worked = worked || status < 400
		if status >= 400 {
			refusals += "\n" + answer[:min(len(answer), 400)]
		}
		if call == access.Closed && status < 400 {
			t.Errorf("%s is not closed to a restricted key", name)
		}
		if s.fill(call, s.legal, true) != s.fill(call, s.sales, true) {
			_, theirs := ask(s.legal)
			if _, missing := ask(nobody()); theirs != missing {
				t.Errorf("%s %s ends with %d for what legal has, and with %d for what does not exist", name, call, theirs, missing)
			}
		}
	}
	if !worked && call != access.Closed {
		t.Errorf("%s %s does not work for the team itself:%s", name, call, refusals)
	}
}

var base64Run = regexp.MustCompile(`[A-Za-z0-9_-]{12,}`)

// found returns the secrets in a text, also those that cursors and cursors in cursors encode.
func found(text string, secrets []string) (among []string) {
	for _, secret := range secrets {
		if strings.Contains(strings.ToLower(text), secret) {
			among = append(among, secret)
		}
	}
	for _, run := range base64Run.FindAllString(text, -1) {
		if raw, err := base64.RawURLEncoding.DecodeString(run); err == nil {
			among = append(among, found(string(raw), secrets)...)
			among = append(among, slices.DeleteFunc(slices.Clone(secrets), func(s string) bool { return !strings.Contains(hex.EncodeToString(raw), s) })...)
		}
	}
	slices.Sort(among)
	return slices.Compact(among)
}

// over returns a caller that sends HTTP requests with a body of some type and some headers.
func (s *teams) over(browser *http.Client, header http.Header) caller {
	return func(t *testing.T, name, call string, about *team) (sent, answer string, status int) {
		method, target, _ := strings.Cut(name, " ")
		target = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(target, strings.Repeat("0", 64))
		address, body := "", call
		if strings.HasPrefix(call, "/") || strings.HasPrefix(call, "?") {
			address, body, _ = strings.Cut(call, " ")
		}
		if strings.HasPrefix(address, "/") {
			target = ""
		}
		target, body = target+strings.ReplaceAll(s.fill(address, about, true), ">", "%3E"), s.fill(body, about, false)
		request, err := http.NewRequestWithContext(t.Context(), method, s.node.URL+target, strings.NewReader(body))
		s.must(nil, err)
		request.Header = header.Clone()
		response, err := browser.Do(request)
		s.must(nil, err)
		defer response.Body.Close()
		var text strings.Builder
		if strings.HasPrefix(response.Header.Get("Content-Type"), v1.MediaEvents) {
			s.readWatch(response.Body, &text)
		} else {
			s.must(io.Copy(&text, response.Body))
		}
		s.must(nil, response.Header.Write(&text))
		return target + " " + body, text.String(), response.StatusCode
	}
}

// readWatch reads a watch up to its first answer, or to a claim that is stored now.
func (s *teams) readWatch(stream io.Reader, into *strings.Builder) {
	s.marks++
	mark := s.state(s.sales, 2, modest("sales/deal", "price", assertion.Number(1)).SourceHash(assertion.Hash{s.marks}, assertion.Anecdotal))
	lines := bufio.NewScanner(stream)
	for lines.Buffer(nil, 1<<20); lines.Scan(); {
		line := lines.Text()
		into.WriteString(line)
		if strings.Contains(line, mark.String()) || strings.Contains(line, `"first":true`) {
			return
		}
	}
	s.t.Errorf("a watch ended early: %v\n%s", lines.Err(), into)
}

func (s *teams) routes(t *testing.T) {
	calls, demands := access.TeamRoutes(), access.Expected()
	// Writes that aim at the sources which legal cites.
	calls["POST /v1/sources"] = append(calls["POST /v1/sources"], `{"hash":"{lease}","title":"A draft","source_class":"Anecdotal"}`)
	calls["POST /v1/imports"] = append(calls["POST /v1/imports"], `{"steps":[{shared_edition}]}`, `{"steps":[{shared_step}]}`)
	var exist []string
	for _, route := range routesOf(t, s.node) {
		name := route[0] + " " + route[1]
		exist = append(exist, name)
		switch demands[name] {
		case auth.Read, auth.Write, auth.Review:
		case auth.Probe, auth.Docs:
			calls[name] = access.Calls{""}
		default:
			calls[name] = access.Calls{access.Closed}
		}
	}
	with := func(secret string) caller {
		return s.over(http.DefaultClient, http.Header{v1.HeaderAPIKey: {secret}, "Content-Type": {v1.MediaJSON}})
	}
	s.cover(t, "TeamRoutes", exist, calls, with(s.sales.writer), with(s.sales.reviewer))
}

func (s *teams) tools(t *testing.T) {
	var exist []string
	with := func(secret string) caller {
		agent := mcptest.InMemory(t, mcp.New(mcp.Config{Client: as(t, secret, s.node), Key: claimtest.Key(s.sales.signer), Name: "otter bot", Settle: true}))
		for _, tool := range agent.List() {
			exist = append(exist, tool.Name)
		}
		return func(_ *testing.T, name, call string, about *team) (sent, answer string, status int) {
			sent = s.fill(call, about, false)
			answer, failed := agent.Try(name + " " + sent)
			status = http.StatusOK
			if failed {
				status = http.StatusBadRequest
			}
			return sent, answer, status
		}
	}
	writer, reviewer := with(s.sales.writer), with(s.sales.reviewer)
	calls := access.TeamTools()
	s.try(t, "state", calls["state"][0], []caller{writer}) // so that there is a claim to correct
	s.cover(t, "TeamTools", exist, calls, writer, reviewer)
}

func (s *teams) pages(t *testing.T) {
	with := func(secret string) caller {
		jar, err := cookiejar.New(nil)
		s.must(nil, err)
		browser := &http.Client{Jar: jar}
		send := s.over(browser, http.Header{"Content-Type": {"application/x-www-form-urlencoded"}})
		signedIn := false
		return func(t *testing.T, name, call string, about *team) (sent, answer string, status int) {
			if !signedIn {
				if _, answer, status := send(t, "POST /console/sign-in", "key="+url.QueryEscape(secret), about); status != http.StatusOK {
					t.Fatalf("signing in: %d %.400s", status, answer)
				}
			}
			signedIn = name != "POST /console/sign-out"
			return send(t, name, call, about)
		}
	}
	s.cover(t, "TeamPages", consolePatterns(t), access.TeamPages(), with(s.sales.writer), with(s.sales.reviewer))
}

// consolePatterns reads the patterns of the console's pages and actions from its source.
func consolePatterns(t *testing.T) (patterns []string) {
	files, err := filepath.Glob("../../frontend/console/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile(`"([A-Z]+ /(?:\{\$\}|console/[^" ]*))"`).FindAllSubmatch(source, -1) {
			patterns = append(patterns, string(match[1]))
		}
	}
	return patterns
}

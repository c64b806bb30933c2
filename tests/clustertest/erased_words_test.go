package clustertest

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/access"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// wayOfErasing is a request, with the planted words that it must remove.
type wayOfErasing struct {
	request string
	words   func(*dossier) []string
	// everywhere says that it also reaches the records that belong to no team.
	everywhere bool
}

func (d *dossier) words() []string { return []string{d.surname, d.secret, d.title, d.remark} }

// waysOfErasing are those of docs/runbooks/erasure.md.
func waysOfErasing() []wayOfErasing {
	return []wayOfErasing{
		{`"subjects":["{subject}","{name}"]`, (*dossier).words, true},
		{`"subjects":["{name}"],"prefix":"{prefix}"`, (*dossier).words, false},
		{`"subjects":["{prefix}*"]`, (*dossier).words, false},
		{`"hashes":["{claim}","{passage}"]`, func(d *dossier) []string { return []string{d.secret, d.remark} }, false},
		{`"sources":["{source}"]`, func(d *dossier) []string { return []string{d.title} }, false},
		{`"texts":{"older_than_seconds":1,"prefix":"{prefix}"}`, func(d *dossier) []string { return []string{d.remark} }, false},
	}
}

func TestErasedWordsAreInNoFileAndNoResponse(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	t.Run("server", func(t *testing.T) {
		c := Start(t, Options{Nodes: 1, Settings: map[string]string{"auth-enabled": "true", "root-api-key": rootSecret}})
		n := c.Nodes[0]
		c.Stop(n)
		eraseInEachWay(c, func() (*Node, func()) {
			c.Restart(n)
			return n, func() { c.Stop(n) }
		})
	})
	t.Run("private folder", func(t *testing.T) {
		c := &Cluster{t: t, Dir: t.TempDir()}
		eraseInEachWay(c, func() (*Node, func()) {
			user := c.openFolder(Binary(t, "stemedb"), "")
			return user.nodes[0], user.leave
		})
	})
}

// eraseInEachWay takes another person for each way, and searches before the next erasure can make up for it.
func eraseInEachWay(c *Cluster, start func() (n *Node, stop func())) {
	for i, way := range waysOfErasing() {
		n, stop := start()
		d := newDossier(c, n, string(rune('a'+i)))
		if way.everywhere {
			d.public = d.name()
		}
		d.write(c.rootKey, func(routeCall) {})
		d.read(strings.Join(d.words(), "."), func(string, string) {})
		c.WaitFor("the audit has the words", func() bool { return strings.Contains(d.audit(), d.secret) })
		d.erase(way.request)

		search := func(where, answer string) {
			for _, word := range found(answer, way.words(d)) {
				lower := strings.ToLower(answer)
				c.t.Errorf("after erasing %s, %s has %s: …%.300q", way.request, where, word, lower[max(strings.Index(lower, word)-200, 0):])
			}
		}
		audit := d.audit()
		search("the audit", audit)
		if !strings.Contains(audit, `"/v1/trace/{hash}"`) || !strings.Contains(audit, "predicate=price") || !strings.Contains(audit, d.places["claim"]) {
			c.t.Errorf("after erasing %s, the audit lacks a route, a predicate that has claims, or a returned claim", way.request)
		}
		// A response may repeat what was asked, so these reads must not name her.
		d.places["subject"] = d.prefix + "case"
		d.places["alias"] = d.prefix + "complaint"
		d.read("", search)
		stop()
		for _, word := range way.words(d) {
			if files := remnants.Find(c.t, c.Dir, word); files != nil {
				c.t.Errorf("after erasing %s, %s is in %v", way.request, word, files)
			}
		}
	}
}

func (d *dossier) audit() string { return d.json(readAudit(ctlUser{c: d.c, nodes: []*Node{d.node}})) }

// erase returns when the node has rewritten its files.
func (d *dossier) erase(request string) {
	d.c.WaitFor("something is erased", func() bool { // a text has to become old enough
		status, answer := d.send(d.c.rootKey, routeCall{"POST /v1/erasures", "", `{"reason":"ticket 2",` + request + `}`})
		if status != http.StatusOK {
			d.c.t.Fatalf("erasing %s: %s", request, answer)
		}
		return strings.Contains(answer, `"id":`)
	})
	d.c.WaitFor("the files are rewritten", func() bool {
		var status v1.PurgeStatus
		_, answer := d.c.request(d.node, d.c.rootKey, "GET /v1/cluster/purge", "")
		return json.Unmarshal([]byte(answer), &status) == nil && status.Done
	})
}

// read calls every route that stores nothing. Unless words is empty, it is tried in the path and in every parameter.
func (d *dossier) read(words string, see func(request, answer string)) {
	last, err := modest("bystander", "price", assertion.Number(float64(len(words)))).Source(d.prefix+"shop", assertion.Expert).Sign(claimtest.Key(0))
	d.c.do(err)
	d.c.mustRequest(d.node, d.c.rootKey, "POST /v1/assert", d.json(last))
	for route, parameters := range d.routes {
		if !onlyReads(route) {
			continue
		}
		method, path, _ := strings.Cut(route, " ")
		path = pathVariable.ReplaceAllLiteralString(path, "x"+words)
		for i, call := range append(slices.Clone(access.TeamRoutes()[route]), "") {
			target := path
			body := ""
			switch {
			case strings.HasPrefix(call, "/"):
				target = d.fill(call, url.PathEscape)
			case strings.HasPrefix(call, "?"):
				target += d.fill(call, url.QueryEscape)
			case method == http.MethodPost:
				body = d.fill(call, strings.Clone)
			}
			targets := []string{target}
			if i == 0 && words != "" {
				targets = append(targets, d.withEach(target, append(parameters, words), words)...)
			}
			for _, target := range targets {
				see(method+" "+target, d.fetch(method, target, body, last.ContentHash()))
			}
		}
	}
}

// withEach returns a target once for each parameter, with a value in it.
func (d *dossier) withEach(target string, parameters []string, value string) (targets []string) {
	path, query, _ := strings.Cut(target, "?")
	for _, name := range parameters {
		values, err := url.ParseQuery(query)
		d.c.do(err)
		values.Set(name, value)
		targets = append(targets, path+"?"+values.Encode())
	}
	return targets
}

// fetch returns the body of a response. It reads the watch of everything up to the last claim, and no narrower one.
func (d *dossier) fetch(method, target, body string, last assertion.Hash) string {
	request, err := http.NewRequestWithContext(d.c.t.Context(), method, d.node.URL+target, strings.NewReader(body))
	d.c.do(err)
	request.Header = http.Header{v1.HeaderAPIKey: {d.c.rootKey}, "Content-Type": {v1.MediaJSON}}
	response, err := http.DefaultClient.Do(request)
	d.c.do(err)
	defer response.Body.Close()
	var text strings.Builder
	if !strings.HasPrefix(response.Header.Get("Content-Type"), v1.MediaEvents) {
		_, err = io.Copy(&text, response.Body)
	} else if target == "/v1/watch?after=0" {
		lines := bufio.NewScanner(response.Body)
		for lines.Scan() && !strings.Contains(lines.Text(), last.String()) {
			text.WriteString(lines.Text())
		}
		err = lines.Err()
	}
	d.c.do(err)
	return text.String()
}

package pages

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const rootKey = "7c1f9a4e2b8d6035f1e7a9c3b5d20864ae97c1f3058b6d42"

// site is a cluster that demands API keys.
type site struct {
	*clustertest.Cluster
	t     testing.TB
	api   *client.Client
	roots *x509.CertPool // nil without HTTPS
}

func start(t testing.TB, nodes int, settings ...string) *site {
	t.Helper()
	s := prepare(t, nodes, settings...)
	s.run()
	return s
}

func (s *site) run() {
	s.t.Helper()
	s.must(nil, s.Cluster.Cluster.Start())
	s.WaitReady()
	s.WaitNodeKeys()
}

// prepare makes a site whose nodes do not run yet.
func prepare(t testing.TB, nodes int, settings ...string) *site {
	t.Helper()
	all := map[string]string{"auth-enabled": "true", "root-api-key": rootKey}
	for pair := range slices.Chunk(settings, 2) {
		all[pair[0]] = pair[1]
	}
	s := &site{t: t}
	var err error
	if all["http-tls-cert"] != "" {
		s.roots, err = client.ReadRootCAs(all["tls-ca"])
		s.must(nil, err)
	}
	s.Cluster = clustertest.New(t, clustertest.Options{Nodes: nodes, Settings: all, RootCAs: s.roots})
	s.api, err = client.New(s.URLs(), client.WithAPIKey(rootKey), client.WithRootCAs(s.roots))
	s.must(nil, err)
	t.Cleanup(s.api.Close)
	return s
}

func (s *site) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func draft(subject, predicate string, value assertion.ObjectValue, source string) *client.ClaimBuilder {
	return client.NewClaim(subject, predicate, value).Source(source, assertion.Clinical).Confidence(0.8).
		Metadata(map[string]string{"title": source})
}

func (s *site) state(author string, draft *client.ClaimBuilder) assertion.Hash {
	s.t.Helper()
	claim, err := draft.Sign(claimtest.Key(author))
	s.must(nil, err)
	s.must(s.api.Assert(s.t.Context(), claim))
	return claim.ContentHash()
}

// dispute has a label say 20 and a weaker trial 44, and returns the question's address.
func (s *site) dispute(subject string) string {
	s.state("ada", draft(subject, "rate", assertion.Number(20), "The label"))
	s.state("ben", draft(subject, "rate", assertion.Number(44), "The trial").Confidence(0.7))
	return question(subject, "rate")
}

func question(subject, predicate string) string {
	return "/console/question?" + url.Values{"subject": {subject}, "predicate": {predicate}}.Encode()
}

func (s *site) key(request v1.KeyRequest) *v1.KeySecret {
	key, err := s.api.CreateAPIKey(s.t.Context(), request)
	s.must(nil, err)
	return key
}

// browser keeps cookies, follows links and submits forms.
type browser struct {
	*site
	http *http.Client
	node string
}

func (s *site) visitor() *browser {
	jar, _ := cookiejar.New(nil)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: s.roots}}
	s.t.Cleanup(transport.CloseIdleConnections)
	return &browser{site: s, http: &http.Client{Jar: jar, Transport: transport}, node: s.URLs()[0]}
}

func (s *site) signIn(secret string) *browser {
	b := s.visitor()
	s.WaitFor("the node to accept the key", func() bool {
		return b.open("/console/key").press("Sign in", "key", secret).StatusCode == http.StatusOK
	})
	return b
}

type page struct {
	*http.Response
	b    *browser
	raw  string
	root *html.Node
}

func (b *browser) send(method, path, body string, headers ...string) *page {
	b.t.Helper()
	request, err := http.NewRequestWithContext(b.t.Context(), method, b.node+path, strings.NewReader(body))
	b.must(nil, err)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for pair := range slices.Chunk(headers, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	request.Host = request.Header.Get("Host")
	response, err := b.http.Do(request)
	b.must(nil, err)
	defer response.Body.Close()
	raw, err := io.ReadAll(response.Body)
	b.must(nil, err)
	root, err := html.Parse(strings.NewReader(string(raw)))
	b.must(nil, err)
	return &page{Response: response, b: b, raw: string(raw), root: root}
}

func (b *browser) open(path string) *page { return b.send(http.MethodGet, path, "") }

// counted opens a page until its figures are current.
func (b *browser) counted(path string) (p *page) {
	b.t.Helper()
	b.WaitFor(path+" to be counted", func() bool { p = b.open(path); return !p.has("being counted") })
	return p
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func elements(root *html.Node, tag string) (found []*html.Node) {
	for n := range root.Descendants() {
		if n.Type == html.ElementNode && n.Data == tag {
			found = append(found, n)
		}
	}
	return found
}

func text(root *html.Node) string {
	var all strings.Builder
	for n := range root.Descendants() {
		if n.Type == html.TextNode {
			all.WriteString(n.Data)
		}
	}
	return strings.Join(strings.Fields(all.String()), " ")
}

// in narrows the page to the element with an id.
func (p *page) in(id string) *page {
	p.b.t.Helper()
	for n := range p.root.Descendants() {
		if attribute(n, "id") == id {
			return &page{Response: p.Response, b: p.b, root: n}
		}
	}
	p.b.t.Fatalf("%s has no #%s: %.1500s", p.Request.URL, id, text(p.root))
	return nil
}

func (p *page) status(want int) *page {
	p.b.t.Helper()
	if p.StatusCode != want {
		p.b.t.Errorf("%.200s: status %d, want %d: %.500s", p.Request.URL, p.StatusCode, want, text(p.root))
	}
	return p
}

func (p *page) has(phrase string) bool { return strings.Contains(text(p.root), phrase) }

func (p *page) shows(phrases ...string) *page {
	p.b.t.Helper()
	for _, phrase := range phrases {
		if !p.has(phrase) {
			p.b.t.Errorf("%.200s does not show %q: %.1500s", p.Request.URL, phrase, text(p.root))
		}
	}
	return p
}

func (p *page) lacks(phrases ...string) *page {
	p.b.t.Helper()
	for _, phrase := range phrases {
		if p.has(phrase) {
			p.b.t.Errorf("%.200s shows %q: %.1500s", p.Request.URL, phrase, text(p.root))
		}
	}
	return p
}

func (p *page) find(tag, label string) *html.Node {
	p.b.t.Helper()
	for _, n := range elements(p.root, tag) {
		if strings.HasPrefix(text(n), label) {
			return n
		}
	}
	p.b.t.Fatalf("%.200s has no <%s> %q: %.1500s", p.Request.URL, tag, label, text(p.root))
	return nil
}

func (p *page) click(label string) *page {
	p.b.t.Helper()
	return p.b.open(attribute(p.find("a", label), "href"))
}

// press submits the form of a button with its hidden fields and the given names and values.
func (p *page) press(label string, typed ...string) *page {
	p.b.t.Helper()
	button := p.find("button", label)
	form := button
	for form.Data != "form" {
		form = form.Parent
	}
	values := url.Values{}
	for _, n := range append(elements(form, "input"), button) {
		if name := attribute(n, "name"); name != "" && (n == button || attribute(n, "type") == "hidden") {
			values.Add(name, attribute(n, "value"))
		}
	}
	for pair := range slices.Chunk(typed, 2) {
		values.Add(pair[0], pair[1])
	}
	return p.b.send(http.MethodPost, cmp.Or(attribute(button, "formaction"), attribute(form, "action")), values.Encode())
}

// crawl calls check for a page and for those of the console that are up to depth links away.
func (b *browser) crawl(path string, depth int, check func(*page)) {
	seen, level := map[string]bool{path: true}, []string{path}
	for range depth + 1 {
		var next []string
		for _, path := range level {
			p := b.open(path)
			check(p)
			if !strings.HasPrefix(p.Header.Get("Content-Type"), "text/html") {
				continue
			}
			for _, a := range elements(p.root, "a") {
				link, err := p.Request.URL.Parse(attribute(a, "href"))
				b.must(nil, err)
				if to := link.RequestURI(); link.Host == p.Request.URL.Host && link.Path != "/docs" && !seen[to] {
					seen[to], next = true, append(next, to)
				}
			}
		}
		level = next
	}
}

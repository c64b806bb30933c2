package pages

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

const decision = "subject=drug&predicate=rate&value=1"

func TestSessions(t *testing.T) {
	s := start(t, 1)
	address := s.dispute("drug")
	b := s.visitor()
	b.open("/console/api/v1/query").status(http.StatusUnauthorized)
	p := b.open(address).lacks("The label").
		press("Sign in", "key", "wrong").status(http.StatusForbidden).
		press("Sign in", "key", rootKey).shows("The label")

	cookie := p.Request.Response.Cookies()[0]
	if !cookie.HttpOnly || cookie.SameSite != http.SameSiteLaxMode || strings.Contains(cookie.Value, rootKey) {
		t.Errorf("the cookie is %v", cookie)
	}
	b.open("/console/api/v1/query").status(http.StatusOK)
	b.open("/console/api/v1/keys").status(http.StatusNotFound)
	b.open("/v1/query").status(http.StatusUnauthorized)
	b.send(http.MethodGet, "/v1/query", "", v1.HeaderAPIKey, cookie.Value).status(http.StatusUnauthorized)
	for _, path := range []string{"/v1/nothing", "/nothing", "//v1/query"} {
		if got := b.open(path).status(http.StatusNotFound).Header.Get("Content-Type"); got != v1.MediaProblem {
			t.Errorf("%s is answered with %s", path, got)
		}
	}
	for _, path := range []string{"/console/settle", "/console/sign-out", "/console/api/v1/vote"} {
		b.send(http.MethodPost, path, decision, "Sec-Fetch-Site", "same-site").status(http.StatusForbidden)
	}
	b.open(address).lacks("Settled").press("Sign out")
	b.open(address).shows("Sign in").lacks("The label")

	key := s.key(v1.KeyRequest{Role: assertion.RoleWrite})
	b = s.signIn(key.Secret)
	s.must(s.api.RevokeAPIKey(t.Context(), key.ID))
	s.WaitFor("the session to end with its key", func() bool { return b.open(address).has("Sign in") })
}

func TestRolesScopesAndQuotasHold(t *testing.T) {
	s := start(t, 1)
	address := s.dispute("drug")
	s.dispute("hushed")
	claim, _ := json.Marshal(claimtest.Claim(1))

	reader := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly}).Secret)
	reader.crawl(address, 1, func(p *page) { p.status(http.StatusOK).lacks("Settle on", "Settle…", "Vote for", "Quarantine") })
	reader.send(http.MethodPost, "/console/settle", decision).status(http.StatusForbidden)
	reader.send(http.MethodPost, "/console/api/v1/assert", string(claim), "Content-Type", v1.MediaJSON).status(http.StatusForbidden)

	scoped := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: "drug"}).Secret)
	scoped.crawl("/", 2, func(p *page) { p.status(http.StatusOK).lacks("hushed") })
	s.must(s.api.RegisterSource(t.Context(), &assertion.Source{Hash: client.SourceHash("doi:1"), Title: "A registered title"}))
	s.state("cy", client.NewClaim("drug", "rate", assertion.Number(1)).Source("doi:1", assertion.Expert))
	scoped.open(address).shows("A registered title")
	watch, err := scoped.http.Get(scoped.node + attribute(scoped.open(address).in("main").root, "data-watch"))
	s.must(nil, err)
	watch.Body.Close()
	if watch.StatusCode != http.StatusOK {
		t.Errorf("the page's watch is answered with %s", watch.Status)
	}
	scoped.open("/?q=rate").shows("1 result", "drug").lacks("hushed")
	scoped.open(question("hushed", "rate")).status(http.StatusForbidden)

	// Ten units are the sign-in and one read. The quota may be renewed once in between, on the hour.
	metered := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, QuotaPerHour: 10, RatePerSecond: 1}).Secret)
	s.signIn(rootKey).counted("/")
	metered.open("/").status(http.StatusOK).shows("drug", "hushed")
	if first, second := metered.open("/"), metered.open("/"); first.StatusCode == http.StatusOK && second.StatusCode == http.StatusOK {
		t.Error("pages are not charged")
	}
}

func TestTheClusterPageAsNodesFail(t *testing.T) {
	suite.System(t, suite.Slow)
	files := clustertest.NewNodeCertificates(t, 24*time.Hour).Settings()
	s := start(t, 3, "backup-url", t.TempDir(), "backup-interval", "1s",
		"tls-ca", files["tls-ca"], "tls-cert", files["tls-cert"], "tls-key", files["tls-key"],
		"http-tls-cert", files["tls-cert"], "http-tls-key", files["tls-key"])
	address := s.dispute("drug")
	b := s.signIn(rootKey)
	leader, followers := s.Leader(), s.Followers()
	for _, node := range s.Nodes {
		b.node = node.URL
		s.WaitFor(node.Name+" to accept the session", func() bool { return b.open(address).has("The label") })
	}
	b.node = followers[0].URL
	await := func(path, phrase string) (p *page) {
		s.WaitFor(path+" to show "+phrase, func() bool { p = b.open(path); return p.has(phrase) })
		return p
	}
	await("/console/cluster", "3 of 3 voters answer").shows("Runbook: certificate-expiry")
	await("/console/cluster", "held everything on").in("nodes").shows("leader", "voter", "agrees", "free")
	for _, node := range s.Nodes {
		if strings.Contains(s.Log(node), `"route":"/metrics"`) {
			t.Errorf("the page has asked %s at its HTTP port", node.Name)
		}
	}
	if nodes := text(b.open("/console/cluster").in("nodes").root); strings.Count(nodes, " free") != 3 {
		t.Errorf("the disks of all nodes should be shown: %s", nodes)
	}

	s.Kill(leader)
	await("/console/cluster", "2 of 3 voters answer").click("Runbook: node-down").status(http.StatusOK).shows("stemectl")
	s.Leader()
	b.open(address).press("Settle", "value", "20").shows("20 Settled")

	s.Kill(followers[1])
	await("/console/cluster", "the quorum is lost").shows("This node has no leader", "Runbook: quorum-lost")
	await("/console/cluster", "2 of 3 nodes are down")
	b.open(address).shows("may be out of date", "20 Settled")
	b.open("/?q=drug").shows("drug · rate 20")
	b.open("/console/work").shows("once there is a leader")
}

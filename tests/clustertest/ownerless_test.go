package clustertest

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// byNobody sends a claim with an agent id and a signature of zeros, and returns the
// status and the body of the answer.
func (c *Cluster) byNobody(n *Node, value int) (status int, body string) {
	c.t.Helper()
	claim := fmt.Sprintf(`{"subject":"Semaglutide","predicate":"dose","object":{"Number":%d},"confidence":1,"source_class":"Regulatory","source_hash":"%064d","timestamp":1700000000,`+
		`"signatures":[{"agent_id":"%064d","signature":"%0128d"}]}`, value, 1, 0, 0)
	answer, err := http.Post(n.URL+"/v1/assert", v1.MediaJSON, strings.NewReader(claim))
	if err != nil {
		c.t.Fatal(err)
	}
	defer answer.Body.Close()
	raw, err := io.ReadAll(answer.Body)
	if err != nil {
		c.t.Fatal(err)
	}
	return answer.StatusCode, string(raw)
}

// checkOldWord reads a receipt and an export of a node of before, which hold one
// claim that nobody signed and one that somebody did.
func (c *Cluster) checkOldWord(n *Node) {
	c.t.Helper()
	answer, err := c.Client(n).Skeptic(c.t.Context(), client.Query{Subject: "Semaglutide", Predicate: "dose", Receipt: true})
	if err != nil {
		c.t.Fatal(err)
	}
	found, err := receipt.Verify(answer.Receipt)
	if err == nil || found == nil || found.Ownerless != 1 || !strings.Contains(err.Error(), "1 of its signatures are not valid, because nobody owns their keys") {
		c.t.Errorf("a receipt that counts a claim of nobody: %+v, %v", found, err)
	}
	exported, err := http.Get(n.URL + "/v1/export") // the client sends a parameter that version 0.1 does not know
	if err != nil {
		c.t.Fatal(err)
	}
	defer exported.Body.Close()
	report, err := export.Read(exported.Body, export.Options{})
	if err == nil {
		err = report.Err()
	}
	if err != nil || report.Ownerless != 1 || report.Trailer.Signatures != 2 {
		c.t.Errorf("an export with a claim of nobody: %+v, %v", report, err)
	}
}

// A node of version 0.1 has accepted a claim by a key that nobody owns. After the upgrade it keeps the
// claim without counting it, and refuses more of them.
func TestClaimsOfNobodyThroughAnUpgrade(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	c := New(t, Options{Nodes: 1})
	n := c.Nodes[0]
	current := n.Binary
	c.startReleased(versions.V01)

	voices := func() uint64 {
		t.Helper()
		answer, err := c.Client(n).Skeptic(t.Context(), client.Query{Subject: "Semaglutide", Predicate: "dose"})
		if err != nil {
			t.Fatal(err)
		}
		return answer.Voices
	}
	honest := claimtest.Claim(1)
	honest.Subject, honest.Predicate, honest.Signatures = "Semaglutide", "dose", nil
	honest.Sign(claimtest.Key(1), honest.Timestamp)
	if _, err := c.Client().Assert(t.Context(), honest); err != nil {
		t.Fatal(err)
	}
	if status, body := c.byNobody(n, 1); status != http.StatusCreated {
		t.Fatalf("version 0.1 answers %d: %s", status, body)
	}
	if got := voices(); got != 2 {
		t.Fatalf("%d voices before the upgrade, want 2: the test shows nothing", got)
	}
	c.checkOldWord(n)

	c.become(n, current)
	if got := voices(); got != 1 {
		t.Errorf("%d voices after the upgrade, want 1", got)
	}
	if status, body := c.byNobody(n, 2); status != http.StatusBadRequest || !strings.Contains(body, assertion.CodeAgentOwnerless) {
		t.Errorf("the current version answers %d: %s", status, body)
	}
	claims, err := c.Client().Query(t.Context(), client.Query{Subject: "Semaglutide", Predicate: "dose"})
	if err != nil {
		t.Fatal(err)
	}
	invalid := 0
	for _, claim := range claims.Assertions {
		if claim.SignatureValid != nil && !*claim.SignatureValid {
			invalid++
		}
	}
	if len(claims.Assertions) != 2 || invalid != 1 {
		t.Errorf("%d claims, %d of them not valid; want 2 and 1", len(claims.Assertions), invalid)
	}
}

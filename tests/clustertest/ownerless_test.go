package clustertest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// byNobody sends a claim with an agent id and a signature of zeros, and returns the
// status and the body of the answer.
func (c *Cluster) byNobody(n *Node, value int) (status int, body string) {
	c.t.Helper()
	claim := fmt.Sprintf(`{"subject":"Semaglutide","predicate":"dose","object":{"Number":%d},"confidence":1,"source_class":"Regulatory","source_hash":"%064d","timestamp":1700000000,`+
		`"signatures":[{"agent_id":"%064d","signature":"%0128d"}]}`, value, 1, 0, 0)
	return c.request(n, c.rootKey, "POST /v1/assert", claim)
}

// recordOwnerless stores one claim that nobody signed and one that somebody did, with a receipt and an export of both.
func recordOwnerless(c *Cluster, u ctlUser) {
	t, n := c.t, c.Nodes[0]
	honest := claimtest.Claim(1)
	honest.Subject, honest.Predicate, honest.Signatures = "Semaglutide", "dose", nil
	honest.Sign(claimtest.Key(1), honest.Timestamp)
	u.assert(honest)
	if status, body := c.byNobody(n, 1); status != http.StatusCreated {
		t.Fatalf("the claim of nobody: %d %s", status, body)
	}

	u.write("answer.json", u.get("/v1/skeptic?subject=Semaglutide&predicate=dose&receipt=true"))
	u.write(oldExport, u.get("/v1/export"))
}

// A node of version 0.1 has accepted a claim by a key that nobody owns. After the upgrade it keeps the
// claim without counting it, and refuses more of them.
func TestClaimsOfNobodyThroughAnUpgrade(t *testing.T) {
	t.Parallel()
	c, u := openRecording(t, versions.V01, withOwnerless)
	n := c.Nodes[0]

	old := saved[v1.SkepticResponse](u, "answer.json")
	if old.Voices != 2 {
		t.Fatalf("%d voices before the upgrade, want 2: the test shows nothing", old.Voices)
	}
	found, err := receipt.Verify(old.Receipt)
	if err == nil || found == nil || found.Ownerless != 1 || !strings.Contains(err.Error(), "1 of its signatures are not valid, because nobody owns their keys") {
		t.Errorf("a receipt that counts a claim of nobody: %+v, %v", found, err)
	}

	report, err := export.Read(strings.NewReader(u.read(oldExport)), export.Options{})
	c.do(err)
	if report.Err() != nil || report.Ownerless != 1 || report.Trailer.Signatures != 2 {
		t.Errorf("an export with a claim of nobody: %+v, %v", report, report.Err())
	}

	c.startRecorded()
	answer, err := c.Client().Skeptic(t.Context(), client.Query{Subject: "Semaglutide", Predicate: "dose"})
	c.do(err)
	if answer.Voices != 1 {
		t.Errorf("%d voices after the upgrade, want 1", answer.Voices)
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

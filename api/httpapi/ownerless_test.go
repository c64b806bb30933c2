package httpapi_test

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// nobody is the agent id of zeros, a point of order 4: under the rules of ZIP 215 the
// signature of zeros holds for it, whatever was signed.
var nobody assertion.AgentID

// byNobody adds the signature of zeros.
func byNobody(a *assertion.Assertion) *assertion.Assertion {
	a.Signatures = append(a.Signatures, assertion.Signature{AgentID: nobody, Version: assertion.SignatureV2})
	return a
}

// Wherever a key or signature comes in, one that nobody owns is refused.
func TestKeysThatNobodyOwnsAreRefused(t *testing.T) {
	f := newFixture(t)
	all := fmt.Sprintf(`{"subject":"Semaglutide","predicate":"nausea_rate","object":{"type":"Number","value":0},"confidence":1,"source_class":"Regulatory",`+
		`"source_hash":%q,"timestamp":%d,"signatures":[{"agent_id":%q,"signature":%q}]}`, strings.Repeat("0", 64), now, strings.Repeat("0", 64), strings.Repeat("0", 128))
	p := refused(t, f.assert(all), http.StatusBadRequest, assertion.CodeAgentOwnerless)
	if p.Field != "signatures[0].agent_id" || p.Fix == "" {
		t.Errorf("%+v", p)
	}
	for _, agent := range []assertion.AgentID{{}, {1}, {31: 0x80}, notCanonical()} {
		a := claim()
		a.Signatures = []assertion.Signature{{AgentID: agent, Version: assertion.SignatureV2}}
		refused(t, f.assert(text(t, a)), http.StatusBadRequest, assertion.CodeAgentOwnerless)
	}
	refused(t, f.assert(text(t, byNobody(signed(claim(), "alice")))), http.StatusBadRequest, assertion.CodeAgentOwnerless)
	unchanged(t, f, 0)

	batch := read[v1.BatchResponse](t, f.do(http.MethodPost, "/v1/assert/batch", text(t, signed(claim(), "alice"))+"\n"+text(t, byNobody(claim())), ndjsonType), http.StatusOK)
	if batch.Results[0].Status != v1.StatusCreated || batch.Results[1].Code != assertion.CodeAgentOwnerless || batch.Results[1].Field != "signatures[0].agent_id" {
		t.Errorf("%+v", batch.Results)
	}
	hash := claim().ContentHash()
	some := assertion.SignatureBytes{1} // R is the neutral element, S is 0
	for path, body := range map[string]any{
		"/v1/vote":      assertion.Vote{AssertionHash: hash, AgentID: nobody, Weight: 1, Timestamp: now, Signature: some},
		"/v1/epoch":     assertion.Epoch{Name: "e", AgentID: nobody, Timestamp: now, Signature: some},
		"/v1/supersede": assertion.Supersession{Superseded: hash, Type: assertion.Retracts, AgentID: nobody, Timestamp: now, Signature: some},
	} {
		if p := refused(t, f.do(http.MethodPost, path, text(t, body), jsonType), http.StatusBadRequest, assertion.CodeAgentOwnerless); p.Field != "agent_id" {
			t.Errorf("%s: %+v", path, p)
		}
	}
	alien := notCanonical()
	refused(t, f.do(http.MethodPost, "/v1/trust/endorsements", text(t, assertion.Endorsement{AgentID: claimtest.Agent("alice"), Endorsed: alien, Timestamp: now, Signature: some}), jsonType),
		http.StatusBadRequest, assertion.CodeEndorsementInvalid)
	refused(t, f.do(http.MethodPost, "/v1/trust/seeds", text(t, assertion.Seeds{Agents: []assertion.AgentID{alien}}), jsonType), http.StatusBadRequest, assertion.CodeInvalidField)
	refused(t, f.do(http.MethodPost, "/v1/keys", text(t, v1.KeyRequest{Role: assertion.RoleWrite, AgentID: &alien}), jsonType), http.StatusBadRequest, assertion.CodeAPIKeyInvalid)
	unchanged(t, f, 1)
}

// What was stored before is there to be read, says that it is not valid, and
// changes no answer, whether it comes from aggregates or from the claims.
func TestStoredClaimsOfNobody(t *testing.T) {
	f := newFixture(t)
	nausea(f)
	lenses := append([]string{"epoch,recency"}, lens.Names()...)
	answers := func() (all []string) {
		for _, name := range lenses {
			if name == "constraints" {
				continue
			}
			for _, more := range []string{"", "&min_confidence=0.01"} {
				r := f.resolved(name, more)
				all = append(all, fmt.Sprintf("%s%s: %v of %d voices, %.9g, conflict %.9g", name, more, r.Winner.Object, r.Explanation.Voices, r.Confidence, r.ConflictScore))
			}
		}
		return all
	}
	before := answers()
	forged := byNobody(claim(func(a *assertion.Assertion) { a.Object, a.Confidence, a.Timestamp = assertion.Number(0), 1, now }))
	hash := forged.ContentHash()
	other := read[v1.QueryResponse](t, f.get("/v1/query?"+question), http.StatusOK).Assertions[0].Hash
	f.record(forged, &assertion.Vote{AssertionHash: hash, AgentID: nobody, Weight: 1, Timestamp: now, Signature: assertion.SignatureBytes{1}},
		&assertion.Vote{AssertionHash: other, AgentID: nobody, Weight: 1, Timestamp: now, Signature: assertion.SignatureBytes{1}})
	for i, after := range answers() {
		if after != before[i] {
			t.Errorf("%s, before it was\n%s", after, before[i])
		}
	}

	w := f.get("/v1/assertions/" + hash.String())
	newContract(t, f).holds(http.MethodGet, "/v1/assertions/{hash}", w)
	if !strings.Contains(w.Body.String(), `"signature_valid":false`) {
		t.Errorf("%s", w.Body)
	}
	if stored := read[v1.AssertionDetail](t, w, http.StatusOK); stored.Hash != hash || !stored.Signatures[0].Ownerless || stored.VoteWeight != 0 {
		t.Errorf("%+v", stored)
	}
	listed := 0
	for _, c := range read[v1.QueryResponse](t, f.get("/v1/query?"+question), http.StatusOK).Assertions {
		if forged := c.Hash == hash; forged != (c.SignatureValid != nil && !*c.SignatureValid) {
			t.Errorf("%+v", c)
		} else if forged {
			listed++
		}
	}
	if listed != 1 {
		t.Errorf("the claim is listed %d times", listed)
	}

	answer := read[v1.SkepticResponse](t, f.get("/v1/skeptic?receipt=true&"+question), http.StatusOK)
	if report, err := receipt.Verify(answer.Receipt); err != nil || report.Ownerless != 1 || report.Claims != 7 {
		t.Errorf("receipt: %+v, %v", report, err)
	}
	if report, _ := f.exported(""); report.Ownerless != 3 {
		t.Errorf("export: %d signatures by nobody, want those of a claim and two votes", report.Ownerless)
	}

	// Who co-signs the claim gives it a voice, and only then it counts.
	good := *forged
	good.Signatures = nil
	f.put(signed(&good, "late"))
	stored := read[v1.AssertionDetail](t, f.get("/v1/assertions/"+hash.String()), http.StatusOK)
	if stored.SignatureValid != nil || !stored.Signatures[0].Ownerless || stored.Signatures[1].Ownerless {
		t.Errorf("%+v", stored)
	}
	if got := f.skeptic(""); got.Voices != 7 {
		t.Errorf("%d voices, want 7", got.Voices)
	}
}

// A restore takes in what somebody signed, without the signatures of nobody.
func TestRestoreLeavesOutSignaturesOfNobody(t *testing.T) {
	f := newFixture(t)
	var body []byte
	for _, a := range []*assertion.Assertion{byNobody(signed(claim(), "alice")), byNobody(saying("forged"))} {
		record, err := assertion.AppendEntry(nil, a)
		if err != nil {
			t.Fatal(err)
		}
		body = append(binary.BigEndian.AppendUint32(body, uint32(len(record))), record...)
	}
	got := read[v1.RestoreResponse](t, f.do(http.MethodPost, "/v1/cluster/restore", string(body), "Content-Type: "+v1.MediaBinary), http.StatusOK)
	if got.Added != 1 || len(got.Refused) != 1 || got.Refused[0].Code != assertion.CodeAgentOwnerless {
		t.Errorf("%+v", got)
	}
	if stored := read[v1.AssertionDetail](t, f.get("/v1/assertions/"+claim().ContentHash().String()), http.StatusOK); len(stored.Signatures) != 1 || stored.Signatures[0].Ownerless {
		t.Errorf("%+v", stored)
	}
}

// notCanonical returns an id that is of no small order, but that no key pair has because of its encoding.
func notCanonical() (id assertion.AgentID) {
	for i := range id {
		id[i] = 0xff
	}
	return id
}

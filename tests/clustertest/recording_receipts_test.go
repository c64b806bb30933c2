package clustertest

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// receiptsOf is where package receipt finds the receipts of a release, which its tests verify.
func receiptsOf(release versions.Release) string {
	return filepath.Join("..", "..", "api", "receipt", "testdata", release.Name+".ndjson.gz")
}

// receiptTopics are predicates, each with values that some version of the rules has treated differently.
var receiptTopics = []struct {
	schema assertion.Schema
	values []any
}{
	{assertion.Schema{Name: "count"}, []any{100, 100.4, "100", 7500, "7,500 employees", "-", "NULL"}},
	{assertion.Schema{Name: "weight"}, []any{"1 kg", "1000 g", "2.2 lb", "unknown", "$12.695"}},
	{assertion.Schema{Name: "open"}, []any{true, "yes", "Y", "N", false}},
	{assertion.Schema{Name: "size"}, []any{1e-7, 2e15, 3e-9}},
	{assertion.Schema{Name: "name", Type: assertion.TypeText}, []any{"Ada", "ada", "N/A", "unknown", "None"}},
	{assertion.Schema{Name: "price", Type: assertion.TypeNumber, Changes: true, Tolerance: "1%"}, []any{100, 100.6, 101.2, 120}},
	{assertion.Schema{Name: "home", Changes: true}, []any{"Oslo", "Bergen", "oslo", "-"}},
	{assertion.Schema{Name: "allergy", Values: assertion.ValuesMany}, []any{"milk", "soy", "Milk", "peanuts"}},
	{assertion.Schema{Name: "born", Type: assertion.TypeDate}, []any{"1990", "1990-05", "1990-05-03", "3 May 1991"}},
	{assertion.Schema{Name: "rank", Decay: "180d"}, []any{1, 2, 3}},
}

// receiptLenses are asked in turn, besides the default answer.
var receiptLenses = []string{
	"consensus", "recency", "authority", "votes", "confidence", "trust", "consensus&tolerance=1%25", "recency&as_of=1710000000", "authority&hierarchy=true",
}

// recordReceipts asks a new node of a release 50 random questions in three ways, and returns the receipts as compressed lines.
func recordReceipts(t *testing.T, release versions.Release) []byte {
	t.Helper()
	c := New(t, Options{Nodes: 1, Settings: withoutQuotas("defense", "off")})
	u := c.startReleased(release)
	random := rand.New(rand.NewPCG(uint64(release.CommandFormat), 0))

	for _, topic := range receiptTopics {
		needs03 := topic.schema.Changes || topic.schema.Type == assertion.TypeDate
		if release.Since(versions.V011) && topic.schema.Name == "count" {
			topic.schema.Prefer = []string{"source-3", "source-4"}
		}
		if release.Since(versions.V03) || release == versions.V02 && !needs03 {
			u.describe(topic.schema)
		}
	}

	var packed bytes.Buffer
	lines := gzip.NewWriter(&packed)
	for i := range 50 {
		topic, subject := receiptTopics[i%len(receiptTopics)], fmt.Sprint("thing-", i)
		claims := randomClaims(u, random, subject, topic.schema.Name, topic.values)
		u.assert(claims...)
		if i%7 == 0 && release.Since(versions.V02) {
			decision := &assertion.Settlement{Subject: subject, Predicate: topic.schema.Name, Value: &claims[0].Object, Reason: "checked"}
			if i%14 == 0 && release.Since(versions.V011) { // none of these is on a list
				decision.ValidUntil = distantEnd
			}
			_, err := u.client().Settle(t.Context(), decision)
			c.do(err)
		}

		routes := []string{"skeptic?", "query?lens=" + receiptLenses[i%len(receiptLenses)] + "&", "layered?"}
		if release.Since(versions.V03) {
			routes[2] = "answer?"
		}
		for _, route := range routes {
			var answer struct{ Receipt json.RawMessage }
			c.do(json.Unmarshal([]byte(u.get(fmt.Sprintf("/v1/%ssubject=%s&predicate=%s&receipt=true", route, subject, topic.schema.Name))), &answer))
			_, err := fmt.Fprintf(lines, "%s\n", answer.Receipt)
			c.do(err)
		}
	}
	c.do(lines.Close())
	return packed.Bytes()
}

// randomClaims are a few claims of all classes and ages, with the qualifiers and marks that the user's release knows.
func randomClaims(u ctlUser, random *rand.Rand, subject, predicate string, values []any) (claims []*assertion.Assertion) {
	classes := []assertion.SourceClass{assertion.Regulatory, assertion.Clinical, assertion.Expert, assertion.Community, assertion.Anecdotal}
	day := func(at uint64) string { return time.Unix(int64(at), 0).UTC().Format(time.DateOnly) }
	for i := range 3 + random.IntN(4) {
		source, at := random.IntN(len(classes)), uint64(1_700_000_000+5_000_000*random.IntN(5)+i)
		claim := plainClaim(subject, predicate, values[random.IntN(len(values))], source, at)
		claim.SourceClass, claim.Confidence = classes[source], 0.5+0.25*float64(random.IntN(3))

		signer := random.IntN(4)
		switch variant := random.IntN(10); {
		case variant == 0 && i > 0:
			claim.DerivedFrom = []assertion.Hash{claims[0].ContentHash()}
		case variant == 1 && u.release.Since(versions.V02):
			claim.SourceMetadata = []byte(`{"denies":true}`)
		case variant == 2 && u.release.Since(versions.V02):
			claim.SourceMetadata = fmt.Appendf(nil, `{"valid_from":%q,"valid_until":%q}`, day(at), day(at+8_000_000))
		case variant == 3 && u.release.Since(versions.V03):
			u.c.do(claim.JoinList("list"))
		case variant <= 5 && u.release.Since(versions.V07):
			claim.SourceMetadata = []byte(`{"stemedb:complete":true}`)
			signer = source // a node refuses to let a second key set a source's value
		case variant == 6 && u.release.Since(versions.V010): // it ends an earlier fact
			fact := *claim
			fact.Timestamp -= 1000
			claims = append(claims, signedBy(signer, &fact))
			claim.SourceMetadata = fmt.Appendf(nil, `{"valid_until":%q}`, day(at))
		case variant == 7 && u.release.Since(versions.V010): // it replaces an answer that an administrator has amended
			amendment := plainClaim(subject, predicate, values[0], source, at-1000)
			amendment.SourceMetadata = fmt.Appendf(nil, `{%q:%q}`, assertion.MetaAmends, assertion.AgentOf(numberedKey(signer)))
			u.c.do(amendment.JoinList("amended"))
			claims = append(claims, signedBy(9, amendment))
		}
		claims = append(claims, signedBy(signer, claim))
	}
	return claims
}

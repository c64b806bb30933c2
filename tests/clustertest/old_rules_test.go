package clustertest

import (
	"errors"
	"fmt"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// oldTime is the date of recorded claims.
const oldTime = 1_700_000_000

// plainClaim is an unsigned claim by a numbered source. Its class does not age, so its answers are the same on every day.
func plainClaim(subject, predicate string, value any, source int, at uint64) *assertion.Assertion {
	claim := &assertion.Assertion{
		Subject: subject, Predicate: predicate, Confidence: 0.9, Timestamp: at,
		SourceHash: client.SourceHash(fmt.Sprint("source-", source)), SourceClass: assertion.Regulatory,
	}
	switch value := value.(type) {
	case int:
		claim.Object = assertion.Number(float64(value))
	case float64:
		claim.Object = assertion.Number(value)
	case bool:
		claim.Object = assertion.Boolean(value)
	default:
		claim.Object = assertion.Text(fmt.Sprint(value))
	}
	return claim
}

func numberedKey(signer int) assertion.PrivateKey {
	return claimtest.Key(fmt.Sprint("signer-", signer))
}

func signedBy(signer int, claim *assertion.Assertion) *assertion.Assertion {
	claim.Sign(numberedKey(signer), claim.Timestamp)
	return claim
}

// storeLargeQuestions stores questions that are answered from the sums in the index, whose layout has changed most
// often. One has many sources, and one is a history that returns to earlier values.
func storeLargeQuestions(u ctlUser) {
	u.c.t.Helper()
	var claims []*assertion.Assertion
	for i := range lakeClaims {
		claim := plainClaim("lake", "fish", []string{"perch", "perch", "pike"}[i%3], i, oldTime)
		if i%30 == 3 && u.release.Since(versions.V02) {
			claim.DerivedFrom = []assertion.Hash{claims[0].ContentHash()}
		}
		claims = append(claims, signedBy(0, claim))
	}
	if !u.release.Since(versions.V03) {
		u.assert(claims...)
		return
	}

	for source := range 3 {
		for _, value := range []string{"pike", "eel"} {
			claim := plainClaim("lake", "fish", value, lakeClaims+source, oldTime)
			u.c.do(claim.JoinList("catch"))
			claims = append(claims, signedBy(0, claim))
		}
	}

	u.describe(assertion.Schema{Name: "gate", Changes: true})
	for i := range lakeClaims {
		claims = append(claims, signedBy(0, plainClaim("sluice", "gate", []string{"open", "shut", "ajar", "shut"}[i%4], 0, oldTime+uint64(60*i))))
	}

	for i, value := range []string{"open", "ajar"} { // its newest statement is a list
		claim := plainClaim("sluice", "gate", value, 0, oldTime+uint64(60*lakeClaims+i))
		u.c.do(claim.JoinList("both"))
		claims = append(claims, signedBy(0, claim))
	}
	u.assert(claims...)
}

func (u ctlUser) describe(schema assertion.Schema) {
	u.c.t.Helper()
	u.c.do(schema.Normalize())
	_, err := u.client().DescribePredicate(u.c.t.Context(), &schema)
	u.c.do(err)
}

// storeWhatFormatsDecide sends writes whose outcome depends on the cluster version. Whatever the release makes of them
// is in its recorded state, which the current version must reach from the same log.
func storeWhatFormatsDecide(u ctlUser) {
	c, db, ctx := u.c, u.client(), u.c.t.Context()
	c.t.Helper()
	mayRefuse := func(_ any, err error) {
		c.t.Helper()
		if !errors.As(err, new(*client.Error)) {
			c.do(err)
		}
	}

	// A revocation that changes the sums of a large question.
	var sightings []*assertion.Assertion
	for i := range lakeClaims {
		sightings = append(sightings, signedBy(0, plainClaim("bay", "fish", "cod", i, oldTime)))
	}
	forged := signedBy(9, plainClaim("bay", "fish", "shark", lakeClaims, oldTime))
	u.assert(append(sightings, forged)...)
	u.run("signing-keys", "revoke", assertion.AgentOf(numberedKey(9)).String(), "--from", forged.ContentHash().String())

	// A correction that goes back to a claim which is withdrawn.
	first, second := signedBy(1, plainClaim("barrel", "cellar", "A", 1, oldTime)), signedBy(1, plainClaim("barrel", "cellar", "B", 1, oldTime))
	u.assert(first)
	for _, pair := range [][2]*assertion.Assertion{{second, first}, {first, second}} {
		wrong, err := client.SupersedeBy(numberedKey(1), pair[0], "looked again", pair[1].ContentHash())
		c.do(err)
		mayRefuse(db.Correct(ctx, pair[0], wrong...))
	}

	// A condition on a question that was decided under a name which two schemas connect.
	_, err := db.Settle(ctx, &assertion.Settlement{Subject: "door", Predicate: "hue", Value: new(assertion.Text("red")), Reason: "seen"})
	c.do(err)
	u.describe(assertion.Schema{Name: "paint", Aliases: []string{"hue"}})
	u.describe(assertion.Schema{Name: "shade", Aliases: []string{"paint"}})
	mayRefuse(db.SettleIf(ctx, &assertion.Settlement{Subject: "door", Predicate: "shade", Value: new(assertion.Text("blue")), Reason: "seen again"}, 0))

	// An owner who restores a claim that an administrator has withdrawn for the reason of a reinstated text.
	claim := signedBy(1, plainClaim("mill", "wheel", "oak", 1, oldTime))
	u.assert(claim)
	withdrawal := &assertion.Supersession{Superseded: claim.ContentHash(), Type: assertion.Retracts, Reason: prose.UpdateRedone, Timestamp: oldTime + 1}
	withdrawal.Sign(numberedKey(2))
	_, err = db.Supersede(ctx, withdrawal)
	c.do(err)

	restoration := &assertion.Supersession{Superseded: claim.ContentHash(), Type: assertion.Restores, Reason: "it is right", Timestamp: oldTime + 2}
	restoration.Sign(numberedKey(1))
	writer := c.newKey(db, v1.KeyRequest{Role: assertion.RoleWrite})
	mayRefuse(as(c.t.(*testing.T), writer.Secret, u.nodes[0]).Supersede(ctx, restoration))
}

// oldDecisions are two decided questions. On the second, a new source has disagreed since.
type oldDecisions struct{ name string }

func (d oldDecisions) store(u ctlUser) {
	u.c.t.Helper()
	for _, subject := range []string{d.name + "-weir", d.name + "-dam"} {
		u.assert(signedBy(1, plainClaim(subject, "height", 2, 1, oldTime)), signedBy(2, plainClaim(subject, "height", 3, 2, oldTime)))
		decision := &assertion.Settlement{Subject: subject, Predicate: "height", Value: new(assertion.Number(2)), Reason: "in m", By: "Noor"}
		_, err := u.client().Settle(u.c.t.Context(), decision)
		u.c.do(err)
	}
	u.assert(signedBy(3, plainClaim(d.name+"-dam", "height", 4, 3, oldTime+1)))
}

func (d oldDecisions) mustHold(where string, u ctlUser) {
	u.c.t.Helper()
	d.mustHaveVerdict(where, u, "-weir", v1.VerdictSettled)
	d.mustHaveVerdict(where, u, "-dam", v1.VerdictChallenged)
}

// mustGoOn lets a new source agree with the decision, and the overruled one repeat itself. Then a new one disagrees.
func (d oldDecisions) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	u.assert(signedBy(3, plainClaim(d.name+"-weir", "height", 2, 3, oldTime+1)))
	u.assert(signedBy(2, plainClaim(d.name+"-weir", "height", 3, 2, oldTime+1)))
	d.mustHaveVerdict(where+" after claims that say nothing new", u, "-weir", v1.VerdictSettled)

	u.assert(signedBy(4, plainClaim(d.name+"-weir", "height", 5, 4, oldTime+2)))
	d.mustHaveVerdict(where+" after a claim that disagrees", u, "-weir", v1.VerdictChallenged)
}

func (d oldDecisions) mustHaveVerdict(where string, u ctlUser, subject, want string) {
	u.c.t.Helper()
	got, err := u.client().Answer(u.c.t.Context(), client.Query{Subject: d.name + subject, Predicate: "height"})
	u.c.do(err)
	if got.Answer.Text != "2" || got.Verdict != want {
		u.c.t.Errorf("%s answers %q (%s) for %s, want 2 (%s)", where, got.Answer.Text, got.Verdict, d.name+subject, want)
	}
}

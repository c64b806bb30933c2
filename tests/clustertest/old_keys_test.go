package clustertest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// keyChanges are a revocation and a rotation, with the claims that they affect. All of these are
// about the stock of a few sheds.
type keyChanges struct {
	claims []assertion.Hash
	// stocks has the values that count afterwards, by subject.
	stocks      map[string][]string
	stolen, old assertion.PrivateKey
}

// keyChangesOf returns what changeKeys has done, without its claims.
func keyChangesOf(u ctlUser, name string, forged int) *keyChanges {
	u.c.t.Helper()
	return &keyChanges{
		stolen: u.loadKey(name + "-stolen.pem"), old: u.loadKey(name + "-old.pem"),
		stocks: map[string][]string{
			name + "-kept": {"1"}, name + "-rotated": {"2"}, shed(name, 0): nil, shed(name, forged/2): nil, shed(name, forged-1): {"1"},
		},
	}
}

func shed(name string, number int) string { return fmt.Sprint(name, "-shed-", number) }

// changeKeys lets a thief forge some claims, and an agent write with two keys. Then the user revokes the stolen key,
// and rotates the agent's first key to its second. The names of the subjects and of the key files begin with name.
func changeKeys(u ctlUser, db *client.Client, name string, forged int) *keyChanges {
	c := u.c
	c.t.Helper()
	file := func(role string) string { return name + "-" + role + ".pem" }
	for _, role := range []string{"stolen", "old", "next"} {
		u.run("keys", "generate", file(role))
	}

	k, next := keyChangesOf(u, name, forged), u.loadKey(file("next"))
	write := func(claims ...*assertion.Assertion) {
		answer, err := db.AssertBatch(client.Vouch(c.t.Context()), claims)
		c.do(err)
		for _, result := range answer.Results {
			if result.Status != v1.StatusCreated {
				c.t.Fatalf("a claim of %s: %+v", name, result)
			}
			k.claims = append(k.claims, *result.Hash)
		}
	}
	kept, rotated := name+"-kept", name+"-rotated"
	write(stock(k.stolen, kept, 1), stock(k.old, shed(name, forged-1), 1), stock(k.old, rotated, 1), stock(next, rotated, 2))
	honest := len(k.claims)
	write(stock(k.stolen, kept, 9))
	var lies []*assertion.Assertion
	for i := range forged {
		lies = append(lies, stock(k.stolen, shed(name, i), 9))
	}
	write(lies...)

	u.run("signing-keys", "revoke", assertion.AgentOf(k.stolen).String(), "--from", k.claims[honest].String())
	u.run("signing-keys", "rotate", file("old"), file("next"))
	return k
}

// stock is a claim about a shed. A larger count is the later one.
func stock(key assertion.PrivateKey, subject string, count uint64) *assertion.Assertion {
	claim := &assertion.Assertion{
		Subject: subject, Predicate: "stock", Object: assertion.Number(float64(count)), SourceHash: client.SourceHash("inventory"),
		SourceClass: assertion.Regulatory, Confidence: 0.9, Timestamp: 1_700_000_000 + count,
	}
	claim.Sign(key, claim.Timestamp)
	return claim
}

// mustReflect fails the test unless a node counts no forged claim, takes the two keys of the
// rotation for one voice, and refuses both revoked keys.
func (c *Cluster) mustReflect(where string, db *client.Client, k *keyChanges) {
	c.t.Helper()
	c.mustHaveValues(where, db, "stock", k.stocks)
	thief := assertion.AgentOf(k.stolen)
	listed, err := db.Query(c.t.Context(), client.Query{Agent: &thief})
	c.do(err)
	if len(listed.Assertions) != 1 {
		c.t.Errorf("%s lists %d claims of the stolen key, want the one from before the theft", where, len(listed.Assertions))
	}
	for _, key := range []assertion.PrivateKey{k.stolen, k.old} {
		if _, err := db.Assert(c.t.Context(), stock(key, "late-shed", 3)); !errors.Is(err, client.Code(v1.CodeSigningKeyRevoked)) {
			c.t.Errorf("%s answers a revoked key with: %v", where, err)
		}
	}
}

// mustHaveValues compares the values that count for some subjects with those that are wanted.
func (c *Cluster) mustHaveValues(where string, db *client.Client, predicate string, want map[string][]string) {
	c.t.Helper()
	got := map[string][]string{}
	for subject := range want {
		answer, err := db.Skeptic(c.t.Context(), client.Query{Subject: subject, Predicate: predicate})
		c.do(err)
		got[subject] = nil
		for _, value := range answer.Claims {
			got[subject] = append(got[subject], value.Object.String())
		}
		slices.Sort(got[subject])
	}
	if diff := cmp.Diff(want, got); diff != "" {
		c.t.Errorf("%s, values of %s (-want +got):\n%s", where, predicate, diff)
	}
}

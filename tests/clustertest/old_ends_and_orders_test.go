package clustertest

import (
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// addedBy011 is data of the kinds that came with version 0.11: a decision that ends, and allowed values that have an order.
type addedBy011 struct{ addedBy07 }

// distantEnd is when recorded decisions end, so that they are in force whenever a test opens them.
var distantEnd = uint64(time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC).Unix())

func (a addedBy011) store(u ctlUser) {
	u.c.t.Helper()
	u.run("names", "predicate", "set", a.named("wear"), "--allow", "slight,bad,dire", "--ordered")
	for part, wear := range map[string]string{"rope": "slight", "chain": "bad", "winch": "dire"} {
		u.assert(signedBy(1, plainClaim(a.named(part), a.named("wear"), wear, 1, oldTime)))
	}

	_, err := u.client().Settle(u.c.t.Context(), &assertion.Settlement{
		Subject: a.named("winch"), Predicate: a.named("wear"), Value: new(assertion.Text("slight")), ValidUntil: distantEnd, Reason: "patched for now",
	})
	u.c.do(err)
}

func (a addedBy011) mustHold(where string, u ctlUser) {
	u.c.t.Helper()
	a.mustBeBadlyWorn(where, u, nil, "chain")
	a.mustBeBadlyWorn(where+" after the decision's end", u, &distantEnd, "chain", "winch")
}

// mustGoOn replaces the decision by one without an end.
func (a addedBy011) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	_, err := u.client().Settle(u.c.t.Context(), &assertion.Settlement{
		Subject: a.named("winch"), Predicate: a.named("wear"), Value: new(assertion.Text("slight")), Reason: "rebuilt",
	})
	u.c.do(err)
	a.mustBeBadlyWorn(where+" after further writes", u, &distantEnd, "chain")
}

// mustBeBadlyWorn asks with a comparison that the alphabet would answer otherwise.
func (a addedBy011) mustBeBadlyWorn(where string, u ctlUser, asOf *uint64, parts ...string) {
	u.c.t.Helper()
	found, err := u.client().Find(u.c.t.Context(), client.FindQuery{Query: client.Query{AsOf: asOf}, Where: []string{a.named("wear") + ">=bad"}})
	u.c.do(err)

	var got []string
	for _, match := range found.Matches {
		got = append(got, strings.TrimPrefix(match.Subject, a.named("")))
	}
	if strings.Join(got, ",") != strings.Join(parts, ",") {
		u.c.t.Errorf("%s finds %v, want %v", where, got, parts)
	}
}

package clustertest

import (
	"errors"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// addedBy010 is data of the kinds that came with version 0.10: a schema with allowed values that was changed in part,
// first values, an administrator's amendment of a list, a fact that was ended, a source that remembers how its
// ambiguous file is read, and a claim that waits in quarantine, which gives an export the format version 2.
// recordMirror has the other kinds.
type addedBy010 struct{ addedBy07 }

func (a addedBy010) store(u ctlUser) {
	u.c.t.Helper()
	u.run("names", "predicate", "set", a.named("sails"), "--allow", "jib,main,mizzen,spinnaker")
	u.run("names", "predicate", "set", a.named("sails"), "--many")
	a.set(u, "rigger", a.row("ketch", "sails", []any{"jib", "main"}))
	a.amendSail(u, "jib", "mizzen")

	ended := plainClaim(a.named("ketch"), a.named("skipper"), "Ada", 1, oldTime+100)
	ended.SourceMetadata = []byte(`{"valid_until":"2023-06"}`)
	u.assert(signedBy(1, plainClaim(ended.Subject, ended.Predicate, "Ada", 1, oldTime)), signedBy(1, ended))

	u.run("names", "predicate", "set", a.named("launched"), "--type", "date")
	a.importLaunches(u, "N-yawl,N-east,4/15/54\nN-yawl,N-east,4/15/55\nTotal,N-west,4/15/56\n",
		"--subject-column", "boat", "--value-columns", a.named("launched"), "--class", "Regulatory",
		"--keep-last", "--date-format", "mdy", "--short-years", "past", "--keep", "boat=^Total$", "--keep-absent-sources")

	_, err := u.client().Assert(u.c.t.Context(), a.advertisement())
	u.c.do(err)
}

// amendSail stores an administrator's correction of one value in the rigger's list. Only the console may also
// withdraw the wrong value in that step, so here the rigger does.
func (a addedBy010) amendSail(u ctlUser, wrong, right string) {
	u.c.t.Helper()
	ctx, db, rigger := u.c.t.Context(), u.client(), claimtest.Key(a.named("rigger"))
	stored, err := db.Query(ctx, client.Query{Subject: a.named("ketch"), Predicate: a.named("sails")})
	u.c.do(err)
	at := slices.IndexFunc(stored.Assertions, func(claim v1.Assertion) bool { return claim.Object == assertion.Text(wrong) })
	old := stored.Assertions[at].Hash

	draft, err := client.NewClaim(a.named("ketch"), a.named("sails"), assertion.Text(right)).Source("inspector", assertion.Expert).Build()
	u.c.do(err)
	plan, err := db.PlanCorrection(ctx, v1.CorrectRequest{
		AgentID: assertion.AgentOf(rigger), Claims: []assertion.Assertion{*draft}, Corrects: []assertion.Hash{old}, Overrule: true,
	})
	u.c.do(err)
	amendment := plan.Planned[0]
	if _, amends := amendment.Amends(); !amends {
		u.c.t.Fatalf("the correction %+v amends nothing", amendment)
	}
	u.assert(signedBy(8, amendment))

	withdrawal := &assertion.Supersession{Superseded: old, Type: assertion.Retracts, Reason: "looked at it", Timestamp: amendment.Timestamp}
	withdrawal.Sign(rigger)
	_, err = db.Supersede(ctx, withdrawal)
	u.c.do(err)
}

func (a addedBy010) importLaunches(u ctlUser, rows string, flags ...string) {
	u.c.t.Helper()
	file := a.named("launches.csv")
	u.write(file, "boat,yard,"+a.named("launched")+"\n"+strings.ReplaceAll(rows, "N", a.name))
	u.run(append([]string{"import", file, "--edition", "--source-column", "yard", "--keyring", "keyring"}, flags...)...)
}

func (a addedBy010) advertisement() *assertion.Assertion {
	return signedBy(7, plainClaim(a.named("ketch"), a.named("note"), advertisement, 7, oldTime))
}

func (a addedBy010) mustHold(where string, u ctlUser) {
	t, db := u.c.t, u.client()
	t.Helper()
	a.mustAnswer(where, u, "ketch", "sails", "main, mizzen")
	a.mustAnswer(where, u, "ketch", "skipper", "")
	a.mustAnswer(where, u, "ketch", "note", "")
	a.mustAnswer(where, u, "yawl", "launched", "1955-04-15")

	rigger, err := db.Writer(a.named("rigger"), assertion.Expert, claimtest.Key(a.named("rigger")))
	u.c.do(err)
	if _, err := rigger.Set(t.Context(), a.named("sloop"), a.named("sails"), "oar"); !errors.Is(err, client.Code(assertion.CodeObjectInvalid)) {
		t.Errorf("%s: a value that is not allowed: %v", where, err)
	}
}

// mustGoOn replaces the amended list, imports the next file without a mapping, and approves the waiting claim.
func (a addedBy010) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	where += " after further writes"
	a.set(u, "rigger", a.row("ketch", "sails", []any{"spinnaker"}))
	a.mustAnswer(where, u, "ketch", "sails", "spinnaker")

	a.importLaunches(u, "N-cutter,N-west,4/15/57\nN-cutter,N-west,4/15/58\nTotal,N-west,4/15/59\n", "--yes")
	a.mustAnswer(where, u, "cutter", "launched", "1958-04-15")
	a.mustAnswer(where, u, "yawl", "launched", "1955-04-15")

	_, err := u.client().ApproveClaim(u.c.t.Context(), a.advertisement().ContentHash(), "it is harmless")
	u.c.do(err)
	a.mustAnswer(where, u, "ketch", "note", advertisement)
}

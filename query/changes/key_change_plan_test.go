package changes_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func adminEntry(e assertion.Entry) assertion.Entry {
	return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: "admin"}}
}

func TestARevocationFindsItsPointAndPreviewsItsEffect(t *testing.T) {
	f := querytest.Empty(t)
	loft, barn, shed := querytest.Says("loft", "city", "Ghent", "a"), querytest.Says("barn", "city", "Ghent", "a"), querytest.Says("shed", "city", "Ghent", "a")
	f.Write(loft)
	f.Write(barn, shed)
	f.Write(querytest.Supersede(barn, assertion.Retracts, querytest.Now))
	f.Options.At = f.Store.Clock
	for _, c := range []struct {
		req  v1.RevokeRequest
		want string
	}{
		{v1.RevokeRequest{}, "<nil> voids 0 [], changes [], leaves 0"},
		{v1.RevokeRequest{After: "3.0"}, "&{3 0} voids 0 [], changes [], leaves 0"},
		{v1.RevokeRequest{After: "2.1"}, "&{2 1} voids 1 [3.0], changes [barn], leaves 0"},
		{v1.RevokeRequest{From: new(shed.ContentHash())}, "&{2 0} voids 2 [2.1 3.0], changes [barn shed], leaves 0"},
		{v1.RevokeRequest{From: new(barn.ContentHash())}, "&{1 65535} voids 3 [2.0 2.1 3.0], changes [shed], leaves 1"},
		{v1.RevokeRequest{Since: new(querytest.Now + 10)}, "&{1 65535} voids 3 [2.0 2.1 3.0], changes [shed], leaves 1"},
		{v1.RevokeRequest{Since: new(f.Options.At)}, "&{3 65535} voids 0 [], changes [], leaves 0"},
		{v1.RevokeRequest{Since: new(f.Options.At + 1)}, "refused for since"},
		{v1.RevokeRequest{After: "4.0"}, "refused for after"},
		{v1.RevokeRequest{After: "soon"}, "refused for after"},
		{v1.RevokeRequest{After: "1.0", Since: new(querytest.Now)}, "refused for after"},
		{v1.RevokeRequest{From: new(assertion.Hash)}, "refused for from"},
	} {
		c.req.AgentID, c.req.DryRun = loft.Signatures[0].AgentID, true
		plan, err := querytest.Try(f, changes.PlanRevocation, c.req)
		var got string
		if err != nil {
			got = "refused for " + fault.Of(err).Field
		} else if p := plan.Response.Preview; plan.Response.Changed && !p.Truncated && p.Reinstated == 0 {
			var positions, subjects []string
			for _, r := range p.Records {
				positions = append(positions, r.Position)
			}
			for _, a := range p.Answers {
				subjects = append(subjects, a.Before.Subject)
			}
			got = fmt.Sprintf("%v voids %d %v, changes %v, leaves %d", plan.Entry.(*assertion.Revocation).After, p.Voided, positions, subjects, p.Unchanged)
		}
		if got != c.want {
			t.Errorf("%+v: %s, want %s", c.req, got, c.want)
		}
	}
}

func TestASuccessionIsPlannedOnlyIfItCanTakeEffect(t *testing.T) {
	story, f := telling(t, kindtest.Examples()...)
	later := f.Options.At + 5
	story.Tell(adminEntry(&assertion.Succession{AgentID: claimtest.Agent("lease"), Successor: claimtest.Agent("new lease"), Timestamp: later}))
	for keys, want := range map[[2]string]string{
		{"advert", "new"}:      fmt.Sprint("true at ", f.Options.At),
		{"lease", "new"}:       fmt.Sprint("true at ", later),
		{"lease", "new lease"}: fmt.Sprint("false at ", later),
		{"advert", "advert"}:   "successor: a key cannot succeed itself",
		{"survey", "new"}:      fmt.Sprintf("agent_id: this key has named %s as its successor", claimtest.Agent("heir")),
		{"advert", "heir"}:     fmt.Sprint("successor: that key already succeeds ", claimtest.Agent("survey")),
		{"heir", "survey"}:     "successor: that key comes before this one, so the keys would succeed each other",
		{"advert", "rumour"}:   "successor: that key is revoked",
	} {
		plan, err := querytest.Try(f, changes.PlanSuccession, v1.NameSuccessorRequest{AgentID: claimtest.Agent(keys[0]), Successor: claimtest.Agent(keys[1])})
		var got string
		if err != nil {
			got = fault.Of(err).Field + ": " + fault.Of(err).Detail
		} else if plan.Response.Preview == nil {
			got = fmt.Sprint(plan.Response.Changed, " at ", plan.Entry.(*assertion.Succession).Timestamp)
		}
		if got != want {
			t.Errorf("%q: %s, want %s", keys, got, want)
		}
	}
}

func TestErasuresAreListedWithAllTheirParts(t *testing.T) {
	f, redacted := querytest.Empty(t), []assertion.Redaction{{Position: assertion.Position{Index: 7, Offset: 1}}}
	f.Write(adminEntry(&assertion.Erasure{ID: "a", Reason: "first", Claims: []assertion.Hash{{1}, {2}}, Redactions: redacted}))
	f.Write(&assertion.Erasure{ID: "b", Reason: "second", Claims: []assertion.Hash{{3}}})
	f.Write(&assertion.Erasure{ID: "a", Part: 1, Reason: "first", Claims: []assertion.Hash{{4}}, Redactions: redacted})
	var got []string
	for _, e := range querytest.Run(f, changes.Erasures, struct{}{}).Erasures {
		got = append(got, fmt.Sprintf("%s %s by %q: %d and %d", e.ID, e.Reason, e.By, e.Claims, e.Entries))
	}
	if want := []string{`a first by "admin": 3 and 2`, `b second by "": 1 and 0`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	events := querytest.Run(f, changes.Feed, changes.FeedRequest{Since: new(querytest.Now + 20), Limit: 10}).Events
	if len(events) != 1 || !slices.Equal(events[0].Erasure.Positions, []string{"7.1"}) || !slices.Equal(events[0].Erasure.Claims, []assertion.Hash{{4}}) {
		t.Errorf("the feed since the last part has %s", querytest.AsJSON(events))
	}
}

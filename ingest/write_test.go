package ingest_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func step(agent string, action assertion.ImportAction, claims ...*assertion.Assertion) *assertion.ImportStep {
	s := &assertion.ImportStep{Import: assertion.Hash{1}, Source: assertion.Hash(claimtest.Agent(agent)), Action: action, Timestamp: now}
	for _, claim := range claims {
		s.Hashes = append(s.Hashes, claim.ContentHash())
	}
	s.Sign(claimtest.Key(agent))
	return s
}

func lines(t *testing.T, claims ...*assertion.Assertion) (all []ingest.Line) {
	t.Helper()
	for i, claim := range claims {
		all = append(all, ingest.Line{Number: i + 1, Text: text(t, claim)})
	}
	return all
}

func TestEveryOutcomeIsReported(t *testing.T) {
	f, claim := newFixture(t), says("ann", "sky", "blue")
	for _, c := range []struct {
		entry   assertion.Entry
		outcome cluster.Outcome
		status  v1.Status
		refusal string
	}{
		{claim, cluster.Created, v1.StatusCreated, ""},
		{claim, cluster.Exists, v1.StatusExists, ""},
		{claim, cluster.Cosigned, v1.StatusCosigned, ""},
		{claim, cluster.Quarantined, v1.StatusQuarantined, ""},
		{claim, cluster.Held, v1.StatusQuarantined, ""},
		{claim, cluster.NotOwner, "", v1.CodeNotOwner + " parent_hash"},
		{claim, cluster.ParentDiffers, "", v1.CodeParentDiffers + " parent_hash"},
		{claim, cluster.ParentNotFound, "", v1.CodeParentNotFound + " parent_hash"},
		{claim, cluster.Erased, "", v1.CodeErased + " "},
		{claim, cluster.V1Cosign, "", v1.CodeSignatureV1Cosign + " signatures"},
		{claim, cluster.TooManySigners, "", v1.CodeSignersFull + " signatures"},
		{claim, cluster.Revoked, "", v1.CodeSigningKeyRevoked + " "},
		{claim, cluster.Succeeded, "", v1.CodeSuccessionConflict + " "},
		{claim, cluster.KeyHistoryFull, "", v1.CodeSuccessionConflict + " "},
		{claim, cluster.Unreviewable, "", v1.CodeContentRefused + " "},
		{claim, cluster.WorkReused, "", v1.CodeWorkReused + " " + v1.HeaderPoWNonce},
		{claim, cluster.WorkStale, "", v1.CodeWorkStale + " " + v1.HeaderPoWTimestamp},
		{claim, 200, "", v1.CodeInternal + " "},
		{votes("ben", claim), cluster.TargetNotFound, "", v1.CodeTargetNotFound + " assertion_hash"},
		{retracts("ben", claim), cluster.TargetNotFound, "", v1.CodeTargetNotFound + " superseded"},
		{retracts("ben", claim), cluster.NotOwner, "", v1.CodeNotOwner + " agent_id"},
		{step("ann", assertion.ImportEdition), cluster.NotOwner, "", v1.CodeNotOwner + " "},
		{step("ann", assertion.ImportEdition), cluster.Outdated, "", v1.CodeLaterEdition + " "},
		{step("ann", assertion.ImportEdition), cluster.TargetNotFound, "", v1.CodeTargetNotFound + " "},
	} {
		f.answers(c.outcome)
		answer, err := f.Put(t.Context(), ingest.Request{}, c.entry)
		if answer == nil || answer.Status != c.status || refusal(err) != c.refusal {
			t.Errorf("%v for a %s: got %+v and %q, want %q and %q", c.outcome, c.entry.Kind(), answer, refusal(err), c.status, c.refusal)
		}
	}
}

func TestAFailureAfterTheProposalIsAnUnknownOutcome(t *testing.T) {
	broken := errors.New("broken")
	for name, c := range map[string]struct {
		late          bool
		failure, want error
	}{
		"no leader":            {false, cluster.ErrNoLeader, cluster.ErrNoLeader},
		"no leader in time":    {true, cluster.ErrNoLeader, cluster.ErrNoLeader},
		"another error":        {false, broken, broken},
		"no answer in time":    {true, context.Canceled, cluster.ErrOutcomeUnknown},
		"an outcome is absent": {false, nil, cluster.ErrOutcomeUnknown},
	} {
		f := newFixture(t)
		ctx, cancel := context.WithCancel(t.Context())
		f.answer = func() (cluster.WriteResult, error) {
			if c.late {
				cancel()
			}
			return cluster.WriteResult{}, c.failure
		}
		_, err := f.Assert(ctx, ingest.Request{}, text(t, claimtest.Claim(1)))
		if !errors.Is(err, c.want) || errors.Is(err, cluster.ErrOutcomeUnknown) != (c.want == cluster.ErrOutcomeUnknown) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
		cancel()
	}
}

func TestOnlyValidEntriesWithinTheScopeReachTheStore(t *testing.T) {
	own, foreign := says("ann", "team/sky", "blue"), says("ann", "sea", "green")
	forged, early := votes("ben", own), votes("ben", own)
	forged.Weight, early.Timestamp = 0.5, now+1_000_000
	team, bound := with(assertion.RoleWrite, "team/"), with(assertion.RoleWrite, "")
	bound.Key.AgentID = new(claimtest.Agent("ben"))
	source := &assertion.Source{Hash: assertion.Hash{1}, Title: "an atlas"}
	const outside = v1.CodeOutOfScope + " "
	for name, c := range map[string]struct {
		request ingest.Request
		entry   assertion.Entry
		want    string
	}{
		"a forged vote":              {ingest.Request{}, forged, assertion.CodeSignatureInvalid},
		"a vote from the future":     {ingest.Request{}, early, assertion.CodeTimestampInFuture},
		"an invalid entry":           {ingest.Request{}, &assertion.Alias{Name: "a", Canonical: "a"}, assertion.CodeAliasInvalid},
		"a vote inside the scope":    {team, votes("ben", own), ""},
		"a vote outside the scope":   {team, votes("ben", foreign), outside},
		"a vote on an unknown claim": {team, votes("ben", says("ann", "team/sea", "grey")), outside},
		"the agent of a bound key":   {bound, votes("ben", own), ""},
		"another agent":              {bound, votes("cem", own), outside},
		"a team's source":            {team, source, ""},
	} {
		f := newFixture(t).holds(own, foreign)
		if _, err := f.Put(t.Context(), c.request, c.entry); !strings.HasPrefix(refusal(err), c.want) || (err == nil) != (c.want == "") || (len(f.sent) == 1) != (err == nil) {
			t.Errorf("%s: %q after %d entries, want %q", name, refusal(err), len(f.sent), c.want)
		}
	}
}

func TestWhichAPIKeyTheLogRecords(t *testing.T) {
	claim := says("ann", "team/sky", "blue")
	transition := says("ann", "team/sky", "blue", func(a *assertion.Assertion) { a.ParentHash = new(claim.ContentHash()) })
	admin, writer, team := with(assertion.RoleAdmin, ""), with(assertion.RoleWrite, ""), with(assertion.RoleWrite, "team/")
	source, alias := &assertion.Source{Hash: assertion.Hash{1}, Title: "an atlas"}, &assertion.Alias{Name: "a", Canonical: "b"}
	for name, c := range map[string]struct {
		request ingest.Request
		entry   assertion.Entry
		want    string
	}{
		"an administrator's claim":      {admin, claim, ""},
		"an administrator's vote":       {admin, votes("ben", claim), ""},
		"an administrator's transition": {admin, transition, "admin"},
		"an administrator's retraction": {admin, retracts("ben", claim), "admin"},
		"a writer's retraction":         {writer, retracts("ben", claim), ""},
		"a retraction without a key":    {ingest.Request{}, retracts("ben", claim), ""},
		"an alias":                      {writer, alias, "write"},
		"a source":                      {writer, source, ""},
		"a team's source":               {team, source, "write"},
		"a decision":                    {writer, settles("sky", "blue"), "write"},
		"a conditional decision":        {writer, settles("sky", "blue").If(0), "write"},
	} {
		f := newFixture(t)
		f.answers(cluster.Created)
		if _, err := f.Put(t.Context(), c.request, c.entry); err != nil || f.sent[0].Admission.Authority != c.want {
			t.Errorf("%s: %+v, %v; want the authority %q", name, f.sent, err, c.want)
		}
	}
	f := newFixture(t)
	if _, err := f.ChangeKey(t.Context(), ingest.Request{}, &assertion.Revocation{AgentID: claimtest.Agent("ann"), Timestamp: now}); err != nil || f.sent[0].Admission.Authority != "operator" {
		t.Errorf("a revocation without a key: %+v, %v", f.sent, err)
	}
}

// inspector quarantines the colour "spam", and notes for whom it was asked.
type inspector struct{ asked []defense.Subject }

func (i *inspector) Inspect(claim *assertion.Assertion, by defense.Subject, _ uint64) defense.Verdict {
	i.asked = append(i.asked, by)
	if claim.Object == assertion.Text("spam") {
		return defense.Verdict{Action: defense.Quarantine, Reasons: []defense.Reason{{Code: "spam", Rule: "test"}}}
	}
	return defense.Verdict{}
}

func inspected(t *testing.T) (*fixture, *inspector) {
	t.Helper()
	scores, err := trust.Compute(trust.Input{})
	if err != nil {
		t.Fatal(err)
	}
	i := new(inspector)
	return newFixture(t, func(c *ingest.Config) {
		c.Inspector, c.Trust = i, func(context.Context) (*trust.Scores, error) { return scores, nil }
	}), i
}

func TestWhatTheContentDefenceIsTold(t *testing.T) {
	ann := claimtest.Agent("ann")
	bound, vouching, presuming := with(assertion.RoleWrite, ""), with(assertion.RoleAdmin, ""), with(assertion.RoleWrite, "")
	job := with(assertion.RoleWriteAndReviewer, "")
	bound.Key.AgentID, vouching.Vouch, presuming.Vouch, job.Vouch = &ann, true, true, true
	f, i := inspected(t)
	for _, request := range []ingest.Request{with(assertion.RoleAdmin, ""), bound, vouching, presuming, job} {
		_, err := f.Assert(t.Context(), request, text(t, says("ann", "sky", "blue")))
		f.must(err)
	}
	want := []defense.Subject{{Agent: ann, Trust: 0.5}, {Agent: ann, Trust: 0.5, Bound: true}, {Agent: ann, Trust: 0.5, Vouched: true}, {Agent: ann, Trust: 0.5},
		{Agent: ann, Trust: 0.5, Vouched: true}}
	if diff := cmp.Diff(want, i.asked, cmpopts.IgnoreFields(defense.Subject{}, "Predicates")); diff != "" {
		t.Error(diff)
	}
}

func TestAQuarantineAndItsReview(t *testing.T) {
	f, _ := inspected(t)
	spam, findings := says("ann", "sky", "spam"), []assertion.Finding{{Code: "spam", Rule: "test"}}
	answer, err := f.Assert(t.Context(), ingest.Request{}, text(t, spam))
	if err != nil || answer.Status != v1.StatusQuarantined || !slices.Equal(answer.Findings, findings) || !f.sent[0].Admission.Quarantine {
		t.Fatalf("%+v, %v", answer, err)
	}
	if again, err := f.Assert(t.Context(), ingest.Request{}, text(t, spam)); err != nil || again.Status != v1.StatusQuarantined || again.Findings != nil {
		t.Errorf("sent again: %+v, %v", again, err)
	}
	reviewer := with(assertion.RoleReviewer, "")
	if _, err := f.Review(t.Context(), with(assertion.RoleReviewer, "team/"), answer.Hash, true, "fine"); refusal(err) != v1.CodeOutOfScope+" " {
		t.Errorf("another team's review: %v", err)
	}
	if _, err := f.Review(t.Context(), reviewer, assertion.Hash{1}, true, "fine"); refusal(err) != v1.CodeTargetNotFound+" hash" {
		t.Errorf("the review of an unknown claim: %v", err)
	}
	review, err := f.Review(t.Context(), reviewer, answer.Hash, true, "fine")
	if want := (v1.DecisionResponse{Hash: answer.Hash, Review: "approved", Status: v1.StatusCreated, Index: f.Entries}); err != nil || *review != want {
		t.Errorf("got %+v, %v; want %+v", review, err, want)
	}
	if by := f.sent[len(f.sent)-1].Entry.(*assertion.QuarantineReview).Reviewer; by != "reviewer" {
		t.Errorf("the log names the reviewer %q", by)
	}
}

func TestASourceThatIsGivenAsTextIsDescribedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		source, colour string
		described      bool
		want           []assertion.Source
	}{
		"a title":             {"an atlas", "blue", false, []assertion.Source{{Title: "an atlas"}}},
		"a URI":               {"https://example.com/a", "blue", false, []assertion.Source{{URI: "https://example.com/a"}}},
		"a title with a URI":  {"see https://example.com/a", "blue", false, []assertion.Source{{Title: "see https://example.com/a"}}},
		"a described source":  {"an atlas", "blue", true, nil},
		"a quarantined claim": {"an atlas", "spam", false, []assertion.Source{{Title: "an atlas"}}},
	} {
		f, _ := inspected(t)
		hash := assertion.Hash(blake3.Sum256([]byte(c.source)))
		if c.described {
			f.holds(&assertion.Source{Hash: hash, Title: "The Atlas"})
		}
		cite := func(a *assertion.Assertion) { a.SourceHash = hash }
		batch := lines(t, says("ann", "sky", c.colour, cite), says("ann", "sea", c.colour, cite))
		for i := range batch {
			batch[i].Text = fmt.Appendf(nil, `{"source":%q,%s`, c.source, batch[i].Text[1:])
		}
		_, err := f.AssertBatch(t.Context(), ingest.Request{}, batch)
		f.must(err)
		var got []assertion.Source
		for _, e := range f.sent[2:] {
			got = append(got, *e.Entry.(*assertion.Source))
		}
		for i := range c.want {
			c.want[i].Hash, c.want[i].SourceClass = hash, assertion.Expert
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestACorrectionIsOneEntry(t *testing.T) {
	old, corrected := says("ann", "team/sky", "red"), says("ann", "team/sky", "blue")
	replaces := func(agent string, claim *assertion.Assertion) *assertion.Supersession {
		s := &assertion.Supersession{Superseded: claim.ContentHash(), By: new(corrected.ContentHash()), Type: assertion.Replaces, Timestamp: now}
		s.Sign(claimtest.Key(agent))
		return s
	}
	foreign, others, forged := says("ann", "sea", "red"), says("ben", "team/sky", "red"), replaces("ann", old)
	forged.Timestamp--
	for want, supersession := range map[string]*assertion.Supersession{
		"":                            replaces("ann", old),
		v1.CodeNotOwner + " agent_id": replaces("ann", others),
		v1.CodeOutOfScope + " ":       replaces("ann", foreign),
		assertion.CodeSignatureInvalid + " supersessions[0].signature": forged,
	} {
		f := newFixture(t).holds(old, foreign, others)
		listed, err := json.Marshal(supersession)
		f.must(err)
		answer, err := f.Assert(t.Context(), with(assertion.RoleWrite, "team/"), fmt.Appendf(nil, `{"supersessions":[%s],%s`, listed, text(t, corrected)[1:]))
		if refusal(err) != want {
			t.Errorf("got %q, want %q", refusal(err), want)
		}
		if err == nil && (answer.Hash != corrected.ContentHash() || len(f.sent) != 1 || f.sent[0].Entry.Kind() != assertion.KindCorrection) {
			t.Errorf("%+v after %+v", answer, f.sent)
		}
	}
}

func TestABatchTellsWhatBecameOfEachLine(t *testing.T) {
	old, parent := says("ann", "team/sky", "red"), says("ann", "team/sea", "green")
	newer := says("ann", "team/sky", "blue", func(a *assertion.Assertion) { a.Timestamp++ })
	approve := func(a *assertion.Assertion) {
		a.ParentHash, a.Lifecycle = new(parent.ContentHash()), assertion.Deprecated
	}
	claims := []*assertion.Assertion{says("ann", "sea", "grey"), newer, old, parent, says("ann", "team/sea", "green", approve), says("ann", "team/sea", "black", approve)}
	f := newFixture(t).holds(old)
	answer, err := f.AssertBatch(t.Context(), with(assertion.RoleWrite, "team/"), lines(t, claims...))
	f.must(err)
	var got []string
	for i, r := range answer.Results {
		got = append(got, fmt.Sprintf("%d %s %s replaced=%d existing=%t", r.Line, r.Status, r.Code, len(r.Replaced), r.Existing != nil))
		if i > 0 && *r.Hash != claims[i].ContentHash() {
			t.Errorf("line %d has the hash %s", r.Line, r.Hash)
		}
	}
	want := []string{
		"1 refused out_of_scope replaced=0 existing=false", "2 created  replaced=1 existing=false", "3 exists  replaced=0 existing=true",
		"4 created  replaced=0 existing=false", "5 created  replaced=0 existing=false", "6 refused parent_differs replaced=0 existing=false",
	}
	if diff := cmp.Diff(want, got); diff != "" || answer.Index != 2 {
		t.Errorf("at the log index %d: %s", answer.Index, diff)
	}
}

func TestAClaimTellsItsAuthorWhatItReplaced(t *testing.T) {
	old := says("ann", "sky", "red")
	f := newFixture(t).holds(old)
	answer, err := f.Assert(t.Context(), ingest.Request{}, text(t, says("ann", "sky", "blue", func(a *assertion.Assertion) { a.Timestamp++ })))
	if err != nil || len(answer.Replaced) != 1 || answer.Replaced[0].Hash != old.ContentHash() || answer.Index != 2 {
		t.Errorf("%+v, %v", answer, err)
	}
}

func TestPreparingGivesWhatToSignAndStoresNothing(t *testing.T) {
	f, claim := newFixture(t), says("ann", "sky", "blue")
	hash := claim.ContentHash()
	results := []v1.PrepareResult{f.PrepareLine(ingest.Line{Number: 3, Text: text(t, claim)}), f.PrepareLine(ingest.Line{Number: 5, Text: []byte("{")})}
	content, err := hex.DecodeString(results[0].Content)
	if r := results[0]; err != nil || r.Line != 3 || r.Hash != hash || r.Sign != hash.String() || !bytes.Equal(content, claim.ContentBytes()) || len(r.Assertion.Signatures) != 0 {
		t.Errorf("%+v, %v", r.PrepareResponse, err)
	}
	if r := results[1]; r.Line != 5 || r.Code != assertion.CodeInvalidJSON || r.PrepareResponse != nil || len(f.sent) != 0 {
		t.Errorf("%+v after %d entries", r, len(f.sent))
	}
}

func TestTheStepsOfAnImport(t *testing.T) {
	own, foreign := says("ann", "team/sky", "blue"), says("ann", "sea", "green")
	added, forged := step("ann", assertion.ImportAdded, own), step("ann", assertion.ImportAdded, own)
	forged.Last = true
	type steps = []*assertion.ImportStep
	for name, c := range map[string]struct {
		request   ingest.Request
		asAdmin   bool
		steps     steps
		refusal   string
		authority []string // of each step that is sent
	}{
		"a step and its repetition": {with(assertion.RoleAdmin, ""), false, steps{added, added}, "", []string{"", ""}},
		"as an administrator":       {with(assertion.RoleAdmin, ""), true, steps{added}, "", []string{"admin"}},
		"as one, without being one": {with(assertion.RoleWrite, ""), true, steps{added}, v1.CodeOutOfScope + " as_admin", nil},
		"a forged step":             {ingest.Request{}, false, steps{added, forged}, assertion.CodeSignatureInvalid + " steps[1]", nil},
		"inside the scope":          {with(assertion.RoleWrite, "team/"), false, steps{added}, "", []string{""}},
		"outside the scope":         {with(assertion.RoleWrite, "team/"), false, steps{added, step("ann", assertion.ImportGone, foreign)}, v1.CodeOutOfScope + " steps[1]", nil},
		"refused by the store":      {ingest.Request{}, false, steps{added, step("ann", assertion.ImportUndo, own)}, v1.CodeTargetNotFound + " steps[1]", []string{"", "", ""}}, // and their publication
	} {
		f := newFixture(t).holds(own, foreign)
		answer, err := f.RecordSteps(t.Context(), c.request, c.steps, c.asAdmin)
		var authority []string
		for _, e := range f.sent {
			authority = append(authority, e.Admission.Authority)
		}
		if refusal(err) != c.refusal || !slices.Equal(authority, c.authority) || err == nil && (answer.Created != 1 || answer.Index != 2) {
			t.Errorf("%s: %+v and %q, sent with %q", name, answer, refusal(err), authority)
		}
	}
}

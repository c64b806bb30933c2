package texts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// describe lists records as in "Restores Graz, Retracts passage", and checks what clients rely on.
func describe(t *testing.T, records []v1.ForgetRecord) string {
	t.Helper()
	var words []string
	for _, r := range records {
		if r.Claim.ContentHash() != r.Superseded || len(r.Claim.Signatures) > 0 {
			t.Errorf("%+v is not the unsigned claim %s", r.Claim, r.Superseded)
		}
		if (r.Cause == nil) != (r.Type == assertion.Retracts) || (r.Replacement != nil) != (r.Type == assertion.Replaces) {
			t.Errorf("%s has the cause %v and the replacement %v", r.Type, r.Cause, r.Replacement)
		}
		value := r.Claim.Object.String()
		if assertion.IsPassage(r.Claim.Predicate) {
			value = "passage"
		}
		words = append(words, r.Type.String()+" "+value)
	}
	return strings.Join(words, ", ")
}

// Each case tells some texts, and then forgets the last one, its first passage, the question or a value.
var forgettings = []struct{ told, what, records, answer string }{
	{"add Graz", "text", "Retracts Graz, Retracts passage", ""},
	{"add Graz|update Porto", "text", "Restores Graz, Retracts Porto, Retracts passage", "Graz"},
	{"add Graz|update Porto", "passage", "Restores Graz, Retracts Porto, Retracts passage", "Graz"},
	{"add Graz|update Porto; also Faro", "passage", "Restores Graz, Retracts Porto, Retracts passage", "Faro Graz"},
	{"add Graz|update Porto", "question", "Retracts Graz, Retracts Porto", ""},
	{"add Graz|update Porto", "Graz", "Retracts Graz", "Porto"},
	{"add nuts|also soy", "soy", "Retracts soy", "nuts"},
	{"add nuts|also soy|update egg", "text", "Restores soy, Restores nuts, Retracts egg, Retracts passage", "nuts soy"},
	{"add nuts+soy|update egg replaces soy", "text", "Restores soy, Retracts egg, Retracts passage", "nuts soy"},
	{"add Porto|9: update Graz", "first text", "Replaces Graz, Retracts Porto, Retracts passage", "Graz"},
}

// tellAll tells the texts of a case, and returns its request.
func (d *diary) tellAll(told, what string) v1.ForgetRequest {
	lastText := 0
	for line := range strings.SplitSeq(told, "|") {
		lastText = len(d.passages)
		d.tell(line)
	}
	switch what {
	case "text":
		return v1.ForgetRequest{AgentID: owner, Text: d.ids[len(d.ids)-1]}
	case "first text":
		return v1.ForgetRequest{AgentID: owner, Text: d.ids[0]}
	case "passage":
		return v1.ForgetRequest{AgentID: owner, Passage: &d.passages[lastText]}
	case "question":
		return v1.ForgetRequest{AgentID: owner, Subject: d.subject, Predicate: "p"}
	default:
		return v1.ForgetRequest{AgentID: owner, Subject: d.subject, Predicate: "p", Value: new(assertion.Text(what))}
	}
}

func TestForgettingEndsAlikeWhereverItIsInterrupted(t *testing.T) {
	f := querytest.Empty(t)
	for i, c := range forgettings {
		for sent := range strings.Count(c.records, ",") + 2 {
			d := diary{Fixture: f, subject: fmt.Sprint("case ", i, " after ", sent)}
			req := d.tellAll(c.told, c.what)
			records := d.plan(req)
			if got := describe(t, records); got != c.records {
				t.Errorf("%s, forgetting %s: %q, want %q", c.told, c.what, got, c.records)
				break
			}
			d.send(records[:sent])
			rest := d.plan(req)
			if got, want := describe(t, rest), describe(t, records[sent:]); got != want {
				t.Errorf("%s, forgetting %s: after %d records, the rest is %q, want %q", c.told, c.what, sent, got, want)
			}
			d.send(rest)
			if got, left := d.answer(), d.plan(req); got != c.answer || len(left) > 0 {
				t.Errorf("%s, forgetting %s again after %d records: %q with %d records left, want %q", c.told, c.what, sent, got, len(left), c.answer)
			}
		}
	}
}

func TestTheRecordsAgreeWithTheReleasedFields(t *testing.T) {
	f := querytest.Empty(t)
	for i, c := range forgettings {
		d := diary{Fixture: f, subject: fmt.Sprint("case ", i)}
		req := d.tellAll(c.told, c.what)
		for _, req.Erase = range []bool{false, true} {
			page := querytest.Run(f, texts.PrepareForget, req)
			want := map[assertion.Hash]assertion.SupersessionType{}
			for _, h := range page.Restores {
				want[h] = assertion.Restores
			}
			for _, resumed := range page.Resumed {
				want[resumed.Replaces[0]] = assertion.Replaces
			}
			for _, h := range page.Claims {
				if !req.Erase {
					want[h] = assertion.Retracts
				}
			}
			records := d.plan(req)
			differs := slices.ContainsFunc(records, func(r v1.ForgetRecord) bool { return want[r.Superseded] != r.Type })
			if differs || len(records) != len(want) || page.Records != nil {
				t.Errorf("%s, %+v: the records are %q beside %+v", c.told, req, describe(t, records), page)
			}
		}
	}
}

func TestRecordsFollowAliasesButKeepToTheAgentAndTheScope(t *testing.T) {
	f := querytest.Empty(t)
	d := diary{Fixture: f}
	foreign := querytest.ClaimOf("register: ann/Ada city Ghent")
	f.Write(querytest.Says("ann/Ada", "city", "Liege", "diary"), querytest.Says("ann/Lovelace", "town", "Namur", "letter"), querytest.Says("bob/Ada", "city", "Mons", "card"), foreign,
		&assertion.Alias{Name: "ann/Lovelace", Canonical: "ann/Ada"}, &assertion.Alias{Name: "bob/Ada", Canonical: "ann/Ada"},
		&assertion.Schema{Name: "city", Aliases: []string{"town"}, Values: assertion.ValuesOne})
	cosigned := *foreign
	cosigned.Signatures = nil
	sign(f, cosigned)
	for _, c := range []struct {
		req         v1.ForgetRequest
		scope, want string
	}{
		{v1.ForgetRequest{AgentID: owner, Subject: "ann/Ada", Predicate: "city"}, "", "Retracts Liege, Retracts Namur, Retracts Mons"},
		{v1.ForgetRequest{AgentID: owner, Subject: "ann/Ada", Predicate: "city"}, "ann/", "Retracts Liege, Retracts Namur"},
		{v1.ForgetRequest{AgentID: owner, All: true}, "bob/", "Retracts Mons"},
		{v1.ForgetRequest{AgentID: foreign.Signatures[0].AgentID, All: true}, "ann/", "Retracts Ghent"},
		{v1.ForgetRequest{AgentID: claimtest.Agent("stranger"), All: true}, "ann/", ""},
	} {
		f.Options.Scope = c.scope
		if got := describe(t, d.plan(c.req)); got != c.want {
			t.Errorf("%+v in %q: %q, want %q", c.req, c.scope, got, c.want)
		}
	}
}

func TestATextThatNamesAQuestionInTwoWaysRestoresAClaimOnce(t *testing.T) {
	f := querytest.Empty(t)
	d := diary{Fixture: f}
	old := querytest.Says("Ada", "city", "Graz", "diary")
	passage := querytest.Passages("", "chat", "I moved to Porto.")[0]
	update := querytest.Extracted(passage, "Ada", "city", "Porto")
	f.Write(old, passage, update, querytest.Extracted(passage, "Lovelace", "city", "Porto"), &assertion.Alias{Name: "Lovelace", Canonical: "Ada"})
	d.supersede(old.ContentHash(), assertion.Replaces, new(update.ContentHash()))
	records := d.plan(v1.ForgetRequest{AgentID: owner, Text: assertion.TextID(passage.SourceHash)})
	if got := describe(t, records); got != "Restores Graz, Retracts Porto, Retracts Porto, Retracts passage" {
		t.Fatalf("the records are %q", got)
	}
	if cause := records[0].Cause; cause.SourceHash != passage.SourceHash || cause.Predicate != "city" {
		t.Errorf("the cause is %+v", cause)
	}
}

func TestAClaimIsForgottenAgainWithinOneSecond(t *testing.T) {
	f := querytest.Empty(t)
	d := diary{Fixture: f, subject: "Ada"}
	claim := querytest.Says("Ada", "p", "Graz", "diary")
	f.Write(claim)
	for round := range 3 {
		d.carryOut(v1.ForgetRequest{AgentID: owner, Subject: "Ada", Predicate: "p"})
		if got := d.answer(); got != "" {
			t.Fatalf("in round %d, the answer is still %q", round, got)
		}
		d.supersede(claim.ContentHash(), assertion.Restores, nil)
	}
}

func TestPagesOfRecordsAreBoundedInNumberAndSize(t *testing.T) {
	for name, c := range map[string]struct{ claims, bytes int }{"many": {300, 1}, "large": {80, 15_000}} {
		f := querytest.Empty(t)
		var entries []assertion.Entry
		for i := range c.claims {
			entries = append(entries, querytest.Says(fmt.Sprint("ann/", i), "p", strings.Repeat("x", c.bytes), "diary"))
		}
		f.Write(entries...)
		f.Options.Scope = "ann/"
		req := v1.ForgetRequest{AgentID: owner, All: true, Records: true}
		first := querytest.Run(f, texts.PrepareForget, req)
		if size := paging.JSONSize(first); first.NextCursor == "" || size > 2*paging.MaxBytes {
			t.Errorf("%s: the first page has %d records in %d bytes", name, len(first.Records), size)
		}
		d := diary{Fixture: f}
		if got := len(d.plan(req)); got != c.claims {
			t.Errorf("%s: %d records for %d claims", name, got, c.claims)
		}
	}
}

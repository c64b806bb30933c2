package corrections_test

import (
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/corrections"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const year = 365 * 24 * 60 * 60

// diary has what one agent says about a flat's tenant, all from one source.
type diary struct {
	*querytest.Fixture
	t *testing.T
}

func (d diary) draft(value string, yearsAgo uint64, metadata string) *assertion.Assertion {
	claim := querytest.Rent("loft", 0, "lease", d.Store.Clock-yearsAgo*year)
	claim.Predicate, claim.Object, claim.Signatures, claim.SourceMetadata = "tenant", assertion.Text(value), nil, nil
	if metadata != "" {
		claim.SourceMetadata = []byte(metadata)
	}
	if err := claim.Normalize(); err != nil {
		d.t.Fatal(err)
	}
	return claim
}

func (d diary) store(claims ...*assertion.Assertion) {
	for _, claim := range claims {
		claim.Sign(claimtest.Key("ann"), claim.Timestamp)
		d.Write(claim)
	}
}

// correct carries out the plan for putting a value in the place of a claim, and returns the new claim.
func (d diary) correct(wrong *assertion.Assertion, value string, req v1.CorrectRequest) *assertion.Assertion {
	req.AgentID, req.Corrects, req.Dated = claimtest.Agent("ann"), []assertion.Hash{wrong.ContentHash()}, new(false)
	req.Claims = []assertion.Assertion{*d.draft(value, 0, "")}
	d.Options.At = d.Store.Clock
	plan := querytest.Run(d.Fixture, corrections.Prepare, req)
	claim, err := plan.Claims[0].Apply(&req.Claims[0])
	if err != nil {
		d.t.Fatal(err)
	}

	key := claimtest.Key("ann")
	if req.Overrule {
		key = claimtest.Key("admin")
	}
	claim.Sign(key, d.Store.Clock)
	d.Write(claim)
	for _, old := range plan.Withdrawn {
		s := &assertion.Supersession{Superseded: old.Hash, By: new(claim.ContentHash()), Type: assertion.Replaces, Timestamp: d.Store.Clock}
		s.Sign(claimtest.Key("ann"))
		d.Write(s)
	}
	return claim
}

func (d diary) expects(yearsAgo uint64, want string) {
	d.t.Helper()
	ask := querytest.Ask("loft", "tenant")
	d.Options.At = d.Store.Clock - yearsAgo*year
	if yearsAgo > 0 {
		ask.Filter.AsOf = new(d.Options.At)
	}

	answer := querytest.Run(d.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: ask, Lens: query.ParsedDefaultLens})
	var shown []string
	for _, v := range answer.Shown {
		shown = append(shown, v.Text)
	}
	slices.Sort(shown)
	if got := strings.Join(shown, ", "); got != want || len(answer.Against) > 0 || answer.Verdict == v1.VerdictTied {
		d.t.Errorf("%d years ago the answer is %q (%s), want %q", yearsAgo, got, answer.Verdict, want)
	}
}

func TestACorrectionTakesThePlaceOfTheClaimThatItNames(t *testing.T) {
	const list = `{"stemedb:list":"one"}`
	for name, story := range map[string]func(diary, v1.CorrectRequest){
		"a past value": func(d diary, req v1.CorrectRequest) {
			wrong := d.draft("Eev", 4, "")
			d.store(d.draft("Al", 6, ""), wrong, d.draft("Max", 2, ""))
			if right := d.correct(wrong, "Eve", req); right.Timestamp != wrong.Timestamp {
				d.t.Errorf("it is dated %d, want %d", right.Timestamp, wrong.Timestamp)
			}
			d.expects(0, "Max")
			d.expects(5, "Al")
		},
		"a value that was replaced within its second": func(d diary, req v1.CorrectRequest) {
			wrong := d.draft("Eev", 0, "")
			d.store(wrong, d.draft("Max", 0, ""))
			d.correct(wrong, "Eve", req)
			d.expects(0, "Max")
		},
		"the current value": func(d diary, req v1.CorrectRequest) {
			wrong := d.draft("Eev", 2, "")
			d.store(d.draft("Al", 2, ""), wrong)
			d.correct(wrong, "Eve", req)
			d.expects(0, "Eve")
		},
		"a period": func(d diary, req v1.CorrectRequest) {
			wrong := d.draft("Eev", 0, `{"valid_from":"1990","valid_until":"1995"}`)
			d.store(d.draft("Max", 2, ""), wrong)
			if right := d.correct(wrong, "Eve", req); right.Qualifiers().Until == nil {
				d.t.Errorf("it has the metadata %s", right.SourceMetadata)
			}
			d.expects(0, "Max")
		},
		"a value of a list, until the next list": func(d diary, req v1.CorrectRequest) {
			wrong := d.draft("Eev", 2, list)
			d.store(d.draft("Al", 2, list), wrong)
			d.correct(wrong, "Eve", req)
			d.expects(0, "Al, Eve")
			d.store(d.draft("Max", 0, `{"stemedb:list":"two"}`), d.draft("Zoe", 0, `{"stemedb:list":"two"}`))
			d.expects(0, "Max, Zoe")
		},
		"a fact that has ended": func(d diary, req v1.CorrectRequest) {
			wrong := d.draft("Eev", 4, "")
			d.store(wrong, d.draft("Eev", 1, `{"valid_until":"1995"}`))
			d.correct(wrong, "Eve", req)
			d.expects(0, "")
		},
		"a denial": func(d diary, req v1.CorrectRequest) {
			wrong := d.draft("Eev", 2, `{"denies":true}`)
			d.store(wrong)
			req.Inherit = []string{v1.InheritDenial}
			if right := d.correct(wrong, "Eve", req); !right.Qualifiers().Denies {
				d.t.Errorf("it has the metadata %s", right.SourceMetadata)
			}
		},
	} {
		for who, req := range map[string]v1.CorrectRequest{"the agent": {}, "an administrator": {Overrule: true}} {
			t.Run(name+" by "+who, func(t *testing.T) { story(diary{querytest.Empty(t), t}, req) })
		}
	}
}

func TestAnUpdateKeepsItsOwnDate(t *testing.T) {
	d := diary{querytest.Empty(t), t}
	old := d.draft("Al", 4, `{"valid_from":"1990"}`)
	d.store(old)
	if update := d.correct(old, "Eve", v1.CorrectRequest{Update: true}); update.Timestamp <= old.Timestamp || update.Qualified() {
		t.Errorf("it is dated %d, with the metadata %s", update.Timestamp, update.SourceMetadata)
	}
}

func TestPlanningACorrectionAgainGivesTheSameClaim(t *testing.T) {
	d := diary{querytest.Empty(t), t}
	first := d.draft("Al", 2, "")
	d.store(first)
	second := d.correct(first, "Eve", v1.CorrectRequest{})
	back := d.correct(second, "Al", v1.CorrectRequest{})
	d.expects(0, "Al")

	if d.correct(first, "Eve", v1.CorrectRequest{}).ContentHash() != second.ContentHash() || d.correct(second, "Al", v1.CorrectRequest{}).ContentHash() != back.ContentHash() {
		t.Error("a repeated correction is a new claim")
	}
	d.expects(0, "Al")
}

package review

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

type desk struct {
	*querytest.Fixture
	tracker *disputes.Tracker
}

func newDesk(t *testing.T) desk {
	f := querytest.Empty(t)
	return desk{f, disputes.NewTracker(f.Engine)}
}

// state writes claims in the form of querytest.ClaimOf. Their sources are registered under their names.
func (d desk) state(lines ...string) {
	var entries []assertion.Entry
	for _, line := range lines {
		source, _, _ := strings.Cut(line, ":")
		entries = append(entries, querytest.ClaimOf(line), &assertion.Source{Hash: assertion.SourceNamed(source), Title: source})
	}
	d.Write(entries...)
}

func (d desk) settle(subject, predicate, value string) {
	d.Write(&assertion.Settlement{Subject: subject, Predicate: predicate, Value: new(assertion.Text(value)), Reason: "checked"})
}

func (d desk) reportOn(limit int) *v1.DecisionReport {
	return querytest.Run(d.Fixture, func(r query.Reader, req Request) (*v1.DecisionReport, error) { return Report(d.tracker, r, req) }, Request{Limit: limit, Preview: true})
}

func (d desk) report() *v1.DecisionReport { return d.reportOn(DefaultDecisions) }

func (d desk) accept(o v1.RuleOffer) {
	for i := range o.Descriptions {
		d.Write(&o.Descriptions[i])
	}
}

func (d desk) text(subject, predicate string) string {
	return querytest.Run(d.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(subject, predicate), Lens: query.ParsedDefaultLens}).Text
}

// scoreOf is "wins:losses of decisions", and empty for a rule without a score.
func scoreOf(report *v1.DecisionReport, rule string) string {
	for _, s := range slices.Concat(report.Lenses, report.Sources) {
		if s.Rule() == rule {
			return fmt.Sprintf("%d:%d of %d", s.Wins, s.Losses, s.Decisions)
		}
	}
	return ""
}

func offered(report *v1.DecisionReport, rule string) *v1.RuleOffer {
	if i := slices.IndexFunc(report.Offers, func(o v1.RuleOffer) bool { return o.Rule() == rule }); i >= 0 {
		return &report.Offers[i]
	}
	return nil
}

func noted(report *v1.DecisionReport, part string) bool {
	return strings.Contains(strings.Join(report.Notes, " "), part)
}

// outvoted writes questions on which a says "new", and b and c say "old".
func (d desk) outvoted(prefix string, n int) {
	for i := range n {
		q := fmt.Sprintf(": %s%d p ", prefix, i)
		d.state("a"+q+"new", "b"+q+"old", "c"+q+"old")
	}
}

func TestWhatPreferringASourceWinsAndLoses(t *testing.T) {
	for _, tc := range []struct {
		name, claims, decided string
		many                  bool
		want                  string
	}{
		{"it alone is right", "a=x b=y c=y", "x", false, "1:0"},
		{"it alone is wrong", "a=x b=y c=y", "y", false, "0:1"},
		{"both are right", "a=x b=x c=y", "x", false, "0:0"},
		{"both are wrong", "a=x b=y c=y", "z", false, "0:0"},
		{"nobody disagrees", "a=x b=x", "x", false, "0:0"},
		{"the decision has another spelling", "a=x b=y c=y", "X", false, "1:0"},
		{"it ends a tie rightly, as its first value", "a=x b=y", "x", false, "1:0"},
		{"it ends a tie rightly, as its last value", "a=y b=x", "y", false, "1:0"},
		{"it ends a tie wrongly", "a=x b=y", "y", false, "0:1"},
		{"it ends a tie of wrong values", "a=x b=y", "z", false, "0:0"},
		{"it does not know", "a=unknown b=y c=y d=x", "x", false, "0:0"},
		{"it denies", "a=!y b=y c=y", "y", false, "0:0"},
		{"it lacks the decided one of many values", "a=x b=y", "y", true, "0:1"},
		{"it lacks only values that nobody decided", "a=x b=y", "x", true, "0:0"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			d := newDesk(t)
			if tc.many {
				d.Write(&assertion.Schema{Name: "p", Values: assertion.ValuesMany})
			}
			for claim := range strings.FieldsSeq(tc.claims) {
				d.state(strings.Replace(claim, "=", ": s p ", 1))
			}
			d.settle("s", "p", tc.decided)
			if got := scoreOf(d.report(), "prefer a for p"); got != tc.want+" of 1" {
				t.Errorf("got %q, want %s", got, tc.want)
			}
		})
	}
}

func TestDecisionsThatAreListsOrDenials(t *testing.T) {
	x, y := new(assertion.Text("x")), []assertion.DecidedValue{{Value: assertion.Text("y")}}
	for _, tc := range []struct {
		name, claims, values string
		decision             assertion.Settlement
		want                 string
	}{
		{"it alone has the whole list", "a=+x a=+y b=x c=x", assertion.ValuesOne, assertion.Settlement{Value: x, Also: y}, "1:0"},
		{"it has a part of the list", "a=x b=+x b=+y c=+x c=+y", assertion.ValuesOne, assertion.Settlement{Value: x, Also: y}, "0:1"},
		{"it has more than the list", "a=+x a=+y b=x c=x", assertion.ValuesOne, assertion.Settlement{Value: x, Basis: &assertion.DecisionBasis{Sourced: []bool{true}}}, "0:1"},
		{"it lacks the denied value", "a=y b=x", assertion.ValuesMany, assertion.Settlement{Value: x, Denied: true}, "1:0"},
		{"it gives the denied value", "a=x b=y c=y", assertion.ValuesOne, assertion.Settlement{Value: x, Denied: true}, "0:1"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			d := newDesk(t)
			for claim := range strings.FieldsSeq(tc.claims) {
				d.state(strings.Replace(claim, "=", ": s p ", 1))
			}
			tc.decision.Subject, tc.decision.Predicate, tc.decision.Reason = "s", "p", "checked"
			d.Write(&assertion.Schema{Name: "p", Values: tc.values}, &tc.decision)
			if got := scoreOf(d.report(), "prefer a for p"); got != tc.want+" of 1" {
				t.Errorf("got %q, want %s", got, tc.want)
			}
		})
	}
}

func TestWhenARuleIsOffered(t *testing.T) {
	for _, tc := range []struct {
		wins, losses, contenders int
		want                     bool
	}{
		{4, 0, 1, false}, {5, 0, 1, true}, {5, 1, 1, false}, {6, 1, 1, true}, {0, 9, 1, false}, {0, 0, 0, false},
		{5, 0, 4, true}, {5, 0, 5, false}, {6, 0, 8, true}, {6, 0, 9, false}, {7, 0, 16, true},
		{6, 1, 2, false}, {7, 1, 2, true}, {14, 8, 2, false}, {16, 6, 2, true}, {105, 95, 1, false},
	} {
		if got := worthOffering(v1.RuleScore{Wins: tc.wins, Losses: tc.losses}, tc.contenders); got != tc.want {
			t.Errorf("%d wins and %d losses among %d contenders: offered is %v", tc.wins, tc.losses, tc.contenders, got)
		}
	}
}

func TestFiveCleanWinsAreEnough(t *testing.T) {
	d := newDesk(t)
	for i := range 10 {
		for source := range strings.FieldsSeq("a b c d e f") { // each has a value of its own
			d.state(fmt.Sprintf("%s: s%d p %[1]s", source, i))
		}
		d.settle(fmt.Sprint("s", i), "p", []string{"c", "nobody's"}[i%2])
	}
	if report := d.report(); offered(report, "prefer c for p") == nil || scoreOf(report, "prefer c for p") != "5:0 of 10" {
		t.Errorf("got %s", querytest.AsJSON(report))
	}
}

func TestAnOfferChangesWhatItsPreviewSays(t *testing.T) {
	d := newDesk(t)
	d.outvoted("s", 8)
	d.state("a: tie1 p x", "b: tie1 p y", "a: tie2 p y", "b: tie2 p x", "a: calm p KYIV", "B: calm p Kyiv", "b: silent p x", "c: silent p y", "a: s0 other new", "B: s0 other old")
	d.Write(&assertion.Schema{Name: "p", Description: "stays", Values: assertion.ValuesOne, Prefer: []string{"absent"}})
	for i := range 5 {
		if report := d.report(); len(report.Offers) > 0 || !noted(report, "No rule is on offer") {
			t.Fatalf("after %d decisions: %s", i, querytest.AsJSON(report))
		}
		d.settle(fmt.Sprint("s", i), "p", "new")
	}
	o := offered(d.report(), "prefer a for p")
	if o == nil {
		t.Fatalf("not offered: %s", querytest.AsJSON(d.report()))
	}
	if p := o.Preview; p.Changes != 4 || p.Ties != 1 || p.Respelt != 1 || p.Truncated || len(p.Examples) != 6 {
		t.Errorf("want three outvoted answers and a tie to change, one tie to end and one new spelling: %s", querytest.AsJSON(p))
	}
	if got, want := querytest.AsJSON(o.Descriptions), `[{"name":"p","description":"stays","values":"one","prefer":["a","absent"]}]`; got != want {
		t.Errorf("it would write %s, want %s", got, want)
	}
	for _, e := range o.Preview.Examples {
		if got := d.text(e.Subject, e.Predicate); got != e.Before {
			t.Errorf("before it is accepted, %s is %q, not %q", e.Subject, got, e.Before)
		}
	}
	d.accept(*o)
	for _, e := range o.Preview.Examples {
		if got := d.text(e.Subject, e.Predicate); got != e.After {
			t.Errorf("after it is accepted, %s is %q, not %q", e.Subject, got, e.After)
		}
	}
	if report := d.report(); len(report.Offers) > 0 || scoreOf(report, "prefer b for p") != "0:5 of 5" {
		t.Errorf("the accepted rule is not the one to beat: %s", querytest.AsJSON(report))
	}
}

func TestThePreviewsDigestCoversTheRowsThatItDoesNotList(t *testing.T) {
	d := newDesk(t)
	d.outvoted("s", 6+maxExamples)
	for i := range 5 {
		d.settle(fmt.Sprint("s", i), "p", "new")
	}
	preview := func() *v1.RulePreview { return offered(d.report(), "prefer a for p").Preview }
	first := preview()

	d.state("a: calm p x", "b: silent p x", "c: silent p y")
	if got := preview(); got.Digest != first.Digest {
		t.Errorf("answers that the rule leaves alone have changed the digest: %s", querytest.AsJSON(got))
	}

	d.state("d: s9 p new", "e: s9 p new") // the last row goes
	d.outvoted("t", 1)
	got := preview()
	if got.Changes != first.Changes || !slices.Equal(got.Examples, first.Examples) || got.Digest == first.Digest {
		t.Errorf("want only another digest:\n%s\n%s", querytest.AsJSON(first), querytest.AsJSON(got))
	}
}

func TestAnOfferLeavesTheOtherRuleAlone(t *testing.T) {
	d := newDesk(t)
	d.Gates()
	d.Write(&assertion.Schema{Name: "gate", Values: assertion.ValuesOne, Prefer: []string{"absent"}, Lens: "consensus"})
	for i := range 9 { // each good source is silent on a third of them
		d.settle(fmt.Sprint("flight:0", i), "gate", "right")
	}
	d.LearnTruth()
	offers := d.report().Offers
	source := slices.IndexFunc(offers, func(o v1.RuleOffer) bool { return o.Source != nil })
	if source < 0 || offered(d.report(), "the lens truth") == nil {
		t.Fatalf("want a source and the lens truth on offer: %s", querytest.AsJSON(offers))
	}
	for _, o := range offers {
		if with := o.Descriptions[0]; (with.Lens != "") != (o.Lens != "") || (with.Prefer != nil) != (o.Source != nil) {
			t.Errorf("%s would write %s", o.Rule(), querytest.AsJSON(with))
		}
	}
}

func TestALensIsOfferedOnlyWhereItHasWon(t *testing.T) {
	d := newDesk(t)
	d.Gates()
	d.state("good1: pier load 12", "bad1: pier load 20", "bad2: pier load 20", "good1: pier deck oak", "good2: pier deck oak", "bad1: pier deck ash")
	d.settle("pier", "deck", "oak")
	for i := range 9 {
		d.settle(fmt.Sprint("flight:0", i), "gate", "right")
	}
	d.LearnTruth()
	o := offered(d.report(), "the lens truth")
	if o == nil || o.Decisions != 10 || len(o.Descriptions) != 1 || o.Descriptions[0].Name != "gate" {
		t.Errorf("want a score over all decisions, and a rule for the gates alone: %s", querytest.AsJSON(o))
	}
}

func TestTheTimesOfFilesEarnNoOffer(t *testing.T) {
	for _, tc := range []struct {
		name       string
		ageOfRight uint64
		rowDates   bool
		want       string
	}{
		{"the right file is newer", 100, false, ""},
		{"the right file is older", 300, false, ""},
		{"the right rows are newer", 100, true, "7:0 of 7"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			d := newDesk(t)
			for source, age := range map[string]uint64{"right": tc.ageOfRight, "wrong": 200} {
				edition := &assertion.ImportStep{Source: assertion.SourceNamed(source), Action: assertion.ImportEdition,
					Timestamp: querytest.Now - age, KeepsDates: tc.rowDates, Last: true}
				edition.Sign(claimtest.Key(source))
				for i := range 7 {
					a := querytest.ClaimOf(fmt.Sprintf("%s: s%d p %[1]s", source, i))
					a.Timestamp, a.Signatures = edition.Timestamp, nil
					a.Sign(claimtest.Key(source), querytest.Now)
					d.Write(a)
				}
				d.Write(edition, &assertion.Source{Hash: edition.Source, Title: source})
			}
			for i := range 7 {
				d.settle(fmt.Sprint("s", i), "p", "right")
			}
			report := d.report()
			if scoreOf(report, "the lens recency") != tc.want || (offered(report, "the lens recency") != nil) != tc.rowDates ||
				noted(report, "date of its file (7)") == tc.rowDates || offered(report, "prefer right for p") == nil {
				t.Errorf("got %s", querytest.AsJSON(report))
			}
		})
	}
}

func TestOnlyDecisionsThatStandCountAndEachOnce(t *testing.T) {
	d := newDesk(t)
	d.outvoted("s", 4)
	d.settle("s0", "p", "old")
	d.settle("s0", "p", "new")
	d.settle("s1", "p", "new")
	d.Write(&assertion.Settlement{Subject: "s1", Predicate: "p", Reason: "reopened"})
	d.settle("s2", "p", "new")
	d.settle("twin", "q", "new")
	d.Write(&assertion.Alias{Name: "twin", Canonical: "s2"}, &assertion.Schema{Name: "p", Aliases: []string{"q"}, Values: assertion.ValuesOne})
	if report := d.report(); report.Decisions != 2 || scoreOf(report, "prefer a for p") != "2:0 of 2" || noted(report, "Only the newest") {
		t.Errorf("got %s", querytest.AsJSON(report))
	}
	if report := d.reportOn(2); report.Decisions != 1 || !noted(report, "Only the newest 2") {
		t.Errorf("with a limit: %s", querytest.AsJSON(report))
	}
	d.Write(&assertion.SourceStatus{Source: assertion.SourceNamed("a"), Retracted: true, Reason: "withdrawn"})
	if got := scoreOf(d.report(), "prefer a for p"); got != "" {
		t.Errorf("a retracted source scores %s", got)
	}
}

func TestAKeyWithAPrefixSeesItsOwnScoresAndNoOffer(t *testing.T) {
	d := newDesk(t)
	d.outvoted("own/", 5)
	d.state("secret: other/1 hidden x", "b: other/1 hidden y")
	d.settle("other/1", "hidden", "x")
	for i := range 5 {
		d.settle(fmt.Sprint("own/", i), "p", "new")
	}
	d.Options.Scope = "own/"
	report := d.report()
	if all := querytest.AsJSON(report); report.Decisions != 5 || len(report.Offers) > 0 || !noted(report, "key with a prefix") || strings.Contains(all, "secret") || strings.Contains(all, "hidden") {
		t.Errorf("got %s", all)
	}
}

func TestDecisionsFromTheQueueLeadToTheTruthLens(t *testing.T) {
	d := newDesk(t)
	d.Gates()
	d.state("good1: flight:00 seat x", "bad1: flight:00 seat y", "good1: flight:00 calm x")
	d.settle("flight:00", "gate", "right")
	if report := d.report(); !report.Learning || scoreOf(report, "the lens truth") != "" || scoreOf(report, "the lens consensus") != "0:0 of 1" {
		t.Errorf("without a model: %s", querytest.AsJSON(report))
	}
	d.LearnTruth()
	for _, q := range querytest.Run(d.Fixture, d.tracker.Conflicts, disputes.ConflictsRequest{Filter: assertion.Filter{Predicate: "gate"}, ByDissent: true, ByTruth: true, Limit: 5}).Questions {
		d.settle(q.Subject, q.Predicate, "right")
	}
	report := d.report()
	if len(report.Offers) == 0 || report.Offers[0].ID != "truth" || scoreOf(report, "the lens truth") != "6:0 of 6" {
		t.Fatalf("got %s", querytest.AsJSON(report))
	}
	o := report.Offers[0]
	if o.Right != 6 {
		t.Errorf("it agrees with %d decisions", o.Right)
	}
	if !slices.Equal(o.Predicates(), []string{"gate"}) || o.Preview.Changes+o.Preview.Ties != 4 {
		t.Errorf("want four gates to change, and not the seat: %s", querytest.AsJSON(o))
	}
	d.accept(o)
	for i := range 40 {
		if got := d.text(fmt.Sprintf("flight:%02d", i), "gate"); got != "right" {
			t.Errorf("flight %d has the gate %q", i, got)
		}
	}
}

func TestLensesAreNotJudgedOnWhatTheyHaveLearnt(t *testing.T) {
	d := newDesk(t)
	d.Gates()
	for i := range 6 {
		d.settle(fmt.Sprint("flight:0", i), "gate", "right")
	}
	d.Write(&assertion.Alias{Name: "first", Canonical: "flight:00"},
		&assertion.Label{Subject: "first", Predicate: "gate", Object: assertion.Text("right")},
		&assertion.Label{Subject: "flight:01", Predicate: "gate", Object: assertion.Text("right")})
	d.LearnTruth()
	report := d.report()
	if scoreOf(report, "the lens truth") != "4:0 of 4" || !strings.HasSuffix(scoreOf(report, "the lens trust"), "of 4") || scoreOf(report, "the lens consensus") != "0:0 of 6" || !noted(report, "gold labels") {
		t.Errorf("got %s", querytest.AsJSON(report))
	}
	d.Write(&assertion.Schema{Name: "gate", Values: assertion.ValuesOne, Lens: "truth"})
	if got := scoreOf(d.report(), "the lens consensus"); got != "0:4 of 4" {
		t.Errorf("against the truth lens, consensus scores %s", got)
	}
}

// Ties are the hardest case, because every decision is a win for some source.
func TestRandomDecisionsSeldomOfferARule(t *testing.T) {
	suite.System(t, suite.Slow)
	const runs, decisions = 40, 22
	for _, sources := range []int{1, 10} { // on each side of a tie
		d, random, offers := newDesk(t), rand.New(rand.NewPCG(1, 0)), 0
		for i := range decisions {
			var claims []string
			for place, source := range random.Perm(2 * sources) {
				claims = append(claims, fmt.Sprintf("a%d: s%d p %c", source, i, "xy"[place%2]))
			}
			d.state(claims...)
		}
		for range runs {
			var all []assertion.Entry
			for i := range decisions {
				all = append(all, &assertion.Settlement{Subject: fmt.Sprint("s", i), Predicate: "p", Value: new(assertion.Text([]string{"x", "y"}[random.IntN(2)])), Reason: "by chance"})
			}
			d.Write(all...)
			offers += min(len(d.report().Offers), 1)
		}
		if 10*offers > runs {
			t.Errorf("with %d sources, %d of %d runs offer a rule", 2*sources, offers, runs)
		}
	}
}

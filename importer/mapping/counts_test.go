package mapping

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/delivery"
)

func TestAPlanCountsAllAndShowsTheFirst(t *testing.T) {
	content := "s,u,v,w,x\n"
	for i := range 25 {
		content += fmt.Sprintf("k%d,%[1]d,bad,,%d\n", i, -i-1)
	}
	plan := mustPlan(t, mappingWith(t, "value_columns: [x, u, v, w], object_type: number, source_class: expert"), content)
	var claims []Unsigned
	var refusals []Refusal
	size := 0
	for _, row := range mappedRows(t, plan) {
		claims, refusals = append(claims, row.Claims...), append(refusals, row.Refusals...)
	}
	for n, u := range claims {
		size += delivery.WireSize(u.Claim)
		same(t, "the position", []int{u.Number, u.Row}, []int{n, n/2 + 1})
	}
	same(t, "the counts", []int{plan.Rows, plan.Claims, plan.Nulls, plan.Refused, plan.Cells(), plan.Bytes}, []int{25, 50, 25, 25, 50, size})
	same(t, "the first refusals", plan.FirstRefusals, refusals[:20])
	if !slices.EqualFunc(plan.FirstClaims, claims[:10], func(a, b Unsigned) bool { return a.Claim.ContentHash() == b.Claim.ContentHash() }) {
		t.Errorf("the first claims are %+v", plan.FirstClaims)
	}
	if names, complete := plan.Predicates(); !slices.Equal(names, []string{"u", "x"}) || !complete || plan.Class() != assertion.Expert {
		t.Errorf("the predicates are %q (%v), and the class is %v", names, complete, plan.Class())
	}
}

func TestThePredicatesOfAPlanAreListedUpToALimit(t *testing.T) {
	content := []byte("s,p,o\n")
	for i := range maxValueColumns {
		content = fmt.Appendf(content, "k,p%d,x\n", i)
	}
	for more, want := range map[string]int{"": maxValueColumns, "k,q,x\nk,r,x\n": maxValueColumns + 1} {
		if names, complete := mustPlan(t, mappingWith(t, longTable), string(content)+more).Predicates(); len(names) != want || complete != (more == "") {
			t.Errorf("got %d names (%v), want %d", len(names), complete, want)
		}
	}
}

func TestAFilterSeesTheAmendedClaimsThatDoNotComeAgain(t *testing.T) {
	plan := mustPlan(t, mappingWith(t, "value_columns: [v, w], keep_last: true"), "s,v,w\na,1,2\nb,3,4\na,1,5\n")
	plan.Amend = func(a *assertion.Assertion) { a.Confidence = 0.5 }
	var offered, rows []string
	err := plan.EachFiltered(t.Context(), func(u Unsigned) bool {
		offered = append(offered, fmt.Sprint(u.Number, " ", u.Claim.Confidence))
		return u.Value() != "3"
	}, func(row MappedRow) error {
		rows = append(rows, fmt.Sprintf("%d claims from %s, %d repeated, %d unchanged", len(row.Claims), row.Claims[0].Value(), row.Repeated, row.Unchanged))
		return nil
	})
	same(t, "the error", message(err), "")
	same(t, "the offered claims", offered, []string{"1 0.5", "2 0.5", "3 0.5", "4 0.5", "5 0.5"})
	same(t, "the rows", rows, []string{"1 claims from 2, 1 repeated, 0 unchanged", "1 claims from 4, 0 repeated, 1 unchanged", "2 claims from 1, 0 repeated, 0 unchanged"})
}

func TestTheDigestOfTheClaimsFollowsThemAndNotTheirSpelling(t *testing.T) {
	const keys = "object_type: number, "
	digest := func(keys, content string) string {
		return string(mustPlan(t, mappingWith(t, keys), content).ClaimsDigest)
	}
	first := digest(keys, "s,v\na,1\n")
	if first != digest(keys, "v;unused;s\n\n1,0;x;a\n") {
		t.Error("the same claims have another digest")
	}
	for _, other := range []string{
		digest(keys, "s,v\na,2\n"), digest(keys, "s,v\nb,1\n"), digest(keys+"value_columns: [V]", "s,v\na,1\n"), digest(keys+"source: other", "s,v\na,1\n"),
		digest(keys+"confidence: 0.5", "s,v\na,1\n"), digest(keys+"timestamp: '2020'", "s,v\na,1\n"), digest(keys+"valid_from: '2020'", "s,v\na,1\n"),
	} {
		if other == first {
			t.Error("other claims have the same digest")
		}
	}
}

func TestThePreviewHasTheMarksOfListsOfRows(t *testing.T) {
	plan := mustPlan(t, mappingWith(t, "rows_as_list: true"), "s,v\na,1\nb,1\na,2\nc,1\nc,2\nd,1\n")
	var previewed, sent []string
	for i, row := range mappedRows(t, plan) {
		previewed, sent = append(previewed, plan.FirstClaims[i].Claim.List()), append(sent, row.Claims[0].Claim.List())
	}
	same(t, "the marks", previewed, sent)
	if list := sent[0]; list == "" || !slices.Equal(sent, []string{list, "", list, list, list, ""}) {
		t.Errorf("the marks are %q", sent)
	}
}

func TestAListOfRowsHasAtMostAThousandValues(t *testing.T) {
	content := []byte("s,v\nb,0\n")
	for i := range 1000 {
		content = fmt.Appendf(content, "a,%d\n", i)
	}
	for more, want := range map[string]string{
		"a,0\n": "",
		"a,x\n": "the rows of a from line 3 on give more than 1000 values for v, which is too many for a list: check the subject column, or leave out --rows-as-list",
	} {
		_, err := planOf(mappingWith(t, "rows_as_list: true"), string(content)+more)
		same(t, more, message(err), want)
		mustPlan(t, mappingWith(t, "keep_last: true"), string(content)+more)
	}
}

func TestDoubtfulDatesGiveNoPlan(t *testing.T) {
	const doubt = `"01/02/2020" in line 2 is ambiguous, the order of day and month is unknown: choose --date-format dmy or mdy`
	for keys, want := range map[string]string{
		"timestamp_column: t":                       "column t: " + doubt,
		"valid_from_column: t":                      "the dates of valid_from and valid_until: " + doubt,
		"timestamp_column: t, date_format: dmy":     "",
		"valid_from_column: u, date_format: dmy":    "",
		"valid_from_column: u, timestamp_column: u": "",
	} {
		_, err := planOf(mappingWith(t, keys), "s,v,t,u\na,1,01/02/2020,12/25/2020\n")
		same(t, keys, message(err), want)
	}
}

func TestReadingEndsAtAnErrorOfTheCallerOrOfTheContext(t *testing.T) {
	plan, err := inputOf(t, "s,v\na,1\nb,2\n").Open(t.Context(), mappingWith(t, ""), "")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	stop, visits := errors.New("stop"), 0
	visit := func(MappedRow) error {
		visits++
		return stop
	}
	if err := plan.Each(ctx, visit); !errors.Is(err, context.Canceled) || !plan.Unread() || visits != 0 {
		t.Errorf("a cancelled read gives %v after %d rows", err, visits)
	}
	if err := plan.Each(t.Context(), visit); !errors.Is(err, stop) || plan.Unread() || visits != 1 || plan.Claims != 2 {
		t.Errorf("the next gives %v after %d rows, and counts %d claims", err, visits, plan.Claims)
	}
}

func TestMixedColumnsCanKeepTheTextsOfAnEarlierImport(t *testing.T) {
	content := "s,u,v,w\nk,x,x,1\n"
	for i := range maxSamples + 1 {
		content += fmt.Sprintf("k%d, %[1]d.50 ,true,1\n", i)
	}
	plan := mustPlan(t, mappingWith(t, "value_columns: [u, v, w], object_type: auto"), content)
	var asked []string
	keepU := func(_ context.Context, samples []Sample) (bool, error) {
		s := samples[0]
		asked = append(asked, fmt.Sprintf("%d from %s %s %s: %s or %s", len(samples), s.Source, s.Subject, s.Predicate, s.Typed, s.Text))
		return s.Predicate == "u", nil
	}
	for _, want := range [][]string{{"u"}, nil} {
		columns, err := plan.KeepTexts(t.Context(), keepU)
		same(t, "the columns, with "+message(err), columns, want)
	}
	const ofV = "10 from survey k0 v: true or true"
	same(t, "the samples", asked, []string{"10 from survey k0 u: 0.5 or 0.50", ofV, ofV})
	same(t, "the claims", outcomes(t, plan)[3:6], []string{"k0 u='0.50'", "k0 v=true", "k0 w=1"})
	if report := strings.Join(plan.Understood, "\n"); plan.Claims != 36 || strings.Count(report, "\nu: ") != 1 || !strings.Contains(report, "\nu: 12 texts;") {
		t.Errorf("there are %d claims, and the report is\n%s", plan.Claims, report)
	}
	_, err := plan.KeepTexts(t.Context(), func(context.Context, []Sample) (bool, error) { return false, errors.New("no answer") })
	same(t, "a failure", message(err), "look for an earlier import of the column v: no answer")
}

package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func matchedSubjects(got v1.FindResponse) (subjects []string) {
	for _, match := range got.Matches {
		subjects = append(subjects, match.Subject)
	}
	return subjects
}

var findCases = map[string]string{
	"where=treats:obesity":                                     "[Liraglutide Orlistat Semaglutide]",
	"where=treats:obesity&where=treats=diabetes":               "[Semaglutide]",
	"where=treats!=obesity":                                    "[Metformin]",
	"where=treats~DIAB":                                        "[Metformin Semaglutide]",
	"where=treats:obesity&where=nausea_rate<20":                "[Orlistat Semaglutide]",
	"where=treats:obesity&where=nausea_rate<20&lens=authority": "[Orlistat]",
	"where=treats:obesity&sort=nausea_rate&lens=authority":     "[Orlistat Liraglutide Semaglutide]",
	"where=treats&sort=-price":                                 "[Semaglutide Orlistat Metformin Liraglutide]",
	"where=treats:obesity&where=price>200":                     "[Semaglutide]",
	"where=treats:obesity&where=price>200&aliases=false":       "[]",
	"where=price>200&subject=Sema*":                            "[Semaglutide]",
	"where=treats:obesity&subject=O":                           "[Orlistat Semaglutide]",
	"where=price+<+200":                                        "[Orlistat]",
	"where=price<60":                                           "[]",
	"where=price<=60":                                          "[Orlistat]",
	"where=price:900.0":                                        "[Semaglutide]",
	"where=price:cheap":                                        "[Metformin]",
	"where=queasiness>=18":                                     "[Liraglutide]",
	"where=dose>0.1g":                                          "[Orlistat]",
	"where=dose:120":                                           "[Orlistat]",
	"where=successor:%E2%86%92Semaglutide":                     "[Liraglutide]",
	"where=generic:yes":                                        "[Orlistat]",
	"where=approved<2000":                                      "[Metformin]",
	"where=approved>=2017-12-05":                               "[Semaglutide]",
	"where=dc:source:https://a.example/?x=1":                   "[Orlistat]",
	"where=nausea_rate>40&source_class=Regulatory":             "[Semaglutide]",
	"where=treats:obesity&include=retracted&subject=H":         "[HiddenBySource]",
	"where=treats:obesity&as_of=@1000":                         "[]",
	"sort=dose&limit=1":                                        "[Semaglutide:oral]",
	"sort=dose&limit=1&cursor=1":                               "[Orlistat]",
}

func checkFindCases(f *fixture) {
	for query, want := range findCases {
		got := fetched[v1.FindResponse](f, "/v1/find?"+query)
		prints(f.t, query, matchedSubjects(got), want)
		prints(f.t, query+" truncated", got.Truncated, "false")
	}
}

func TestFind(t *testing.T) { checkFindCases(drugs(newFixture(t))) }

func TestFindRefusesBadConditions(t *testing.T) {
	f := drugs(newFixture(t))
	for _, query := range []string{"where=", "where=<3", "where=price<", "where=price<low", "where=dose<3h", "where=price<NaN",
		"where=%ff", "where=a%00b", "sort=-", "sort=a&sort=b", strings.Repeat("where=a&", v1.MaxFindConditions+1)} {
		refused(t, f.get("/v1/find?"+query), http.StatusBadRequest, v1.CodeInvalidParameter)
	}
}

func TestFindCountsEveryMatch(t *testing.T) {
	suite.NoRace(t, suite.MuchData)
	f := newFixture(t)
	var entries []assertion.Entry
	for i := range 2100 {
		entries = append(entries, fact(fmt.Sprint("item-", i), "price", i))
	}
	f.record(entries...)
	for query, want := range map[string]string{"price<1000": "1000 false", "price<=1000": "1001 false", "price<1055&where=price>=1050": "5 false"} {
		got := fetched[v1.FindResponse](f, "/v1/find?where="+query)
		prints(t, query, fmt.Sprint(got.Total, got.Truncated), want)
	}
	prints(t, "a typo among many names", fetched[v1.DescribeResponse](f, "/v1/subjects/Item-987x").DidYouMean[0], "item-987")
}

func TestAHopIsCountedAndAudited(t *testing.T) {
	f := newFixture(t)
	f.record(&assertion.Schema{Name: "advisory", Type: assertion.TypeEntity, Values: assertion.ValuesOne},
		fact("ADV-1", "severity", "high"), fact("finding/a", "advisory", "ADV-1"), fact("finding/b", "advisory", "ADV-1"), fact("finding/c", "advisory", "ADV-2"))

	var groups []string
	for _, group := range fetched[v1.VerdictsResponse](f, "/v1/verdicts?subject=finding/&by=advisory.severity").Groups {
		groups = append(groups, fmt.Sprintf("%v: %d rows, %d answers", group.Value, group.Entities, group.Counts.Total))
	}
	prints(t, "groups", groups, "[high: 2 rows, 2 answers <nil>: 1 rows, 1 answers]")

	for i, target := range []string{"table?show=advisory", "table?show=advisory.severity", "find?where=advisory.severity=low", "verdicts?by=advisory.severity"} {
		f.do(http.MethodGet, "/v1/"+target+"&subject=finding/", "", "X-Agent-Id: "+strings.Repeat("ab", 32))
		f.audited(i + 1)
		prints(t, "reads of the advisory after "+target, len(fetched[v1.AuditResponse](f, "/v1/audit/queries?all_nodes=false&subject=ADV-1").Queries), fmt.Sprint(i))
	}
}

func TestStrictFalseOnlyNotesATypingError(t *testing.T) {
	f := drugs(newFixture(t))
	for _, target := range []string{"find?where=treats&where=!prise", "table?where=!prise", "verdicts?where=!prise", "verdicts?by=prise", "table?show=price.unit"} {
		refused(t, f.get("/v1/"+target), http.StatusBadRequest, v1.CodeInvalidParameter)
		if w := f.get("/v1/" + target + "&strict=false"); w.Code != http.StatusOK || strings.Count(w.Body.String(), "has neither claims nor a schema") != 1 {
			t.Errorf("%s: %d %s", target, w.Code, w.Body)
		}
	}
}

func TestAListThatIsTooLongIsCalledTooLong(t *testing.T) {
	problem := refused(t, newFixture(t).get("/v1/find?where=order=["+strings.Repeat("A100007,", 300)+"]"), http.StatusBadRequest, v1.CodeInvalidParameter)
	if !strings.Contains(problem.Detail, "too long") || !strings.Contains(problem.Fix, "list") {
		t.Errorf("%+v", problem)
	}
}

package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestDescribeSubject(t *testing.T) {
	f := drugs(newFixture(t))
	got := fetched[v1.DescribeResponse](f, "/v1/subjects/Ozempic?lens=authority")
	prints(t, "names", []any{got.Canonical, got.Aliases, got.Narrower}, "[Semaglutide [Semaglutide] [Semaglutide:oral]]")
	prints(t, "referrers", got.ReferredBy, "[{Liraglutide successor true Unanimous}]")
	prints(t, "totals", got.Totals, "{4 1 1}")
	rate := got.Answers[1]
	prints(t, "nausea", []any{rate.Value, rate.Unit, rate.Rivals, rate.Status, now - rate.Newest}, "[44 % [15] Contested 1000]")
	prints(t, "further values of treats", len(got.Answers[3].Also), "1")

	first := fetched[v1.DescribeResponse](f, "/v1/subjects/obesity?limit=2")
	second := fetched[v1.DescribeResponse](f, "/v1/subjects/obesity?limit=2&cursor="+first.NextCursor)
	prints(t, "pages", []any{len(first.ReferredBy), second.ReferredBy, second.NextCursor}, "[2 [{Semaglutide treats true Unanimous}] ]")

	for _, name := range []string{"code://a/b", "100% sure?", "a%2Fb", "Zürich #1"} {
		f.record(fact(name, "p", 1))
		prints(t, name, fetched[v1.DescribeResponse](f, "/v1/subjects/"+url.PathEscape(name)).Totals.Answers, "1")
	}
}

func TestDescribeSubjectInThePast(t *testing.T) {
	f := newFixture(t)
	old := fact("a", "old", 1)
	f.record(old)
	f.store.Clock += 10
	f.record(retraction(fmt.Sprint(1, assertion.Clinical), old.ContentHash()), fact("a", "new", 2), fact("a:b", "of", "a"))
	for query, want := range map[string]string{"": "[new {1 1 1}]", fmt.Sprint("?known_at=", now): "[old {1 0 0}]"} {
		got := fetched[v1.DescribeResponse](f, "/v1/subjects/a"+query)
		prints(t, query, []any{got.Answers[0].Predicate, got.Totals}, want)
	}
}

func TestDirectory(t *testing.T) {
	f := drugs(newFixture(t))
	for query, want := range map[string]string{
		"":                 "map[approved:2 dc:source:1 dose:2 generic:1 nausea_rate:3 price:3 successor:1 treats:4]",
		"limit=2&cursor=2": "map[dose:2 generic:1]",
		"subject=Met*":     "map[approved:1 price:1 treats:1]",
	} {
		counts := map[string]int{}
		for _, p := range fetched[v1.DirectoryResponse](f, "/v1/directory?"+query).Predicates {
			counts[p.Name] = p.Subjects
			prints(t, "examples of "+p.Name, len(p.Examples), fmt.Sprint(min(p.Subjects, 3)))
		}
		prints(t, query, counts, want)
	}
}

func TestRestrictedKeyLearnsNoOtherNames(t *testing.T) {
	f := drugs(guarded(t))
	f.record(fact("semaglutide", "price", 1), fact("Other", "Dose", 1))
	key := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: "Sema"}).Secret
	for _, target := range []string{"query?subject=Semaglutide", "query?subject=Semaglutid", "query?subject=Semaglutide&predicate=prize",
		"query?subject=Sema*&predicate=prize", "subjects/Semaglutide", "directory", "lint", "find?where=treats:obesity&show=prize",
		"follow?subject=Semaglutide&path=treats&path=^treats", "follow?subject=obesity&path=^treats&scope=Sema"} {
		body := string(fetched[json.RawMessage](f, "/v1/"+target, key))
		for _, outside := range []string{"Ozempic", "Orlistat", "Liraglutide", "semaglutide", "price", "Dose"} {
			if strings.Contains(body, outside) {
				t.Errorf("%s shows %s: %s", target, outside, body)
			}
		}
	}
	prints(t, "in scope", matchedSubjects(fetched[v1.FindResponse](f, "/v1/find?where=treats", key)), "[Semaglutide]")
	prints(t, "through an alias", fetched[v1.FindResponse](f, "/v1/find?where=price", key).Total, "0")
	for _, target := range []string{"subjects/Ozempic", "directory?subject=S", "lint?subject=O", "find?where=price&subject=O",
		"follow?subject=Ozempic&path=price", "follow?subject=Semaglutide&path=price&scope=S"} {
		refused(t, f.do(http.MethodGet, "/v1/"+target, "", key), http.StatusForbidden, v1.CodeOutOfScope)
	}
	w := f.do(http.MethodPost, "/v1/assert", text(t, fact("SemaGlutide", "Price", 1)), jsonType, key)
	prints(t, "warnings", warned(read[v1.AssertResponse](t, w, http.StatusCreated).Warnings), "[Semaglutide]")
}

package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

// thinned is a node on which the levels of a/thin and b/thin have lost claims to expiry, and that of a/whole none.
// Each was updated every ten seconds from first to last. a/alias has become a name of a/thin afterwards.
type thinned struct {
	*fixture
	first, last uint64
	expired     *assertion.Assertion
}

func withThinnedQuestions(t *testing.T, f *fixture) *thinned {
	w := &thinned{fixture: f, first: f.store.Clock + 10}
	for i := range uint64(40) {
		w.last = w.first + 10*i
		f.store.Clock = w.last
		update := expirytest.Update("a/thin", float64(i), w.last)
		f.record(update, expirytest.Update("b/thin", float64(i), w.last), expirytest.Update("a/whole", float64(i), w.last))
		if i == 5 {
			w.expired = update
		}
	}

	f.store.Clock += 100
	expirytest.Set(t, f.store.Log, 10, "a/thin", "b/thin")
	expirytest.Sweep(t, f.store.Log)
	f.record(&assertion.Alias{Name: "a/alias", Canonical: "a/thin"})
	f.store.Clock += 100
	f.record(&assertion.Clock{})
	f.now = f.store.Clock
	return w
}

func TestAThinnedQuestionIsRefusedBeforeItsHorizon(t *testing.T) {
	w := withThinnedQuestions(t, newFixture(t))
	horizon := v1.QuestionHorizon{AsOf: w.last, KnownAt: w.last}
	for _, route := range []string{"answer?", "answer?receipt=true&", "query?", "query?lens=recency&", "query?lens=consensus&", "skeptic?", "layered?"} {
		for _, axis := range []string{"as_of", "known_at"} {
			target := func(subject string, at uint64) string {
				return fmt.Sprintf("/v1/%ssubject=%s&predicate=level&%s=%d", route, subject, axis, at)
			}

			refused := []string{target("a/thin", w.first-1), target("a/thin", w.first+55), target("a/thin", w.last-1)}
			if axis == "as_of" { // the alias was not known then
				refused = append(refused, target("a/alias", w.last-1))
			}
			for _, target := range refused {
				got := read[v1.Problem](t, w.do(http.MethodGet, target, ""), http.StatusGone)
				if got.Code != v1.CodeHistoryExpired || got.Field != axis || got.HistoryExpired == nil || *got.HistoryExpired != horizon {
					t.Errorf("%s: %+v, want the horizon %v", target, got, horizon)
				}
			}
			fetched[any](w.fixture, target("a/thin", w.last))
			fetched[any](w.fixture, target("a/whole", w.first+55))
		}
	}
}

func TestReadsOfManyQuestionsMarkAThinnedOne(t *testing.T) {
	w := withThinnedQuestions(t, newFixture(t))
	at := w.first + 55 // no claim that is left is within ten seconds of it
	for _, axis := range []string{"as_of", "known_at"} {
		past := fmt.Sprintf("%s=%d", axis, at)

		cells, notes := map[string]string{}, ""
		for text := range strings.Lines(w.do(http.MethodGet, "/v1/table?subject=a/*&"+past, "").Body.String()) {
			var line v1.TableLine
			if err := json.Unmarshal([]byte(text), &line); err != nil {
				t.Fatal(err)
			}
			if line.Row != nil {
				cell := line.Row.Cells["level"]
				cells[line.Row.Subject] = fmt.Sprint(cell.Value, " ", cell.Verdict, " ", cell.HistoryExpired != nil)
			}
			if line.End != nil {
				notes = strings.Join(line.End.Notes, "; ")
			}
		}
		prints(t, "the table", cells, "map[a/thin:<nil> expired true a/whole:5 single_source false]")
		prints(t, "its notes", notes, "1 cell is empty because its history at that time has expired")

		for query, lacksRows := range map[string]bool{"subject=a/*": false, "subject=a/*&where=level:5": true, "subject=a/*&sort=level": true} {
			table := w.do(http.MethodGet, "/v1/table?"+query+"&"+past, "").Body.String()
			if strings.Contains(table, `"expired":true`) != lacksRows {
				t.Errorf("the table of %s is %s", query, table)
			}
		}

		described := fetched[v1.DescribeResponse](w.fixture, "/v1/subjects/a%2Fthin?"+past)
		if len(described.Answers) != 1 || described.Answers[0].HistoryExpired == nil || !described.Answers[0].Truncated || len(described.Answers[0].Shown) > 0 {
			t.Errorf("describe has %+v", described.Answers)
		}
		if audited := w.do(http.MethodGet, "/v1/subjects/a%2Fthin?"+past, "", "X-Agent-Id: "+strings.Repeat("ab", 32)); audited.Code != http.StatusOK {
			t.Errorf("if it is audited, describe gets %s", audited.Body)
		}

		found := fetched[v1.FindResponse](w.fixture, "/v1/find?subject=a/*&where=level:5&"+past)
		if len(found.Matches) != 1 || !found.Truncated || !strings.Contains(fmt.Sprint(found.Notes), "a/thin") {
			t.Errorf("find has %+v", found)
		}

		followed := w.do(http.MethodGet, "/v1/follow?subject=5&path=^level&"+past, "").Body.String()
		if !strings.Contains(followed, `"truncated":true`) || !strings.Contains(followed, "may lack subjects") {
			t.Errorf("follow has %s", followed)
		}
		referred := fetched[v1.DescribeResponse](w.fixture, "/v1/subjects/5?"+past)
		if !referred.Truncated || !referred.Expired {
			t.Error("describe has all that refers to a value which has expired")
		}

		listed := fetched[v1.QueryResponse](w.fixture, "/v1/query?subject=a/*&"+past)
		prints(t, "the thinned questions of a list", listed.Thinned, fmt.Sprintf("[{a/thin level {%d %d}}]", w.last, w.last))

		for _, selection := range []string{"subject=a/*", "subject=a/thin", "subject=a/thin&predicate=level"} {
			diff := fetched[v1.DiffResponse](w.fixture, fmt.Sprintf("/v1/diff?%s&changed=true&axis=%s&from=%d&to=%d", selection, axis, at, at+10))
			i := slices.IndexFunc(diff.Questions, func(d v1.QuestionDiff) bool { return d.Subject == "a/thin" })
			listed := i >= 0 && diff.Questions[i].HistoryExpired != nil // among many, only a touched question is
			if listed == (selection == "subject=a/*") || !diff.Truncated || !diff.Expired {
				t.Errorf("the diff of %s along %s: %+v", selection, axis, diff)
			}
		}
		if diff := fetched[v1.DiffResponse](w.fixture, fmt.Sprintf("/v1/diff?axis=%s&from=%d", axis, w.last+1)); diff.Truncated {
			t.Errorf("the diff since the horizon: %+v", diff)
		}
	}
}

func TestATeamLearnsNothingOfTheThinnedQuestionsOfAnother(t *testing.T) {
	w := withThinnedQuestions(t, guarded(t))
	key := "X-API-Key: " + w.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "a/whole"}).Secret
	at := w.first + 55
	for _, target := range []string{"diff?from=%d", "diff?axis=as_of&from=%d", "find?where=level:5&as_of=%d", "table?known_at=%d", "follow?subject=a/whole&path=^level&as_of=%d"} {
		got := w.do(http.MethodGet, "/v1/"+fmt.Sprintf(target, at), "", key)
		if body := got.Body.String(); got.Code != http.StatusOK || strings.Contains(body, "/thin") || strings.Contains(body, "expired") {
			t.Errorf("%s: %d %s", target, got.Code, body)
		}
	}
}

func TestTheFeedAndAnExportSayFromWhereTheyAreComplete(t *testing.T) {
	f := newFixture(t)
	if got := f.do(http.MethodGet, "/v1/export", "").Header().Values(v1.HeaderCompleteFrom); got != nil {
		t.Errorf("without expiry, an export is complete from %q", got)
	}

	w := withThinnedQuestions(t, f)
	want := v1.FormatPosition(expirytest.State(t, f.store.Log).Last)
	prints(t, "the feed", fetched[v1.FeedResponse](w.fixture, "/v1/feed?after=0").CompleteFrom, want)
	prints(t, "the export", f.do(http.MethodGet, "/v1/export", "").Header().Get(v1.HeaderCompleteFrom), want)
}

func TestAnExpiredClaimIsNotFoundWithAHint(t *testing.T) {
	w := withThinnedQuestions(t, newFixture(t))
	hash := w.expired.ContentHash()
	vote := &assertion.Vote{AssertionHash: hash, Weight: 1, Timestamp: w.now}
	vote.Sign(claimtest.Key("voter"))
	retraction := &assertion.Supersession{Superseded: hash, Type: assertion.Retracts, Reason: "wrong", Timestamp: w.now}
	retraction.Sign(claimtest.Key("writer"))

	for _, r := range []struct {
		method, target string
		body           any
	}{
		{http.MethodGet, "/v1/assertions/" + hash.String(), nil},
		{http.MethodPost, "/v1/vote", vote},
		{http.MethodPost, "/v1/supersede", retraction},
	} {
		var body []byte
		if r.body != nil {
			var err error
			if body, err = json.Marshal(r.body); err != nil {
				t.Fatal(err)
			}
		}
		got := read[v1.Problem](t, w.do(r.method, r.target, string(body), jsonType), http.StatusNotFound)
		if !strings.Contains(got.Detail, "may have expired") {
			t.Errorf("%s: %s", r.target, got.Detail)
		}
	}
}

package httpapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func settlingOn(subject string, value float64, reason string) assertion.Settlement {
	return assertion.Settlement{Subject: subject, Predicate: "nausea_rate", Value: new(assertion.Number(value)), Reason: reason, By: "Ann"}
}

func (f *fixture) decideIf(s assertion.Settlement, last uint64) *httptest.ResponseRecorder {
	return f.do(http.MethodPost, "/v1/decisions", text(f.t, v1.SettleRequest{Settlement: s, LastDecision: &last}), jsonType, asRoot)
}

func (f *fixture) answerOn(subject string) v1.AnswerResponse {
	return read[v1.AnswerResponse](f.t, f.do(http.MethodGet, "/v1/answer?predicate=nausea_rate&subject="+subject, "", asRoot), http.StatusOK)
}

// reasons are those of the history, read in pages of two.
func (f *fixture) reasons(query string, key string) string {
	var reasons []string
	for cursor := ""; ; {
		page := read[v1.DecisionHistoryResponse](f.t, f.do(http.MethodGet, "/v1/decisions/history?limit=2&"+query+cursor, "", key), http.StatusOK)
		for _, d := range page.Decisions {
			reasons = append(reasons, d.Reason)
		}
		cursor = "&cursor=" + page.NextCursor
		if page.NextCursor == "" {
			return strings.Join(reasons, " ")
		}
	}
}

func TestADecisionFromAnOutdatedViewIsRefused(t *testing.T) {
	f := waryNode(t, true)
	refusedFor := func(w *httptest.ResponseRecorder, reason string) {
		t.Helper()
		if p := read[v1.Problem](t, w, http.StatusConflict); p.Code != v1.CodeDecisionOutdated || p.Decision == nil || p.Decision.Reason != reason || p.Decision.Authority != "root" {
			t.Fatalf("want a refusal that shows %q: %s", reason, w.Body)
		}
	}
	first := read[v1.AssertResponse](t, f.decideIf(settlingOn("Kiln", 1, "first"), 0), http.StatusCreated)
	read[v1.AssertResponse](t, f.decideIf(settlingOn("Kiln", 1, "first"), 0), http.StatusOK) // a retry
	refusedFor(f.decideIf(settlingOn("Kiln", 2, "late"), 0), "first")
	refusedFor(f.decideIf(settlingOn("Kiln", 2, "guessed"), first.Index+100), "first")

	f.record(&assertion.Alias{Name: "Oven", Canonical: "Kiln"}, &assertion.Schema{Name: "nausea_rate", Aliases: []string{"queasiness"}})
	other := settlingOn("Oven", 3, "second")
	other.Predicate = "queasiness"
	refusedFor(f.decideIf(other, 0), "first")
	read[v1.AssertResponse](t, f.decideIf(other, f.answerOn("Oven").LastDecision), http.StatusCreated)
	refusedFor(f.decideIf(settlingOn("Kiln", 2, "late"), first.Index), "second")

	reopening := assertion.Settlement{Subject: "Kiln", Predicate: "nausea_rate", Reason: "doubt"}
	read[v1.AssertResponse](t, f.decideIf(reopening, f.answerOn("Kiln").LastDecision), http.StatusCreated)
	refusedFor(f.decideIf(settlingOn("Kiln", 2, "late"), 0), "doubt")
	if a := f.answerOn("Oven"); a.Settled != nil {
		t.Errorf("a decision under another name outlived the reopening: %+v", a.Settled)
	}
}

func TestAConditionIsNeverIgnored(t *testing.T) {
	f := guarded(t)
	null := `{"subject":"Kiln","predicate":"nausea_rate","value":{"type":"Number","value":1},"reason":"r","last_decision":null}`
	if p := read[v1.Problem](t, f.do(http.MethodPost, "/v1/decisions", null, jsonType, asRoot), http.StatusBadRequest); p.Field != "last_decision" {
		t.Errorf("%+v", p)
	}
}

func TestDecisionsMadeTogether(t *testing.T) {
	f := waryNode(t, true)
	preferred := assertion.Hash{7}
	for i, subject := range []string{"a/1", "a/2", "a/3", "b/1", "b/2"} {
		for agent, value := range map[string]float64{"ann": 10, "ben": 20} {
			f.record(signed(claim(func(a *assertion.Assertion) {
				a.Subject, a.Object, a.SourceHash = subject, assertion.Number(value), assertion.Hash{byte(value)}
				if agent == "ben" && i < 4 {
					a.SourceHash = preferred
				}
			}), agent))
		}
	}
	preview := read[v1.DecisionPreviewResponse](t, f.do(http.MethodGet, "/v1/decisions/preview?prefer="+preferred.String(), "", asRoot), http.StatusOK)
	if len(preview.Proposals) != 4 || preview.Proposals[0].Text != "20" || len(preview.LeftOut) != 1 || preview.LeftOut[0].Questions[0].Subject != "b/2" {
		t.Fatalf("%+v", preview)
	}
	all := assertion.Settlements{Reason: "all"}
	for _, p := range preview.Proposals {
		all.Decisions = append(all.Decisions, p.Decision)
	}
	send := func(path string, body any, want string) v1.DecidedResponse {
		t.Helper()
		answer := read[v1.DecidedResponse](t, f.do(http.MethodPost, path, text(t, body), jsonType, asRoot), http.StatusOK)
		var got []v1.Status
		for _, r := range answer.Results {
			got = append(got, r.Status)
		}
		if fmt.Sprint(got) != want {
			t.Fatalf("%s: got %v, want %s", path, got, want)
		}
		return answer
	}
	f.decideIf(settlingOn("a/1", 10, "before"), 0)
	made := send("/v1/decisions/batch", all, "[refused created created created]")
	send("/v1/decisions/batch", all, "[refused exists exists exists]")
	if waiting := read[v1.ConflictsResponse](t, f.do(http.MethodGet, "/v1/conflicts?verdict=disputed,tied", "", asRoot), http.StatusOK); waiting.Total != 1 {
		t.Errorf("%d disputes wait", waiting.Total)
	}

	after := read[v1.AssertResponse](t, f.decideIf(settlingOn("a/2", 10, "after"), made.Index), http.StatusCreated)
	undo := v1.UndoDecisionRequest{Subject: "a/3", Predicate: "nausea_rate", LogIndex: made.Index, Reason: "undo"}
	send("/v1/decisions/undo", undo, "[refused created created]")
	send("/v1/decisions/undo", undo, "[refused exists exists]")
	if kept, open := f.answerOn("a/2"), f.answerOn("b/1"); kept.Settled.Reason != "after" || open.Settled != nil {
		t.Errorf("after the undo: %+v, %+v", kept.Settled, open.Settled)
	}
	send("/v1/decisions/undo", v1.UndoDecisionRequest{Subject: "a/2", Predicate: "nausea_rate", LogIndex: after.Index, Reason: "back"}, "[created]")
	if got := f.answerOn("a/2").Settled; got == nil || got.Value != assertion.Number(20) {
		t.Errorf("the earlier decision is not back: %+v", got)
	}

	restricted := "Authorization: Bearer " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "b/"}).Secret
	for _, test := range [][3]string{
		{"", asRoot, "all (restored: back) undo undo after all all all before"},
		{"grouped=true", asRoot, "all (restored: back) undo after all before"},
		{"by=ANN", asRoot, "after before"},
		{"subject=a/2", asRoot, "all (restored: back) after all"},
		{"subject=a/*&" + fmt.Sprint("log_index=", made.Index), asRoot, "all all"},
		{"predicate=other", asRoot, ""},
		{"", restricted, "undo all"},
	} {
		if got := f.reasons(test[0], test[1]); got != test[2] {
			t.Errorf("%q: got %q, want %q", test[0], got, test[2])
		}
	}
}

func TestUndoingBringsAChallengeBack(t *testing.T) {
	f := waryNode(t, true)
	state := func(value float64, agent string) {
		f.record(signed(claim(func(a *assertion.Assertion) {
			a.Subject, a.Object, a.SourceHash = "Kiln", assertion.Number(value), assertion.Hash{byte(value)}
		}), agent))
	}
	decide := func(value float64) uint64 {
		return read[v1.AssertResponse](t, f.decideIf(settlingOn("Kiln", value, "checked"), f.answerOn("Kiln").LastDecision), http.StatusCreated).Index
	}
	undo := func(logIndex uint64) {
		body := text(t, v1.UndoDecisionRequest{Subject: "Kiln", Predicate: "nausea_rate", LogIndex: logIndex, Reason: "a slip"})
		read[v1.DecidedResponse](t, f.do(http.MethodPost, "/v1/decisions/undo", body, jsonType, asRoot), http.StatusOK)
	}
	wantWaiting := func(when string, want int) {
		t.Helper()
		got := read[v1.ConflictsResponse](t, f.do(http.MethodGet, "/v1/conflicts?verdict=challenged", "", asRoot), http.StatusOK)
		if settled := f.answerOn("Kiln").Settled; got.Total != want || settled.Since != want {
			t.Fatalf("%s: %d questions are challenged, want %d; the decision is %+v", when, got.Total, want, settled)
		}
	}
	state(10, "ann")
	decide(10)
	state(20, "ben")
	wantWaiting("after a contrary claim", 1)
	for _, value := range []float64{20, 30} {
		overruled := decide(value)
		wantWaiting("after a new decision", 0)
		undo(overruled)
		wantWaiting("after undoing it", 1)
	}
	confirmed := decide(10)
	wantWaiting("after confirming the decision", 0)
	undo(confirmed)
	wantWaiting("after undoing the confirmation", 1)
	decide(10)
	undo(decide(20))
	wantWaiting("after going back to a confirmation", 0)
}

func TestEveryReaderSeesTheSameChallengeAfterAnUndo(t *testing.T) {
	f := waryNode(t, true)
	overruling := assertion.Settlements{Reason: "all"}
	for _, subject := range []string{"a/1", "b/1"} {
		made := read[v1.AssertResponse](t, f.decideIf(settlingOn(subject, 1, "checked"), 0), http.StatusCreated)
		f.record(signed(claim(func(a *assertion.Assertion) { a.Subject, a.Object = subject, assertion.Number(2) }), "ben"))
		overruling.Decisions = append(overruling.Decisions,
			assertion.ConditionalSettlement{Subject: subject, Predicate: "nausea_rate", Value: new(assertion.Number(2)), LastDecision: made.Index})
	}
	made := read[v1.DecidedResponse](t, f.do(http.MethodPost, "/v1/decisions/batch", text(t, overruling), jsonType, asRoot), http.StatusOK)
	reviewer := "Authorization: Bearer " + f.newKey(v1.KeyRequest{Role: assertion.RoleReviewer, SubjectPrefix: "a/"}).Secret
	undo := v1.UndoDecisionRequest{Subject: "a/1", Predicate: "nausea_rate", LogIndex: made.Index, Reason: "a slip"}
	read[v1.DecidedResponse](t, f.do(http.MethodPost, "/v1/decisions/undo", text(t, undo), jsonType, reviewer), http.StatusOK)
	for _, key := range []string{reviewer, asRoot} {
		if got := read[v1.AnswerResponse](t, f.do(http.MethodGet, "/v1/answer?predicate=nausea_rate&subject=a/1", "", key), http.StatusOK); got.Verdict != "challenged" {
			t.Errorf("the verdict is %s, with the decision %+v", got.Verdict, got.Settled)
		}
	}
}

// A copy follows its origin through whole exports and exports of changes. Undoing the last decision
// then does the same in both.
func TestAnImportKeepsTheCourseOfDecisions(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		origin, copied := waryNode(t, true), waryNode(t, true)
		origin.record(&assertion.Alias{Name: "Oven", Canonical: "Kiln"})
		subjects := rapid.SampledFrom([]string{"Kiln", "Oven", "Vat"})
		undo := func(f *fixture, subject, reason string) {
			if last := f.answerOn(subject).LastDecision; last != 0 {
				request := v1.UndoDecisionRequest{Subject: subject, Predicate: "nausea_rate", LogIndex: last, Reason: reason}
				read[v1.DecidedResponse](t, f.do(http.MethodPost, "/v1/decisions/undo", text(t, request), jsonType, asRoot), http.StatusOK)
			}
		}
		compare := func(when string) {
			for _, subject := range []string{"Kiln", "Vat"} {
				target := "/v1/answer?predicate=nausea_rate&subject=" + subject
				if diff := cmp.Diff(answerOf(rt, origin, target), answerOf(rt, copied, target)); diff != "" {
					rt.Fatalf("%s, %s: %s", when, subject, diff)
				}
				if want, got := origin.reasons("subject="+subject, asRoot), copied.reasons("subject="+subject, asRoot); got != want {
					rt.Fatalf("%s, %s has the history %q, want %q", when, subject, got, want)
				}
			}
		}
		var since uint64
		catchUp := func() {
			selection := rapid.SampledFrom([]string{"", fmt.Sprint("?since=", since)}).Draw(rt, "selection")
			for range 2 { // the second import adds nothing
				importAll(t, rt, origin, copied, selection, 500)
				compare("after an import")
			}
			since = origin.store.Entries
		}
		for step := range rapid.IntRange(1, 14).Draw(rt, "steps") {
			switch rapid.SampledFrom([]string{"state", "decide", "decide", "undo", "import"}).Draw(rt, "step") {
			case "state":
				origin.record(signed(claim(func(a *assertion.Assertion) {
					a.Subject, a.SourceHash = subjects.Draw(rt, "subject"), assertion.Hash{byte(step + 1)}
					a.Object = assertion.Number(float64(rapid.IntRange(1, 2).Draw(rt, "value")))
				}), fmt.Sprint("agent", step)))
			case "decide":
				all := assertion.Settlements{Reason: "checked"}
				for _, subject := range rapid.SampledFrom([][]string{{"Kiln"}, {"Oven"}, {"Vat"}, {"Vat", "Kiln"}}).Draw(rt, "subjects") {
					d := assertion.ConditionalSettlement{Subject: subject, Predicate: "nausea_rate", LastDecision: origin.answerOn(subject).LastDecision}
					if value := rapid.IntRange(0, 2).Draw(rt, "value"); value > 0 {
						d.Value = new(assertion.Number(float64(value)))
					}
					all.Decisions = append(all.Decisions, d)
				}
				if len(all.Decisions) > 1 { // a word-for-word repetition is imported apart from its batch
					all.Reason = fmt.Sprint("batch", step)
				}
				read[v1.DecidedResponse](t, origin.do(http.MethodPost, "/v1/decisions/batch", text(t, all), jsonType, asRoot), http.StatusOK)
			case "undo":
				undo(origin, subjects.Draw(rt, "subject"), fmt.Sprint("slip", step))
			case "import":
				catchUp()
			}
		}
		catchUp()
		subject := subjects.Draw(rt, "subject")
		undo(origin, subject, "last")
		undo(copied, subject, "last")
		compare("after an undo")
	})
}

func TestAnImportAddsOnlyItsLastDecisionToAnotherHistory(t *testing.T) {
	const restored = "a (restored: a slip)"
	for _, test := range []struct{ history, want, verdict string }{
		{"a,b,b", "b own", "settled"},
		{"a,b,b,c", "c own", "settled"},
		{"a,a,c", "c own", "settled"},
		{"a,claim,b," + restored, restored + " own", "challenged"},
	} {
		origin, copied := waryNode(t, true), waryNode(t, true)
		copied.record(new(settlingOn("Kiln", 7, "own")))
		origin.store.Clock = copied.store.Clock + 1 // a newer decision of the copy would stay
		for reason := range strings.SplitSeq(test.history, ",") {
			if reason == "claim" {
				origin.record(signed(claim(func(a *assertion.Assertion) { a.Subject, a.Object = "Kiln", assertion.Number(2) }), "ben"))
				continue
			}
			if reason == restored {
				undo := v1.UndoDecisionRequest{Subject: "Kiln", Predicate: "nausea_rate", LogIndex: origin.answerOn("Kiln").LastDecision, Reason: "a slip"}
				read[v1.DecidedResponse](t, origin.do(http.MethodPost, "/v1/decisions/undo", text(t, undo), jsonType, asRoot), http.StatusOK)
				continue
			}
			read[v1.AssertResponse](t, origin.decideIf(settlingOn("Kiln", float64(reason[0]), reason), origin.answerOn("Kiln").LastDecision), http.StatusCreated)
		}
		for range 2 {
			importAll(t, t, origin, copied, "", 500)
			if got, verdict := copied.reasons("", asRoot), copied.answerOn("Kiln").Verdict; got != test.want || verdict != test.verdict {
				t.Errorf("%s: the copy has the history %q and the verdict %s", test.history, got, verdict)
			}
		}
	}
}

func TestTheHistoryOfDecisionsSurvivesAnImport(t *testing.T) {
	origin, copied := waryNode(t, true), waryNode(t, true)
	reasons := []string{"one", "doubt", "one", "two", "unsure"}
	for i, reason := range reasons {
		s := settlingOn("Kiln", float64(len(reason)), reason)
		if len(reason) > 3 {
			s.Value = nil
		}
		origin.record(&s)
		if i != 1 { // each import brings what is new, and nothing twice
			importAll(t, t, origin, copied, "", 500)
			importAll(t, t, origin, copied, "", 500)
		}
	}
	slices.Reverse(reasons)
	if got := copied.reasons("", asRoot); got != strings.Join(reasons, " ") || copied.answerOn("Kiln").Settled != nil {
		t.Errorf("the copy has the history %q", got)
	}
}

func TestAnErasureLeavesADecisionInTheHistory(t *testing.T) {
	f := waryNode(t, true)
	stated := signed(claim(), "ann")
	f.record(stated)
	f.decideIf(assertion.Settlement{Subject: stated.Subject, Predicate: stated.Predicate, Value: &stated.Object, Reason: "a secret", By: "Ann"}, 0)
	f.do(http.MethodPost, "/v1/erasures", text(t, v1.EraseRequest{Hashes: []assertion.Hash{stated.ContentHash()}, Reason: "ticket 7"}), jsonType, asRoot)
	history := read[v1.DecisionHistoryResponse](t, f.do(http.MethodGet, "/v1/decisions/history", "", asRoot), http.StatusOK).Decisions
	if len(history) != 1 || !history[0].Erased || history[0].Value != nil || history[0].By != "Ann" {
		t.Errorf("%+v", history)
	}
}

// decidedInPast settles the fixture's question in the log entry 1000.
func decidedInPast(f *fixture) {
	f.store.Entries = 999
	f.record(new(settlingOn("Semaglutide", 1, "seen")))
}

// For a restricted key, two names are two entities if only a name outside its prefix joins them.
func TestAConditionKeepsToTheNamesThatItsAuthorSees(t *testing.T) {
	f := waryNode(t, true)
	f.record(&assertion.Alias{Name: "a/Oven", Canonical: "Kiln"}, &assertion.Alias{Name: "a/Stove", Canonical: "Kiln"})
	reviewer := "Authorization: Bearer " + f.newKey(v1.KeyRequest{Role: assertion.RoleReviewer, SubjectPrefix: "a/"}).Secret
	seen := func(subject string) v1.AnswerResponse {
		return read[v1.AnswerResponse](t, f.do(http.MethodGet, "/v1/answer?predicate=nausea_rate&subject="+subject, "", reviewer), http.StatusOK)
	}
	for _, subject := range []string{"a/Oven", "a/Stove"} {
		request := v1.SettleRequest{Settlement: settlingOn(subject, 1, "on "+subject), LastDecision: new(seen(subject).LastDecision)}
		read[v1.AssertResponse](t, f.do(http.MethodPost, "/v1/decisions", text(t, request), jsonType, reviewer), http.StatusCreated)
	}
	if seen("a/Oven").Settled == nil {
		t.Error("the second decision has withdrawn the first")
	}
}

func TestAnImportOfChangesReopensAQuestion(t *testing.T) {
	origin, mirror := waryNode(t, true), waryNode(t, true)
	origin.record(&assertion.Alias{Name: "Oven", Canonical: "Kiln"})
	decide := func(s assertion.Settlement) uint64 {
		return read[v1.AssertResponse](t, origin.do(http.MethodPost, "/v1/decisions", text(t, s), jsonType, asRoot), http.StatusCreated).Index
	}
	decide(settlingOn("Kiln", 1, "first"))
	since := decide(settlingOn("Vat", 1, "first"))
	importAll(t, t, origin, mirror, "", 500)

	decide(assertion.Settlement{Subject: "Vat", Predicate: "nausea_rate", Reason: "in doubt"})
	decide(settlingOn("Oven", 2, "second")) // which withdraws the one on Kiln
	importAll(t, t, origin, mirror, fmt.Sprint("?since=", since), 500)
	if got := mirror.answerOn("Vat").Settled; got != nil {
		t.Errorf("the reopened question is still settled: %+v", got)
	}
	if got := mirror.answerOn("Kiln").Settled; got == nil || got.Reason != "second" {
		t.Errorf("the decision under the other name is lost: %+v", got)
	}
}

// The mirror lacks the earlier decision on one question of a batch, and has its own on the other.
func TestAnImportOfChangesSettlesEveryQuestionOfABatch(t *testing.T) {
	origin, mirror := waryNode(t, true), waryNode(t, true)
	mirror.record(new(settlingOn("Vat", 7, "own")))
	since := read[v1.AssertResponse](t, origin.decideIf(settlingOn("Kiln", 1, "first"), 0), http.StatusCreated).Index
	both := assertion.Settlements{Reason: "both", Decisions: []assertion.ConditionalSettlement{
		{Subject: "Kiln", Predicate: "nausea_rate", Value: new(assertion.Number(2)), LastDecision: since},
		{Subject: "Vat", Predicate: "nausea_rate", Value: new(assertion.Number(2))},
	}}
	read[v1.DecidedResponse](t, origin.do(http.MethodPost, "/v1/decisions/batch", text(t, both), jsonType, asRoot), http.StatusOK)
	for range 2 {
		importAll(t, t, origin, mirror, fmt.Sprint("?since=", since), 500)
		for subject, want := range map[string]string{"Kiln": "both first", "Vat": "both own"} {
			if got := mirror.reasons("subject="+subject, asRoot); got != want {
				t.Errorf("%s has the history %q, want %q", subject, got, want)
			}
		}
	}
}

func TestAnImportOfChangesBringsTheDecisionsThatAMirrorLacks(t *testing.T) {
	for _, test := range []struct{ before, after, want string }{
		{"a", "a", "a a"},
		{"a a b", "c d", "d c b a a"},
	} {
		origin, mirror := waryNode(t, true), waryNode(t, true)
		decide := func(reasons string) (last uint64) {
			for reason := range strings.FieldsSeq(reasons) {
				s := settlingOn("Kiln", float64(reason[0]), reason)
				last = read[v1.AssertResponse](t, origin.decideIf(s, origin.answerOn("Kiln").LastDecision), http.StatusCreated).Index
			}
			return last
		}
		since := decide(test.before)
		decide(test.after)
		for range 2 {
			importAll(t, t, origin, mirror, fmt.Sprint("?since=", since), 500)
			if got := mirror.reasons("", asRoot); got != test.want {
				t.Errorf("%q, then %q: the mirror has the history %q, want %q", test.before, test.after, got, test.want)
			}
		}
	}
}

// An import sends the records in another order than the log had, and must not change what a decision means.
func TestAnImportKeepsTheMeaningAndTheChallengesOfDecisions(t *testing.T) {
	for history, want := range map[string]string{
		"older,retract":              "1, 2 challenged",
		"older,older,claim":          "1, 2 settled",
		"decide,retract":             "1, 2 challenged",
		"decide,retract,decide,more": "1, 2 settled",
		"decide,deny 2":              "not 2, 1 settled",
		"decide,retract,deny 2":      "not 2, 1 challenged",
		"decide,dispute":             "1, 2 disputed",
		"older,dispute":              "1, 2 settled",
	} {
		origin, copied := waryNode(t, true), waryNode(t, true)
		state := func(subject string, value float64, source byte, metadata string) {
			origin.record(signed(claim(func(a *assertion.Assertion) {
				a.Subject, a.Object, a.SourceHash = subject, assertion.Number(value), (assertion.Hash{source})
				if metadata != "" {
					a.SourceMetadata = []byte(metadata)
				}
			}), "ben"))
		}
		origin.record(&assertion.Schema{Name: "nausea_rate", Values: assertion.ValuesMany})
		state("Kiln", 1, 1, "")
		state("Kiln", 2, 2, "")
		for step := range strings.SplitSeq(history, ",") {
			request := v1.SettleRequest{Settlement: settlingOn("Kiln", 1, "checked"), LastDecision: new(origin.answerOn("Kiln").LastDecision)}
			switch step {
			case "retract":
				origin.record(&assertion.SourceStatus{Source: assertion.Hash{1}, Retracted: true, Reason: "forged"})
			case "claim":
				state("Kiln", 2, 3, "")
			case "more":
				state("Vat", 2, 3, "")
			case "dispute":
				state("Kiln", 2, 3, "")
				state("Kiln", 2, 4, `{"denies":true}`)
			case "deny 2":
				request.Value, request.Denied = new(assertion.Number(2)), true
				fallthrough
			default:
				read[v1.AssertResponse](t, origin.do(http.MethodPost, "/v1/decisions", text(t, request), jsonType, asRoot, fmt.Sprint(v1.HeaderVerbatim, ": ", step == "older")), http.StatusCreated)
			}
		}
		importAll(t, t, origin, copied, "", 500)
		for _, f := range []*fixture{origin, copied} {
			if a := f.answerOn("Kiln"); a.Text+" "+a.Verdict != want || a.Settled.Itemized == strings.HasPrefix(history, "older") {
				t.Errorf("%s, in the copy %t: %s %s, decided %+v", history, f == copied, a.Text, a.Verdict, a.Settled)
			}
		}
	}
}

package httpapi_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/inprocess"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/importer/exports"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

const asRoot = "X-API-Key: " + rootSecret

func isSpam(a *assertion.Assertion) bool {
	return bytes.Contains(a.SourceMetadata, []byte(kindtest.Spam))
}

// wary quarantines what has spam in its metadata, unless an editor signs it.
type wary struct{}

func (wary) Inspect(a *assertion.Assertion, signer defense.Subject, _ uint64) defense.Verdict {
	if isSpam(a) && signer.Agent != claimtest.Agent("editor") {
		return defense.Verdict{Action: defense.Quarantine, Reasons: []defense.Reason{{Code: defense.CodePattern, Rule: "spam"}}}
	}
	return defense.Verdict{}
}

// waryNode is an empty node in the newest format.
func waryNode(t testing.TB, authenticates bool) *fixture {
	t.Helper()
	inspecting := func(c *httpapi.Config) { c.Inspector = wary{} }
	open := newFixture
	if authenticates {
		open = guarded
	}
	f := open(t, inspecting)
	return f
}

// exportable is the profile of what is exported and imported again. It has few names, so that its steps meet.
func exportable() kindtest.Profile {
	return historytest.OverHTTP(kindtest.Profile{Subjects: []string{"Kiln", "Oven"}, Predicates: []string{"glaze", "coating"}, Signers: []string{"ann", "ben", "editor"},
		Values:  []assertion.ObjectValue{assertion.Text("matt"), assertion.Text("Matt"), assertion.Text("Oven"), assertion.Number(3)},
		Classes: []assertion.SourceClass{assertion.Regulatory, assertion.Anecdotal}, Ages: []uint64{100, 200, 9_000_000},
		Weights: map[string]int{"claim": 35, "quarantine": 30, "transition": 20, "quarantined transition": 8, "review": 12, "cosignature": 10, "replacement": 8, "decision": 10}})
}

// chronicle sends a history to a node. It leaves out what an export does not keep.
type chronicle struct {
	*historytest.HTTP
	// leader does what the fixture's store does not do by itself.
	leader            *historytest.Index
	spam, transitions map[assertion.Hash]bool
	// older says that a decision has no basis.
	older bool
	// reachesOut says that an answer may depend on what a selection lacks: the subject of an alias, or a rejected transition.
	reachesOut bool
}

func newChronicle(t testing.TB, node *fixture) *chronicle {
	t.Helper()
	return &chronicle{
		HTTP:   &historytest.HTTP{T: t, Client: inprocess.Client(node.server, nil), URL: "http://localhost", APIKey: rootSecret, Clock: node.store.LogTime},
		leader: &historytest.Index{T: t, Log: node.store.Log}, spam: map[assertion.Hash]bool{}, transitions: map[assertion.Hash]bool{},
	}
}

func (c *chronicle) Slice(steps int) { c.leader.Slice(steps) }

func (c *chronicle) Write(entries ...assertion.Entry) bool {
	for _, a := range kindtest.ClaimsIn(entries...) {
		c.spam[a.ContentHash()], c.transitions[a.ContentHash()] = isSpam(a), a.ParentHash != nil
		if len(a.DerivedFrom) > 0 && c.spam[a.DerivedFrom[0]] { // the copies of a hidden original would count separately
			return false
		}
	}

	switch e := entries[0].(type) {
	case *assertion.Settlement:
		c.older = true
		e.Evidence = c.withoutSpam(e.Evidence)
	case *assertion.Alias: // a value is not shown under an alias that has claims, and a decision may rest on the claims of a former name
		fromSubject, toSubject := slices.Contains(exportable().Subjects, e.Name), slices.Contains(exportable().Subjects, e.Canonical)
		c.reachesOut = c.reachesOut || fromSubject != toSubject || fromSubject && e.Removed
	case *assertion.QuarantineReview: // an export does not tell what support an older decision has lost by a rejection
		if c.older && !e.Approved {
			return false
		}
		c.reachesOut = c.reachesOut || !e.Approved && c.transitions[e.Claim]
	}
	return c.HTTP.Write(entries...)
}

func (c *chronicle) Decide(decision assertion.Entry) bool {
	switch e := decision.(type) {
	case *assertion.Settlement:
		e.Evidence = c.withoutSpam(e.Evidence)
	case *assertion.Settlements:
		e.Decisions[0].Evidence = c.withoutSpam(e.Decisions[0].Evidence)
	}
	return c.HTTP.Decide(decision)
}

func (c *chronicle) withoutSpam(claims []assertion.Hash) []assertion.Hash {
	return slices.DeleteFunc(claims, func(claim assertion.Hash) bool { return c.spam[claim] })
}

// imported returns a fresh node that has imported an export of another one, without a refusal.
func imported(t testing.TB, fail rapid.TB, from *fixture, selection string, authenticates bool, batch int) *fixture {
	t.Helper()
	fresh := waryNode(t, authenticates)
	importAll(t, fail, from, fresh, selection, batch)
	return fresh
}

// importAll imports an export of one node into another, without a refusal.
func importAll(t testing.TB, fail rapid.TB, from, to *fixture, selection string, batch int) {
	t.Helper()
	if refusals := importInto(t, fail, from, to, selection, batch); len(refusals) > 0 {
		fail.Errorf("records were refused: %q", refusals)
	}
}

func importInto(t testing.TB, fail rapid.TB, from, to *fixture, selection string, batch int) (refusals []string) {
	t.Helper()
	err := importWith(t, from, to, selection, exports.SignedOptions{BatchSize: batch,
		Refused: func(line int, err error) { refusals = append(refusals, fmt.Sprintf("line %d: %v", line, err)) }})
	if err != nil {
		fail.Fatal(err)
	}
	return refusals
}

// importWith confirms all removals.
func importWith(t testing.TB, from, to *fixture, selection string, o exports.SignedOptions) error {
	t.Helper()
	return importAs(t, rootSecret, from, to, selection, o)
}

func importAs(t testing.TB, secret string, from, to *fixture, selection string, o exports.SignedOptions) error {
	t.Helper()
	db, err := client.New([]string{"http://localhost"}, client.WithHTTPClient(inprocess.Client(to.server, nil)), client.WithAPIKey(secret), client.WithAttempts(1))
	if err != nil {
		return err
	}
	defer db.Close()

	file := from.do(http.MethodGet, "/v1/export"+selection, "", asRoot).Body.Bytes()
	o.Workers, o.Confirm = 2, func(exports.Removals) error { return nil }
	_, err = exports.Signed(t.Context(), bytes.NewReader(file), db, o)
	return err
}

var logIndex = regexp.MustCompile(`log index \d+`)

// answerOf is an answer without what only tells of the node's own log and keys. That includes
// the number of claims since a decision, which counts those that an export leaves out.
func answerOf(fail rapid.TB, f *fixture, target string) (answer any) {
	w := f.do(http.MethodGet, target, "", asRoot)
	if err := json.Unmarshal(logIndex.ReplaceAll(w.Body.Bytes(), nil), &answer); err != nil || w.Code != http.StatusOK {
		fail.Fatalf("%s: %d %s\n%s", target, w.Code, w.Body, f.log)
	}
	var strip func(any)
	strip = func(part any) {
		switch part := part.(type) {
		case map[string]any:
			for _, own := range []string{"index", "log_index", "last_decision", "authority", "since", "scanned", "did_you_mean"} {
				delete(part, own)
			}
			if explanation, ok := part["explanation"].(map[string]any); ok {
				delete(explanation, "source")   // whether it was read from sums or from claims
				delete(explanation, "elsewhen") // the sums count those on retracted sources too
			}
			for name, inner := range part {
				if number, ok := inner.(float64); ok { // those two ways differ in the last digits
					part[name] = float32(number)
				}
				strip(inner)
			}
		case []any:
			for _, inner := range part {
				strip(inner)
			}
		}
	}
	strip(answer)
	return answer
}

func sameAnswers(fail rapid.TB, origin, fresh *fixture, targets ...string) {
	for _, target := range targets {
		if want, got := answerOf(fail, origin, target), answerOf(fail, fresh, target); !reflect.DeepEqual(want, got) {
			fail.Fatalf("%s (-origin +fresh):\n%s", target, cmp.Diff(want, got))
		}
	}
}

// everyQuestion asks all that a history can bear on, with one lens besides the skeptic and layered.
func everyQuestion(lensName string) []string {
	targets := []string{"/v1/decisions", "/v1/concepts/aliases", "/v1/directory", "/v1/query?include=superseded,retracted"}
	for _, subject := range exportable().Subjects {
		targets = append(targets, "/v1/subjects/"+subject)
		for _, predicate := range exportable().Predicates {
			question := "?subject=" + subject + "&predicate=" + predicate
			targets = append(targets, "/v1/answer"+question, "/v1/skeptic"+question, "/v1/layered"+question+"&aliases=false", "/v1/query"+question+"&lens="+lensName)
		}
	}
	return targets
}

// oneRun is one run of a property: it fails that run, and closes its nodes when it ends.
type oneRun struct {
	testing.TB
	run *rapid.T
}

func (o oneRun) Cleanup(f func())                  { o.run.Cleanup(f) }
func (o oneRun) Fatal(what ...any)                 { o.run.Fatal(what...) }
func (o oneRun) Fatalf(format string, what ...any) { o.run.Fatalf(format, what...) }

// Whatever has happened in a cluster, a fresh one that imports its export answers the same.
func TestAnExportGivesTheSameAnswers(t *testing.T) {
	lenses := slices.DeleteFunc(lens.Names(), func(name string) bool { return name == "constraints" }) // it answers other predicates
	profile := exportable().Excluding("the fixture's clock stands still, so nothing would get old", "expiry")
	rapid.Check(t, func(rt *rapid.T) {
		scope := oneRun{t, rt}
		node, random := waryNode(scope, true), kindtest.Random(func(n int) int { return rapid.IntRange(0, n-1).Draw(rt, "choice") })
		driver := newChronicle(scope, node)
		kindtest.NewHistory(rt, driver, random, profile).Steps(10 + random(31))

		fresh := imported(scope, rt, node, "", !random.OneIn(3), kindtest.Pick(random, 500, 2))
		if random.OneIn(3) {
			importAll(scope, rt, node, fresh, "", 500)
		}
		sameAnswers(rt, node, fresh, everyQuestion(kindtest.Pick(random, lenses...))...)

		question := "?subject=" + kindtest.Pick(random, profile.Subjects...) + "&predicate=" + kindtest.Pick(random, profile.Predicates...)
		part := waryNode(scope, true)
		// A record that needs one outside the selection is refused, as docs/reference/export-format.md says.
		if refusals := importInto(scope, rt, node, part, question, 500); len(refusals) == 0 && !driver.reachesOut {
			sameAnswers(rt, node, part, "/v1/answer"+question)
		}
	})
}

// A decision that a later claim has challenged stays challenged, and one that none has stays settled.
func TestAnImportKeepsADecisionInItsPlace(t *testing.T) {
	origin := waryNode(t, true)
	stating := func(subject string, value float64) *assertion.Assertion {
		return signed(claim(func(a *assertion.Assertion) { a.Subject, a.Object = subject, assertion.Number(value) }), "ann")
	}
	settling := func(subject string) *assertion.Settlement {
		return &assertion.Settlement{Subject: subject, Predicate: "nausea_rate", Value: new(assertion.Number(1)), Reason: "agreed", By: "the guild"}
	}
	slip, restored := settling("undone"), settling("undone")
	slip.Value, restored.Reason = new(assertion.Number(2)), assertion.RestoredReason(restored.Reason, "a slip")
	for _, e := range []assertion.Entry{stating("calm", 2), settling("calm"), settling("stormy"), stating("stormy", 2),
		settling("undone"), stating("undone", 2), slip, restored} {
		origin.record(e)
	}
	fresh := imported(t, t, origin, "", true, 500)
	importAll(t, t, origin, fresh, "", 500)
	for subject, want := range map[string]string{"calm": "settled", "stormy": "challenged", "undone": "challenged"} {
		if got := fresh.do(http.MethodGet, "/v1/answer?predicate=nausea_rate&subject="+subject, "", asRoot).Body.String(); !strings.Contains(got, `"verdict":"`+want+`"`) {
			t.Errorf("%s is not %s: %s", subject, want, got)
		}
	}
}

// A decision from before version 0.4 has no basis, so its verdict depends on what came before it in the log.
func TestAnImportKeepsTheVerdictOfAnOlderDecision(t *testing.T) {
	stated := signed(claim(func(a *assertion.Assertion) { a.Subject, a.Object = "Kiln", assertion.Number(1) }), "ann")
	gone := &assertion.ImportStep{Import: assertion.Hash{1}, Source: stated.SourceHash, Action: assertion.ImportGone, Timestamp: now, Hashes: []assertion.Hash{stated.ContentHash()}}
	gone.Sign(claimtest.Key("ann"))
	edition := &assertion.ImportStep{Import: gone.Import, Source: gone.Source, Action: assertion.ImportEdition, Timestamp: now, Hashes: []assertion.Hash{gone.Hash()}, Last: true}
	edition.Sign(claimtest.Key("ann"))
	for name, loss := range map[string][]assertion.Entry{
		"a retraction":         {retraction("ann", stated.ContentHash())},
		"an erased retraction": {assertion.TombstoneOf(retraction("ann", stated.ContentHash()))},
		"a retracted source":   {&assertion.SourceStatus{Source: stated.SourceHash, Retracted: true, Reason: "forged"}},
		"an edition":           {gone, edition},
	} {
		for history, want := range map[string]string{
			"lose,decide,claim":        "settled",
			"lose,decide,other source": "settled",
			"decide,lose,decide,claim": "settled",
			"decide,lose":              "challenged",
			"decide,lose,claim":        "challenged",
		} {
			origin := waryNode(t, true)
			origin.record(stated)
			for i, step := range strings.Split(history, ",") {
				origin.record(map[string][]assertion.Entry{
					"lose":         loss,
					"decide":       {&assertion.Settlement{Subject: "Kiln", Predicate: stated.Predicate, Value: &stated.Object, Reason: fmt.Sprint("step ", i), By: "the guild"}},
					"claim":        {signed(claim(func(a *assertion.Assertion) { a.SourceHash = assertion.Hash{9} }), "ben")},
					"other source": {&assertion.Source{Hash: assertion.Hash{9}, Title: "other"}, &assertion.SourceStatus{Source: assertion.Hash{9}, Retracted: true, Reason: "forged"}},
				}[step]...)
			}
			if got, copied := origin.answerOn("Kiln").Verdict, imported(t, t, origin, "", true, 500).answerOn("Kiln").Verdict; got != want || copied != want {
				t.Errorf("%s, %s: %s in the origin and %s in the copy, want %s", name, history, got, copied, want)
			}
		}
	}
}

// The claim that made a source known may be missing from an export, and a status needs a known source.
func TestAnImportKeepsAStatusThatPrecedesTheClaimsOfItsSource(t *testing.T) {
	origin := waryNode(t, true)
	hidden := signed(claim(func(a *assertion.Assertion) { a.SourceMetadata = json.RawMessage(`{"note":"spam"}`) }), "ann")
	origin.do(http.MethodPost, "/v1/assert", text(t, hidden), jsonType, asRoot)
	origin.record(&assertion.SourceStatus{Source: hidden.SourceHash, Retracted: true, Reason: "forged"})
	origin.record(&assertion.Settlement{Subject: "Kiln", Predicate: "glaze", Value: new(assertion.Text("matt")), Reason: "agreed", By: "the guild"})
	origin.record(signed(claim(), "ann"))
	sameAnswers(t, origin, imported(t, t, origin, "", true, 500), "/v1/answer?"+askNausea)
}

func TestAnImportKeepsTheOrderOfCompleteListsOfOneSecond(t *testing.T) {
	origin, copied := waryNode(t, true), waryNode(t, true)
	origin.record(&assertion.Schema{Name: claim().Predicate, Values: assertion.ValuesMany})

	for event := range 5 {
		first, second := claim(), claim()
		first.Object, second.Object = assertion.Number(float64(event)), assertion.Number(float64(event+1))
		if err := assertion.MarkComplete(fmt.Sprint(event), first, second); err != nil {
			t.Fatal(err)
		}
		origin.record(signed(first, "ann"), signed(second, "ann"))
	}

	importAll(t, t, origin, copied, "", 3)
	sameAnswers(t, origin, copied, "/v1/answer?"+askNausea)
}

func TestAnExportOfChangesLiftsARetraction(t *testing.T) {
	const question = "/v1/answer?subject=Kiln&predicate=nausea_rate"
	origin := waryNode(t, true)
	stated := signed(claim(func(a *assertion.Assertion) { a.Subject = "Kiln" }), "ann")
	origin.record(stated, &assertion.SourceStatus{Source: stated.SourceHash, Retracted: true, Reason: "forged"})
	since := fmt.Sprint("?since=", origin.store.Entries)
	copied := imported(t, t, origin, "", true, 500)
	retracted := answerOf(t, copied, question)

	origin.record(&assertion.SourceStatus{Source: stated.SourceHash, Reason: "genuine after all"})
	importAll(t, t, origin, copied, since, 500)
	want := answerOf(t, origin, question)
	if reflect.DeepEqual(want, retracted) {
		t.Fatal("lifting the retraction did not change the answer")
	}
	if diff := cmp.Diff(want, answerOf(t, copied, question)); diff != "" {
		t.Error(diff)
	}
}

// These histories once gave other answers after an import.
func TestAnExportKeepsWhatIsInEffect(t *testing.T) {
	spam := func(a *assertion.Assertion) { a.SourceMetadata = json.RawMessage(`{"note":"spam"}`) }
	old := claim().ContentHash()
	deprecating := func(a *assertion.Assertion) { a.ParentHash, a.Lifecycle = &old, assertion.Deprecated }
	replacing := func(by *assertion.Assertion) *assertion.Supersession {
		s := &assertion.Supersession{Superseded: old, By: new(by.ContentHash()), Type: assertion.Replaces, Timestamp: now}
		s.Sign(claimtest.Key("ann"))
		return s
	}
	deciding := func(subject string) *assertion.Settlement {
		return &assertion.Settlement{Subject: subject, Predicate: "nausea_rate", Value: new(assertion.Text(subject)), Reason: "agreed", By: "the guild"}
	}
	type request struct {
		path string
		body any
	}
	elsewhere := claim(func(a *assertion.Assertion) { a.Subject = "Liraglutide" })
	for name, requests := range map[string][]request{
		"a quarantined transition":         {{"/v1/assert", signed(claim(spam, deprecating), "ann")}},
		"an administrator's transition":    {{"/v1/assert", signed(claim(deprecating), "ben")}},
		"an administrator's retraction":    {{"/v1/supersede", retraction("ben", old)}},
		"a hidden replacement":             {{"/v1/assert", signed(claim(spam), "ann")}, {"/v1/supersede", replacing(claim(spam))}},
		"a replacement on another subject": {{"/v1/assert", signed(elsewhere, "ann")}, {"/v1/supersede", replacing(elsewhere)}},
		"a signature after an approval": {{"/v1/assert", signed(claim(spam), "ann")},
			{fmt.Sprint("/v1/admin/quarantine/", claim(spam).ContentHash(), "/approve"), v1.DecisionRequest{Reason: "read"}}, {"/v1/assert", signed(claim(spam), "ben")}},
		"a predicate that only a hidden claim has": {{"/v1/assert", signed(claim(spam, func(a *assertion.Assertion) { a.Predicate = "queasiness" }), "ann")},
			{"/v1/predicates", &assertion.Schema{Name: "queasiness", Aliases: []string{"nausea_rate"}}}, {"/v1/predicates", &assertion.Schema{Name: "nausea_rate"}}},
		"decisions under names that were joined later": {{"/v1/decisions", deciding("Semaglutide")}, {"/v1/decisions", deciding("Semaglutid")},
			{"/v1/concepts/aliases", &assertion.Alias{Name: "Semaglutid", Canonical: "Semaglutide"}}},
	} {
		t.Run(name, func(t *testing.T) {
			origin := waryNode(t, true)
			origin.record(signed(claim(), "ann"))
			for _, r := range requests {
				if w := origin.do(http.MethodPost, r.path, text(t, r.body), jsonType, asRoot); w.Code >= http.StatusMultipleChoices {
					t.Fatalf("%s: %s", r.path, w.Body)
				}
			}
			for _, authenticates := range []bool{true, false} {
				fresh := waryNode(t, authenticates)
				for range 2 {
					importAll(t, t, origin, fresh, "", 500)
					sameAnswers(t, origin, fresh, "/v1/query?lens=consensus&"+askNausea, "/v1/decisions", "/v1/subjects/Semaglutide")
				}
			}
		})
	}
}

func TestAnImportReplacesADifferentDecision(t *testing.T) {
	origin, other := waryNode(t, true), waryNode(t, true)
	origin.store.Clock += 10 // a newer decision of the cluster would stay
	for node, value := range map[*fixture]float64{origin: 1, other: 2} {
		node.record(signed(claim(), "ann"), &assertion.Settlement{Subject: "Semaglutide", Predicate: "nausea_rate", Value: new(assertion.Number(value)), Reason: "agreed", By: "the guild"})
	}
	importAll(t, t, origin, other, "", 500)
	sameAnswers(t, origin, other, "/v1/decisions")
}

func TestAnImportDoesNotPublishAHiddenTransition(t *testing.T) {
	origin := waryNode(t, true)
	origin.record(signed(claim(), "ann"))
	hidden := signed(claim(func(a *assertion.Assertion) {
		a.ParentHash, a.Lifecycle, a.SourceMetadata = new(claim().ContentHash()), assertion.Deprecated, json.RawMessage(`{"note":"spam"}`)
	}), "ben")
	if w := origin.do(http.MethodPost, "/v1/assert", text(t, hidden), jsonType, asRoot); w.Code >= http.StatusMultipleChoices {
		t.Fatal(w.Body)
	}
	for _, authenticates := range []bool{true, false} {
		queue := imported(t, t, origin, "", authenticates, 500).do(http.MethodGet, "/v1/admin/quarantine", "", asRoot).Body.String()
		if !strings.Contains(queue, hidden.ContentHash().String()) {
			t.Errorf("authentication %v: the transition does not wait for a review: %s", authenticates, queue)
		}
	}
}

// An import that lacks the replacing claim must leave room for one that has it.
func TestAnImportDoesNotBarALiveSupersession(t *testing.T) {
	for _, c := range []struct {
		supersession assertion.Supersession
		selection    string // without one, the replacing claim is from the future, and is refused
		refusals     int
	}{
		{assertion.Supersession{Type: assertion.Replaces}, "?subject=Semaglutide", 1},
		{assertion.Supersession{Type: assertion.Refines}, "?subject=Semaglutide", 0},
		{assertion.Supersession{Type: assertion.Replaces}, "", 2},
		{assertion.Supersession{Type: assertion.Refines}, "", 2},
	} {
		elsewhere := claim(func(a *assertion.Assertion) { a.Subject = "Liraglutide" })
		if c.selection == "" {
			elsewhere.Timestamp = now + 1_000_000
		}
		s := &c.supersession
		s.Superseded, s.By, s.Reason, s.Timestamp = claim().ContentHash(), new(elsewhere.ContentHash()), "measured again", now
		s.Sign(claimtest.Key("ann"))
		origin, fresh := waryNode(t, true), waryNode(t, true)
		origin.record(signed(claim(), "ann"), signed(elsewhere, "ann"), s)
		if refusals := importInto(t, t, origin, fresh, c.selection, 500); len(refusals) != c.refusals {
			t.Errorf("%v: refused %q, want %d refusals", s.Type, refusals, c.refusals)
		}
		if file := fresh.do(http.MethodGet, "/v1/export", "", asRoot).Body.String(); strings.Contains(file, "tombstone") {
			t.Errorf("%v: the supersession is barred:\n%s", s.Type, file)
		}
		if c.selection == "" {
			continue
		}
		importAll(t, t, origin, fresh, "", 500)
		if file := fresh.do(http.MethodGet, "/v1/export", "", asRoot).Body.String(); !strings.Contains(file, s.Reason) {
			t.Errorf("%v: the complete import did not bring the supersession:\n%s", s.Type, file)
		}
	}
}

// A key that a file names is not one that the importing cluster has verified.
func TestAnImportRecordsItsOwnKey(t *testing.T) {
	origin := waryNode(t, true)
	theirs := assertion.Admission{Authority: "0123456789abcdef"}
	origin.record(signed(claim(), "ann"),
		&assertion.Admitted{Admission: theirs, Entry: &assertion.Schema{Name: "nausea_rate", Values: assertion.ValuesOne}},
		&assertion.Admitted{Admission: theirs, Entry: &assertion.Settlement{Subject: "Semaglutide", Predicate: "nausea_rate", Value: new(assertion.Number(1)), Reason: "agreed"}})
	if file := origin.do(http.MethodGet, "/v1/export", "", asRoot).Body.String(); strings.Count(file, theirs.Authority) != 2 {
		t.Errorf("the export does not name the key twice:\n%s", file)
	}
	for authenticates, want := range map[bool]string{true: "root", false: ""} {
		for route, got := range imported(t, t, origin, "", authenticates, 500).authorities(asRoot) {
			if got != want {
				t.Errorf("%s shows the key %q, want %q", route, got, want)
			}
		}
	}
}

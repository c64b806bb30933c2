package ingest_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const label = "FDA label"

// limitedTo is a request with a key that has a class, unless that is nil, and some sources.
func limitedTo(class *assertion.SourceClass, sources ...string) ingest.Request {
	key := &assertion.APIKey{ID: "k", Name: "feed", Role: assertion.RoleWrite, MaxClass: class}
	if len(sources) > 0 {
		key.Sources = &sources
	}
	return ingest.Request{Key: key, NoHints: true}
}

func ofSource(source string, class assertion.SourceClass) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.SourceHash, a.SourceClass = query.SourceHash(source), class }
}

func about(predicate string) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.Predicate = predicate }
}

// inText makes a claim one that was extracted from a text with a name.
func inText(name string) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) {
		a.DerivedFrom = []assertion.Hash{{1}}
		a.SourceMetadata, _ = json.Marshal(map[string]string{"source": name, assertion.MetaText: assertion.TextID(a.SourceHash)})
	}
}

func restores(agent string, claim assertion.Hash, at uint64) *assertion.Supersession {
	s := &assertion.Supersession{Superseded: claim, Type: assertion.Restores, Reason: "right after all", Timestamp: at}
	s.Sign(claimtest.Key(agent))
	return s
}

func importStep(agent string, id assertion.Hash, source string, action assertion.ImportAction, hashes ...assertion.Hash) *assertion.ImportStep {
	s := &assertion.ImportStep{Import: id, Source: query.SourceHash(source), Action: action, Hashes: hashes, Timestamp: now}
	s.Sign(claimtest.Key(agent))
	return s
}

// claimJSON has the name of the claim's source too, unless that is empty.
func claimJSON(claim *assertion.Assertion, source string) []byte {
	body, _ := json.Marshal(claim)
	if source == "" {
		return body
	}
	return fmt.Appendf(nil, `{"source":%q,%s`, source, body[1:])
}

func detail(err error) string {
	if err == nil {
		return ""
	}
	return fault.Of(err).Code + ": " + fault.Of(err).Detail
}

func TestWhatALimitedKeyMayClaim(t *testing.T) {
	const low, high = assertion.Community, assertion.Expert
	listed, capped := limitedTo(nil, label), limitedTo(new(low))
	ownName := "agent:" + claimtest.Agent("ann").String()
	names := func(a *assertion.Assertion) { a.Subject, a.Predicate = ownName, assertion.AgentNamePredicate }
	type edits = []func(*assertion.Assertion)

	for _, c := range []struct {
		by     ingest.Request
		source string
		class  assertion.SourceClass
		edits  edits
		want   string
	}{
		{listed, label, assertion.Regulatory, edits{about("dose")}, ""},
		{limitedTo(nil, query.SourceHash(label).String()), label, low, edits{about("dose")}, ""},
		{listed, assertion.MatchesOf + label, low, nil, ""},
		{listed, label + ".", low, nil, `the API key "feed" may cite only "FDA label", and this claim cites "FDA label."`},
		{capped, "blog", low, edits{about("dose")}, ""},
		{capped, label, low, nil, ""},
		{capped, "blog", high, nil, `the API key "feed" may use no class above Community, and this claim has the class Expert`},
		{capped, label, low, edits{about("dose")}, `the API key "feed" lists no source, so it may not cite "FDA label" for "dose", which prefers that source`},
		{capped, label, low, edits{about("dosage")}, `for "dosage", which prefers that source`},

		{listed, ownName, assertion.Anecdotal, edits{names}, ""},
		{listed, "blog", assertion.Anecdotal, edits{names}, `cites "blog"`},
		{capped, ownName, high, edits{names}, "no class above"},

		{listed, "a text", low, edits{inText(label)}, ""},
		{listed, "a text", low, edits{inText("blog")}, `cites "blog"`},
		{listed, label, low, edits{inText("blog")}, `cites "blog"`},
		{listed, "described", low, edits{inText(label)}, `cites "described"`},
		{listed, "cited", low, edits{inText(label)}, "cites the source "},
		{capped, "a text", low, edits{about("dose"), inText(label)}, "which prefers"},
		{capped, label, low, edits{about("dose"), inText("blog")}, "which prefers"},
	} {
		w := newWatched(t)
		w.holds(&assertion.Schema{Name: "dose", Aliases: []string{"dosage"}, Values: assertion.ValuesOne, Prefer: []string{label}},
			&assertion.Source{Hash: query.SourceHash("described"), Title: "described"}, says("bob", "pill", "red", ofSource("cited", low)))

		claim := says("ann", "pill", "red", append(edits{ofSource(c.source, c.class)}, c.edits...)...)
		name := c.source
		if claim.TextName() != "" {
			name = ""
		}
		_, err := w.Assert(t.Context(), c.by, claimJSON(claim, name))
		if got := detail(err); !strings.Contains(got, c.want) || strings.HasPrefix(got, v1.CodeOutOfScope) != (c.want != "") || (len(w.sent) == 0) != (c.want != "") {
			t.Errorf("%q of %q as %s: %q, want %q; %d entries were sent", claim.Predicate, c.source, c.class, got, c.want, len(w.sent))
		}
	}
}

func TestALimitedKeyTakesClaimsBackButBringsNoneBack(t *testing.T) {
	by := limitedTo(new(assertion.Community), label)
	strong := says("ann", "pill", "red", ofSource(label, assertion.Regulatory))
	foreign := says("ann", "pill", "red", ofSource("blog", assertion.Community))
	weak := says("ann", "pill", "blue", ofSource(label, assertion.Community))
	w := newWatched(t)
	w.holds(strong, foreign, weak)

	for claim, want := range map[*assertion.Assertion]string{strong: v1.CodeOutOfScope + " source_class", foreign: v1.CodeOutOfScope + " source_hash", weak: ""} {
		_, err := w.Put(t.Context(), by, retracts("ann", claim))
		w.must(err)
		if _, err := w.Put(t.Context(), by, restores("ann", claim.ContentHash(), now)); refusal(err) != want {
			t.Errorf("restoring a claim as %s: %v, want %q", claim.SourceClass, err, want)
		}
	}

	transition := says("ann", "pill", "red", ofSource(label, assertion.Community), func(a *assertion.Assertion) { a.ParentHash = new(strong.ContentHash()) })
	if _, err := w.Assert(t.Context(), by, claimJSON(transition, "")); refusal(err) != v1.CodeOutOfScope+" source_class" {
		t.Errorf("a weak transition of a strong claim: %v", err)
	}

	self := "agent:" + claimtest.Agent("ann").String()
	strongName := says("ann", self, "Ann", about(assertion.AgentNamePredicate), ofSource(self, assertion.Regulatory))
	w.holds(strongName)
	transition = says("ann", self, "Ann", about(assertion.AgentNamePredicate), ofSource(self, assertion.Community),
		func(a *assertion.Assertion) { a.ParentHash = new(strongName.ContentHash()) })
	if _, err := w.Assert(t.Context(), by, claimJSON(transition, "")); refusal(err) != v1.CodeOutOfScope+" source_class" {
		t.Errorf("a weak transition of a strong claim that names the agent: %v", err)
	}
}

func TestALimitedKeyUndoesNoEditionThatWithdrewAStrongerClaim(t *testing.T) {
	strong := says("ann", "pill", "red", ofSource(label, assertion.Regulatory))
	gone := importStep("ann", assertion.Hash{1}, label, assertion.ImportGone, strong.ContentHash())
	edition := importStep("ann", assertion.Hash{1}, label, assertion.ImportEdition, gone.Hash())
	undo := []*assertion.ImportStep{importStep("ann", assertion.Hash{1}, label, assertion.ImportUndo, edition.Hash())}
	capped := limitedTo(new(assertion.Community), label)
	w := newWatched(t)
	w.holds(strong)
	_, err := w.RecordSteps(t.Context(), capped, []*assertion.ImportStep{gone, edition}, false)
	w.must(err)

	for want, by := range map[string]ingest.Request{"brings back has the class Regulatory": capped, "may not undo an edition": limitedTo(nil, "blog")} {
		if _, err := w.RecordSteps(t.Context(), by, undo, false); !strings.Contains(detail(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}

	// Undoing any edition that lists the claim brings it back, also one that comes with its own undo.
	goneAgain := importStep("ann", assertion.Hash{2}, label, assertion.ImportGone, strong.ContentHash())
	next := importStep("ann", assertion.Hash{2}, label, assertion.ImportEdition, goneAgain.Hash())
	atOnce := []*assertion.ImportStep{goneAgain, next, importStep("ann", assertion.Hash{2}, label, assertion.ImportUndo, next.Hash())}
	_, err = w.RecordSteps(t.Context(), capped, atOnce, false)
	view, unread := w.Read(t.Context(), cluster.Consistency{})
	w.must(unread)
	defer view.Close()
	stored, unread := view.Get(strong.ContentHash())
	w.must(unread)
	if stored.Visible() || refusal(err) != v1.CodeTargetNotFound+" steps[2]" {
		t.Fatalf("an edition with its undo: %v; the claim counts again: %v", err, stored.Visible())
	}

	_, err = w.RecordSteps(t.Context(), limitedTo(nil, label), undo, false)
	w.must(err)
}

func TestALimitedKeyDescribesOnlyNewAndListedSources(t *testing.T) {
	w := newWatched(t)
	for i, c := range []struct {
		by            ingest.Request
		title, refuse string
	}{
		{limitedTo(new(assertion.Community)), "First", ""},
		{limitedTo(new(assertion.Community)), "First", ""},
		{limitedTo(new(assertion.Community)), "Second", v1.CodeOutOfScope + " source_hash"},
		{limitedTo(nil, "blog"), "Second", v1.CodeOutOfScope + " source_hash"},
		{limitedTo(nil, label), "Second", ""},
	} {
		if _, err := w.Put(t.Context(), c.by, &assertion.Source{Hash: query.SourceHash(label), Title: c.title}); refusal(err) != c.refuse {
			t.Errorf("description %d: %v, want %q", i, err, c.refuse)
		}
	}
}

func TestAKeyWithAListDescribesNoSourceThatItCannotCite(t *testing.T) {
	agent := assertion.AgentSubjectPrefix + claimtest.Agent("ann").String()
	for _, c := range []struct {
		name, title string
		allowed     bool
	}{
		{label, "The label", true},
		{assertion.MatchesOf + label, "Matches", true},
		{agent, agent, true},
		{agent, label, false},
		{"blog", "blog", false},
		{"blog", label, false},
	} {
		w := newWatched(t)
		_, err := w.Put(t.Context(), limitedTo(nil, label), &assertion.Source{Hash: query.SourceHash(c.name), Title: c.title})
		if (err == nil) != c.allowed || !c.allowed && (len(w.sent) > 0 || !strings.Contains(detail(err), "may not describe")) {
			t.Errorf("%q as %q: %v", c.name, c.title, err)
		}
	}
}

func TestWhatTheLimitsOfAKeyRead(t *testing.T) {
	var lines []ingest.Line
	for i := range 20 {
		claim := says("ann", fmt.Sprint("pill ", i), "red", ofSource(label, assertion.Community), about(fmt.Sprint("p", i%2)))
		lines = append(lines, ingest.Line{Number: i + 1, Text: claimJSON(claim, "")})
	}
	calls := func(by ingest.Request) []string {
		w := newWatched(t)
		_, err := w.AssertBatch(t.Context(), by, lines)
		w.must(err)
		return w.calls
	}

	without := calls(ingest.Request{NoHints: true})
	for _, by := range []ingest.Request{limitedTo(nil), limitedTo(new(assertion.Community), label)} {
		if got := calls(by); !slices.Equal(got, without) {
			t.Errorf("with the sources %q: %q, and without a key %q", by.Key.ListedSources(), got, without)
		}
	}
	if got := calls(limitedTo(new(assertion.Community))); !slices.Equal(got, append([]string{"read", "read local"}, without...)) {
		t.Errorf("with a class, the two predicates take %q", got)
	}

	w := newWatched(t)
	w.failAt = 1
	if answer, err := w.AssertBatch(t.Context(), limitedTo(new(assertion.Community)), lines); err == nil || len(w.sent) > 0 {
		t.Errorf("without the standing rules, the batch ends with %+v", answer)
	}
}

func TestLimitsAreChangedClearedAndKeptByARotation(t *testing.T) {
	w := newWatched(t)
	made, err := w.CreateAPIKey(t.Context(), ingest.Request{}, v1.KeyRequest{Role: assertion.RoleWrite, Sources: &[]string{"Cafe\u0301"}, MaxClass: new(assertion.Expert)})
	w.must(err)
	_, err = w.RotateAPIKey(t.Context(), ingest.Request{}, made.Key.ID, v1.KeyRotation{})
	w.must(err)

	for _, c := range []struct {
		change v1.KeyUpdate
		want   string
	}{
		{v1.KeyUpdate{Name: new("feed")}, "[Café] Expert"},
		{v1.KeyUpdate{MaxClass: new("best")}, assertion.CodeSourceClassInvalid + " max_class"},
		{v1.KeyUpdate{Role: new(assertion.RoleAdmin)}, assertion.CodeAPIKeyInvalid + " role"},
		{v1.KeyUpdate{Sources: &[]string{"a", "b"}}, "[a b] Expert"},
		{v1.KeyUpdate{Sources: &[]string{}, MaxClass: new("Community")}, "[] Community"},
		{v1.KeyUpdate{Role: new(assertion.RoleAdmin), MaxClass: new("")}, "[] <nil>"},
	} {
		changed, err := w.UpdateAPIKey(t.Context(), ingest.Request{}, made.Key.ID, c.change)
		got := refusal(err)
		if err == nil {
			got = fmt.Sprint(changed.Key.ListedSources(), changed.Key.MaxClass)
		}
		if got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestAnErasureReplacesListedNamesByTheirHashes(t *testing.T) {
	names := make([]string, assertion.MaxKeySources)
	for i := range names {
		names[i] = fmt.Sprint("source ", i)
	}
	names[47], names[99], names[70] = "Notes of Ilse Brandt", "Ilse Brandt", `the "secret" memo`
	w := newWatched(t)
	w.holds(says("ann", "Ilse Brandt", "red"), &assertion.Source{Hash: query.SourceHash(names[70]), Title: names[70]},
		&assertion.APIKey{ID: "k", Revision: 1, Name: "for Ilse Brandt", Role: assertion.RoleWrite, Sources: &names},
		&assertion.AuditEvent{ID: "1", Topic: assertion.ActAPIKey, Detail: fmt.Sprintf(`name 5" disks, sources "other" %q`, names[70])})

	_, err := w.Erase(t.Context(), ingest.Request{}, v1.EraseRequest{Subjects: []string{"Ilse Brandt"}, Sources: []assertion.Hash{query.SourceHash(names[70])}, Reason: "asked"})
	w.must(err)

	want := slices.Clone(names)
	for _, i := range []int{47, 70, 99} {
		want[i] = query.SourceHash(names[i]).String()
	}
	view, err := w.Read(t.Context(), cluster.Consistency{})
	w.must(err)
	defer view.Close()
	key, err := view.APIKey("k")
	w.must(err)
	if key.Name != assertion.ErasedText || !slices.Equal(*key.Sources, want) {
		t.Errorf("the key %q has %q", key.Name, *key.Sources)
	}
	w.must(view.Acts(assertion.Position{Index: w.Entries + 1}, func(act assertion.Recorded[*assertion.AuditEvent]) bool {
		if strings.Contains(act.Entry.Detail, "secret") {
			t.Errorf("the audit log has %q", act.Entry.Detail)
		}
		return true
	}))

	_, err = w.Assert(t.Context(), ingest.Request{Key: key}, claimJSON(says("ann", "pill", "red", ofSource(names[70], assertion.Expert)), ""))
	w.must(err)
}

func TestASuppliersKeyIsWriteOnly(t *testing.T) {
	mill := &[]string{"mill"}
	for _, c := range []struct {
		request   v1.KeyRequest
		writeOnly bool
	}{
		{v1.KeyRequest{Role: assertion.RoleWrite, Sources: mill}, true},
		{v1.KeyRequest{Role: assertion.RoleWrite, Sources: mill, WriteOnly: new(false)}, false},
		{v1.KeyRequest{Role: assertion.RoleWriteAndReviewer, Sources: mill}, false},
		{v1.KeyRequest{Role: assertion.RoleWrite, MaxClass: new(assertion.Expert)}, false},
	} {
		w := newWatched(t)
		made, err := w.CreateAPIKey(t.Context(), ingest.Request{}, c.request)
		w.must(err)

		updated, err := w.UpdateAPIKey(t.Context(), ingest.Request{}, made.Key.ID, v1.KeyUpdate{Sources: &[]string{"farm"}})
		w.must(err)
		if made.Key.WriteOnly != c.writeOnly || updated.Key.WriteOnly != c.writeOnly {
			t.Errorf("%+v: write-only is %t, and %t with other sources", c, made.Key.WriteOnly, updated.Key.WriteOnly)
		}
	}
}

package ingest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func cites(name, subject, colour string) *assertion.Assertion {
	return says("ann", subject, colour, func(a *assertion.Assertion) { a.SourceHash = query.SourceHash(name) })
}

// citing is the JSON of a claim that gives its source as text.
func citing(t *testing.T, name string) []byte {
	t.Helper()
	return fmt.Appendf(nil, `{"source":%q,%s`, name, text(t, cites(name, "sky", "blue"))[1:])
}

func (f *fixture) sentTitles() (titles []string) {
	for _, sent := range f.sent {
		if source, ok := sent.Entry.(*assertion.Source); ok {
			titles = append(titles, source.Title)
		}
	}
	return titles
}

func TestTheNameOfASourceIsStoredOnlyAfterTheLeaderWasAsked(t *testing.T) {
	w, request := newWatched(t), ingest.Request{Caller: cluster.Caller{RequestID: "r1"}}
	w.must(errorOf(w.Assert(t.Context(), request, citing(t, "an atlas"))))
	w.called("write assertion", "read local", "read", "write source", "read local", "read local")
	// The description is no administrative act.
	if want := []cluster.Caller{{RequestID: "r1"}, {RequestID: "r1", Routine: true}}; !slices.Equal(w.callers, want) {
		t.Errorf("the callers are %+v, want %+v", w.callers, want)
	}
	w.must(errorOf(w.Assert(t.Context(), request, citing(t, "an atlas"))))
	w.called("write assertion", "read local", "read local", "read local")
}

func TestCanonicalLinesBringTheNamesOfTheirSources(t *testing.T) {
	w := newWatched(t)
	stored, unnamed := cites("a diary", "sea", "green"), cites("a secret", "sea", "blue")
	w.holds(stored)
	tooLong := strings.Repeat("n", assertion.MaxURIBytes+1)
	var batch []ingest.Line
	for _, line := range [][]byte{
		cites("a flyer", "sky", "spam").AppendLine(nil, "a flyer"),
		cites("an atlas", "sky", "blue").AppendLine(nil, "an atlas"),
		cites("an atlas", "sun", "white").AppendLine(nil, ""),
		stored.AppendLine(nil, "a diary"),
		unnamed.AppendLine(nil, ""),
		cites(tooLong, "sky", "red").AppendLine(nil, tooLong),
		[]byte("no line"),
	} {
		batch = append(batch, ingest.Line{Text: line, Canonical: true})
	}
	answer, err := w.AssertBatch(t.Context(), ingest.Request{}, batch)
	w.must(err)
	if got, want := fmt.Sprint(statusesOf(answer.Results)), "[quarantined created created exists created created refused]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if want := []string{"a flyer", "an atlas", "a diary"}; !slices.Equal(w.sentTitles(), want) {
		t.Errorf("the titles are %q, want %q", w.sentTitles(), want)
	}
}

func TestRetractingTheNameOfTextsIsOneAdministrativeAct(t *testing.T) {
	w := newWatched(t)
	w.holds(querytest.Passages("ann/", "chat", "one")[0])
	w.must(errorOf(w.Put(t.Context(), ingest.Request{}, &assertion.SourceStatus{Source: query.SourceHash("chat"), Retracted: true, Reason: "made up"})))
	if want := []cluster.Caller{{Routine: true}, {}}; !slices.Equal(w.callers, want) || w.sent[0].Entry.Kind() != assertion.KindSource {
		t.Errorf("%+v were sent by %+v, want a description and a status by %+v", w.sent, w.callers, want)
	}
}

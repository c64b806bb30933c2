package httpapi_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func noted(subject, predicate, text, source string, change ...func(*assertion.Assertion)) *assertion.Assertion {
	return signed(claim(func(a *assertion.Assertion) {
		a.Subject, a.Predicate, a.Object, a.SourceHash = subject, predicate, assertion.Text(text), assertion.Text(source).Key()
		for _, apply := range change {
			apply(a)
		}
	}), source)
}

// recalled searches by value, and gives each hit as "subject: answer verdict standing".
func (f *fixture) recalled(words, more string) (hits []string, got v1.SearchResponse) {
	f.t.Helper()
	got = f.search("by=value&q=" + url.QueryEscape(words) + more)
	for _, hit := range got.Hits {
		hits = append(hits, strings.TrimSpace(fmt.Sprintf("%s: %s %s %s", hit.Subject, hit.Answer.Text, hit.Answer.Verdict, hit.Standing)))
	}
	return hits, got
}

func (f *fixture) mustRecall(words, more string, want ...string) v1.SearchResponse {
	f.t.Helper()
	hits, got := f.recalled(words, more)
	if !slices.Equal(hits, want) {
		f.t.Errorf("%q%s recalls %q, want %q", words, more, hits, want)
	}
	return got
}

func TestSearchRanksSingleValues(t *testing.T) {
	f := newFixture(t)
	gone := noted("Ida", "diary", "Sold the tuba", "old")
	entries := []assertion.Entry{
		&assertion.Schema{Name: "diary", Values: assertion.ValuesMany}, gone,
		noted("Ida", "diary", "Tuned the cello", "old", func(a *assertion.Assertion) { a.Timestamp -= 1000 }),
		noted("Ida", "diary", "tuned the  CELLO", "letter", func(a *assertion.Assertion) { a.Timestamp -= 1000 }),
		noted("Ida", "diary", "Carried a cello to Lund", "old"),
		noted("Olof", "diary", "Flew to Lund", "old"), noted("Olof", "diary", "Dropped a cello", "old"),
		noted("text:0123456789abcdef#1", assertion.PassagePredicate, "Olof: my oboe squeaks", "chat"),
		noted("agent:"+strings.Repeat("ab", 32), "name", "oboe", "self"),
	}
	for i := range 1200 {
		entries = append(entries, noted("Ida", "diary", fmt.Sprint("Walked on day ", i), "new", func(a *assertion.Assertion) { a.Timestamp++ }))
	}
	f.record(entries...)
	f.record(&assertion.Supersession{Superseded: gone.ContentHash(), Type: assertion.Retracts, Reason: "no", AgentID: gone.Signatures[0].AgentID, Timestamp: gone.Timestamp})
	searchable(f)

	got := f.mustRecall("Who took a cello to Lund?", "&limit=2", "Ida: Carried a cello to Lund single_source shown", "Olof: Flew to Lund single_source shown")
	if hit := got.Hits[0]; !hit.Alone || len(hit.Top) != 1 || hit.Voices != 1 || len(hit.Value.Sources) != 1 || hit.Newest != gone.Timestamp ||
		got.Total != 4 || !slices.Equal(got.Unmatched, []string{"took"}) {
		t.Errorf("%+v", got)
	}
	f.mustRecall("Who took a cello to Lund?", "&limit=1&cursor="+got.NextCursor, "Ida: Tuned the cello confirmed shown")
	if _, got := f.recalled("tuning", ""); len(got.Hits) != 1 || got.Hits[0].Answer.Verdict != v1.VerdictConfirmed || got.Hits[0].Newest != gone.Timestamp-1000 {
		t.Errorf("two spellings of an old value: %+v", got)
	}
	if hits, _ := f.recalled("cello", "&source_hash="+assertion.Text("letter").Key().String()); len(hits) != 1 || !strings.Contains(hits[0], "confirmed") {
		t.Errorf("the values of one source: %q", hits)
	}
	f.mustRecall("walk on day 777", "&limit=1", "Ida: Walked on day 777 single_source shown")
	f.mustRecall("tuba", "")
	f.mustRecall("oboe", "", "text:0123456789abcdef#1: Olof: my oboe squeaks quotation shown")
	f.mustRecall("text passage", "")
	if _, got := f.recalled("olof's diary", "&limit=1"); got.Hits[0].Value != nil || len(got.Hits[0].Answer.Shown) != 2 {
		t.Errorf("the names of a question find all of it: %+v", got)
	}
	if got := f.search("q=cello"); got.Total != 2 || got.Hits[0].Value != nil {
		t.Errorf("without by=value, questions are ranked: %+v", got)
	}
}

func TestAScopedSearchFollowsNoAliasOutOfItsPrefix(t *testing.T) {
	f := newFixture(t)
	f.record(coloured("ann/car", "red"), coloured("bob/van", "blue"), &assertion.Alias{Name: "ann/car", Canonical: "bob/van"})
	searchable(f)
	got := f.search("by=value&q=red+blue+van", v1.HeaderScope+": ann/")
	if len(got.Hits) != 1 || got.Hits[0].Answer.Text != "red" || !slices.Equal(got.Unmatched, []string{"blue", "van"}) {
		t.Errorf("%+v", got)
	}
	facts := f.search("by=context&subject=ann/*", v1.HeaderScope+": ann/").Context.Sections[0]
	if len(facts.Lines) != 1 || !strings.HasPrefix(facts.Lines[0].Text, "car colour = red") {
		t.Errorf("%+v", facts)
	}
}

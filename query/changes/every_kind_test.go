package changes_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func telling(t *testing.T, examples ...kindtest.Example) (indextest.Story, *querytest.Fixture) {
	story := indextest.NewStory(t, examples...)
	return story, querytest.Fixture{TB: t, Store: story.Log, Options: query.Options{At: kindtest.Start + 1000*kindtest.Tick}}.Restarted()
}

// diffed reads all pages of the diff of a subject, or of a prefix with *, and returns them by question.
func diffed(f *querytest.Fixture, d changes.DiffRequest, subject string) map[assertion.Question]string {
	f.Helper()
	d.Filter.Subject, d.Filter.SubjectPrefix = strings.CutSuffix(subject, "*")
	for found := map[assertion.Question]string{}; ; {
		page, err := changes.Diff(f.Context(), f.Engine, f.Options, d)
		if err != nil || page.Response.Truncated {
			f.Fatalf("the diff of %q failed or is truncated: %v", subject, err)
		}
		for _, q := range page.Response.Questions {
			if q.TableOnly && q.Cell.After == nil { // its row or column was merged, so only a diff of many subjects has it
				continue
			}
			found[assertion.Question{Subject: q.Subject, Predicate: q.Predicate}] = querytest.AsJSON(q)
		}
		if page.Response.NextCursor == "" {
			return found
		}
		if d.Cursor, err = changes.ParseDiffCursor(page.Response.NextCursor); err != nil {
			f.Fatal(err)
		}
	}
}

func TestDiffsOfASubjectAPrefixAndEverythingAgreeOnEveryKind(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	for _, c := range []struct {
		seed, span            uint64
		limit                 int
		axis, lens, predicate string
		scope                 string
	}{
		{0, 1, 0, changes.AxisKnown, "skeptic", "", ""},
		{0, 1, 1, changes.AxisKnown, "votes", "", ""},
		{0, 1, 2, changes.AxisKnown, "recency", "", kindtest.Team},
		{0, 1, 2, changes.AxisKnown, "skeptic", "area", ""},
		{1, 4, 3, changes.AxisKnown, "skeptic", "", ""},
		{0, 1, 0, changes.AxisAsOf, "votes", "", ""},
		{0, 3, 1, changes.AxisAsOf, "skeptic", "", ""},
	} {
		story, f := telling(t)
		f.Options.Scope = c.scope
		if c.limit > 0 {
			f.LowerLimits(c.limit)
		}
		noticed := 0
		for _, e := range kindtest.Shuffled(c.seed) {
			story.Tell(e.Entry)
			d := changes.DiffRequest{Ask: querytest.Ask("", c.predicate), Lens: f.Lens(c.lens), Axis: c.axis, To: story.Clock - 1, Limit: 10}
			d.From = d.To - c.span*kindtest.Tick
			want := map[assertion.Question]string{}
			for _, subject := range kindtest.Subjects {
				names := querytest.Run(f, query.SubjectField.Joined, subject)
				if names[0] == subject && strings.HasPrefix(subject, c.scope) {
					maps.Copy(want, diffed(f, d, subject))
				}
			}
			noticed += len(want)
			d.Limit = 2
			if !maps.Equal(diffed(f, d, ""), want) {
				t.Errorf("%+v, after %s: the diff of everything has %v, and those of single subjects %v", c, e.Name,
					slices.Collect(maps.Keys(diffed(f, d, ""))), slices.Collect(maps.Keys(want)))
			}
			maps.DeleteFunc(want, func(q assertion.Question, _ string) bool { return !strings.HasPrefix(q.Subject, kindtest.Team) })
			if got := diffed(f, d, kindtest.Team+"*"); !maps.Equal(got, want) {
				t.Errorf("%+v, after %s: the diff of a prefix has %d questions, and those of single subjects %d", c, e.Name, len(got), len(want))
			}
		}
		if noticed == 0 {
			t.Errorf("%+v: no change was noticed", c)
		}
	}
}

func TestADiffFindsAllQuestionsOfALargeRevocation(t *testing.T) {
	f := querytest.Empty(t)
	f.Lakes(25)
	f.LowerLimits(2)
	d := changes.DiffRequest{Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, From: f.Store.Clock - 1, Limit: 10}
	signer := querytest.Dose("", 0, assertion.Regulatory).Signatures[0].AgentID
	f.Write(&assertion.Admitted{Entry: &assertion.Revocation{AgentID: signer, After: new(assertion.LogPoint)}, Admission: assertion.Admission{Authority: "admin"}})
	d.To = f.Store.Clock - 1
	if len(diffed(f, d, "")) != 25 {
		t.Errorf("%d questions have changed, want 25", len(diffed(f, d, "")))
	}
}

func TestAWatchedAnswerMissesNoKindOfChange(t *testing.T) {
	story, f := telling(t)
	f.LowerLimits(1)
	var watches []*changes.Watch
	for _, subject := range kindtest.Subjects {
		for _, predicate := range []string{"area", "city", "floor", "rent"} {
			watches = append(watches, &changes.Watch{Lens: f.Lens("skeptic"), Ask: querytest.Ask(subject, predicate)})
			querytest.Run(f, changes.WatchAnswer, watches[len(watches)-1])
		}
	}
	for _, e := range kindtest.Examples() {
		story.Tell(e.Entry)
		spared := 0
		for _, w := range watches {
			touched := querytest.Run(f, func(r query.Reader, w *changes.Watch) (touched bool, err error) {
				for more := true; more && err == nil; {
					var now bool
					more, now, err = changes.WatchEvents(r, w, nil)
					touched = touched || now
				}
				return touched, err
			}, w)
			if change := querytest.Run(f, changes.WatchAnswer, w); change != nil && !touched {
				t.Errorf("the watch of %+v has missed %s", w.Ask.Filter, e.Name)
			} else if !touched {
				spared++
			}
		}
		if (e.Kind == assertion.KindAssertion || e.Kind == assertion.KindNodeKey) && spared < len(watches)-1 {
			t.Errorf("%s has left only %d watches alone", e.Name, spared)
		}
	}
}

func TestTheFeedAndAWatchTellEveryKind(t *testing.T) {
	_, f := telling(t, kindtest.Examples()...)
	f.LowerLimits(2)
	var fed []v1.Event
	for req, more := (changes.FeedRequest{Limit: 3}), true; more; {
		page := querytest.Run(f, changes.Feed, req)
		fed, more = append(fed, page.Events...), page.More
		if more && len(page.Events) != req.Limit {
			t.Fatalf("a page has %d events", len(page.Events))
		}
		req.After, _ = v1.ParsePosition(page.Next)
	}
	fields, told := map[string]string{"cosignature": "assertion", "trust": "computed", "truth": "computed"}, map[string]bool{}
	for _, e := range fed {
		var has map[string]any
		if err := json.Unmarshal([]byte(querytest.AsJSON(e)), &has); err != nil || has[e.Kind] == nil && has[fields[e.Kind]] == nil && e.Restoration == nil {
			t.Errorf("the event %v lacks its content (%v)", has, err)
		}
		told[e.Kind] = true
		if e.Source != nil && e.Source.Content != "" || e.Supersession != nil && e.Supersession.Type == assertion.Restores {
			t.Errorf("the event %v has a source's text, or a type that older clients do not read", has)
		}
	}
	for _, k := range assertion.RecordKinds() {
		if told[k.String()] == slices.Contains(strings.Fields("clock api_key sign_out act horizon"), k.String()) {
			t.Errorf("whether the feed has a %s is %t", k, told[k.String()])
		}
	}
	for _, filter := range []*assertion.Filter{nil, {Subject: "team/loft"}, {Subject: kindtest.Team, SubjectPrefix: true}} {
		w, watched := &changes.Watch{Claims: filter, Decisions: filter}, []v1.Event{}
		if filter != nil {
			filter.Lifecycles = assertion.Lifecycles()
		}
		for querytest.Run(f, func(r query.Reader, w *changes.Watch) (more bool, err error) {
			more, _, err = changes.WatchEvents(r, w, func(e v1.Event) (bool, error) { watched = append(watched, e); return false, nil })
			return more, err
		}, w) {
		}
		want := slices.DeleteFunc(slices.Clone(fed), func(e v1.Event) bool {
			return filter != nil && (e.Assertion == nil || !strings.HasPrefix(e.Assertion.Subject, filter.Subject)) &&
				(e.Settlement == nil || !strings.HasPrefix(e.Settlement.Subject, filter.Subject))
		})
		if querytest.AsJSON(watched) != querytest.AsJSON(want) || w.After.Index != f.Store.Entries {
			t.Errorf("the watch of %+v has %d events up to %v, want %d", filter, len(watched), w.After, len(want))
		}
	}
}

package history_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/history"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const (
	hour = 60 * 60
	day  = 24 * hour
)

type fixture struct{ *querytest.Fixture }

func newFixture(t *testing.T) fixture { return fixture{querytest.Empty(t)} }

// write commits entries, and returns the time of that.
func (f fixture) write(entries ...assertion.Entry) uint64 {
	f.Helper()
	at := f.Store.Clock
	f.Write(entries...)
	return at
}

// scanner is a source that sets values again and again.
type scanner struct {
	name, signer string
	class        assertion.SourceClass
	// lease is for how many seconds a value holds, or 0.
	lease uint64
	// incomplete makes it assert values instead of setting them.
	incomplete bool
	// doubt is taken off its confidence.
	doubt float64
}

var (
	scan  = scanner{name: "scan", signer: "owner", class: assertion.Expert}
	audit = scanner{name: "audit", signer: "owner", class: assertion.Expert}
)

// claims returns what it sends to set the state of a subject.
func (s scanner) claims(subject string, at uint64, values ...string) (claims []*assertion.Assertion) {
	for _, value := range values {
		marks := map[string]any{}
		if !s.incomplete {
			marks[assertion.MetaComplete], marks[assertion.MetaEvent] = true, fmt.Sprint(at)
		}
		if len(values) > 1 {
			marks[assertion.MetaList] = fmt.Sprint(marks[assertion.MetaEvent], values)
		}
		if s.lease > 0 {
			marks[assertion.MetaValidUntil] = time.Unix(int64(at+s.lease), 0).UTC().Format(time.RFC3339)
		}

		a := querytest.Rent(subject, 0, s.name, at)
		a.Predicate, a.Object, a.SourceClass, a.Signatures = "state", assertion.Text(value), s.class, nil
		a.Confidence -= s.doubt
		if len(marks) > 0 {
			a.SourceMetadata, _ = json.Marshal(marks)
		}
		a.Sign(claimtest.Key(s.signer), at)
		claims = append(claims, a)
	}
	return claims
}

func entriesOf(claims []*assertion.Assertion) (entries []assertion.Entry) {
	for _, c := range claims {
		entries = append(entries, c)
	}
	return entries
}

// set sets the state of the subject "a" now, and returns that time.
func (f fixture) set(s scanner, values ...string) uint64 {
	f.Helper()
	return f.write(entriesOf(s.claims("a", f.Store.Clock, values...))...)
}

// rescan sets one state so often that the repetitions are worth skipping, and returns the first time.
func (f fixture) rescan(s scanner, value string) uint64 {
	f.Helper()
	first := f.Store.Clock
	for range 40 {
		f.set(s, value)
	}
	return first
}

func (f fixture) settle(subject, value string) uint64 {
	f.Helper()
	return f.write(f.WithBasis(&assertion.Settlement{Subject: subject, Predicate: "state", Value: new(assertion.Text(value)), Reason: "a review"}))
}

// sinceOf answers some questions as one page, in the last second that is over.
func (f fixture) sinceOf(questions ...assertion.Question) []v1.Held {
	f.Helper()
	f.Options.At = f.Store.Clock - 1
	return querytest.Run(f.Fixture, func(r query.Reader, a query.Ask) ([]v1.Held, error) {
		var since history.Since
		held := make([]v1.Held, len(questions))
		for i, q := range questions {
			since.Want(&held[i], q)
		}
		return held, since.Fill(r, a, query.ParsedDefaultLens)
	}, query.Ask{Aliases: true})
}

// timeline reads all pages of the steps of a question.
func (f fixture) timeline(q assertion.Question) (steps []v1.AnswerStep) {
	f.Helper()
	req := changes.StepsRequest{DiffRequest: changes.DiffRequest{Ask: querytest.Ask(q.Subject, q.Predicate), Lens: query.ParsedDefaultLens,
		To: f.Store.Clock - 1, ToPresent: true, Limit: v1.MaxLimit}}
	for {
		page := querytest.Run(f.Fixture, changes.Steps, req)
		steps = append(steps, page.Steps...)
		if page.NextCursor == "" {
			return steps
		}

		var err error
		req.After, err = changes.ParseStepsCursor(page.NextCursor)
		if err != nil {
			f.Fatal(err)
		}
	}
}

func stateOf(subject string) assertion.Question {
	return assertion.Question{Subject: subject, Predicate: "state"}
}

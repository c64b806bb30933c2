package console

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// This file tells the form for a new claim which names are in use.

const (
	completions = 20
	// sourcePages bounds the pages of registered sources that are searched for one completion.
	sourcePages = 10
)

// completion is a name in use. A source is cited by its Hash, which need not be that of its name.
type completion struct {
	Name string          `json:"name"`
	Hash *assertion.Hash `json:"hash,omitempty"`
}

// completer collects the names that contain what was typed, in any spelling.
type completer struct {
	typed string
	found []completion
}

func (c *completer) matches(name string) bool {
	return strings.Contains(spelling.Loose(name), spelling.Loose(c.typed))
}

func (c *completer) add(name string, hash *assertion.Hash) {
	known := slices.ContainsFunc(c.found, func(x completion) bool {
		return hash == nil && x.Name == name || hash != nil && *x.Hash == *hash
	})
	if name == "" || known {
		return
	}
	if !c.full() || spelling.Same(name) == spelling.Same(c.typed) { // the very name must not be crowded out
		c.found = append(c.found, completion{name, hash})
	}
}

func (c *completer) full() bool { return len(c.found) >= completions }

// completeField answers the script about the field that the parameter "field" names: with the names in use, or
// with what the date or the value stands for.
func completeField(v *visit) (*page, error) {
	switch v.Param("field") {
	case "date":
		return answerDate(v)
	case "value":
		return answerValueField(v)
	}

	complete := map[string]func(*completer) error{
		"subject": v.completeSubject, "predicate": v.completePredicate, "source": v.completeSource,
	}[v.Param("field")]
	if complete == nil {
		return nil, badRequest("The field must be subject, predicate, source, value or date.")
	}
	c := &completer{typed: v.Param(v.Param("field")), found: []completion{}}
	if err := complete(c); err != nil && !unaskable(err) {
		return nil, err
	}
	return v.sendJSON(c.found)
}

// unaskable reports whether the API refused a half-typed name, or one that is outside the visitor's scope.
func unaskable(err error) bool {
	refused, ok := errors.AsType[*client.Error](err)
	return ok && slices.Contains([]int{400, 403, 404, 422}, refused.Status)
}

func (v *visit) completeSubject(c *completer) error {
	// Subjects are listed by their exact beginnings, so the usual capitalisations are tried.
	lower := strings.ToLower(c.typed)
	for _, prefix := range slices.Compact([]string{c.typed, lower, strings.TrimSuffix(sentence(lower), "."), strings.ToUpper(c.typed)}) {
		if v.Scoped() && !strings.HasPrefix(prefix, v.Key.SubjectPrefix) {
			prefix = v.Key.SubjectPrefix + prefix
		}
		listed, err := v.api.Subjects(v.scanning(), prefix, client.Query{Limit: completions, Consistency: v.consistency()})
		if err != nil {
			return err
		}
		for _, s := range listed.Subjects {
			if !strings.HasPrefix(s.Subject, client.AgentSubjectPrefix) {
				c.add(s.Subject, nil)
			}
		}
	}
	if c.full() || c.typed == "" {
		return nil
	}
	hits, err := v.api.Search(v.scanning(), client.Search{Text: c.typed, Subject: v.scope(), Limit: completions})
	if err != nil {
		return nil //nolint:nilerr // search only adds the names with such a word inside, and may be off
	}
	for i := range hits.Hits {
		if subject := hits.Hits[i].Subject; c.matches(subject) {
			c.add(subject, nil)
		}
	}
	return nil
}

// claimsOnSubject are some claims on the subject that is typed. Their names are offered first.
func (v *visit) claimsOnSubject() []v1.Assertion {
	const most = 200
	if v.Param("subject") == "" {
		return nil
	}
	query := v.about(question{Subject: v.Param("subject")}, most)
	if _, err := v.api.AdoptQuery(v.ctx, client.Spelling{}, &query, ""); err != nil {
		return nil
	}
	found, err := v.api.Query(v.scanning(), query)
	if err != nil {
		return nil
	}
	return v.withoutInternalClaims(found.Assertions)
}

func (v *visit) completePredicate(c *completer) error {
	for _, claim := range v.claimsOnSubject() {
		if c.matches(claim.Predicate) {
			c.add(claim.Predicate, nil)
		}
	}
	directory, err := v.api.Directory(v.scanning(), client.Query{Subject: v.scope(), Limit: v1.MaxLimit, Consistency: v.consistency()})
	if err != nil {
		return err
	}
	for _, p := range directory.Predicates {
		if c.matches(p.Name) {
			c.add(p.Name, nil)
		}
	}
	return nil
}

func (v *visit) completeSource(c *completer) error {
	for _, claim := range v.claimsOnSubject() {
		if name := v.sourceTitle(&claim); c.matches(name) && name != claim.SourceHash.Short() {
			c.add(name, &claim.SourceHash)
		}
	}
	query := client.Query{Limit: v1.MaxLimit, Consistency: v.consistency()}
	for range sourcePages {
		listed, err := v.registeredSources(query)
		if err != nil {
			return err
		}
		for i := range listed.Sources {
			s := &listed.Sources[i]
			if name := cmp.Or(s.Title, s.URI); (c.matches(name) || c.matches(s.URI)) && !strings.HasPrefix(name, client.AgentSubjectPrefix) {
				c.add(name, &s.Hash)
			}
		}
		query.Cursor = listed.NextCursor
		if query.Cursor == "" || c.full() {
			break
		}
	}
	return nil
}

// nearQuestion is a question in use that resembles a new one.
type nearQuestion struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	// Label has the names and the answer, ready to be shown.
	Label string `json:"label"`
	// Doubt says that the new names look like a slip for these, and would not be corrected by themselves.
	Doubt bool `json:"doubt"`
}

// nearQuestions answers the script with the questions that the visitor may have meant.
func nearQuestions(v *visit) (*page, error) {
	const most = 3
	asked, near := question{v.Param("subject"), v.Param("predicate")}, []nearQuestion{}
	found, err := v.api.Answer(v.ctx, v.about(asked, 0))
	if rowlabel.WorthFinding(found, err) {
		if rows := v.labelledQuestions(asked); len(rows) > 0 {
			return v.sendJSON(rows)
		}
	}

	if unaskable(err) || err == nil && found.Verdict != v1.VerdictNone {
		return v.sendJSON(near)
	} else if err != nil {
		return nil, err
	}
	for _, s := range slices.Concat(found.OtherSpellings, found.DidYouMean) {
		q := question{cmp.Or(s.Subject, asked.Subject), cmp.Or(s.Predicate, asked.Predicate)}
		if len(near) == most || slices.ContainsFunc(near, func(n nearQuestion) bool { return q == question{n.Subject, n.Predicate} }) {
			continue
		}
		other, err := v.api.Answer(v.ctx, v.about(q, 0))
		if err != nil {
			return nil, err
		}
		adopted := spelling.SameSubject(q.Subject, "") == spelling.SameSubject(asked.Subject, "") && spelling.Same(q.Predicate) == spelling.Same(asked.Predicate)
		if other.Verdict != v1.VerdictNone {
			near = append(near, nearQuestion{q.Subject, q.Predicate, clip(80, q.Subject) + " · " + clip(60, q.Predicate) + ": " + clip(60, other.Text),
				!adopted && slip(q.Subject, asked.Subject) && slip(q.Predicate, asked.Predicate)})
		}
	}
	return v.sendJSON(near)
}

// labelledQuestions are those on the matched rows whose label is a question's subject. A claim on the label would miss them.
func (v *visit) labelledQuestions(asked question) (near []nearQuestion) {
	const most, namedRecords = 10, 3
	for _, row := range first(most, v.findLabel(asked.Subject).Rows) {
		records := cmp.Or(strings.Join(first(namedRecords, row.Records), ", "), row.Key)
		label := clip(labelLength, row.Label) + " (the row of " + clip(keyLength, records) + ") · " + clip(60, asked.Predicate)
		near = append(near, nearQuestion{row.Key, asked.Predicate, label, true})
	}
	return near
}

func slip(a, b string) bool { return spelling.Loose(a) == spelling.Loose(b) || spelling.Typo(a, b) }

package console

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/presentation"
)

const hitsPerPage = 20

type findView struct {
	Heading string
	Notes   []string
	Hits    []hit
	// Unmatched are the words that match nothing.
	Unmatched []string
	Next      string
}

// hit is an answer that a search found.
type hit struct {
	answer
	// Matched is the value that matched, if the answer's text does not begin with it.
	Matched *answerValue
	Date    uint64
	Drawn   []v1.Drawn
	Reply   []v1.Reply
}

// Of lays out an answer that comes with the hit.
func (hit) Of(a v1.Answer) answer { return answer{&a} }

func (h hit) Passage() bool { return assertion.IsPassage(h.Predicate) }

func findPage(v *visit) (*page, error) {
	text := strings.TrimSpace(v.Param("q"))
	if text == "" {
		return frontPage(v)
	}
	if to := v.pageOfHash(text); to != "" {
		return v.redirect(to)
	}
	view, err := v.search(text)
	if errors.Is(err, client.Code(v1.CodeSearchDisabled)) || errors.Is(err, client.Code(v1.CodeSearchUnavailable)) {
		view, err = v.searchByPrefix(text)
	}
	return &page{Template: "find", Title: text, Data: view}, err
}

func (v *visit) search(text string) (*findView, error) {
	found, err := v.api.Search(v.ctx, client.Search{
		Text: text, ByValue: true, Limit: hitsPerPage, Cursor: v.Param("cursor"), Consistency: v.consistency(),
	})
	if err != nil {
		return nil, err
	}
	if err := presentation.RenameHits(v.ctx, v.api, found.Hits, v.consistency()); err != nil {
		return nil, err
	}
	view := &findView{Heading: count(found.Total, "result"), Notes: found.Warnings, Unmatched: found.Unmatched, Next: v.next(found.NextCursor)}
	if found.Truncated {
		view.Heading = "Up to " + view.Heading
	}
	for _, one := range found.Hits {
		unanswered := &v1.Answer{Subject: one.Subject, Predicate: one.Predicate, Verdict: v1.VerdictNone}
		h := hit{answer: answer{cmp.Or(one.Answer, unanswered)}, Date: one.Newest, Drawn: one.Drawn, Reply: one.Reply}
		h.Subject = one.Subject
		v.noteLabel(one.RowKey, one.Label)
		if one.Value != nil && !strings.HasPrefix(h.Answer.Text, one.Value.Text) {
			h.Matched = &answerValue{*one.Value, one.Standing}
		}
		view.Hits = append(view.Hits, h)
	}
	return view, nil
}

// searchByPrefix keeps the search field useful on a node without a search index.
func (v *visit) searchByPrefix(text string) (*findView, error) {
	query := v.list(rowsPerPage)
	query.Subject = strings.TrimSuffix(text, "*") + "*"
	claims, err := v.api.Query(v.ctx, query)
	if err != nil {
		return nil, err
	}
	view := &findView{
		Heading: "Subjects that begin with your text", Next: v.next(claims.NextCursor),
		Notes: []string{"The search index of this node is switched off or being rebuilt, so spelling must match exactly"},
	}
	found := v.withoutInternalClaims(claims.Assertions)
	subjects := make([]string, len(found))
	for i := range found {
		subjects[i] = found[i].Subject
	}
	joined, err := presentation.ReadJoined(v.ctx, v.api, subjects, v.consistency())
	if err != nil {
		return nil, err
	}
	for i := range found {
		found[i].Subject = joined.Name(found[i].Subject)
	}
	answers, err := v.answers(questionsOf(found))
	for _, a := range answers {
		view.Hits = append(view.Hits, hit{answer: a, Date: a.Newest})
	}
	return view, err
}

// pageOfHash is the page of a claim, source or agent whose hash was pasted into the search
// field, "" for any other text.
func (v *visit) pageOfHash(text string) string {
	short := len(assertion.Hash{}.Short())
	digits := strings.ToLower(strings.TrimPrefix(text, "#"))
	if _, err := assertion.ParseHashPrefix(digits); err != nil || len(digits) < short {
		return ""
	}
	for _, kind := range []v1.HashKind{v1.HashOfClaim, v1.HashOfSource, v1.HashOfAgent} {
		// Only a prefix is looked up; a full hash would be taken for any kind.
		hash, err := v.api.ExpandHashAt(v.ctx, kind, digits[:short], v.consistency())
		if err == nil && strings.HasPrefix(hash.String(), digits) {
			return "/console/" + string(kind) + "/" + hash.String()
		}
	}
	return ""
}

func questionsOf(claims []v1.Assertion) (questions []question) {
	for i := range claims {
		if q := (question{claims[i].Subject, claims[i].Predicate}); !slices.Contains(questions, q) {
			questions = append(questions, q)
		}
	}
	return questions
}

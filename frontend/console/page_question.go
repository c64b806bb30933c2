package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/advice/ageing"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

type questionView struct {
	Question    question
	Description string
	DescribedBy string // the id of an API key
	Lens        string
	Lenses      []option
	Decays      []option
	// Past says that the page shows an earlier state, in which nothing should be settled.
	Past bool
	// Unusual says that the address asks for another lens, ageing or time than the default.
	Unusual bool

	Answer answer
	// Ageing is set if the default ageing decides the answer.
	Ageing *ageing.Advice
	// LastDecision goes with each form that decides.
	LastDecision uint64
	// Respelled says that the page reads other names than its address gives, and Exact is the
	// address that reads those.
	Respelled []string
	Exact     string

	OtherSpellings, DidYouMean []question
	Narrower                   []narrowerView
	NarrowerTruncated          bool
	Proof                      string

	// Held are some of the claims in quarantine, if the question has no others.
	Held []v1.Assertion

	// One of these two is shown.
	Evidence *evidenceView
	History  *historyView
}

type narrowerView struct {
	Name, URL, Text string
	Word            verdict
}

func questionPage(v *visit) (*page, error) {
	if assertion.IsMatching(v.Param("predicate")) { // only internal sources answer such a question
		record, _ := assertion.FirstOfPair(v.Param("subject"))
		return v.redirect(address("/console/entity", "name", cmp.Or(record, v.Param("subject"))))
	}
	if v.Param("brief") != "" {
		return cellPage(v)
	}
	query, err := v.askedQuestion()
	if err != nil {
		return nil, err
	}
	found, err := v.askedAnswer(query)
	if v.Param("exact") == "" && rowlabel.WorthFinding(found, err) {
		pageOf := func(key string) string { return v.With("subject", key) }
		switch labelled := v.findLabel(query.Subject); {
		case labelled.Changed:
			return v.redirect(pageOf(labelled.Use))
		case len(labelled.Rows) > 0:
			return rowsPage(labelled, pageOf), nil
		}
	}
	if err != nil {
		return nil, err
	}
	v.noteHiddenRows(query.Subject, found.Answer)
	v.noteLabel(query.Subject, found.Label)
	query.Consistency = v.consistency()
	view := &questionView{Exact: v.With("exact", "true")}
	// The names of a question that has claims are in use, and need no lookup.
	if found.Verdict == v1.VerdictNone && v.Param("exact") == "" && !v.Leaderless {
		if view.Respelled, err = v.api.AdoptQuery(v.ctx, client.Spelling{}, &query, ""); err == nil && len(view.Respelled) > 0 {
			v.params.Set("subject", query.Subject)
			v.params.Set("predicate", query.Predicate)
			found, err = v.askedAnswer(query)
		}
		if err != nil {
			return nil, err
		}
	}
	view.fill(v, query, found)
	view.LastDecision = found.LastDecision
	if found.Verdict == v1.VerdictNone && !view.Past {
		if err := view.findHeld(v); err != nil {
			return nil, err
		}
	}
	view.Ageing, _ = ageing.Advise(v.ctx, v.api, query, &found.Answer) // the page works without it
	p := &page{Template: "question", Title: question{cmp.Or(found.Label, query.Subject), query.Predicate}.title(), Data: view}
	if axis := v.Param("history"); axis != "" {
		view.History, err = v.history(query, axis == "known_at", view.Answer)
		return p, err
	}
	if query.KnownAt == nil {
		p.Watch, p.Poll = view.Question.watch(found.Index), livePoll
	}
	view.Evidence, err = v.evidence(query, view.Answer)
	return p, err
}

// findHeld looks for the claims that wait for a review, or were rejected in one.
func (view *questionView) findHeld(v *visit) error {
	const most = 5
	query := v.about(view.Question, most)
	query.IncludeQuarantined = true

	found, err := v.api.Query(v.ctx, query)
	if err != nil {
		return err
	}

	view.Held = slices.DeleteFunc(found.Assertions, func(c v1.Assertion) bool { return c.Review == "" || c.Review == assertion.ReviewApproved.String() })
	return nil
}

// askedQuestion reads the question, and how to answer it, from the page's address.
func (v *visit) askedQuestion() (client.Query, error) {
	query := v.about(question{v.Param("subject"), v.Param("predicate")}, 0)
	query.Lens, query.Decay = cmp.Or(v.Param("lens"), defaultLens), v.Param("decay")
	if err := query.SetPast(v.Param("as_of"), v.Param("known_at"), v.now); err != nil {
		return query, unreadableDate(err)
	}
	return query, nil
}

// askedAnswer answers the question of a page, and says since when that has held if the address asks for it.
func (v *visit) askedAnswer(query client.Query) (*v1.AnswerResponse, error) {
	query.Since = v.Param("since") == "true" && query.AsOf == nil
	return v.api.Answer(v.ctx, query)
}

// period reads the parameters since and until, in the form in which the API takes them.
func (v *visit) period() (since, until string, _ error) {
	since, until, err := unixtime.ResolvePeriod(strings.TrimSpace(v.Param("since")), strings.TrimSpace(v.Param("until")), v.now)
	if err != nil {
		return "", "", unreadableDate(err)
	}
	return since, until, nil
}

func (view *questionView) fill(v *visit, query client.Query, found *v1.AnswerResponse) {
	q := question{query.Subject, query.Predicate}
	v.units[q.Predicate] = found.Unit
	view.Question, view.Answer, view.Proof = q, answer{&found.Answer}, "/console/proof?"+v.params.Encode()
	view.Lens, view.Lenses, view.Decays = query.Lens, lensOptions, decayOptions
	view.Past = query.AsOf != nil || query.KnownAt != nil
	view.Unusual = view.Past || query.Lens != defaultLens || query.Decay != ""
	if !slices.ContainsFunc(lensOptions, func(o option) bool { return o.Value == query.Lens }) {
		view.Lenses = append(slices.Clone(lensOptions), option{Value: query.Lens})
	}
	if !slices.ContainsFunc(decayOptions, func(o option) bool { return o.Value == query.Decay }) {
		view.Decays = append(slices.Clone(decayOptions), option{query.Decay, "halves in " + query.Decay})
	}
	if p := v.predicate(q.Predicate); p.Description != nil {
		view.Description, view.DescribedBy = p.Description.Description, p.Authority
	}
	view.OtherSpellings, view.DidYouMean = q.amended(found.OtherSpellings), q.amended(found.DidYouMean)
	view.NarrowerTruncated = found.NarrowerTruncated
	for _, n := range found.Narrower {
		view.Narrower = append(view.Narrower, narrowerView{
			Name: cmp.Or(strings.TrimLeft(strings.TrimPrefix(n.Subject, q.Subject), ":/"), n.Subject),
			URL:  v.With("subject", n.Subject, "value", "", "page", "", "cursor", ""),
			Text: n.Text, Word: verdict(n.Verdict),
		})
	}
}

// amended returns the question with the names of each suggestion.
func (q question) amended(suggestions []v1.Suggestion) (questions []question) {
	for _, s := range suggestions {
		questions = append(questions, question{cmp.Or(s.Subject, q.Subject), cmp.Or(s.Predicate, q.Predicate)})
	}
	return questions
}

// downloadReceipt sends the node's signed statement of an answer, for `stemectl answer verify-receipt`.
func downloadReceipt(v *visit) (*page, error) {
	query, err := v.askedQuestion()
	if err != nil {
		return nil, err
	}
	query.Receipt = true
	found, err := v.api.Answer(v.ctx, query)
	if err != nil {
		return nil, err
	}
	v.w.Header().Set("Content-Type", v1.MediaJSON)
	v.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="receipt-%d.json"`, found.Index))
	encoder := json.NewEncoder(v.w)
	encoder.SetEscapeHTML(false) // source_metadata must stay as it was signed
	return nil, encoder.Encode(found.Receipt)
}

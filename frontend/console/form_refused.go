package console

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/series"
)

// staleError says what has changed since the page of a form was made. Nothing is stored then.
type staleError struct{ news string }

func (e *staleError) Error() string { return e.news }

func stale(format string, args ...any) error { return &staleError{fmt.Sprintf(format, args...)} }

// staleAnswer is the refusal of a form whose question has got another answer.
func staleAnswer(a *v1.Answer) error {
	if a.Verdict == v1.VerdictNone {
		return stale("the question has changed: it has no answer any more")
	}

	const namedRivals = 5
	rivals, separator := "", ", against "
	for _, rival := range first(namedRivals, a.Against) {
		rivals += fmt.Sprintf("%s%q", separator, clip(60, rival.Text))
		separator = ", "
	}
	return stale("the question has changed: its answer is %q (%s)%s", clip(200, a.Text), words(a.Verdict), rivals)
}

// refusedForm is a form that has failed, while its page is made again. Templates use its exported members.
type refusedForm struct {
	problemView
	// Stale says that it was refused because of what its page had not shown.
	Stale bool
	// Unapplied says that it was a filter, and that the page is shown without it.
	Unapplied bool
	// Question is the one that it was about, if any.
	Question *question
	// Typed are the texts that the visitor would otherwise lose, if the page no longer has the form.
	Typed []string

	posted bool
	action string
	fields url.Values
	edited func(name string) bool
}

type refusedKey struct{}

// refuseForm answers a posted form that has failed.
func (c *Console) refuseForm(v *visit, cause error) {
	form := v.r.PostForm
	refused := &refusedForm{problemView: explain(cause), posted: true, action: v.r.URL.Path, fields: form, edited: v.edited, Typed: typedTexts(form)}
	refused.noteChange(cause)
	if refused.Stale {
		refused.Detail = keyInText.ReplaceAllStringFunc(refused.Detail, v.nameKeyInText)
	}
	if form.Has("subject") && form.Has("last_decision") {
		refused.Question = new(formQuestion(form))
	}
	c.showAgain(v, refused, cmp.Or(form.Get("from"), form.Get("back")))
}

// filtered serves a page with a form that sets its parameters. If those are refused, it shows the page without them,
// and the form with what was typed. The parameters in about say which page it is, and stay.
func (c *Console) filtered(build pageFunc, about ...string) http.Handler {
	return c.page(func(v *visit) (*page, error) {
		p, err := build(v)
		if err == nil || explain(err).Status != http.StatusBadRequest || v.Refused() != nil {
			return p, err
		}

		var kept []string
		for _, name := range about {
			kept = append(kept, name, v.Param(name))
		}

		back := address(v.r.URL.Path, kept...)
		if back == v.With() { // no filter is at fault
			return nil, err
		}
		c.showAgain(v, &refusedForm{problemView: explain(err), Unapplied: true, action: v.r.URL.Path, fields: v.params}, back)
		return nil, nil
	})
}

// showAgain answers a form that has failed with the page that it was on, as that is now.
func (c *Console) showAgain(v *visit, refused *refusedForm, back string) {
	refused.Back = localAddress(back)

	again := v.r.Clone(context.WithValue(v.r.Context(), refusedKey{}, refused))
	again.Method, again.Body, again.Form, again.PostForm = http.MethodGet, http.NoBody, nil, nil
	again.URL, _ = url.Parse(refused.Back) // localAddress has parsed it
	again.Header.Del("Accept-Encoding")    // the response to the form is compressed already
	c.handler.ServeHTTP(v.w, again)
}

// withoutItsPage stands in for a form's page that cannot be made either. It offers to send the form again.
func (f *refusedForm) withoutItsPage() *page {
	view := problemView{Back: f.Back}
	if f.posted && f.Status >= http.StatusInternalServerError {
		view.Again = &unsavedView{Action: f.action, Fields: f.fields}
	}
	return &page{Template: "problem", Title: "That did not work", Data: view}
}

// isAbout reports whether there is a refused form, and it names a claim.
func (f *refusedForm) isAbout(claim assertion.Hash) bool {
	return f != nil && f.fields.Get("hash") == claim.String()
}

// noteChange words the refusal of a stale form for a person, who has named no log index.
func (f *refusedForm) noteChange(cause error) {
	refusal, fromNode := errors.AsType[*client.Error](cause)
	f.Stale = errors.As(cause, new(*staleError)) || fromNode && (refusal.Code == v1.CodeChangedSince || refusal.Code == v1.CodeDecisionOutdated)
	if !f.Stale {
		return
	}

	f.Fix = "look at it again, and repeat your step if you still mean it"
	if fromNode && refusal.Decision != nil {
		f.Detail = decisionNews(refusal.Decision)
	}
}

// keyInText is how the node names a colleague of whom it has recorded only the API key.
var keyInText = regexp.MustCompile(`\bby (key )?[0-9a-f]{16}\b`)

func (v *visit) nameKeyInText(text string) string {
	id := text[strings.LastIndex(text, " ")+1:]
	if name := v.KeyCalled(id); name != id {
		return "by " + clip(60, name)
	}
	return "by the API key " + id
}

func decisionNews(d *v1.PastDecision) string {
	what := "reopened"
	if d.Value != nil {
		what = "settled on " + clip(60, series.Decided(d.Values(), display.Value))
	}
	return fmt.Sprintf("it was %s on %s: %s", strings.TrimSpace(what+" "+v1.Attribution(d.By, d.Authority)), moment(d.At), d.Reason)
}

// Refused is the form for which this page is made again, or nil.
func (v *visit) Refused() *refusedForm {
	refused, _ := v.r.Context().Value(refusedKey{}).(*refusedForm)
	return refused
}

// typedTexts returns what somebody has written into a form in their own words.
func typedTexts(form url.Values) []string {
	return slices.DeleteFunc(slices.Concat(form["value"], form["reason"]), func(text string) bool { return strings.TrimSpace(text) == "" })
}

// stateFields are the hidden fields that say what a form's page has shown. The others say what the form is about.
var stateFields = []string{seenField, effectsField, "shown", "last_decision", "place", "back", "from"}

// refill puts what was typed back into the form, and opens it. If the page has no such form, its banner keeps the texts.
func (f *refusedForm) refill(page []byte) []byte {
	root, err := html.Parse(bytes.NewReader(page))
	if err != nil {
		return page
	}

	var form, copied *html.Node
	for n := range root.Descendants() {
		if form == nil && n.DataAtom == atom.Form && f.cameFrom(n) {
			form = n
		}
		if attribute(n, "id") == "typed" {
			copied = n
		}
	}
	if form == nil || hasAttribute(form, "data-again") {
		return page
	}

	if copied != nil {
		copied.Parent.RemoveChild(copied)
	}
	for _, field := range slices.Collect(form.Descendants()) {
		f.fill(field)
	}
	reveal(form)
	setFlag(form, "data-typed", true) // live updates leave it alone

	var out bytes.Buffer
	if err := html.Render(&out, root); err != nil {
		return page
	}
	return out.Bytes()
}

// cameFrom reports whether a form has the same action as the refused one, and is about the same thing.
func (f *refusedForm) cameFrom(form *html.Node) bool {
	sameAction := attribute(form, "action") == f.action
	for n := range form.Descendants() {
		sameAction = sameAction || attribute(n, "formaction") == f.action

		name := attribute(n, "name")
		if attribute(n, "type") == "hidden" && !slices.Contains(stateFields, name) && !slices.Contains(f.fields[name], attribute(n, "value")) {
			return false
		}
	}
	return sameAction && f.action != "" && f.posted == (attribute(form, "method") == "post")
}

// fill gives a field the value that was sent for it. A hidden field may have the same name, and then comes first.
func (f *refusedForm) fill(field *html.Node) {
	name := attribute(field, "name")
	if field.DataAtom == atom.Option {
		name = attribute(field.Parent, "name")
	}
	if name == "" || f.edited != nil && !f.edited(name) {
		return
	}

	sent := f.fields[name]
	switch kind := attribute(field, "type"); {
	case field.DataAtom == atom.Option:
		setFlag(field, "selected", slices.Contains(sent, valueOf(field)))
	case kind == "checkbox" || kind == "radio":
		setFlag(field, "checked", slices.Contains(sent, valueOf(field)))
	case len(sent) == 0 || kind == "hidden":
	case field.DataAtom == atom.Input:
		setFlag(field, "value", false)
		field.Attr = append(field.Attr, html.Attribute{Key: "value", Val: sent[len(sent)-1]})
	case field.DataAtom == atom.Textarea:
		field.FirstChild, field.LastChild = nil, nil
		field.AppendChild(&html.Node{Type: html.TextNode, Data: sent[0]})
	}

	if hasAttribute(field, "checked") {
		reveal(field)
	}
}

// valueOf is what a browser sends for an option or a tick.
func valueOf(n *html.Node) string {
	switch {
	case hasAttribute(n, "value"):
		return attribute(n, "value")
	case n.FirstChild != nil:
		return n.FirstChild.Data
	}
	return "on"
}

// reveal opens the <details> around an element.
func reveal(n *html.Node) {
	for around := range n.Ancestors() {
		if around.DataAtom == atom.Details {
			setFlag(around, "open", true)
		}
	}
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func hasAttribute(n *html.Node, name string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
}

func setFlag(n *html.Node, name string, on bool) {
	n.Attr = slices.DeleteFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
	if on {
		n.Attr = append(n.Attr, html.Attribute{Key: name})
	}
}

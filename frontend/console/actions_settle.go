package console

import (
	"cmp"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// maxEvidence is how many claims a decision can cite.
const maxEvidence = 32

var errChanged = &refusal{http.StatusConflict, "The question has changed since the page was loaded. Go back and look at it again."}

// settlement begins a decision on the question in a form.
func (v *visit) settlement(form url.Values) (question, *assertion.Settlement) {
	q := question{form.Get("subject"), form.Get("predicate")}
	s := &assertion.Settlement{Subject: q.Subject, Predicate: q.Predicate, Reason: reason(form)}
	if v.Key != nil {
		s.By = v.Key.Name
	}
	return q, s
}

// settle settles a question on the typed value, or else on the chosen one, and cites the heaviest
// claims for it.
func settle(v *visit, form url.Values) error {
	q, s := v.settlement(form)
	typed, choice := strings.TrimSpace(form.Get("value")), form.Get("choice")
	if typed == "" && choice == "" {
		return badRequest("Choose or type the value to settle on.")
	}
	query := v.about(q, v1.MaxLimit)
	query.Explain = true
	answer, err := v.api.Skeptic(v.ctx, query)
	if err != nil {
		return err
	}
	if s.Value = chosenValue(answer, choice); typed != "" {
		s.Value = new(parseValue(typed))
	}
	if s.Value == nil {
		return errChanged
	}
	for _, voice := range answer.Explanation.Weights {
		if len(s.Evidence) < maxEvidence && v.sameValue(q.Predicate, *cmp.Or(voice.Counted, &voice.Object), *s.Value) {
			s.Evidence = append(s.Evidence, voice.Claim)
		}
	}
	_, err = v.api.Settle(v.ctx, s)
	return err
}

func chosenValue(answer *v1.SkepticResponse, key string) *assertion.ObjectValue {
	for _, c := range answer.Claims {
		for _, spelling := range append([]assertion.ObjectValue{c.Object}, c.Others...) {
			if valueKey(spelling) == key {
				return &spelling
			}
		}
	}
	return nil
}

// parseValue reads a number or boolean only if that loses nothing: 2.10 and 007 stay texts.
func parseValue(text string) assertion.ObjectValue {
	if n, err := strconv.ParseFloat(text, 64); err == nil && number(n) == text && !math.IsNaN(n) && !math.IsInf(n, 0) {
		return assertion.Number(n)
	}
	if text == "true" || text == "false" {
		return assertion.Boolean(text == "true")
	}
	return assertion.Text(text)
}

var confirmation = regexp.MustCompile(` \(confirmed [^()]*\)$`)

// keepDecision makes the same decision again, so that the claims since count as seen.
func keepDecision(v *visit, form url.Values) error {
	q, s := v.settlement(form)
	answer, err := v.api.Skeptic(v.ctx, v.about(q, 1))
	if err != nil {
		return err
	}
	held := answer.Settled
	if held == nil || valueKey(held.Value) != form.Get("choice") {
		return errChanged
	}
	// An identical decision would be taken for a retry, and not be stored.
	note := " (confirmed " + moment(uint64(v.now.Unix())) + ")"
	original := first(assertion.MaxReasonBytes-len(note), []byte(confirmation.ReplaceAllString(held.Reason, "")))
	s.Value, s.Evidence, s.Reason = &held.Value, held.Evidence, strings.ToValidUTF8(string(original), "")+note
	_, err = v.api.Settle(v.ctx, s)
	return err
}

func reopen(v *visit, form url.Values) error {
	_, s := v.settlement(form)
	_, err := v.api.Settle(v.ctx, s)
	return err
}

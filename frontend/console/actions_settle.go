package console

import (
	"cmp"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"slices"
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
	ranked, err := v.api.Skeptic(v.ctx, query)
	if err != nil {
		return err
	}
	if typed != "" {
		s.Value = new(parseValue(typed))
		choice = valueKey(*s.Value)
	}
	for _, voice := range ranked.Explanation.Weights {
		if counted := cmp.Or(voice.Counted, &voice.Object); valueKey(*counted) == choice || valueKey(voice.Object) == choice {
			s.Value, s.Evidence = cmp.Or(s.Value, counted), first(maxEvidence, append(s.Evidence, voice.Claim))
		}
	}
	if s.Value == nil { // it may be a value that no longer has a voice
		a, err := v.answer(q)
		if err != nil {
			return err
		}
		listed := a.Listed()
		i := slices.IndexFunc(listed, func(x answerValue) bool { return valueKey(x.Value) == choice })
		if i < 0 {
			return errChanged
		}
		s.Value = &listed[i].Value
	}
	_, err = v.api.Settle(v.ctx, s)
	return err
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
	a, err := v.answer(q)
	if err != nil {
		return err
	}
	held := a.Settled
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

package console

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/advice/settling"
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/lens/literal"
)

// maxEvidence is how many claims a decision can cite.
const maxEvidence = 32

func formQuestion(form url.Values) question {
	return question{form.Get("subject"), form.Get("predicate")}
}

// settlement begins a decision on the question in a form.
func (v *visit) settlement(form url.Values) *assertion.Settlement {
	return &assertion.Settlement{Subject: form.Get("subject"), Predicate: form.Get("predicate"), Reason: reason(form), By: v.decider()}
}

// decider is the name under which the visitor decides.
func (v *visit) decider() string {
	if v.Key == nil {
		return ""
	}
	return keyName(v.Key.ID, v.Key.Name)
}

// decision serves a form that decides.
func (c *Console) decision(do func(*visit, url.Values) (*decided, error)) http.Handler {
	return c.form(func(v *visit, form url.Values) (*page, error) {
		done, err := do(v, form)
		if err != nil {
			return nil, err
		}
		if form.Has("place") { // the page shows what was decided, with a way to undo it
			return v.redirect(done.address(v.Here(), form.Get("place")))
		}
		v.setNotice(cmp.Or(done.how, path.Base(v.r.URL.Path)))
		return v.redirect(v.Here())
	})
}

// decide stores a decision, unless its question has changed since the form's page was made.
func (v *visit) decide(s *assertion.Settlement, form url.Values) (*decided, error) {
	last, _ := strconv.ParseUint(form.Get("last_decision"), 10, 53) // a form without it has seen none
	stored, err := v.api.SettleIf(v.asSeen(), s, last)
	if changed, ok := errors.AsType[*client.Error](err); ok && changed.Code == v1.CodeChangedSince && changed.Decision == nil {
		return nil, v.changedAnswer(formQuestion(form))
	}
	if err != nil {
		return nil, err
	}

	done := &decided{question: question{s.Subject, s.Predicate}, logIndex: stored.Index}
	if stored.Status == v1.StatusExists { // an earlier try has stored it
		now, err := v.api.Answer(v.ctx, client.Query{Subject: s.Subject, Predicate: s.Predicate})
		if err != nil {
			return nil, err
		}
		done.logIndex = now.LastDecision
	}
	return done, nil
}

// changedAnswer is the refusal for a question that has other values by now, which the node does not name.
func (v *visit) changedAnswer(q question) error {
	now, err := v.api.Answer(v.ctx, client.Query{Subject: q.Subject, Predicate: q.Predicate})
	if err != nil {
		return err
	}
	return staleAnswer(&now.Answer)
}

// deniedMark begins the key of a value that a form denies.
const deniedMark = "not "

// settle settles a question on the typed value, or else on the chosen one, and on those that are
// ticked as well. It cites the heaviest claims for the values that it accepts.
func settle(v *visit, form url.Values) (*decided, error) {
	s, typed, choice := v.settlement(form), strings.TrimSpace(form.Get("value")), form.Get("choice")
	if typed == "" && choice == "" {
		return nil, badRequest("Choose or type the value to settle on.")
	}
	end, err := v.decisionEnd(form.Get("valid_until"))
	if err != nil {
		return nil, err
	}
	s.ValidUntil = end

	seen, err := v.api.Answer(v.ctx, v.about(formQuestion(form), 0))
	if err != nil {
		return nil, err
	}
	query := v.about(formQuestion(form), v1.MaxLimit)
	query.Explain = true
	ranked, err := v.api.Skeptic(v.ctx, query)
	if err != nil {
		return nil, err
	}
	var values []assertion.DecidedValue
	for i, key := range append([]string{choice}, form["also"]...) {
		key, denied := strings.CutPrefix(key, deniedMark)
		var value *assertion.ObjectValue
		denied = denied || i == 0 && form.Has("denied")
		if i == 0 && typed != "" {
			value = new(v.decidedValue(typed, answer{&seen.Answer}, ranked.Explanation.Weights))
			key = valueKey(*value)
		}
		for _, voice := range ranked.Explanation.Weights {
			if counted := cmp.Or(voice.Counted, &voice.Object); valueKey(*counted) == key || valueKey(voice.Object) == key {
				value = cmp.Or(value, counted)
				if !denied && !slices.Contains(s.Evidence, voice.Claim) {
					s.Evidence = first(maxEvidence, append(s.Evidence, voice.Claim))
				}
			}
		}
		if value == nil { // it may be a value that no longer has a voice
			listed := answer{&seen.Answer}.Listed()
			at := slices.IndexFunc(listed, func(x answerValue) bool { return valueKey(x.Value) == key })
			if at < 0 {
				return nil, staleAnswer(&seen.Answer)
			}
			value = &listed[at].Value
		}
		if one := (assertion.DecidedValue{Value: *value, Denied: denied}); !slices.Contains(values, one) {
			values = append(values, one)
		}
	}
	s.SetValues(values)
	if !form.Has("force") && (typed != "" || seen.Verdict == v1.VerdictNone) {
		if objection, err := settling.Objection(v.ctx, v.api, s, seen); err != nil {
			return nil, err
		} else if objection != "" {
			return nil, badRequest("Nothing was stored, because %s. To settle it anyway, tick “Accept an unusual value”.", objection)
		}
	}
	return v.decide(s, form)
}

// decisionEnd reads a typed time at which decisions end. It returns 0 for an empty field.
func (v *visit) decisionEnd(typed string) (uint64, error) {
	typed = strings.TrimSpace(typed)
	if typed == "" {
		return 0, nil
	}

	end, err := unixtime.ParseDecisionEnd(typed, v.now)
	if err != nil {
		return 0, badRequest("The date cannot be read (%v).", err)
	}
	return end, nil
}

// decidedValue reads a typed value as a new claim's is read. But a number that no source gives as a text stays a number,
// so that settling.Objection stops it among words.
func (v *visit) decidedValue(text string, a answer, voices []v1.VoiceWeight) assertion.ObjectValue {
	stored, schema := a.Objects(), v.description(a.Predicate)
	for _, voice := range voices { // the answer lists only one spelling of each value
		stored = append(stored, voice.Object)
	}

	value := literal.Like(text, schema, stored)
	if value.Kind() == assertion.KindText && !slices.Contains(stored, value) {
		return literal.Like(text, schema, nil)
	}
	return value
}

var confirmation = regexp.MustCompile(` \(confirmed( [^()]*)?\)$`)

// keepDecision makes the same decision again, so that the claims since count as seen. Its end stays, unless one is typed.
func keepDecision(v *visit, form url.Values) (*decided, error) {
	end, err := v.decisionEnd(form.Get("valid_until"))
	if err != nil {
		return nil, err
	}

	seen, err := v.api.Answer(v.ctx, v.about(formQuestion(form), 0))
	if err != nil {
		return nil, err
	}
	s, held := v.settlement(form), seen.Settled
	if held == nil {
		return nil, staleAnswer(&seen.Answer)
	}
	s.SetValues(held.Values())
	s.Evidence, s.ValidUntil = held.Evidence, cmp.Or(end, held.ValidUntil)
	if !held.Itemized { // which would otherwise change its meaning
		v.ctx = client.Verbatim(v.ctx)
	}
	if strings.TrimSpace(form.Get("reason")) == "" {
		s.Reason = confirmation.ReplaceAllString(held.Reason, "")
	}
	const note = " (confirmed)"
	s.Reason = strings.ToValidUTF8(string(first(assertion.MaxReasonBytes-len(note), []byte(s.Reason))), "") + note
	return v.decide(s, form)
}

func reopen(v *visit, form url.Values) (*decided, error) {
	return v.decide(v.settlement(form), form)
}

// undoDecision undoes a decision, and those that were made together with it.
func undoDecision(v *visit, form url.Values) (*decided, error) {
	logIndex, err := strconv.ParseUint(form.Get("last_decision"), 10, 64)
	if err != nil {
		return nil, badRequest("The form does not say which decision to undo.")
	}
	q := formQuestion(form)
	results, err := v.api.UndoDecision(v.ctx, v1.UndoDecisionRequest{
		Subject: q.Subject, Predicate: q.Predicate, LogIndex: logIndex, Reason: "Undone in the console", By: v.decider(),
	})
	if err != nil {
		return nil, err
	}
	done := decidedOf(results)
	if done == nil {
		return nil, undoneTooLate(results)
	}
	done.how = undone
	return done, nil
}

// undoneTooLate names a decision that has come after the one that was to be undone.
func undoneTooLate(answer *v1.DecidedResponse) error {
	for _, r := range answer.Results {
		if r.Decision != nil {
			return stale("%s", decisionNews(r.Decision))
		}
	}
	return stale("the decision no longer stands")
}

package archive

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// wrapper is what any answer that contains a receipt says about the things that the receipt proves.
type wrapper struct {
	Resolution    *wrapper       `json:"resolution"`
	Assertions    []v1.Assertion `json:"assertions"`
	Winner        *wrappedValue  `json:"winner"`
	Claims        []wrappedValue `json:"claims"`
	Confidence    float64        `json:"confidence"`
	Status        *string        `json:"status"`
	ConflictScore *float64       `json:"conflict_score"`

	Verdict *string                `json:"verdict"`
	Dissent float64                `json:"dissent"`
	Settled *v1.Settled            `json:"settled"`
	Text    *string                `json:"text"`
	Value   *assertion.ObjectValue `json:"value"`
	Denied  bool                   `json:"denied"`
	Shown   []v1.AnswerValue       `json:"shown"`
}

type wrappedValue struct{ Object assertion.ObjectValue }

// sameAnswer refuses an answer that says something else than the verified receipt in it:
// whoever reads the answer would be shown what nobody signed.
func sameAnswer(raw []byte, statement *v1.ReceiptStatement, again *lens.Resolution) error {
	var around wrapper
	if err := json.Unmarshal(raw, &around); err != nil {
		return fmt.Errorf("the answer around the receipt cannot be read: %w", err)
	}
	if what := around.difference(statement, again); what != "" {
		return fmt.Errorf("%w: the answer around it says something else: %s", receipt.ErrInvalid, what)
	}
	return nil
}

// difference names what a receipt does not prove, or is empty.
func (w *wrapper) difference(statement *v1.ReceiptStatement, again *lens.Resolution) string {
	for i := range w.Assertions {
		a := &w.Assertions[i]
		if a.Signed().ContentHash() != a.Hash || !slices.Contains(statement.Claims, a.Hash) {
			return "a claim that is not among those of the receipt"
		}
	}
	signed := &statement.Answer
	if r := w.Resolution; r != nil {
		// A receipt signs the confidence in a decided value, and a resolution has that in the lens's winner.
		if math.Abs(r.Confidence-again.Confidence) > 1e-9 || (r.Winner == nil) != (again.Winner == nil) {
			return "another winner or confidence"
		}
		if what := r.difference(statement, again); what != "" {
			return what
		}
	}
	wins := func(v *wrappedValue) bool { return again.Winner != nil && v.Object == again.Winner.Object }
	switch {
	case w.Winner != nil && !wins(w.Winner), len(w.Claims) > 0 && !wins(&w.Claims[0]):
		return "another winner"
	case w.Status != nil && *w.Status != signed.Status, w.ConflictScore != nil && *w.ConflictScore != signed.ConflictScore:
		return "another conflict"
	case w.Verdict == nil:
		return ""
	case *w.Verdict != signed.Verdict || w.Dissent != signed.Dissent:
		return "another verdict"
	case !sameDecision(w.Settled, statement.Settled):
		return "another decision"
	case w.Text != nil && *w.Text != signed.Text,
		w.Value != nil && signed.Object != nil && (*w.Value != *signed.Object || w.Denied != signed.Denied),
		!beginsWith(again.Judgement.Shown, w.Shown):
		return "another value"
	}
	return ""
}

func sameDecision(a, b *v1.Settled) bool {
	if a == nil || b == nil {
		return a == b
	}
	return slices.Equal(a.Values(), b.Values()) && a.Itemized == b.Itemized && a.Reason == b.Reason && a.By == b.By && a.Authority == b.Authority && a.At == b.At &&
		a.ValidUntil == b.ValidUntil
}

func beginsWith(proved []lens.Value, shown []v1.AnswerValue) bool {
	return slices.EqualFunc(proved[:min(len(proved), len(shown))], shown, func(p lens.Value, s v1.AnswerValue) bool {
		return p.Object == s.Value && p.Denied == s.Denied
	})
}

package lens

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// Words returns a value as people read it, with the unit of the predicate's description.
func (r *Rules) Words(v Value) string {
	text, isReference := v.Object.Reference()
	switch number, isNumber := v.Object.Number(); {
	case isNone(v.Object):
		text = "none"
	case IsUnknown(v.Object):
		text = "unknown"
	case isNumber:
		if text = v.Object.String(); math.Abs(number) >= 1e-6 && math.Abs(number) < 1e15 {
			text = strconv.FormatFloat(number, 'f', -1, 64)
		}
		if d := r.Description; d != nil && !d.Removed && d.Unit != "" && d.Unit != "1" { // UCUM writes 1 for a plain number
			text += " " + d.Unit
		}
	case !isReference:
		text = v.Object.String()
	}
	if v.Denied {
		return "not " + text
	}
	return text
}

// Text returns the shown values of a judgement in a few words. Tied values are joined by "or".
func (r *Rules) Text(j *Judgement, most int) string {
	var text strings.Builder
	for i, v := range j.Shown {
		switch {
		case i == most:
			fmt.Fprintf(&text, " and %d more", len(j.Shown)-most)
			return text.String()
		case i > 0 && v.Verdict == Tied && j.Shown[0].Verdict == Tied && len(j.Shown) == 2:
			text.WriteString(" or ")
		case i > 0:
			text.WriteString(", ")
		}
		text.WriteString(r.Words(v))
	}
	return text.String()
}

// quote is a value for a sentence.
func (j *judge) quote(v assertion.ObjectValue) string {
	return quoteText(j.in.Rules.Words(Value{Object: v}))
}

// quoteSome lists the first few of some values.
func (j *judge) quoteSome(values []Value) string {
	const most = 3
	var quoted []string
	for _, v := range values[:min(len(values), most)] {
		if quoted = append(quoted, j.quote(v.Object)); v.Denied {
			quoted[len(quoted)-1] = "not " + j.quote(v.Object)
		}
	}
	if len(values) > most {
		quoted = append(quoted, fmt.Sprintf("%d more", len(values)-most))
	}
	if last := len(quoted) - 1; last > 0 {
		return strings.Join(quoted[:last], ", ") + " and " + quoted[last]
	}
	return quoted[0]
}

// reason explains a judgement of the evidence. first is the value that the lens itself ranked first.
func (j *judge) reason(out *Judgement, balances []balance, first assertion.ObjectValue) string {
	if len(out.Shown) == 0 {
		if j.in.Elsewhen > 0 {
			return "No claim holds at this time. Claims that hold at other times: " + strconv.Itoa(j.in.Elsewhen) + "."
		}
		return "No claim answers the question."
	}
	var sentences []string
	lead := out.Shown[0]
	ruledOut := j.denials[first] == lost && !lead.Denied
	if ruledOut {
		sentences = append(sentences, j.quote(first)+" is ruled out, because its denials outweigh it.")
	}
	worst := slices.IndexFunc(out.Shown, func(v Value) bool { return v.Verdict == out.Verdict })
	switch {
	case out.Verdict == Tied:
		tied := slices.DeleteFunc(slices.Clone(out.Shown), func(v Value) bool { return v.Verdict != Tied })
		sentences = append(sentences, j.quoteSome(tied)+" have about the same support, and the sources disagree about them.")
	case len(out.Shown) > 1:
		sentences = append(sentences, fmt.Sprintf("Each of the %d values is judged by itself.", len(out.Shown)), j.evidence(out.Shown[worst], balances[worst]))
	default:
		if rival := j.strongestRival(lead); rival != nil {
			sentences = append(sentences, j.ground(&j.ranked[0], rival, lead.Object != first))
		}
		sentences = append(sentences, j.evidence(lead, balances[0]))
	}
	if out.Verdict == Leading && balances[worst].contra.voices == 0 {
		sentences = append(sentences, "It has overtaken older sources, and no second source has confirmed it yet.")
	}
	if out.Newer != nil {
		sentences = append(sentences, "The newest evidence says "+j.quoteSome([]Value{*out.Newer})+".")
	}
	return strings.Join(sentences, " ")
}

// strongestRival is the best value that the lens has put behind a shown one, and that excludes it.
func (j *judge) strongestRival(lead Value) *Candidate {
	for i := 1; i < len(j.ranked) && !lead.Denied; i++ {
		if c := &j.ranked[i]; j.denials[c.Object] != lost && j.values.exclude(lead.Object, c.Object) {
			return c
		}
	}
	return nil
}

// ground says why the lens ranks the winner before its strongest rival.
func (j *judge) ground(winner, rival *Candidate, moved bool) string {
	lead := j.quote(winner.Object) + " comes before " + j.quote(rival.Object) + " because "
	_, byClass := j.lens.(authority)
	_, byLayer := j.lens.(layered)
	switch _, byTime := j.lens.(recency); {
	case byTime:
		return lead + "its claim is newer."
	case (byClass || byLayer && !moved) && winner.Tiers[0].Class < rival.Tiers[0].Class:
		return lead + "a source of a stronger class, " + winner.Tiers[0].Class.String() + ", gives it."
	case compareSums(winner.Score, rival.Score) > 0:
		return lead + j.measure() + "."
	case compareSums(winner.Support, rival.Support) > 0:
		return lead + "it has more support; the " + j.lens.Name() + " lens does not separate them."
	}
	return lead + "of the tie rule; the " + j.lens.Name() + " lens does not separate them."
}

// measure says what a higher score means under the lens.
func (j *judge) measure() string {
	switch j.lens.(type) {
	case consensus:
		return "more sources give it"
	case confidence:
		return "its best claim has more confidence, allowing for age"
	case authority:
		return "its best claim in the strongest class has more confidence, allowing for age"
	case layered:
		return "it has more support in the strongest source class"
	case votes:
		return "it has more votes"
	case truth:
		return "the learnt reliability of its sources makes it more probable"
	case trust:
		if j.in.trustedAlike() {
			return "its sources add up to more confidence; all agents are trusted alike"
		}
		return "its sources add up to more confidence, weighed by the trust in their agents"
	}
	return "it has more support, counting the class, confidence and age of each source"
}

// evidence says how many voices are for a value, and how much is against it.
func (j *judge) evidence(v Value, b balance) string {
	noun, verb := "source", "gives"
	if j.in.Rules.Agents {
		noun = "voice"
	}
	switch {
	case v.Denied && v.Voices == 1:
		verb = "denies"
	case v.Denied:
		verb = "deny"
	case v.Voices != 1:
		verb = "give"
	}
	text := plural(v.Voices, noun) + " " + verb + " " + j.quote(v.Object)
	if len(j.in.Tally.Others[v.Object]) > 0 {
		text += " or an equal value"
	}
	if b.contra.voices == 0 {
		return text + ", and nothing contradicts that."
	}
	return fmt.Sprintf("%s, and %s of the weight is against that.", text, percent(v.Dissent))
}

// percent never rounds a part to nothing, to everything, or across the bound between two verdicts.
func percent(part float64) string {
	switch {
	case part < 0.01:
		return "less than 1 %"
	case part > 0.99 && part < 1:
		return "more than 99 %"
	case part < DisputedFrom:
		return strconv.Itoa(min(int(math.Round(part*100)), 100*DisputedFrom-1)) + " %"
	}
	return strconv.Itoa(int(math.Round(part*100))) + " %"
}

package lens

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/series"
	"github.com/stemedb/stemedb/lens/internal/sorted"
)

// Words returns a value as people read it, with the unit of the predicate's description.
func (r *Rules) Words(v Value) string {
	text, isReference := v.Object.Reference()
	switch number, isNumber := v.Object.Number(); {
	case isNone(v.Object):
		text = "none"
	case r.IsUnknown(v.Object):
		text = "unknown"
	case isNumber:
		text = v.Object.String()
		if math.Abs(number) >= 1e-6 && math.Abs(number) < 1e15 {
			text = strconv.FormatFloat(number, 'f', -1, 64)
		}
		if d := r.Description; d != nil && !d.Removed && d.Unit != "" && d.Unit != "1" { // UCUM writes 1 for a plain number
			text += " " + d.Unit
		}
	case !isReference:
		text = v.Object.String()
	}
	if r.Spelling != nil {
		text = cmp.Or(r.Spelling(nameOf(v.Object)), text)
	}
	if v.Denied {
		return "not " + text
	}
	return text
}

// Alternative returns the first of some tied values, together with the rest of its list.
func Alternative(values []Value) []Value {
	return sorted.Leading(values, func(_, v *Value) bool { return v.Continues })
}

// Text returns the shown values of a judgement in a few words. A tie reads "A, B or C", or with a list "(A, B) or C".
func (r *Rules) Text(j *Judgement, most int) string {
	if len(j.Shown) == 1 && most > 0 { // as for most questions
		return r.Words(j.Shown[0])
	}
	ties := r.version() >= RulesV4 || len(j.Shown) == 2 // before, a larger tie reads like a list
	values, more := []series.Value(nil), ""
	for rest := j.Shown[:min(len(j.Shown), most)]; len(rest) > 0; {
		list, words := Alternative(rest), []string(nil)
		for _, v := range list {
			words = append(words, r.Words(v))
		}
		if len(list) > 1 {
			words = []string{"(" + strings.Join(words, ", ") + ")"}
		}
		values, rest = append(values, series.Value{Text: words[0], Tied: ties && list[0].Verdict == Tied, Denied: list[0].Denied}), rest[len(list):]
	}
	if len(j.Shown) > most {
		more = fmt.Sprintf("%d more", len(j.Shown)-most)
	}
	return series.Answer(values, more)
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
		quoted = append(quoted, j.quote(v.Object))
		if v.Denied {
			quoted[len(quoted)-1] = "not " + j.quote(v.Object)
		}
	}
	if len(values) > most {
		quoted = append(quoted, fmt.Sprintf("%d more", len(values)-most))
	}
	return series.Join(quoted, "and")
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
	if j.denials[first] == lost && !out.Shown[0].Denied && !slices.ContainsFunc(out.Shown, func(v Value) bool { return v.Object == first }) {
		sentences = append(sentences, j.ruledOut(first))
	}
	worst := 0
	for i, v := range out.Shown {
		if before := out.Shown[worst].Verdict; Weaker(before, v.Verdict) != before {
			worst = i
		}
	}
	if v := out.Shown[worst]; v.Verdict == Tied {
		tied := slices.DeleteFunc(slices.Clone(out.Shown), func(v Value) bool { return v.Verdict != Tied })
		sentences = append(sentences, j.quoteSome(tied)+" have about the same support, and the sources disagree about them.")
	} else {
		if len(out.Shown) > 1 {
			sentences = append(sentences, fmt.Sprintf("Each of the %d values is judged by itself.", len(out.Shown)))
		}
		if balances[worst].contra.voices > 0 {
			sentences = append(sentences, j.decisive(v, len(out.Shown) == 1))
		}
		sentences = append(sentences, j.evidence(v, balances[worst]))
		if v.Verdict == Leading && balances[worst].contra.voices == 0 {
			sentences = append(sentences, "It has overtaken older sources, and no second source has confirmed it yet.")
		}
	}
	if c := j.outvoted.Candidate; c != nil {
		sentences = append(sentences, fmt.Sprintf("%s is outvoted%s, but %s of the weight speaks for it.", j.quote(c.Object), j.whyOutvoted(c), percent(j.outvoted.dissent)))
	}
	sentences = append(sentences, j.strongerUnknown(out.Shown))
	if out.Newer != nil {
		sentences = append(sentences, "The newest evidence says "+j.quoteSome([]Value{*out.Newer})+".")
	}
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

// decisive says why a shown value prevails over what is against it. It is empty if the lens has not chosen between them.
func (j *judge) decisive(v Value, alone bool) string {
	at := slices.IndexFunc(j.ranked, func(c Candidate) bool { return c.Object == v.Object })
	switch {
	case at < 0:
		return ""
	case v.Denied:
		return j.ruledOut(v.Object)
	}
	for i := at + 1; i < len(j.ranked) && (alone || j.sourceAnswers == nil); i++ {
		if c := &j.ranked[i]; j.denials[c.Object] != lost && !j.inLists[c.Object] && j.values.exclude(v.Object, c.Object) {
			return j.quote(v.Object) + " comes before " + j.quote(c.Object) + " " + j.whyWinnerLeads(j.in, &j.ranked[at], c, "for it") + "."
		}
	}
	if ground := j.whyContestEnded(v.Object, append(j.answersWithout(v.Object), j.denialsOf(v.Object)...), won); ground != "" {
		return j.quote(v.Object) + " prevails" + ground + "."
	}
	return ""
}

func (j *judge) ruledOut(value assertion.ObjectValue) string {
	return j.quote(value) + " is ruled out" + j.whyContestEnded(value, j.denialsOf(value), lost) + "."
}

// whyOutvoted is the reason, with a space in front, why a value was outvoted.
func (j *judge) whyOutvoted(c *Candidate) string {
	if j.values.many && j.denials[c.Object] != lost && len(j.none) > 0 {
		return " " + j.whyWinnerLeads(j.in, &j.none[0], c, `for "none"`)
	}
	return j.whyContestEnded(c.Object, append(j.answersWithout(c.Object), j.denialsOf(c.Object)...), lost)
}

// strongerUnknown names the sources that do not know, if they have more support than a shown value,
// a stronger class, or more confidence in the same class. Being newer is not enough.
func (j *judge) strongerUnknown(shown []Value) string {
	at := slices.IndexFunc(j.ranked, func(c Candidate) bool { return j.in.Rules.IsUnknown(c.Object) })
	if at < 0 {
		return ""
	}
	unknown, backing := &j.ranked[at], map[side]Candidate{}
	for _, c := range j.ranked {
		backing[side{c.Object, false}] = c
	}
	if j.in.Denied != nil {
		for _, c := range candidates(j.in.Denied) {
			backing[side{c.Object, true}] = c
		}
	}
	above := func(a, b float64) bool { return a*(1-tiedWithin) > b }
	for _, v := range shown {
		c, ok := backing[side{v.Object, v.Denied}]
		if !ok {
			continue
		}
		u, s := unknown.Tiers[0], c.Tiers[0]
		more := above(unknown.Support, c.Support) && above(unknown.Stated, c.Stated)
		surer := above(u.Confidence/float64(u.Voices), s.Confidence/float64(s.Voices)) && above(unknown.Stated/float64(unknown.Voices), c.Stated/float64(c.Voices))
		if u.Class < s.Class || more || u.Class == s.Class && surer {
			return `Stronger evidence, from ` + j.classes(unknown.Tiers) + `, says "unknown".`
		}
	}
	return ""
}

// voice is the word for one voice.
func (j *judge) voice() string {
	if j.in.Rules.Agents {
		return "voice"
	}
	return "source"
}

// evidence says how many voices are for a value, and how much is against it.
func (j *judge) evidence(v Value, b balance) string {
	verb := "gives"
	switch {
	case v.Denied && v.Voices == 1:
		verb = "denies"
	case v.Denied:
		verb = "deny"
	case v.Voices != 1:
		verb = "give"
	}
	text := plural(v.Voices, j.voice()) + " " + verb + " " + j.quote(v.Object)
	if len(j.in.Tally.Others[v.Object]) > 0 {
		text += " or an equal value"
	}
	if b.contra.voices == 0 && j.outvoted.Candidate != nil {
		return text + "."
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

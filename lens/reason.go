package lens

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/lens/internal/sorted"
)

// Words returns a value as people read it, with the unit of the predicate's description.
func (r *Rules) Words(v Value) string {
	text, isReference := v.Object.Reference()
	switch number, isNumber := v.Object.Number(); {
	case isNone(v.Object):
		text = "none"
	case r.showsAsUnknown(v.Object):
		text = "unknown"
	case isNumber:
		text = display.Value(v.Object)
		if size := math.Abs(number); r.version() < RulesV6 && (size < 1e-6 || size >= 1e15) { // a receipt has signed its text
			text = v.Object.String()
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
// One of several values is quoted if it could be taken for more than one.
func (r *Rules) Text(j *Judgement, most int) string {
	if len(j.Shown) == 1 && most > 0 { // as for most questions
		return r.Words(j.Shown[0])
	}
	if r.version() < RulesV5 { // a receipt has signed its text
		return r.join(j.Shown, most, r.Words)
	}
	return r.join(j.Shown, most, func(v Value) string { return series.Statement(r.Words(v), v.Denied) })
}

// join writes the first of some shown values as a list or as a tie.
func (r *Rules) join(shown []Value, most int, write func(Value) string) string {
	ties := r.version() >= RulesV4 || len(shown) == 2 // before, a larger tie reads like a list
	values, more := []series.Value(nil), ""
	for rest := shown[:min(len(shown), most)]; len(rest) > 0; {
		list, words := Alternative(rest), []string(nil)
		for _, v := range list {
			words = append(words, write(v))
		}
		if len(list) > 1 {
			words = []string{"(" + strings.Join(words, ", ") + ")"}
		}
		values, rest = append(values, series.Value{Text: words[0], Tied: ties && list[0].Verdict == Tied, Denied: list[0].Denied}), rest[len(list):]
	}
	if len(shown) > most {
		more = fmt.Sprintf("%d more", len(shown)-most)
	}
	return series.Answer(values, more)
}

// quote is a value for a sentence.
func (j *judge) quote(v assertion.ObjectValue) string {
	return series.Quote(j.in.Rules.Words(Value{Object: v}))
}

func (j *judge) quoteStatement(v Value) string {
	if v.Denied {
		return "not " + j.quote(v.Object)
	}
	return j.quote(v.Object)
}

// maxListed bounds the values that a sentence lists.
const maxListed = 3

// quoteAll lists the first few of some values that hold together.
func (j *judge) quoteAll(values []Value) string {
	var quoted []string
	for _, v := range values[:min(len(values), maxListed)] {
		quoted = append(quoted, j.quoteStatement(v))
	}
	if len(values) > maxListed {
		quoted = append(quoted, fmt.Sprintf("%d more", len(values)-maxListed))
	}
	return series.Join(quoted, "and")
}

// quoteSome is quoteAll for values that may be tied, and are then alternatives.
func (j *judge) quoteSome(values []Value) string {
	if slices.ContainsFunc(values, func(v Value) bool { return v.Verdict == Tied }) {
		return j.in.Rules.join(values, maxListed, j.quoteStatement)
	}
	return j.quoteAll(values)
}

// reason explains a judgement of the evidence. first is the value that the lens itself ranked first.
func (j *judge) reason(out *Judgement, balances []balance, first assertion.ObjectValue) wording {
	w := newWording()
	if len(out.Shown) == 0 {
		w.add(j.whyNoAnswer())
		return w
	}
	worst := leastCertain(out.Shown)
	v, b := out.Shown[worst], balances[worst]
	switch {
	case v.Verdict == Tied:
		j.countTie(&w, out.Shown)
	case len(out.Shown) > 1 && (v.Verdict == Confirmed || v.Verdict == SingleSource):
		j.countList(&w, out.Shown)
	default:
		w.sentence(j.singleOut(out, v))
		w.begin()
		j.countValue(&w, out, v, b)
		if b.contra.voices > 0 {
			w.sentence(j.decisive(out, v))
		} else if v.Verdict == Leading {
			w.sentence("Other sources said something else earlier, and no second source has confirmed the change yet.")
		}
	}
	if j.denials[first] == lost && !out.Shown[0].Denied && !slices.ContainsFunc(out.Shown, func(v Value) bool { return v.Object == first }) &&
		(j.outvoted == nil || j.outvoted.Object != first) {
		w.sentence(j.ruledOut(first))
	}
	if c := j.outvoted; c != nil {
		j.countOutvoted(&w, ", which is outvoted"+j.whyOutvoted(c))
	}
	j.addCaveats(&w, out)
	return w
}

func (j *judge) whyNoAnswer() string {
	if n := uint64(j.in.Elsewhen); n > 0 {
		return "No claim holds at this time, but " + plural(n, "claim") + agreeing(n, " holds at another time.", " hold at other times.")
	}
	return "No claim answers the question."
}

// leastCertain returns the position of the first shown value with the weakest verdict.
func leastCertain(shown []Value) (worst int) {
	for i, v := range shown {
		if before := shown[worst].Verdict; Weaker(before, v.Verdict) != before {
			worst = i
		}
	}
	return worst
}

// singleOut says which of several shown values the reason is about. It is empty if there is only one.
func (j *judge) singleOut(out *Judgement, v Value) string {
	if len(out.Shown) == 1 {
		return ""
	}
	return fmt.Sprintf("Of the %d values, %s is the least certain.", len(out.Shown), j.quoteStatement(v))
}

// addCaveats ends a reason with the evidence that has not decided, but that a reader should know of.
func (j *judge) addCaveats(w *wording, out *Judgement) {
	w.sentence(j.strongerUnknown(out.Shown))
	switch newer := out.Newer; {
	case newer == nil:
	case newer.Denied:
		w.sentence("The newest evidence denies " + j.quote(newer.Object) + ".")
	default:
		w.sentence("The newest evidence says " + j.quote(newer.Object) + ".")
	}
}

// decisive says why a shown value prevails over what is against it. It is empty if the lens has not chosen
// between them, and if the number of sources has decided, since the reason has already counted those.
func (j *judge) decisive(out *Judgement, v Value) string {
	if slices.Contains(j.witnessed, side{v.Object, v.Denied}) {
		return "The assistant's later report of what it has done or seen comes first."
	}
	at := slices.IndexFunc(j.ranked, func(c Candidate) bool { return c.Object == v.Object })
	if at < 0 {
		return ""
	}
	winner := &j.ranked[at]
	if v.Denied {
		return j.outcome(v.Object, " is ruled out", j.whyContestEnded(v.Object, j.denialsOf(v.Object), lost), j.outnumbers(v.Voices, winner.Voices, againstIt))
	}
	for i := at + 1; i < len(j.ranked) && (len(out.Shown) == 1 || j.sourceAnswers == nil); i++ {
		if c := &j.ranked[i]; j.denials[c.Object] != lost && !j.inLists[c.Object] && j.values.exclude(v.Object, c.Object) {
			wins := " wins"
			if len(out.Rivals) > 1 || j.sourceAnswers != nil {
				wins = " wins over " + j.quote(c.Object)
			}
			return j.outcome(v.Object, wins, " "+j.whyWinnerLeads(j.in, winner, c, forIt), j.outnumbers(winner.Voices, c.Voices, forIt))
		}
	}
	against := append(j.answersWithout(v.Object), j.denialsOf(v.Object)...)
	if len(against) == 0 && j.contradictionsInside(v.Object).voices > 0 {
		return "The values within that range contradict each other."
	}
	return j.outcome(v.Object, " stands", j.whyContestEnded(v.Object, against, won), j.outnumbers(v.Voices, j.balanceOf(winner, false).contra.voices, forIt))
}

// outcome says how a value fares, and why. It is empty if there is no ground, or only the obvious one.
func (j *judge) outcome(value assertion.ObjectValue, fares, ground, obvious string) string {
	if ground == "" || ground[1:] == obvious {
		return ""
	}
	return j.quote(value) + fares + ground + "."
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
			return "Stronger evidence, from " + j.classes(unknown.Tiers) + ", says that the answer is unknown."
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

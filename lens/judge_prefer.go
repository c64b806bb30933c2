package lens

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/series"
)

// Preference says that a source which the description prefers has given the shown values.
type Preference struct {
	// Source is its name or hash, as the description has it.
	Source string
	// Outvoted says that the evidence alone gives another answer.
	Outvoted bool
	// Divided says that the source itself gives rival values.
	Divided bool
}

// preferredAnswer is what the first preferred source that answers has to say.
type preferredAnswer struct {
	Preference
	statements []statement
	// spellings has the values that are shown, as the source writes them.
	spellings map[assertion.ObjectValue]assertion.ObjectValue
	// instead is the answer of the evidence.
	instead []Value
}

// veto is a denial by a preferred source that keeps a later one from giving a value.
type veto struct {
	denial, value statement
	// by and against are the two sources, as the description has them.
	by, against string
}

// speakerOf returns the only agent who speaks for a source, and false if any agent does.
func (in *Input) speakerOf(source assertion.Hash) (assertion.AgentID, bool) {
	if speaker, named := in.Rules.Speakers[source]; named && in.Version >= RulesV5 {
		return speaker, true
	}
	if edition := in.Rules.Editions[source]; edition != nil {
		return edition.Entry.AgentID, true
	}
	return assertion.AgentID{}, false
}

// speaksFor reports whether a statement is its source's own.
func (in *Input) speaksFor(s *statement) bool {
	speaker, only := in.speakerOf(in.sourceOf(s.claim))
	return !only || s.agent == s.claim.Keys.Voice(speaker)
}

// isPreferredEdition reports whether the only agent who speaks for a preferred source has made a statement.
func (in *Input) isPreferredEdition(s *statement) bool {
	_, only := in.speakerOf(s.claim.SourceHash)
	return only && in.speaksFor(s) && slices.Contains(in.Rules.Description.Preferred(), s.claim.SourceHash)
}

// firstPreferred finds the first preferred source that answers among some statements, or returns nil.
// No source answers with a value that an earlier one denies.
func (in *Input) firstPreferred(statements []statement) (_ *preferredAnswer, vetoes []veto) {
	sources := in.Rules.Description.Preferred()
	if len(sources) == 0 {
		return nil, nil
	}
	said, reader := make([][]statement, len(sources)), in.Rules.reader(in.Version)
	for s := range singleStatements(statements) {
		if i := slices.Index(sources, in.sourceOf(s.claim)); i >= 0 && in.speaksFor(&s) && !in.Rules.IsUnknown(s.claim.Object) && reader.Fits(s.claim.Object) {
			said[i] = append(said[i], s)
		}
	}
	var denials []veto
	for i, name := range in.Rules.Description.Prefer {
		own, found := in.withoutDenied(said[i], name, denials)
		vetoes = append(vetoes, found...)
		if slices.ContainsFunc(own, func(s statement) bool { return !s.denies }) {
			return &preferredAnswer{Preference: Preference{Source: name}, statements: own}, vetoes
		}
		for _, s := range own {
			if in.Version >= RulesV5 && len(denials) < maxBindingDenials {
				denials = append(denials, veto{denial: s, by: name})
			}
		}
	}
	return nil, vetoes
}

// maxBindingDenials bounds the denials of preferred sources, newest first for each, that bind later sources.
const maxBindingDenials = 1000

// withoutDenied returns the statements of a preferred source without the values that earlier ones deny.
func (in *Input) withoutDenied(said []statement, source string, denials []veto) (kept []statement, vetoes []veto) {
	if len(denials) == 0 {
		return said, nil
	}
	same, values := in.equality(), in.relations()
	for _, s := range said {
		at := slices.IndexFunc(denials, func(v veto) bool {
			near := v.denial.value == s.value && same(v.denial.claim.Object, s.claim.Object) // a group is wider than the tolerance
			return !s.denies && (near || values.contains(v.denial.claim.Object, s.claim.Object))
		})
		if at < 0 {
			kept = append(kept, s)
		} else {
			vetoes = append(vetoes, veto{denials[at].denial, s, denials[at].by, source})
		}
	}
	return kept, vetoes
}

// keepPreferred takes back the overtaken statements of the preferred source, and the denials that bind it,
// since no other source outdates those.
func (in *Input) keepPreferred(current []statement) []statement {
	if len(in.overtaken) == 0 || in.Rules.Description.Preferred() == nil {
		return current
	}
	p, vetoes := in.firstPreferred(slices.Concat(current, in.overtaken))
	in.overtaken = slices.DeleteFunc(in.overtaken, func(s statement) bool {
		own := p != nil && in.sourceOf(s.claim) == in.sourceOf(p.statements[0].claim) && in.speaksFor(&s)
		own = own || slices.ContainsFunc(vetoes, func(v veto) bool { return v.denial.claim == s.claim && v.denial.agent == s.agent })
		if own {
			current = append(current, s)
		}
		return own
	})
	slices.SortStableFunc(current, newestStatementFirst)
	return current
}

// Prefer gives an input of FromSums the current claims of the sources that its description prefers,
// and their editions, since sums do not say who gives a value.
func (in *Input) Prefer(claims []*assertion.Claim, editions map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]) {
	own, roots := *in, countsFor(in.Tally)
	own.Stated, own.Rules.Editions = claims, editions
	for _, s := range own.unreplaced(own.statementsInPeriod()) {
		s.value = rootOf(roots, s.value)
		if own.speaksFor(&s) {
			in.preferable = append(in.preferable, s)
		}
	}
}

// findPreferred is firstPreferred for the statements that count. If vetoes have left no source
// that answers, it rules out their values, so that the evidence does not bring one back.
func (j *judge) findPreferred() (*preferredAnswer, []veto) {
	statements := j.in.statements
	if j.in.Source == FromAggregates {
		statements = j.in.preferable
	}
	p, vetoes := j.in.firstPreferred(statements)
	for i := 0; p == nil && i < len(vetoes); i++ {
		j.denials[vetoes[i].value.value] = lost
	}
	return p, vetoes
}

func (j *judge) vetoReason(v veto) string {
	denied, given := j.quote(v.denial.claim.Object), j.quote(v.value.claim.Object)
	if given == denied {
		given = "it"
	}
	return "The preferred source " + series.Quote(v.by) + " denies " + denied + ", so a standing rule does not take " + given + " from " + series.Quote(v.against) + "."
}

// whyNotShown is the clause that says why the answer of a preferred source lacks a value.
func (p *preferredAnswer) whyNotShown(value assertion.ObjectValue, vetoes []veto) string {
	switch {
	case slices.ContainsFunc(vetoes, func(v veto) bool { return v.value.value == value }):
		return ", which an earlier preferred source rules out"
	case slices.ContainsFunc(p.statements, func(s statement) bool { return s.denies && s.value == value }):
		return ", which the preferred source denies"
	}
	return ", which the preferred source leaves out"
}

// prefer returns the values of the preferred source in the place of those that the evidence has
// chosen, and ranks them first. If no preferred source answers, it returns the chosen ones and nil.
func (j *judge) prefer(chosen []shownValue, p *preferredAnswer) ([]shownValue, *preferredAnswer) {
	if p == nil || !j.chooseFrom(p) {
		return chosen, nil
	}
	for _, s := range chosen {
		v := s.value(s.denied)
		if s.tied {
			v.Verdict, v.Continues = Tied, s.continues
		}
		p.instead = append(p.instead, v)
	}
	if r := j.in.unpreferred; r != nil { // numbers are grouped around the preferred ones here
		p.instead = r.Judgement.Shown
	}
	agreeing := 0
	for _, v := range p.instead {
		if j.in.unpreferred != nil {
			v.Object = j.in.countsAs(v.Object)
		}
		if !v.Denied && p.shows(v.Object) {
			agreeing++
		} else if inMostLists := j.sourceAnswers != nil && 2*v.Voices > uint64(len(j.sourceAnswers)); !v.Denied && v.Verdict != Tied && (inMostLists || j.values.many) {
			p.Outvoted = true
		}
	}
	p.Outvoted = p.Outvoted || agreeing < len(p.spellings)
	precedence := map[bool]int{true: 0, false: 1}
	slices.SortStableFunc(j.ranked, func(a, b Candidate) int {
		return cmp.Compare(precedence[p.shows(a.Object)], precedence[p.shows(b.Object)])
	})
	j.findNone()
	answer := make([]shownValue, 0, len(p.spellings))
	for i := 0; i < len(j.ranked) && p.shows(j.ranked[i].Object); i++ {
		answer = append(answer, shownValue{Candidate: &j.ranked[i]})
	}
	return answer, p
}

func (p *preferredAnswer) shows(value assertion.ObjectValue) bool {
	return !p.spellings[value].IsZero()
}

// chooseFrom finds the values to show. They are the one of the source that the lens ranks first,
// and those that the source gives together with it.
func (j *judge) chooseFrom(p *preferredAnswer) bool {
	type list struct {
		row
		name string
	}
	given, lists := map[assertion.ObjectValue]bool{}, map[list]bool{}
	for _, s := range p.statements {
		given[s.value] = given[s.value] || !s.denies
	}
	first := slices.IndexFunc(j.ranked, func(c Candidate) bool { return given[c.Object] })
	if first < 0 {
		return false
	}
	lead := j.ranked[first].Object
	for _, s := range p.statements {
		if s.value == lead && s.list != "" && !s.denies {
			lists[list{s.inRow(), s.list}] = true
		}
	}
	p.spellings = map[assertion.ObjectValue]assertion.ObjectValue{}
	for _, s := range p.statements {
		together := s.value == lead || lists[list{s.inRow(), s.list}] || j.values.many && !j.values.exclude(lead, s.value)
		if together && !s.denies && (!p.shows(s.value) || s.claim.Object.Compare(p.spellings[s.value]) < 0) {
			p.spellings[s.value] = s.claim.Object
		}
	}
	p.Divided = slices.ContainsFunc(p.statements, func(s statement) bool {
		return p.shows(s.value) && s.denies || !p.shows(s.value) && !s.denies && j.values.exclude(lead, s.value)
	})
	return true
}

// markPreferred spells the shown values as the preferred source does, apart from those that are decided.
func (j *judge) markPreferred(out *Judgement, p *preferredAnswer) {
	if p == nil || out.Preferred != nil {
		return
	}
	for i := range out.Shown {
		if v := &out.Shown[i]; p.shows(v.Object) && !v.Denied && v.Verdict != Settled && v.Verdict != Challenged {
			v.Object, out.Preferred = p.spellings[v.Object], &p.Preference
		}
	}
}

// preferredReason explains the answer of a preferred source, before it is spelt as that source does.
func (j *judge) preferredReason(out *Judgement, balances []balance, p *preferredAnswer, vetoes []veto) wording {
	w := newWording()
	spelt := *out
	spelt.Shown = slices.Clone(out.Shown)
	j.markPreferred(&spelt, p)
	w.add("A standing rule prefers the source ", series.Quote(p.Source), ", which says ", j.quoteAll(spelt.Shown), ".")
	if p.Divided {
		w.sentence("That source also contradicts itself.")
	}
	worst := leastCertain(out.Shown)
	v, b := out.Shown[worst], balances[worst]
	if b.contra.voices > 0 {
		w.sentence(j.singleOut(out, spelt.Shown[worst]))
	}
	var agreement string
	if others := max(v.Voices, 1) - 1; others > 0 {
		agreement = plural(others, "other "+j.voice()) + agreeing(others, " agrees", " agree")
	}
	switch {
	case b.contra.voices > 0:
		w.begin()
		if agreement != "" {
			w.add(agreement, "; ")
		}
		j.countAgainst(&w, out, v, b)
		w.add(".")
	case j.outvoted != nil:
	case agreement != "" && len(out.Shown) == 1:
		w.sentence(agreement + ", and nothing contradicts that.")
	default:
		w.sentence("Nothing contradicts that.")
	}
	if j.outvoted != nil {
		j.countOutvoted(&w, p.whyNotShown(j.outvoted.Object, vetoes))
	}
	if p.Outvoted {
		w.sentence("Without the rule, the answer would be " + j.quoteSome(p.instead) + ".")
	}
	j.addCaveats(&w, out)
	return w
}

package query

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/lens"
)

// defaultLens is the lens of a request that names none. The standing rules of each predicate then apply.
type defaultLens struct{ lens.Lens }

// ParseLens is lens.Parse for a request, in which assertion.DefaultLens stands for ParsedDefaultLens.
func ParseLens(spec string) (lens.Lens, error) {
	if spec == assertion.DefaultLens {
		return ParsedDefaultLens, nil
	}
	return lens.Parse(spec)
}

// InputFor reads what the lens l needs, plus the data named in more. Resolve the result with QuestionInput.Lens,
// which may be the predicate's own lens if l is only the default.
func (r Reader) InputFor(a Ask, l lens.Lens, more lens.Needs) (QuestionInput, error) {
	a.lens = l
	return r.Input(a, more)
}

// lensAndRules returns the lens for a question, and its description with only those standing rules that
// apply. A lens in the request outranks them all, and a filter by source, class or agent outranks the preferred sources.
func (a Ask) lensAndRules(d *assertion.Schema) (lens.Lens, *assertion.Schema) {
	fallback, open := a.lens.(defaultLens)
	l := a.lens
	if open {
		l = fallback.Lens
	}
	if d == nil || d.Prefer == nil && d.Lens == "" {
		return l, d
	}
	applied := *d
	if !open && l != nil || !a.decisionsApply() {
		applied.Prefer = nil
	}
	// A restore may have brought a lens that this version does not know.
	if own, _ := lens.Described(d); open && own != nil {
		return own, &applied
	}
	applied.Lens = ""
	return l, &applied
}

// addPreferred gives an input from sums the claims of the preferred sources.
func (r Reader) addPreferred(q *QuestionInput, asked assertion.Question, how assertion.Counting) error {
	sources := q.Rules.Description.Preferred()
	if sources == nil {
		return nil
	}
	claims, err := r.View.CountedFor(asked.Subject, asked.Predicate, how, sources)
	if err != nil {
		return err
	}
	err = r.addSpeakers(&q.Rules, claims)
	q.Prefer(claims, nil)
	return err
}

// addSpeakers tells rules who speaks for the preferred sources that some claims cite. The editions of a
// source say that, also on a question that their files do not have.
func (r Reader) addSpeakers(rules *lens.Rules, claims []*assertion.Claim) error {
	rules.Speakers = nil
	for _, source := range rules.Description.Preferred() {
		editions, err := r.View.Speakers(source, r.At)
		if err != nil {
			return err
		}
		edition := speakingFor(editions, claims)
		if edition == nil {
			continue
		}
		if rules.Speakers == nil {
			rules.Speakers = map[assertion.Hash]assertion.AgentID{}
		}
		rules.Speakers[source] = r.View.Keys().Voice(edition.Entry.AgentID)
	}
	return nil
}

// speakingFor chooses among the editions of a source that cover the subject of a claim on it. One without a
// team comes first, since any team can use the name of its source. Otherwise the newest does.
func speakingFor(editions assertion.Editions, claims []*assertion.Claim) (chosen *recordedStep) {
	for _, edition := range editions {
		step := edition.Entry
		if chosen != nil && step.Team != "" {
			continue
		}
		if slices.ContainsFunc(claims, func(c *assertion.Claim) bool {
			return c.RestsOn(step.Source) && strings.HasPrefix(c.Subject, step.Team)
		}) {
			chosen = edition
		}
	}
	return chosen
}

// RuleOf returns the standing rule that has chosen the shown values of a judgement, or nil.
func (r Reader) RuleOf(q *QuestionInput, j *lens.Judgement) (rule *v1.StandingRule, err error) {
	if p := j.Preferred; p != nil {
		rule = &v1.StandingRule{Prefer: p.Source, Outvoted: p.Outvoted, Divided: p.Divided}
		if hash := assertion.SourceNamed(p.Source); hash != SourceHash(p.Source) {
			rule.Prefer, err = r.sourceName(hash)
		}
		return rule, err
	}
	if d := q.Rules.Description; d != nil && d.Lens != "" && len(j.Shown) > 0 && j.Verdict != lens.Settled && j.Verdict != lens.Challenged {
		rule = &v1.StandingRule{Lens: d.Lens}
	}
	return rule, nil
}

// addRule says in an answer which standing rule has chosen it.
func (r Reader) addRule(out *v1.Answer, q *QuestionInput, j *lens.Judgement) (err error) {
	out.Rule, err = r.RuleOf(q, j)
	if err != nil || out.Reason == "" {
		return err
	}
	if out.Rule != nil && out.Rule.Lens != "" {
		out.Reason += " A standing rule chooses the " + out.Rule.Lens + " lens."
	}
	out.Reason, err = r.withPreferredNames(out.Reason, q.Rules.Description)
	return err
}

// withPreferredNames replaces the hashes of preferred sources in a reason by their names. The lens knows a
// source only as the rule names it.
func (r Reader) withPreferredNames(reason string, d *assertion.Schema) (string, error) {
	for i, source := range d.Preferred() {
		quoted := series.Quote(d.Prefer[i])
		if source == SourceHash(d.Prefer[i]) || !strings.Contains(reason, quoted) {
			continue
		}
		name, err := r.sourceName(source)
		if err != nil {
			return "", err
		}
		reason = strings.ReplaceAll(reason, quoted, series.Quote(name))
	}
	return reason, nil
}

// PreferWarnings has a warning for each source that a description prefers, but that is not in use.
func (r Reader) PreferWarnings(d *assertion.Schema) (warnings []v1.NameWarning, _ error) {
	for i, source := range d.Preferred() {
		if cited, err := r.CitedInScope(OnSource(source)); err != nil {
			return nil, err
		} else if cited {
			continue
		}
		like, err := r.SourcesLike(d.Prefer[i])
		if err != nil {
			return nil, err
		}
		w := v1.NameWarning{Field: "prefer", Name: d.Prefer[i], Existing: []string{},
			Message: fmt.Sprintf("no claim rests on the preferred source %.80q, so the rule has no effect for it yet", d.Prefer[i])}
		for _, name := range like {
			if name != w.Name && len(w.Existing) < maxWarnedSpellings {
				w.Existing = append(w.Existing, name)
			}
		}
		if len(w.Existing) > 0 {
			w.Message += "; did you mean " + QuoteAll(w.Existing) + "?"
		}
		warnings = append(warnings, w)
	}
	return warnings, nil
}

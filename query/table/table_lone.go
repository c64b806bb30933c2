package table

import (
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// loneSubjects returns the names of an entity, or nil if even a lone claim on it needs the lens.
func (t *Table) loneSubjects(r query.Reader, name string) ([]string, error) {
	if !t.plain || t.req.Sources || t.req.Answers || t.req.Filter.Transitions || t.req.Filter.Void {
		return nil, nil
	}
	subjects, _, err := r.SubjectNames(t.req.About(name, ""))
	if err != nil {
		return nil, err
	}
	if decided, err := r.MayBeDecided(subjects); decided || err != nil {
		return nil, err
	}
	return subjects, nil
}

// resolveCell resolves a question, given its loneSubjects. For a lone claim, it fills in only what a cell needs.
func (t *Table) resolveCell(r query.Reader, a query.Ask, subjects []string) (q query.QuestionInput, _ *lens.Resolution, _ error) {
	lone, err := r.LoneClaim(subjects, t.columns[a.Filter.Predicate].loneNames)
	if err != nil {
		return q, nil, err
	}
	if lone.Subject == "" {
		return r.ResolveOneOfMany(a, t.req.Lens)
	}
	claims, _, truncated, err := r.View.Claims(a.About(lone.Subject, lone.Predicate).Filter, 1, query.SampledForSources)
	if err != nil {
		return q, nil, err
	}
	if truncated || len(claims) == 0 || claims[0].Ownerless() { // it lies among many hidden claims, or counts for nobody
		return r.ResolveOneOfMany(a, t.req.Lens)
	}
	q.Predicate = lone.Predicate
	if q.Rules, _, err = r.RulesOf(a, []string{lone.Subject}); err != nil {
		return q, nil, err
	}
	shown := []lens.Value{{Object: claims[0].Object, Verdict: lens.SingleSource}}
	return q, &lens.Resolution{Judgement: &lens.Judgement{Shown: shown, Verdict: lens.SingleSource}}, r.Meter.Step(r.Ctx)
}

package find

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// The bounds of one walk along a path.
const (
	maxHopQuestions = 2000
	maxHopBytes     = 32 << 20 // of the answers that it holds
	maxHopLookUps   = 200      // of the subjects that have a value
)

// step is one step of a path, taken from an entity.
type step struct {
	from, predicate string
	backwards       bool
}

// walker finds the chains of one request.
type walker struct {
	query.Reader
	request FollowRequest
	chains  []v1.Chain
	// hops remembers where a step leads from an entity, since chains meet.
	hops map[step][]v1.Hop
	// questions, bytes and lookUps count towards the bounds.
	questions, bytes, lookUps int
	// cuts say what was left out.
	cuts []string
	// respelled are the subjects that a value named in another spelling.
	respelled []string
}

func newWalker(r query.Reader, req FollowRequest) *walker {
	return &walker{Reader: r, request: req, hops: map[step][]v1.Hop{}}
}

func (w *walker) cut(note string) { w.cuts = query.Union(w.cuts, []string{note}) }

// scoped is the subject that a text names within the request's scope.
func (w *walker) scoped(name string) string { return inScope(w.request.Scope, name) }

func (w *walker) subjectOf(value assertion.ObjectValue) string {
	return subjectOf(w.Reader, w.request.Scope, value)
}

// textScope is the scope in which a text names a subject: that of the reader, if it ends in a slash.
func textScope(r query.Reader) string {
	if strings.HasSuffix(r.Scope, "/") {
		return r.Scope
	}
	return ""
}

func inScope(scope, name string) string { return scope + strings.TrimPrefix(name, scope) }

// nameIn is the name that a value stands for in a scope.
func nameIn(scope string, value assertion.ObjectValue) string {
	if name, isReference := value.Reference(); isReference {
		return name
	}

	plain := lens.Rules{Description: &assertion.Schema{Type: assertion.TypeCode}} // a number is a name without its unit
	return inScope(scope, strings.TrimSpace(plain.Words(lens.Value{Object: value})))
}

// subjectOf is the subject that a value names in a scope, "" if it names none that the reader may visit.
func subjectOf(r query.Reader, scope string, value assertion.ObjectValue) string {
	name := nameIn(scope, value)
	if isPlaceholder(value) || !r.Sees(name) || len(name) > assertion.MaxURIBytes || strings.ContainsRune(name, 0) {
		return ""
	}
	return name
}

// isPlaceholder reports whether a value says that there is none, or that it is unknown.
func isPlaceholder(value assertion.ObjectValue) bool {
	return lens.IsUnknown(value) || measure.Says(value, "none")
}

// leadsNowhere reports whether a hop is a denial, or has a value that stands for none or an unknown one.
// Its text is "unknown" for whatever means that under its predicate.
func leadsNowhere(hop *v1.Hop) bool {
	return hop.Denied || isPlaceholder(*hop.To) || hop.Text == "unknown"
}

// hopsFrom returns where one step of the path leads from an entity, with the rivals last. fromValue
// says that a value has named the entity, and the request has not.
func (w *walker) hopsFrom(s step, fromValue bool) (hops []v1.Hop, err error) {
	hops, known := w.hops[s]
	switch {
	case known:
	case s.backwards:
		hops, err = w.backwards(s.from, s.predicate)
	default:
		hops, err = w.forwards(s.from, s.predicate)
	}
	w.hops[s] = hops
	if err == nil && len(hops) == 0 && fromValue && !s.backwards {
		return w.forwardsRespelled(s.from, s.predicate)
	}
	return hops, err
}

// forwards returns a hop for each shown value of a question, and for each rival if it is open.
func (w *walker) forwards(subject, predicate string) (hops []v1.Hop, _ error) {
	w.questions++
	if w.questions > maxHopQuestions || w.bytes > maxHopBytes {
		return nil, limitError(fmt.Sprintf("one request reads at most %d answers, or %d MiB of them; shorten the path, or start further along it",
			maxHopQuestions, maxHopBytes>>20))
	}
	a := w.request.About(subject, predicate)
	a.WithSources = true
	q, resolution, err := w.ResolveOneOfMany(a, w.request.Lens)
	if q.Unanswered {
		w.cut(fmt.Sprintf("%.80q of %.80q is unanswered, %s", predicate, subject, query.WhyNot(q.Expired)))
	}
	if err != nil || resolution.Judgement.Verdict == lens.Unclaimed {
		return nil, err
	}
	answer, err := w.AnswerFrom(a, &q, resolution)
	if err != nil {
		return nil, err
	}
	w.bytes += paging.JSONSize(answer)
	if answer.Truncated {
		w.cut(fmt.Sprintf("some answers rest on only the newest %d claims, and are marked as truncated", v1.MaxScannedClaims))
	}
	add := func(v lens.Value, verdict lens.AnswerVerdict, rival bool) {
		text := q.Rules.Words(v)
		hops = append(hops, v1.Hop{From: subject, Predicate: predicate, To: &v.Object, Text: text, Denied: v.Denied,
			Verdict: string(verdict), Rival: rival, Answer: answer})
		w.bytes += len(text)
	}
	j := resolution.Judgement
	// If the verdict is due to an outvoted value, no shown value has it, and their own would hide it.
	outvoted := !slices.ContainsFunc(j.Shown, func(v lens.Value) bool { return v.Verdict == j.Verdict })
	for _, v := range j.Shown {
		if outvoted {
			v.Verdict = lens.Weaker(v.Verdict, j.Verdict)
		}
		add(v, v.Verdict, false)
	}
	for _, v := range j.Rivals {
		if j.Verdict.Open() && !v.Denied {
			add(v, j.Verdict, true)
		}
	}
	return hops, nil
}

// forwardsRespelled is forwards under another spelling of a name.
func (w *walker) forwardsRespelled(name, predicate string) ([]v1.Hop, error) {
	others, err := respellings(w.Reader, name)
	if err != nil {
		return nil, err
	}

	for _, other := range others {
		if hops, err := w.hopsFrom(step{other, predicate, false}, false); err != nil || len(hops) > 0 {
			w.respelled = query.Union(w.respelled, []string{other})
			return hops, err
		}
	}
	return nil, nil
}

// respellings returns the other subjects that a value may mean by a name. Values that differ in case are
// one, so the spelling that an answer shows need not be that of the subject. A short name that is
// a subject itself is never taken for another, as CO is not Co, and neither is any identifier.
func respellings(r query.Reader, name string) (others []string, _ error) {
	spellings, err := r.WithSpellings(&query.SubjectField, []string{name})
	if err != nil {
		return nil, err
	}

	for _, other := range spellings[1:] {
		uses := 0
		if spelling.SameSubject(other, r.Scope) != spelling.SameSubject(name, r.Scope) {
			if spelling.HasIdentifier(strings.TrimPrefix(name, r.Scope)) {
				continue
			}
			if uses, err = r.Uses(&query.SubjectField, name, 1); err != nil {
				return nil, err
			}
		}
		if uses == 0 && r.Sees(other) {
			others = append(others, other)
		}
	}
	return others, nil
}

// backwards returns a hop for each subject from which a hop forwards would lead to an entity.
func (w *walker) backwards(entity, predicate string) ([]v1.Hop, error) {
	w.lookUps++
	if w.lookUps > maxHopLookUps {
		return nil, limitError(fmt.Sprintf("one request goes backwards from at most %d entities; shorten the path, or start further along it", maxHopLookUps))
	}
	isEntity, err := w.naming(entity, predicate)
	if err != nil {
		return nil, err
	}
	questions, complete, err := questionsMeeting(w.Reader, w.request.Ask, isEntity)
	if err != nil {
		return nil, err
	}
	if !complete {
		w.cut(fmt.Sprintf("a hop backwards along %.80q considered only some of the subjects, at most %d; find lists them all", predicate, v1.MaxFindCandidates))
	}

	expired, err := firstExpired(w.Reader, w.request.Ask, isEntity)
	if err != nil {
		return nil, err
	}
	if expired != "" {
		w.cut(fmt.Sprintf("a hop backwards along %.80q may lack subjects such as %.80q, %s", predicate, expired, query.WhyExpired))
	}

	var held, rivals []v1.Hop
	for _, question := range questions {
		hops, err := w.hopsFrom(step{question.Subject, predicate, false}, false)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(hops, func(hop v1.Hop) bool { return !hop.Denied && isEntity.accepts(*hop.To) })
		if i < 0 {
			continue
		}
		hop := hops[i]
		hop.From, hop.Backwards, hop.To, hop.Text = entity, true, new(assertion.Reference(question.Subject)), question.Subject
		if hop.Rival {
			rivals = append(rivals, hop)
		} else {
			held = append(held, hop)
		}
	}
	return append(held, rivals...), nil
}

// naming is the condition that a value names an entity: by any of its aliases, without the scope,
// or with other separators between its words.
func (w *walker) naming(entity, predicate string) (*Condition, error) {
	c, err := newCondition(w.Reader, clause{Predicate: predicate, operator: ":", operand: strings.TrimPrefix(entity, w.request.Scope)})
	if err != nil {
		return nil, err
	}
	names, _, err := w.View.Aliases(entity)
	for _, name := range names {
		words := strings.FieldsFunc(strings.TrimPrefix(name, w.request.Scope), func(r rune) bool { return r == ' ' || r == '_' || r == '-' })
		for _, separator := range []string{" ", "_", "-"} {
			if other := strings.Join(words, separator); spelling.SameSubject(w.scoped(other), w.Scope) == spelling.SameSubject(name, w.Scope) {
				c.alsoEquals(other)
			}
		}
		c.alsoEquals(name)
	}
	return c, err
}

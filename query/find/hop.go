package find

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// hopMark stands between the two predicates of a hop.
const hopMark = "."

// maxTestedBytes bounds the memory in which one hop keeps the answers of its targets, and testedBytes is what each takes
// beside its texts.
const (
	maxTestedBytes = 32 << 20
	testedBytes    = 400
)

// Hop is a column that passes through a reference. For finding/7, advisory.severity asks two questions: advisory of
// finding/7, and then severity of each subject that the answer refers to. Those subjects are the targets.
//
// A Hop belongs to one request, and is safe for concurrent use.
type Hop struct {
	// Name is Reference and Predicate, with a dot between them.
	Name, Reference, Predicate string
	// ManyTargets says that the schema of Reference has many values.
	ManyTargets bool

	// tested has a *Tested for each name that was referred to, since many rows refer to few targets.
	tested     sync.Map
	testedSize atomic.Int64
}

// splitsAtDots yields the ways to cut a name in two, the longest first part first.
func splitsAtDots(name string) iter.Seq2[string, string] {
	return func(yield func(head, rest string) bool) {
		end := len(name) - 1
		for range maxSplits {
			end = strings.LastIndex(name[:max(end, 0)], hopMark)
			if end <= 0 || !yield(name[:end], name[end+1:]) {
				return
			}
		}
	}
}

// splitHop returns the hop that a name spells, with the longest reference that has the type entity, or nil.
func splitHop(name string, schemaOf func(predicate string) (*assertion.Schema, error)) (*Hop, error) {
	for reference, predicate := range splitsAtDots(name) {
		schema, err := schemaOf(reference)
		if err != nil {
			return nil, err
		}
		if schema != nil && schema.Type == assertion.TypeEntity {
			return &Hop{Name: name, Reference: reference, Predicate: predicate, ManyTargets: schema.Values == assertion.ValuesMany}, nil
		}
	}
	return nil, nil
}

func schemasIn(r query.Reader) func(string) (*assertion.Schema, error) {
	return func(predicate string) (*assertion.Schema, error) {
		_, schema, err := r.PredicateNames(predicate)
		return schema, err
	}
}

// readHop is splitHop, unless the name is that of a predicate with claims under the prefix of an Ask.
func readHop(r query.Reader, a query.Ask, name string) (*Hop, error) {
	hop, err := splitHop(name, schemasIn(r))
	if hop == nil || err != nil {
		return nil, err
	}

	isPredicate, err := hasClaimsUnder(r, a, name)
	if isPredicate || err != nil {
		return nil, err
	}
	return hop, nil
}

// withHops extends a test of predicates to the hops that end in one.
func withHops(inUse usage, schemaOf func(string) (*assertion.Schema, error)) usage {
	return func(name string) (bool, error) {
		used, err := inUse(name)
		if used || err != nil {
			return used, err
		}

		hop, err := splitHop(name, schemaOf)
		if hop == nil || err != nil {
			return false, err
		}
		return inUse(hop.Predicate)
	}
}

// Resolved is a question with what a lens has made of it.
type Resolved struct {
	Ask        query.Ask
	Input      query.QuestionInput
	Resolution *lens.Resolution
}

// Resolver is Reader.ResolveValues or Reader.ResolveOneOfMany.
type Resolver func(query.Ask, lens.Lens) (query.QuestionInput, *lens.Resolution, error)

func (resolve Resolver) question(a query.Ask, l lens.Lens) (q Resolved, err error) {
	q.Ask = a
	q.Input, q.Resolution, err = resolve(a, l)
	return q, err
}

// referredTo returns the subjects that the values in the cell of a reference name, as far as the reader may visit them.
func referredTo(r query.Reader, reference *Resolved) (names []string) {
	for _, v := range reference.Input.Taken(reference.Resolution.Judgement) {
		if v.Denied || query.ShowsUnknown(&reference.Input.Rules, v.Object) {
			continue
		}
		if name := subjectOf(r, textScope(r), v.Object); name != "" {
			names = append(names, name)
		}
	}

	if len(names) > 1 {
		return query.Union(nil, names)
	}
	return names
}

// target resolves the second question on a name, or else on the first other spelling of it that has an answer.
func (h *Hop) target(r query.Reader, a query.Ask, l lens.Lens, resolve Resolver, name string) (Resolved, error) {
	q, err := resolve.question(a.About(name, h.Predicate), l)
	if err != nil || !q.Input.Lacks(q.Resolution) {
		return q, err
	}

	others, err := respellings(r, name)
	for i := 0; i < len(others) && err == nil && q.Input.Lacks(q.Resolution); i++ {
		q, err = resolve.question(a.About(others[i], h.Predicate), l)
	}
	return q, err
}

// Reach resolves the questions of a subject's cell.
func (h *Hop) Reach(r query.Reader, a query.Ask, l lens.Lens, resolve Resolver, subject string) (*Reached, error) {
	reference, err := Resolver(r.ResolveValues).question(a.About(subject, h.Reference), l)
	if err != nil {
		return nil, err
	}

	names := referredTo(r, &reference)
	if len(names) > maxHopQuestions {
		return nil, fault.Invalid("show", fmt.Sprintf("%.80q of %.80q refers to %d subjects, and a cell shows at most %d", h.Reference, subject, len(names), maxHopQuestions),
			"ask for a table of those subjects")
	}

	reached := &Reached{Hop: h, Reference: reference}
	for _, name := range names {
		target, err := h.target(r, a, l, resolve, name)
		if err != nil {
			return nil, err
		}
		if !target.Input.Lacks(target.Resolution) {
			reached.Targets = append(reached.Targets, target)
		}
	}
	return reached, nil
}

// toTest is ToTest for the cell that begins with a question on the reference.
func (h *Hop) toTest(r query.Reader, a query.Ask, l lens.Lens) (Tested, error) {
	reference, err := Resolver(r.ResolveValues).question(a, l)
	if err != nil {
		return Tested{}, err
	}

	out := stateOf(&reference)
	for _, name := range referredTo(r, &reference) {
		target, err := h.testedTarget(r, a, l, name)
		if err != nil {
			return Tested{}, err
		}

		out.Truncated, out.unanswered = out.Truncated || target.Truncated, out.unanswered || target.unanswered
		out.Expired, out.targetExpired = out.Expired || target.Expired, out.targetExpired || target.Expired
		if target.Verdict != lens.Unclaimed {
			out.Verdict, out.Waits = lens.Weaker(out.Verdict, target.Verdict), out.Waits || target.Waits
			out.Held, out.targets = append(out.Held, target.Held...), append(out.targets, target)
		}
	}

	if len(out.targets) == 0 || out.unanswered {
		out.Verdict, out.Waits, out.Held, out.targets = lens.Unclaimed, false, nil, nil
	}
	return out, nil
}

func (h *Hop) testedTarget(r query.Reader, a query.Ask, l lens.Lens, name string) (*Tested, error) {
	if known, ok := h.tested.Load(name); ok {
		return known.(*Tested), nil //nolint:forcetypeassert // nothing else is stored
	}

	q, err := h.target(r, a, l, r.ResolveValues, name)
	if err != nil {
		return nil, err
	}
	target, err := testedOf(r, &q)
	if err != nil {
		return nil, err
	}

	size := testedBytes + len(name)
	for _, value := range slices.Concat(target.Held, target.lost) {
		size += len(asOperand(value))
	}
	if h.testedSize.Add(int64(size)) <= maxTestedBytes {
		h.tested.Store(name, &target)
	}
	return &target, nil
}

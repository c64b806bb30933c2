package schemacheck

import (
	"context"
	"errors"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/claims/history"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// File checks the values of another database against the schemas that they will have here.
type File struct {
	node Node
	// risks has the predicates whose values may be harmed.
	risks map[string]risk
}

type risk struct {
	descriptions.Move
	// harms is nil if the move changes no reading, but would let a fact's earlier values count again.
	harms func(assertion.ObjectValue) bool
}

// NewFile takes the schemas that a file has, and those that will be stored for it, each in the order of the log.
// It fails if the latter would change what the cluster has.
func NewFile(ctx context.Context, node Node, theirs, storing []*assertion.Schema) (*File, error) {
	if err := Foreign(ctx, node, storing, nil); err != nil {
		return nil, err
	}

	read := Reading(ctx, node)
	here, err := descriptions.Moves(storing, read)
	if err != nil {
		return nil, err
	}
	there, err := descriptions.Moves(theirs, Undescribed)
	if err != nil {
		return nil, err
	}

	after := map[string]*assertion.Schema{}
	for _, m := range here {
		after[m.Name] = m.After
	}

	f := &File{node: node, risks: map[string]risk{}}
	for _, source := range there {
		m := descriptions.Move{Name: source.Name, Before: source.After, After: after[source.Name]}
		if m.After == nil {
			known, err := read(m.Name)
			if err != nil {
				return nil, err
			}
			m.After = assertion.DescriptionOf(m.Name, known.Description)
		}

		if harms := m.Harms(false); harms != nil || revives(m) {
			f.risks[m.Name] = risk{m, harms}
		}
	}
	return f, nil
}

func revives(m descriptions.Move) bool { return m.Before.Changes && m.AllowsMany() }

// Safe reports whether no record can fail Check, so that the file need not be read for it.
func (f *File) Safe() bool { return len(f.risks) == 0 }

// Check refuses a claim or a decision of the file that would mean something else here. One that the cluster has
// passes, because the file then adds nothing to it.
func (f *File) Check(ctx context.Context, entry assertion.Entry) error {
	switch e := entry.(type) {
	case *assertion.Assertion:
		return f.checkClaim(ctx, e)
	case *assertion.Settlement:
		return f.checkDecision(ctx, e)
	}
	return nil
}

func (f *File) checkClaim(ctx context.Context, a *assertion.Assertion) error {
	r, risky := f.risks[a.Predicate]
	harmed := risky && r.harms != nil && r.harms(a.Object)
	if !harmed && (!risky || !revives(r.Move)) {
		return nil
	}

	_, err := f.node.Get(ctx, a.ContentHash(), client.Consistency{})
	switch {
	case err == nil, errors.Is(err, client.Code(v1.CodeErased)):
		return nil
	case !errors.Is(err, client.Code(v1.CodeAssertionNotFound)):
		return fmt.Errorf("look for a claim of the file: %w", err)
	case harmed:
		return r.refuse(a.Subject, a.Object)
	}
	return fmt.Errorf("%w: %q changes over time in the file, and has many values here, so its replaced values would count again", ErrChangesValues, r.Name)
}

func (f *File) checkDecision(ctx context.Context, s *assertion.Settlement) error {
	r := f.risks[s.Predicate]
	if r.harms == nil {
		return nil
	}
	values := s.Standing()
	harmed := slices.IndexFunc(values, func(v assertion.DecidedValue) bool { return r.harms(v.Value) })
	if harmed < 0 {
		return nil
	}

	stored, err := f.node.DecisionHistory(ctx, client.HistoryQuery{Query: client.Query{Subject: s.Subject, Predicate: s.Predicate, Limit: v1.MaxLimit}})
	if err != nil {
		return fmt.Errorf("look for a decision of the file: %w", err)
	}
	isCopy := func(d v1.PastDecision) bool {
		return d.Subject == s.Subject && d.Predicate == s.Predicate && history.Repeats(s, &d)
	}
	if slices.ContainsFunc(stored.Decisions, isCopy) {
		return nil
	}
	return r.refuse(s.Subject, values[harmed].Value)
}

func (r risk) refuse(subject string, v assertion.ObjectValue) error {
	return fmt.Errorf("%w: in the file, %s by this cluster's schema", ErrChangesValues, r.Harm(subject, v))
}

package ingest

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// blocksIn returns the blocks of a view. They are kept until there is another erasure, because an
// edition asks many times, and reading a large erasure takes long.
func (w *Writer) blocksIn(view View) (*erasure.Blocks, error) {
	n, err := view.ErasureParts()
	if kept := w.blocks.Load(); err != nil || kept != nil && kept.Parts == n {
		return kept, err
	}
	parts, err := view.Erasures()
	if err != nil {
		return nil, err
	}
	blocks := erasure.NewBlocks(parts)
	w.blocks.Store(blocks)
	return blocks, nil
}

func (w *Writer) withBlocks(ctx context.Context, use func(View, *erasure.Blocks) error) error {
	return w.config.Open.With(ctx, cluster.Consistency{}, func(view View) error {
		blocks, err := w.blocksIn(view)
		if err != nil {
			return err
		}
		return use(view, blocks)
	})
}

// CheckBlocks says which claims an edition must leave out. It stores nothing.
func (w *Writer) CheckBlocks(ctx context.Context, req Request, asked v1.BlockCheckRequest) (answer *v1.BlockCheckResponse, err error) {
	for i := range asked.Claims {
		c := &asked.Claims[i]
		probe := assertion.Label{Subject: c.Subject, Predicate: c.Predicate}
		if c.Object != nil {
			probe.Object = *c.Object
		} else {
			probe.Predicate, probe.Object = cmp.Or(c.Predicate, "p"), assertion.Boolean(true)
		}
		if err := cmp.Or(probe.Normalize(), probe.Validate()); err != nil {
			return nil, &fault.Error{Code: assertion.CodeInvalidField, Field: fmt.Sprintf("claims[%d]", i), Detail: fault.Of(err).Detail, Fix: "give it as a claim would have it"}
		}
		c.Subject = probe.Subject
		if c.Object != nil {
			c.Predicate, c.Object = probe.Predicate, &probe.Object
		}
	}
	err = w.withBlocks(ctx, func(view View, blocks *erasure.Blocks) (err error) {
		answer, err = blocks.Check(view, cmp.Or(req.Scope, auth.Scope(req.Key)), asked)
		return err
	})
	return answer, err
}

// refuseBlocked keeps blocked claims out of an import. An edition has asked before, but a person may have
// removed them since. It returns the others with their indexes in results.
func (w *write) refuseBlocked(claims []*assertion.Assertion, indexes []int, results []v1.BatchResult) (kept []*assertion.Assertion, at []int, _ error) {
	if w.Import == "" || len(claims) == 0 {
		return claims, indexes, nil
	}
	asked, positions := map[assertion.Hash][]v1.CheckedClaim{}, map[assertion.Hash][]int{}
	for i, a := range claims {
		asked[a.SourceHash] = append(asked[a.SourceHash], v1.CheckedClaim{Subject: a.Subject, Predicate: a.Predicate, Object: &a.Object})
		positions[a.SourceHash] = append(positions[a.SourceHash], indexes[i])
	}
	err := w.withBlocks(w.waitContext(), func(view View, blocks *erasure.Blocks) error {
		for source, some := range asked {
			answer, err := blocks.Check(view, cmp.Or(w.Scope, auth.Scope(w.Key)), v1.BlockCheckRequest{Source: source, Claims: some})
			if err != nil || answer.None {
				return err
			}
			for _, b := range answer.Blocked {
				refuseAsBlocked(&results[positions[source][b.Claim]], b.Why)
			}
		}
		return nil
	})
	for i, a := range claims {
		if results[indexes[i]].Status != v1.StatusRefused {
			kept, at = append(kept, a), append(at, indexes[i])
		}
	}
	return kept, at, err
}

// refuseAsBlocked gives all blocked claims one code. WhyNot tells a rejection from an erasure.
func refuseAsBlocked(result *v1.BatchResult, why string) {
	refuse(result, &fault.Error{Code: v1.CodeErased, Detail: "this was " + why + ", so no import may state it", Fix: "leave it out, or have the block lifted"})
	if why == v1.BlockedRejected {
		result.Counts = new(false)
		result.WhyNot = &v1.WhyNot{Reason: v1.ReasonQuarantined, Detail: result.Detail, Fix: "have a reviewer approve the rejected claim"}
	}
}

// ListBlocks lists the erasures and rejections that keep something out of imports.
func (w *Writer) ListBlocks(ctx context.Context) (*v1.BlocksResponse, error) {
	out := &v1.BlocksResponse{Blocks: []v1.BlockOrigin{}}
	return out, w.withBlocks(ctx, func(view View, blocks *erasure.Blocks) error {
		origins, err := blocks.InForce(view)
		positions := map[string]int{} // of erasures, which may have several parts
		for _, o := range origins {
			at, listed := positions[o.Erasure]
			if !listed {
				at, out.Blocks = len(out.Blocks), append(out.Blocks, v1.BlockOrigin{Erasure: o.Erasure, By: o.By, Reason: o.Reason})
			}
			entry := &out.Blocks[at]
			entry.Commit = v1.FromCommit(o.Commit)
			if o.Erasure == "" {
				entry.Rejected = &o.Rejected
			} else {
				positions[o.Erasure] = at
			}
			countBlocks(o.Blocks, &entry.Subjects, &entry.Prefixes, &entry.Values)
		}
		out.Index = view.Applied().Index
		return err
	})
}

func countBlocks(blocks []assertion.Block, subjects, prefixes, values *int) {
	for _, block := range blocks {
		switch block.Of {
		case assertion.BlockName:
			*subjects++
		case assertion.BlockSubject:
			if block.Length == 0 { // one with a length is the second block of a name with identifiers
				*subjects++
			}
		case assertion.BlockPrefix:
			*prefixes++
		case assertion.BlockValue:
			*values++
		case assertion.BlockMention: // it comes with a subject
		}
	}
}

// LiftBlocks lets editions state again what erasures have blocked. Repeating it is safe.
func (w *Writer) LiftBlocks(ctx context.Context, req Request, what v1.LiftRequest) (*v1.LiftResponse, error) {
	x := erasureRun{config: &w.config, by: req, id: strings.ToLower(rand.Text()[:16])}
	if n := len(what.Erasures) + len(what.Subjects); n == 0 || n > v1.MaxEraseTargets {
		return nil, &fault.Error{Code: assertion.CodeInvalidField, Field: "erasures",
			Detail: fmt.Sprintf("%d erasures and subjects, not 1 to %d", n, v1.MaxEraseTargets), Fix: "name some that GET /v1/blocks lists"}
	}
	for field, names := range map[string][]string{"erasures": what.Erasures, "subjects": what.Subjects} {
		if i := slices.Index(names, ""); i >= 0 {
			return nil, &fault.Error{Code: assertion.CodeInvalidField, Field: fmt.Sprintf("%s[%d]", field, i), Detail: "it is empty", Fix: "leave it out"}
		}
	}
	if err := (&assertion.Erasure{ID: x.id, Reason: what.Reason}).Validate(); err != nil {
		return nil, err
	}
	var subjects, prefixes []string
	for _, subject := range what.Subjects {
		if prefix, starred := strings.CutSuffix(unicode15.NFC(subject), "*"); starred {
			prefixes = append(prefixes, prefix)
		} else {
			subjects = append(subjects, prefix)
		}
	}
	var lifts []assertion.Block
	opening, cancel := context.WithTimeout(ctx, w.config.Timeout)
	defer cancel()
	if err := w.withBlocks(opening, func(view View, blocks *erasure.Blocks) error {
		if blocks.Mentions(what.Reason) {
			return &fault.Error{Code: assertion.CodeInvalidField, Field: "reason",
				Detail: "it contains a name that was erased, and the reason is kept for good", Fix: "give a ticket number instead"}
		}
		lifts, x.index = blocks.Lifting(what.Erasures, subjects, prefixes), view.Applied().Index
		return nil
	}); err != nil {
		return nil, err
	}
	var parts []*assertion.Erasure
	for some := range slices.Chunk(lifts, assertion.MaxBlocks) {
		parts = append(parts, &assertion.Erasure{ID: x.id, Part: uint32(len(parts)), Reason: what.Reason, Lifts: some})
	}
	if err := x.write(ctx, parts); err != nil {
		return nil, err
	}
	answer := &v1.LiftResponse{Index: x.index}
	countBlocks(lifts, &answer.Subjects, &answer.Prefixes, &answer.Values)
	return answer, nil
}

// copiedBlocks adapts the erasures of one request to the cluster that they are restored to.
type copiedBlocks struct {
	writer    *Writer
	view      View
	undecided func([]assertion.Block) []assertion.Block
}

// adapt reports whether an erasure adds nothing. One that only brings blocks loses those on which
// this cluster has decided.
func (c *copiedBlocks) adapt(e *assertion.Erasure) (exists bool, err error) {
	if !e.Copied() {
		return false, nil
	}
	if c.undecided == nil {
		blocks, err := c.writer.blocksIn(c.view)
		if err != nil {
			return false, err
		}
		if c.undecided, err = blocks.Undecided(c.view); err != nil {
			return false, err
		}
	}
	e.Blocks = c.undecided(e.Blocks)
	return len(e.Blocks) == 0, nil
}

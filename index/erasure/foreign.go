package erasure

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// OfForeign plans what a cluster must erase so that a part of another cluster's erasure holds in it too. The part
// alone would not do: it names entries by their positions in the other log, and knows nothing of what this cluster
// has recorded about the claims. earlier are the parts of that erasure which the cluster has already.
//
// A name may be somebody else's here. So it takes only claims that may have expired in the other cluster, and
// otherwise just blanks audit events and the descriptions of sources. With byName, the part does not list the other
// records that it took, such as decisions and aliases, so its names and prefixes take those too.
func OfForeign(ctx context.Context, view View, part *assertion.Erasure, earlier []*assertion.Erasure, byName bool) (*Plan, error) {
	plan, err := ofForeignClaims(ctx, view, part, earlier)
	if err != nil {
		return nil, err
	}

	named := new(Plan)
	if len(part.Names) > 0 {
		named, err = ByNames(ctx, view, part.Names, part.Blocks...)
		if err != nil {
			return nil, err
		}
	}

	prefixed := new(Plan)
	if byName {
		prefixed, err = ByPrefixes(ctx, view, part.Blocks)
		if err != nil {
			return nil, err
		}
	}
	underPrefixes := slices.Concat(prefixed.First, prefixed.Redactions)
	if len(part.Redactions)+len(part.Names)+len(underPrefixes) == 0 {
		return plan, nil
	}

	f := newForeignRedactions(part.Redactions, slices.Concat(plan.First, plan.Redactions), named.Redactions)
	f.byName, f.prefixed = byName, byPosition(underPrefixes)
	plan.First = nil
	plan.Redactions, err = f.findIn(ctx, view)
	return plan, err
}

// ofForeignClaims plans the erasure of those claims of a part that the view has.
func ofForeignClaims(ctx context.Context, view View, part *assertion.Erasure, earlier []*assertion.Erasure) (*Plan, error) {
	if part.Expired != nil {
		return new(Unlisted).With(append(slices.Clone(earlier), part)...).Plan(ctx, view)
	}

	var stored []assertion.Hash
	for _, hash := range part.Claims {
		_, err := view.Get(hash)
		if err == nil {
			stored = append(stored, hash)
		} else if !errors.Is(err, cluster.ErrNotFound) && !errors.Is(err, cluster.ErrErased) {
			return nil, err
		}
	}
	return ofClaims(ctx, view, stored)
}

// foreignRedactions are all that may apply to the entries of a view.
type foreignRedactions struct {
	// listed are those of the other cluster, by the hashes of their entries.
	listed map[assertion.Hash][]uint64
	// planned follow from the erased claims, named from the erased names, and prefixed from the erased prefixes.
	planned, named, prefixed map[assertion.Position][]uint64
	// byName is as in OfForeign.
	byName bool
}

func newForeignRedactions(listed, planned, named []assertion.Redaction) *foreignRedactions {
	f := &foreignRedactions{listed: map[assertion.Hash][]uint64{}, planned: byPosition(planned), named: byPosition(named)}
	for _, r := range listed {
		f.listed[r.Hash] = append(f.listed[r.Hash], r.Fields)
	}
	return f
}

func byPosition(redactions []assertion.Redaction) map[assertion.Position][]uint64 {
	fields := map[assertion.Position][]uint64{}
	for _, r := range redactions {
		fields[r.Position] = append(fields[r.Position], r.Fields)
	}
	return fields
}

// findIn returns one redaction for each entry to which any applies.
func (f *foreignRedactions) findIn(ctx context.Context, view View) (found []assertion.Redaction, _ error) {
	kinds := slices.DeleteFunc(assertion.RecordKinds(), func(k assertion.Kind) bool {
		return k == assertion.KindAssertion || k == assertion.KindCosignature || k == assertion.KindTombstone
	})

	for after, more := (assertion.Position{}), true; more; {
		events, further, err := view.Records(after, page, kinds...)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}

		for i := range events {
			after = events[i].Commit.Position
			r, applies, err := f.of(&events[i])
			if err != nil {
				return nil, err
			}
			if applies {
				found = append(found, r)
			}
		}
		more = further
	}
	return found, nil
}

// of joins the redactions of an entry into one, because the first would change the hash by which the next finds it.
func (f *foreignRedactions) of(e *assertion.Event) (r assertion.Redaction, applies bool, err error) {
	r.Position = e.Commit.Position
	r.Hash, err = assertion.EntryHash(e.Entry)
	if err != nil {
		return r, false, err
	}

	all := slices.Concat(f.listed[r.Hash], f.planned[r.Position])
	mayBeCopied := e.Kind != assertion.KindAPIKey // an export has none
	if e.Kind == assertion.KindAct || e.Kind == assertion.KindSource || f.byName && mayBeCopied {
		all = append(all, f.named[r.Position]...)
	}
	if mayBeCopied && len(assertion.Signers(e.Entry)) == 0 { // a signed record may be about a claim that stays, and could never come back
		all = append(all, f.prefixed[r.Position]...)
	}
	if source, ok := e.Entry.(*assertion.Source); ok && source.Content != "" {
		// An export gives a description the text that an earlier one has stored.
		bare := *source
		bare.Content = ""
		hash, err := assertion.EntryHash(&bare)
		if err != nil {
			return r, false, err
		}
		for _, fields := range f.listed[hash] {
			if fields != assertion.OnlyAuthority {
				all = append(all, fields, fieldSourceContent)
			}
		}
	}

	// The authority of an imported entry is the key that has imported it.
	all = slices.DeleteFunc(all, func(fields uint64) bool { return fields == assertion.OnlyAuthority })
	if !slices.Contains(all, 0) {
		for _, fields := range all {
			r.Fields |= fields
		}
	}
	return r, len(all) > 0, nil
}

// fieldSourceContent selects the text of a source, the third of its assertion.Texts.
const fieldSourceContent = 1 << 2

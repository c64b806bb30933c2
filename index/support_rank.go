package index

import (
	"bytes"
	"errors"
	"fmt"
	"math"

	"github.com/stemedb/stemedb/assertion"
)

// The measures by which supportRank orders statements: what is left of the confidence in
// them, and what was stated.
const (
	byLeft   = 'l'
	byStated = 's'
)

func (w *agentOnSource) rankKey(st *statement, l statementLayer, by byte) []byte {
	strength := st.contribution.sortable()
	if by == byStated {
		strength = contribution{mantissa: math.Float64bits(st.stated)}.sortable()
	}
	for i := range strength {
		strength[i] = ^strength[i]
	}
	return supportKey(supportRank, w.question[:], w.source[:], st.value[:], []byte{by, byte(l), byte(st.class)}, strength, w.agent[:])
}

// recomputeStrongest reads the remaining statements of a sourceSupport to find the strongest. Their number must be
// correct already.
func (b *Batch) recomputeStrongest(who *agentOnSource, v valueID, was sourceSupport) (now sourceSupport, err error) {
	var strongestOf [layers]strongestStatement
	for l := range layers {
		prefix := supportKey(supportRank, who.question[:], who.source[:], v[:], []byte{byLeft, byte(l)})
		left, _, err := b.firstWithPrefix(prefix)
		if err != nil || left == nil {
			if err != nil {
				return now, err
			}
			continue
		}
		prefix[len(prefix)-2] = byStated
		stated, _, err := b.firstWithPrefix(prefix)
		if err != nil {
			return now, err
		}
		part, class, err := rankedIn(left)
		most, _, wrong := rankedIn(stated)
		if err := errors.Join(err, wrong); err != nil {
			return now, b.db.checkCorruption(err)
		}
		strongestOf[l] = strongestStatement{1, class, part, math.Float64frombits(most.mantissa)}
	}
	now.one, now.many = strongestOf[layerCurrent], strongestOf[layerCurrent]
	if now.many.n == 0 {
		now.many = strongestOf[layerReplaced]
	} else if strongestOf[layerReplaced].n > 0 {
		now.many.merge(&strongestOf[layerReplaced])
	}
	now.one.n, now.many.n = was.one.n, was.many.n
	return now, nil
}

// rankedIn reads the class and the strength in the end of a key of supportRank.
func rankedIn(k []byte) (strength contribution, class assertion.SourceClass, err error) {
	if len(k) != 1+contributionLen+len(assertion.AgentID{}) || k[0] >= assertion.NumTiers {
		return strength, 0, fmt.Errorf("%w: the rank of a statement has no known form", ErrCorrupt)
	}
	sortable := bytes.Clone(k[1 : 1+contributionLen])
	for i := range sortable {
		sortable[i] = ^sortable[i]
	}
	return fromSortable(sortable), assertion.SourceClass(k[0]), nil
}

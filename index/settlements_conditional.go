package index

import (
	"reflect"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// lastSettlingOffset is as far into a log entry as conditional decisions may reach. It leaves room for
// the command's other entries. Only hundreds of questions with a decision under each of hundreds of names get there.
const lastSettlingOffset = 50_000

// Settle stores each decision whose condition holds, and withdraws those that stand under the
// question's other names. The outcome is Created if any is stored, else Outdated if any condition
// fails, else Exists. The hash is that of the first decision, and offsets is how many positions of
// the log were used. What Put says of its arguments holds here too.
func (b *Batch) Settle(s *assertion.Settlements, c assertion.Commit, admission assertion.Admission) (outcome cluster.Outcome, hash assertion.Hash, offsets int, err error) {
	if hash, err = resultHash(s); err != nil {
		return 0, hash, 0, err
	}
	if refused, err := b.refuseErased(s, c); err != nil || refused {
		return cluster.Erased, hash, 1, err
	}
	outcome = cluster.Exists
	for i := range s.Decisions {
		decision := s.Settlement(i)
		last, err := b.lastSettlements(decision, s.Scope)
		if err != nil {
			return 0, hash, 0, err
		}
		seen := s.Decisions[i].LastDecision
		if len(last) == 0 && seen != 0 || len(last) > 0 && last[0].Commit.Index != seen || int(c.Offset)+offsets+len(last) > lastSettlingOffset {
			repeated := len(last) > 0 && last[0].Authority == admission.Authority && reflect.DeepEqual(last[0].Entry, decision)
			if !repeated && outcome == cluster.Exists {
				outcome = cluster.Outdated
			}
			continue
		}
		for _, entry := range append(withdrawals(last, decision), decision) {
			record, err := entry.MarshalBinary()
			if err == nil {
				err = b.append(entry, record, newSeq(assertion.Position{Index: c.Index, Offset: c.Offset + uint16(offsets)}), c.At, admission.Authority)
			}
			if err != nil {
				return 0, hash, 0, err
			}
			offsets++
		}
		outcome = cluster.Created
	}
	return outcome, hash, max(offsets, 1), nil
}

// lastSettlements is View.LastSettlements under all names that a question has at this point of the batch.
func (b *Batch) lastSettlements(q *assertion.Settlement, scope string) ([]assertion.Recorded[*assertion.Settlement], error) {
	v := &View{db: b.db, snapshot: b.readable, head: b.head}
	subjects, _, err := v.AliasesWithin(q.Subject, scope)
	if err != nil {
		return nil, err
	}
	predicates, err := v.NamesInConditions(q.Predicate)
	if err != nil {
		return nil, err
	}
	return v.LastSettlements(subjects, predicates, assertion.EndOfLog())
}

// withdrawals reopen the names other than its own under which a new decision's question is settled.
func withdrawals(last []assertion.Recorded[*assertion.Settlement], decision *assertion.Settlement) (entries []*assertion.Settlement) {
	for _, other := range last {
		if s := other.Entry; s.Value != nil && (s.Subject != decision.Subject || s.Predicate != decision.Predicate) {
			entries = append(entries, &assertion.Settlement{Subject: s.Subject, Predicate: s.Predicate, Reason: decision.Reason, By: decision.By})
		}
	}
	return entries
}

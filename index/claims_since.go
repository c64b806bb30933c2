package index

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// No key finds the claims of a question in log order, so CountSince looks through them by their timestamps.
// Every answer to a decided question does that. For a large question the keys are therefore kept in memory,
// and the log of changes brings them up to date.

// sinceLimits are the sizes that CountSince works with.
type sinceLimits struct {
	// looked is how many claims of a question are looked at.
	looked int
	// leastKept is how many claims make a question worth keeping.
	leastKept int
}

// maxKeptQuestions bounds the questions whose keys are kept. Each takes up to 180 kB.
const maxKeptQuestions = 64

// CountSince counts the claims on a question that were committed after a position in the log and have a timestamp
// up to until, as far as the view knows them. It stops at most, and looks at the newest 10,000 by their timestamps.
func (v *View) CountSince(subject, predicate string, after assertion.Position, until uint64, most int) (int, error) {
	q := assertion.Question{Subject: subject, Predicate: predicate}
	return v.countSince(q, after, until, most, sinceLimits{looked: 10_000, leastKept: 500})
}

func (v *View) countSince(q assertion.Question, after assertion.Position, until uint64, most int, limits sinceLimits) (n int, err error) {
	orders, err := v.ordersUntil(q, until, limits)
	if err != nil {
		return 0, err
	}
	past := newOrder(0, newSeq(after))
	for i := 0; i < len(orders) && n < most; i++ {
		if bytes.Compare(orders[i][8:], past[8:]) >= 0 { // the sequences are inverted
			continue
		}
		known, err := v.knewClaim(orders[i].seq())
		if err != nil {
			return 0, err
		}
		if known {
			n++
		}
	}
	return n, nil
}

// ordersUntil returns the orders of the newest claims on a question whose timestamps are not after until.
// The caller must not change them.
func (v *View) ordersUntil(q assertion.Question, until uint64, limits sinceLimits) ([]orderKey, error) {
	newest, err := v.newestOf(q, limits)
	if err != nil {
		return nil, err
	}
	var first orderKey
	latest := newOrder(until, seq{})
	copy(first[:8], latest[:8])
	skipped, _ := slices.BinarySearchFunc(newest, first, compareOrders)
	if skipped == 0 || len(newest) < limits.looked {
		return newest[skipped:], nil
	}
	if skipped == len(newest) {
		return v.readOrders(q, first, limits.looked)
	}
	// The last of the newest is read again, as the first of the rest.
	rest, err := v.readOrders(q, newest[len(newest)-1], skipped+1)
	return slices.Concat(newest[skipped:len(newest)-1], rest), err
}

func compareOrders(a, b orderKey) int { return bytes.Compare(a[:], b[:]) }

// readOrders reads the orders of up to limit claims on a question, beginning at first.
func (v *View) readOrders(q assertion.Question, first orderKey, limit int) (orders []orderKey, err error) {
	prefix := key(spaceQuestion, question(q.Subject, q.Predicate))
	err = v.db.walkGroupsFrom(v.snapshot, prefix, slices.Concat(prefix, first[:]), orderLen, func(k, _ []byte) (bool, error) {
		orders = append(orders, orderKey(k[len(k)-orderLen:]))
		if len(orders) == limit {
			return false, errStop
		}
		return false, nil
	})
	return orders, err
}

// newestOf returns the orders of the newest claims on a question, from memory if it can.
func (v *View) newestOf(q assertion.Question, limits sinceLimits) (orders []orderKey, err error) {
	name, known := assertion.Hash(sha256.Sum256(question(q.Subject, q.Predicate))), false
	if kept, found := v.db.newestOrders.get(name); found {
		orders, known, err = v.updateOrders(q, kept, limits.looked)
	}
	if !known && err == nil {
		orders, err = v.readOrders(q, orderKey{}, limits.looked)
	}
	if err == nil && len(orders) >= limits.leastKept {
		v.db.newestOrders.put(keptOrders{question: name, mark: v.Mark(), orders: orders})
	}
	return orders, err
}

// updateOrders adds the claims that the view has beyond the kept ones. known is false if the index cannot
// tell which those are, which includes that an erasure may have removed some.
func (v *View) updateOrders(q assertion.Question, kept keptOrders, limit int) (orders []orderKey, known bool, _ error) {
	if now := v.Mark(); now.Opening != kept.mark.Opening || now.Before(kept.mark) {
		return nil, false, nil
	}
	changed, known, err := v.changedBetween([]assertion.Question{q}, kept.mark.Index)
	if !known || len(changed) > limit/10 { // a claim is ten times as slow to load as a key
		return nil, false, err
	}
	orders = kept.orders
	if len(changed) > 0 {
		orders = append(make([]orderKey, 0, len(orders)+len(changed)), orders...) // other readers may be using them
	}
	for _, s := range changed {
		stored, err := v.stored(s)
		if err != nil {
			return nil, false, err
		}
		at, found := slices.BinarySearchFunc(orders, stored.order(), compareOrders)
		if !found && stored.claim.Subject == q.Subject && stored.claim.Predicate == q.Predicate {
			orders = slices.Insert(orders, at, stored.order())
		}
	}
	return orders[:min(len(orders), limit)], true, nil
}

// keptOrders are those of the newest claims on a question in one state. They do not change once they are kept.
type keptOrders struct {
	// question is a hash, so that no name stays behind after an erasure.
	question assertion.Hash
	mark     cluster.StateID
	orders   []orderKey
}

// newestOrders has the kept questions of an index. The one that was used last is at the end.
type newestOrders struct {
	mu   sync.Mutex
	kept []keptOrders
}

func (all *newestOrders) find(name assertion.Hash) int {
	return slices.IndexFunc(all.kept, func(k keptOrders) bool { return k.question == name })
}

func (all *newestOrders) get(name assertion.Hash) (_ keptOrders, found bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if at := all.find(name); at >= 0 {
		return all.kept[at], true
	}
	return keptOrders{}, false
}

// put replaces what is kept of a question, unless that is newer.
func (all *newestOrders) put(k keptOrders) {
	all.mu.Lock()
	defer all.mu.Unlock()
	switch at := all.find(k.question); {
	case at >= 0 && k.mark.Before(all.kept[at].mark):
		return
	case at >= 0:
		all.kept = slices.Delete(all.kept, at, at+1)
	case len(all.kept) == maxKeptQuestions:
		all.kept = slices.Delete(all.kept, 0, 1)
	}
	all.kept = append(all.kept, k)
}

package index

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

const (
	// maxEarlier bounds the claims that are read for the values that sources have replaced.
	maxEarlier = 1000
	// maxRanked bounds the values whose strongest statements are kept in memory.
	maxRanked = 20_000
	// rerankAfter is after how many changed claims a kept ranking is replaced. Until then it also
	// serves the views that are a little older than the newest.
	rerankAfter = 16
)

// Evidence returns the claims that explain a tally of Support without lists and copies. They are
// those of the strongest sources for each group of values, and with earlier those that tell which values held before.
//
// If the latter are too many, it reports false for a question with fewer than scannable claims, which
// the caller then has to read. Of a larger question it returns those for the newest such values.
func (v *View) Evidence(subject, predicate string, how assertion.Counting, groups [][]assertion.ObjectValue, sources int, earlier bool, scannable int) (claims []*assertion.Claim, ok bool, err error) {
	raw, err := v.db.get(v.snapshot, questionStateKey(question(subject, predicate)))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, true, nil
	}
	if err != nil {
		return nil, false, err
	}
	t, err := decodeQuestionState(raw)
	if err != nil {
		return nil, false, v.db.checkCorruption(err)
	}
	c, wanted := supportCounter{view: v, asked: assertion.Question{Subject: subject, Predicate: predicate}, question: t.id, many: how.Many}, map[seq]bool{}
	defer func() { err = v.db.checkCorruption(errors.Join(err, c.close())) }()
	if earlier {
		if err := c.addEarlierClaims(wanted); err != nil {
			return nil, false, err
		}
	}
	if len(wanted) > maxEarlier {
		if m, err := v.compositionOf(subject, predicate, &t); err != nil || m.claims < int64(scannable) {
			return nil, false, err
		}
	}
	by := ranking{t.id, how.Many, how.Decay, sources}
	ranked, err := c.ranked(by)
	if err != nil {
		return nil, false, err
	}
	for _, group := range groups {
		for _, imported := range []bool{false, true} {
			var all []signedStatement
			for _, value := range group {
				all = append(all, ranked[rankGroup{idOf(value), imported}]...)
			}
			for _, w := range by.strongest(all, imported) {
				wanted[w.order.seq()] = true
			}
		}
	}
	for e := range t.inlineList.entries {
		wanted[e.seq()] = true
	}
	if err := c.addClaimsBelow(wanted, supportKey(supportQualified, t.id[:]), len(wanted)+maxQualified); err != nil {
		return nil, false, err
	}
	for s := range wanted {
		claim, err := v.load(s)
		if err != nil {
			return nil, false, err
		}
		if !claim.SourceRetracted {
			claims = append(claims, claim)
		}
	}
	return claims, true, nil
}

// addClaimsBelow adds the claims whose orders end the keys below a prefix, until there are more than most.
func (c *supportCounter) addClaimsBelow(wanted map[seq]bool, prefix []byte, most int) error {
	return c.view.db.walkGroups(c.view.snapshot, prefix, orderLen, func(k, _ []byte) (bool, error) {
		wanted[orderKey(k[len(k)-orderLen:]).seq()] = true
		if len(wanted) > most {
			return false, errStop
		}
		return false, nil
	})
}

// addEarlierClaims adds the claims for values that nobody gives any more, newest value first, and what their
// sources say instead. It stops soon after maxEarlier claims.
func (c *supportCounter) addEarlierClaims(wanted map[seq]bool) error {
	db, snapshot := c.view.db, c.view.snapshot
	if replaced, err := db.hasPrefix(snapshot, supportKey(supportReplaced, c.question[:])); err != nil || !replaced || c.many {
		return err
	}
	if err := c.read(); err != nil {
		return err
	}
	if _, err := c.subtractRetracted(); err != nil {
		return err
	}
	former := slices.DeleteFunc(slices.Collect(maps.Values(c.byID)), func(v *countedValue) bool { return !v.tally.empty() })
	slices.SortFunc(former, func(a, b *countedValue) int {
		return cmp.Or(cmp.Compare(b.newest, a.newest), a.object.Compare(b.object))
	})
	const tail = orderLen + len(assertion.AgentID{})
	heard := map[assertion.Hash]bool{}
	for i := 0; i < len(former) && len(wanted) <= maxEarlier; i++ {
		value := former[i].id
		err := db.walkGroups(snapshot, supportKey(supportMember, c.question[:], value[:]), tail, func(k, source []byte) (bool, error) {
			who := agentOnSource{c.question, assertion.Hash(source), assertion.AgentID(k[len(k)-tail+orderLen:])}
			if _, gone := c.retracted[who.source]; gone {
				return false, nil
			}
			if !heard[who.source] {
				heard[who.source] = true
				err := c.walkStatements(source, nil, func(w signedStatement) error {
					wanted[w.order.seq()] = true
					if len(wanted) > maxEarlier {
						return errStop
					}
					return nil
				})
				if err != nil {
					return false, err
				}
			}
			wanted[orderKey(k[len(k)-tail:]).seq()] = true
			if len(wanted) > maxEarlier {
				return false, errStop
			}
			return false, c.addClaimsBelow(wanted, who.key(supportEarlier, value[:]), maxEarlier)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// signedStatement is a statement that counts, with the agent and the source that make it.
type signedStatement struct {
	agentOnSource
	statement
}

// walkStatements visits the statements that count: all, or at least those of a source or of an agent on it.
func (c *supportCounter) walkStatements(source, agent []byte, visit func(signedStatement) error) error {
	err := c.each(supportKey(supportSource, c.question[:], source), func(k, value []byte) error {
		r, err := decodeSource(value)
		if err != nil || r.kept > 0 {
			return err
		}
		return visit(signedStatement{agentOnSource{c.question, assertion.Hash(k[questionPrefixLen:]), r.agent}, r.only})
	})
	several := func(k, value []byte) error {
		st, err := decodeStatement(value)
		if err != nil {
			return err
		}
		k = k[questionPrefixLen:]
		return visit(signedStatement{agentOnSource{c.question, assertion.Hash(k), assertion.AgentID(k[len(assertion.Hash{}):])}, st})
	}
	if err == nil {
		err = c.each(supportKey(supportCurrent, c.question[:], source, agent), several)
	}
	if err == nil && c.many {
		err = c.each(supportKey(supportReplaced, c.question[:], source, agent), several)
	}
	return err
}

// ranking is a way to find the strongest sources of each value of a question. Statements of one
// rankGroup and source class age alike, so their order does not depend on the time.
type ranking struct {
	question seq
	many     bool
	decay    assertion.Decay
	sources  int
}

// rankGroup is the statements on a value that are ranked together. Under assertion.HearsayDecay, the imported
// ones of the classes of hearsay are ranked apart, since the others fade past them.
type rankGroup struct {
	value    valueID
	imported bool
}

func (r ranking) compare(a, b signedStatement, imported bool) int {
	switch ageless := r.decay.For(a.class, imported).None(); {
	case a.class != b.class:
		return cmp.Compare(a.class, b.class)
	case ageless && a.stated != b.stated:
		return cmp.Compare(b.stated, a.stated)
	case ageless || a.contribution == b.contribution:
		return bytes.Compare(a.order[:], b.order[:])
	case b.contribution.less(a.contribution):
		return -1
	}
	return 1
}

// strongest returns the strongest statement of each of the strongest sources. It reorders all.
func (r ranking) strongest(all []signedStatement, imported bool) (kept []signedStatement) {
	slices.SortStableFunc(all, func(a, b signedStatement) int { return r.compare(a, b, imported) })
	for _, w := range all {
		if len(kept) < r.sources && !slices.ContainsFunc(kept, func(k signedStatement) bool { return k.source == w.source }) {
			kept = append(kept, w)
		}
	}
	return kept
}

// rankings keeps the results of rankings, since finding one reads a key for each statement. What it
// holds never changes, and no answer depends on it.
type rankings struct {
	sync.Mutex
	kept   map[ranking]keptRanking
	values int
}

type keptRanking struct {
	index   uint64
	byValue map[rankGroup][]signedStatement
}

func (r *rankings) get(by ranking) keptRanking {
	r.Lock()
	defer r.Unlock()
	return r.kept[by]
}

func (r *rankings) keep(by ranking, next keptRanking) {
	r.Lock()
	defer r.Unlock()
	if next.index < r.kept[by].index || len(next.byValue) == 0 {
		return
	}
	r.values += len(next.byValue) - len(r.kept[by].byValue)
	if r.kept == nil || r.values > maxRanked {
		r.kept, r.values = map[ranking]keptRanking{}, len(next.byValue)
	}
	r.kept[by] = next
}

// ranked returns the strongest statements of each value. If it can, it starts from a kept result and
// reads only the speakers whose claims have changed since.
func (c *supportCounter) ranked(by ranking) (map[rankGroup][]signedStatement, error) {
	db, now := c.view.db, c.view.head.applied.Index
	kept := db.rankings.get(by)
	byValue := maps.Clone(kept.byValue)
	offer := func(w signedStatement) (err error) {
		in := rankGroup{value: w.value}
		if by.decay == assertion.HearsayDecay() && w.class.Hearsay() {
			if in.imported, err = c.isImported(w); err != nil {
				return err
			}
		}
		list := byValue[in]
		if len(list) == by.sources && by.compare(w, list[len(list)-1], in.imported) >= 0 {
			return nil
		}
		retracted, err := c.view.isRetracted(w.source)
		if !retracted {
			byValue[in] = by.strongest(append(slices.Clip(list), w), in.imported)
		}
		return err
	}
	if byValue != nil {
		changed, known, err := c.view.changedBetween([]assertion.Question{c.asked}, kept.index)
		if err != nil {
			return nil, err
		}
		if known && (kept.index <= now || len(changed) == 0) {
			holds, err := c.catchUp(byValue, changed, offer)
			if holds && (len(changed) == 0 || len(changed) >= rerankAfter) {
				db.rankings.keep(by, keptRanking{now, byValue})
			}
			if err != nil || holds {
				return byValue, err
			}
		}
	}
	byValue = map[rankGroup][]signedStatement{}
	if err := c.walkStatements(nil, nil, offer); err != nil {
		return nil, err
	}
	db.rankings.keep(by, keptRanking{now, byValue})
	return byValue, nil
}

// catchUp offers what the signers of some claims say. It reports false if one of the strongest
// statements does not count any more, because nothing tells which one takes its place.
func (c *supportCounter) catchUp(byValue map[rankGroup][]signedStatement, changed []seq, offer func(signedStatement) error) (holds bool, err error) {
	asked, counts := map[agentOnSource]bool{}, map[signedStatement]bool{}
	for _, s := range changed {
		claim, err := c.view.peek(s)
		for i := 0; err == nil && i < len(claim.Signatures); i++ {
			agent, _ := claim.Voice(i)
			if who := (agentOnSource{c.question, claim.SourceHash, agent}); !asked[who] {
				asked[who] = true
				err = c.walkStatements(who.source[:], agent[:], func(w signedStatement) error {
					counts[w] = true
					return offer(w)
				})
			}
		}
		if err != nil {
			return false, err
		}
	}
	for _, list := range byValue {
		if slices.ContainsFunc(list, func(w signedStatement) bool { return asked[w.agentOnSource] && !counts[w] }) {
			return false, nil
		}
	}
	return true, nil
}

package index

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// The bounds of ReadAhead. What lies beyond them is read when it is asked for.
const (
	aheadOfQuestion = 64
	aheadClaims     = 16_384
	aheadBytes      = 4 << 20
)

// aheadBlock is the size of the blocks that hold what was read ahead.
const aheadBlock = 16 << 10

// readAheadBuffer is what the last ReadAhead has read. The next one uses its memory again.
type readAheadBuffer struct {
	questions []aheadQuestion
	// indexByKey finds them by their keys, and subjects has the run of each subject whose questions are all there.
	indexByKey map[string]int
	subjects   map[string][2]int
	// claims has those of one question after the other, newest first, and byLog is room for sorting them.
	claims []aheadClaim
	byLog  []*aheadClaim
	// blocks hold the stored claims and states. The first usedBlocks are in use, and keptBytes counts all that was kept.
	blocks                [][]byte
	usedBlocks, keptBytes int
	// hasStates says that the states of the questions have been read.
	hasStates bool
	// walks counts the iterators that are open on the claims.
	walks int
}

type aheadQuestion struct {
	key string // as question makes it
	// Its claims are those from one index up to another, unless it is skipped.
	from, to int
	skipped  bool
	// mostlyHidden says that it is skipped because most of its claims are hidden.
	mostlyHidden bool
	state        []byte
}

type aheadClaim struct {
	order  orderKey
	stored []byte
}

// ReadAhead reads the claims on some questions in the order of the log, where those that were written
// together lie side by side. A question without a predicate stands for all of its subject. The view keeps
// them until it is called for questions that it does not have. Many sorted questions are read fastest.
// From then on the view keeps memtables alive, as a Fork does.
func (v *View) ReadAhead(questions []assertion.Question) error {
	v.beginPass()
	p := v.pass
	if len(questions) > 0 && p.ahead.hasAll(questions) {
		return nil
	}
	p.ahead = p.ahead.emptied()
	err := v.listAhead(questions)
	if err == nil {
		err = v.fetchAhead()
	}
	if err != nil {
		p.ahead = nil
	}
	return v.db.checkCorruption(err)
}

func (a *readAheadBuffer) emptied() *readAheadBuffer {
	if a == nil || a.walks > 0 {
		return &readAheadBuffer{indexByKey: map[string]int{}, subjects: map[string][2]int{}}
	}
	clear(a.indexByKey)
	clear(a.subjects)
	a.questions = a.questions[:0]
	clear(a.claims) // which may hold copies outside the blocks
	a.claims = a.claims[:0]
	a.byLog = a.byLog[:0]
	a.usedBlocks = 0
	a.keptBytes = 0
	a.hasStates = false
	return a
}

func (a *readAheadBuffer) hasAll(questions []assertion.Question) bool {
	return !slices.ContainsFunc(questions, func(q assertion.Question) bool {
		_, known := a.find(question(q.Subject, q.Predicate))
		return !known
	})
}

// find returns the question with a key, and whether it has been looked for. Then nil means that it has no claims.
func (a *readAheadBuffer) find(q []byte) (_ *aheadQuestion, known bool) {
	if a == nil {
		return nil, false
	}
	if i, ok := a.indexByKey[string(q)]; ok {
		return &a.questions[i], true
	}
	_, known = a.subjects[string(q[:bytes.IndexByte(q, 0)])]
	return nil, known
}

// hasReadAhead reports whether ReadAhead has listed the claims on the question with a key.
func (v *View) hasReadAhead(q []byte) bool {
	if v.pass == nil {
		return false
	}
	listed, _ := v.pass.ahead.find(q)
	return listed != nil && !listed.skipped
}

func (a *readAheadBuffer) add(q aheadQuestion) {
	a.indexByKey[q.key], a.questions = len(a.questions), append(a.questions, q)
}

func (a *readAheadBuffer) full() bool {
	return max(len(a.claims), len(a.questions), len(a.subjects)) >= aheadClaims
}

// listAhead reads the keys of the claims on some questions, as far as there is room.
func (v *View) listAhead(questions []assertion.Question) error {
	a, c := v.pass.ahead, &v.pass.questions
	for _, q := range questions {
		prefix, first := key(spaceQuestion, question(q.Subject, q.Predicate)), len(a.questions)
		if q.Predicate == "" {
			prefix = prefix[:len(prefix)-1]
		}
		for ok := c.seek(v, prefix, 1, nearKeys); ok && bytes.HasPrefix(c.Key(), prefix) && !a.full(); ok = c.err == nil && c.Valid() {
			if len(c.Key()) < 2+orderLen {
				return fmt.Errorf("%w: key %x is too short", ErrCorrupt, c.Key())
			}
			if err := v.listQuestion(q); err != nil {
				return err
			}
		}
		switch {
		case c.err != nil || a.full():
			return c.err
		case q.Predicate == "":
			a.subjects[q.Subject] = [2]int{first, len(a.questions)}
		case first == len(a.questions):
			a.add(aheadQuestion{key: string(prefix[1:])})
		}
	}
	return nil
}

// listQuestion lists the question that the pass stands at, and moves behind it. It skips a large one, one whose
// claims are mostly hidden, and a reserved one that was not asked for by name.
func (v *View) listQuestion(asked assertion.Question) (err error) {
	a, c := v.pass.ahead, &v.pass.questions
	length := len(c.Key())
	q := aheadQuestion{key: string(c.Key()[1 : length-orderLen]), from: len(a.claims)}
	q.skipped = asked.Predicate == "" && assertion.IsReserved(q.predicate(asked.Subject))
	for ok := true; ok && len(c.Key()) == length && string(c.Key()[1:length-orderLen]) == q.key; ok = c.next() {
		listed := len(a.claims) - q.from
		q.mostlyHidden, err = v.isMostlyHidden(&q, listed+1)
		if err != nil {
			return err
		}

		q.skipped = q.skipped || q.mostlyHidden || listed == aheadOfQuestion
		if q.skipped {
			a.claims = a.claims[:q.from]
			c.seek(v, upperBound(c.Key()[:length-orderLen]), 1, 1)
			break
		}
		a.claims = append(a.claims, aheadClaim{order: orderKey(c.Key()[length-orderLen:])})
	}
	q.to = len(a.claims)
	a.add(q)
	return nil
}

// isMostlyHidden reports whether more than half of so many claims on a question must be hidden. To find out, it may
// read the question's state. It does not look in an index in which no import has withdrawn a claim.
func (v *View) isMostlyHidden(q *aheadQuestion, claims int) (bool, error) {
	if claims <= hiddenBeforeSkip || v.db.used.lacks(aboutVisibility) {
		return false, nil
	}
	if _, ok := v.firstUnknownIndex(); !ok {
		return false, nil
	}

	if err := v.readStateAhead(q); err != nil {
		return false, err
	}
	if len(q.state) == 0 {
		return true, nil
	}

	t, err := decodeQuestionState(q.state)
	if err != nil {
		return false, err
	}
	visible, known := t.visibleClaims()
	return known && claims > 2*visible, nil
}

// readStateAhead fills in the state of a question, unless it is there.
func (v *View) readStateAhead(q *aheadQuestion) error {
	if len(q.state) > 0 {
		return nil
	}

	raw, err := v.seekState(questionStateKey([]byte(q.key)))
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return err
	}
	q.state = v.pass.ahead.keep(raw)
	return nil
}

func (q *aheadQuestion) predicate(subject string) string {
	return q.key[min(len(subject)+1, len(q.key)-1) : len(q.key)-1]
}

// fetchAhead fills in the stored form of the claims, as far as there is room.
func (v *View) fetchAhead() error {
	a := v.pass.ahead
	for i := range a.claims {
		a.byLog = append(a.byLog, &a.claims[i])
	}
	slices.SortFunc(a.byLog, func(x, y *aheadClaim) int { return bytes.Compare(y.order[8:], x.order[8:]) })
	var last assertion.Position
	for _, claim := range a.byLog {
		if a.keptBytes > aheadBytes {
			break
		}
		s := claim.order.seq()
		at, steps := s.position(), 0
		if at.Index == last.Index && at.Offset-last.Offset <= nearKeys {
			steps = nearKeys
		}
		c, k := &v.pass.claims[at.Index/entriesPerCursor%claimCursors], claimKey(s)
		last = at
		if !c.seek(v, k, 1, steps) || !bytes.Equal(c.Key(), k) {
			return cmp.Or(c.err, fmt.Errorf("%w: claim %x is missing", ErrCorrupt, s))
		}
		raw, err := c.ValueAndErr()
		if err != nil {
			return err
		}
		claim.stored = a.keep(raw)
	}
	return nil
}

// keep returns a copy that lasts until the buffer is emptied. One growing slice would copy each claim several times.
func (a *readAheadBuffer) keep(raw []byte) []byte {
	a.keptBytes += len(raw)
	if len(raw) > aheadBlock/4 {
		return bytes.Clone(raw)
	}
	if a.usedBlocks == 0 || len(a.blocks[a.usedBlocks-1])+len(raw) > aheadBlock {
		if a.usedBlocks == len(a.blocks) {
			a.blocks = append(a.blocks, make([]byte, 0, min(a.keptBytes, aheadBlock))) // only the first one grows
		}
		a.blocks[a.usedBlocks] = a.blocks[a.usedBlocks][:0]
		a.usedBlocks++
	}
	block := append(a.blocks[a.usedBlocks-1], raw...)
	a.blocks[a.usedBlocks-1] = block
	return slices.Clip(block[len(block)-len(raw):])
}

// beginAhead makes an iterator walk the claims of ReadAhead. It reports false if they are not those of its filter.
func (it *Iterator) beginAhead() bool {
	p, f := it.view.pass, &it.filter
	if p == nil || f.SubjectPrefix || f.Subject == "" || f.Predicate == "" {
		return false
	}
	q, known := p.ahead.find(question(f.Subject, f.Predicate))
	if q != nil && q.mostlyHidden {
		return it.beginOnCandidates()
	}
	if q == nil || q.skipped {
		return known && q == nil
	}
	it.from, it.ahead = p.ahead, p.ahead.claims[q.from:q.to]
	it.from.walks++
	for f.AsOf != nil && !f.Timed && len(it.ahead) > 0 && it.ahead[0].order.timestamp() > *f.AsOf {
		it.ahead = it.ahead[1:]
	}
	return true
}

// predicatesOf is StatedPredicates for a subject that was read as a whole.
func (a *readAheadBuffer) predicatesOf(subject string, limit int) (predicates []string, known bool) {
	if a == nil {
		return nil, false
	}
	run, known := a.subjects[subject]
	predicates = slices.Grow(predicates, run[1]-run[0])
	for i := run[0]; i < run[1] && len(predicates) < limit; i++ {
		predicates = append(predicates, a.questions[i].predicate(subject))
	}
	return predicates, known
}

// stateOf returns the encoded questionState under a key, or pebble.ErrNotFound. If the question was read
// ahead, the states of all those are read in their order.
func (v *View) stateOf(k []byte) ([]byte, error) {
	if v.pass == nil {
		return v.rememberedState(k)
	}
	a := v.pass.ahead
	q, known := a.find(k[2:])
	if !known {
		return v.seekState(k)
	}
	for i := 0; !a.hasStates && i < len(a.questions); i++ {
		if err := v.readStateAhead(&a.questions[i]); err != nil {
			return nil, err
		}
	}
	a.hasStates = true
	if q == nil || len(q.state) == 0 {
		return nil, pebble.ErrNotFound
	}
	return q.state, nil
}

// rememberedState is stateOf without a pass. One answer looks at the state of its question several times.
func (v *View) rememberedState(k []byte) ([]byte, error) {
	if !v.committed() {
		return v.db.get(v.snapshot, k)
	}
	if !bytes.Equal(k, v.lastState.key) {
		raw, err := v.db.get(v.snapshot, k)
		if err != nil {
			return nil, err
		}
		v.lastState.key, v.lastState.value = k, raw
	}
	return v.lastState.value, nil
}

func (v *View) seekState(k []byte) ([]byte, error) {
	c := &v.pass.states
	if !c.seek(v, k, 2, nearKeys) || !bytes.Equal(c.Key(), k) {
		return nil, v.db.checkCorruption(cmp.Or(c.err, pebble.ErrNotFound))
	}
	raw, err := c.ValueAndErr()
	return raw, v.db.checkCorruption(err)
}

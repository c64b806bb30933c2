package index

import (
	"bytes"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// The answer to a write names the other claims of its agent on the question. The writer has just
// had that question in its cache, so readers ask there before they search Pebble. These kinds of
// keys exist only in the cache.
const (
	cachedSaid      = 'S' // question, agent → order and value of each of its statements
	cachedIrregular = 'I' // question: its lists are incomplete
)

const (
	saidLen = orderLen + len(valueID{})
	// fewSaid is the length beyond which an agent's list is given up.
	fewSaid = 12
)

// noteSource adds the statement of a source to the list of its agent. The lists of a question
// hold as long as each of its sources has one plain claim with one signer.
func (c *supportCache) noteSource(question seq, raw []byte) (err error) {
	var record sourceRecord
	if len(raw) > 0 {
		if record, err = decodeSource(raw); err != nil {
			return err
		}
	}
	if len(raw) == 0 || record.kept > 0 {
		c.noteIrregular(question)
		return nil
	}
	k := supportKey(cachedSaid, question[:], record.agent[:])
	if list, known := c.list(k, fewSaid*saidLen); known && !bytes.Contains(list, record.only.order[:]) {
		c.scratch = append(append(append(c.scratch[:0], list...), record.only.order[:]...), record.only.value[:]...)
		c.store(k, c.scratch)
	}
	return nil
}

func (c *supportCache) noteIrregular(question seq) {
	if k := supportKey(cachedIrregular, question[:]); c.complete(k) {
		c.store(k, []byte{1})
	}
}

// questionID returns the number of a question with sums, if the cache has it.
func (c *supportCache) questionID(q []byte) (id seq, known bool) {
	raw, known := c.load(questionStateKey(q))
	n := numberReader{b: raw}
	decodeHiddenRange(&n)
	if !known || len(n.b) < seqLen || n.b[0] == inlineMark {
		return id, false
	}
	return seq(n.b), true
}

// copyOf returns the value of a key in the newest state that the writer has seen, if the cache has it.
func (c *supportCache) copyOf(k []byte) (value []byte, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	value, known = c.load(k)
	return bytes.Clone(value), known && len(value) > 0
}

// statementsOf returns what an agent says on a question, for a view at a log index. That is complete in
// the common case, in which each source has one plain claim with one signer. The statements have
// only their order and value, and may include claims that became visible after the view.
func (c *supportCache) statementsOf(q []byte, agent assertion.AgentID, applied uint64) (said []statement, complete bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	id, known := c.questionID(q)
	if !known || id.position().Index > applied {
		return nil, false
	}
	if _, regular := c.list(supportKey(cachedIrregular, id[:]), 0); !regular {
		return nil, false
	}
	list, known := c.list(supportKey(cachedSaid, id[:], agent[:]), fewSaid*saidLen)
	if !known {
		return nil, false
	}
	for one := range slices.Chunk(list, saidLen) {
		if o := orderKey(one); o.seq().position().Index <= applied {
			said = append(said, statement{order: o, value: valueID(one[orderLen:])})
		}
	}
	return said, true
}

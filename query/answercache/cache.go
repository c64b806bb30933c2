package answercache

import (
	"bytes"
	"hash/maphash"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/label"
)

const (
	// bytesPerAnswer is about what a kept answer takes beside its content.
	bytesPerAnswer = 256
	// leastAnswers keeps a few large answers from taking the room of all others.
	leastAnswers = 16
	// indexField begins the last field of an encoded answer, which belongs to the read.
	indexField = `"index":`
)

// Encoder adds the JSON of an answer and a newline to a buffer.
type Encoder func(*bytes.Buffer, *v1.AnswerResponse) error

// Cache holds encoded answers. It is safe for concurrent use.
type Cache struct {
	encode Encoder
	// room is how many bytes the answers may take.
	room  int
	seed  maphash.Seed
	asked *askedBefore

	mu      sync.Mutex
	answers map[key]*kept
	bytes   int
	progress
}

type key struct {
	scope, subject, predicate string
	short                     bool
}

// kept is an answer and what it depends on. It never changes.
type kept struct {
	// body ends with indexField.
	body  []byte
	cited []assertion.Hash
	// index is that of the view that gave the answer, which holds from the time from to just before until.
	index, from, until uint64
	slots              []slot
}

// New returns a Cache that takes up to so many bytes. If they are too few for its tables, it keeps nothing.
func New(size int64, encode Encoder) *Cache {
	c := &Cache{encode: encode, room: int(size) - tableBytes, seed: maphash.MakeSeed()}
	if c.room > 0 {
		c.asked, c.changed = new(askedBefore), new([slots]uint64)
	}
	return c
}

// Answer adds the answer to a question to an empty buffer. If the read is audited, it returns the claims that the answer
// cites, which the caller must not change. The request must have no option other than OmitPrevious, and the reader must
// be one of the present.
func (c *Cache) Answer(r query.Reader, req query.AnswerRequest, audited bool, into *bytes.Buffer) (cited []assertion.Hash, _ error) {
	k := key{r.Scope, req.Filter.Subject, req.Filter.Predicate, req.OmitPrevious}
	if c.room <= 0 || !c.asked.note(maphash.Comparable(c.seed, k)) || !mayKeep(r, k) {
		answer, err := c.compute(r, req, into)
		if err != nil || !audited {
			return nil, err
		}
		return query.AppendCited(nil, answer), nil
	}

	found, err := c.find(r, k)
	if err != nil {
		return nil, err
	}
	if found == nil {
		return c.computeAndKeep(r, req, k, into)
	}

	into.Write(found.body)
	into.Write(strconv.AppendUint(into.AvailableBuffer(), r.Index(), 10))
	into.WriteString("}\n")
	return found.cited, nil
}

func (c *Cache) compute(r query.Reader, req query.AnswerRequest, into *bytes.Buffer) (*v1.AnswerResponse, error) {
	answer, err := label.Answer(r, req)
	if err != nil {
		return nil, err
	}
	return answer, c.encode(into, answer)
}

func (c *Cache) computeAndKeep(r query.Reader, req query.AnswerRequest, k key, into *bytes.Buffer) ([]assertion.Hash, error) {
	t := newTrace(c, r)
	r.View = t
	answer, err := c.compute(r, req, into)
	if err != nil {
		return nil, err
	}

	cited := query.AppendCited(nil, answer)
	body, isLast := bytes.CutSuffix(into.Bytes(), []byte(strconv.FormatUint(r.Index(), 10)+"}\n"))
	if isLast && bytes.HasSuffix(body, []byte(indexField)) && len(body) <= c.room/leastAnswers && t.covers(req, answer) {
		c.keep(epochOf(r.View), k, &kept{body: bytes.Clone(body), cited: cited, index: r.Index(), from: r.At, until: t.until, slots: t.slots})
	}
	return cited, nil
}

// find returns the answer for a reader, or nil if none is kept that is known to hold.
func (c *Cache) find(r query.Reader, k key) (*kept, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	current, err := c.follow(r.View)
	if err != nil || !current {
		return nil, err
	}

	a := c.answers[k]
	if a == nil || r.Index() < a.index || r.At < a.from || r.At >= a.until || c.outdated(a) {
		return nil, nil
	}
	return a, nil
}

// outdated reports whether the feed has had something that bears on an answer.
func (c *Cache) outdated(a *kept) bool {
	return a.index < c.cleared || slices.ContainsFunc(a.slots, func(s slot) bool { return a.index < c.changed[s] })
}

// keep stores an answer, unless another read has met a change since it was computed.
func (c *Cache) keep(of epoch, k key, a *kept) {
	k.subject, k.predicate = strings.Clone(k.subject), strings.Clone(k.predicate) // they are parts of a request

	c.mu.Lock()
	defer c.mu.Unlock()
	if of != c.epoch || c.outdated(a) {
		return
	}

	c.remove(k)
	if c.answers == nil {
		c.answers = map[key]*kept{}
	}
	c.answers[k] = a
	c.bytes += size(k, a)

	for other := range c.answers {
		if c.bytes <= c.room {
			break
		}
		c.remove(other)
	}
}

func (c *Cache) remove(k key) {
	if a := c.answers[k]; a != nil {
		c.bytes -= size(k, a)
		delete(c.answers, k)
	}
}

func size(k key, a *kept) int {
	return bytesPerAnswer + len(k.subject) + len(k.predicate) + cap(a.body) + cap(a.cited)*len(assertion.Hash{}) + cap(a.slots)*slotBytes
}

// Bytes is the memory of the answers that are kept.
func (c *Cache) Bytes() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.bytes
}

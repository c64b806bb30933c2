package expiry

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/stemedb/stemedb/assertion"
)

// Step is the command by which the leader has some claims removed, and records how far it has come.
type Step struct {
	// Setting is that of the State under which it was planned.
	Setting assertion.Position
	Horizon assertion.Horizon
	Cursor  assertion.Position
	Groups  []Group
}

// Group is whole readings of one stretch. Applying removes all of them, or none if anything has come to hold one.
type Group struct {
	Base      assertion.Position
	Committed uint64
	// Claims has the oldest first, so that no repetition of a value is counted again only to be removed.
	Claims []assertion.Position
}

// Queue holds what has been planned until it goes into steps.
type Queue struct {
	stretches []Stretch
	claims    int
}

// Len is the number of claims in the queue.
func (q *Queue) Len() int { return q.claims }

// Add appends the stretches of a plan.
func (q *Queue) Add(plan *Plan) {
	q.stretches = append(q.stretches, plan.Stretches...)
	for _, s := range plan.Stretches {
		q.claims += len(s.Claims)
	}
}

// Take removes a number of claims from the queue, or a few more to the end of a reading.
func (q *Queue) Take(claims int) (groups []Group) {
	for claims > 0 && len(q.stretches) > 0 {
		s := &q.stretches[0]
		n := min(claims, len(s.Claims))
		for n < len(s.Claims) && s.Claims[n].Timestamp == s.Claims[n-1].Timestamp {
			n++
		}

		group := Group{Base: s.Base, Committed: s.Committed, Claims: make([]assertion.Position, n)}
		for i := range n {
			group.Claims[i] = s.Claims[i].Position
		}
		groups = append(groups, group)

		s.Claims = s.Claims[n:]
		q.claims -= n
		claims -= n
		if len(s.Claims) == 0 {
			*s = Stretch{}
			q.stretches = q.stretches[1:]
		}
	}
	return groups
}

// Append writes a step as the log has it, which is a sequence of unsigned varints. A position is its index and its
// offset, and a list begins with its length.
func (s *Step) Append(b []byte) []byte {
	b = appendPosition(b, s.Setting)
	b = binary.AppendUvarint(b, s.Horizon.Index)
	b = binary.AppendUvarint(b, s.Horizon.Time)
	b = appendPosition(b, s.Cursor)

	b = binary.AppendUvarint(b, uint64(len(s.Groups)))
	for _, g := range s.Groups {
		b = appendPosition(b, g.Base)
		b = binary.AppendUvarint(b, g.Committed)
		b = binary.AppendUvarint(b, uint64(len(g.Claims)))
		for _, p := range g.Claims {
			b = appendPosition(b, p)
		}
	}
	return b
}

func appendPosition(b []byte, p assertion.Position) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, p.Index), uint64(p.Offset))
}

// DecodeStep reads what Append has written.
func DecodeStep(b []byte) (*Step, error) {
	r := stepReader{rest: b}
	s := &Step{Setting: r.position()}
	s.Horizon = assertion.Horizon{Index: r.number(math.MaxUint64), Time: r.number(math.MaxUint64)}
	s.Cursor = r.position()

	for range r.length() {
		g := Group{Base: r.position(), Committed: r.number(math.MaxUint64)}
		for range r.length() {
			g.Claims = append(g.Claims, r.position())
		}
		s.Groups = append(s.Groups, g)
	}

	if r.failed || len(r.rest) > 0 {
		return nil, errors.New("a step of expiry has no known form")
	}
	return s, nil
}

// stepReader reads only zeros once it has failed.
type stepReader struct {
	rest   []byte
	failed bool
}

func (r *stepReader) number(most uint64) uint64 {
	v, n := binary.Uvarint(r.rest)
	if n <= 0 || v > most || n > 1 && r.rest[n-1] == 0 {
		r.rest, r.failed = nil, true
		return 0
	}

	r.rest = r.rest[n:]
	return v
}

func (r *stepReader) length() uint64 { return r.number(uint64(len(r.rest))) }

func (r *stepReader) position() assertion.Position {
	return assertion.Position{Index: r.number(math.MaxUint64), Offset: uint16(r.number(math.MaxUint16))}
}

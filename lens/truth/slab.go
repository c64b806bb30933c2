package truth

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// A Builder holds up to MaxClaims questions, most with one voice. As a million small objects
// they would make each garbage collection of the node several times as long, so they share slabs.
const (
	slabItems = 1024
	slabBytes = 64 << 10
)

type slab[T any] []T

// take returns an empty slice with room for one item.
func (s *slab[T]) take() []T {
	if len(*s) == 0 {
		*s = make([]T, slabItems)
	}
	room := (*s)[:0:1]
	*s = (*s)[1:]
	return room
}

type textSlab struct{ texts *strings.Builder }

// keep returns an equal value, with a short text moved into the slab.
func (s *textSlab) keep(value assertion.ObjectValue) assertion.ObjectValue {
	text, ok := value.Text()
	if !ok || len(text) > slabBytes/8 {
		return value
	}
	if s.texts == nil || s.texts.Len()+len(text) > slabBytes {
		s.texts = new(strings.Builder)
		s.texts.Grow(slabBytes)
	}
	start := s.texts.Len()
	s.texts.WriteString(text)
	return assertion.Text(s.texts.String()[start:])
}

package jobs

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/lens/truth"
)

const (
	// readsPerClaim bounds the claims that a sample reads, as a multiple of those that it may keep.
	readsPerClaim = 5
	// maxSampledOnQuestion bounds the claims of one question in a sample, newest first.
	maxSampledOnQuestion = 1000
	// maxTurn bounds the claims that one source offers at a time.
	maxTurn = 256
)

// sampler chooses what is learnt from where there are too many claims. It takes whole questions,
// because a claim says nothing about its source without those of the others.
type sampler struct {
	view    *index.View
	builder *truth.Builder
	step    func() error

	// room and reads are how many more claims may be kept and read.
	room, reads int
	taken       map[assertion.Hash]struct{}
	// cut says that a question had too many claims.
	cut bool
}

// turn is where a source, or with a zero filter the whole database, has got to.
type turn struct {
	filter assertion.Filter
	cursor string
}

// sample passes on up to most claims, and reports whether those are all that can be compared. The
// sources take turns to offer their newest questions, so that a small or old one is heard as well
// as a large one. The newest questions overall come first, with a tenth of the room, for the
// signers that cite another source each time.
func (s *sampler) sample(most int) (complete bool, err error) {
	s.room, s.reads, s.taken = most, readsPerClaim*most, map[assertion.Hash]struct{}{}
	for newest, more := new(turn), true; more && 10*s.room > 9*most && 10*s.reads > 9*readsPerClaim*most; {
		if more, err = s.offer(newest, min(1+most/100, maxTurn)); err != nil {
			return false, err
		}
	}
	every := assertion.HashPrefix{Last: assertion.Hash(bytes.Repeat([]byte{math.MaxUint8}, len(assertion.Hash{})))}
	sources, err := s.view.SourceHashes(every, most)
	if err != nil {
		return false, err
	}
	turns := make([]turn, len(sources))
	for i := range sources {
		turns[i].filter.Source = &sources[i]
	}
	for size := 1; len(turns) > 0; size = min(2*size, maxTurn) {
		waiting := turns[:0]
		for _, t := range turns {
			more, err := s.offer(&t, size)
			if err != nil || s.full() {
				return false, err
			}
			if more {
				waiting = append(waiting, t)
			}
		}
		turns = waiting
	}
	return !s.cut && len(sources) < most, nil
}

func (s *sampler) full() bool { return s.room <= 0 || s.reads <= 0 }

// offer takes the questions of a turn's next claims, and reports whether it has more.
func (s *sampler) offer(t *turn, size int) (more bool, err error) {
	claims, next, err := s.view.Page(t.filter, t.cursor, size)
	t.cursor, s.reads = next, s.reads-len(claims)
	for _, c := range claims {
		if err == nil && !s.full() {
			err = cmp.Or(s.take(c), s.step())
		}
	}
	return next != "", err
}

// take passes on the claims on the question of one, unless there is nothing to compare.
func (s *sampler) take(offered *assertion.Claim) error {
	rules := s.builder.RulesOf(offered.Predicate)
	if !truth.Comparable(offered, rules.Description) {
		return nil
	}
	id := truth.QuestionID(rules.Question(offered.Subject, offered.Predicate))
	if _, taken := s.taken[id]; taken {
		return nil
	}
	s.taken[id] = struct{}{}
	questions, err := namesOf(s.view, offered.Subject, offered.Predicate, rules.Description)
	if err != nil {
		return err
	}
	claims, cut, err := claimsOn(s.view, questions, maxSampledOnQuestion)
	if s.reads, s.cut = s.reads-len(claims), s.cut || cut; err != nil || len(claims) == 1 && len(claims[0].Signatures) == 1 {
		return err
	}
	slices.SortFunc(claims, assertion.NewestFirst)
	for _, c := range claims[:min(len(claims), s.room)] {
		s.builder.Add(c)
	}
	s.room -= len(claims)
	return nil
}

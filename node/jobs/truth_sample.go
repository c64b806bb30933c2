package jobs

import (
	"bytes"
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/truth"
)

const (
	// readsPerClaim bounds the claims that a sample reads, as a multiple of those that it may keep.
	readsPerClaim = 5
	// maxSampledOnQuestion bounds the claims of one question in a sample, newest first.
	maxSampledOnQuestion = 1000
	// maxOffered bounds the claims that one source offers at a time.
	maxOffered = 256
	// sampledTogether is how many questions are listed and read at once.
	sampledTogether = 1024
	// stepsPerFork is after how many steps a fork is renewed. A fork keeps its memtable after that was flushed, and the
	// cache of blocks shrinks by as much. On a busy node learning is slow, so a few thousand steps can outlast two flushes.
	stepsPerFork = 256
)

// sampler chooses what is learnt from. Where there are many claims it takes whole questions,
// because a claim says nothing about its source without those of the others.
type sampler struct {
	view    *index.View
	builder *truth.Builder
	// pause is called at each step, and may let other work run.
	pause func() error
	// fork reads faster than the view, but keeps memory in use. It was made so many steps ago.
	fork  *index.View
	steps int
	// unread is the first error in reading the rules of a predicate.
	unread error

	// room and reads are how many more claims may be kept and read.
	room, reads int
	taken       map[assertion.Hash]struct{}
	// cut says that a question had too many claims.
	cut bool
}

// collect fills a new builder with all claims if there are up to most, else with all that can be
// compared if those fit, and else with a sample.
func (s *sampler) collect(most int) (err error) {
	if err := s.begin(most); err != nil {
		return err
	}
	if s.view.Count() <= uint64(most) {
		it := s.view.Scan(assertion.Filter{})
		for err == nil && it.Next() && s.builder.Add(it.Claim()) {
			err = s.step()
		}
		return cmp.Or(errors.Join(err, it.Close()), s.unread)
	}
	fits, err := s.takeAll(most)
	complete := !s.cut
	if err == nil && !fits {
		if err = s.begin(most); err == nil {
			complete, err = s.sample(most)
		}
	}
	s.builder.Sampled = !complete
	return cmp.Or(err, s.unread)
}

func (s *sampler) begin(most int) error {
	labels, err := s.view.Labels()
	s.room, s.reads, s.taken, s.cut = most, readsPerClaim*most, map[assertion.Hash]struct{}{}, false
	s.builder = truth.NewBuilder(labels)
	s.builder.BySource = true
	s.builder.Rules = func(predicate string) lens.Rules {
		rules, err := rulesOf(s.view, predicate)
		s.unread = cmp.Or(s.unread, err)
		if rules.Alias != nil {
			predicates := assertion.PredicateNames(predicate, rules.Description)
			rules.Alias = func(value string) string { return s.fork.CommonValue(predicates, value) }
			rules.SubjectAlias = func(name string) string { return s.fork.CommonName(name) }
		}
		return rules
	}
	return cmp.Or(err, s.renewFork())
}

// step comes between small pieces of the work.
func (s *sampler) step() (err error) {
	s.steps++
	if s.steps > stepsPerFork {
		err = s.renewFork()
	}
	return cmp.Or(err, s.pause())
}

func (s *sampler) renewFork() error {
	err := s.close()
	s.fork, s.steps = s.view.Fork().(*index.View), 0 //nolint:forcetypeassert // as Fork promises
	return err
}

func (s *sampler) close() error {
	if s.fork == nil {
		return nil
	}
	return s.fork.Close()
}

// takeAll passes on every question that has something to compare, in the order of their names, unless
// they have too many claims. A question with a single claim is not read.
func (s *sampler) takeAll(most int) (fits bool, err error) {
	if s.view.Count() > uint64(s.reads) {
		return false, nil
	}
	least := 0
	err = s.walk(func(page []index.QuestionSize) (bool, error) {
		for _, q := range page {
			if q.Claims > 1 {
				least += min(q.Claims, maxSampledOnQuestion)
			}
		}
		return least < most, nil
	})
	if err != nil || least >= most {
		return false, err
	}
	err = s.walk(func(page []index.QuestionSize) (bool, error) {
		var offered []assertion.Question
		for _, q := range page {
			names, err := s.namesOf(q.Question)
			if err != nil {
				return false, err
			}
			if !q.Plain || q.Claims > 1 || len(names) > 1 {
				offered = append(offered, q.Question)
			}
		}
		err := s.take(offered)
		return !s.full(), err
	})
	return !s.full(), err
}

// walk visits pages of the questions whose values can be compared, until visit returns false.
func (s *sampler) walk(visit func([]index.QuestionSize) (bool, error)) error {
	for after := (assertion.Question{}); ; {
		page, err := s.view.QuestionSizes(after, sampledTogether)
		err = cmp.Or(err, s.step())
		if err != nil || len(page) == 0 {
			return err
		}
		after = page[len(page)-1].Question
		page = slices.DeleteFunc(page, func(q index.QuestionSize) bool {
			return assertion.IsReserved(q.Predicate) || !truth.ComparableOn(q.Predicate, s.builder.RulesOf(q.Predicate).Description)
		})
		if more, err := visit(page); err != nil || !more {
			return err
		}
	}
}

func (s *sampler) namesOf(q assertion.Question) ([]assertion.Question, error) {
	return namesOf(s.fork, q.Subject, q.Predicate, s.builder.RulesOf(q.Predicate).Description)
}

func (s *sampler) canCompare(c *assertion.Claim) bool {
	return truth.Comparable(c, s.builder.RulesOf(c.Predicate).Description)
}

// sourceCursor is where a source, or with a zero filter the whole database, has got to.
type sourceCursor struct {
	filter assertion.Filter
	cursor string
}

// sample passes on up to most claims, and reports whether those are all that can be compared. The
// sources take turns to offer their newest questions, so that a small or old one is heard as well
// as a large one. The newest questions overall come first, with a tenth of the room, for the
// signers that cite another source each time.
func (s *sampler) sample(most int) (complete bool, err error) {
	for newest, more := new(sourceCursor), true; more && 10*s.room > 9*most && 10*s.reads > 9*readsPerClaim*most; {
		if more, err = s.offer(newest, min(1+most/100, maxOffered)); err != nil {
			return false, err
		}
	}
	every := assertion.HashPrefix{Last: assertion.Hash(bytes.Repeat([]byte{math.MaxUint8}, len(assertion.Hash{})))}
	sources, err := s.view.SourceHashes(every, most)
	if err != nil {
		return false, err
	}
	cursors := make([]sourceCursor, len(sources))
	for i := range sources {
		cursors[i].filter.Source = &sources[i]
	}
	for size := 1; len(cursors) > 0; size = min(2*size, maxOffered) {
		waiting := cursors[:0]
		for _, t := range cursors {
			more, err := s.offer(&t, size)
			if err != nil || s.full() {
				return false, err
			}
			if more {
				waiting = append(waiting, t)
			}
		}
		cursors = waiting
	}
	return !s.cut && len(sources) < most, nil
}

func (s *sampler) full() bool { return s.room <= 0 || s.reads <= 0 }

// offer takes the questions of a cursor's next claims, and reports whether it has more.
func (s *sampler) offer(t *sourceCursor, size int) (more bool, err error) {
	claims, next, err := s.view.Page(t.filter, t.cursor, size)
	t.cursor, s.reads = next, s.reads-len(claims)
	var offered []assertion.Question
	for _, c := range claims {
		if s.canCompare(c) {
			offered = append(offered, assertion.Question{Subject: c.Subject, Predicate: c.Predicate})
		}
	}
	return next != "", cmp.Or(err, s.step(), s.take(offered))
}

// take passes on the claims on some questions while there is room, except where there is nothing to compare.
func (s *sampler) take(offered []assertion.Question) error {
	var wanted [][]assertion.Question
	for _, q := range offered {
		rules := s.builder.RulesOf(q.Predicate)
		id := truth.QuestionID(rules.Question(q.Subject, q.Predicate))
		if _, taken := s.taken[id]; taken {
			continue
		}
		names, err := s.namesOf(q)
		if err != nil {
			return err
		}
		s.taken[id], wanted = struct{}{}, append(wanted, names)
	}
	ahead := slices.Concat(wanted...)
	slices.SortFunc(ahead, assertion.Question.Compare)
	err := s.fork.ReadAhead(ahead)
	for i := 0; i < len(wanted) && err == nil && !s.full(); i++ {
		err = cmp.Or(s.add(wanted[i]), s.step())
	}
	return err
}

// add passes on the claims on one question, given all its names.
func (s *sampler) add(names []assertion.Question) error {
	claims, cut, err := claimsOn(s.fork, names, maxSampledOnQuestion)
	s.reads, s.cut = s.reads-len(claims), s.cut || cut
	if err != nil || len(claims) == 1 && len(claims[0].Signatures) == 1 || !slices.ContainsFunc(claims, s.canCompare) {
		return err
	}
	slices.SortFunc(claims, assertion.NewestFirst)
	for _, c := range claims[:min(len(claims), s.room)] {
		s.builder.Add(c)
	}
	s.room -= len(claims)
	return nil
}

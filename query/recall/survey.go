package recall

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/query"
)

const (
	// maxSurveyed bounds the claims and names that one request reads, and maxOfSubject those of one subject.
	maxSurveyed, maxOfSubject = 12_000, 5000
	// maxValues bounds the values that are kept of one question, and maxValueBytes the size of one.
	maxValues, maxValueBytes = 50, 200
	subjectsInPage           = 32
	// userSubject is the speaker's name in most chats. It is read first, since it comes late in the alphabet.
	userSubject = "user"
)

// survey lists the questions of some subjects, with the values that they have ever had. It answers none of them.
type survey struct {
	query.Reader
	// questions are in the order in which they were found.
	questions []*history
	byName    map[assertion.Question]*history
	// subjects and scopes are those that were read.
	subjects, scopes map[string]bool
	// extracted says that one of the claims was drawn from a text.
	extracted bool
	// left is how much more may be read.
	left int
}

// history is what has been claimed on one question.
type history struct {
	assertion.Question
	// newest is the timestamp of the newest visible claim.
	newest uint64
	// answered says that there is a visible claim or a decision.
	answered bool
	// lasting says that a claim matters however old it is. So does whatever has corrected or updated it.
	lasting bool
	// timed says that a visible claim has a period.
	timed bool
	// doubtful says that a value may be outdated or disputed.
	doubtful bool
	// values are the distinct statements, the newest first.
	values []statement
}

// statement is a value as one claim has stated it.
type statement struct {
	claim                   assertion.Hash
	value                   assertion.ObjectValue
	denies, hidden, derived bool
}

func newSurvey(r query.Reader) *survey {
	return &survey{Reader: r, byName: map[assertion.Question]*history{}, subjects: map[string]bool{}, scopes: map[string]bool{}, left: maxSurveyed}
}

// exhausted reports whether something may have been left unread.
func (s *survey) exhausted() bool { return s.left <= 0 }

// readScope reads the subjects with a prefix, and the decisions on them.
func (s *survey) readScope(prefix string) error {
	if s.scopes[prefix] || !s.Sees(prefix) {
		return nil
	}
	s.scopes[prefix] = true
	if err := s.readSubject(prefix + userSubject); err != nil {
		return err
	}
	for after, more := "", true; more && !s.exhausted(); {
		subjects, err := s.View.SubjectsAfter(prefix, after, subjectsInPage)
		if err != nil {
			return err
		}
		for _, subject := range subjects {
			if err := s.readSubject(subject); err != nil {
				return err
			}
			after = subject
		}
		s.left--
		more = len(subjects) == subjectsInPage
		if assertion.IsPassageSubject(after) { // skip the other passages, which may be many more than the facts
			after = after[:strings.LastIndex(after, passagePrefix)] + passagePrefix + "ffffffffffffffff$"
		}
	}
	return s.readDecisions(prefix)
}

// readDecisions adds the questions with a decision, which may answer one without any claim.
func (s *survey) readDecisions(begin string) error {
	if s.exhausted() {
		return nil
	}
	decisions, err := s.View.Settlements(begin, assertion.Question{}, query.Forever, s.left)
	if err != nil {
		return err
	}
	s.left -= len(decisions)
	for _, d := range decisions {
		if !assertion.IsReserved(d.Entry.Predicate) && !d.Entry.EndedBy(s.At) {
			h := s.history(assertion.Question{Subject: d.Entry.Subject, Predicate: d.Entry.Predicate})
			h.answered, h.doubtful = true, true
		}
	}
	return nil
}

// readSubject reads the claims on one subject, including those that were withdrawn.
func (s *survey) readSubject(subject string) error {
	if s.subjects[subject] || s.exhausted() || assertion.IsReservedSubject(subject) {
		return nil
	}
	s.subjects[subject] = true
	aliased := s.View.CommonName(subject) != ""
	all := assertion.Filter{Subject: subject, Superseded: true, Retracted: true}
	complete, err := s.Walk(all, min(s.left, maxOfSubject), func(c *assertion.Claim) bool {
		s.left--
		if !c.Transition() && !assertion.IsReserved(c.Predicate) && !assertion.IsAgentName(c.Subject, c.Predicate) && !extracted.AsksToForget(&c.Assertion) {
			h := s.history(assertion.Question{Subject: subject, Predicate: c.Predicate})
			h.add(c)
			s.extracted = s.extracted || len(c.DerivedFrom) > 0
			h.doubtful = h.doubtful || aliased // the rival may stand under another name
		}
		return true
	})
	s.left--
	if complete || err != nil {
		return err
	}
	// A question with very many claims must not hide the others.
	predicates, err := s.View.Predicates(subject, maxOfSubject)
	for _, predicate := range slices.DeleteFunc(predicates, assertion.IsReserved) {
		s.history(assertion.Question{Subject: subject, Predicate: predicate}).answered = true
	}
	return err
}

func (s *survey) history(q assertion.Question) *history {
	if s.byName[q] == nil {
		s.byName[q] = &history{Question: q}
		s.questions = append(s.questions, s.byName[q])
	}
	return s.byName[q]
}

// historiesOf returns what is known of a question under each of its names. whole says that the survey has read their subjects.
func (s *survey) historiesOf(q assertion.Question) (found []*history, whole bool, _ error) {
	subjects, err := query.SubjectField.Joined(s.Reader, q.Subject)
	if err != nil {
		return nil, false, err
	}

	predicates, _, err := s.PredicateNames(q.Predicate)
	if err != nil {
		return nil, false, err
	}

	whole = true
	for _, subject := range subjects {
		if err := s.readSubject(subject); err != nil {
			return nil, false, err
		}
		whole = whole && s.subjects[subject]

		for _, predicate := range predicates {
			if h := s.byName[assertion.Question{Subject: subject, Predicate: predicate}]; h != nil {
				found = append(found, h)
			}
		}
	}
	return found, whole, nil
}

// shareLasting makes a question lasting under all its names, since a correction may stand under another one.
func (s *survey) shareLasting() error {
	for _, h := range slices.Clone(s.questions) {
		if !h.lasting || h.answered {
			continue
		}

		named, _, err := s.historiesOf(h.Question)
		if err != nil {
			return err
		}
		for _, other := range named {
			other.lasting = true
		}
	}
	return nil
}

func (h *history) add(c *assertion.Claim) {
	said := c.Qualifiers()
	stated := statement{claim: c.Hash, value: c.Object, denies: said.Denies, hidden: !c.Visible() || c.SourceRetracted, derived: len(c.DerivedFrom) > 0}
	if !stated.hidden {
		h.answered, h.newest = true, max(h.newest, c.Timestamp)
		h.timed = h.timed || said.Timed()
	}
	h.lasting = h.lasting || extracted.Lasting(&c.Assertion)
	known := slices.ContainsFunc(h.values, func(other statement) bool {
		return other.value == stated.value && other.denies == stated.denies && other.hidden == stated.hidden
	})
	if !known && len(c.Object.String()) <= maxValueBytes {
		h.values = paging.First(append(h.values, stated), maxValues)
	}
	h.doubtful = h.doubtful || stated.hidden || said.Until != nil || len(h.values) > 1
}

package history

import (
	"cmp"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// Moment is a log entry, or with the index 0 the beginning of a second, at which periods begin and end.
type Moment struct{ At, Index uint64 }

func (m Moment) compare(other Moment) int {
	return cmp.Or(cmp.Compare(m.At, other.At), cmp.Compare(m.Index, other.Index))
}

func latest(a, b Moment) Moment {
	if a.compare(b) < 0 {
		return b
	}
	return a
}

// Request says how the past of a question is read, and between which times.
type Request struct {
	query.Ask
	Lens     lens.Lens
	From, To uint64
	// valuesOnly says that the caller compares nothing but the values of answers.
	valuesOnly bool
	// skipsRepetitions lets such a caller do without some claims, as repetitions.go explains.
	skipsRepetitions bool
}

// History is the past of one question. Close it before the view of its Reader.
type History struct {
	r   query.Reader
	req Request
	// Truncated says that the question has more claims or names than were followed.
	Truncated bool

	// subjects and predicates are all names that it has had, and aliases has the entries that joined or parted its subjects.
	subjects, predicates []string
	aliases              []assertion.Recorded[*assertion.Alias]
	// claims are all under those names, whatever has become of them, the oldest first.
	claims []*claim
	// skipped counts the repetitions that are not among them, and mayGuess says that those may differ widely in confidence.
	skipped  int
	mayGuess bool
	// originals are the claims that they are derived from, or whose stage they change.
	originals map[assertion.Hash]bool
	traits

	// events are in the order of time, and starts has the index of the first one of each moment. The first moment is
	// that of req.From, and the last is in the second req.To.
	events []event
	starts []int
	// forgetsFrom is the moment from which on an answer may lack old values, or zero.
	forgetsFrom Moment

	// open are the answers whose views are not closed yet.
	open []*Answer
}

// traits say what has ever been true of a question.
type traits struct {
	// many and changes are as in its schema.
	many, changes  bool
	decided, lists bool
	// expired says that it has a horizon.
	expired bool
	// keysChanged says that a signing key that it may depend on was rotated or revoked.
	keysChanged bool
	// readsMore says that one of the answers so far has depended on more than claims, such as on votes.
	readsMore bool
}

// Load reads the history of the question of a request.
func Load(r query.Reader, req Request) (*History, error) {
	asked := assertion.Question{Subject: req.Filter.Subject, Predicate: req.Filter.Predicate}
	histories, err := loadSome(r, req, []question{{Question: asked}})
	if err != nil {
		return nil, err
	}
	return histories[0].finish()
}

// CloseOthers closes the views of all answers but some. A caller that goes through many moments does so now and then.
func (h *History) CloseOthers(kept ...*Answer) (err error) {
	h.open = slices.DeleteFunc(h.open, func(a *Answer) bool {
		if slices.Contains(kept, a) {
			return false
		}

		err = errors.Join(err, a.reader.Whole.Close())
		return true
	})
	return err
}

// Close closes the views of all answers.
func (h *History) Close() error { return h.CloseOthers() }

package changes

import (
	"context"
	"errors"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

// diffState is one of the two states of a diff.
type diffState struct {
	// param is the parameter that has given at, the time at which its answers are read.
	param string
	at    uint64
	// It ends with a log index, if that is not 0. Otherwise it is what was known at that time if past, or else the present.
	index uint64
	past  bool
	// later says that it is the later state, whose index open moves to the end of a publication. The earlier one stays,
	// so that no diff passes over a publication that its client has not seen.
	later bool
}

// open returns a Reader of the state, and what closes it.
func (s *diffState) open(ctx context.Context, e *query.Engine, o query.Options) (_ query.Reader, closeIt func() error, _ error) {
	o.At = s.at
	if s.index != 0 {
		o.Consistency.After = s.index
		o.Consistency.MinIndex = max(o.Consistency.MinIndex, s.index)
	} else if s.past {
		o.Consistency.KnownAt = &s.at
	}

	r, err := e.Reader(ctx, o)
	if err != nil {
		return r, nil, InTimeField(s.param, err)
	}
	if s.index == 0 {
		return r, r.View.Close, nil
	}

	if s.later {
		s.index, err = afterPublication(r.View, s.index)
		if err != nil {
			return r, nil, errors.Join(err, r.View.Close())
		}
	}

	past := r.AtIndex(s.index)
	return past, func() error { return errors.Join(past.Whole.Close(), r.View.Close()) }, nil
}

// InTimeField blames a parameter for a commit time that was refused. Other errors stay as they are.
func InTimeField(param string, err error) error {
	if errors.Is(err, cluster.ErrFutureState) || errors.Is(err, cluster.ErrLogAhead) {
		return fault.InField(param, err)
	}
	return err
}

// afterPublication moves a log index that lies inside a finished publication to its end. The last slices may have
// no event, so a client that follows the feed could not name that index.
func afterPublication(view query.View, index uint64) (uint64, error) {
	for index <= view.PublishedThrough() {
		published, err := view.PublishedThroughAt(index)
		if err != nil || published == index {
			return index, err
		}

		first, last := index+1, view.Applied().Index
		for first < last {
			middle := first + (last-first)/2
			published, err := view.PublishedThroughAt(middle)
			if err != nil {
				return 0, err
			}

			if published < index {
				first = middle + 1
			} else {
				last = middle
			}
		}
		index = first // where the next publication may have begun
	}
	return index, nil
}

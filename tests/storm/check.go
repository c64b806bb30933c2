package storm

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/disk"
	"github.com/stemedb/stemedb/tests/testkit/history"
)

// judgeTime is how long porcupine may look at a history.
const judgeTime = 2 * time.Minute

// Errors that a storm ends with.
var (
	// ErrLost means that an acknowledged claim is not there.
	ErrLost = errors.New("LOST")
	// ErrDoubled means that a claim counts more than once.
	ErrDoubled = errors.New("DOUBLED")
	// ErrDiverged means that two nodes hold different states at the same log index.
	ErrDiverged = errors.New("DIVERGED")
)

// converge waits until all members are ready and have applied the same log, and
// returns how many claims they hold.
func (s *storm) converge(ctx context.Context) (count uint64, err error) {
	err = s.until(ctx, "all nodes are level", func(ctx context.Context) error {
		var first *v1.Cluster
		for _, n := range s.members() {
			if _, err := n.db.Ready(ctx, 0); err != nil {
				return fmt.Errorf("%s: %w", n.Name, err)
			}
			c, err := n.db.Cluster(ctx, 0)
			if err != nil {
				return fmt.Errorf("%s: %w", n.Name, err)
			}
			if first == nil {
				first = c
			}
			if c.Leader == "" || c.Leader != first.Leader || c.AppliedIndex != first.AppliedIndex || c.CommitIndex != c.AppliedIndex || !c.Converged {
				return fmt.Errorf("%s has applied %d of %d under %q (converged: %v), %s %d of %d under %q",
					c.Node, c.AppliedIndex, c.CommitIndex, c.Leader, c.Converged, first.Node, first.AppliedIndex, first.CommitIndex, first.Leader)
			}
			if c.Digest != first.Digest || c.AssertionsCount != first.AssertionsCount {
				return &finalError{fmt.Errorf("%w at log index %d: %s holds %d claims with digest %s, %s %d with %s",
					ErrDiverged, c.AppliedIndex, c.Node, c.AssertionsCount, c.Digest, first.Node, first.AssertionsCount, first.Digest)}
			}
		}
		count = first.AssertionsCount
		return nil
	})
	return count, err
}

// holdsAll reads every claim from a node and compares with what was acknowledged up to a log index.
// It returns how many claims the node shows.
func (s *storm) holdsAll(ctx context.Context, n *node, upTo uint64) (uint64, error) {
	total, err := s.bulk.heldBy(ctx, n, upTo)
	there, errs := map[string]history.Set{}, []error{err}
	contended, err := contendedClaims(ctx, n)
	if err != nil {
		return 0, err
	}
	total += contended
	for claim, err := range n.db.All(ctx, client.Query{Subject: s.load.name + "*", Limit: 1000}) {
		if err != nil {
			return 0, fmt.Errorf("read all claims from %s: %w", n.Name, err)
		}
		bit, err := bitOf(claim)
		if err != nil {
			return 0, err
		}
		if there[claim.Subject].Holds(bit) {
			return 0, fmt.Errorf("%w: %s shows claim %b of %s twice", ErrDoubled, n.Name, bit, claim.Subject)
		}
		there[claim.Subject] |= bit
		total++
	}
	for subject, due := range s.acked(upTo) {
		if !there[subject].Holds(due) {
			errs = append(errs, fmt.Errorf("%w: %s shows %b of %s, acknowledged are %b", ErrLost, n.Name, there[subject], subject, due))
		}
	}
	return total, errors.Join(errs...)
}

// countsWhatItShows compares the number of claims that a node reports with the number that was read from it.
func countsWhatItShows(n *node, count, shown uint64) error {
	if count != shown {
		return fmt.Errorf("%w: %s counts %d claims and shows %d", ErrDoubled, n.Name, count, shown)
	}
	return nil
}

// membersHoldAll is holdsAll for every member of a cluster that has counted so many claims. A write
// whose client has given up may still be stored after that. The members are then read again.
func (s *storm) membersHoldAll(ctx context.Context, count uint64) error {
	for {
		var errs, miscounts []error
		for _, n := range s.members() {
			shown, err := s.holdsAll(ctx, n, math.MaxUint64)
			errs, miscounts = append(errs, err), append(miscounts, countsWhatItShows(n, count, shown))
		}
		if err := errors.Join(errs...); err != nil {
			return err
		}
		after, err := s.converge(ctx)
		switch {
		case err != nil:
			return err
		case after < count:
			return fmt.Errorf("%w: the nodes counted %d claims, and later %d", ErrLost, count, after)
		case after == count:
			return errors.Join(miscounts...)
		}
		count = after
	}
}

// acked are the claims that were acknowledged up to a log index, by subject.
func (s *storm) acked(upTo uint64) map[string]history.Set {
	sets := map[string]history.Set{}
	for _, a := range s.load.h.Acks() {
		if a.Index <= upTo {
			sets[a.Subject] |= 1 << a.Bit
		}
	}
	return sets
}

// verify holds a cluster that is well against all that its clients were told.
func (s *storm) verify(ctx context.Context) error {
	if err := s.work.wait(); err != nil {
		return err
	}
	if err := published(ctx, s.members()[0].db); err != nil {
		return err
	}
	count, err := s.converge(ctx)
	if err != nil {
		return err
	}
	errs := []error{s.net.err(), s.load.failures(), s.load.h.Check(judgeTime), s.load.checkContention(), s.membersHoldAll(ctx, count)}
	if last := len(s.work.taken) - 1; last >= 0 {
		errs = append(errs, s.restored(ctx, s.work.taken[last]))
	}
	return errors.Join(append(errs, s.bulk.checkKeys(), s.content(ctx, "cluster", "status"), s.content(ctx, "doctor"))...)
}

// content waits until stemectl finds nothing wrong with any member.
func (s *storm) content(ctx context.Context, command ...string) error {
	return s.until(ctx, fmt.Sprintf("stemectl %v is content", command), func(ctx context.Context) error {
		output, err := s.stemectl(ctx, s.members(), command...)
		if s.nodes[0].disk == nil && disk.OnlySpaceFails(string(output)) {
			return nil
		}
		return err
	})
}

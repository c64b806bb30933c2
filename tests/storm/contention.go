package storm

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/time/rate"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/contention"
)

const (
	// competitors is how many clients compete by conditional writes.
	competitors = 3
	// ticksPerStep slows them down, since each step is a read and a write.
	ticksPerStep = 3
)

// startCompetitors puts clients to work that increment a counter and claim a device. Unlike the others, they leave it
// to the SDK to try again at another node.
func (l *load) startCompetitors(ctx context.Context) error {
	var urls []string
	for _, n := range l.nodes {
		urls = append(urls, n.URL)
	}

	for id := range competitors {
		db, err := client.New(urls)
		if err != nil {
			return err
		}
		competitor, err := contention.NewClient(fmt.Sprint("client", id), db, l.contended)
		if err != nil {
			return err
		}

		pace := rate.NewLimiter(perClient, ticksPerStep)
		l.paces = append(l.paces, pace)
		l.all.Go(func() {
			defer db.Close()
			for pace.WaitN(ctx, ticksPerStep) == nil {
				l.compete(ctx, competitor)
			}
		})
	}
	return nil
}

func (l *load) compete(ctx context.Context, competitor *contention.Client) {
	ctx, cancel := context.WithTimeout(ctx, tries*tryTime)
	defer cancel()
	if err := competitor.Step(ctx); err != nil {
		l.fail("a conditional write, or its read, is refused: %w", err)
	}
}

// checkContention judges the history of the conditional writes.
func (l *load) checkContention() error {
	if writes, _, _ := l.contended.Counts(); writes == 0 {
		return errors.New("no conditional write has succeeded")
	}
	return l.contended.Check(judgeTime)
}

// contendedClaims counts the claims of the competitors that a node shows.
func contendedClaims(ctx context.Context, n *node) (count uint64, _ error) {
	for _, err := range n.db.All(ctx, client.Query{Subject: contention.Prefix + "*", Limit: 1000}) {
		if err != nil {
			return 0, fmt.Errorf("read the conditional writes from %s: %w", n.Name, err)
		}
		count++
	}
	return count, nil
}

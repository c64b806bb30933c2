package clusterbench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	// sampled is how many of the stored claims are read back, from every node.
	sampled = 1000
	// asked is how often each of the two questions is asked in a round.
	asked = 1000
	// quiet is for how long the disk may not have changed for compactions to count
	// as finished; settleWithin bounds the wait.
	quiet          = 15 * time.Second
	settleWithin   = 5 * time.Minute
	readyWithin    = 2 * time.Minute
	caughtUpWithin = 20 * time.Minute
	mebi           = 1 << 20
)

// storedLevels are the clients of the writes that are compared.
var storedLevels = []int{clients, 100}

// measureStored measures what becomes of a cluster with millions of claims.
func measureStored(ctx context.Context, c *config, t *table) error {
	return eachStore(ctx, c, t, storedOf, c.logStores(raftlog.WAL))
}

func storedOf(ctx context.Context, c *config, t *table, store string) error {
	n, err := startNodes(ctx, c, store)
	if err != nil {
		return err
	}
	defer n.Close()
	if err := fill(ctx, c, t, n); err != nil {
		return err
	}
	if err := awaitCompactions(ctx, n); err != nil {
		return err
	}
	total, err := n.agree(ctx)
	if err != nil {
		return err
	}
	if err := n.source.readBack(ctx, n, c.claims); err != nil {
		return err
	}
	if err := disk(t, n, c.claims, total); err != nil {
		return err
	}
	if err := compareWithEmpty(ctx, c, t, n, store); err != nil {
		return err
	}
	if err := skeptic(ctx, c, t, n, store); err != nil {
		return err
	}
	memory(t, n, "after the measurements")
	if err := restarts(ctx, c, t, n); err != nil {
		return err
	}
	return newcomer(ctx, t, n)
}

// compareWithEmpty measures writes to the cluster with the stored claims and to a new
// one in turn, and lets the other begin in the next round: what one leaves to be done,
// and how fast the machine is meanwhile, tells on both. All six nodes run.
func compareWithEmpty(ctx context.Context, c *config, t *table, n *nodes, store string) error {
	fresh, err := startNodes(ctx, c, store)
	if err != nil {
		return err
	}
	defer fresh.Close()
	for round := range c.rounds {
		for _, writers := range storedLevels {
			order := []*nodes{fresh, n}
			if round%2 == 1 {
				slices.Reverse(order)
			}
			of := map[*nodes]*loadtest.Measurement{}
			for _, each := range order {
				if of[each], err = c.write(ctx, each.leader, writers, 1); err != nil {
					return fmt.Errorf("compare with a new cluster: %s: %w", each.leader, err)
				}
			}
			t.row(fmt.Sprintf("%s, empty, c=%d", store, writers)).add(of[fresh], nil)
			t.row(fmt.Sprintf("%s, %d claims, c=%d", store, c.claims, writers)).add(of[n], of[fresh])
		}
	}
	return nil
}

// agree waits until all nodes have the same claims, and is how many.
func (n *nodes) agree(ctx context.Context) (claims uint64, err error) {
	db, err := client.New(n.URLs())
	if err != nil {
		return 0, err
	}
	defer db.Close()
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	for {
		same := true
		var digest []byte
		for i := range n.Nodes {
			state, err := db.Cluster(ctx, i)
			if err != nil {
				return 0, err
			}
			same = same && (i == 0 || bytes.Equal(digest, state.Digest[:]))
			digest, claims = state.Digest[:], state.AssertionsCount
		}
		if same {
			return claims, nil
		}
		if timing.Sleep(ctx, time.Second) != nil {
			return 0, errors.New("the nodes do not come to the same state")
		}
	}
}

// readBack reads a sample of the stored claims from every node.
func (s *source) readBack(ctx context.Context, n *nodes, claims int) error {
	for i := range n.Nodes {
		db, err := client.New(n.URLs()[i : i+1])
		if err != nil {
			return err
		}
		for range sampled {
			k := rand.IntN(claims)
			hash, err := s.hash(k)
			if err == nil {
				_, err = db.Get(ctx, hash, client.Consistency{Level: "local"})
			}
			if err != nil {
				return fmt.Errorf("LOST: %s does not have the acknowledged claim %d: %w", n.Nodes[i].Name, k, err)
			}
		}
		db.Close()
	}
	return nil
}

// skeptic asks the leader for both questions in turn.
func skeptic(ctx context.Context, c *config, t *table, n *nodes, store string) error {
	db, err := client.New([]string{n.leader})
	if err != nil {
		return err
	}
	defer db.Close()
	questions := []string{fewSubject, hotSubject}
	names := []string{fmt.Sprintf("%s, skeptic, %d claims, c=1", store, few), fmt.Sprintf("%s, skeptic, %d claims, c=1", store, c.hot)}
	for range c.rounds {
		of := func(k uint64) int { return int(k % 2) }
		load := loadtest.Load{Workers: 1, Count: 2 * asked, Of: of, Do: func(ctx context.Context, _ int, k uint64) error {
			answer, err := db.Skeptic(ctx, client.Query{Subject: questions[of(k)], Predicate: predicate, Consistency: client.Consistency{Level: "local"}})
			if err == nil && answer.Voices != []uint64{few, uint64(c.hot)}[of(k)] {
				err = fmt.Errorf("the question %s has %d voices", questions[of(k)], answer.Voices)
			}
			return err
		}}
		measured, err := harness.MeasureKinds(ctx, load, len(questions), 1)
		if err != nil {
			return err
		}
		for i, m := range measured {
			t.row(names[i]).add(m, nil)
		}
	}
	t.fact("skeptic, p99: %.1f times that of %d claims", loadtest.Median(t.row(names[1]).p99s)/loadtest.Median(t.row(names[0]).p99s), few)
	return nil
}

// restarts kills a follower and then the leader, in each round, and starts them
// again.
func restarts(ctx context.Context, c *config, t *table, n *nodes) error {
	for _, role := range []string{"follower", "leader"} {
		var took []float64
		for range c.rounds {
			seconds, err := restart(ctx, n, role == "leader")
			if err != nil {
				return fmt.Errorf("restart of the %s: %w", role, err)
			}
			took = append(took, seconds)
		}
		t.fact("the %s, killed and started again, is ready after %.1f s (median of %.1f)", role, loadtest.Median(took), took)
	}
	return nil
}

// newcomer replaces a follower by an empty node, which gets a snapshot once the log is truncated.
func newcomer(ctx context.Context, t *table, n *nodes) error {
	ctx, cancel := context.WithTimeout(ctx, caughtUpWithin)
	defer cancel()
	_, follower, err := loadtest.Roles(ctx, n.URLs())
	if err != nil {
		return err
	}
	replaced := n.Nodes[follower]
	if err := errors.Join(replaced.Kill(), os.RemoveAll(replaced.DataDir)); err != nil {
		return err
	}
	start := time.Now()
	if err := replaced.Start(); err != nil {
		return err
	}
	if err := n.WaitReady(ctx, replaced); err != nil {
		return fmt.Errorf("the newcomer: %w", err)
	}
	claims, err := n.agree(ctx)
	if err != nil {
		return err
	}
	t.fact("a newcomer has all %d claims after %.1f s", claims, time.Since(start).Seconds())
	return nil
}

// restart kills a node and is how many seconds after its start it was ready.
func restart(ctx context.Context, n *nodes, leader bool) (seconds float64, err error) {
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	first, other, err := loadtest.Roles(ctx, n.URLs())
	if err != nil {
		return 0, err
	}
	if !leader {
		first = other
	}
	killed := n.Nodes[first]
	if err := killed.Kill(); err != nil {
		return 0, err
	}
	// The others go on, under a leader, before it comes back.
	if err := n.WaitReady(ctx); err != nil {
		return 0, err
	}
	start := time.Now()
	if err := killed.Start(); err != nil {
		return 0, err
	}
	err = n.WaitReady(ctx, killed)
	return time.Since(start).Seconds(), err
}

// awaitCompactions waits until compactions have ended.
func awaitCompactions(ctx context.Context, n *nodes) error {
	deadline, before, since := time.Now().Add(settleWithin), int64(-1), time.Now()
	for time.Since(since) < quiet && time.Now().Before(deadline) {
		now := int64(0)
		for _, each := range n.Nodes {
			log, rest, err := harness.DiskOf(each)
			if err != nil {
				return err
			}
			now += log + rest
		}
		if now != before {
			before, since = now, time.Now()
		}
		if err := timing.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
	return nil
}

// disk tells what a claim takes.
func disk(t *table, n *nodes, claims int, total uint64) error {
	raw := n.source.sent.Load() / int64(claims)
	for _, each := range n.Nodes {
		log, rest, err := harness.DiskOf(each)
		if err != nil {
			return err
		}
		t.fact("disk of %s: index %d MiB, %d bytes a claim, and log %d MiB; a claim is %d bytes of JSON, of which %d are its value",
			each.Name, rest/mebi, rest/int64(total), log/mebi, raw, n.source.valueBytes)
	}
	return nil
}

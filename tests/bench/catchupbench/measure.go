package catchupbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/ballast"
	"github.com/stemedb/stemedb/tests/testkit/relay"
)

const (
	voters = 3
	// setUpTime bounds all that comes before the follower's return.
	setUpTime = 5 * time.Minute
	// giveUpAfter is how many times the link's time the follower gets, and a minute more.
	giveUpAfter = 3
	lookAgain   = 100 * time.Millisecond
	// inBatch is how many claims of ballast a request has.
	inBatch = 30
)

// plan is what all ways to catch up have in common.
type plan struct {
	server, dir string
	lacks       int64
	link        relay.Link
}

// measure lets a follower of a new cluster catch up in one way.
func (p plan) measure(ctx context.Context, way string) (r result, err error) {
	settings := map[string]string{"log-level": "error", "advertise-addr": relay.Host}
	if way == bySnapshot {
		settings["trailing-logs"] = "1"
	}
	c := &cluster{}
	defer func() {
		err = errors.Join(err, c.close())
		if err != nil {
			err = fmt.Errorf("%w\nthe nodes have logged:\n%s", err, &c.log.text)
		}
	}()
	setUp, cancel := context.WithTimeout(ctx, setUpTime)
	defer cancel()
	if err := c.start(setUp, p, settings); err != nil {
		return r, err
	}
	follower, others, err := c.stopFollower(setUp)
	if err != nil {
		return r, err
	}
	index, size, err := c.store(setUp, p.lacks)
	if err != nil {
		return r, err
	}
	if way == bySnapshot {
		if err := c.dropLogs(setUp, others, index); err != nil {
			return r, err
		}
	}

	term, err := harness.HighestTerm(ctx, c.db, others[0]-1, others[1]-1)
	if err != nil {
		return r, err
	}
	var snapshot atomic.Int64
	c.network.Impose(ctx, func(m relay.Message) relay.Fate {
		if m.Kind == relay.Snapshot {
			snapshot.Store(m.Size)
		}
		return relay.Fate{}
	})
	c.network.Shape(ctx, p.link, follower, others...)
	sent := func() int64 { return c.network.Sent(others[0], follower) + c.network.Sent(others[1], follower) }
	before, began := sent(), time.Now()
	if err := c.launch(follower); err != nil {
		return r, err
	}
	patience, giveUp := context.WithTimeout(ctx, giveUpAfter*p.link.Time(size)+time.Minute)
	defer giveUp()
	err = c.awaitIndex(patience, follower, index)
	r = result{link: p.link, size: size, sent: sent() - before, took: time.Since(began)}
	if err != nil {
		return r, fmt.Errorf("after %.0f s, in which %.1f MB were sent: %w", r.took.Seconds(), float64(r.sent)/megabyte, err)
	}
	if (snapshot.Load() > 0) != (way == bySnapshot) {
		return r, errors.New("the follower has caught up in the other way")
	}
	if way == bySnapshot {
		r.size = snapshot.Load()
	}
	lastTerm, err := harness.HighestTerm(ctx, c.db, 0, 1, 2)
	r.elections = lastTerm - term
	return r, err
}

// cluster is three nodes behind a relay. They have the relay's numbers, from 1.
type cluster struct {
	dir     string
	blocks  []*localcluster.Block
	nodes   *localcluster.Cluster
	network *relay.Network
	db      *client.Client // its endpoints are in the order of the nodes

	log nodeLog

	starting sync.Mutex // guards pids
	pids     [voters]int
}

// nodeLog keeps the errors that the nodes log. A stopped follower causes many, so only a failure shows them.
type nodeLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *nodeLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *nodeLog) Close() error { return nil }

func (c *cluster) start(ctx context.Context, p plan, settings map[string]string) (err error) {
	if c.dir, err = os.MkdirTemp(p.dir, "stemedb-catch-up-"); err != nil {
		return err
	}
	if c.blocks, err = localcluster.ReserveBlocks(voters); err != nil {
		return err
	}
	var relayed []relay.Node
	var ports []int
	var join []string
	for i, b := range c.blocks {
		relayed = append(relayed, relay.Node{ClusterPort: b.ClusterPort(), GossipPort: b.GossipPort(), PID: func() int { return c.pid(i + 1) }})
		ports, join = append(ports, b.Port), append(join, relayed[i].Addr())
	}
	if c.network, err = relay.Start(relayed); err != nil {
		return err
	}
	settings["join"] = strings.Join(join, ",")
	c.nodes, err = localcluster.New(localcluster.Options{
		Binary: p.server, Dir: c.dir, Ports: ports, Settings: settings, Env: localcluster.CleanEnv(),
		Output: func(*localcluster.Node) io.WriteCloser { return &c.log },
	})
	if err != nil {
		return err
	}
	if c.db, err = client.New(c.nodes.URLs()); err != nil {
		return err
	}
	for i := range voters {
		if err := c.launch(i + 1); err != nil {
			return err
		}
	}
	return c.nodes.WaitReady(ctx)
}

func (c *cluster) launch(number int) error {
	c.starting.Lock()
	defer c.starting.Unlock()
	n := c.nodes.Nodes[number-1]
	if err := n.Start(); err != nil {
		return err
	}
	c.pids[number-1] = n.PID()
	return nil
}

func (c *cluster) pid(number int) int {
	c.starting.Lock()
	defer c.starting.Unlock()
	return c.pids[number-1]
}

func (c *cluster) close() error {
	var errs []error
	if c.db != nil {
		c.db.Close()
	}
	if c.nodes != nil {
		errs = append(errs, c.nodes.Close())
	}
	if c.network != nil {
		c.network.Close()
	}
	for _, b := range c.blocks {
		errs = append(errs, b.Release())
	}
	return errors.Join(append(errs, os.RemoveAll(c.dir))...)
}

// stopFollower stops a node that does not lead.
func (c *cluster) stopFollower(ctx context.Context) (follower int, others []int, err error) {
	view, err := c.db.Cluster(ctx, 0)
	if err != nil {
		return 0, nil, err
	}
	follower, others = 3, []int{1, 2}
	if view.Leader == c.nodes.Nodes[2].Name {
		follower, others = 2, []int{1, 3}
	}
	return follower, others, c.nodes.Nodes[follower-1].Stop(time.Minute)
}

// store writes about so many bytes. It returns the log index of the last write, and the size of the encoded claims.
func (c *cluster) store(ctx context.Context, bytes int64) (index uint64, size int64, err error) {
	key, err := client.GenerateKey()
	if err != nil {
		return 0, 0, err
	}
	claims, err := ballast.Claims("Ballast", bytes, key)
	if err != nil {
		return 0, 0, err
	}
	for _, claim := range claims {
		encoded, err := claim.MarshalBinary()
		if err != nil {
			return 0, 0, err
		}
		size += int64(len(encoded))
	}
	for batch := range slices.Chunk(claims, inBatch) {
		answer, err := c.db.AssertBatch(ctx, batch)
		if err != nil {
			return 0, 0, err
		}
		if err := harness.CheckBatch(answer, len(batch)); err != nil {
			return 0, 0, err
		}
		index = answer.Index
	}
	return index, size, nil
}

// dropLogs has some nodes take a snapshot that covers a log index.
func (c *cluster) dropLogs(ctx context.Context, numbers []int, index uint64) error {
	for _, number := range numbers {
		if err := c.awaitIndex(ctx, number, index); err != nil {
			return err
		}
		n := c.nodes.Nodes[number-1]
		db, err := client.New([]string{n.URL})
		if err != nil {
			return err
		}
		_, err = db.ChangeCluster(ctx, "snapshot", v1.ClusterChange{Node: n.Name})
		db.Close()
		if err != nil {
			return fmt.Errorf("have %s take a snapshot: %w", n.Name, err)
		}
	}
	return nil
}

// awaitIndex waits until a node has applied a log index.
func (c *cluster) awaitIndex(ctx context.Context, number int, index uint64) error {
	var applied uint64
	for {
		view, err := c.db.Cluster(ctx, number-1)
		if err == nil {
			applied = view.AppliedIndex
		}
		if applied >= index {
			return nil
		}
		if err := timing.Sleep(ctx, lookAgain); err != nil {
			return fmt.Errorf("node %d has applied %d of %d log entries: %w", number, applied, index, err)
		}
	}
}

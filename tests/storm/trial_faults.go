package storm

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/tests/testkit/relay"
)

// The trials in this file begin with nodes that lack nothing. Those about catching up are in trial_transfers.go.

const (
	// A slow disk lets writes wait for so long, again and again. That is less than the setting disk-timeout.
	shortestSync, longestSync = 100 * time.Millisecond, 900 * time.Millisecond
	// slowWrites is how many writes in a row must get past a slow disk or over a slow link.
	slowWrites = 5
)

// slowLink makes the links of a node, or all links, slow and distant. The cluster must go on
// serving, be called healthy, and then bear the loss of as many voters as it says.
func slowLink(ctx context.Context, t *trial, n *node) error {
	link, slowed := t.anyLink(), []*node{n}
	if t.IntN(2) == 0 {
		slowed = t.members()
	}
	for _, each := range slowed {
		t.slowDown(each, link)
	}
	if err := t.expectService(ctx, n); err != nil {
		return err
	}
	if err := t.expect(ctx, "the cluster is called healthy", t.healthy); err != nil {
		return err
	}
	return t.loseVoters(ctx)
}

// expectService requires some writes with pauses between them, and a read from a node.
func (t *trial) expectService(ctx context.Context, n *node) error {
	for range slowWrites {
		if err := t.expectWrite(ctx); err != nil {
			return err
		}
		if err := timing.Sleep(ctx, probeEvery); err != nil {
			return err
		}
	}
	return t.expectRead(ctx, n)
}

// longCut cuts a node off until it admits that it is not ready. It must still answer local reads.
func longCut(ctx context.Context, t *trial, n *node) error {
	cut, heal := context.WithCancel(t.lasts)
	defer heal()
	t.net.Shape(cut, relay.Link{Down: true}, n.number, numbers(t.present(n))...)
	t.away[n] = func(context.Context, *storm, *node, Event) error { heal(); return nil }
	t.change("%s is cut off", n.Name)
	err := t.expectRetraction(ctx, n.Name+" is not ready", n.Name+" was cut off and says that it is ready", func(ctx context.Context) bool {
		return isReady(ctx, n)
	})
	if err != nil {
		return err
	}
	err = t.expect(ctx, n.Name+" answers a local read", func(ctx context.Context) error {
		return t.read(ctx, n, client.Consistency{Level: "local"})
	})
	if err != nil {
		return err
	}
	if err := t.expectWrite(ctx); err != nil {
		return err
	}
	if err := t.bringBack(ctx); err != nil {
		return err
	}
	return t.expectRead(ctx, n)
}

// newAddress restarts a node at another address. The cluster must be called healthy again, and
// take writes that depend on that node.
func newAddress(ctx context.Context, t *trial, n *node) error {
	if err := t.takeAway(ctx, n, t.either(killed, stopped)); err != nil {
		return err
	}
	host, err := t.net.Move(n.number)
	if err != nil {
		return err
	}
	n.Settings["advertise-addr"] = host
	t.listAddresses()
	t.change("%s moves to %s", n.Name, host)
	if err := t.bringBack(ctx); err != nil {
		return err
	}
	if err := t.expectRead(ctx, n); err != nil {
		return err
	}
	if err := t.expect(ctx, "the cluster is called healthy", t.healthy); err != nil {
		return err
	}
	if err := t.dependOn(ctx, n, killed); err != nil {
		return err
	}
	return t.expectWrite(ctx)
}

// slowDisk lets every write to a node's disk wait, but not for so long that the disk counts as
// hung. Half of the time, the others cannot do without that node.
func slowDisk(ctx context.Context, t *trial, n *node) (err error) {
	delay := randomTime(t.Rand, shortestSync, longestSync)
	slow, end := context.WithCancel(ctx)
	var slowing sync.WaitGroup
	var failure error
	slowing.Go(func() {
		for failure == nil && slow.Err() == nil {
			failure = n.disk.Freeze()
			_ = timing.Sleep(slow, delay) // it is thawed either way
			failure = errors.Join(failure, n.disk.Thaw())
		}
	})
	defer func() {
		end()
		slowing.Wait()
		err = errors.Join(err, failure)
	}()
	t.change("writes to the disk of %s wait for up to %v", n.Name, delay)
	if t.IntN(2) == 0 {
		if err := t.dependOn(ctx, n, killed); err != nil {
			return err
		}
	}
	return t.expectService(ctx, n)
}

package storm

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/tests/testkit/ballast"
	"github.com/stemedb/stemedb/tests/testkit/relay"
)

// The trials in this file let a follower miss some megabytes, and bring it back over a slow link.

const (
	slowestLink, fastestLink = relay.Mbit, 20 * relay.Mbit
	longestRoundTrip         = 200 * time.Millisecond
	megabyte                 = 1_000_000
	// A transfer that is left alone takes longer than the nodes wait for a silent peer, which is
	// five seconds. One that is interrupted may have to be repeated, so it is shorter.
	longTransfer, shortTransfer = 7 * time.Second, 3 * time.Second
	// longestAbsence is how long a receiver stays away at most once the others have served without it.
	longestAbsence = 5 * time.Second
	// honestFor is how long a node is kept far behind in a cluster that does not call itself healthy.
	honestFor = 4 * time.Second
)

// slowReturn brings a follower back over a slow link, and at once stops so many others that no
// write succeeds before it has caught up.
func slowReturn(ctx context.Context, t *trial, n *node) error {
	bytes := megabyte + t.Int64N(megabyte)
	follower, err := t.leaveBehind(ctx, n, bytes, t.IntN(3) == 0)
	if err != nil {
		return err
	}
	if err := t.returnOver(ctx, follower, t.linkFor(bytes, longTransfer)); err != nil {
		return err
	}
	if err := t.dependOn(ctx, follower, t.either(killed, stopped)); err != nil {
		return err
	}
	if err := t.expectWrite(ctx); err != nil {
		return err
	}
	return t.expectRead(ctx, follower)
}

// killWhenHealthy brings a follower back over a link that needs longer than any failover, and kills
// other voters as soon as the cluster is called healthy. To save time, the link gets fast once the
// cluster has told the truth for a while.
func killWhenHealthy(ctx context.Context, t *trial, n *node) error {
	follower, err := t.leaveBehind(ctx, n, 3*megabyte, false)
	if err != nil {
		return err
	}
	err = t.expectRetraction(ctx, "the cluster is not called healthy", "a voter was taken away and all are called healthy", func(ctx context.Context) bool {
		return t.healthy(ctx) == nil
	})
	if err != nil {
		return err
	}
	link := t.anyLink()
	link.Rate = slowestLink
	if err := t.returnOver(ctx, follower, link); err != nil {
		return err
	}
	err = t.expect(ctx, "the cluster is called healthy", func(ctx context.Context) error {
		if t.link.Rate < fastestLink && time.Since(t.lastChange()) > honestFor {
			link.Rate = fastestLink
			t.slowDown(follower, link)
		}
		return t.healthy(ctx)
	})
	if err != nil {
		return err
	}
	return t.loseVoters(ctx, follower)
}

// brokenTransfer kills or pauses the leader, the receiver or another voter in the middle of a
// transfer, which is a snapshot or a part of the log. Writes must then succeed with the receiver's help.
func brokenTransfer(bySnapshot bool) action {
	return asTrial(func(ctx context.Context, t *trial, n *node) error {
		follower, err := t.leaveBehind(ctx, n, megabyte, bySnapshot)
		if err != nil {
			return err
		}
		leader, _, err := t.roles(ctx, follower)
		if err != nil {
			return err
		}
		victim := t.anyOf([]*node{leader, follower, t.anyOf(t.present(leader))})
		how, before := t.either(killed, paused), t.received(follower)
		if err := t.returnOver(ctx, follower, t.linkFor(megabyte, shortTransfer)); err != nil {
			return err
		}
		err = t.expect(ctx, "a third of the transfer is sent", func(context.Context) error {
			if got, all := t.received(follower)-before, max(t.missed, t.snapshot.Load()); got < all/3 {
				return fmt.Errorf("%d of %d bytes are sent", got, all)
			}
			return nil
		})
		if err != nil {
			return err
		}
		if err := t.takeAway(ctx, victim, how); err != nil {
			return err
		}
		if victim == follower {
			if err := t.doWithout(ctx, leader); err != nil {
				return err
			}
		}
		if err := t.dependOn(ctx, follower, killed); err != nil {
			return err
		}
		if err := t.expectWrite(ctx); err != nil {
			return err
		}
		return t.expectRead(ctx, follower)
	})
}

// doWithout requires service from a node while the receiver of a transfer is away, and then brings
// that back. By then the sender may or may not have given up.
func (t *trial) doWithout(ctx context.Context, serving *node) error {
	if err := t.expectService(ctx, serving); err != nil {
		return err
	}
	if err := timing.Sleep(ctx, randomTime(t.Rand, 0, longestAbsence)); err != nil {
		return err
	}
	return t.bringBack(ctx)
}

// leaveBehind takes a follower away, which is the given node unless that leads, and stores so many
// bytes without it. With bySnapshot, the others then drop them from their logs.
func (t *trial) leaveBehind(ctx context.Context, n *node, bytes int64, bySnapshot bool) (follower *node, err error) {
	_, follower, err = t.roles(ctx, n)
	if err != nil {
		return nil, err
	}
	if !bySnapshot { // so that the next snapshot is not due before the follower is back
		if err := t.snapshotOthers(ctx, follower); err != nil {
			return nil, err
		}
	}
	if err := t.takeAway(ctx, follower, killed); err != nil {
		return nil, err
	}
	t.missed = bytes
	if err := t.storeBallast(ctx, bytes); err != nil || !bySnapshot {
		return follower, err
	}
	for range 2 * trailingLogs { // a node may not have applied the last of them when it takes its snapshot
		if err := t.until(ctx, "write more entries than stay in the log", t.write); err != nil {
			return nil, err
		}
	}
	return follower, t.snapshotOthers(ctx, follower)
}

func (t *trial) snapshotOthers(ctx context.Context, but *node) error {
	for _, n := range t.present(but) {
		if err := snapshot(ctx, t.storm, n, Event{}); err != nil {
			return err
		}
	}
	return nil
}

// storeBallast stores a batch of so many bytes, which the storm checks like any other.
func (t *trial) storeBallast(ctx context.Context, bytes int64) error {
	name := fmt.Sprint(bulkPrefix, "ballast", len(t.faults))
	claims, err := ballast.Claims(name, bytes, t.load.key)
	if err != nil {
		return err
	}
	sent := t.bulk.note(name, claims)
	return t.until(ctx, "store "+name, func(ctx context.Context) error {
		return sent.sendRest(ctx, t.present()[0], claims)
	})
}

// returnOver brings a follower back behind a link.
func (t *trial) returnOver(ctx context.Context, follower *node, link relay.Link) error {
	t.net.Impose(t.lasts, func(m relay.Message) relay.Fate {
		if m.Kind == relay.Snapshot && m.To == follower.number {
			t.snapshot.Store(m.Size)
		}
		return relay.Fate{}
	})
	t.slowDown(follower, link)
	return t.bringBack(ctx)
}

// received returns how many bytes of entries and snapshots were sent to a node so far.
func (t *trial) received(n *node) (bytes int64) {
	for _, other := range t.nodes {
		bytes += t.net.Sent(other.number, n.number, relay.Append, relay.Snapshot)
	}
	return bytes
}

// slowDown puts a node behind a link until the trial ends.
func (t *trial) slowDown(n *node, link relay.Link) {
	t.slowed, t.link = n, link
	t.net.Shape(t.lasts, link, n.number, numbers(t.nodes)...)
	t.change("the links of %s carry %.1f Mbit/s, with a round trip of %v", n.Name, float64(link.Rate)/relay.Mbit, link.RoundTrip)
}

// anyLink draws a link. Each doubling of the rate is as likely as any other.
func (t *trial) anyLink() relay.Link {
	rate := slowestLink * math.Pow(fastestLink/slowestLink, t.Float64())
	return relay.Link{Rate: int(rate), RoundTrip: randomTime(t.Rand, 0, longestRoundTrip)}
}

// linkFor draws a link that needs a certain time for so many bytes.
func (t *trial) linkFor(bytes int64, takes time.Duration) relay.Link {
	link := t.anyLink()
	link.Rate = rateFor(bytes, takes)
	return link
}

func rateFor(bytes int64, takes time.Duration) int {
	return min(max(int(float64(bytes)/takes.Seconds()), slowestLink), fastestLink)
}

// fitLink makes the link faster if the first snapshot turns out to be so large that the trial would
// take long. A snapshot holds all that the storm has stored.
func (t *trial) fitLink() {
	size := t.snapshot.Load()
	if size == 0 || t.fitted {
		return
	}
	t.fitted = true
	t.say("    %s gets a snapshot of %.1f MB", t.slowed.Name, float64(size)/megabyte)
	if rate := rateFor(size, t.link.Time(t.missed)); rate > t.link.Rate {
		t.slowDown(t.slowed, relay.Link{Rate: rate, RoundTrip: t.link.RoundTrip})
	}
}

package storm

import (
	"context"
	"errors"
	"os"

	"github.com/stemedb/stemedb/tests/testkit/disk"
	"github.com/stemedb/stemedb/tests/testkit/relay"
)

// action causes or ends the fault of an event.
type action func(ctx context.Context, s *storm, n *node, e Event) error

// fault is a kind of thing that happens to a node or to the network.
type fault struct {
	name   string
	effect effect
	// disk says that the node's data must lie on a disk of its own.
	disk bool
	// network says that it happens in the relay. Unless it is a trial, it ends by itself after
	// Event.Lasts at the latest.
	network bool
	// aimed says that a network fault waits for a certain moment and ends soon after it. That
	// moment only comes if the cluster can do without one more node.
	aimed bool
	// alone says that the network must be well from before the fault until it is repaired.
	alone bool
	// trial says that it has several steps, and is over when cause returns. It needs a cluster in
	// which all nodes are well.
	trial bool
	// cause lets it happen. repair ends it, and returns when the node is well again or,
	// if it was only away, about to be; nil if the effect says that there is nothing to
	// end.
	cause, repair action
}

// canLead tells whether it matters that the node leads.
func (f fault) canLead() bool { return f.effect != joins && f.name != "transfer" && !f.aimed }

// faults are all kinds that there are. One more needs a line here, and no more: the
// planner knows from its effect what the cluster must bear.
var faults = []fault{
	{name: "kill", effect: away, cause: kill, repair: start},
	{name: "stop", effect: away, cause: stop, repair: start},
	{name: "pause", effect: away, cause: pause, repair: resume},
	{name: "transfer", effect: transient, cause: transfer},
	{name: "snapshot", effect: transient, cause: snapshot},
	{name: "add", effect: joins, cause: start, repair: joined},
	{name: "remove", effect: leaves, cause: remove},
	{name: "replace", effect: rejoins, cause: replace, repair: joined},
	{name: "backup", effect: transient, cause: takeBackup},
	{name: "restore", effect: transient, cause: putBack},
	{name: "power-cut", effect: away, disk: true, cause: cutPower, repair: start},
	{name: "full-disk", effect: away, disk: true, cause: fill, repair: free},
	{name: "hung-disk", effect: away, disk: true, cause: hang, repair: thaw},
	{name: "emptied-disk", effect: forgets, cause: empty, repair: joined},
	// An older copy is only recognised if the others have heard how far the node had come.
	{name: "older-copy", effect: forgets, alone: true, cause: age, repair: joined},
	{name: "damaged-blocks", effect: forgets, cause: damage, repair: joined},

	{name: "isolation", network: true, cause: onLinks(dice.linksOfNode, dice.cut)},
	{name: "partition", network: true, cause: onLinks(dice.acrossGroups, dice.cut)},
	{name: "one-way-cut", network: true, cause: onLinks(dice.oneWay, dice.cut)},
	{name: "partial-cut", network: true, cause: onLinks(dice.someLinksOfNode, dice.cut)},
	{name: "stall", network: true, cause: onLinks(dice.anyTraffic, dice.stall)},
	{name: "loss", network: true, cause: onLinks(dice.anyTraffic, dice.loss)},
	{name: "delay", network: true, cause: onLinks(dice.anyTraffic, dice.delay)},
	{name: "reordering", network: true, cause: onLinks(dice.anyTraffic, dice.reorder)},
	{name: "bad-election", network: true, aimed: true, cause: badElection},
	{name: "late-transfer", network: true, cause: lateTransfer},
	{name: "late-votes", network: true, aimed: true, cause: lateVotes},
	{name: "bad-snapshot", network: true, aimed: true, cause: badSnapshot},

	{name: "slow-link", network: true, trial: true, cause: asTrial(slowLink)},
	{name: "slow-return", network: true, trial: true, cause: asTrial(slowReturn)},
	{name: "kill-when-healthy", network: true, trial: true, cause: asTrial(killWhenHealthy)},
	{name: "broken-catch-up", network: true, trial: true, cause: brokenTransfer(false)},
	{name: "broken-snapshot", network: true, trial: true, cause: brokenTransfer(true)},
	{name: "long-cut", network: true, trial: true, cause: asTrial(longCut)},
	{name: "new-address", network: true, trial: true, cause: asTrial(newAddress)},
	{name: "slow-disk", disk: true, trial: true, cause: asTrial(slowDisk)},
	{name: "stalled-log", trial: true, cause: asTrial(stalledLog)},
}

// Kinds are the names of all kinds of faults.
func Kinds() []string {
	names := make([]string, len(faults))
	for i, f := range faults {
		names[i] = f.name
	}
	return names
}

// AbleKinds are the kinds of faults that this machine can make.
func AbleKinds() (kinds []string, err error) {
	dir, err := os.MkdirTemp("", "stemedb-storm-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	trial, err := disk.Mount(dir, "trial", 16)
	hasDisks, hasRelay := err == nil, relay.Available() == nil
	if hasDisks {
		err = trial.Unmount()
	}
	if err != nil && !errors.Is(err, disk.ErrUnable) {
		return nil, err
	}
	for _, f := range faults {
		if (hasDisks || !f.disk) && (hasRelay || !f.network) {
			kinds = append(kinds, f.name)
		}
	}
	return kinds, nil
}

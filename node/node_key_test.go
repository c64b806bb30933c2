package node

import (
	"crypto/ed25519"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// listsOwnKey reads on a node, and reports whether the state has the key that the node signs with.
func listsOwnKey(t *testing.T, n *Node, c cluster.Consistency) bool {
	t.Helper()
	view, err := n.Read(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()
	keys, err := view.NodeKeys()
	if err != nil {
		t.Fatal(err)
	}
	own, _ := n.Sign([]byte("message"))
	return slices.ContainsFunc(keys, func(k assertion.Recorded[*assertion.NodeKey]) bool {
		return *k.Entry == assertion.NodeKey{NodeID: n.id, Key: own}
	})
}

func TestAReadyNodeHasRegisteredItsKey(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		for _, n := range startCluster(t, 3, nil).up() {
			if !listsOwnKey(t, n, cluster.Consistency{Level: cluster.Local}) {
				t.Errorf("%s is ready, and its key is not listed", n.id)
			}
		}
	})
}

// A node answers reads before it is ready, and so before it has registered its key by itself.
func TestAReceiptRegistersTheKeyThatSignsIt(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		n := startCluster(t, 3, nil).follower()
		n.key = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
		n.reader.key = n.key
		if listsOwnKey(t, n, cluster.Consistency{}) {
			t.Fatal("a read without a receipt has registered the key")
		}
		if !listsOwnKey(t, n, cluster.Consistency{Level: cluster.Local, Receipt: true}) {
			t.Error("the state of a receipt does not list the key that signs it")
		}
	})
}

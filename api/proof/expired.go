package proof

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// Expired is what a node says of the claims that have expired, before it sends its records. Nothing but their leaf
// hashes is left, so a verifier cannot tell an expired claim from any other record that is missing below the horizon.
type Expired struct {
	// Horizon is the newest one in the history. CheckRecords demands its record.
	Horizon assertion.Horizon `json:"horizon"`
	// Claims is the node's own count. It shows a loss by accident, but a node that lies can lie about it too.
	Claims uint64 `json:"claims"`
}

// gaps holds the leaves without a record to the horizon. It needs no memory for each of them.
type gaps struct {
	stated *Expired
	// logged says that the tree has the record of the stated horizon.
	logged bool
	// flaw is the first sign that the horizon covers leaves which it must not, or "".
	flaw string
}

// allows reports whether the record of a leaf may have expired. It goes by the index of the leaf, because nothing
// proves the position that a node gives for a missing record.
func (g *gaps) allows(leaf uint64) bool { return g.stated != nil && leaf < g.stated.Horizon.Leaves }

// see takes a leaf whose data is proved, and its entry unless that was erased or withheld. A later version of a record
// has the commit of the first, so it passes on either side of the horizon.
func (g *gaps) see(index uint64, commit assertion.Commit, entry assertion.Entry) {
	if g.stated == nil {
		return
	}

	horizon := g.stated.Horizon
	h, ok := entry.(*assertion.Horizon)
	isHorizon := ok && *h == horizon
	g.logged = g.logged || isHorizon

	switch {
	case g.flaw != "":
	case isHorizon && (horizon.Leaves > index || horizon.Time > commit.At):
		g.flaw = fmt.Sprintf("the horizon of expiry reaches beyond its own record (leaf %d)", index)
	case index < horizon.Leaves && (commit.Index > horizon.Index || commit.At > horizon.Time):
		g.flaw = fmt.Sprintf("the horizon of expiry covers leaf %d, which was committed after it", index)
	}
}

func (g *gaps) finish(r *Report) {
	if g.stated == nil {
		return
	}
	if !g.logged {
		r.fault("%d records are said to have expired, but the log does not have the horizon that the node states", r.Expired)
		return
	}

	if g.flaw != "" {
		r.fault("%s", g.flaw)
		return
	}

	r.Horizon = g.stated.Horizon
	if r.Expired != g.stated.Claims {
		r.fault("%d records are missing below the horizon, but the node has counted %d expired claims", r.Expired, g.stated.Claims)
	}
}

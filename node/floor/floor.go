package floor

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/stemedb/stemedb/internal/cluster"
)

// Format is the oldest cluster version that a node serves.
const Format uint16 = 11

// Serves reports whether a node serves a state of the given cluster version.
func Serves(format uint16) bool { return format >= Format }

// Member is another member of the cluster that has answered this node.
type Member struct {
	Name  string
	Voter bool
	// Floor is the oldest cluster version that its release serves. It is 0 up to version 0.4.
	Floor uint16
	// Newest is the newest cluster version that its release understands.
	Newest uint16
}

// State is the node's state machine.
type State interface {
	// Format is the cluster version that it has applied. It is asked for every request.
	Format() uint16
	// DataFormat is like Format, but 0 while the state holds nothing of a cluster. It may be slower.
	DataFormat() uint16
}

// Gate applies the floor to one node. It is safe for concurrent use.
type Gate struct {
	state State
	// last is nil until the members have been asked.
	last atomic.Pointer[survey]
}

// survey is what the members answered when they were last asked.
type survey struct {
	// older are the members of an older version, sorted by name.
	older []Member
	// upgradedMajority says that this node and the upgraded voters that answered are a majority.
	upgradedMajority bool
}

// New returns the Gate of a node that has not asked the other members yet.
func New(state State) *Gate { return &Gate{state: state} }

// Reached reports whether the state has a format that the node serves. That never changes back.
func (g *Gate) Reached() bool { return Serves(g.state.Format()) }

// HasOldData reports whether the state holds a cluster's data in a format below the floor.
func (g *Gate) HasOldData() bool {
	if g.Reached() {
		return false
	}
	format := g.state.DataFormat()
	return format != 0 && !Serves(format)
}

// NoteAnswers takes the other members that have just answered, in place of those that answered before.
// The cluster has the given number of voters, including this node and those that did not answer.
func (g *Gate) NoteAnswers(members []Member, voters int) {
	var older []Member
	upgradedVoters := 1
	for _, m := range members {
		if m.Floor < Format {
			older = append(older, m)
		} else if m.Voter {
			upgradedVoters++
		}
	}
	slices.SortFunc(older, func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
	g.last.Store(&survey{older: older, upgradedMajority: upgradedVoters > voters/2})
}

// MayLead returns nil if the node may stand for election, and otherwise says why not.
func (g *Gate) MayLead() error {
	if !g.HasOldData() {
		return nil
	}

	older, asked := g.olderMembers()
	if !asked {
		return errors.New("this node has data of an older command format, and has not asked the other members for their versions yet")
	}

	for _, m := range older {
		if m.Voter {
			return fmt.Errorf("this node has data of an older command format, and leaves leading to %s, which runs an older version", m.Name)
		}
	}
	return nil
}

// MayRaise reports whether a leader should now raise the format to the floor.
func (g *Gate) MayRaise() bool {
	last := g.last.Load()
	return g.HasOldData() && last != nil && len(last.older) == 0 && last.upgradedMajority
}

// Check returns nil if the node serves a state of the given format. Otherwise its error wraps
// cluster.ErrRecovering, and says what the node is waiting for.
func (g *Gate) Check(format uint16) error {
	if Serves(format) {
		return nil
	}
	if !g.HasOldData() {
		return fmt.Errorf("%w: it had no data to serve when the request arrived", cluster.ErrRecovering)
	}
	return tooOldError(fmt.Sprintf("this node's data has command format %d, and this version serves only format %d or later: %s", format, Format, g.remedy()))
}

// remedy says how the format of old data gets raised.
func (g *Gate) remedy() string {
	older, _ := g.olderMembers()
	if len(older) == 0 {
		return "the leader raises the format as soon as a majority of the voters runs, and this node serves when it has applied that"
	}

	var names []string
	allUnderstandFloor := true
	for _, m := range older {
		names = append(names, m.Name)
		allUnderstandFloor = allUnderstandFloor && Serves(m.Newest)
	}

	if allUnderstandFloor {
		return "run `stemectl cluster raise-format` before you upgrade another node, or put this node back on its old version"
	}
	return fmt.Sprintf("the version of %s is too old for a rolling upgrade; stop all nodes, upgrade them and start them again, or put this node back on its old version",
		strings.Join(names, ", "))
}

func (g *Gate) olderMembers() (older []Member, asked bool) {
	last := g.last.Load()
	if last == nil {
		return nil, false
	}
	return last.older, true
}

// tooOldError counts as cluster.ErrRecovering, so that clients try another node. It has a text of its
// own, because the node may need its operator to recover.
type tooOldError string

func (e tooOldError) Error() string { return string(e) }

func (tooOldError) Unwrap() error { return cluster.ErrRecovering }

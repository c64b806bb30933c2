package recovery

import (
	"cmp"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/raftlog"
)

// Config is what is known of the node whose data directory is worked on.
type Config struct {
	DataDir string
	// NodeID is the node's name; empty is the one that the data directory holds.
	NodeID string
	// ClusterAddr and AdvertiseHost are where the node will listen for the others, and the
	// host by which they will reach it, if that is another one. Restore and Recover need them.
	ClusterAddr, AdvertiseHost string
	// NonVoter says that the node is a read replica.
	NonVoter bool
	// Log says how the raft log is opened. Its kind is that of a log that is made.
	Log raftlog.Options
	// State says how the state is opened.
	State fsm.Options
	// Version is that of the software, for backups.
	Version string
	Logger  *slog.Logger
}

// soleAddress checks the settings of a node that is to be a cluster by itself, and
// returns the address by which others will reach it. verb is what is done with the node.
func (c *Config) soleAddress(verb string) (string, error) {
	if c.NonVoter {
		return "", fmt.Errorf("the node would be the only voter: %s and start it without the setting non-voter", verb)
	}
	host, port, err := net.SplitHostPort(c.ClusterAddr)
	if err != nil || port == "0" {
		return "", fmt.Errorf("the cluster address %q names no port: give the one that the node will have", c.ClusterAddr)
	}
	if c.AdvertiseHost != "" {
		host = c.AdvertiseHost
	}
	return net.JoinHostPort(host, port), nil
}

// sole is the raft configuration of a cluster of one node.
func sole(id, address string) raft.Configuration {
	return raft.Configuration{Servers: []raft.Server{{Suffrage: raft.Voter, ID: raft.ServerID(id), Address: raft.ServerAddress(address)}}}
}

func (c *Config) statePath() string { return filepath.Join(c.DataDir, datadir.StateFolder) }

func (c *Config) openState() (*fsm.FSM, error) {
	state, err := fsm.Open(c.statePath(), c.State)
	if err != nil {
		return nil, fmt.Errorf("open the state in %s: %w", c.statePath(), err)
	}
	return state, nil
}

// openLog opens the log that is there, or makes one.
func (c *Config) openLog() (*raftlog.Store, error) {
	kind, err := raftlog.KindOf(c.DataDir)
	if err != nil {
		return nil, err
	}
	o := c.Log
	o.Kind = cmp.Or(kind, o.Kind)
	return raftlog.Open(c.DataDir, o)
}

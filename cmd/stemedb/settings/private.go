package settings

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/node"
)

// fromPrivateNode is the origin of what Private has chosen.
const fromPrivateNode = "private node"

// Private returns the settings of an embedded node. Its environment is that of somebody's application,
// which may also be set up for a server, so only the variables that tune a node are read. None can
// open a port, join a cluster, restore a backup or switch authentication off.
func Private(dataDir string, environ []string) []Effective {
	chosen := map[string]string{
		"data-dir": dataDir, "http-addr": "127.0.0.1:0", "allowed-hosts": "localhost", "auth-enabled": "true",
		"cluster-addr": "127.0.0.1:0", "gossip-addr": "127.0.0.1:0",
		"meter-enabled": "false", "admission-enabled": "false", "breakers-enabled": "false",
		"log-level": "warn", "log-format": "text", "access-log": "false",
		// The node elects itself without waiting for these, and has nobody to hand over to while a disk is slow.
		"raft-heartbeat-timeout": "1s", "raft-election-timeout": "1s", "raft-leader-lease": "1s", "disk-timeout": "0s",
		"sync-interval": "50ms",
	}
	tunable := []string{"default-decay", "defense", "defense-patterns-file", "audit-enabled", "audit-max-entries"}
	for _, s := range slices.Concat(searchSettings(), logSettings(), limitSettings(node.DefaultConfig())) {
		tunable = append(tunable, s.Name)
	}
	var effective []Effective
	for _, s := range All() {
		e := Effective{Setting: s, Value: s.Default, From: FromDefault}
		if value, ok := chosen[s.Name]; ok {
			e.Value, e.From = value, fromPrivateNode
		}
		for _, pair := range environ {
			if value, ok := strings.CutPrefix(pair, s.Env()+"="); ok && value != "" && slices.Contains(tunable, s.Name) {
				e.Value, e.From = value, FromEnvironment
			}
		}
		effective = append(effective, e)
	}
	return effective
}

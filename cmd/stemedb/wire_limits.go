package main

import (
	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/sync/gossip"
)

// The numbers under which nodes report to each other what limits count. They never
// change their meaning.
const (
	shareMeter    = 1
	shareBreakers = 2
	shareLastUsed = 3
)

// newLimits makes what the nodes count together, of requests and of the use of API
// keys.
func newLimits(s *settings.Server) (config limits.Config, used *limits.LastUsed, shared map[byte]gossip.Shared) {
	config, used = limits.Config{Work: s.Admission}, limits.NewLastUsed()
	shared = map[byte]gossip.Shared{shareLastUsed: used}
	if s.Meter {
		config.Meter = limits.NewMeter()
		shared[shareMeter] = config.Meter
	}
	if s.Breakers {
		config.Breakers = limits.NewBreakers()
		shared[shareBreakers] = config.Breakers
	}
	return config, used, shared
}

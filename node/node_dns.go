package node

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/stemedb/stemedb/internal/timing"
)

const (
	// namePatience is how long a node waits until the names that it is to listen and be
	// reached at can be looked up: DNS may learn of a machine only after it has started.
	namePatience = time.Minute
	// nameInterval is the pause between two attempts.
	nameInterval = time.Second
)

// ownHosts are the hosts that this node has to look up to start.
func (c *Config) ownHosts() (hosts []string) {
	for _, address := range []string{c.ClusterAddr, c.GossipAddr} {
		host, _, _ := net.SplitHostPort(address) // Validate has looked at it
		hosts = append(hosts, host)
	}
	return append(hosts, c.AdvertiseHost)
}

// awaitNames waits until each host can be looked up, in all no longer than namePatience.
func awaitNames(ctx context.Context, hosts []string, lookUp func(ctx context.Context, host string) ([]string, error), log *slog.Logger) error {
	ctx, cancel := context.WithTimeout(ctx, namePatience)
	defer cancel()
	for _, host := range hosts {
		if host == "" || net.ParseIP(host) != nil {
			continue
		}
		_, err := lookUp(ctx, host)
		if err == nil {
			continue
		}
		log.Warn("this node's own name cannot be looked up yet: trying again", "host", host, "patience", namePatience.String(), "error", err)
		for err != nil {
			if timing.Sleep(ctx, nameInterval) != nil {
				return fmt.Errorf("this node's own name %q cannot be looked up: %w: correct the name, or what DNS or /etc/hosts says of it", host, err)
			}
			_, err = lookUp(ctx, host)
		}
		log.Info("this node's own name can be looked up now", "host", host)
	}
	return nil
}

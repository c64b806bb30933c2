package servers

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

const (
	// patience is how long a cluster without faults may take to reach a state.
	patience  = 90 * time.Second
	pollEvery = 250 * time.Millisecond
)

// The links to a process that has ended, and to a machine that is cut off.
var (
	ended  = sim.Link{New: sim.Refuse, Open: sim.Reset, LosePackets: true}
	cutOff = sim.Link{New: sim.Hang, Open: sim.Stall, LosePackets: true}
)

// cluster is the machines of a seed, and the network between them and their clients.
type cluster struct {
	journal

	plan      plan
	serve     Serve
	network   *sim.Network
	clients   *sim.Host
	transport *transport
	machines  []*machine
}

func newCluster(j journal, p plan, serve Serve) *cluster {
	c := &cluster{journal: j, plan: p, serve: serve, network: sim.NewNetwork()}
	c.clients = c.network.AddHost("clients")
	c.transport = newTransport(j, c.clients)

	for i := range p.nodes {
		name := fmt.Sprint("n", i+1)
		dir, err := filepath.Abs(name)
		must(err)
		c.machines = append(c.machines, &machine{Host: c.network.AddHost(name), dir: dir})
	}
	return c
}

// close cuts all links first, so that no node spends time on handing its work over.
func (c *cluster) close() {
	for _, m := range c.machines {
		c.disconnect(m)
	}
	together(c.machines, c.stop)
	c.transport.wire.CloseIdleConnections()
}

func together(machines []*machine, do func(*machine)) {
	var all sync.WaitGroup
	for _, m := range machines {
		all.Go(func() { do(m) })
	}
	all.Wait()
}

// without returns all machines but some.
func (c *cluster) without(some ...*machine) []*machine {
	return slices.DeleteFunc(slices.Clone(c.machines), func(m *machine) bool { return slices.Contains(some, m) })
}

func (c *cluster) setLink(from, to *machine, link sim.Link) {
	link.LosePackets = link.LosePackets || c.plan.noUDP
	c.network.SetLink(from.Host, to.Host, link)
}

// setLinks sets the links between a machine and all others.
func (c *cluster) setLinks(m *machine, outgoing, incoming sim.Link) {
	for _, other := range c.without(m) {
		c.setLink(m, other, outgoing)
		c.setLink(other, m, incoming)
	}
}

// connect ends the faults of a machine's network.
func (c *cluster) connect(m *machine) {
	m.SetResolver("")
	c.setLinks(m, sim.Link{}, sim.Link{})
	c.network.SetLink(c.clients, m.Host, sim.Link{})
}

// disconnect makes a machine look to everybody as if its process had ended.
func (c *cluster) disconnect(m *machine) {
	m.running.Store(false)
	c.setLinks(m, ended, ended)
	c.network.SetLink(c.clients, m.Host, ended)
}

// leader returns a machine that says that it leads, or else the first.
func (c *cluster) leader() *machine {
	for _, m := range c.machines {
		health, err := getJSON[v1.Health](c, m, "/v1/health")
		if err != nil {
			continue
		}
		if health.Role == "leader" {
			return m
		}
	}
	return c.machines[0]
}

// eventually repeats a check until it passes, and fails the seed with its last error after the limit.
func (c *cluster) eventually(limit time.Duration, check func() error) bool {
	began := time.Now()
	for {
		err := check()
		if err == nil {
			return true
		}
		if time.Since(began) >= limit {
			c.failf("for %v, %v", limit, err)
			return false
		}
		time.Sleep(pollEvery)
	}
}

// awaitReady waits until every node answers default reads and searches.
func (c *cluster) awaitReady() bool {
	return c.eventually(patience, func() error {
		for _, m := range c.machines {
			for _, path := range []string{"/readyz?search", "/v1/query?limit=1"} {
				if _, err := c.get(m, path); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// awaitHealthy waits until every node is ready, and a healthy voter.
func (c *cluster) awaitHealthy() bool {
	return c.awaitReady() && c.eventually(patience, func() error {
		autopilot, err := getJSON[v1.Autopilot](c, c.machines[0], "/v1/cluster/autopilot")
		if err != nil {
			return err
		}
		if !autopilot.Healthy || autopilot.FailureTolerance < len(c.machines)/2 {
			return errors.New("not all nodes are healthy voters: " + asJSON(autopilot))
		}
		return nil
	})
}

func asJSON(value any) string {
	text, err := json.Marshal(value)
	must(err)
	return string(text)
}

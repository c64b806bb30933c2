package bundle

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
)

const (
	// sharedName is in every node's certificate, because nginx checks all servers against one name.
	sharedName = "nodes.stemedb.internal"

	defaultPort = 18180
	// The other ports of a node follow its HTTP port at these distances.
	clusterOffset, gossipOffset = 2, 3
	maxNameLength               = 63
)

// member is a node as the folder knows it.
type member struct {
	Name string `json:"name"`
	// Hosts are in its certificate. The first is the one by which it is reached.
	Hosts   []string `json:"hosts"`
	Port    int      `json:"port"`
	Replica bool     `json:"read_replica,omitempty"`
}

// parseMember reads NAME=HOST[:PORT][,HOST...]. The certificate checks the spelling of the names.
func parseMember(text string) (member, error) {
	name, hosts, found := strings.Cut(text, "=")
	m := member{Name: name, Hosts: strings.Split(hosts, ","), Port: defaultPort}
	if !found || strings.Contains(hosts, "/") || len(name) > maxNameLength {
		return m, fmt.Errorf("%q is not a name of up to %d characters with an address, such as db1=192.0.2.1 or db1=db1.example.com:18180", text, maxNameLength)
	}
	if host, port, err := net.SplitHostPort(m.Hosts[0]); err == nil {
		m.Hosts[0] = host
		if m.Port, err = strconv.Atoi(port); err != nil || m.Port < 1 || m.Port > 65535-gossipOffset {
			return m, fmt.Errorf("%s: the port must be a number from 1 to %d", text, 65535-gossipOffset)
		}
	}
	m.Hosts[0] = strings.ToLower(strings.Trim(m.Hosts[0], "[]"))
	ip, err := netip.ParseAddr(m.Hosts[0])
	if err != nil && strings.Trim(m.Hosts[0], "0123456789.") == "" || ip.IsUnspecified() || strings.Contains(m.Hosts[0], "*") {
		return m, fmt.Errorf("%s: give the IP address or host name by which the other nodes reach this one", text)
	}
	return m, nil
}

func (m member) address(offset int) string {
	return net.JoinHostPort(m.Hosts[0], strconv.Itoa(m.Port+offset))
}

func (m member) url() string { return "https://" + m.address(0) }

// listens is the address to listen on. A name may stand for any interface, or for a gateway.
func (m member) listens(offset int) string {
	if m.Hosts[0] == "localhost" || net.ParseIP(m.Hosts[0]) != nil {
		return m.address(offset)
	}
	return "0.0.0.0:" + strconv.Itoa(m.Port+offset)
}

func (m member) collides(other member) bool {
	offsets := []int{0, clusterOffset, gossipOffset}
	return slices.ContainsFunc(offsets, func(a int) bool {
		return slices.ContainsFunc(offsets, func(b int) bool { return m.address(a) == other.address(b) })
	})
}

func (f *folder) find(name string) int {
	return slices.IndexFunc(f.Nodes, func(m member) bool { return m.Name == name })
}

// changeNodes adds, moves and removes nodes, and changes their roles.
func (f *folder) changeNodes(r Request) error {
	named := map[string]bool{}
	for _, text := range r.Nodes {
		m, err := parseMember(text)
		if err != nil {
			return err
		}
		if named[m.Name] || slices.Contains(r.Remove, m.Name) {
			return fmt.Errorf("%s is named twice", m.Name)
		}
		named[m.Name] = true
		if i := f.find(m.Name); i >= 0 {
			f.Nodes[i].Hosts, f.Nodes[i].Port = m.Hosts, m.Port
		} else {
			f.Nodes = append(f.Nodes, m)
		}
	}
	for _, name := range slices.Concat(r.Replicas, r.Voters, r.Remove) {
		i := f.find(name)
		if i < 0 {
			return fmt.Errorf("%s has no node %q; its nodes are: %s", f.dir, name, strings.Join(f.names(), ", "))
		}
		f.Nodes[i].Replica = slices.Contains(r.Replicas, name)
		if f.Nodes[i].Replica && slices.Contains(r.Voters, name) {
			return fmt.Errorf("%s cannot be both a voter and a read replica", name)
		}
	}
	f.Nodes = slices.DeleteFunc(f.Nodes, func(m member) bool { return slices.Contains(r.Remove, m.Name) })
	for i, m := range f.Nodes {
		for _, other := range f.Nodes[:i] {
			if strings.EqualFold(m.Name, other.Name) {
				return fmt.Errorf("the names %s and %s differ only in case", other.Name, m.Name)
			}
			if m.collides(other) {
				return fmt.Errorf("%s and %s would share a port of %s: give another address, or a port such as %s, or --remove the one that is gone",
					other.Name, m.Name, m.Hosts[0], other.address(10))
			}
		}
	}
	if f.voters() == 0 {
		return errors.New("a cluster needs a node that votes: name the nodes, as in db1=192.0.2.1 db2=192.0.2.2 db3=192.0.2.3")
	}
	return nil
}

func (f *folder) names() (names []string) {
	for _, m := range f.Nodes {
		names = append(names, m.Name)
	}
	return names
}

func (f *folder) voters() (count int) {
	for _, m := range f.Nodes {
		if !m.Replica {
			count++
		}
	}
	return count
}

// changeSettings keeps settings for all nodes. Their values are checked on the nodes, where their files are.
func (f *folder) changeSettings(pairs []string) error {
	// Besides the settings that name files of a node, no key and no other way to found a cluster may get into a bundle.
	reserved := slices.Concat(slices.Collect(maps.Keys(fileSettings("", true))), []string{"data-dir", "gossip-key", "root-api-key", "restore-from"})
	for _, pair := range pairs {
		name, value, found := strings.Cut(pair, "=")
		if _, err := settingLine(name, value); err != nil || !found {
			return fmt.Errorf("--set: %w", cmp.Or(err, fmt.Errorf("write %s=VALUE, or %[1]s= to remove it", name)))
		}
		if _, own := f.ownSettings(f.Nodes[0], false)[name]; own || slices.Contains(reserved, name) {
			return fmt.Errorf("--set: %s cannot be set for all nodes; to override it on one, add %s to its settings.env", name, settings.Setting{Name: name}.Env())
		}
		if strings.Contains(strings.ToUpper(value), "AGE-SECRET-KEY-") {
			return fmt.Errorf("--set: the value of %s is an age identity, which no node may get: give its recipient, which `age-keygen -y` prints", name)
		}
		f.Settings[name] = value
		if value == "" {
			delete(f.Settings, name)
		}
	}
	return nil
}

// ownSettings are those that follow from the list of nodes.
func (f *folder) ownSettings(m member, founder bool) map[string]string {
	expect := 0
	if founder {
		expect = f.voters()
	}
	var join []string
	for _, other := range f.Nodes {
		if expect <= 1 || !other.Replica { // founders would wait for a replica that comes later
			join = append(join, other.address(clusterOffset))
		}
	}
	return map[string]string{
		"node-id": m.Name, "advertise-addr": m.Hosts[0], "non-voter": strconv.FormatBool(m.Replica),
		"http-addr": m.listens(0), "cluster-addr": m.listens(clusterOffset), "gossip-addr": m.listens(gossipOffset),
		"join": strings.Join(join, ","), "bootstrap-expect": strconv.Itoa(expect), "auth-enabled": "true",
	}
}

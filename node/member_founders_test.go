package node

import (
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

func TestWhoFoundsACluster(t *testing.T) {
	for _, c := range []struct {
		name     string
		cfg      Config
		self     string // the node called "replica" is a non-voter
		peers    string
		founders string
		waitsFor string
	}{
		{name: "a single node", cfg: Config{BootstrapExpect: 1}, self: "b", founders: "b"},
		{name: "the first of three", cfg: Config{BootstrapExpect: 3}, self: "a", peers: "c b", founders: "a b c"},
		{name: "the second of three", cfg: Config{BootstrapExpect: 3}, self: "b", peers: "a c"},
		{name: "more than are expected", cfg: Config{BootstrapExpect: 3}, self: "a", peers: "e d c b", founders: "a b c"},
		{name: "one that is left over", cfg: Config{BootstrapExpect: 3}, self: "d", peers: "a b c"},
		{name: "a name that begins another", cfg: Config{BootstrapExpect: 2}, self: "n", peers: "n-2", founders: "n n-2"},
		{name: "one too few", cfg: Config{BootstrapExpect: 3}, self: "a", peers: "b", waitsFor: "2 of the 3 nodes"},
		{name: "a replica does not count", cfg: Config{BootstrapExpect: 3}, self: "a", peers: "b replica", waitsFor: "2 of the 3 nodes"},
		{name: "a replica does not come first", cfg: Config{BootstrapExpect: 2}, self: "x", peers: "replica y", founders: "x y"},
		{name: "a replica itself", cfg: Config{BootstrapExpect: 1}, self: "replica", waitsFor: "a non-voter forms none"},
		{name: "a node that only joins", self: "a", peers: "b c", waitsFor: "bootstrap-expect is 0"},
		{name: "another node is to restore", cfg: Config{BootstrapExpect: 2, RestoreFrom: "backups", RestoreNode: "b"}, self: "a", peers: "b", waitsFor: "first start of node b,"},
		{name: "this node was to restore", cfg: Config{BootstrapExpect: 1, RestoreFrom: "backups"}, self: "a", waitsFor: "first start of node a,"},
	} {
		t.Run(c.name, func(t *testing.T) {
			self := raft.Server{ID: raft.ServerID(identity.NewMember(c.self)), Address: raft.ServerAddress(c.self + ":1")}
			if c.self == "replica" {
				self.Suffrage = raft.Nonvoter
			}
			var peers []peer
			for name := range strings.FieldsSeq(c.peers) {
				hello := transport.HelloResponse{NodeID: name, MemberID: identity.NewMember(name), ClusterAddr: name + ":1", NonVoter: name == "replica"}
				peers = append(peers, peer{address: "another name", HelloResponse: hello})
			}
			members, err := chooseFounders(&c.cfg, self, peers)
			wantError(t, err, c.waitsFor)
			var names []string
			for _, m := range members {
				name := identity.NameOf(m.ID)
				names = append(names, name)
				if m.Suffrage != raft.Voter || string(m.Address) != name+":1" || string(m.ID) == name {
					t.Errorf("%+v is not a voter with its own address and a member id", m)
				}
			}
			if got := strings.Join(names, " "); got != c.founders {
				t.Errorf("the founders are %q, want %q", got, c.founders)
			}
		})
	}
}

// wantError fails unless err contains a text, or is nil if the text is empty.
func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if (err == nil) != (text == "") || err != nil && !strings.Contains(err.Error(), text) {
		t.Errorf("the error is %v, want %q", err, text)
	}
}

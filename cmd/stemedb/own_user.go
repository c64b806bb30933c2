package main

import (
	"net"

	"github.com/stemedb/stemedb/internal/net/localuser"
	"github.com/stemedb/stemedb/node"
)

// userCheck returns the check by which a port without protection serves only the node's own user and root. It is nil
// if the port is protected by keys or certificates, or if the operator has waived that. The settings keep all other
// ports on loopback.
func (p *process) userCheck(protected bool) func(net.Conn) error {
	simulated := p.settings.Node.Network != nil
	if protected || p.settings.AllowInsecure || simulated || !localuser.Supported {
		return nil
	}
	return p.users.Check
}

// checkUsersOfPeers sets the checks of the two ports that other nodes use.
func (p *process) checkUsersOfPeers(config *node.Config) {
	config.AdmitPeer = p.userCheck(config.TLS != nil)
	config.AdmitGossip = p.userCheck(len(config.GossipKey) > 0)
}

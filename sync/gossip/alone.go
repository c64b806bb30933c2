package gossip

import (
	"errors"
	"net"
	"time"

	"github.com/hashicorp/memberlist"
)

var errAlone = errors.New("this node talks to no other node")

// noNetwork is the transport of a node that is alone: it opens no port and reaches nobody.
type noNetwork struct{}

func (noNetwork) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return net.IPv4(127, 0, 0, 1).To4(), 0, nil
}

func (noNetwork) WriteTo([]byte, string) (time.Time, error)           { return time.Time{}, errAlone }
func (noNetwork) DialTimeout(string, time.Duration) (net.Conn, error) { return nil, errAlone }
func (noNetwork) PacketCh() <-chan *memberlist.Packet                 { return nil }
func (noNetwork) StreamCh() <-chan net.Conn                           { return nil }
func (noNetwork) Shutdown() error                                     { return nil }

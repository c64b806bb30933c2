package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/transport/flow"
)

// RaftLayer is the part of the port that carries raft's stream.
func (t *Transport) RaftLayer() raft.StreamLayer { return t.raft }

// raftLayer is a net.Listener of the raft connections, and their dialer.
type raftLayer struct {
	t     *Transport
	queue chan net.Conn
	// ctx ends when the layer is shut.
	ctx  context.Context
	shut context.CancelFunc
}

func newRaftLayer(t *Transport) *raftLayer {
	ctx, shut := context.WithCancel(context.Background())
	return &raftLayer{t: t, queue: make(chan net.Conn), ctx: ctx, shut: shut}
}

// A raft connection begins with whom it means: the cluster and, in connections of
// the kinds that name one, the member, each a length and a name. To the latter the
// listener answers with a preface. An address may have passed on to another member,
// which must not take what is meant for its predecessor: raft's leader tries once more to
// reach a member after its removal, at the old address.

// maxName bounds the names at the head of a raft connection.
const maxName = 128

// meant is whom a raft connection is for.
type meant struct{ cluster, member string }

func (m meant) encode(kind byte) ([]byte, error) {
	names := []string{m.cluster}
	if namesMember(kind) {
		names = append(names, m.member)
	}
	var head []byte
	for _, name := range names {
		if len(name) > maxName {
			return nil, fmt.Errorf("the name %q has %d bytes, %d are possible", name, len(name), maxName)
		}
		head = append(append(head, byte(len(name))), name...)
	}
	return head, nil
}

func readMeant(conn io.Reader, kind byte) (m meant, err error) {
	m.cluster, err = readName(conn)
	if err == nil && namesMember(kind) {
		m.member, err = readName(conn)
	}
	return m, err
}

func readName(conn io.Reader) (string, error) {
	var length [1]byte
	if _, err := io.ReadFull(conn, length[:]); err != nil {
		return "", fmt.Errorf("read for whom it is: %w", err)
	}
	if length[0] > maxName {
		return "", fmt.Errorf("%w: a name of %d bytes", ErrProtocol, length[0])
	}
	name := make([]byte, length[0])
	if _, err := io.ReadFull(conn, name); err != nil {
		return "", fmt.Errorf("read for whom it is: %w", err)
	}
	return string(name), nil
}

// offer hands an accepted connection to raft, or closes it when it is not for this
// member or raft is gone.
func (l *raftLayer) offer(conn net.Conn, kind byte) {
	if err := l.greet(conn, kind); err != nil {
		l.t.log.Warn("refused a raft connection", "remote", conn.RemoteAddr(), "error", err)
		_ = conn.Close()
		return
	}
	if kind == protoRaftBulk {
		conn = flow.NewReceiver(conn, writeTimeout)
	}
	select {
	case l.queue <- flow.Requests(conn, stallLimit):
	case <-l.ctx.Done():
		_ = conn.Close()
	}
}

// greet reads for whom a connection is, and answers it.
func (l *raftLayer) greet(conn net.Conn, kind byte) error {
	if err := conn.SetDeadline(time.Now().Add(handshakeTimeout)); err != nil {
		return err
	}
	whom, err := readMeant(conn, kind)
	if err != nil {
		return err
	}
	refusal := l.isMeant(whom, kind)
	if namesMember(kind) {
		answer := answerAccepted
		if refusal != nil {
			answer = answerOtherMember
		}
		if _, err := conn.Write(preface(answer, protocolVersion)); err != nil {
			return errors.Join(refusal, fmt.Errorf("answer: %w", err))
		}
	}
	if refusal != nil {
		return refusal
	}
	return conn.SetDeadline(time.Time{})
}

// isMeant refuses a connection that is for another cluster or member. A side that
// has no cluster yet agrees with any.
func (l *raftLayer) isMeant(whom meant, kind byte) error {
	if own := l.t.clusterID(); own != "" && whom.cluster != "" && own != whom.cluster {
		return fmt.Errorf("%w: it belongs to %q, this node to %q", ErrWrongCluster, whom.cluster, own)
	}
	if l.t.cfg.Member == nil {
		return nil
	}
	if kind == protoRaft {
		return fmt.Errorf("%w: it does not name the member that it means: upgrade the node that sends it", ErrProtocol)
	}
	if own := l.t.cfg.Member(); own != whom.member {
		return fmt.Errorf("%w: it is meant for %q, this node is %q", ErrOtherMember, whom.member, own)
	}
	return nil
}

// Accept implements net.Listener.
func (l *raftLayer) Accept() (net.Conn, error) {
	select {
	case conn := <-l.queue:
		return conn, nil
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. It ends raft's part of the port and the connections that raft has
// dialled. Calls go on.
func (l *raftLayer) Close() error {
	l.shut()
	return nil
}

// Addr implements net.Listener with the address that other nodes use: raft
// introduces itself by it.
func (l *raftLayer) Addr() net.Addr { return address(l.t.addr) }

// memberAt is an address for Dial that names the member at it.
func memberAt(member string, at raft.ServerAddress) raft.ServerAddress {
	return raft.ServerAddress(member) + "@" + at
}

// Dial implements raft.StreamLayer. The address may name a member: member@host:port.
func (l *raftLayer) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return l.dial(to, timeout, l.openPlain)
}

// dial opens a connection that is closed with the layer.
func (l *raftLayer) dial(to raft.ServerAddress, timeout time.Duration, open func(context.Context, string, meant) (net.Conn, error)) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(l.ctx, timeout)
	defer cancel()
	if l.ctx.Err() != nil {
		return nil, unreachable(string(to), ErrClosed)
	}
	whom, at := meant{cluster: l.t.clusterID()}, string(to)
	if member, host, named := strings.Cut(at, "@"); named {
		whom.member, at = member, host
	}
	conn, err := open(ctx, at, whom)
	if err != nil {
		if errors.Is(err, context.DeadlineExceeded) {
			err = fmt.Errorf("no answer within %v: %w", timeout, err)
		}
		return nil, unreachable(string(to), err)
	}
	forget := context.AfterFunc(l.ctx, func() { _ = conn.Close() })
	return &ownedConn{Conn: conn, released: func(*ownedConn) { forget() }}, nil
}

// openPlain opens a connection without receipts.
func (l *raftLayer) openPlain(ctx context.Context, at string, whom meant) (net.Conn, error) {
	if whom.member != "" {
		return l.open(ctx, at, whom, protoRaftTo)
	}
	return l.open(ctx, at, whom, protoRaft)
}

// open dials and says for whom the connection is.
func (l *raftLayer) open(ctx context.Context, at string, whom meant, kind byte) (net.Conn, error) {
	head, err := whom.encode(kind)
	if err != nil {
		return nil, err
	}
	dial := l.t.dial
	if kind == protoRaftBulk {
		dial = l.t.dialBulk
	}
	conn, err := dial(ctx, at, kind)
	if err != nil {
		return nil, err
	}
	_, err = conn.Write(head)
	if err == nil && namesMember(kind) {
		err = readAnswer(ctx, conn)
	}
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// readAnswer reads whether the member that is meant listens.
func readAnswer(ctx context.Context, conn net.Conn) error {
	deadline, _ := ctx.Deadline()
	if err := conn.SetReadDeadline(deadline); err != nil {
		return err
	}
	var answer [prefaceSize]byte
	if _, err := io.ReadFull(conn, answer[:]); err != nil {
		return silence(err)
	}
	if err := checkAnswer(answer[:]); err != nil {
		return err
	}
	return conn.SetReadDeadline(time.Time{})
}

// bulkLayer dials the connections for raft's large messages. It accepts none, since raftLayer
// accepts both kinds.
type bulkLayer struct {
	*raftLayer

	// heard is called whenever a member sends a receipt.
	heard func(member raft.ServerID)
}

// Accept implements net.Listener.
func (l bulkLayer) Accept() (net.Conn, error) {
	<-l.ctx.Done()
	return nil, net.ErrClosed
}

// Dial implements raft.StreamLayer. Raft has no time limit for these connections, and passes none.
func (l bulkLayer) Dial(to raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	return l.dial(to, raftTimeout, l.openBulk)
}

func (l bulkLayer) openBulk(ctx context.Context, at string, whom meant) (net.Conn, error) {
	began := time.Now()
	conn, err := l.open(ctx, at, whom, protoRaftBulk)
	if err != nil {
		return nil, err
	}
	return l.t.pace(conn, time.Since(began), stallLimit, func() { l.heard(raft.ServerID(whom.member)) })
}

// address is a host:port as a net.Addr.
type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/transport"
)

// Examine returns what Config.Examine says on the member of a name, which may be this node.
// It asks over the node port, and needs no leader.
func (n *Node) Examine(ctx context.Context, name string) ([]byte, error) {
	if name == n.id {
		return n.examineSelf(ctx)
	}
	server, err := n.memberNamed(name)
	if err != nil {
		return nil, err
	}
	answer, err := n.client.Examine(ctx, n.addressOf(server), transport.ExamineRequest{ClusterID: n.ClusterID(), NodeID: name})
	if remote, ok := errors.AsType[*transport.RemoteError](err); ok && remote.Code == transport.CodeUnknownMethod {
		return nil, errors.New("it runs an older version, which does not report to other nodes")
	}
	return answer.Report, err
}

// Examine implements transport.Handler.
func (h rpcHandler) Examine(ctx context.Context, req transport.ExamineRequest) (transport.ExamineResponse, error) {
	if err := h.n.sameCluster(req.ClusterID); err != nil {
		return transport.ExamineResponse{}, err
	}
	if req.NodeID != h.n.id {
		return transport.ExamineResponse{}, fmt.Errorf("%w: this is node %s, not %s", transport.ErrRefused, h.n.id, req.NodeID)
	}
	report, err := h.n.examineSelf(ctx)
	return transport.ExamineResponse{Report: report}, err
}

func (n *Node) examineSelf(ctx context.Context) ([]byte, error) {
	if n.cfg.Examine == nil {
		return nil, fmt.Errorf("%w: node %s makes no reports", transport.ErrRefused, n.id)
	}
	return n.cfg.Examine(ctx, n)
}

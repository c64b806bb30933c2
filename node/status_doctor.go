package node

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/transport"
)

// memberSurvey fetches reports from the members for an operator: for the doctor, on a purge, and from their audit logs.
type memberSurvey struct {
	*nodeInfo
	client *transport.Client

	consensus *consensusState
	peers     *peerDirectory
	identity  interface{ ClusterID() string }
	reader    interface {
		Read(ctx context.Context, c cluster.Consistency) (*index.View, error)
	}
	actions interface {
		atMember(ctx context.Context, req MemberRequest) (MemberResponse, error)
	}

	// Its own state.
	examine func(context.Context) ([]byte, error) // calls Config.Examine
}

// Examine returns what Config.Examine says on the member of a name, which may be this node.
// It asks over the node port, and needs no leader.
func (s *memberSurvey) Examine(ctx context.Context, name string) ([]byte, error) {
	if name == s.id {
		return s.examineSelf(ctx)
	}
	answer, err := s.ask(ctx, name, nil)
	return answer.Report, err
}

// SearchAudit returns what Config.SearchAudit says on another member. It needs no leader either.
func (s *memberSurvey) SearchAudit(ctx context.Context, name string, request []byte) ([]byte, error) {
	answer, err := s.ask(ctx, name, request)
	if err != nil {
		return nil, fmt.Errorf("it has not answered: %w", err)
	}
	return answer.Audit, nil
}

func (s *memberSurvey) ask(ctx context.Context, name string, audit []byte) (transport.ExamineResponse, error) {
	server, err := s.consensus.memberNamed(name)
	if err != nil {
		return transport.ExamineResponse{}, err
	}
	return s.client.Examine(ctx, s.peers.addressOf(server), transport.ExamineRequest{ClusterID: s.identity.ClusterID(), NodeID: name, Audit: audit})
}

// Examine implements transport.Handler.
func (h *rpcHandler) Examine(ctx context.Context, req transport.ExamineRequest) (transport.ExamineResponse, error) {
	if err := h.identity.sameCluster(req.ClusterID); err != nil {
		return transport.ExamineResponse{}, err
	}
	if req.NodeID != h.id {
		return transport.ExamineResponse{}, fmt.Errorf("%w: this is node %s, not %s", transport.ErrRefused, h.id, req.NodeID)
	}
	if len(req.Audit) > 0 && h.cfg.SearchAudit != nil {
		found, err := h.cfg.SearchAudit(ctx, req.Audit)
		return transport.ExamineResponse{Audit: found}, err
	}

	report, err := h.survey.examineSelf(ctx)
	return transport.ExamineResponse{Report: report}, err
}

func (s *memberSurvey) examineSelf(ctx context.Context) ([]byte, error) {
	if s.cfg.Examine == nil {
		return nil, fmt.Errorf("%w: node %s makes no reports", transport.ErrRefused, s.id)
	}
	return s.examine(ctx)
}

package httpapi

import (
	"context"
	"sync"
)

type auditHoldKey struct{}

// auditHold has the audit records that wait for the end of a HoldAudit.
type auditHold struct {
	mu      sync.Mutex
	waiting []func() error
	ended   bool
}

// HoldAudit returns a context whose in-process reads are not recorded until end is called, and only if the caller
// then says that it shows what they have returned. The console reads a live page again to learn whether it has
// changed, and shows nothing if it has not.
func (s *Server) HoldAudit(ctx context.Context) (_ context.Context, end func(shown bool) error) {
	hold := new(auditHold)
	return context.WithValue(ctx, auditHoldKey{}, hold), hold.end
}

func (h *auditHold) end(shown bool) error {
	h.mu.Lock()
	defer h.mu.Unlock()

	waiting := h.waiting
	h.waiting, h.ended = nil, true
	if !shown {
		return nil
	}

	for _, record := range waiting {
		if err := record(); err != nil {
			return err
		}
	}
	return nil
}

// whenReleased calls record at once, or else at the end of the context's HoldAudit.
func whenReleased(ctx context.Context, record func() error) error {
	hold, held := ctx.Value(auditHoldKey{}).(*auditHold)
	if !held {
		return record()
	}

	hold.mu.Lock()
	defer hold.mu.Unlock()
	if hold.ended {
		return record()
	}

	hold.waiting = append(hold.waiting, record)
	return nil
}

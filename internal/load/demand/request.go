package demand

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

type requestKey struct{}

// request is what the context of a request knows.
type request struct {
	node   *Node
	waived [parts]atomic.Bool
	needs  [parts]need
}

// need is what a request has got of one part.
type need struct {
	sync.Mutex
	met      bool
	logIndex uint64
	result   any
}

// Serve returns the context for one request.
func (n *Node) Serve(ctx context.Context) context.Context {
	return context.WithValue(ctx, requestKey{}, &request{node: n})
}

// Keep makes the node of a request keep its parts current from now on.
func Keep(ctx context.Context) {
	if r, ok := ctx.Value(requestKey{}).(*request); ok {
		r.node.Keep()
	}
}

// Waive makes a request use a part as it is from now on, as on a server.
func Waive(ctx context.Context, part Part) {
	if r, ok := ctx.Value(requestKey{}).(*request); ok {
		r.waived[part].Store(true)
	}
}

// gated returns nil unless a request has to wait for a part.
func gated(ctx context.Context, part Part) (*request, *buildablePart) {
	r, _ := ctx.Value(requestKey{}).(*request)
	if r == nil || r.waived[part].Load() {
		return nil, nil
	}
	o := r.node.offered[part].Load()
	if o == nil {
		return nil, nil
	}
	if o.settled.Load() {
		need := &r.needs[part]
		need.Lock()
		defer need.Unlock()
		if !need.met { // one that has waited goes on with what it got
			return nil, nil
		}
	}
	return r, o
}

// Gates reports whether a request has to call Need before it uses a part.
func Gates(ctx context.Context, part Part) bool {
	r, _ := gated(ctx, part)
	return r != nil
}

// Need returns nil when a part is complete for the state at a log index. If that takes long, a request
// with a deadline is refused with the code building while the work goes on. One without a deadline has
// begun its response and cannot be repeated, so it waits to the end. A part that cannot be stored for
// lack of disk space is waived.
func Need(ctx context.Context, part Part, logIndex uint64) error {
	_, _, err := Result(ctx, part, logIndex, func() (any, error) { return nil, nil })
	return err
}

// Result is Need followed by read, whose result the request remembers. If the request need not wait
// for the part, it does not call read, and reports false.
func Result[T any](ctx context.Context, part Part, logIndex uint64, read func() (T, error)) (result T, waited bool, err error) {
	r, o := gated(ctx, part)
	if r == nil {
		return result, false, nil
	}
	need := &r.needs[part]
	need.Lock()
	defer need.Unlock()
	if need.met && need.logIndex < logIndex && o.settled.Load() { // such as a watch, which would have it built after every write
		Waive(ctx, part)
		return result, false, nil
	}
	if !need.met || need.logIndex < logIndex {
		if err := r.node.await(ctx, o, logIndex); errors.Is(err, cluster.ErrDiskSpace) {
			Waive(ctx, part)
			return result, false, nil
		} else if err != nil {
			return result, true, err
		}
		need.met, need.logIndex, need.result = true, logIndex, nil
	}
	result, known := need.result.(T)
	if !known {
		if result, err = read(); err == nil {
			need.result = result
		}
	}
	return result, true, err
}

func (n *Node) await(ctx context.Context, o *buildablePart, logIndex uint64) error {
	b, err := n.join(o, logIndex)
	if b == nil {
		return err
	}
	hold := n.hold
	if n.keeps() || b.logIndex < logIndex { // others are writing, so it would need a still later state if it came back
		hold = n.keptHold
	}
	deadline, repeatable := ctx.Deadline()
	if repeatable { // leave time for the answer
		hold = max(min(hold, time.Until(deadline)/2), time.Millisecond)
	}
	looks := time.NewTicker(hold)
	defer looks.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-b.ended:
			if b.err != nil {
				return b.err
			}
			b, err = n.join(o, logIndex)
			if b == nil {
				return err
			}
		case <-looks.C:
			if progress, stalled := n.look(o, b); stalled {
				return &fault.Error{Code: v1.CodeTimeout, Detail: fmt.Sprintf("%s, and that has not changed for %v", progress, n.stall),
					Fix: "see the file local/log in the data directory, and check that the disk has space"}
			} else if repeatable {
				return &fault.Error{Code: v1.CodeBuilding, Detail: progress, Fix: "ask again; the work goes on meanwhile"}
			}
		}
	}
}

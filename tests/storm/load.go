package storm

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/time/rate"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/contention"
	"github.com/stemedb/stemedb/tests/testkit/history"
)

const (
	writers = 4
	readers = 3
	// perClient is how often one of them asks in a second.
	perClient = 12
	// perCalmClient is the same during a trial. All writes together then need about a tenth of the slowest link.
	perCalmClient = 2
	// tryTime is how long a client waits for an answer.
	tryTime = time.Second
	// tries is how often a client sends a claim whose outcome it does not know.
	tries = 3

	predicate = "holds"
)

// load is clients at work. Each stays with a node that answers, and now and then
// asks any other, whatever is wrong with it. Each try is an operation of its own in
// the history.
type load struct {
	nodes []*node
	name  string // begins the subjects
	key   ed25519.PrivateKey
	h     *history.History
	// contended is the history of the conditional writes.
	contended *contention.History
	next      atomic.Int64 // claim that is stated next
	cancel    context.CancelFunc
	all       sync.WaitGroup
	liked     [writers + readers]*node // the node that answered a client last
	paces     []*rate.Limiter
	// heavy is locked for reading by whoever writes more than a slow link carries, and for writing by a trial.
	heavy sync.RWMutex

	mu   sync.Mutex
	errs []error
}

// startLoad puts clients to work until stop.
func startLoad(ctx context.Context, name string, nodes []*node) (*load, error) {
	key, err := client.GenerateKey()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	l := &load{nodes: nodes, name: name, key: key, h: history.New(), contended: contention.NewHistory(), cancel: cancel}
	for id := range writers + readers {
		step := l.write
		if id >= writers {
			step = l.read
		}
		pace := rate.NewLimiter(perClient, 1)
		l.paces = append(l.paces, pace)
		l.all.Go(func() {
			for pace.Wait(ctx) == nil {
				step(ctx, id)
			}
		})
	}
	return l, l.startCompetitors(ctx)
}

// pace sets how often each client asks in a second.
func (l *load) pace(perSecond rate.Limit) {
	for _, pace := range l.paces {
		pace.SetLimit(perSecond)
	}
}

func (l *load) stop() {
	l.cancel()
	l.all.Wait()
}

// fail notes an answer that no client may get.
func (l *load) fail(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.errs = append(l.errs, fmt.Errorf(format, args...))
}

// failures are the answers that no client may get.
func (l *load) failures() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return firstOf(l.errs)
}

// pick is the node that a client asks next.
func (l *load) pick(id int) *node {
	if n := l.liked[id]; n != nil && n.member.Load() && rand.IntN(8) > 0 {
		return n
	}
	return l.anyNode()
}

// anyNode is one of the nodes that clients know, whatever is wrong with it.
func (l *load) anyNode() *node {
	known := slices.DeleteFunc(slices.Clone(l.nodes), func(n *node) bool { return !n.member.Load() })
	return known[rand.IntN(len(known))]
}

// answered notes whether a node has answered a client.
func (l *load) answered(id int, n *node, err error) {
	if err == nil {
		l.liked[id] = n
	} else if l.liked[id] == n {
		l.liked[id] = nil
	}
}

func (l *load) subject(number int64) string {
	return fmt.Sprintf("%s%d", l.name, number/history.PerSubject)
}

// claim is the one with a number, the same at each call.
func (l *load) claim(number int64) (*assertion.Assertion, error) {
	return client.NewClaim(l.subject(number), predicate, assertion.Number(float64(number%history.PerSubject))).
		Source(fmt.Sprint(l.name, number), assertion.Observational).Confidence(0.7).At(1_700_000_000 + uint64(number)).Sign(l.key)
}

// write states a new claim, or one again that was stated lately.
func (l *load) write(ctx context.Context, id int) {
	number := l.next.Add(1) - 1
	if rand.IntN(8) == 0 {
		number = max(number-rand.Int64N(history.PerSubject), 0)
	}
	for range tries {
		n := l.pick(id)
		try, cancel := context.WithTimeout(ctx, tryTime)
		err := l.state(try, id, n, number)
		cancel()
		l.answered(id, n, err)
		if err == nil || refused(err) || ctx.Err() != nil {
			return
		}
	}
}

// probe states a new claim at a node, as one more client who has more patience.
func (l *load) probe(ctx context.Context, n *node) error {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	if err := l.state(ctx, writers+readers, n, l.next.Add(1)-1); err != nil {
		return fmt.Errorf("%s: %w", n.Name, err)
	}
	return nil
}

// state sends the claim with a number once, and records what the client was told.
func (l *load) state(ctx context.Context, id int, n *node, number int64) error {
	claim, err := l.claim(number)
	if err != nil {
		l.fail("make claim %d: %w", number, err)
		return err
	}
	subject, bit, begun := l.subject(number), int(number%history.PerSubject), time.Now()
	answer, err := n.db.Assert(ctx, claim)
	switch {
	case err == nil && answer.Status == v1.StatusCreated:
		l.h.Wrote(id, subject, bit, begun, history.Created, answer.Index)
	case err == nil && answer.Status == v1.StatusExists:
		l.h.Wrote(id, subject, bit, begun, history.Exists, answer.Index)
	case err == nil:
		l.fail("%s answers claim %d with %+v", n.Name, number, answer)
	case refused(err):
		l.fail("%s refuses claim %d: %w", n.Name, number, err)
	case !untouched(err):
		l.h.Wrote(id, subject, bit, begun, history.Unknown, 0)
	}
	return err
}

// refused tells whether a node has said for good that it does not do what was asked.
func refused(err error) bool {
	var answer *client.Error
	return errors.As(err, &answer) && answer.Status < http.StatusInternalServerError
}

// untouched tells whether a write has certainly had no effect: docs/design/guarantees.md
// lists the codes that promise it.
func untouched(err error) bool {
	return errors.Is(err, client.Code(v1.CodeNoLeader)) || errors.Is(err, client.Code(v1.CodeOverloaded)) || errors.Is(err, client.Code(v1.CodeStopping)) ||
		errors.Is(err, syscall.ECONNREFUSED)
}

// read asks a node for a subject that is written, or was lately: mostly for what is
// there now, else for what a writer was just told.
func (l *load) read(ctx context.Context, id int) {
	n := l.pick(id)
	try, cancel := context.WithTimeout(ctx, tryTime)
	defer cancel()
	if rand.IntN(4) == 0 {
		l.readOwn(try, n)
		return
	}
	subject, begun := l.subject(max(l.next.Load()-1-rand.Int64N(2*history.PerSubject), 0)), time.Now()
	seen, err := shown(try, n, subject, client.Consistency{})
	l.answered(id, n, err)
	switch {
	case err == nil:
		l.h.Read(id, subject, begun, seen)
	case refused(err):
		l.fail("%s refuses a read: %w", n.Name, err)
	}
}

// readOwn is a local read that waits for the log index of the newest acknowledgement.
func (l *load) readOwn(ctx context.Context, n *node) {
	last, ok := l.h.Last()
	if !ok {
		return
	}
	seen, err := shown(ctx, n, last.Subject, client.Consistency{Level: "local", MinIndex: last.Index})
	if err == nil && !seen.Holds(1<<last.Bit) {
		l.fail("STALE: a local read at %s that waited for log index %d lacks claim %d of %s", n.Name, last.Index, last.Bit, last.Subject)
	}
}

// shown asks a node for the claims of a subject.
func shown(ctx context.Context, n *node, subject string, want client.Consistency) (seen history.Set, err error) {
	answer, err := n.db.Query(ctx, client.Query{Subject: subject, Predicate: predicate, Limit: 1000, Consistency: want})
	if err != nil {
		return 0, err
	}
	for _, claim := range answer.Assertions {
		bit, err := bitOf(&claim)
		if err != nil {
			return 0, err
		}
		seen |= bit
	}
	return seen, nil
}

// bitOf is the place of a claim in the set of its subject.
func bitOf(claim *v1.Assertion) (history.Set, error) {
	number, ok := claim.Object.Number()
	if !ok || number < 0 || number >= history.PerSubject {
		return 0, fmt.Errorf("a claim on %s states %v", claim.Subject, claim.Object)
	}
	return 1 << int(number), nil
}

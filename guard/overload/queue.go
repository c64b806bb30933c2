package overload

import (
	"container/list"
	"slices"
	"time"
)

// shortWait is how long the oldest request of a lane may have waited until its newest ones go first. It is also
// how long a lane waits at most for its sender's next turn.
const shortWait = 200 * time.Millisecond

// maxAheadOfHandshakes is how many senders get a turn between two handshakes. A probe needs a new connection, and
// must not fail because many senders are waiting.
const maxAheadOfHandshakes = 8

// Sender is who has sent a request. Only one of its fields is set.
type Sender struct {
	// APIKey is the id of the request's key.
	APIKey string
	// Address is where a request without a key came from.
	Address string
	// Handshakes stands for all clients that are in their TLS handshake, and so have not yet said who they are.
	Handshakes bool
}

// Kind groups the requests of a sender.
type Kind struct {
	// Route is the pattern of the path.
	Route string
	// Large says that the request has a large body. It sets a bulk load apart from single writes on its route.
	Large bool
	// ByName says that a handshake names a host. It sets clients apart from the probes of Kubernetes, which dial
	// an IP address.
	ByName bool
}

// Request is what the Line knows of a request.
type Request struct {
	Sender Sender
	Kind   Kind
	// Arrived is when the node got it. A read may since have waited for its read index.
	Arrived time.Time
}

// mayBeProbes reports whether the requests of a kind from this sender are the handshakes that probes make.
func (s Sender) mayBeProbes(kind Kind) bool { return s.Handshakes && !kind.ByName }

// waiter is a request in the line.
type waiter struct {
	request Request
	since   time.Time
	// outcome receives true when the request gets the turn, and false when it is refused.
	outcome chan bool

	lane          *lane
	inLane, inAll *list.Element
}

// lane holds the requests of one kind from one sender.
type lane struct {
	kind    Kind
	waiters list.List // the oldest first
	// lastTurn is when it last had a turn, or else when it was made.
	lastTurn time.Time
	// credit grows by the lane's length with each turn of the sender, and is spent when the lane gets one.
	credit int
}

// senderQueue holds the lanes of one sender, none of which is empty.
type senderQueue struct {
	sender     Sender
	lanes      []*lane
	inRotation *list.Element
}

// queue orders the waiting requests. Its zero value is empty.
type queue struct {
	all      list.List // of *waiter, the oldest first
	senders  map[Sender]*senderQueue
	rotation list.List // of *senderQueue, the one whose turn is next first
}

func (q *queue) length() int { return q.all.Len() }

// hasItsShare reports whether the sender of a request fills its share of a line of some length. That is never so
// for a kind of which it has nothing waiting.
func (q *queue) hasItsShare(request Request, length int) bool {
	sender := q.senders[request.Sender]
	if sender == nil {
		return false
	}

	waiting, ofKind := 0, false
	for _, l := range sender.lanes {
		waiting += l.waiters.Len()
		ofKind = ofKind || l.kind == request.Kind
	}

	least := 1
	if request.Sender.Handshakes { // those of all other clients are among them
		least = shortLine
	}
	return ofKind && waiting > max(length/len(q.senders), least)
}

// surplus returns the oldest requests of each lane that has more than its sender's share of a line of some length. It
// spares the handshakes among which the probes are.
func (q *queue) surplus(length int) (requests []*waiter) {
	kept := map[*lane]int{}
	for e := q.all.Back(); e != nil; e = e.Prev() {
		w := waiterAt(e)
		kept[w.lane]++
		if !w.request.Sender.mayBeProbes(w.request.Kind) && kept[w.lane] > 1+max(length/len(q.senders), shortLine) {
			requests = append(requests, w)
		}
	}
	return requests
}

// oldest returns nil if no request is waiting.
func (q *queue) oldest() *waiter { return waiterAt(q.all.Front()) }

// overdue returns the requests that arrived maxWait ago. It spares a read that has only just got its read index,
// since the turn of its sender may be next.
func (q *queue) overdue(now time.Time) (late []*waiter) {
	for e := q.all.Front(); e != nil; e = e.Next() {
		w := waiterAt(e)
		if now.Sub(w.request.Arrived) >= maxWait && now.Sub(w.since) >= shortWait {
			late = append(late, w)
		}
	}
	return late
}

func (q *queue) add(request Request, now time.Time) *waiter {
	w := &waiter{request: request, since: now, outcome: make(chan bool, 1)}
	w.lane = q.senderQueueOf(request.Sender).laneOf(request.Kind, now)
	w.inLane = w.lane.waiters.PushBack(w)
	w.inAll = q.all.PushBack(w)
	return w
}

func (q *queue) senderQueueOf(sender Sender) *senderQueue {
	if known, found := q.senders[sender]; found {
		return known
	}
	if q.senders == nil {
		q.senders = map[Sender]*senderQueue{}
	}

	added := &senderQueue{sender: sender}
	added.inRotation = q.rotation.PushBack(added)
	q.sendBack(added)
	q.senders[sender] = added
	return added
}

// sendBack puts a sender behind those that get a turn before its next one.
func (q *queue) sendBack(s *senderQueue) {
	q.rotation.MoveToBack(s.inRotation)
	if !s.sender.Handshakes || q.rotation.Len() <= maxAheadOfHandshakes {
		return
	}

	behind := q.rotation.Front()
	for range maxAheadOfHandshakes {
		behind = behind.Next()
	}
	q.rotation.MoveBefore(s.inRotation, behind)
}

func (s *senderQueue) laneOf(kind Kind, now time.Time) *lane {
	for _, l := range s.lanes {
		if l.kind == kind {
			return l
		}
	}

	added := &lane{kind: kind, lastTurn: now}
	if s.sender.mayBeProbes(kind) { // a probe has waited for several steps already
		added.lastTurn = time.Time{}
	}

	s.lanes = append(s.lanes, added)
	return added
}

// next chooses the request that gets the turn, which the caller removes. The queue must not be empty.
func (q *queue) next(now time.Time) *waiter {
	sender := q.rotation.Front().Value.(*senderQueue) //nolint:forcetypeassert // the list holds nothing else
	q.sendBack(sender)

	chosen := sender.nextLane(now)
	chosen.lastTurn = now

	oldest := waiterAt(chosen.waiters.Front())
	if now.Sub(oldest.since) < shortWait {
		return oldest
	}
	return waiterAt(chosen.waiters.Back())
}

// nextLane gives the lanes turns in proportion to their lengths, so that reads and writes lose the same share.
// In a single lane, writes would nearly always be the newest, because reads arrive in groups.
func (s *senderQueue) nextLane(now time.Time) *lane {
	neglected := slices.MinFunc(s.lanes, func(a, b *lane) int { return a.lastTurn.Compare(b.lastTurn) })
	if now.Sub(neglected.lastTurn) >= shortWait {
		return neglected
	}

	total := 0
	for _, l := range s.lanes {
		l.credit += l.waiters.Len()
		total += l.waiters.Len()
	}

	richest := slices.MaxFunc(s.lanes, func(a, b *lane) int { return a.credit - b.credit })
	richest.credit -= total
	return richest
}

func (q *queue) remove(w *waiter) {
	q.all.Remove(w.inAll)
	w.lane.waiters.Remove(w.inLane)
	if w.lane.waiters.Len() > 0 {
		return
	}

	sender := q.senders[w.request.Sender]
	sender.lanes = slices.DeleteFunc(sender.lanes, func(l *lane) bool { return l == w.lane })
	if len(sender.lanes) == 0 {
		q.rotation.Remove(sender.inRotation)
		delete(q.senders, w.request.Sender)
	}
}

func waiterAt(e *list.Element) *waiter {
	if e == nil {
		return nil
	}
	return e.Value.(*waiter) //nolint:forcetypeassert // the lists hold nothing else
}

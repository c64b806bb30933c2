package overload

import "time"

const (
	// minGrowth is how many more connections than before show clients that do not wait.
	minGrowth = 32
	// term is how long the Line turns requests away before it looks at the effect.
	term = 5 * time.Second
	// maxTurnedAwayPerTurn shows clients that ask again as soon as they are refused. At three times its capacity,
	// a node turns about five requests away for each that it serves.
	maxTurnedAwayPerTurn = 16
)

// Connections describes those that clients have to the node.
type Connections struct {
	Open int
	// Unaccepted counts those that wait in the kernel's backlog, if that is known.
	Unaccepted int
	// Scarce says that most of the allowed ones have a request under way.
	Scarce bool
}

// openLoop notices clients that send at their own rate, whatever becomes of their requests.
//
// A wait slows other clients down, so it is the cheapest way to refuse them. But these open a new connection for
// each request that waits, which costs the node more than a refusal, and with TLS more than an answer. The growing
// number of connections gives them away.
type openLoop struct {
	seen bool
	// normal is how many connections were open when the line began to grow, or when the term began.
	normal int
	// lastSign is when such clients were noticed, or last turned away.
	lastSign time.Time

	termBegan time.Time
	// turns and turnedAway count within the term.
	turns, turnedAway int
}

// isSeen reports whether such clients are overloading the node.
func (o *openLoop) isSeen(connections Connections, line *trend, now time.Time) bool {
	if o.seen && o.hasEnded(connections, now) {
		*o = openLoop{normal: connections.Open}
	}

	switch {
	case o.seen:
	case !line.overloaded && line.rises == 0:
		o.normal = connections.Open
	case !line.overloaded:
	case connections.Scarce || connections.Open >= o.normal+minGrowth:
		*o = openLoop{seen: true, normal: connections.Open, lastSign: now, termBegan: now}
	}
	return o.seen
}

// hasEnded is true once nothing has been turned away for a while, or too much for a whole term in which the
// clients needed no more connections.
func (o *openLoop) hasEnded(connections Connections, now time.Time) bool {
	if now.Sub(o.lastSign) >= maxWait {
		return true
	}
	if now.Sub(o.termBegan) < term {
		return false
	}

	tooMuch := o.turnedAway > maxTurnedAwayPerTurn*o.turns && connections.Open < o.normal+minGrowth
	o.termBegan, o.normal, o.turns, o.turnedAway = now, connections.Open, 0, 0
	return tooMuch
}

func (o *openLoop) noteTurn() { o.turns++ }

func (o *openLoop) noteTurnedAway(now time.Time) {
	o.turnedAway++
	o.lastSign = now
}

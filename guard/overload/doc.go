// Package overload lets a node serve as many requests as it can, and refuse the rest quickly.
//
// Go has no priorities among goroutines. If every request began to compute on arrival, the backlog of an
// overloaded node would stand in Go's scheduler, where Raft and the probes wait behind it, and where it can be
// neither ordered nor refused. So requests take turns in a Line. The one whose turn it is yields to all
// goroutines that are ready to run, passes the turn on, and begins. Work that is under way thus comes before
// new work, and the line moves exactly as fast as the node has CPU time for. That needs no setting, and a request
// holds nothing of the Line while it computes or waits for the cluster.
//
// There is a turn for each of Go's processors but one. A node that gets far fewer CPUs than GOMAXPROCS says thus
// begins more requests at once than it can compute, and Raft waits longer.
//
// A turn costs CPU time, which is wasted on a few requests. So when a turn ends and at most 16 requests are waiting,
// new ones need no turn for 2 ms. A backlog that arrives just then delays Raft by no more than what begins in that time.
//
// # What it owns
//
//   - The turns, and the timer that refuses requests (line.go).
//   - Who goes next (queue.go). Senders alternate, so a flood from one API key does not crowd out another.
//     A sender's routes share its turns in proportion to their requests, but each gets five a second, so that a
//     bulk load finishes beside a flood from the same key. On a route the oldest request goes first, or the
//     newest once they have waited for 200 ms, because its client is the most likely to be still there.
//     TLS handshakes count as one sender, which gets at least every ninth turn, because probes are among them.
//     The first one that names no host, as a probe's does, goes before the others.
//   - Whether the node is overloaded, or is only working off a backlog (trend.go). Connections that wait to be accepted
//     count as part of the line.
//   - Whether the clients go on sending while their requests wait (openloop.go). Their surplus is then refused on
//     arrival, which costs least and gives them their connections back. The surplus that is waiting by then is refused at once.
//   - The log's summary of the refusals, by sender (summary.go).
//
// # Invariants
//
//   - An overloaded node refuses the requests that have waited for a second. It refuses on arrival only a sender that
//     has enough waiting to use all its turns, and then never the first request on a route. Only such a sender's oldest
//     requests are refused before their second is over.
//   - A node that gets half of what it can serve refuses nothing, whatever backlog an election, a snapshot or a
//     pause of the process has left. The one exception is a backlog that takes up most HTTP connections.
//     Package httpapi counts those. It tells TurnAway when they are scarce, and calls Refuse to keep the last ones
//     for probes and operators.
//   - A request whose client has left gets no turn.
//   - A request that finds no line allocates nothing.
//
// # What it cannot do
//
// Reading and refusing a request costs a fifth to a third of a cached answer, mostly in the kernel, and a new connection
// costs more. So refusals alone take all CPU time once clients offer three to five times as many such answers as the node can give.
// Only the kernel could drop requests for less, and it would drop the probes with them.
//
// # What it must never do
//
// Know what a request does, or estimate what the node can serve.
package overload

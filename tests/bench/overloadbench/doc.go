// Package overloadbench offers nodes with a CPU limit more requests than they can serve.
//
// The load is an application's. Four fifths of the requests read the answer to one of 100 questions with a long
// history, and one fifth update such a question. Each step first measures the capacity, with clients that
// wait for their answers. It then offers a multiple of that in an open loop, from clients that give up after two
// seconds. The first quarter of each step is not counted. Meanwhile it probes each node over new connections.
// The clients are those of the Go SDK, one for each address, whose windows hold back what a node cannot take. Such a request
// counts as refused. With -sdk none, every request is sent, as by plain HTTP clients (plain.go). With -writes 0, all answers
// are cached. Throughout, a quiet API key reads at a twentieth of the capacity.
//
// It fails if any acknowledged write is lost, any refused one is stored, or latency is not back to normal ten seconds
// after the last step. Up to three times the capacity, it also fails if less than 45 % of the capacity succeeds for reads or
// for writes, or less than 65 % up to twice the capacity; if the quiet key gets less than 90 % of its answers, a probe takes a
// second, or there is an election. Up to half of the capacity, it fails if anything is refused.
//
// With -retries it judges an SDK instead. New clients offer each multiple twice at the same rate, first without retries and
// then with them. Up to three times the capacity, it fails if the retries cause an election, or leave less than 65 % of the
// successes, or 45 % with 1,000 clients or more. The Python and TypeScript clients run in one process (driver.go), and get
// their claims signed. A Python client sends 100 requests at once, so too few of them would hold the load back. That process
// has one CPU at most, so the run also fails if it falls behind; smaller nodes need less load.
//
// A CPU limit needs Linux, and root for cgroups of its own, which it removes again. HAProxy is the one that
// scripts/debian-programs.sh fetches, with the file that `stemedb prepare` writes.
package overloadbench

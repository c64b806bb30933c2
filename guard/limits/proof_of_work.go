package limits

import (
	"context"
	"fmt"
	"math/bits"
	"strconv"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// FreeTrust is the trust from which an agent's assertions need no proof of
// work.
const FreeTrust = 0.6

// The hashes that one assertion costs on average, and the number of assertions
// of its agent from which the next stage begins.
const (
	firstNeed  = 1 << 16
	secondNeed = 1 << 8
	secondFrom = 10
	// FreeAfter is how many assertions of an agent need a proof of work; no later
	// one does.
	FreeAfter = v1.NewAgentClaims
)

// Need is how many hashes one assertion of an agent must cost on average: 2^16
// for its first ten, 2^8 for the next forty, then none; none at all from
// FreeTrust on. soFar is how many assertions the agent has.
func Need(soFar int, trust float64) uint64 {
	switch {
	case trust >= FreeTrust || soFar >= FreeAfter:
		return 0
	case soFar >= secondFrom:
		return secondNeed
	}
	return firstNeed
}

// Demand sums up what the assertions of one request need, so that one proof of
// work for all of them costs what one for each would. The zero value demands
// nothing.
type Demand struct {
	hashes uint64
	agent  assertion.AgentID         // the first, whose proof it is
	counts map[assertion.AgentID]int // assertions of each, with those of this request
}

// Add adds one assertion signed by an agent that has soFar assertions stored,
// those of this request not counted: the demand counts them itself. An
// assertion with several signers is added once for each.
func (d *Demand) Add(agent assertion.AgentID, soFar int, trust float64) {
	if d.counts == nil {
		d.agent, d.counts = agent, map[assertion.AgentID]int{}
	}
	count := max(soFar, d.counts[agent])
	d.hashes += Need(count, trust)
	d.counts[agent] = count + 1
}

// Difficulty is the number of leading zero bits that a proof of work for the
// request must have: log2 of the sum of the needs, rounded up; 0 if none is
// wanted.
func (d *Demand) Difficulty() int {
	if d.hashes == 0 {
		return 0
	}
	return bits.Len64(d.hashes - 1)
}

// demand adds one assertion by some signers, and reports whether it rests on a
// proof of work. All of an agent's assertions in a request do, also those that would
// need none after the others.
func (l *Limits) demand(ctx context.Context, signers []assertion.AgentID, into *Demand) (needed bool, err error) {
	for _, agent := range signers {
		if known, err := l.known(ctx, agent); err != nil || known {
			if err != nil {
				return false, err
			}
			continue
		}
		soFar, counted := into.counts[agent]
		if !counted {
			if soFar, err = l.node.Assertions(ctx, agent, FreeAfter); err != nil {
				return false, err
			}
			if soFar >= FreeAfter {
				l.established.add(agent)
				continue
			}
		}
		trust, err := l.node.Trust(ctx, agent)
		if err != nil {
			return false, err
		}
		into.Add(agent, soFar, trust)
		needed = true
	}
	return needed, nil
}

// known reports whether no proof of work is asked of an agent: it is trusted, or
// known to have made enough assertions.
func (l *Limits) known(ctx context.Context, agent assertion.AgentID) (bool, error) {
	trust, err := l.node.Trust(ctx, agent)
	return err == nil && (trust >= FreeTrust || l.established.has(agent)), err
}

// proved is the proof of work that a request brings, if it needs one. It is held
// against the time of the log, as it will be again when it is written.
func (l *Limits) proved(demand *Demand, nonce, timestamp string) (*assertion.Work, error) {
	difficulty := demand.Difficulty()
	if difficulty == 0 {
		return nil, nil //nolint:nilnil // no proof is needed
	}
	now := l.node.LogTime()
	refuse := func(code, field, detail string) error {
		return l.refuse(byWork, Refusal{Code: code, Field: field, Detail: detail,
			Work: &v1.WorkDemand{AgentID: demand.agent, Bits: difficulty, WindowSeconds: assertion.WorkWindowSeconds, Time: now},
			Fix: fmt.Sprintf("find a nonce so that BLAKE3(nonce, agent %s, timestamp) begins with %d zero bits, timestamp about %d, and send both in %s and %s; the SDK and stemectl do it by themselves",
				demand.agent, difficulty, now, v1.HeaderPoWNonce, v1.HeaderPoWTimestamp)})
	}
	if nonce == "" && timestamp == "" {
		return nil, refuse(v1.CodeWorkRequired, "", "the agent has few assertions and is not trusted yet: this takes a proof of work")
	}
	work := &assertion.Work{Agent: demand.agent}
	var err error
	if work.Nonce, err = strconv.ParseUint(nonce, 10, 64); err != nil {
		return nil, refuse(v1.CodeWorkInvalid, v1.HeaderPoWNonce, "not a decimal number of 64 bits")
	}
	if work.Timestamp, err = strconv.ParseUint(timestamp, 10, 64); err != nil {
		return nil, refuse(v1.CodeWorkInvalid, v1.HeaderPoWTimestamp, "not unix seconds")
	}
	if !work.Timely(now) {
		return nil, refuse(v1.CodeWorkStale, v1.HeaderPoWTimestamp, staleDetail(work.Timestamp, now))
	}
	if got := work.Bits(); got < difficulty {
		return nil, refuse(v1.CodeWorkInvalid, v1.HeaderPoWNonce, fmt.Sprintf("the proof has %d leading zero bits, %d are needed", got, difficulty))
	}
	return work, nil
}

// staleDetail says how a proof misses the cluster's time. Either clock may be the wrong one.
func staleDetail(proof, now uint64) string {
	if proof > now {
		return fmt.Sprintf("the cluster's time, %d, is %d seconds behind the proof's, and %d are allowed",
			now, proof-now, assertion.WorkWindowSeconds)
	}
	return fmt.Sprintf("the cluster's time, %d, is %d seconds ahead of the proof's, and %d are allowed; "+
		"if the proof is new and your clock is right, a leader's clock is or was ahead", now, now-proof, assertion.WorkWindowSeconds)
}

// maxEstablished bounds the agents that are known to need no further proof.
const maxEstablished = 1 << 16

// established remembers agents with so many assertions that a proof of work is
// never asked of them again: none of those goes away.
type established struct {
	mu     sync.Mutex
	agents map[assertion.AgentID]struct{}
}

func (e *established) has(agent assertion.AgentID) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	_, ok := e.agents[agent]
	return ok
}

func (e *established) add(agent assertion.AgentID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.agents == nil || len(e.agents) >= maxEstablished {
		e.agents = map[assertion.AgentID]struct{}{} // they are counted again
	}
	e.agents[agent] = struct{}{}
}

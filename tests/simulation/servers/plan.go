package servers

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/stemedb/stemedb/index"
)

const faultsPerSeed = 3

// plan is what a seed decides before its run.
type plan struct {
	seed     uint64
	nodes    int
	noUDP    bool
	expiry   bool
	matching bool     // whether the shared job matches its rows by name
	flags    []string // of stemedb serve
	faults   [faultsPerSeed]fault
	actions  []action
	// sliceSteps is small in most plans, so that faults and reads meet a publication halfway.
	sliceSteps uint16
}

func drawPlan(seed uint64) plan {
	r := rand.New(rand.NewPCG(seed, 0))
	p := plan{seed: seed, nodes: 3, noUDP: seed%4 == 0, expiry: seed%4 < 2, matching: oneIn(r, 4), sliceSteps: oneOf[uint16](r, 50, 200, index.SliceSteps)}
	if seed%5 == 0 {
		p.nodes = 5
	}

	p.flags = []string{
		"--log-store=" + oneOf(r, "boltdb", "boltdb", "wal"),
		"--snapshot-threshold=" + oneOf(r, "8", "30", "65536"),
		"--trailing-logs=" + oneOf(r, "2", "20", "16384"),
		"--audit-enabled=" + oneOf(r, "true", "false", "false"),
		"--defense=" + oneOf(r, "quarantine", "off", "off"),
	}

	for i := range p.faults {
		p.faults[i] = oneOf(r, faults...)
	}
	if p.noUDP {
		p.faults[r.IntN(faultsPerSeed)] = olderDiskInMajority
	}

	// A seed that leaves half of the actions out combines the others more often.
	p.actions = slices.Clone(basicActions)
	for _, group := range optionalActions {
		if oneIn(r, 2) {
			p.actions = append(p.actions, group...)
		}
	}
	return p
}

// String implements fmt.Stringer.
func (p plan) String() string {
	return fmt.Sprintf("seed %d: %d nodes, UDP blocked: %t, expiry: %t, slices of %d steps, flags %v, faults %q, actions %q",
		p.seed, p.nodes, p.noUDP, p.expiry, p.sliceSteps, p.flags, p.faults, p.actions)
}

func oneOf[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func oneIn(r *rand.Rand, n int) bool { return r.IntN(n) == 0 }

func upTo(r *rand.Rand, longest time.Duration) time.Duration {
	return time.Duration(r.Int64N(int64(longest)))
}

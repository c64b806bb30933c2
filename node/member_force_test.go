package node

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

func TestEvenForceAddsNoNodeOfAnotherCluster(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		stranger := c.add(func(cfg *Config) { cfg.Join, cfg.BootstrapExpect = nil, 1 })
		waitFor(t, func() bool { return stranger.Ready(t.Context()).Ready })
		leader := c.nodes[0]

		for _, force := range []bool{false, true} {
			req := MemberRequest{Action: transport.ActionJoin, NodeID: stranger.id, ClusterAddr: stranger.address, Force: force}
			_, err := leader.ChangeMembers(t.Context(), req)
			if !errors.Is(err, cluster.ErrMembership) || !strings.Contains(err.Error(), "--join") || strings.Contains(err.Error(), "force") {
				t.Errorf("force is %v, and the error is %v", force, err)
			}
		}

		if members := leader.consensus.servers(); len(members) != 1 {
			t.Errorf("the members are %v", members)
		}
	})
}

func TestForceIsOfferedOnlyForAMemberThatAnswers(t *testing.T) {
	for _, answers := range []bool{false, true} {
		err := unlessForced(MemberRequest{}, cluster.ErrMembership, answers)
		if !errors.Is(err, cluster.ErrMembership) || strings.Contains(err.Error(), "force") != answers {
			t.Errorf("answers is %v, and the refusal is %v", answers, err)
		}

		err = unlessForced(MemberRequest{Force: true}, cluster.ErrMembership, answers)
		if err != nil {
			t.Errorf("answers is %v, and force is refused: %v", answers, err)
		}
	}
}

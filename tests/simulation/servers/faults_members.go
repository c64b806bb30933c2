package servers

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

const (
	// longestWrite is how long a write may take beside faulty members, with an election. It is far less
	// than a slow member needs for its backlog.
	longestWrite = 15 * time.Second
	// A backlog has so many claims of so many random bytes, which take most of a minute on a narrow link.
	backlogClaims = 100
	backlogBytes  = 3000
)

var (
	narrow  = sim.Link{Rate: 8 << 10}
	distant = sim.Link{Delay: 100 * time.Millisecond}
)

func (s *simulation) removeBesideFaults(ctx context.Context, _ *machine) { s.takeVote(ctx, "remove") }

func (s *simulation) demoteBesideFaults(ctx context.Context, _ *machine) { s.takeVote(ctx, "demote") }

// takeVote makes the largest minority slow or frozen, and asks to remove or demote a sound follower. Whatever the
// answer is, the cluster must go on taking writes. It must then also let a faulty member go, once that is dead.
func (s *simulation) takeVote(ctx context.Context, action string) {
	if !s.awaitHealthy() {
		return
	}

	leader := s.leader()
	followers := s.someOthers(leader, len(s.machines)-1)
	target, faulty := followers[0], followers[len(followers)/2:]
	staying := s.without(slices.Concat(faulty, []*machine{target})...)

	for _, m := range faulty {
		s.impair(ctx, m, oneOf(s.random, narrow, cutOff), leader)
	}
	time.Sleep(oneOf(s.random, 0, 0, upTo(s.random, 3*time.Second), upTo(s.random, 12*time.Second)))

	err := s.change(ctx, action, target, staying)
	if errors.Is(err, client.Code(v1.CodeQuorumAtRisk)) {
		s.count("changes of the members that were refused")
	}
	s.checkTakesWrites(ctx, staying)

	dead := faulty[0]
	s.crash(dead)
	s.eventually(patience, func() error {
		err := s.change(ctx, "remove", dead, staying)
		if errors.Is(err, client.Code(v1.CodeMemberNotFound)) { // the answer to an earlier attempt was lost
			return nil
		}

		return err
	})
	s.count("dead members that were removed")
	s.checkTakesWrites(ctx, staying)

	// Now that the majority is smaller, it may do without the target.
	if err := s.change(ctx, action, target, staying); err == nil {
		s.count("changes of the members that were accepted")
	}
	s.checkTakesWrites(ctx, staying)

	s.start(s.machines...)
	s.restoreVoter(ctx, dead, staying)
	s.restoreVoter(ctx, target, staying)
	s.awaitHealthy()
}

// replaceBesideFaults gives a node an empty disk while a follower is slow or frozen. The node must become a voter
// again before that ends.
func (s *simulation) replaceBesideFaults(ctx context.Context, victim *machine) {
	leader := s.leader()
	faulty := oneOf(s.random, s.without(victim, leader)...)

	link := distant // a majority of three needs this follower
	if len(s.machines) > 3 {
		link = oneOf(s.random, narrow, cutOff)
	}
	s.impair(ctx, faulty, link, leader)

	s.emptyDisk(ctx, victim)
	s.start(victim)
	s.setLink(victim, faulty, link)
	s.setLink(faulty, victim, link)

	s.eventually(patience, func() error { return s.isHealthyVoter(victim) })
	s.checkTakesWrites(ctx, s.without(faulty))
}

// impair sets the links of a follower. Behind a narrow link it also gets a backlog, so that it answers but
// acknowledges no write.
func (s *simulation) impair(ctx context.Context, m *machine, link sim.Link, leader *machine) {
	s.notef("FAULT the links of %s: %v", m.Name(), link)
	s.setLinks(m, link, link)

	if link != narrow {
		return
	}

	var rows []client.Row
	for i := range backlogClaims {
		noise := make([]byte, backlogBytes)
		for j := range noise {
			noise[j] = byte(s.random.Uint32())
		}
		rows = append(rows, client.Row{Subject: fmt.Sprint("backlog", i), Predicate: "noise", Value: base64.StdEncoding.EncodeToString(noise)})
	}

	writer, err := s.sdk(rootSecret, leader).Writer("operations", assertion.Expert, signingKey("operator"))
	must(err)

	_, err = writer.SetMany(ctx, rows)
	s.notef("the write of a backlog has ended: %v", err)
}

// change asks for a change of the members, without force.
func (s *simulation) change(ctx context.Context, action string, target *machine, through []*machine) error {
	request := v1.ClusterChange{Node: target.Name()}
	if action == "join" {
		request.ClusterAddr = target.Name() + ":18182"
	}

	_, err := s.sdk(rootSecret, through...).ChangeCluster(ctx, action, request)
	s.notef("FAULT the request to %s %s has ended: %v", action, target.Name(), err)

	return err
}

// checkTakesWrites demands a write in good time, while the faults last.
func (s *simulation) checkTakesWrites(ctx context.Context, through []*machine) {
	ctx, cancel := context.WithTimeout(ctx, longestWrite)
	defer cancel()

	s.writeMarkerThrough(ctx, through, longestWrite)
}

// restoreVoter undoes a removal or a demotion, if there was one.
func (s *simulation) restoreVoter(ctx context.Context, m *machine, through []*machine) {
	for _, action := range []string{"join", "promote"} {
		s.eventually(patience, func() error { return s.change(ctx, action, m, through) })
	}
}

// isHealthyVoter asks the machine itself, so the answer is not about a former member of its name.
func (s *simulation) isHealthyVoter(m *machine) error {
	if _, err := s.get(m, "/readyz"); err != nil {
		return err
	}

	autopilot, err := getJSON[v1.Autopilot](s.cluster, m, "/v1/cluster/autopilot")
	if err != nil {
		return err
	}

	for _, server := range autopilot.Servers {
		if server.Node == m.Name() && server.Healthy && server.Suffrage == "voter" {
			return nil
		}
	}

	return fmt.Errorf("%s is not a healthy voter: %s", m.Name(), asJSON(autopilot))
}

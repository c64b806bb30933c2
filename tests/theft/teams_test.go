package theft

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/exports"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func startWithAPIKeys(t *testing.T) *site {
	settings := map[string]string{"auth-enabled": "true", "root-api-key": "7c41e09b5d2af8631be4970cd35a8f26e1b07d94c6a2f3588d1e6b40a9f7c235"}
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: settings})
	cluster.WaitNodeKeys()
	return &site{t, cluster, cluster.Client(), uint64(time.Now().Unix()) - 1000}
}

// team is a client whose API key is restricted to a prefix.
func (s *site) team(prefix string) *client.Client {
	key := must(s.node.CreateAPIKey(s.Context(), v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: prefix}))
	team := must(client.New([]string{s.cluster.Nodes[0].URL}, client.WithAPIKey(key.Secret)))
	s.Cleanup(team.Close)
	return team
}

// keyEvents are the kinds of the successions and revocations in a team's feed, and what these list as void.
func (s *site) keyEvents(team *client.Client) (kinds []string, voids []assertion.Hash) {
	for _, e := range must(team.Feed(s.Context(), "", 1000, client.Consistency{})).Events {
		if e.Succession != nil || e.Revocation != nil {
			kinds = append(kinds, e.Kind)
		}
		if e.Revocation != nil {
			for _, void := range e.Revocation.Voids {
				voids = append(voids, void.Hash)
			}
		}
	}
	return kinds, voids
}

func TestATeamLearnsOfTheRevocationOfItsOwnAgentsOnly(t *testing.T) {
	t.Parallel()
	s, ctx := startWithAPIKeys(t), t.Context()
	bridges, ferries := s.team("bridge/"), s.team("ferry/")
	s.state("captain", "ferry/ada", "state", "moored", "logbook")
	point := must(s.node.Assert(ctx, signed("surveyor", draft("bridge/oak", "state", "open", "survey", s.tick())))).Index
	lie := s.state("surveyor", "bridge/elm", "state", "closed", "forged")
	s.state("surveyor", "tunnel/east", "state", "closed", "forged")
	must(s.node.Succeed(ctx, succession("surveyor", "thief", s.tick())))
	proof := must(bridges.Answer(ctx, client.Query{Subject: "bridge/elm", Predicate: "state", Receipt: true})).Receipt
	must(s.node.RevokeSigningKey(ctx, v1.RevokeRequest{AgentID: claimtest.Agent("surveyor"), After: fmt.Sprint(point)}))

	if err := receipt.CheckRevocations(proof, must(bridges.NodeKeys(ctx, client.Consistency{}))); !errors.Is(err, receipt.ErrInvalid) {
		t.Errorf("the team's receipt of the falsehood gives %v", err)
	}
	if kinds, _ := s.keyEvents(bridges); !slices.Equal(kinds, []string{"succession", "revocation"}) {
		t.Errorf("the team's feed has %q", kinds)
	}
	if kinds, _ := s.keyEvents(ferries); len(kinds)+len(must(ferries.NodeKeys(ctx, client.Consistency{})).Revoked) > 0 {
		t.Errorf("another team learns of the revocation; its feed has %q", kinds)
	}
	acts := must(s.node.Acts(ctx, client.ActsQuery{Kind: assertion.ActSigningKey})).Acts
	if want := fmt.Sprintf("after position %d", point); len(acts) != 1 || acts[0].Detail != want {
		t.Errorf("the audit has %+v, want %q", acts, want)
	}

	stream := must(s.node.Export(ctx, client.ExportQuery{}))
	defer stream.Close()
	file, other := must(io.ReadAll(stream)), startWithAPIKeys(t)
	must(exports.Signed(ctx, bytes.NewReader(file), other.node, exports.SignedOptions{BatchSize: 500, Workers: 1}))
	if _, voids := other.keyEvents(other.team("bridge/")); !slices.Equal(voids, []assertion.Hash{lie.ContentHash()}) {
		t.Errorf("an imported revocation shows the team %v, want only its own claim", voids)
	}
}

func TestAVoidImportStaysWithItsTeam(t *testing.T) {
	t.Parallel()
	s, ctx := startWithAPIKeys(t), t.Context()
	const file = "elm-inspection.csv"
	s.state("captain", "ferry/ada", "state", "moored", "survey")
	s.state("surveyor", "tunnel/east", "state", "open", "survey")
	claim := s.state("surveyor", "bridge/elm", "state", "closed", "survey")
	step := assertion.ImportStep{Import: assertion.Hash{1}, Source: claim.SourceHash, Action: assertion.ImportAdded,
		Hashes: []assertion.Hash{claim.ContentHash()}, Timestamp: s.tick(), Last: true, File: file}
	step.Sign(claimtest.Key("surveyor"))
	must(s.node.RecordImport(ctx, []assertion.ImportStep{step}, false))
	must(s.node.RevokeSigningKey(ctx, v1.RevokeRequest{AgentID: claimtest.Agent("surveyor"), From: new(claim.ContentHash())}))

	told := func(c *client.Client) bool {
		return strings.Contains(string(must(json.Marshal(must(c.Feed(ctx, "", 1000, client.Consistency{}))))), file)
	}
	if own, others := told(s.team("bridge/")), told(s.team("ferry/")); !own || others {
		t.Errorf("the file is in the feed of its team: %t, and of another: %t", own, others)
	}
	stream := must(s.node.Export(ctx, client.ExportQuery{Subject: "ferry/*"}))
	defer stream.Close()
	if bytes.Contains(must(io.ReadAll(stream)), []byte(file)) {
		t.Error("the export of another team names the file")
	}
	must(s.node.Erase(ctx, v1.EraseRequest{Subjects: []string{"ferry/*"}, Reason: "the team has left"}))
	if !told(s.node) {
		t.Error("the erasure of another team took the name of the file")
	}
}

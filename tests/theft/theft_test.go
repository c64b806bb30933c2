package theft

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/exports"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// site is a cluster on which agents, called by name, write.
type site struct {
	*testing.T
	cluster *clustertest.Cluster
	node    *client.Client
	clock   uint64
}

func start(t *testing.T, nodes int) *site {
	cluster := clustertest.Start(t, clustertest.Options{Nodes: nodes, Settings: map[string]string{"trust-interval": "50ms"}})
	cluster.WaitNodeKeys()
	node := cluster.Client()
	cluster.WaitFor("the newest command format", func() bool { _, err := node.RaiseFormat(t.Context()); return err == nil })
	return &site{t, cluster, node, uint64(time.Now().Unix()) - 1000}
}

func (s *site) tick() uint64 { s.clock++; return s.clock }

func draft(subject, predicate, value, source string, at uint64) *assertion.Assertion {
	return &assertion.Assertion{Subject: subject, Predicate: predicate, Object: assertion.Text(value), Confidence: 0.8, SourceClass: assertion.Observational,
		SourceHash: assertion.Hash(claimtest.Agent(source)), Lifecycle: assertion.Approved, Timestamp: at}
}

func signed(who string, claim *assertion.Assertion) *assertion.Assertion {
	copied := *claim
	copied.Signatures = nil
	copied.Sign(claimtest.Key(who), claim.Timestamp)
	return &copied
}

func retraction(who string, claim *assertion.Assertion, at uint64) *assertion.Supersession {
	r := &assertion.Supersession{Superseded: claim.ContentHash(), Type: assertion.Retracts, Timestamp: at}
	r.Sign(claimtest.Key(who))
	return r
}

func succession(old, next string, at uint64) *assertion.Succession {
	e := &assertion.Succession{Timestamp: at}
	e.Sign(claimtest.Key(old), claimtest.Key(next))
	return e
}

func (s *site) state(who, subject, predicate, value, source string) *assertion.Assertion {
	claim := signed(who, draft(subject, predicate, value, source, s.tick()))
	must(s.node.Assert(s.Context(), claim))
	return claim
}

func (s *site) retract(who string, claim *assertion.Assertion) error {
	_, err := s.node.Supersede(s.Context(), retraction(who, claim, s.tick()))
	return err
}

func (s *site) refused(what string, err error, code string) {
	s.Helper()
	if refusal := (*client.Error)(nil); !errors.As(err, &refusal) || refusal.Code != code {
		s.Errorf("%s: got %v, want %s", what, err, code)
	}
}

func gist(a *v1.Answer) string {
	return fmt.Sprintf("%s %s: %q %s, %d values, %d voices", a.Subject, a.Predicate, a.Text, a.Verdict, a.Values, a.Voices)
}

// everything is what all readers say about the bridges.
func (s *site) everything() (said []string) {
	ctx := s.Context()
	note := func(reader string, what ...any) { said = append(said, reader+": "+string(must(json.Marshal(what)))) }
	for _, subject := range []string{"bridge/elm", "bridge/oak", "bridge/fake"} {
		for _, predicate := range []string{"state", "material"} {
			q := client.Query{Subject: subject, Predicate: predicate}
			for _, lens := range []string{"skeptic", "recency", "consensus", "authority", "votes", "epoch", "trust"} {
				asked := q
				asked.Lens, asked.Receipt = lens, true
				got := must(s.node.Answer(ctx, asked))
				note(lens, gist(&got.Answer), must(receipt.Verify(got.Receipt)).Signatures)
			}
			sums := must(s.node.Skeptic(ctx, q))
			note("sums", sums.Status, len(sums.Claims))
			q.AgentVoices, q.IncludeSuperseded, q.AsOf = true, true, new(uint64(time.Now().Unix()))
			note("as of now", gist(&must(s.node.Answer(ctx, q)).Answer))
			q.Explain = true
			note("explained", must(s.node.Skeptic(ctx, q)).Voices)
		}
	}
	all := client.Query{Subject: "bridge/*"}
	for _, claim := range must(s.node.Query(ctx, all)).Assertions {
		detail := must(s.node.Get(ctx, claim.Hash, client.Consistency{}))
		note("history", claim.Hash, detail.Lifecycle, len(detail.Signatures), len(detail.Votes), len(detail.Supersessions), len(detail.Transitions))
	}
	must(s.node.Table(ctx, client.TableQuery{FindQuery: client.FindQuery{Query: all}}, func(*v1.TableHeader) error { return nil }, func(row *v1.TableRow) error {
		note("table", row.Subject, len(row.Cells))
		return nil
	}))
	for _, hit := range must(s.node.Search(ctx, client.Search{Text: "open closed steel"})).Hits {
		said = append(said, "search: "+hit.Subject+" "+hit.Predicate)
	}
	note("disputes", len(must(s.node.Conflicts(ctx, client.Query{})).Questions))
	note("subjects", must(s.node.Subjects(ctx, "bridge/", client.Query{})).Subjects)
	note("endorsements", len(must(s.node.Trust(ctx, claimtest.Agent("surveyor"), client.Query{})).Endorses))
	return said
}

func (s *site) expect(when string, want []string) {
	s.Helper()
	if diff := cmp.Diff(want, s.everything()); diff != "" {
		s.Errorf("%s, the readers differ (-want +got):\n%s", when, diff)
	}
}

// awaitTrust waits until the leader has computed the trust with the thief's endorsement, or without it. Only the
// lens trust follows a revocation with that delay.
func (s *site) awaitTrust(endorsed bool) {
	s.cluster.WaitFor("the trust to be computed", func() bool {
		accomplice := must(s.node.Trust(s.Context(), claimtest.Agent("accomplice"), client.Query{}))
		return (accomplice.Endorsed != nil) == endorsed
	})
}

// steal does all that a thief can do with the surveyor's key, and returns the first record.
func (s *site) steal(open, steel, others *assertion.Assertion) (first assertion.Hash, lie *assertion.Assertion) {
	ctx := s.Context()
	first = must(s.node.Supersede(ctx, retraction("surveyor", open, s.tick()))).Hash
	lie = s.state("surveyor", "bridge/elm", "state", "closed", "forged")
	s.state("surveyor", "bridge/oak", "state", "closed", "forged")
	must(s.node.Assert(ctx, signed("surveyor", others)))
	vote := &assertion.Vote{AssertionHash: others.ContentHash(), Weight: 1, Timestamp: s.tick()}
	vote.Sign(claimtest.Key("surveyor"))
	must(s.node.Vote(ctx, vote))
	endorsement := &assertion.Endorsement{Endorsed: claimtest.Agent("accomplice"), Weight: 1, Timestamp: s.tick()}
	endorsement.Sign(claimtest.Key("surveyor"))
	must(s.node.Endorse(ctx, endorsement))
	must(s.node.Succeed(ctx, succession("surveyor", "thief", s.tick())))
	must(s.node.Succeed(ctx, succession("thief", "fence", s.tick())))
	rejection := draft(steel.Subject, steel.Predicate, "steel", "survey", s.tick())
	rejection.ParentHash, rejection.Lifecycle = new(steel.ContentHash()), assertion.Rejected
	must(s.node.Assert(ctx, signed("thief", rejection)))
	s.state("fence", "bridge/fake", "material", "steel", "forged")
	return first, lie
}

func TestTheft(t *testing.T) {
	t.Parallel()
	s, ctx, surveyor := start(t, 3), t.Context(), claimtest.Agent("surveyor")
	open, steel := s.state("surveyor", "bridge/elm", "state", "open", "survey"), s.state("surveyor", "bridge/elm", "material", "steel", "survey")
	others := s.state("council", "bridge/oak", "state", "open", "minutes")
	if err := s.node.NameAgent(ctx, claimtest.Key("surveyor"), "Surveyor"); err != nil {
		t.Fatal(err)
	}
	before := s.everything()
	first, lie := s.steal(open, steel, others)
	s.awaitTrust(true)
	stolen := s.everything()
	forged := must(s.node.Answer(ctx, client.Query{Subject: "bridge/elm", Predicate: "state", Receipt: true})).Receipt

	preview := must(s.node.RevokeSigningKey(ctx, v1.RevokeRequest{AgentID: surveyor, From: &first, DryRun: true})).Preview
	var changes []string
	for _, c := range preview.Answers {
		changes = append(changes, fmt.Sprintf("%s %s %s", c.After.Subject, c.After.Predicate, c.After.Verdict))
	}
	want := []string{"bridge/elm material single_source", "bridge/elm state single_source", "bridge/fake material none", "bridge/oak state single_source"}
	if diff := cmp.Diff(want, changes); diff != "" || preview.Voided != 10 || preview.Records[0].Hash != first {
		t.Errorf("the dry run voids %d records, and changes (-want +got):\n%s", preview.Voided, diff)
	}
	s.expect("after the dry run", stolen)

	during := uint64(time.Now().Unix())
	must(s.node.Answer(ctx, client.Query{Subject: "bridge/elm", Predicate: "state", KnownAt: &during})) // waits that second out
	must(s.node.RevokeSigningKey(ctx, v1.RevokeRequest{AgentID: surveyor, From: &first}))
	s.awaitTrust(false)
	s.expect("after the revocation", before)
	if got := must(s.node.Answer(ctx, client.Query{Subject: "bridge/elm", Predicate: "state", KnownAt: &during})).Answer.Text; got != "closed" {
		t.Errorf("what was known during the theft is now %q", got)
	}
	if got := must(s.node.Diff(ctx, client.Query{Subject: "bridge/*", OnlyChanged: true}, during, uint64(time.Now().Unix()), false)).Questions; len(got) < 3 {
		t.Errorf("the diff across the revocation has %d questions", len(got))
	}
	if err := receipt.CheckRevocations(forged, must(s.node.NodeKeys(ctx, client.Consistency{}))); !errors.Is(err, receipt.ErrInvalid) {
		t.Errorf("the receipt of the falsehood still holds: %v", err)
	}
	if got := must(s.node.Get(ctx, lie.ContentHash(), client.Consistency{})); !got.Void {
		t.Error("the falsehood is not shown as void")
	}
	for _, who := range []string{"surveyor", "thief", "fence"} {
		_, err := s.node.Assert(ctx, signed(who, draft("bridge/elm", "state", "gone", "forged", s.tick())))
		s.refused("a claim by "+who, err, v1.CodeSigningKeyRevoked)
		_, err = s.node.Succeed(ctx, succession(who, "another", s.tick()))
		s.refused("a succession by "+who, err, v1.CodeSigningKeyRevoked)
	}
	if again := must(s.node.RevokeSigningKey(ctx, v1.RevokeRequest{AgentID: surveyor})); again.Changed {
		t.Error("a revocation without a point has moved the point")
	}

	must(s.node.RevokeSigningKey(ctx, v1.RevokeRequest{AgentID: surveyor, After: fmt.Sprint(must(s.node.Feed(ctx, "", 1, client.Consistency{})).Index)}))
	s.awaitTrust(true)
	s.expect("with the point behind the theft", stolen)
	must(s.node.RevokeSigningKey(ctx, v1.RevokeRequest{AgentID: surveyor, From: &first}))
	must(s.node.NameSuccessor(ctx, v1.NameSuccessorRequest{AgentID: surveyor, Successor: claimtest.Agent("heir")}))
	s.awaitTrust(false)
	s.expect("with the point corrected again", before)
	if names := must(s.node.AgentNames(ctx, []assertion.AgentID{claimtest.Agent("heir"), claimtest.Agent("thief")}, client.Consistency{})); len(names) != 1 || names[claimtest.Agent("heir")] != "Surveyor" {
		t.Errorf("the names are %v", names)
	}
	if err := s.retract("heir", steel); err != nil {
		t.Errorf("the successor cannot correct: %v", err)
	}
	s.cluster.WaitEqual()

	stream := must(s.node.Export(ctx, client.ExportQuery{}))
	defer stream.Close()
	file, other := must(io.ReadAll(stream)), start(t, 1)
	if revocation := strings.Split(string(file), "\n")[1]; !strings.Contains(revocation, lie.ContentHash().String()) || !strings.Contains(revocation, first.String()) {
		t.Errorf("the exported revocation does not list what it voids: %s", revocation)
	}
	for _, run := range []string{"the import", "the repeated import"} {
		if got := must(exports.Signed(ctx, bytes.NewReader(file), other.node, exports.SignedOptions{BatchSize: 500, Workers: 2})); got.Refused+got.VoidLeftOut > 0 {
			t.Errorf("%s did %+v", run, got)
		}
		other.awaitTrust(false)
		other.expect("after "+run, s.everything())
	}
}

func TestSuccessorIsOneVoice(t *testing.T) {
	t.Parallel()
	s, ctx := start(t, 1), t.Context()
	open := s.state("old", "bridge/elm", "state", "open", "survey")
	s.state("new", "bridge/elm", "state", "open", "survey")
	s.state("old", "bridge/oak", "state", "open", "survey")
	must(s.node.SetGold(ctx, &assertion.Label{Subject: "bridge/oak", Predicate: "state", Object: assertion.Text("open")}))
	s.cluster.WaitFor("trust", func() bool { return must(s.node.Trust(ctx, claimtest.Agent("old"), client.Query{})).Right == 1 })
	s.refused("a stranger's retraction", s.retract("new", open), v1.CodeNotOwner)

	must(s.node.Succeed(ctx, succession("old", "new", s.tick())))
	newer := s.state("new", "bridge/oak", "state", "closed", "survey")
	for subject, want := range map[string]string{"bridge/elm": "open", "bridge/oak": "closed"} {
		got := must(s.node.Answer(ctx, client.Query{Subject: subject, Predicate: "state", AgentVoices: true, Agent: new(claimtest.Agent("new")), Receipt: true}))
		if _, err := receipt.Verify(got.Receipt); err != nil || got.Answer.Text != want || got.Answer.Voices != 1 {
			t.Errorf("%s, and its receipt: %v", gist(&got.Answer), err)
		}
	}
	if got := must(s.node.Trust(ctx, claimtest.Agent("new"), client.Query{})); got.Right != 1 || got.Key.FirstKey != claimtest.Agent("old") {
		t.Errorf("the successor's trust is %+v", got)
	}
	if got := must(s.node.Query(ctx, client.Query{Agent: new(claimtest.Agent("new"))})).Assertions; len(got) != 4 {
		t.Errorf("the agent has %d claims", len(got))
	}
	s.refused("the old key's retraction of a new claim", s.retract("old", newer), v1.CodeNotOwner)
	if err := s.retract("new", open); err != nil {
		t.Error(err)
	}
	for _, pair := range [][2]string{{"old", "second"}, {"new", "old"}, {"stranger", "new"}} {
		_, err := s.node.Succeed(ctx, succession(pair[0], pair[1], s.tick()))
		s.refused(fmt.Sprint("the succession ", pair), err, v1.CodeSuccessionConflict)
		_, err = s.node.NameSuccessor(ctx, v1.NameSuccessorRequest{AgentID: claimtest.Agent(pair[0]), Successor: claimtest.Agent(pair[1])})
		s.refused(fmt.Sprint("an administrator's succession ", pair), err, v1.CodeSuccessionConflict)
	}

	before, revocation := s.everything(), &assertion.Revocation{Timestamp: 1}
	revocation.Sign(claimtest.Key("old"))
	must(s.node.RevokeOwnKey(ctx, revocation))
	s.expect("after the old key has revoked itself with an early timestamp", before)
	s.refused("the old key's retraction", s.retract("old", open), v1.CodeSigningKeyRevoked)
}

package clustertest

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Both teams cite these sources. Claims on the forum fade unless it is imported.
const sharedPage, forum = "https://wiki.example/42", "forum"

// lease is a source that only legal cites, and whose name sales can guess.
const lease = "signed lease"

// team is one of two that share a cluster. Its word is in every text that it writes.
type team struct {
	prefix, word     string
	signer           byte
	writer, reviewer string
	db               *client.Client

	claim, spare, held, passage, source, epoch, imported assertion.Hash
}

// teams are legal, which writes first, and sales, which looks for what legal wrote.
type teams struct {
	t            *testing.T
	node         *Node
	root         *client.Client
	legal, sales *team
	// marks counts the claims that have ended a watch.
	marks byte
	// answers are those of legal before sales tries every write.
	answers map[string]string
}

func (s *teams) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func newTeams(t *testing.T, c *Cluster, n *Node) *teams {
	t.Helper()
	s := &teams{t: t, node: n, root: as(t, rootSecret, n),
		legal: &team{prefix: "legal/", word: "zebra", signer: 21}, sales: &team{prefix: "sales/", word: "otter", signer: 31}}
	for _, m := range []*team{s.legal, s.sales} {
		m.writer = c.newKey(s.root, v1.KeyRequest{Name: m.word, Role: assertion.RoleWrite, SubjectPrefix: m.prefix + "*"}).Secret
		m.reviewer = c.newKey(s.root, v1.KeyRequest{Name: m.word, Role: assertion.RoleReviewer, SubjectPrefix: m.prefix}).Secret
		m.db = as(t, m.writer, n)
		s.write(m)
	}
	s.state(s.legal, 0, modest("legal/deal", "notice", assertion.Number(6)).Source(lease, assertion.Expert))
	// An administrator, and legal, refer to what sales has.
	ctx := t.Context()
	s.state(s.legal, 0, modest("legal/zebra", "rival", assertion.Reference("sales/deal")).Source("zebra memo", assertion.Expert).DerivedFrom(s.sales.claim))
	s.must(s.root.SetAlias(ctx, &assertion.Alias{Name: "sales/deal", Canonical: "legal/zebra"}))
	s.must(s.root.SetAlias(ctx, &assertion.Alias{Name: "sales/otter", Canonical: "A zebra"}))
	s.must(s.root.RegisterSource(ctx, &assertion.Source{Hash: client.SourceHash(sharedPage), URI: sharedPage, Title: "The zebra takeover"}))
	for _, retracted := range []bool{true, false} {
		s.must(s.root.SetSourceStatus(ctx, &assertion.SourceStatus{Source: client.SourceHash(sharedPage), Retracted: retracted, Reason: "zebra asked for it"}))
	}
	endorsement := &assertion.Endorsement{Endorsed: claimtest.Agent(s.legal.signer), Weight: 1, Timestamp: uint64(time.Now().Unix())}
	endorsement.Sign(claimtest.Key(s.sales.signer))
	s.must(s.root.Endorse(ctx, endorsement))
	return s
}

// modest begins a claim that the content defence lets through from a new agent.
func modest(subject, predicate string, value assertion.ObjectValue) *client.ClaimBuilder {
	return client.NewClaim(subject, predicate, value).Confidence(0.8)
}

// state stores a claim that one of a team's agents signs.
func (s *teams) state(m *team, agent byte, draft *client.ClaimBuilder) assertion.Hash {
	s.t.Helper()
	claim, err := draft.Sign(claimtest.Key(m.signer + agent))
	s.must(nil, err)
	name := map[assertion.Hash]string{client.SourceHash(sharedPage): sharedPage, client.SourceHash(m.word + " memo"): m.word + " memo"}[claim.SourceHash]
	s.must(m.db.AssertWithSource(s.t.Context(), claim, name))
	return claim.ContentHash()
}

// write has a team store some of everything.
func (s *teams) write(m *team) {
	ctx, now, key, deal := s.t.Context(), uint64(time.Now().Unix()), claimtest.Key(m.signer), m.prefix+"deal"
	reviewer, memo := as(s.t, m.reviewer, s.node), m.word+" memo"
	epoch := &assertion.Epoch{Name: "after the " + m.word, Timestamp: now}
	epoch.Sign(key)
	s.must(s.root.Epoch(ctx, epoch))
	s.must(nil, m.db.NameAgent(ctx, key, m.word+" bot"))
	terms := &assertion.Source{Hash: client.SourceHash("all about the " + m.word), Title: m.word + " terms", Content: "all about the " + m.word}
	s.must(m.db.RegisterSource(ctx, terms))
	m.epoch, m.source, m.imported = epoch.Hash(), terms.Hash, client.SourceHash(m.word+" import")

	price := func(subject string, value float64) *client.ClaimBuilder {
		return modest(subject, "price", assertion.Number(value)).At(now - 100).Metadata(map[string]string{"note": m.word}).Vector([]float32{1, 0})
	}
	m.claim = s.state(m, 0, price(deal, 1).SourceHash(m.source, assertion.Expert).Epoch(m.epoch))
	s.state(m, 1, price(deal, 2).Source(sharedPage, assertion.Expert))
	m.spare = s.state(m, 0, price(m.prefix+m.word, 3).Source(memo, assertion.Expert))
	s.state(m, 1, price(m.prefix+m.word, 4).Source(sharedPage, assertion.Expert))
	s.state(m, 1, price(m.prefix+strings.ToUpper(m.word), 4).Source(sharedPage, assertion.Expert))
	s.state(m, 0, modest(deal, "owner", assertion.Reference(m.prefix+m.word)).Source(memo, assertion.Expert))
	s.state(m, 0, modest(deal, m.word+"_bid", assertion.Text("for the "+m.word)).Source(memo, assertion.Expert))
	s.state(m, 0, modest(deal, m.word+"_fee", assertion.Number(5)).Source(memo, assertion.Expert))
	s.state(m, 0, modest(deal, "rumour", assertion.Number(1)).At(now-1e8).Source(forum, assertion.Anecdotal))
	m.held = s.state(m, 0, modest(deal, "note", assertion.Text(strings.Repeat("hjkl ", 9))).Source(memo, assertion.Expert))
	text := client.SourceHash(m.word + " text")
	m.passage = s.state(m, 0, modest(assertion.PassageSubject(m.prefix, text, 1), assertion.PassagePredicate,
		assertion.Text("The price of the "+m.word+" deal is high.")).SourceHash(text, assertion.Expert))
	s.must(s.root.DescribePredicate(ctx, &assertion.Schema{Name: m.word + "_bid", Description: "what the " + m.word + " costs", Values: assertion.ValuesOne}))

	step := assertion.ImportStep{Import: m.imported, Source: m.source, Action: assertion.ImportAdded, Hashes: []assertion.Hash{m.claim}, Timestamp: now, File: m.word + ".csv"}
	edition := step
	edition.Action, edition.Hashes = assertion.ImportEdition, nil
	step.Sign(key)
	edition.Sign(key)
	s.must(m.db.RecordImport(ctx, []assertion.ImportStep{step, edition, *m.sharedEdition(m.imported, now-50)}, false))
	vote := &assertion.Vote{AssertionHash: m.claim, Weight: 1, Timestamp: now}
	vote.Sign(key)
	s.must(m.db.Vote(ctx, vote))
	s.must(reviewer.SetAlias(ctx, &assertion.Alias{Name: m.prefix + "contract", Canonical: deal}))
	for _, subject := range []string{deal, m.prefix + m.word} {
		s.must(reviewer.Settle(ctx, &assertion.Settlement{Subject: subject, Predicate: "price", Value: new(assertion.Number(1)), Reason: "the " + m.word + " says so"}))
	}
}

// sharedEdition is a team's edition of the page that both cite.
func (m *team) sharedEdition(id assertion.Hash, date uint64) *assertion.ImportStep {
	step := &assertion.ImportStep{Import: id, Source: client.SourceHash(sharedPage), Action: assertion.ImportEdition, Timestamp: date, File: m.word + ".csv"}
	step.Sign(claimtest.Key(m.signer + 1))
	return step
}

// nobody is a team that has stored nothing.
func nobody() *team {
	h := func(n byte) assertion.Hash { return assertion.Hash{0xee, n, 1} }
	return &team{prefix: "other/", signer: 41, claim: h(1), spare: h(2), held: h(3), passage: h(4), source: h(5), epoch: h(6), imported: h(7)}
}

// fill puts a team's names into a call of sales, as access.TeamRoutes describes them.
func (s *teams) fill(call string, m *team, inURL bool) string {
	now, key := uint64(time.Now().Unix()), claimtest.Key(s.sales.signer)
	claim, err := modest("sales/otter", "price", assertion.Number(3)).Source("otter memo", assertion.Expert).Parent(m.spare).Lifecycle(assertion.Approved).Sign(key)
	s.must(nil, err)
	vote := &assertion.Vote{AssertionHash: m.claim, Weight: 0.5, Timestamp: now}
	retraction := &assertion.Supersession{Superseded: m.spare, Type: assertion.Retracts, Reason: "wrong", Timestamp: now}
	step := &assertion.ImportStep{Import: m.imported, Source: client.SourceHash("otter memo"), Action: assertion.ImportAdded, Hashes: []assertion.Hash{m.spare}, Timestamp: now}
	vote.Sign(key)
	retraction.Sign(key)
	step.Sign(key)
	var pairs []string
	if strings.Contains(call, "{decided}") {
		answer, err := s.sales.db.Answer(s.t.Context(), client.Query{Subject: "sales/deal", Predicate: "price"})
		s.must(nil, err)
		pairs = append(pairs, "{decided}", fmt.Sprint(answer.LastDecision))
	}
	for name, value := range map[string]any{
		"subject": m.prefix + "deal", "alias": m.prefix + "contract", "prefix": m.prefix, "claim": m.claim, "held": m.held, "passage": m.passage,
		"source": m.source, "shared": client.SourceHash(sharedPage), "lease": client.SourceHash(lease), "agent": claimtest.Agent(m.signer), "epoch": m.epoch, "import": m.imported,
	} {
		text := fmt.Sprint(value)
		if inURL {
			text = url.PathEscape(text)
		}
		pairs = append(pairs, "{"+name+"}", text)
	}
	ofForum := &assertion.ImportStep{Import: s.sales.imported, Source: client.SourceHash(forum), Action: assertion.ImportAdded, Timestamp: now, Team: s.legal.prefix}
	ofForum.Sign(key)
	for name, entry := range map[string]any{"assertion": claim, "vote": vote, "retraction": retraction, "step": step,
		"shared_edition": s.sales.sharedEdition(s.sales.imported, now), "shared_step": ofForum} {
		raw, err := json.Marshal(entry)
		s.must(nil, err)
		pairs = append(pairs, "{"+name+"}", string(raw))
	}
	return strings.NewReplacer(pairs...).Replace(call)
}

// secrets are what gives a team away: its word, its prefix, and the first digits of its hashes.
func (m *team) secrets() []string {
	secrets := []string{m.word, strings.TrimSuffix(m.prefix, "/")}
	for _, h := range []assertion.Hash{m.claim, m.spare, m.held, m.passage, m.source, m.epoch, m.imported, client.SourceHash(m.word + " memo"),
		assertion.Hash(claimtest.Agent(m.signer)), assertion.Hash(claimtest.Agent(m.signer + 1))} {
		secrets = append(secrets, h.String()[:8])
	}
	return secrets
}

package httpapi_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const (
	// A load brings so many items, and as many matched rows, for each of two teams.
	itemsPerLoad = 10
	// The requests are about the team whose names sort last, and about what its first loads have brought.
	askingTeam, otherTeam = "red/", "blue/"
	firstLoadAt           = now - 100_000
)

// stocked is a server whose data grows in proportion with the number of loads, and that counts the keys it reads.
type stocked struct {
	*fixture
	keys atomic.Int64
	// names fills in the placeholders of requests.
	names *strings.Replacer
	// teamKey is restricted to askingTeam.
	teamKey string
}

// countingStore counts the keys that its views read.
type countingStore struct {
	*store
	keys *atomic.Int64
}

func (s countingStore) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	v, err := s.Log.Read(ctx, c)
	if err != nil {
		return nil, err
	}
	v.CountKeys(s.keys)
	return v, nil
}

func newStocked(t *testing.T, loads int) *stocked {
	s := &stocked{fixture: guarded(t, keepNoAnswers, func(c *httpapi.Config) {
		c.Logger = slog.New(slog.NewJSONHandler(io.Discard, nil))
		c.Limits.Breakers = limits.NewBreakers()
	})}
	s.store.Clock = firstLoadAt
	epoch := &assertion.Epoch{Name: "spring", Timestamp: firstLoadAt}
	epoch.Sign(claimtest.Key("owner"))
	first := teamClaim(askingTeam, "item/0000", "season", assertion.Text("spring"), "shop", firstLoadAt)
	first.Epoch = new(epoch.Hash())
	passage := teamClaim(askingTeam, assertion.PassageSubject("", teamSource(askingTeam, "chat"), 1), assertion.PassagePredicate, assertion.Text("The deal is on."), "chat", firstLoadAt)
	s.record(epoch, first, passage, &assertion.Schema{Name: "price", Type: assertion.TypeNumber})
	for n := range loads {
		s.store.Clock++
		s.load(otherTeam, n)
		s.load(askingTeam, n)
	}
	s.store.Clock = now
	s.teamKey = s.newKey(v1.KeyRequest{Name: "team", Role: assertion.RoleReviewer, SubjectPrefix: askingTeam}).Secret
	root := "X-API-Key: " + rootSecret
	s.do(http.MethodGet, "/v1/query?limit=1", "", root, "X-Agent-Id: "+claimtest.Agent("reader").String())
	s.names = strings.NewReplacer("{audited}", s.audited(1, root)[0].ID,
		"{claim}", first.ContentHash().String(), "{short}", first.ContentHash().String()[:12], "{epoch}", epoch.Hash().String(),
		"{source}", teamSource(askingTeam, "memo 0").String(), "{atlas}", teamSource(askingTeam, "atlas").String(),
		"{import}", teamSource(askingTeam, "load 1").String(), "{agent}", claimtest.Agent(askingTeam+"shop").String(), "{row}", rowOf(askingTeam+"towns/", 3),
		"{passage}", passage.ContentHash().String(), "{start}", fmt.Sprint(firstLoadAt+1), "{next}", fmt.Sprint(firstLoadAt+2), "{midway}", fmt.Sprint(firstLoadAt+uint64(loads/2)))
	searchable(s.fixture)
	s.server.Attach("n1", countingStore{s.store, &s.keys})
	return s
}

func teamSource(team, name string) assertion.Hash { return blake3.Sum256([]byte(team + name)) }

// rowOf is the key of a row, in one of three rounds.
func rowOf(prefix string, i int) string {
	return assertion.RowKey(prefix, 1+i/itemsPerLoad%3, blake3.Sum256(fmt.Append(nil, i)))
}

// teamClaim has no valid signature, which only a write through the API would notice.
func teamClaim(team, subject, predicate string, value assertion.ObjectValue, source string, at uint64) *assertion.Assertion {
	a := &assertion.Assertion{Subject: team + subject, Predicate: predicate, Object: value, Confidence: 0.9,
		SourceClass: assertion.Expert, SourceHash: teamSource(team, source), Timestamp: at}
	signer := team + source
	if source == "atlas" {
		signer = "owner" // who signs the editions too
	}
	a.Signatures = []assertion.Signature{{AgentID: claimtest.Agent(signer), Timestamp: at, Version: 2}}
	return a
}

// load stores the nth part of a team's data: items with aliases, disputes and decisions, and an edition of matched
// records with their rows, a doubtful pair and its answer.
func (s *stocked) load(team string, n int) {
	at, memo := s.store.Clock, fmt.Sprint("memo ", n)
	var entries, decisions []assertion.Entry
	var edition []*assertion.Assertion
	says := func(source, subject, predicate string, value assertion.ObjectValue) *assertion.Assertion {
		a := teamClaim(team, subject, predicate, value, source, at)
		if source == "atlas" {
			edition = append(edition, a)
		} else {
			entries = append(entries, a)
		}
		return a
	}
	decide := func(subject, predicate string, value assertion.ObjectValue) {
		decisions = append(decisions, &assertion.Settlement{Subject: subject, Predicate: predicate, Value: &value, Reason: "checked"})
	}
	for i := n * itemsPerLoad; i < (n+1)*itemsPerLoad; i++ {
		item, number := fmt.Sprintf("item/%04d", i), assertion.Number(float64(i))
		says("shop", item, "price", number)
		says(memo, item, "price", assertion.Number(float64(i+i%2)))
		says("shop", item, "next", assertion.Reference(fmt.Sprintf("%sitem/%04d", team, i+1)))
		entries = append(entries, &assertion.Alias{Name: fmt.Sprint(team, "also/", i), Canonical: team + item})
		for _, source := range []string{"atlas", "survey"} {
			record := fmt.Sprint("towns/", source, ":", i)
			says(source, record, "height", number)
			entries = append(entries, &assertion.Alias{Name: team + record, Canonical: rowOf(team+"towns/", i)})
		}
		says("matches", fmt.Sprint("towns/atlas:", i), assertion.RecordPredicate, assertion.Text("1 0 r v -"))
		decide(team+item, "price", number)
		decide(rowOf(team+"towns/", i), "height", number)
	}
	record, rival := fmt.Sprint("towns/atlas:", n*itemsPerLoad), fmt.Sprint(team, "towns/survey:", n*itemsPerLoad+1)
	pair := says("matches", strings.TrimPrefix(assertion.PairSubject(team+record, rival), team), assertion.PairPredicate, assertion.Reference(rival))
	decide(pair.Subject, pair.Predicate, pair.Object)
	entries = append(entries, &assertion.Source{Hash: teamSource(team, memo), Title: team + memo})
	s.record(append(entries, indextest.Edition(teamSource(team, fmt.Sprint("load ", n)), teamSource(team, "atlas"), at, edition, nil)...)...)
	s.record(decisions...)
}

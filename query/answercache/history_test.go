package answercache_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/answercache"
	"github.com/stemedb/stemedb/query/label"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func encode(into *bytes.Buffer, answer *v1.AnswerResponse) error {
	return json.NewEncoder(into).Encode(answer)
}

// node is a cache that counts the answers that it has had to compute.
type node struct {
	*answercache.Cache
	reads, computed int
}

func newNode(bytesForAnswers int64) *node {
	n := new(node)
	n.Cache = answercache.New(answercache.TableBytes+bytesForAnswers, func(into *bytes.Buffer, answer *v1.AnswerResponse) error {
		n.computed++
		return encode(into, answer)
	})
	return n
}

// read returns an answer, followed by the claims that it cites.
func (n *node) read(t testing.TB, r query.Reader, req query.AnswerRequest) string {
	t.Helper()
	var body bytes.Buffer
	cited, err := n.Answer(r, req, true, &body)
	if err != nil {
		t.Fatal(err)
	}

	n.reads++
	return fmt.Sprint(body.String(), cited)
}

// fresh is node.read without a cache.
func fresh(t testing.TB, r query.Reader, req query.AnswerRequest) string {
	t.Helper()
	answer, err := label.Answer(r, req)
	if err != nil {
		t.Fatal(err)
	}

	var body bytes.Buffer
	if err := encode(&body, answer); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(body.String(), query.AppendCited(nil, answer))
}

func question(subject, predicate string, short bool) query.AnswerRequest {
	req := query.AnswerRequest{Ask: querytest.Ask(subject, predicate), Lens: query.ParsedDefaultLens}
	req.OmitPrevious = short
	return req
}

// fault breaks one rule of invalidation, by keeping from the cache what that rule looks at.
type fault struct {
	// hides says which items the feed leaves out.
	hides func(cluster.FeedItem) bool

	noExpiry, noWork, oneOpening bool
	// noEnd and noStart make answers hold after and before their time.
	noEnd, noStart bool
	// only, unless it is "", is the only subject whose answers count, so that no other rule is found out instead.
	only string
}

func hidingClaims(of func(subject string) bool) func(cluster.FeedItem) bool {
	return func(item cluster.FeedItem) bool { return item.Event == nil && of(item.Question.Subject) }
}

func hidingKinds(kinds ...assertion.Kind) fault {
	return fault{hides: func(item cluster.FeedItem) bool { return item.Event != nil && slices.Contains(kinds, item.Event.Kind) }}
}

func faults() map[string]fault {
	return map[string]fault{
		"own claims":        {only: "t/ship", hides: hidingClaims(func(s string) bool { return s == "t/ship" })},
		"other spellings":   {only: "t/ship", hides: hidingClaims(func(s string) bool { return s == "t/Ship" })},
		"narrower subjects": {only: "t/ship", hides: hidingClaims(func(s string) bool { return strings.HasPrefix(s, "t/ship:") })},
		"other names":       {only: "t/ship", hides: hidingClaims(func(s string) bool { return s == "boat" })},
		"cosignatures":      hidingKinds(assertion.KindCosignature),
		"retractions":       hidingKinds(assertion.KindSupersession),
		"reviews":           hidingKinds(assertion.KindDecision),
		"titles":            hidingKinds(assertion.KindSource),
		"retracted sources": hidingKinds(assertion.KindSourceStatus),
		"imports":           hidingKinds(assertion.KindImportStep),
		"keys":              hidingKinds(assertion.KindSuccession, assertion.KindRevocation),
		"aliases":           hidingKinds(assertion.KindAlias),
		"schemas":           hidingKinds(assertion.KindPredicate),
		"decisions":         hidingKinds(assertion.KindSettlement),
		"erasures":          hidingKinds(assertion.KindErasure, assertion.KindTombstone),
		"expiry":            {noExpiry: true},
		"unfinished work":   {noWork: true},
		"another index":     {oneOpening: true},
		"a later time":      {noEnd: true},
		"an earlier time":   {noStart: true},
	}
}

// faultyView is what a cache with a fault sees.
type faultyView struct {
	query.View
	fault
}

func (v faultyView) FeedItems(after assertion.Position, limit int, kinds ...assertion.Kind) ([]cluster.FeedItem, bool, error) {
	items, more, err := v.View.FeedItems(after, limit, kinds...)
	if v.hides != nil {
		items = slices.DeleteFunc(items, v.hides)
	}
	return items, more, err
}

func (v faultyView) Expiry() expiry.State {
	state := v.View.Expiry()
	if v.noExpiry {
		state.Expired = 0
	}
	return state
}

func (v faultyView) Work() cluster.Work {
	if v.noWork {
		return cluster.Work{}
	}
	return v.View.Work()
}

func (v faultyView) PublishedThrough() uint64 {
	if v.noWork {
		return v.Applied().Index
	}
	return v.View.PublishedThrough()
}

func (v faultyView) Mark() cluster.StateID {
	mark := v.View.Mark()
	if v.oneOpening {
		mark.Opening = 1
	}
	return mark
}

// comparison has caches that outlast a history, so that the next one is like a restore for them.
type comparison struct {
	// The leader is read after each step, and the follower seldom.
	leader, follower *node
	// faulty are the caches that have not given a wrong answer yet.
	faulty map[string]*node
	faults map[string]fault
}

// compare asks all questions of a state.
func (c *comparison) compare(t *testing.T, h *kindtest.History, r query.Reader) {
	t.Helper()
	nodes := []*node{c.leader}
	if h.Random.OneIn(4) {
		nodes = append(nodes, c.follower)
	}

	for _, subject := range slices.Compact(slices.Clone(h.Profile.Subjects)) {
		if !r.Sees(subject) {
			continue
		}

		for _, short := range []bool{true, false} {
			req := question(subject, h.Profile.Predicates[0], short)
			want := fresh(t, r, req)
			for _, n := range nodes {
				if got := n.read(t, r, req); got != want {
					t.Fatalf("at %d in the scope %q, the cache gives\n%s\nand not\n%s", r.At, r.Scope, got, want)
				}
			}

			if strings.Contains(want, `"verdict":"`+v1.VerdictNone+`"`) && !h.Random.OneIn(8) { // suggestions take long
				break
			}
			if !short {
				c.tryFaults(t, r, req, want)
			}
		}
	}
}

func (c *comparison) tryFaults(t *testing.T, r query.Reader, req query.AnswerRequest, want string) {
	t.Helper()
	for name, n := range c.faulty {
		f := c.faults[name]
		if f.only != "" && f.only != req.Filter.Subject {
			continue
		}

		if n.read(t, r.On(faultyView{r.Whole, f}), req) != want {
			delete(c.faulty, name)
		}
		if f.noEnd || f.noStart {
			n.IgnoreTime(f.noStart)
		}
	}
}

func openIndex(t *testing.T, fs vfs.FS, dir string) *index.DB {
	t.Helper()
	db, err := index.Open(dir, index.Options{FS: fs, Logger: slog.New(slog.DiscardHandler), CacheBytes: 1 << 20, MemTableBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	return db
}

// profileOf lets everything happen, but a few things much more often. Most operations drop all answers, so an even mix
// would hide a missing rule behind the others.
func profileOf(seed uint64) kindtest.Profile {
	often := []map[string]int{
		{"source": 15, "cosignature": 15, "retraction": 15},
		{"expiry": 10, "many updates": 10},
		{"alias": 25, "period": 20},
		{"rotation": 8, "revocation": 15, "source status": 10},
		{"quarantine": 25, "review": 20, "transition": 15},
		{"publication": 25, "slice": 10},
		{"value alias": 15, "other weight": 30},
		{"erasure": 10, "edition": 10, "undo": 5},
		{"schema": 12, "decision": 6},
		{},
	}
	p := kindtest.Profile{
		Subjects: []string{"t/ship", "t/ship", "t/Ship", "t/ship:aft", "boat"}, Predicates: []string{"rent", "rent", "rent", "rent", "Rent"},
		Values:  []assertion.ObjectValue{assertion.Reference("boat"), assertion.Reference("Lyon"), assertion.Reference("Lyons")},
		Weights: often[seed%uint64(len(often))],
	}
	if len(p.Weights) > 0 {
		p.Seldom, p.Weights["claim"] = 5, 40
	}
	if seed%3 == 2 {
		p.Classes = []assertion.SourceClass{assertion.Expert, assertion.Expert, assertion.Anecdotal}
	}
	return p
}

func (c *comparison) run(t *testing.T, seed uint64) {
	const steps = 36
	f, fs := querytest.Empty(t), vfs.NewMem()
	f.Store.DB = openIndex(t, fs, "index")
	f.Store.RaiseFormat(t, fsm.FormatVersion)
	h, driver := historytest.New(f, seed, profileOf(seed)), historytest.Of(f)

	openIn := func(scope string) query.Reader {
		r, err := f.Engine.Reader(t.Context(), query.Options{At: f.Store.Clock, Scope: scope})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = r.View.Close() })
		return r
	}

	for step := range steps {
		late := openIn("")
		h.Step()
		if step == steps/2 && seed%2 == 0 {
			h.Note("a snapshot is installed")
			if err := f.Store.DB.Checkpoint("snapshot"); err != nil {
				t.Fatal(err)
			}
			f.Store.DB = openIndex(t, fs, "snapshot")
		}

		r := openIn("")
		c.compare(t, h, r)
		switch h.Random(8) {
		case 0:
			c.compare(t, h, late)
		case 1, 2:
			c.compare(t, h, openIn("t/"))
		case 3:
			r.At = r.At - 40 + uint64(h.Random(120))
			c.compare(t, h, r)
		}

		if r.View.Work().Jobs > 0 {
			for i := 0; i < 6 && driver.Publishing(); i++ {
				driver.Slice(kindtest.Pick(h.Random, 20, 40))
				c.compare(t, h, openIn(""))
			}
			driver.Slice(kindtest.AllSteps)
			c.compare(t, h, openIn(""))
		}
	}
}

// runRare goes through what a short random history seldom has. It calls each story with a new index.
func (c *comparison) runRare(t *testing.T) {
	rent := func(subject string, value uint64) *assertion.Assertion {
		return querytest.Rent(subject, float64(value), "lease", now-1000+value, func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"stemedb:complete":true}`) })
	}

	for _, story := range []func(x *historytest.Index, compare func()){
		func(x *historytest.Index, _ func()) { x.Write(rent("t/ship", 1)) },
		func(x *historytest.Index, _ func()) { x.Write(rent("t/ship", 2)) }, // at the same log index
		func(x *historytest.Index, compare func()) {
			held := rent("t/ship", 2)
			x.Write(rent("t/ship", 1), &assertion.Admitted{Entry: held, Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "pattern"}}}})
			compare()
			x.Write(&assertion.QuarantineReview{Claim: held.ContentHash(), Approved: true, Reviewer: "admin", Reason: "harmless"})
		},
		func(x *historytest.Index, compare func()) {
			x.Write(rent("t/ship", 1), &assertion.Alias{Name: "boat", Canonical: "t/ship"})
			compare()
			x.Write(rent("boat", 2))
		},
		func(x *historytest.Index, compare func()) {
			for value := range uint64(25) {
				x.Write(rent("t/ship", value))
			}
			x.Log.Clock += 100
			x.Write(&assertion.Expiry{Seconds: 10, Horizon: x.Log.Clock - 10})
			compare()
			x.Sweep()
		},
		func(x *historytest.Index, compare func()) {
			x.Write(rent("t/ship", 1))
			stage := &assertion.Membership{Import: assertion.Hash{1}, Staged: true}
			var staged []assertion.Entry
			for i := range 200 {
				subject := "t/ship" + strings.Repeat("s", i)
				staged = append(staged, &assertion.Admitted{Entry: rent(subject, 2), Admission: assertion.Admission{Member: stage}})
			}
			x.Write(staged...)
			x.Write(&assertion.Publication{Stage: stage.Import, Action: assertion.Publish})
			for i := 0; i < 10 && x.Publishing(); i++ {
				x.Slice(20)
				compare()
			}
			x.Slice(kindtest.AllSteps)
		},
	} {
		f := querytest.Empty(t)
		h := historytest.New(f, 0, kindtest.Profile{Subjects: []string{"t/ship"}})
		compare := func() {
			f.Options.At = f.Store.Clock
			c.compare(t, h, open(f))
			c.compare(t, h, open(f)) // only a repeated question is kept
		}

		story(historytest.Of(f), compare)
		compare()
	}
}

func TestEachKeptAnswerEqualsAFreshOne(t *testing.T) {
	const room = 1 << 20
	c := comparison{leader: newNode(room), follower: newNode(room), faulty: map[string]*node{}, faults: faults()}
	for name := range c.faults {
		c.faulty[name] = newNode(room)
	}

	t.Run("rare", c.runRare)
	kindtest.EachSeed(t, 20, c.run)

	for name := range c.faulty {
		t.Errorf("a cache that takes no notice of %s gave no wrong answer, so the histories do not test that rule", name)
	}
	for _, n := range []*node{c.leader, c.follower} {
		t.Logf("%d of %d answers were computed", n.computed, n.reads)
		if n.computed > n.reads*19/20 {
			t.Error("too few were kept")
		}
	}
}

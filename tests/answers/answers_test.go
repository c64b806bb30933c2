package answers

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// node is a real node, with the ways to ask it.
type node struct {
	*testing.T
	api    *client.Client
	url    string
	mcp    *mcptest.Agent
	sdks   []*sdk
	began  time.Time
	driver kindtest.Driver
}

func (n *node) must(_ any, err error) {
	n.Helper()
	if err != nil {
		n.Fatal(err)
	}
}

func startNode(t *testing.T) *node {
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: map[string]string{"defense": "off"}})
	cluster.WaitNodeKeys()
	n := &node{T: t, api: cluster.Client(), url: cluster.URLs()[0], began: time.Now()}
	n.mcp = mcptest.OverHTTP(t, n.url+"/mcp", "")
	n.startSDKs()
	cluster.WaitFor("the newest command format", func() bool { _, err := n.api.RaiseFormat(t.Context()); return err == nil })
	n.driver = &historytest.HTTP{T: t, Client: http.DefaultClient, URL: n.url, Clock: func() uint64 { return uint64(n.began.Unix()) }}
	n.must(n.api.SetAlias(t.Context(), &assertion.Alias{Name: "lots", Canonical: "Plenty"}))
	return n
}

func TestEveryWayOfAskingAgrees(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	n := startNode(t)

	answers, verdicts, changed := map[*history]*v1.Answer{}, map[string]int{}, 0
	for _, seed := range kindtest.Seeds(t, 80) {
		h := newHistory(n, seed, withoutExpiry)
		h.checkLaw()
		answers[h] = h.answer(h.question())
		verdicts[answers[h].Verdict]++
		h.checkRoutes(answers[h])
		h.checkChanges(answers[h])
		h.checkFrontEnds(answers[h])
		h.checkSDKs(answers[h])
		if h.checkPast().Text != answers[h].Text {
			changed++
		}
		if t.Failed() {
			t.Fatalf("the history of seed %d was:\n%s", seed, h.told)
		}
	}

	for h := range answers { // the erasure of a value also bears on earlier histories
		answers[h] = h.answer(h.question())
	}
	n.checkConflicts(answers)
	n.checkExport(answers)
	n.checkWebhook(answers)
	t.Log(verdicts)
	if len(verdicts) < 6 {
		t.Errorf("the histories gave too few kinds of verdict: %v", verdicts)
	}
	t.Logf("%d answers were different in the past", changed)
	if changed == 0 {
		t.Error("as_of changed no answer")
	}
}

// question names the history's question in one of its ways.
func (h *history) question() client.Query {
	return client.Query{Subject: pick(h, h.subjects...), Predicate: pick(h, h.predicates...), AsOf: h.asOf}
}

func (h *history) answer(q client.Query) *v1.Answer {
	got, err := h.api.Answer(h.Context(), q)
	h.must(nil, err)
	return &got.Answer
}

// same compares answers, apart from the names that they were asked by and the ageing in between.
func (h *history) same(way string, want, got *v1.Answer) {
	h.Helper()
	if got == nil && want.Verdict == v1.VerdictNone {
		return
	}
	if diff := cmp.Diff(want, got, cmpopts.EquateApprox(0, 1e-3), cmpopts.EquateEmpty(), cmpopts.IgnoreFields(v1.Answer{}, "Subject", "Predicate")); diff != "" {
		h.Errorf("%s gives another answer on %s (-answer +%[1]s):\n%[3]s", way, h.subjects[0], diff)
	}
}

func first(answers []v1.Answer) *v1.Answer {
	if len(answers) == 0 {
		return nil
	}
	return &answers[0]
}

// checkRoutes asks the routes that take as_of.
func (h *history) checkRoutes(want *v1.Answer) {
	ctx := h.Context()
	h.same("another name", want, h.answer(h.question()))

	described, err := h.api.Describe(ctx, h.question().Subject, client.Query{AsOf: h.asOf})
	h.must(nil, err)
	h.same("describe", want, first(described.Answers))

	followed, err := h.api.Follow(ctx, client.FollowQuery{Path: []string{h.question().Predicate}, Query: client.Query{Subject: h.question().Subject, AsOf: h.asOf}})
	h.must(nil, err)
	if got := followed.Chains[0].Hops[0].Answer; got != nil || want.Verdict != v1.VerdictNone {
		h.same("follow", want, got)
	}

	// find lists a question only if a value holds.
	found, err := h.api.Find(ctx, client.FindQuery{Where: []string{h.question().Predicate}, Query: client.Query{Subject: h.subjects[0] + "*", AsOf: h.asOf}})
	h.must(nil, err)
	holds := slices.ContainsFunc(want.Shown, func(v v1.AnswerValue) bool { return !v.Denied && v.Text != "unknown" })
	if holds != (len(found.Matches) == 1) {
		h.Errorf("find has %d matches for %q", len(found.Matches), want.Text)
	} else if holds {
		h.same("find", want, first(found.Matches[0].Answers))
	}

	skeptic, err := h.api.Skeptic(ctx, h.question())
	h.must(nil, err)
	bySkeptic := h.question()
	bySkeptic.Lens = "skeptic" // a schema may choose another one for the answer
	if answer := h.answer(bySkeptic); skeptic.Verdict != answer.Verdict || skeptic.Status != answer.Status {
		h.Errorf("/v1/skeptic says %s and %s, the answer %s and %s", skeptic.Verdict, skeptic.Status, answer.Verdict, answer.Status)
	}

	h.checkReceipt("", want)
	other := h.question()
	other.Lens = pick(h, "authority", "consensus", "recency", "layered", "confidence", "votes", "epoch,skeptic")
	h.checkReceipt(other.Lens, h.answer(other))
}

// checkChanges asks the routes that follow the log.
func (h *history) checkChanges(want *v1.Answer) {
	ctx := h.Context()
	q := h.question()
	hits, err := h.api.Search(ctx, client.Search{Subject: q.Subject, Predicate: q.Predicate})
	h.must(nil, err)
	if want.Status != "NoClaims" && len(hits.Hits) != 1 {
		h.Errorf("search has %d hits for %q", len(hits.Hits), want.Text)
	}
	for _, hit := range hits.Hits {
		h.same("search", want, hit.Answer)
	}

	diff, err := h.api.Changes(ctx, h.question(), uint64(h.began.Unix()-10))
	h.must(nil, err)
	if want.Verdict != v1.VerdictNone && len(diff.Questions) != 1 {
		h.Errorf("diff has %d questions", len(diff.Questions))
	}
	for _, changed := range diff.Questions {
		h.same("diff", want, changed.After.Answer)
	}

	watching, stop := context.WithCancel(ctx)
	defer stop()
	q.Lens = assertion.DefaultLens
	for change, err := range h.api.Watch(watching, "", q) {
		h.must(nil, err)
		h.same("watch", want, change.Resolution.After.Answer)
		break
	}
}

func (h *history) checkReceipt(lens string, want *v1.Answer) {
	q := h.question()
	q.Lens, q.Receipt = lens, true
	signed, err := h.api.Answer(h.Context(), q)
	h.must(nil, err)
	h.same("the answer with a receipt", want, &signed.Answer)
	h.must(receipt.Verify(signed.Receipt))
	if proved := signed.Receipt.Statement.Answer; proved.Text != want.Text || proved.Verdict != want.Verdict {
		h.Errorf("the receipt proves %q, %s; the answer is %q, %s", proved.Text, proved.Verdict, want.Text, want.Verdict)
	}
}

var badness = map[string]int{v1.VerdictConfirmed: 1, v1.VerdictSingleSource: 2, v1.VerdictLeading: 3, v1.VerdictDisputed: 4, v1.VerdictTied: 4}

// checkLaw may add a new source for the shown value, or one against it. As long as the same value is
// shown, the first never worsens the verdict and the second never improves it.
func (h *history) checkLaw() {
	before := h.answer(h.question())
	if len(before.Shown) != 1 || badness[before.Verdict] == 0 || h.told.Random.OneIn(3) {
		return
	}
	supports := h.told.Random.OneIn(2)
	h.addSource(before.Value, supports == before.Denied)
	after := h.answer(h.question())
	if worse := badness[after.Verdict] - badness[before.Verdict]; after.Text == before.Text && (supports && worse > 0 || !supports && worse < 0) {
		h.Errorf("%q was %s and is %s after the last claim", before.Text, before.Verdict, after.Verdict)
	}
}

// checkConflicts finds each question with dissent in the list once, and no other.
func (n *node) checkConflicts(answers map[*history]*v1.Answer) {
	listed := map[string]*v1.Answer{}
	for q := (client.Query{Sort: v1.SortByDissent}); ; {
		page, err := n.api.Conflicts(n.Context(), q)
		n.must(nil, err)
		for _, one := range page.Questions {
			if listed[one.Subject] != nil {
				n.Errorf("%s is listed twice", one.Subject)
			}
			listed[one.Subject] = one.Answer
		}
		q.Cursor = page.NextCursor
		if q.Cursor == "" {
			break
		}
	}
	for h, want := range answers {
		got, disputed := listed[h.subjects[0]], want.Status == "Agreed" || want.Status == "Contested"
		delete(listed, h.subjects[0])
		if got != nil {
			h.same("conflicts", want, got)
		}
		// An update that waits for a second source has no dissent, and a decision may have some of its own.
		if disputed && len(want.Against) > 0 && got == nil || !disputed && want.Settled == nil && got != nil {
			n.Errorf("%s is %s, and listed: %v\n%s", h.subjects[0], want.Verdict, got != nil, h.told)
		}
	}
	for subject := range listed {
		n.Errorf("%s is listed, which is no main name", subject)
	}
}

package laws

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const (
	// usualHistories is how many there are without the flag -runs. They need no node, so they are cheap.
	usualHistories   = 100
	historiesOfIndex = 50
	eventsOfHistory  = 16
)

func TestACalmVerdictHidesNothing(t *testing.T) {
	histories := usualHistories
	flag.Visit(func(f *flag.Flag) {
		if f.Name == "runs" {
			histories = *runs
		}
	})
	seen := map[string]int{}
	for first, end := *seed, *seed+histories; first < end; first += historiesOfIndex {
		t.Run(fmt.Sprint("from ", first), func(t *testing.T) {
			f := querytest.Empty(t)
			for number := first; number < min(first+historiesOfIndex, end); number++ {
				h := newHistory(f, number, seen)
				if fault := h.unfold(); fault != "" {
					t.Errorf("%s\n-run CalmVerdict -seed %d -runs 1 repeats this history:\n%s", fault, number, strings.Join(h.told, "\n"))
				}
			}
		})
	}
	t.Logf("the verdicts of %d histories: %v", histories, seen)
	for _, verdict := range []string{v1.VerdictConfirmed, v1.VerdictSettled, v1.VerdictChallenged} {
		if histories >= usualHistories && seen[verdict] < histories/4 {
			t.Errorf("only %d answers were %s, so the histories test too little", seen[verdict], verdict)
		}
	}
}

// history is a random series of events on one question, which go to an index and to a ledger alike.
type history struct {
	dice
	ledger
	*querytest.Fixture
	writer *ingest.Writer
	// name is that of the subject and the predicate, and begins those of the sources and agents.
	name        string
	sources     []string
	classes     map[string]assertion.SourceClass
	description assertion.Schema
	// values are those that claims give, the likeliest several times. Without a type they are written as texts.
	values   []float64
	decision *ruling
	// revocations gives the agents new keys after each one.
	revocations map[string]int
	told        []string
	seen        map[string]int
}

// appliedLog is a log whose entries are applied as soon as they are written.
type appliedLog struct{ *indextest.Log }

func (appliedLog) WaitApplied(context.Context, uint64) error { return nil }

func newHistory(f *querytest.Fixture, number int, seen map[string]int) *history {
	h := &history{dice: diceOf(number), Fixture: f, name: fmt.Sprint("q", number), seen: seen,
		classes: map[string]assertion.SourceClass{}, revocations: map[string]int{}, values: []float64{15, 15, 15, 17, 30}}
	h.revoked, h.withdrawn = map[string]bool{}, map[string]bool{}
	h.writer = ingest.New(ingest.Config{
		Store: appliedLog{f.Store}, Engine: f.Engine, Timeout: time.Minute, Logger: slog.New(slog.DiscardHandler),
		Open: func(ctx context.Context, c cluster.Consistency) (ingest.View, error) { return f.Store.Read(ctx, c) },
		Now:  func() uint64 { return f.Store.Clock },
	})
	for _, source := range []string{"atlas", "census", "gazette", "survey", "trial"}[:2+h.IntN(4)] {
		source = h.name + "-" + source
		h.sources = append(h.sources, source)
		h.classes[source] = pick(h.dice, assertion.Regulatory, assertion.Expert, assertion.Expert, assertion.Expert, assertion.Anecdotal)
	}
	h.changes = h.oneIn(4)
	h.description = assertion.Schema{Name: h.name, Values: assertion.ValuesOne, Changes: h.changes}
	if h.oneIn(2) {
		h.description.Type, h.values = assertion.TypeNumber, []float64{14, 15, 15, 16, 16, 17, 18, 30}
	}
	return h
}

// unfold lets the events happen, and returns the first fault of an answer, if there is one.
func (h *history) unfold() string {
	h.describe()
	for i := range eventsOfHistory {
		event := pick(h.dice, h.state, h.state, h.state, h.repeat, h.announce, h.deny, h.retract, h.retract,
			h.withdrawSource, h.revoke, h.describe, h.decide, h.wait, h.wait)
		if i < 3 {
			event = h.state
		} else if i == 5 && !h.oneIn(3) {
			event = h.decide
		}
		event()
		if fault := h.check(); fault != "" {
			return fault
		}
	}
	return ""
}

func (h *history) tell(format string, values ...any) {
	h.told = append(h.told, fmt.Sprintf(format, values...))
}

// store writes a record to the index, which must accept it or have it already. Ten seconds pass.
func (h *history) store(record assertion.Entry) {
	written, err := h.Store.Write(h.Context(), cluster.Caller{}, record)
	if err != nil || !written.Results[0].Outcome.Stored() && written.Results[0].Outcome != cluster.Exists {
		h.Fatalf("the last of these events was not stored (%v, %v):\n%s", written.Results, err, strings.Join(h.told, "\n"))
	}
	h.Store.Clock += 10
}

// object writes a value as a number, or as one of two spellings of a text.
func (h *history) object(value float64) assertion.ObjectValue {
	switch {
	case value == noValue:
		return assertion.Text(unknown)
	case h.description.Type == assertion.TypeNumber:
		return assertion.Number(value)
	}
	return assertion.Text(fmt.Sprint(pick(h.dice, "route ", "Route "), value))
}

// valueOf is the reverse of object.
func valueOf(object assertion.ObjectValue) (value float64) {
	if _, err := fmt.Sscan(strings.TrimPrefix(strings.ToLower(object.String()), "route "), &value); err != nil {
		return noValue
	}
	return value
}

// draft is a claim by one of the readers of a source.
func (h *history) draft() entry {
	source := pick(h.dice, h.sources...)
	e := entry{source: source, agent: h.agent(source, pick(h.dice, "ann", "ann", "ann", "ben")), value: pick(h.dice, h.values...),
		class: h.classes[source], confidence: pick(h.dice, 0.8, 0.8, 0.8, 0.3, 1)}
	if h.oneIn(10) {
		e.value = noValue
	}
	return e
}

func (h *history) agent(source, who string) string {
	return fmt.Sprint(source, "/", who, h.revocations[source])
}

func (h *history) claim(e entry) {
	e.made, e.retracted = h.Store.Clock, false
	metadata := map[string]any{"source": e.source}
	if e.denies {
		metadata[assertion.MetaDenies] = true
	}
	for field, bound := range map[string]uint64{assertion.MetaValidFrom: e.from, assertion.MetaValidUntil: e.until} {
		if bound != 0 {
			metadata[field] = time.Unix(int64(bound), 0).UTC().Format(time.RFC3339)
		}
	}
	encoded, err := json.Marshal(metadata)
	if err != nil {
		h.Fatal(err)
	}
	claim := &assertion.Assertion{Subject: h.name, Predicate: h.name, Object: h.object(e.value), Confidence: e.confidence,
		SourceClass: e.class, SourceHash: query.SourceHash(e.source), SourceMetadata: encoded, Timestamp: e.made,
		Signatures: []assertion.Signature{{Version: 2, AgentID: claimtest.Agent(e.agent), Timestamp: e.made}}} // which the index does not verify
	e.hash = claim.ContentHash()
	h.tell("claim %d by %s: %s (%s, %g) %s", len(h.entries), e.agent, claim.Object, e.class, e.confidence, encoded)
	h.entries = append(h.entries, e)
	h.store(claim)
}

func (h *history) state() { h.claim(h.draft()) }

// repeat lets a source say again what it has said, often with another key.
func (h *history) repeat() {
	e := pick(h.dice, h.entries...)
	if !e.denies {
		e.agent, e.from, e.until = h.agent(e.source, pick(h.dice, "ann", "cat")), 0, 0
		h.claim(e)
	}
}

// announce makes a claim for a period. Its bounds lie between the times of other events.
func (h *history) announce() {
	e, soon := h.draft(), h.Store.Clock+uint64(pick(h.dice, 1, 2, 20))*day+5
	if h.oneIn(2) {
		e.from = soon
	} else {
		e.until = soon
	}
	h.claim(e)
}

func (h *history) deny() {
	if e := h.draft(); e.value != noValue && !h.changes {
		e.agent, e.denies = h.agent(e.source, "critic"), true
		h.claim(e)
	}
}

// retract takes back a claim, or brings it back.
func (h *history) retract() {
	number := h.IntN(len(h.entries))
	e := &h.entries[number]
	if h.revoked[e.agent] {
		return
	}
	s := &assertion.Supersession{Superseded: e.hash, Type: assertion.Retracts, AgentID: claimtest.Agent(e.agent), Timestamp: h.Store.Clock}
	if e.retracted {
		s.Type = assertion.Restores
	}
	e.retracted = !e.retracted
	h.tell("claim %d is retracted: %t", number, e.retracted)
	h.store(s)
}

// withdrawSource retracts a whole source, or reinstates it.
func (h *history) withdrawSource() {
	source := pick(h.dice, h.entries...).source
	h.withdrawn[source] = !h.withdrawn[source]
	h.tell("%s is retracted: %t", source, h.withdrawn[source])
	h.store(&assertion.SourceStatus{Source: query.SourceHash(source), Retracted: h.withdrawn[source], Reason: "checked"})
}

// revoke voids all that a key has signed. The index counts its claims again at once, or leaves that for later.
func (h *history) revoke() {
	e := pick(h.dice, h.entries...)
	if h.revoked[e.agent] {
		return
	}
	h.revoked[e.agent] = true
	h.revocations[e.source]++
	h.tell("the key of %s is revoked", e.agent)
	h.store(&assertion.Admitted{Entry: &assertion.Revocation{AgentID: claimtest.Agent(e.agent), After: new(assertion.LogPoint)},
		Admission: assertion.Admission{Authority: "admin"}})
	if _, err := h.Store.Slice(pick(h.dice, 1, 1000)); err != nil {
		h.Fatal(err)
	}
}

// describe draws the tolerance and the standing rules.
func (h *history) describe() {
	d := h.description
	if d.Type == assertion.TypeNumber {
		h.tolerance = pick(h.dice, 1.0, 1, 1, 2, 0)
	}
	if h.tolerance > 0 {
		d.Tolerance = fmt.Sprint(h.tolerance)
	}
	if h.oneIn(2) {
		d.Prefer = shuffled(h.dice, h.sources)[:1+h.IntN(2)]
	}
	d.Lens = pick(h.dice, "", "", "", "recency", "authority", "consensus")
	h.tell("the predicate has the tolerance %g and the lens %q, prefers %v, and changes: %t", h.tolerance, d.Lens, d.Prefer, d.Changes)
	h.store(&d)
}

// decide goes through the writer, which records what a decision needs to be challenged later.
func (h *history) decide() {
	r := &ruling{value: pick(h.dice, h.values...), made: h.Store.Clock, then: h.at(h.Store.Clock)}
	s := &assertion.Settlement{Subject: h.name, Predicate: h.name, Value: new(h.object(r.value)), Reason: fmt.Sprint("event ", len(h.told))}
	if support := r.then.supporting(r.value); len(support) > 0 && !h.changes && h.oneIn(2) {
		r.cites = []entry{pick(h.dice, support...)}
		s.Evidence = []assertion.Hash{r.cites[0].hash}
		h.tell("the next decision cites the %g of %s", r.cites[0].value, r.cites[0].agent)
	}
	h.tell("it is settled on %s", s.Value)
	if _, err := h.writer.Put(h.Context(), ingest.Request{}, s); err != nil {
		h.Fatal(err)
	}
	h.decision = r
	h.Store.Clock += 10
}

func (h *history) wait() {
	h.Store.Clock += uint64(pick(h.dice, 2, 2, 30, 400)) * day
	h.tell("it is now %s", time.Unix(int64(h.Store.Clock), 0).UTC().Format(time.RFC3339))
}

// check asks the question, and returns what is wrong with the answer, if anything is.
func (h *history) check() string {
	h.Options.At = h.Store.Clock
	ask := query.Ask{Aliases: true}.About(h.name, h.name)
	a := querytest.Run(h.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: ask, Lens: query.ParsedDefaultLens})
	h.seen[a.Verdict]++
	fault := h.judge(&a.Answer, h.at(h.Store.Clock))
	if brief := querytest.Run(h.Fixture, briefVerdict, ask); brief != a.Verdict {
		fault = "a list has the verdict " + brief
	}
	if fault == "" {
		return ""
	}
	return fmt.Sprintf("the answer is %q, %s, but %s. Its reason: %s", a.Text, a.Verdict, fault, a.Reason)
}

// briefVerdict reads a verdict as the lists of disputes do, which take shortcuts.
func briefVerdict(r query.Reader, ask query.Ask) (string, error) {
	ask.Terse = true
	_, resolution, err := r.ResolveOneOfMany(ask, query.ParsedDefaultLens)
	if err != nil {
		return "", err
	}
	return string(resolution.Judgement.Verdict), nil
}

func (h *history) judge(a *v1.Answer, now state) string {
	switch {
	case h.decision != nil:
		return h.judgeDecided(a, now)
	case !calm(a) || a.Shown[0].Denied:
		return ""
	}
	shown := valueOf(a.Shown[0].Value)
	if shown == noValue {
		if given := now.where(func(e entry) bool { return e.value != noValue && !now.mayBeOutdated(e, nil) }); len(given) > 0 {
			return given[0].source + " knows more"
		}
		return ""
	}
	if rivals := now.rivals(shown); len(rivals) > 0 {
		return fmt.Sprintf("the %g of %s is against it", rivals[0].value, rivals[0].agent)
	}
	if sources := countSources(now.supporting(shown)); sources == 0 || sources == 1 && a.Verdict == v1.VerdictConfirmed {
		return fmt.Sprintf("its sources number %d", sources)
	}
	return ""
}

func (h *history) judgeDecided(a *v1.Answer, now state) string {
	switch {
	case len(a.Shown) == 0 || valueOf(a.Shown[0].Value) != h.decision.value:
		return "another value was decided"
	case a.Verdict == v1.VerdictSettled:
		return h.decision.ground(now)
	case a.Verdict != v1.VerdictChallenged:
		return "the question was decided"
	case h.decision.undisturbed(now):
		return "there is no ground for a challenge"
	}
	return ""
}

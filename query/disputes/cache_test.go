package disputes_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/files/cachefile"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const seedsOfSavedLists = 12

var everyPredicate = paging.Window{Limit: 100}

// cached is a fixture whose Tracker has a file.
type cached struct {
	*fixture
	path  string
	cache cachefile.Cache
	log   *strings.Builder
	// resolved counts by subject the questions that it has resolved, other than those with a single claim.
	resolved map[string]int
}

// newCached has a store with inline lists and a tree, whose clock begins at now.
func newCached(t *testing.T) *cached { return newCachedIn(t, "first") }

func newCachedIn(t *testing.T, clusterID string) *cached {
	store := indextest.NewStory(t).Log
	store.Clock = now
	batch, err := store.DB.NewBatch()
	if err == nil {
		err = errors.Join(batch.SetClusterID(clusterID), batch.Commit(), batch.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	return openCached(querytest.Fixture{TB: t, Store: store, Options: query.Options{At: now}}.Restarted(), filepath.Join(t.TempDir(), "disputes"), "1")
}

func openCached(f *querytest.Fixture, path, version string) *cached {
	c := &cached{fixture: tracking(f), path: path, log: new(strings.Builder), resolved: map[string]int{}}
	c.cache = c.tracker.UseCache(path, version)
	f.Engine.UseLogger(slog.New(slog.NewTextHandler(c.log, nil)))
	f.Wrap = func(view query.View) query.View { return outlinedView{view, c.resolved} }
	return c
}

// reopened is what a new process makes of the store and of the file as it was last saved.
func (c *cached) reopened() *cached {
	f := c.Restarted()
	f.Engine.Limits = c.Engine.Limits
	return openCached(f, c.path, "1")
}

func (c *cached) catchUp() {
	c.Helper()
	for c.advance() {
	}
}

func (c *cached) save() {
	c.Helper()
	if err := c.cache.Save(c.Context()); err != nil {
		c.Fatal(err)
	}
}

func (f *fixture) erase(request erasure.Request) {
	f.Helper()
	historytest.Of(f).Erase(request.Claims, request.Subjects, request.Prefixes)
}

// listing is all that the list and the ledger decide, apart from the order of the disputes.
func (f *fixture) listing() string {
	f.Helper()
	var out strings.Builder
	add := func(name string, req disputes.ConflictsRequest) {
		req.Limit = 100
		var listed []string
		for _, q := range querytest.Run(f.Fixture, f.tracker.Conflicts, req).Questions {
			listed = append(listed, q.Subject+"/"+q.Predicate)
		}
		slices.Sort(listed)
		fmt.Fprintln(&out, name, listed)
	}
	add("all", disputes.ConflictsRequest{})
	add("open", disputes.ConflictsRequest{OmitSettled: true})
	add("tied", disputes.ConflictsRequest{Verdicts: []string{v1.VerdictTied}})
	add("by source", disputes.ConflictsRequest{Filter: assertion.Filter{Source: new(assertion.Hash(blake3.Sum256([]byte("two"))))}})
	for _, row := range f.table(table.TableRequest{Verdicts: []string{v1.VerdictSingleSource}}).Rows {
		fmt.Fprintln(&out, "single", row.Subject)
	}
	counts := querytest.Run(f.Fixture, f.tracker.Verdicts, disputes.VerdictsRequest{Window: everyPredicate})
	fmt.Fprintln(&out, counts.Entities, querytest.AsJSON(counts.Predicates))
	return out.String()
}

func (c *cached) checkAgainstNew(when string) {
	c.Helper()
	if got, want := c.listing(), c.restarted().listing(); got != want {
		c.Fatalf("%s, the list has\n%s\nbut one that is built anew has\n%s", when, got, want)
	}
	if strings.Contains(c.log.String(), "built again") {
		c.Fatalf("%s, the list has started again: %s", when, c.log)
	}
}

// randomStep works on the list, saves it or replaces it by one from the file, or does none of that.
func (c *cached) randomStep(random *rand.Rand) *cached {
	for range random.IntN(3) * random.IntN(6) {
		c.advance()
	}
	if random.IntN(3) == 0 {
		c.save()
	}
	if random.IntN(5) == 0 {
		return c.reopened()
	}
	return c
}

func TestAListThatIsSavedAndReopenedEqualsANewOne(t *testing.T) {
	profile := kindtest.Editions()
	profile.Weights = map[string]int{"edition": 15, "erasure": 14, "erasure of a name": 14, "slice": 15}
	kindtest.EachSeed(t, seedsOfSavedLists, func(t *testing.T, seed uint64) {
		c, random := newCached(t), rand.New(rand.NewPCG(seed, 6))
		if seed%2 == 1 {
			c.LowerLimits(1 + int(seed%5))
		}

		h := historytest.New(c.Restarted(), seed, profile)
		for step := range 60 {
			h.Step()
			c.Options.At = c.Store.Clock
			c = c.randomStep(random)
			if random.IntN(6) == 0 || step == 59 {
				c.checkAgainstNew(fmt.Sprint("after step ", step))
			}
		}
	})
}

func TestASavedListFollowsEveryKind(t *testing.T) {
	for seed := range uint64(2) {
		c, random := newCached(t), rand.New(rand.NewPCG(seed, 7))
		c.Store.Clock, c.Options.At = kindtest.Start, kindtest.Start+1000*kindtest.Tick
		for _, e := range kindtest.Shuffled(seed) {
			c.put(e.Entry)
			c.Store.Clock += kindtest.Tick
			c = c.randomStep(random).reopened()
			c.checkAgainstNew("after " + e.Name)
		}
	}
}

func TestAListIsSavedWhileAPublicationIsUnderWay(t *testing.T) {
	for seed := range uint64(4) {
		c, random := newCached(t), rand.New(rand.NewPCG(seed, 8))
		var added []*assertion.Assertion
		for i := range 12 {
			c.Write(querytest.Rent(fmt.Sprint("flat ", i), 700, "advert", now))
			added = append(added, querytest.Rent(fmt.Sprint("flat ", i+3), float64(700+i%2), "two", now))
		}
		id := assertion.Hash{1}
		c.put(indextest.Staged(id, indextest.Edition(id, added[0].SourceHash, now, added, nil)...)...)
		c.put(indextest.Publishing(id))
		for left := (cluster.Work{Jobs: 1}); left.Jobs > 0; {
			c.checkAgainstNew(fmt.Sprint("with seed ", seed))
			c.save()
			var err error
			if left, err = c.Store.Slice(10 + random.IntN(30)); err != nil {
				t.Fatal(err)
			}
			c = c.reopened().randomStep(random)
		}
		c.checkAgainstNew(fmt.Sprint("at the end with seed ", seed))
	}
}

// writeFlats writes two claims on the rent of each flat, which disagree for every other one.
func (f *fixture) writeFlats(prefix string, count int) {
	var entries []assertion.Entry
	for i := range count {
		flat := fmt.Sprintf("%s %03d", prefix, i)
		entries = append(entries, querytest.Rent(flat, 700, prefix+" one", now), querytest.Rent(flat, float64(700+i%2*i), prefix+" two", now))
	}
	f.Write(entries...)
}

// recordsView counts the records that are read by their positions.
type recordsView struct {
	query.View
	read *int
}

func (v recordsView) EntryAt(p assertion.Position) (assertion.Entry, error) {
	*v.read++
	return v.View.EntryAt(p)
}

func TestARestartNamesDisputesWithoutReadingTheirClaims(t *testing.T) {
	c := newCached(t)
	c.writeFlats("flat", 100)
	c.Write(&assertion.Alias{Name: "old loft", Canonical: "flat 002"}, querytest.Rent("old loft", 900, "three", now),
		&assertion.Alias{Name: "old mill", Canonical: "flat 004"}, querytest.Rent("old mill", 900, "three", now))
	want := c.disputes(disputes.ConflictsRequest{Limit: 100})
	c.save()
	for _, step := range []int{1, 7, 1000} {
		again, read := c.reopened(), 0
		again.Engine.Limits.Claims = step
		again.Wrap = func(view query.View) query.View { return recordsView{view, &read} }
		if got := again.disputes(disputes.ConflictsRequest{Limit: 100}); !slices.Equal(got, want) {
			t.Errorf("in steps of %d, the disputes are %q, want %q", step, got, want)
		}
		// One is where the sweep ended, and two disputes arise only through aliases.
		if read != 3 {
			t.Errorf("in steps of %d, a restart reads %d records for %d disputes, want 3", step, read, len(want))
		}
	}
}

func TestARestartAndAnErasureResolveOnlyAFewQuestions(t *testing.T) {
	c := newCached(t)
	city := func(flat, name, source string) *assertion.Assertion {
		return querytest.Offer(flat, "city", assertion.Text(name), source, "")
	}
	c.Write(&assertion.Alias{Name: "old loft", Canonical: "flat 001"}, &assertion.Alias{Name: "team/x", Canonical: "flat 005"},
		&assertion.Alias{Name: "team/Lyons", Canonical: "Lyon"}, city("flat 007", "team/Lyons", "one"), city("flat 007", "Lyon", "two"),
		city("flat 009", "Paris", "one"), city("flat 009", "Lyon", "two"))
	c.writeFlats("flat", 100)
	order := c.disputes(disputes.ConflictsRequest{ByDissent: true})
	c.save()
	if got := c.reopened().disputes(disputes.ConflictsRequest{ByDissent: true}); !slices.Equal(got, order) {
		t.Errorf("after a restart, the order is %q, want %q", got, order)
	}
	for _, step := range []struct {
		name     string
		change   func()
		restarts bool
		want     []string
	}{
		{"a restart", func() {}, true, nil},
		{"a write that the file lacks", func() { c.Write(querytest.Rent("flat 002", 900, "three", now)) }, true, []string{"flat 002"}},
		{"the first alias after a restart", func() { c.Write(&assertion.Alias{Name: "Rom", Canonical: "Rome"}) }, true, []string{"flat 007", "flat 009"}}, // which have texts
		{"the erasure of a claim", func() {
			c.erase(erasure.Request{Claims: []assertion.Hash{querytest.Rent("flat 003", 700, "flat one", now).ContentHash()}})
		}, false, nil}, // a single claim is left
		{"the erasure of one of three claims", func() {
			c.erase(erasure.Request{Claims: []assertion.Hash{querytest.Rent("flat 002", 700, "flat one", now).ContentHash()}})
		}, false, []string{"flat 002"}},
		{"the erasure of an entity", func() { c.erase(erasure.Request{Subjects: []string{"old loft"}}) }, false, []string{"flat 001"}},
		{"an erasure that the file lacks", func() { c.erase(erasure.Request{Subjects: []string{"flat 011"}}) }, true, nil},
		{"the erasure of aliases alone", func() { c.erase(erasure.Request{Prefixes: []string{"team/"}}) }, true, []string{"flat 005", "flat 007", "flat 009"}},
	} {
		c.save()
		step.change()
		if step.restarts {
			c = c.reopened()
		}
		clear(c.resolved)
		c.catchUp()
		if got := slices.Sorted(maps.Keys(c.resolved)); !slices.Equal(got, step.want) {
			t.Errorf("%s resolves %q, want %q", step.name, got, step.want)
		}
		c.checkAgainstNew("after " + step.name)
	}
}

func TestAnEntryThatBearsOnManyClaimsResolvesNoOthers(t *testing.T) {
	for steps := range 12 {
		c := newCached(t)
		c.writeFlats("flat", 12)
		c.writeFlats("house", 3)
		c.listing()
		c.LowerLimits(3)
		c.Write(&assertion.SourceStatus{Source: querytest.Rent("flat", 1, "flat two", now).SourceHash, Retracted: true, Reason: "a test"})
		clear(c.resolved)
		for range 2 * steps {
			c.advance()
		}
		if steps%2 == 1 {
			c.save()
			c = c.reopened()
		}
		c.catchUp()
		if c.resolved["house 001"] > 0 {
			t.Errorf("with a pause after %d steps, it resolves %v", 2*steps, c.resolved)
		}
		c.checkAgainstNew(fmt.Sprintf("with a pause after %d steps", 2*steps))
	}
}

func TestErasuresAreReadOneAtATime(t *testing.T) {
	for steps := range 6 {
		c := newCached(t)
		c.writeFlats("flat", 8)
		c.listing()
		c.save()
		for _, flat := range []string{"flat 001", "flat 003", "flat 004"} {
			c.erase(erasure.Request{Subjects: []string{flat}})
		}
		for range steps {
			c.advance()
		}
		c.save()
		c.reopened().checkAgainstNew(fmt.Sprintf("with a restart after %d steps", steps))
		c.erase(erasure.Request{Subjects: []string{"flat 005"}})
		c.checkAgainstNew(fmt.Sprintf("with another erasure after %d steps", steps))
	}
}

func TestDisputesKeepTheirSourcesWhenTheFirstWithTheSameOnesIsErased(t *testing.T) {
	c := newCached(t)
	c.writeFlats("flat", 6)
	c.listing()
	c.save()
	c.erase(erasure.Request{Subjects: []string{"flat 001"}})
	c = c.reopened()
	for source, want := range map[string]int{"flat two": 2, "elsewhere": 0} {
		filter := assertion.Filter{Source: &querytest.Rent("flat", 1, source, now).SourceHash}
		if got := c.disputes(disputes.ConflictsRequest{Filter: filter}); len(got) != want {
			t.Errorf("%q has the disputes %q, want %d", source, got, want)
		}
	}
}

func TestTheLogSaysWhyAListStartsAgain(t *testing.T) {
	for reason, change := range map[string]func(*cached){
		"the first alias":        func(c *cached) { c.Write(&assertion.Alias{Name: "loft", Canonical: "flat 001"}) },
		"the clock was set back": func(c *cached) { c.Options.At -= 1000 },
	} {
		c := newCached(t)
		c.writeFlats("flat", 2)
		c.listing()
		change(c)
		c.listing()
		if !strings.Contains(c.log.String(), reason) {
			t.Errorf("the log has %q, want %q", c.log, reason)
		}
	}
}

func TestAFirstBuildContinuesWhereItWasSaved(t *testing.T) {
	c := newCached(t)
	c.writeFlats("flat", 100)
	c.LowerLimits(10)
	for c.resolved["flat 064"] == 0 {
		c.advance()
	}
	c.save()
	c = c.reopened()
	c.catchUp()
	if c.resolved["flat 059"] > 0 || c.resolved["flat 060"] == 0 || len(c.resolved) != 40 {
		t.Errorf("it has resolved %q, want those from the unfinished step on", slices.Sorted(maps.Keys(c.resolved)))
	}
	c.checkAgainstNew("afterwards")
}

func TestADecisionDependsOnMoreThanVisibleClaims(t *testing.T) {
	decision := func(evidence ...assertion.Hash) *assertion.Settlement {
		return &assertion.Settlement{Subject: "loft", Predicate: "rent", Value: new(assertion.Number(700)), Reason: assertion.ErasedText, Evidence: evidence}
	}
	agreeing, cited := querytest.Offer("loft", "rent", assertion.Number(700), "one", ""), querytest.Rent("lease", 1, "one", now)
	later := querytest.Offer("loft", "rent", assertion.Number(800), "one", `{"valid_from":"`+time.Unix(int64(now)+1000, 0).UTC().Format(time.RFC3339)+`"}`)
	erasing := func(a *assertion.Assertion) func(*cached) {
		return func(c *cached) { c.erase(erasure.Request{Claims: []assertion.Hash{a.ContentHash()}}) }
	}
	for name, c := range map[string]struct {
		entries []assertion.Entry
		change  func(*cached)
	}{
		"a retracted claim is erased":              {[]assertion.Entry{agreeing, decision(), querytest.Supersede(agreeing, assertion.Retracts, now)}, erasing(agreeing)},
		"a cited claim on another question is too": {[]assertion.Entry{cited, decision(cited.ContentHash())}, erasing(cited)},
		"the period of an announced rival begins":  {[]assertion.Entry{later, decision()}, func(c *cached) { c.Options.At += 2000 }},
	} {
		f := newCached(t)
		f.Write(querytest.Rent("loft", 900, "two", now))
		for _, e := range c.entries {
			f.Write(e)
		}
		f.Options.At = f.Store.Clock
		before := f.listing()
		f.save()
		c.change(f)
		f.reopened().checkAgainstNew("after a restart, when " + name)
		f.checkAgainstNew("when " + name)
		if f.listing() == before {
			t.Errorf("nothing changes when %s:\n%s", name, before)
		}
	}
}

// The walk over a crowded question does not reach a claim that is new but has an old timestamp.
func TestErasuresOnACrowdedQuestion(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		for _, erasesCrowd := range []bool{false, true} {
			c := newCached(t)
			var crowd []assertion.Hash
			for i := range 80 {
				claim := querytest.Rent("loft", 700, fmt.Sprint("site ", i), now)
				c.put(claim)
				crowd = append(crowd, claim.ContentHash())
			}
			c.checkAgainstNew("at first")
			backdated := querytest.Rent("loft", 900, "two", now-100)
			c.Write(backdated)
			c.checkAgainstNew("with the backdated claim")
			c.save()
			if erasesCrowd {
				c.erase(erasure.Request{Claims: crowd})
			} else {
				c.erase(erasure.Request{Claims: []assertion.Hash{backdated.ContentHash()}})
			}
			if restarts {
				c = c.reopened()
			}
			c.checkAgainstNew(fmt.Sprintf("with a restart (%v) and the crowd erased (%v)", restarts, erasesCrowd))
		}
	}
}

// The claims that are left are not linked, so only the question's name leads to them.
func TestAListIsSavedAtEveryStepOfTheErasureOfACrowd(t *testing.T) {
	for steps, more := 0, true; more; steps++ {
		c := newCached(t)
		var crowd []assertion.Hash
		for i := range 80 {
			claim := querytest.Rent("loft", 700, fmt.Sprint("site ", i), now)
			c.put(claim)
			crowd = append(crowd, claim.ContentHash())
		}
		c.checkAgainstNew("at first")
		c.Write(querytest.Rent("loft", 900, "two", now-100), querytest.Rent("loft", 1200, "three", now-100))
		c.checkAgainstNew("with the backdated claims")
		c.erase(erasure.Request{Claims: crowd})
		for range steps {
			more = c.advance()
		}
		c.save()
		c = c.reopened()
		c.catchUp()
		c.checkAgainstNew(fmt.Sprintf("with a restart after %d steps", steps))
	}
}

func TestTheFileDoesNotDependOnNamesOrValues(t *testing.T) {
	state := regexp.MustCompile(`\{"Cluster".*"LastLeaf":"[0-9a-f]+"\}`)
	content := func(word string, number float64) []byte {
		c := newCached(t)
		says := func(subject, value, source string) *assertion.Assertion {
			return querytest.Offer(word+subject, word+" city", assertion.Text(word+value), word+source, "")
		}
		c.Write(&assertion.Alias{Name: word + " b", Canonical: word + " a"}, &assertion.Schema{Name: word + " town", Aliases: []string{word + " city"}},
			says(" a", " x", " one"), says(" b", " y", " two"), says(" c", " x", " one"),
			querytest.Rent(word+" d", 52_000, word+" one", now), querytest.Rent(word+" d", number, word+" two", now))
		if len(c.disputes(disputes.ConflictsRequest{})) != 2 {
			t.Fatal("a dispute is missing")
		}
		c.save()
		raw, err := os.ReadFile(c.path)
		if err != nil || !state.Match(raw) {
			t.Fatalf("the file is %q: %v", raw, err)
		}
		const checksum = 8
		return state.ReplaceAll(raw[:len(raw)-checksum], nil)
	}
	if one, other := content("Meier", 61_350), content("Nakamura", 68_000); !bytes.Equal(one, other) {
		t.Errorf("apart from the mark of the state, the files are\n%x and\n%x", one, other)
	}
}

func TestAFileThatDoesNotFitIsDiscarded(t *testing.T) {
	elsewhere := func(change func(*cached)) func(*cached) *cached {
		return func(c *cached) *cached {
			other := newCached(t)
			change(other)
			return openCached(other.Restarted(), c.path, "1")
		}
	}
	for name, c := range map[string]struct {
		reopen func(*cached) *cached
		reason string
	}{
		"another version": {func(c *cached) *cached { return openCached(c.Restarted(), c.path, "2") }, "another version"},
		"another setting": {func(c *cached) *cached {
			f := c.Restarted()
			f.Engine.AgeByClass = true
			return openCached(f, c.path, "1")
		}, "other settings"},
		"damage": {func(c *cached) *cached {
			os.Truncate(c.path, 100)
			return c.reopened()
		}, "damaged"},
		"another history of the same length": {elsewhere(func(c *cached) { c.writeFlats("house", 6) }), "other data"},
		"a longer history": {elsewhere(func(c *cached) {
			c.writeFlats("house", 6)
			c.Write(querytest.Rent("loft", 1, "one", now))
		}), "other data"},
		"a recovered cluster": {func(c *cached) *cached {
			recovered := newCachedIn(t, "recovered")
			recovered.writeFlats("flat", 4)
			return openCached(recovered.Restarted(), c.path, "1")
		}, "other data"},
	} {
		saved := newCached(t)
		saved.writeFlats("flat", 4)
		saved.listing()
		saved.save()
		again := c.reopen(saved)
		if got, want := again.listing(), again.restarted().listing(); got != want || !strings.Contains(again.log.String(), c.reason) {
			t.Errorf("%s: the list has\n%s\nwant\n%s\nand the log has %q, want %q", name, got, want, again.log, c.reason)
		}
	}
}

func TestAFileThatIsAheadWaitsForTheIndex(t *testing.T) {
	before, crashed := newCached(t), newCached(t)
	before.writeFlats("flat", 50)
	before.writeFlats("house", 2)
	before.listing()
	before.save()

	crashed.writeFlats("flat", 50)
	c := openCached(crashed.Restarted(), before.path, "1")
	for range 5 {
		c.advance()
	}
	c.save() // which must not replace the file by the little that has been built
	c = c.reopened()
	c.checkAgainstNew("while the index is behind")
	c = c.reopened()
	c.advance()
	c.writeFlats("house", 2)
	clear(c.resolved)
	c.catchUp()
	if len(c.resolved) > 0 {
		t.Errorf("once the index has caught up, it resolves %v", c.resolved)
	}
	c.checkAgainstNew("afterwards")
}

func TestASaveCountsWhatItHasSaved(t *testing.T) {
	c := newCached(t)
	c.writeFlats("flat", 5)
	c.allVerdicts()
	unsaved := func(when string, want uint64) {
		t.Helper()
		if changed, total := c.cache.Unsaved(); changed != want || total != 5 {
			t.Errorf("%s, %d of %d questions are unsaved, want %d of 5", when, changed, total, want)
		}
	}
	os.Mkdir(c.path, 0o700)
	if err := c.cache.Save(t.Context()); err == nil {
		t.Error("a folder was replaced")
	}
	unsaved("after a failure", 5)
	os.Remove(c.path)
	c.save()
	unsaved("after a save", 0)
	c = c.reopened()
	c.allVerdicts()
	unsaved("after a restart", 0)
}

func TestAListIsSavedBesideReads(t *testing.T) {
	c := newCached(t)
	saves := make(chan error)
	for round := range 5 {
		c.writeFlats(fmt.Sprint("street ", round), 10)
		go func() { saves <- c.cache.Save(t.Context()) }()
		c.allVerdicts()
		if err := <-saves; err != nil {
			t.Fatal(err)
		}
		c.reopened().checkAgainstNew(fmt.Sprint("in round ", round))
	}
}

package index

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// remembered is everything that answers rest on, as text.
func remembered(t *rapid.T, v *View) string {
	var out []string
	say := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	it := v.Scan(assertion.Filter{Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true})
	for it.Next() {
		c := it.Claim()
		say("claim %s %s %t %t %s %v", c.Hash, c.Stage, c.Superseded, c.SourceRetracted, c.Review, c.Findings)
		for i, s := range c.Signatures {
			say("  signed by %s at %d", s.AgentID, c.SignatureCommits[i].Index)
		}
		votes, err := v.Votes(c.Hash, math.MaxUint64)
		must(err)
		for _, vote := range votes {
			say("  %s votes %g", vote.Entry.AgentID, vote.Entry.Weight)
		}
		again, err := v.Get(c.Hash)
		must(err)
		if again.Stage != c.Stage || len(again.Signatures) != len(c.Signatures) {
			t.Fatalf("Get and Scan differ on %s", c.Hash)
		}
	}
	must(it.Close())
	for _, name := range []string{"s", "sa", "t"} {
		names, _, err := v.Aliases(name)
		must(err)
		slices.Sort(names)
		say("%s is %s", name, strings.Join(names, " "))
	}
	epochs, err := v.SupersededEpochs(math.MaxUint64)
	must(err)
	for _, old := range slices.SortedFunc(mapKeys(epochs), compareHashes) {
		say("epoch %s by %s", old, epochs[old])
	}
	subjects, _, err := v.Subjects("", "", 100)
	must(err)
	say("subjects %s", strings.Join(subjects, " "))
	return strings.Join(out, "\n")
}

func mapKeys(m map[assertion.Hash]assertion.Hash) func(func(assertion.Hash) bool) {
	return func(yield func(assertion.Hash) bool) {
		for k := range m {
			if !yield(k) {
				return
			}
		}
	}
}

func compareHashes(a, b assertion.Hash) int { return cmp.Compare(a.String(), b.String()) }

// What was known at a time is the same however much is known later: claims,
// signers, stages, supersessions, retractions, votes, epochs and aliases. And at
// every moment the aggregates, from which retracted sources are taken out while
// they are read, equal the plain scan.
func TestThePastNeverChanges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		x, past := newReplica(t, newestFormat), map[uint64]string{}
		x.around = func(o *operation, apply func() cluster.Outcome) {
			apply()
			viewing(t, x.db, func(v *View) {
				past[o.c.At] = remembered(t, v) // the last entry of a second counts
				checkTallies(t, v)
			})
		}
		x.history(forSums(keepingThePast())).Steps(1 + x.random(25))

		for at, want := range past {
			viewing(t, x.db, func(v *View) {
				v.KnownAt(at)
				if got := remembered(t, v); got != want {
					t.Errorf("as known at %d:\n%s\nit was\n%s", at, got, want)
				}
			})
		}
	})
}

// viewing closes the view in any case: the index, when it is closed, waits for
// it.
func viewing(t *rapid.T, db *DB, look func(*View)) {
	v, err := db.View()
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := v.Close(); err != nil {
			t.Error(err)
		}
	}()
	look(v)
}

// put applies a log entry of its own that holds e.
func put(t rapid.TB, db *DB, e assertion.Entry, c assertion.Commit, admission assertion.Admission) cluster.Outcome {
	batch, err := db.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	defer batch.Close()
	outcome := applyOne(t, batch, operation{e: e, c: c, ad: admission})
	if err := batch.Commit(); err != nil {
		t.Fatal(err)
	}
	return outcome
}

// checkTallies holds the aggregates of every question to the plain scan, and
// the marks to the questions that have several values.
func checkTallies(t *rapid.T, v *View) {
	marked := map[string]bool{}
	err := v.db.walkGroups(v.snapshot, supportKey(supportSeveral), 0, func(k, _ []byte) (bool, error) {
		marked[string(k[len(markKey(0, nil)):])] = true
		return false, nil
	})
	if several, err2 := v.HasSeveralValues(); err != nil || err2 != nil || several != (len(marked) > 0 || v.recounting()) {
		t.Fatalf("several values: %t, with the marks %v: %v, %v", several, marked, err, err2)
	}
	for _, subject := range []string{"s", "sa", "t"} {
		for _, predicate := range []string{"p", "q"} {
			for _, at := range []uint64{testNow - 1000, testNow + 2, testNow + 5*365*86400} {
				it := v.Scan(assertion.Filter{Subject: subject, Predicate: predicate, Retracted: true})
				var claims []*assertion.Claim
				special := v.recounting()
				for it.Next() {
					c := it.Claim()
					special = special || needsScan(c, at) || len(c.DerivedFrom) > 0
					if !c.Qualified() && !c.SourceRetracted {
						claims = append(claims, byFirstKeys(c))
					}
				}
				if err := it.Close(); err != nil {
					t.Fatal(err)
				}
				got, ok, err := v.Support(subject, predicate, at, assertion.Counting{})
				if err != nil || !ok && !special {
					t.Fatalf("%s %s: no sums, %v", subject, predicate, err)
				}
				if !ok {
					continue
				}
				want := assertion.Count(subject, predicate, claims, max(at, v.Applied().CommittedAt), assertion.Counting{})
				if diff := tallyDiff(got, want); diff != "" {
					t.Fatalf("%s %s at %d: %s", subject, predicate, at, diff)
				}
				if len(got.Values) > 1 && !marked[string(question(subject, predicate))] {
					t.Fatalf("%s %s has %d values and no mark", subject, predicate, len(got.Values))
				}
			}
		}
	}
}

// The feed has every claim, signature and entry once, in the order of the log,
// whatever the size of its pages, and claims as they first were.
func TestTheFeedIsTheLog(t *testing.T) {
	profile := keepingThePast().Excluding("the feed hides it, at least at its own place in the log", "quarantine", "review", "publication", "bookkeeping")
	rapid.Check(t, func(t *rapid.T) {
		x := newReplica(t, newestFormat)
		x.history(profile).Steps(1 + x.random(20))

		var want, got []string
		for i, o := range x.log {
			if x.outcomes[i] == cluster.Cosigned {
				want = append(want, fmt.Sprint(o.c.Index, assertion.KindCosignature))
			} else if o.e != nil && x.outcomes[i].Stored() { // a transition even if it is quarantined
				want = append(want, fmt.Sprint(o.c.Index, kindtest.Example{Entry: o.e, Kind: o.e.Kind()}.Record()))
			}
		}

		page := 1 + x.random(5)
		viewing(t, x.db, func(v *View) {
			for after, more := (assertion.Position{}), true; more; {
				events, _, err := v.Feed(after, page)
				x.must(err)
				for _, e := range events {
					if e.Claim != nil && e.Claim.Stage != e.Claim.Lifecycle {
						t.Errorf("a claim of the feed has the later stage %s", e.Claim.Stage)
					}
					if e.Commit.Position.Compare(after) <= 0 {
						t.Fatalf("the event at %v comes after %v", e.Commit.Position, after)
					}
					if e.Commit.Offset == 0 { // the others belong to the same entry
						got = append(got, fmt.Sprint(e.Commit.Index, e.Kind))
					}
					after = e.Commit.Position
				}
				more = len(events) > 0
			}
		})
		if !slices.Equal(got, want) {
			t.Fatalf("feed %q, log %q", got, want)
		}
	})
}

// An entry has signers from the moment at which it is stored.
func TestSignersOfWhatIsStored(t *testing.T) {
	profile := fewQuestions().Excluding("its records are stored by later slices", "publication")
	rapid.Check(t, func(t *rapid.T) {
		x := newReplica(t, newestFormat)
		x.around = func(o *operation, apply func() cluster.Outcome) {
			if len(assertion.Signers(o.e)) == 0 {
				apply()
				return
			}

			before, err := x.db.Signers(o.e)
			x.must(err)
			outcome := apply()
			after, err := x.db.Signers(o.e)
			x.must(err)

			for _, agent := range assertion.Signers(o.e) {
				known := outcome == cluster.Exists || outcome == cluster.Held
				stored := known || outcome.Stored()
				if slices.Contains(after, agent) != stored || known && !slices.Contains(before, agent) || outcome == cluster.Created && len(before) > 0 {
					t.Fatalf("%s is %s: signed by %v before, by %v after", o.e.Kind(), outcome, before, after)
				}
			}
		}
		x.history(profile).Steps(1 + x.random(20))
	})
}

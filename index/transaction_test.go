package index_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const conditionTime = 1_700_000_000

// conditionLog is a log in which "owner" writes the holder of a phone for one source.
type conditionLog struct {
	*indextest.Log
	t      *testing.T
	serial uint64
}

func newConditionLog(t *testing.T) *conditionLog {
	return &conditionLog{Log: indextest.New(t, conditionTime), t: t}
}

func (l *conditionLog) says(signer string, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	l.serial++
	a := &assertion.Assertion{Subject: "phone", Predicate: "holder", Object: assertion.Number(float64(l.serial)), Confidence: 1,
		SourceClass: assertion.Expert, SourceHash: assertion.Hash{1}, Timestamp: conditionTime - 100_000 + l.serial}
	for _, edit := range edits {
		edit(a)
	}
	a.Sign(claimtest.Key(signer), a.Timestamp)
	return a
}

func namedAs(subject, predicate string) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.Subject, a.Predicate = subject, predicate }
}

func onOtherSource(a *assertion.Assertion) { a.SourceHash = assertion.Hash{2} }

func (l *conditionLog) supersedes(signer string, kind assertion.SupersessionType, a *assertion.Assertion) assertion.Entry {
	l.serial++
	s := &assertion.Supersession{Superseded: a.ContentHash(), Type: kind, Timestamp: conditionTime + l.serial}
	s.Sign(claimtest.Key(signer))
	return s
}

func cosignedBy(signer string, a *assertion.Assertion) *assertion.Assertion {
	again := *a
	again.Signatures = nil
	again.Sign(claimtest.Key(signer), a.Timestamp)
	return &again
}

func handsOver(from, to string) assertion.Entry {
	s := &assertion.Succession{Timestamp: conditionTime}
	s.Sign(claimtest.Key(from), claimtest.Key(to))
	return s
}

func voidsAfter(signer string, index uint64) assertion.Entry {
	return asAdmin(&assertion.Revocation{AgentID: claimtest.Agent(signer), Timestamp: conditionTime, After: &assertion.LogPoint{Index: index, Offset: 1000}})
}

func asAdmin(e assertion.Entry) assertion.Entry {
	return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: "admin"}}
}

func heldBack(a *assertion.Assertion) assertion.Entry {
	return &assertion.Admitted{Entry: a, Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "spam"}}}}
}

func transactionOf(checked uint64, claims ...*assertion.Assertion) *assertion.Transaction {
	return &assertion.Transaction{Claims: claims, Admissions: make([]assertion.Admission, len(claims)), Checked: checked}
}

// last writes entries, of which all but the last must be stored, and returns the outcome of that.
func (l *conditionLog) last(entries ...assertion.Entry) cluster.Outcome {
	l.t.Helper()
	result, err := l.Write(l.t.Context(), cluster.Caller{}, entries...)
	if err != nil {
		l.t.Fatal(err)
	}
	for i, r := range result.Results[:len(entries)-1] {
		if !r.Outcome.Stored() {
			l.t.Fatalf("entry %d: %s", i, r.Outcome)
		}
	}
	return result.Results[len(entries)-1].Outcome
}

func (l *conditionLog) store(entries ...assertion.Entry) {
	l.t.Helper()
	l.last(append(entries, new(assertion.Clock))...)
}

func (l *conditionLog) changed(since uint64, scope string, claims ...*assertion.Assertion) []assertion.Question {
	l.t.Helper()
	v, err := l.DB.View()
	if err != nil {
		l.t.Fatal(err)
	}
	defer v.Close()
	changed, _, err := v.ChangedSince(claims, since, scope)
	if err != nil {
		l.t.Fatal(err)
	}
	return changed
}

type entries = []assertion.Entry

// conditionCase returns what is stored before the condition's index, and what after it. own is stored first of all.
type conditionCase func(l *conditionLog, own *assertion.Assertion) (before, after entries)

func changingCases() map[string]conditionCase {
	alias := &assertion.Alias{Name: "mobile", Canonical: "phone"}
	described := &assertion.Schema{Name: "holder", Aliases: []string{"keeper"}}
	return map[string]conditionCase{
		"a claim": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) { return nil, entries{l.says("owner")} },
		"a claim with an old date": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return nil, entries{l.says("owner", func(a *assertion.Assertion) { a.Timestamp = 1 })}
		},
		"a claim under other names": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return entries{alias, described}, entries{l.says("owner", namedAs("mobile", "keeper"))}
		},
		"a claim of the predecessor": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return entries{handsOver("old", "owner")}, entries{l.says("old")}
		},
		"a co-signature": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			other := l.says("other")
			return entries{other}, entries{cosignedBy("owner", other)}
		},
		"a retraction": func(l *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return nil, entries{l.supersedes("owner", assertion.Retracts, own)}
		},
		"a retraction by an administrator, under an alias": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			aliased := l.says("owner", namedAs("mobile", "holder"))
			return entries{alias, aliased}, entries{asAdmin(l.supersedes("other", assertion.Retracts, aliased))}
		},
		"a restoration": func(l *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return entries{l.supersedes("owner", assertion.Retracts, own)}, entries{l.supersedes("owner", assertion.Restores, own)}
		},
		"a retraction that is undone": func(l *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return nil, entries{l.supersedes("owner", assertion.Retracts, own), l.supersedes("owner", assertion.Restores, own)}
		},
		"a transition by an administrator": func(l *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return nil, entries{asAdmin(l.says("other", func(a *assertion.Assertion) {
				a.Object, a.ParentHash, a.Lifecycle = own.Object, new(own.ContentHash()), assertion.Rejected
			}))}
		},
		"an approval": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			held := l.says("owner")
			return entries{heldBack(held)}, entries{&assertion.QuarantineReview{Claim: held.ContentHash(), Approved: true}}
		},
		"a co-signature that ends a quarantine": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			held := l.says("owner")
			return entries{heldBack(held)}, entries{cosignedBy("other", held)}
		},
		"an edition that withdraws it": func(_ *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return nil, indextest.Edition(assertion.Hash{7}, own.SourceHash, conditionTime, nil, []*assertion.Assertion{own})
		},
		"a retracted source": func(_ *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return nil, entries{&assertion.SourceStatus{Source: own.SourceHash, Retracted: true, Reason: "r"}}
		},
		"an alias that brings a claim": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return entries{l.says("owner", namedAs("mobile", "holder"))}, entries{alias}
		},
		"a removed alias that takes one": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return entries{alias, l.says("owner", namedAs("mobile", "holder"))}, entries{&assertion.Alias{Name: "mobile", Canonical: "phone", Removed: true}}
		},
		"a description that takes one": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return entries{described, l.says("owner", namedAs("phone", "keeper"))}, entries{&assertion.Schema{Name: "holder"}}
		},
		"a succession that joins two speakers": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return entries{l.says("old")}, entries{handsOver("old", "owner")}
		},
		"a revocation that voids a claim of the predecessor": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			l.store(asAdmin(&assertion.Succession{AgentID: claimtest.Agent("old"), Successor: claimtest.Agent("owner")}))
			return entries{l.says("old")}, entries{voidsAfter("old", l.Entries)}
		},
		"a revocation that voids a retraction": func(l *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return entries{asAdmin(l.supersedes("other", assertion.Retracts, own))}, entries{voidsAfter("other", 0)}
		},
	}
}

// unrelatedCases must not even make applying ask for another check, or a busy neighbour could hold a write up for ever.
func unrelatedCases() map[string]conditionCase {
	return map[string]conditionCase{
		"nothing":        func(*conditionLog, *assertion.Assertion) (_, _ entries) { return nil, nil },
		"another signer": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) { return nil, entries{l.says("other")} },
		"another source": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return nil, entries{l.says("owner", onOtherSource)}
		},
		"other questions": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return nil, entries{l.says("owner", namedAs("phone", "colour")), l.says("owner", namedAs("phones", "holder"))}
		},
		"a retraction of another signer's claim": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			other := l.says("other")
			return entries{other}, entries{l.supersedes("other", assertion.Retracts, other)}
		},
		"a decision": func(*conditionLog, *assertion.Assertion) (_, _ entries) {
			return nil, entries{&assertion.Settlement{Subject: "phone", Predicate: "holder", Value: new(assertion.Number(0)), Reason: "r"}}
		},
	}
}

// harmlessCases change nothing either, but only the history can tell.
func harmlessCases() map[string]conditionCase {
	return map[string]conditionCase{
		"a co-signature of another signer": func(_ *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return nil, entries{cosignedBy("other", own)}
		},
		"an alias with claims of others": func(l *conditionLog, _ *assertion.Assertion) (_, _ entries) {
			return entries{l.says("other", namedAs("mobile", "holder"))}, entries{&assertion.Alias{Name: "mobile", Canonical: "phone"}}
		},
		"a rotation": func(*conditionLog, *assertion.Assertion) (_, _ entries) {
			return nil, entries{handsOver("owner", "heir")}
		},
		"a revocation of another signer, after an earlier retraction": func(l *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return entries{l.says("other"), l.supersedes("owner", assertion.Retracts, own)}, entries{voidsAfter("other", 0)}
		},
		"an edition that withdraws another question": func(l *conditionLog, own *assertion.Assertion) (_, _ entries) {
			colour := l.says("owner", namedAs("phone", "colour"))
			return entries{colour}, indextest.Edition(assertion.Hash{7}, own.SourceHash, conditionTime, nil, []*assertion.Assertion{colour})
		},
		"an erasure, which is reported by itself": func(_ *conditionLog, own *assertion.Assertion) (_, _ entries) {
			return nil, entries{&assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{own.ContentHash()}}}
		},
		"an earlier erasure": func(*conditionLog, *assertion.Assertion) (_, _ entries) {
			return entries{&assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{{9}}}}, entries{&assertion.Schema{Name: "colour"}}
		},
	}
}

// Each case runs on a question with and without sums, and with its records in the batch of the transaction or before it.
func TestWhatChangesAQuestionForATransaction(t *testing.T) {
	for _, group := range []struct {
		cases   map[string]conditionCase
		changed bool
		applied cluster.Outcome
	}{{changingCases(), true, cluster.Outdated}, {unrelatedCases(), false, cluster.Created}, {harmlessCases(), false, cluster.Outdated}} {
		for name, arrange := range group.cases {
			for _, earlier := range []int{0, 40} {
				t.Run(fmt.Sprint(name, " after ", earlier), func(t *testing.T) {
					prepare := func() (l *conditionLog, since uint64, after entries) {
						l = newConditionLog(t)
						var history entries
						for range earlier {
							history = append(history, l.says("owner"))
						}
						own := l.says("owner")
						l.store(append(history, own)...)

						before, after := arrange(l, own)
						l.store(before...)
						return l, l.Entries, after
					}

					l, since, after := prepare()
					if got := l.last(append(after, transactionOf(since, l.says("owner")))...); got != group.applied {
						t.Errorf("in the same batch: %s, want %s", got, group.applied)
					}

					l, since, after = prepare()
					l.store(after...)
					next := l.says("owner")
					if got := l.changed(since, "", next); len(got) > 0 != group.changed {
						t.Errorf("changed: %v", got)
					}
					if got := l.changed(l.Entries, "", next); len(got) > 0 {
						t.Errorf("changed since the newest index: %v", got)
					}
					if got := l.last(transactionOf(since, next)); got != group.applied {
						t.Errorf("in a later batch: %s, want %s", got, group.applied)
					}
				})
			}
		}
	}
}

func TestASuccessorTakesOverUnderTheSameCondition(t *testing.T) {
	l := newConditionLog(t)
	l.store(l.says("owner"))
	since := l.Entries
	l.store(handsOver("owner", "heir"))
	if got := l.changed(since, "", l.says("heir")); got != nil {
		t.Errorf("changed: %v", got)
	}
}

func TestAConditionFollowsOnlyTheAliasesOfItsScope(t *testing.T) {
	l := newConditionLog(t)
	l.store(&assertion.Alias{Name: "mobile", Canonical: "phone"})
	since := l.Entries
	l.store(l.says("owner", namedAs("mobile", "holder")))

	scoped := transactionOf(since, l.says("owner"))
	scoped.Scope = "ph"
	if got := l.changed(since, scoped.Scope, scoped.Claims...); got != nil || l.last(scoped) != cluster.Created {
		t.Errorf("a claim outside the scope has stopped the write, or changed %v", got)
	}
}

// A reader does not see a publication before it has ended, although the index of its answer is behind some of the records.
func TestAPublicationChangesAQuestionWhenItEnds(t *testing.T) {
	for _, withdraws := range []bool{false, true} {
		l := newConditionLog(t)
		own := l.says("owner")
		l.store(own)

		var added, gone []*assertion.Assertion
		if withdraws {
			gone = append(gone, own)
		} else {
			added = append(added, l.says("owner"))
		}
		for i := range 20 {
			added = append(added, l.says("owner", namedAs(fmt.Sprint("tablet", i), "holder")))
		}
		stage := assertion.Hash{7}
		l.store(append(indextest.Staged(stage, indextest.Edition(stage, own.SourceHash, conditionTime, added, gone)...), indextest.Publishing(stage))...)

		var during []uint64
		for work := (cluster.Work{Jobs: 1}); work.Jobs > 0; {
			v, err := l.DB.View()
			if err != nil {
				t.Fatal(err)
			}
			if v.PublishedThrough() < l.Entries {
				during = append(during, l.Entries)
			}
			v.Close()

			if work, err = l.Slice(5); err != nil {
				t.Fatal(err)
			}
		}

		if len(during) < 3 {
			t.Fatalf("the publication was under way only at %v", during)
		}
		for _, since := range during {
			if l.changed(since, "", l.says("owner")) == nil {
				t.Errorf("withdraws %t: unchanged since %d", withdraws, since)
			}
		}
		if got := l.changed(l.Entries, "", l.says("owner")); got != nil {
			t.Errorf("withdraws %t: changed after the end", withdraws)
		}
	}
}

func TestApplyingLooksAtABoundedNumberOfRecords(t *testing.T) {
	const limit = 20_000
	l := newConditionLog(t)
	l.store(l.says("owner"))
	since := l.Entries

	var others entries
	for i := range limit {
		others = append(others, &assertion.NodeKey{NodeID: fmt.Sprint(i)})
	}
	l.store(others...)
	if got := l.last(transactionOf(since, l.says("owner", namedAs("tablet", "holder")))); got != cluster.Created {
		t.Errorf("at the limit: %s", got)
	}

	next := l.says("owner")
	if got := l.last(transactionOf(since, next)); got != cluster.Outdated {
		t.Errorf("beyond the limit: %s", got)
	}
	if got := l.changed(since, "", next); got != nil {
		t.Errorf("changed: %v", got)
	}
}

func TestATransactionIsStoredAsAWholeOrNotAtAll(t *testing.T) {
	stale := &assertion.Work{Timestamp: 1}
	for want, spoil := range map[cluster.Outcome]func(*conditionLog, *assertion.Transaction){
		cluster.Created: func(*conditionLog, *assertion.Transaction) {},
		cluster.Exists: func(l *conditionLog, tx *assertion.Transaction) {
			l.store(tx.Claims[0], tx.Claims[1], l.says("owner"))
		},
		cluster.Outdated: func(l *conditionLog, tx *assertion.Transaction) {
			l.store(tx.Claims[1])
			tx.Checked = l.Entries
		},
		cluster.Erased: func(l *conditionLog, tx *assertion.Transaction) {
			l.store(&assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{tx.Claims[1].ContentHash()}})
		},
		cluster.Revoked:   func(l *conditionLog, _ *assertion.Transaction) { l.store(voidsAfter("other", 0)) },
		cluster.WorkStale: func(_ *conditionLog, tx *assertion.Transaction) { tx.Admissions[1].Work = stale },
	} {
		l := newConditionLog(t)
		tx := transactionOf(0, l.says("owner"), l.says("other", namedAs("tablet", "holder")))
		spoil(l, tx)

		count := func() uint64 {
			b, err := l.DB.NewBatch()
			if err != nil {
				t.Fatal(err)
			}
			defer b.Close()
			return b.Count()
		}
		wantCount := count()
		if want == cluster.Created {
			wantCount += 2
		}
		if got := l.last(tx); got != want || count() != wantCount {
			t.Errorf("got %s and %d claims, want %s and %d", got, count(), want, wantCount)
		}
	}
}

// For any history and any index in it, exactly those questions have changed on which a later record is about a claim
// of the signer's line for the source.
func TestChangedSinceNamesExactlyTheChangedQuestions(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		l := newConditionLog(t)
		l.store(&assertion.Alias{Name: "mobile", Canonical: "phone"}, handsOver("old", "owner"))
		first := l.Entries

		var claims []*assertion.Assertion
		lastChange := map[string]uint64{}
		for range rapid.IntRange(1, 30).Draw(rt, "records") {
			subject := rapid.SampledFrom([]string{"phone", "mobile", "tablet"}).Draw(rt, "subject")
			claim := l.says(rapid.SampledFrom([]string{"owner", "old", "other"}).Draw(rt, "signer"), namedAs(subject, "holder"), func(a *assertion.Assertion) {
				a.SourceHash[0] = rapid.ByteRange(1, 2).Draw(rt, "source")
				a.Timestamp = rapid.Uint64Range(1, 5).Draw(rt, "date")
			})
			switch kind := rapid.IntRange(0, 4).Draw(rt, "kind"); {
			case kind == 0: // sends the check to the history
				l.store(&assertion.Schema{Name: fmt.Sprint("p", l.serial)})
				continue
			case kind < 3 && len(claims) > 0:
				claim = rapid.SampledFrom(claims).Draw(rt, "target")
				l.store(asAdmin(l.supersedes("admin", [...]assertion.SupersessionType{assertion.Retracts, assertion.Restores}[kind-1], claim)))
				if kind == 2 { // so that it is a change even if the claim was never withdrawn
					l.store(asAdmin(l.supersedes("admin", assertion.Retracts, claim)), asAdmin(l.supersedes("admin", assertion.Restores, claim)))
				}
			default:
				claims = append(claims, claim)
				l.store(claim)
			}
			if claim.SourceHash[0] == 1 && claim.Signatures[0].AgentID != claimtest.Agent("other") {
				lastChange[map[string]string{"phone": "phone", "mobile": "phone", "tablet": "tablet"}[claim.Subject]] = l.Entries
			}
		}

		since := rapid.Uint64Range(first, l.Entries).Draw(rt, "since")
		var want []assertion.Question
		var next []*assertion.Assertion
		for _, subject := range []string{"tablet", "phone"} {
			next = append(next, l.says("owner", namedAs(subject, "holder")))
			if lastChange[subject] > since {
				want = append(want, assertion.Question{Subject: subject, Predicate: "holder"})
			}
		}
		if got := l.changed(since, "", next...); !slices.Equal(got, want) {
			rt.Fatalf("changed %v, want %v", got, want)
		}
		if got := l.last(transactionOf(since, next...)); want != nil && got != cluster.Outdated {
			rt.Fatalf("applying gives %s, although %v have changed", got, want)
		}
	})
}

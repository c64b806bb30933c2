package history_test

import (
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/history"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestSince(t *testing.T) {
	since := func(at uint64) v1.Held { return v1.Held{Since: at} }
	for name, story := range map[string]func(f fixture) v1.Held{
		"a rescan does not move it": func(f fixture) v1.Held {
			first := f.set(scan, "open")
			f.set(scan, "open")
			return since(first)
		},
		"a value that has come back": func(f fixture) v1.Held {
			f.set(scan, "open")
			f.set(scan, "fixed")
			back := f.set(scan, "open")
			f.set(scan, "open")
			return since(back)
		},
		"it goes by the commit and not by the date": func(f fixture) v1.Held {
			return since(f.write(scan.claims("a", f.Store.Clock-day, "open")[0]))
		},
		"a new verdict or spelling does not move it": func(f fixture) v1.Held {
			first := f.set(scan, "open")
			f.set(audit, "Open")
			f.set(scan, "OPEN")
			f.settle("a", "open")
			return since(first)
		},
		"a number within the tolerance is another value": func(f fixture) v1.Held {
			f.write(&assertion.Schema{Name: "state", Values: assertion.ValuesOne, Type: assertion.TypeNumber, Tolerance: "5"})
			f.set(scan, "100")
			return since(f.set(scan, "101"))
		},
		"a decision": func(f fixture) v1.Held {
			f.set(scan, "open")
			decided := f.settle("a", "accepted")
			f.set(scan, "open")
			f.set(scan, "fixed")
			return since(decided)
		},
		"the end of a decision": func(f fixture) v1.Held {
			f.set(scan, "open")
			end := f.Store.Clock + 15
			f.write(&assertion.Settlement{Subject: "a", Predicate: "state", Value: new(assertion.Text("accepted")), ValidUntil: end, Reason: "a test"})
			f.set(scan, "open")
			f.set(scan, "open")
			return since(end)
		},
		"a retraction": func(f fixture) v1.Held {
			f.set(scan, "open")
			mistake := scan.claims("a", f.Store.Clock, "fixed")[0]
			f.write(mistake)
			return since(f.write(querytest.Supersede(mistake, assertion.Retracts, f.Store.Clock)))
		},
		"an alias that was removed": func(f fixture) v1.Held {
			f.set(scan, "open")
			f.write(scan.claims("b", f.Store.Clock, "fixed")[0])
			f.write(&assertion.Alias{Name: "b", Canonical: "a"})
			return since(f.write(&assertion.Alias{Name: "b", Canonical: "a", Removed: true}))
		},
		"a name that the predicate no longer has": func(f fixture) v1.Held {
			f.set(scan, "open")
			f.write(&assertion.Schema{Name: "state", Values: assertion.ValuesOne, Aliases: []string{"status"}})
			f.write(querytest.Rent("a", 0, "scan", f.Store.Clock, func(a *assertion.Assertion) { a.Predicate = "status" }))
			return since(f.write(&assertion.Schema{Name: "state", Values: assertion.ValuesOne}))
		},
		"the end of a period": func(f fixture) v1.Held {
			f.set(scan, "open")
			muted := scan
			muted.lease = 5
			return since(f.set(muted, "muted") + 5)
		},
		"a lease that has lapsed once": func(f fixture) v1.Held {
			leased := scan
			leased.lease = 25
			f.set(leased, "up")
			f.Store.Clock += hour
			back := f.set(leased, "up")
			for range 4 {
				f.set(leased, "up")
			}
			return since(back)
		},
		"the rescan that overtakes another source": func(f fixture) v1.Held {
			f.write(&assertion.Schema{Name: "state", Values: assertion.ValuesOne, Changes: true, RivalsWithin: "1m"})
			other := audit
			other.name = "review"
			last := f.write(audit.claims("a", f.Store.Clock, "fixed")[0], other.claims("a", f.Store.Clock, "fixed")[0])
			for range 20 {
				f.set(scan, "open")
			}
			return since(last + 60)
		},
		"an edition that withdraws the other value": func(f fixture) v1.Held {
			old, source := scan.claims("a", f.Store.Clock, "fixed"), scan.claims("a", 0, "")[0].SourceHash
			f.write(audit.claims("a", f.Store.Clock-day, "open")[0])
			f.write(indextest.Edition(assertion.Hash{1}, source, f.Store.Clock, old, nil)...)
			f.write(querytest.Edition("scan", f.Store.Clock))
			gone := f.write(indextest.Edition(assertion.Hash{2}, source, f.Store.Clock, nil, old)...)
			f.write(querytest.Edition("scan", f.Store.Clock))
			return since(gone)
		},
		"ageing": func(f fixture) v1.Held {
			f.set(audit, "open")
			for _, forum := range []string{"a", "b", "c", "d", "e"} {
				f.set(scanner{name: forum, signer: "owner", class: assertion.Community}, "fixed")
			}
			f.Store.Clock += 3 * 365 * day
			return v1.Held{SinceUnknown: v1.CauseAge}
		},
		"before the horizon": func(f fixture) v1.Held {
			for range 10 {
				f.set(scan, "open")
			}
			expirytest.Set(f, f.Store, 30)
			expirytest.Sweep(f, f.Store)
			f.Store.Clock += 10
			return v1.Held{SinceUnknown: v1.CauseHorizon}
		},
		"many rescans before and after a change": func(f fixture) v1.Held {
			f.rescan(scan, "open")
			fixed := f.rescan(scan, "fixed")
			return since(fixed)
		},
		"many rescans that covered a retraction": func(f fixture) v1.Held {
			claim := scan.claims("a", f.Store.Clock, "open")[0]
			first := f.write(claim)
			f.set(scan, "open")
			f.write(querytest.Supersede(claim, assertion.Retracts, f.Store.Clock))
			f.write(querytest.Supersede(claim, assertion.Restores, f.Store.Clock))
			f.rescan(scan, "open")
			return since(first)
		},
		"many rescans, of which one overtook a claim under another name": func(f fixture) v1.Held {
			f.write(&assertion.Alias{Name: "b", Canonical: "a"})
			f.set(scan, "open")
			f.write(scan.claims("b", f.Store.Clock, "fixed")[0])
			return since(f.rescan(scan, "open"))
		},
		"many rescans after a late report": func(f fixture) v1.Held {
			f.set(scan, "open")
			f.write(scan.claims("a", f.Store.Clock+5, "fixed")[0])
			f.write(scan.claims("a", f.Store.Clock-day, "open")[0])
			return since(f.rescan(scan, "open"))
		},
		"known_at": func(f fixture) v1.Held {
			first := f.set(scan, "open")
			f.Options.Consistency.KnownAt = new(f.set(scan, "open"))
			f.set(scan, "fixed")
			return since(first)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			want := story(f)
			if got := f.sinceOf(stateOf("a"))[0]; got != want {
				t.Errorf("got %+v, want %+v", got, want)
			}
		})
	}
}

func TestAValueOfSeveralQuestionsHasTheirLatestTime(t *testing.T) {
	f := newFixture(t)
	f.set(scan, "open")
	later := f.write(scan.claims("b", f.Store.Clock, "high")[0])
	f.set(scan, "open")

	got := querytest.Run(f.Fixture, func(r query.Reader, a query.Ask) (*[2]v1.Held, error) {
		var since history.Since
		held := new([2]v1.Held)
		since.WantHop(&held[0], stateOf("a"), []assertion.Question{stateOf("b"), stateOf("c")})
		since.WantHop(&held[1], stateOf("b"), []assertion.Question{stateOf("a")})
		return held, since.Fill(r, a, query.ParsedDefaultLens)
	}, query.Ask{Aliases: true})
	if got[0].Since != later || got[1].Since != later {
		t.Errorf("got %+v, want %d for both", got, later)
	}
}

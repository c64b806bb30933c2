package index_test

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// shopLog is an index that can be opened again.
type shopLog struct {
	indextest.Log
	fs vfs.FS
}

// shops writes a random history of nightly editions, and of all else that hides and shows claims, to some indexes.
type shops struct {
	*testing.T
	random *rand.Rand
	logs   []*shopLog
	claims []*assertion.Assertion
	// editions has the records of each, the last of which is the edition itself.
	editions [][]assertion.Entry
	// skipped has the views and lists in which a scan has read fewer claims than there are.
	skipped map[string]bool
}

// newShops returns two indexes at the last format without marks on withdrawn claims.
func newShops(t *testing.T, seed uint64) *shops {
	s := &shops{T: t, random: rand.New(rand.NewPCG(seed, 1)), skipped: map[string]bool{}}
	for range 2 {
		l := &shopLog{Log: indextest.Log{Clock: 1_800_000_000}, fs: vfs.NewMem()}
		s.open(l)
		t.Cleanup(func() { s.must(l.DB.Close()) })
		l.RaiseFormat(t, 9)
		expirytest.Set(t, &l.Log, 3600)
		s.logs = append(s.logs, l)
	}
	return s
}

func (s *shops) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *shops) open(l *shopLog) {
	var err error
	l.DB, err = index.Open("index", index.Options{FS: l.fs, MemTableBytes: 1 << 20, Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
}

func (s *shops) view(l *shopLog) *index.View {
	v, err := l.View()
	s.must(err)
	return v
}

func (s *shops) now() uint64            { return s.logs[0].Clock }
func (s *shops) oneIn(n int) bool       { return s.random.IntN(n) == 0 }
func (s *shops) subject() string        { return oneOf(s, "shop/a", "shop/b", "stall") }
func (s *shops) predicate() string      { return oneOf(s, "price", "price", "level") }
func (s *shops) source() assertion.Hash { return assertion.Hash{oneOf[byte](s, 1, 1, 2)} }

func oneOf[T any](s *shops, from ...T) T { return from[s.random.IntN(len(from))] }

// write makes one log entry, which must have the same outcomes everywhere.
func (s *shops) write(records ...assertion.Entry) {
	var first []cluster.Result
	for i, l := range s.logs {
		l.Clock += 600
		written, err := l.Write(s.Context(), cluster.Caller{}, records...)
		s.must(err)
		if i == 0 {
			first = written.Results
		}
		if fmt.Sprint(written.Results) != fmt.Sprint(first) {
			s.Fatalf("outcomes %v, want %v", written.Results, first)
		}
	}
}

// slice does some of the background work, and reports whether any is left.
func (s *shops) slice(steps int) (left bool) {
	for _, l := range s.logs {
		l.Clock++
		work, err := l.Slice(steps)
		s.must(err)
		left = work.Jobs > 0
	}
	return left
}

func (s *shops) claim(signer, subject, predicate string, source assertion.Hash) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: predicate, Object: assertion.Number(float64(s.random.IntN(4))), Confidence: 0.9,
		SourceClass: assertion.Observational, SourceHash: source, Timestamp: s.now() - oneOf[uint64](s, 0, 0, 0, 0, 1, 9000)}
	switch s.random.IntN(40) {
	case 0, 1:
		a.SourceMetadata = []byte(`{"valid_from":"1990"}`)
	case 2:
		if len(s.claims) > 0 {
			original := oneOf(s, s.claims...)
			a.Subject, a.Predicate, a.Object = original.Subject, original.Predicate, original.Object
			a.DerivedFrom = []assertion.Hash{original.ContentHash()}
		}
	}
	a.Signatures = []assertion.Signature{{AgentID: claimtest.Agent(signer), Version: 2}} // the index verifies none
	s.claims = append(s.claims, a)
	return a
}

// nextEdition changes most cells of a source, and withdraws most of what it has said.
func (s *shops) nextEdition() (id assertion.Hash, records []assertion.Entry) {
	id, source := assertion.Hash{byte(len(s.editions) + 1)}, s.source()
	v := s.view(s.logs[0])
	stored, _, _, err := v.Claims(assertion.Filter{Source: &source, Agent: new(claimtest.Agent("owner")), Retracted: true}, 1000, 0)
	s.must(errors.Join(err, v.Close()))

	var added, gone []*assertion.Assertion
	for _, c := range stored {
		if c.Owner(claimtest.Agent("owner")) && !s.oneIn(6) {
			gone = append(gone, &c.Assertion)
		}
	}
	for range 1 + s.random.IntN(8) {
		added = append(added, s.claim("owner", s.subject(), s.predicate(), source))
	}

	records = indextest.Edition(id, source, s.now(), added, gone)
	s.editions = append(s.editions, records)
	return id, records
}

func (s *shops) finishWork() {
	for s.slice(index.SliceSteps) {
	}
}

// restore writes records that may bring claims back, but not during a publication. The two indexes would then differ,
// because below format 10 a slice must withdraw such a claim again, as version 0.8 does (stage_overtaken_test.go).
func (s *shops) restore(records ...assertion.Entry) {
	s.finishWork()
	s.write(records...)
}

func (s *shops) publishEdition() {
	s.finishWork()
	id, records := s.nextEdition()
	s.write(indextest.Staged(id, records...)...)
	s.write(indextest.Publishing(id))
	s.slice(oneOf(s, 40, 100, 200, index.SliceSteps, index.SliceSteps))
}

// changeClaim hides, shows or co-signs an earlier claim.
func (s *shops) changeClaim(a *assertion.Assertion) {
	hash := a.ContentHash()
	switch s.random.IntN(7) {
	case 0, 1:
		e := &assertion.Supersession{Superseded: hash, Type: oneOf(s, assertion.Retracts, assertion.Restores), Reason: "r", Timestamp: s.now()}
		e.Sign(claimtest.Key(oneOf(s, "owner", "other")))
		if e.Type == assertion.Restores {
			s.restore(asAdmin(e))
		} else {
			s.write(asAdmin(e))
		}
	case 2:
		cosigned := *a
		cosigned.Signatures = []assertion.Signature{{AgentID: claimtest.Agent("other"), Version: 2}}
		s.write(&cosigned)
	case 3:
		transition := *a
		transition.ParentHash, transition.Lifecycle, transition.Timestamp = &hash, oneOf(s, assertion.Lifecycles()...), s.now()
		s.write(&transition)
	case 4:
		again := &assertion.ImportStep{Import: hash, Source: a.SourceHash, Action: assertion.ImportRestored, Hashes: []assertion.Hash{hash}, Timestamp: s.now()}
		again.Sign(claimtest.Key("owner"))
		s.restore(again)
	case 5:
		held := s.claim("other", a.Subject, a.Predicate, a.SourceHash)
		s.write(heldBack(held))
		s.write(asAdmin(&assertion.QuarantineReview{Claim: held.ContentHash(), Approved: s.oneIn(2), Reason: "r"}))
	default:
		s.erase(hash)
	}
}

// erase erases a claim together with its transitions, as a plan does.
func (s *shops) erase(claim assertion.Hash) {
	v := s.view(s.logs[0])
	transitions, err := v.Transitions(claim)
	s.must(errors.Join(err, v.Close()))

	e := &assertion.Erasure{ID: fmt.Sprint(s.now()), Reason: "r"}
	for _, c := range transitions {
		e.Claims = append(e.Claims, c.Hash)
	}
	e.Claims = append(e.Claims, claim)
	s.write(asAdmin(e))
}

func (s *shops) expire() {
	subject := s.subject()
	for i := range uint64(40) {
		s.write(expirytest.Update(subject, float64(i), s.now()))
	}
	s.finishWork()
	for _, l := range s.logs {
		expirytest.Sweep(s, &l.Log)
	}
}

// step adds one event to the history. The owner's key is revoked only near the end, since that ends its editions.
func (s *shops) step(nearEnd bool) {
	switch kind := s.random.IntN(40); {
	case kind < 18 || len(s.editions) == 0:
		s.publishEdition()
	case kind < 20:
		_, records := s.nextEdition()
		s.write(records...)
	case kind < 22:
		s.restore(indextest.Undos(s.editions[len(s.editions)-1], s.now())...)
	case kind < 31:
		s.changeClaim(oneOf(s, s.claims[max(len(s.claims)-20, 0):]...))
	case kind < 33:
		s.write(s.claim("other", s.subject(), s.predicate(), oneOf(s, s.source(), assertion.Hash{3})))
	case kind == 33:
		s.write(asAdmin(&assertion.SourceStatus{Source: s.source(), Retracted: s.oneIn(2), Reason: "r"}))
	case kind == 34 && !nearEnd:
		s.write(oneOf(s, handsOver("other", "heir"), voidsAfter("other", s.logs[0].Entries/2)))
	case kind < 38 && nearEnd:
		s.write(voidsAfter("owner", s.logs[0].Entries-s.random.Uint64N(10)))
	case kind == 38 && s.oneIn(3):
		s.expire()
	case kind == 39:
		for _, l := range s.logs {
			s.must(errors.Join(l.DB.Flush(), l.DB.Close()))
			s.open(l)
		}
	default:
		s.slice(60)
	}
}

func (s *shops) filter() assertion.Filter {
	source, agent := s.source(), claimtest.Agent(oneOf(s, "owner", "owner", "other"))
	f := oneOf(s,
		assertion.Filter{Subject: s.subject(), Predicate: s.predicate()},
		assertion.Filter{Subject: s.subject(), Predicate: s.predicate()},
		assertion.Filter{Subject: s.subject(), Predicate: s.predicate(), Source: &source},
		assertion.Filter{Subject: s.subject()},
		assertion.Filter{Subject: "s", SubjectPrefix: true, Predicate: s.predicate()},
		assertion.Filter{Subject: "shop/", SubjectPrefix: true, Source: &source, Agent: &agent},
		assertion.Filter{Source: &source},
		assertion.Filter{Predicate: s.predicate()},
		assertion.Filter{Source: &source, Agent: &agent},
	)
	f.Retracted = s.oneIn(2)

	switch s.random.IntN(16) {
	case 0:
		f.AsOf, f.Current = new(s.now()-s.random.Uint64N(9000)), true
	case 1:
		f.AsOf = new(s.now() - s.random.Uint64N(9000))
	case 2:
		f.Superseded = true
	case 3:
		f.Lifecycles = []assertion.Lifecycle{oneOf(s, assertion.Lifecycles()...)}
	case 4:
		f.Quarantined, f.Transitions, f.Void = s.oneIn(2), s.oneIn(2), s.oneIn(2)
	}
	return f
}

var viewNames = []string{"the present", "known_at", "a pass", "before an edition", "after an edition"}

// views returns those of viewNames. The first must be closed last.
func (s *shops) views(l *shopLog, edition assertion.Hash, knownAt uint64) []*index.View {
	present, past := s.view(l), s.view(l)
	past.KnownAt(knownAt)
	ahead := present.Fork().(*index.View)
	s.must(ahead.ReadAhead([]assertion.Question{{Subject: "shop/a"}, {Subject: "shop/b", Predicate: "price"}, {Subject: "stall"}}))

	views := []*index.View{present, past, ahead}
	span, err := present.SpanOf(edition)
	s.must(err)
	if span != nil {
		views = append(views, span.Before.(*index.View), span.After.(*index.View))
	}
	return views
}

// compare checks some scans of the last index against a scan of the first that selects claims in any state, and so skips none.
func (s *shops) compare() {
	edition := assertion.Hash{byte(len(s.editions) - oneOf(s, 0, 0, 0, 1, 2))}
	knownAt := s.now() - s.random.Uint64N(3000)
	plain, skipping := s.views(s.logs[0], edition, knownAt), s.views(s.logs[len(s.logs)-1], edition, knownAt)
	defer func() {
		for _, v := range slices.Backward(slices.Concat(plain, skipping)) {
			s.must(v.Close())
		}
	}()

	for i, v := range skipping {
		for range 3 {
			s.compareScan(viewNames[i], v, plain[i], s.filter())
		}
	}

	if skipping[0].Digest() != plain[0].Digest() || skipping[0].Work() != plain[0].Work() {
		s.Fatal("the marks have changed the digest, or the progress of a job")
	}
}

func (s *shops) compareScan(name string, v, plain *index.View, f assertion.Filter) {
	anyState := f
	anyState.Lifecycles, anyState.Superseded, anyState.Quarantined, anyState.Transitions, anyState.Void = assertion.Lifecycles(), true, true, true, true
	want, all, _, err := plain.Claims(anyState, 10_000, 0)
	s.must(err)
	want = slices.DeleteFunc(want, func(c *assertion.Claim) bool { return !f.Match(c) })

	got, read, _, err := v.Claims(f, 10_000, 0)
	s.must(err)
	if read < all {
		s.skipped[name] = true
	}
	if read < all && f.Subject == "" {
		s.skipped["a list by time"] = true
	}

	var paged []*assertion.Claim
	limit := 1 + s.random.IntN(4+len(want)/4)
	for cursor, more := "", true; more; more = cursor != "" {
		var page []*assertion.Claim
		page, cursor, err = oneOf(s, v, v, plain).Page(f, cursor, limit)
		s.must(err)
		paged = append(paged, page...)
	}

	for _, found := range [][]*assertion.Claim{got, paged} {
		if describeClaims(found) != describeClaims(want) {
			s.Fatalf("%s, %+v:\n%swant\n%s", name, f, describeClaims(found), describeClaims(want))
		}
	}
}

func describeClaims(claims []*assertion.Claim) (text string) {
	for _, c := range claims {
		text += fmt.Sprintln(c.Subject, c.Predicate, c.Commit.Position, c.Stage, c.Superseded, c.SourceRetracted, len(c.Signatures))
	}
	return text
}

func TestSkippingHiddenClaimsChangesNoScan(t *testing.T) {
	const steps = 60
	skipped := map[string]bool{}
	for seed := range uint64(8) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := newShops(t, seed)
			for i := range steps {
				if i == int(seed) { // also in the middle of a publication
					s.logs[1].RaiseFormat(t, 10)
				}
				s.step(i > steps-10)
				s.compare()
			}
			maps.Copy(skipped, s.skipped)
		})
	}

	for _, name := range append(viewNames, "a list by time") {
		if want := name != "known_at"; skipped[name] != want {
			t.Errorf("%s: scans have skipped claims: %t, want %t", name, skipped[name], want)
		}
	}
}

package ingest_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

var (
	lookAlikes       = []string{label, label + ".", "fda label", "FD\u0410 label", "blog"}
	randomPredicates = []string{"dose", "dosage", "price"}
)

// randomWriter writes at random with one API key, whose limits change. Its signing keys also write without limits,
// so that they own claims which the API key may not store.
type randomWriter struct {
	*watched
	*rand.Rand
	key *assertion.APIKey
	// signers are two signing keys, each of which may get a successor.
	signers [2]string
	claims  []*assertion.Assertion
	steps   []*assertion.ImportStep
	stage   assertion.Hash
	// made counts what was drawn, and makes each thing a new one.
	made uint64
}

func pick[T any](r *randomWriter, from []T) T { return from[r.IntN(len(from))] }

func (r *randomWriter) signer() string { return r.signers[r.IntN(8)/7] }

func (r *randomWriter) timestamp() uint64 {
	r.made++
	return now - 10_000 + r.made
}

// source is on the key's list more often than by chance.
func (r *randomWriter) source() string {
	if r.key.Sources != nil && r.IntN(2) == 0 {
		return pick(r, *r.key.Sources)
	}
	return pick(r, lookAlikes)
}

func (r *randomWriter) newClaim() *assertion.Assertion {
	edits := []func(*assertion.Assertion){
		ofSource(r.source(), pick(r, assertion.SourceClasses())), about(pick(r, randomPredicates)),
		func(a *assertion.Assertion) { a.Timestamp = r.timestamp() },
	}
	switch r.IntN(6) {
	case 0: // a real text
		edits = append(edits, func(a *assertion.Assertion) { a.SourceHash = query.SourceHash(fmt.Sprint("text ", r.made)) }, inText(r.source()))
	case 1: // one source under the name of another
		edits = append(edits, inText(r.source()))
	}

	claim := says(r.signer(), pick(r, []string{"pill", "tablet"}), "red", edits...)
	r.claims = append(r.claims, claim)
	return claim
}

func (r *randomWriter) supersession(kind assertion.SupersessionType, by *assertion.Hash) *assertion.Supersession {
	s := &assertion.Supersession{Superseded: pick(r, r.claims).ContentHash(), By: by, Type: kind, Reason: "why not", Timestamp: r.timestamp()}
	s.Sign(claimtest.Key(r.signer()))
	return s
}

// record sends a step that lists the claims of a source, and an edition after a list of what is gone.
func (r *randomWriter) record(by ingest.Request, action assertion.ImportAction) error {
	id, source, signer := assertion.Hash{1, byte(r.timestamp()), byte(r.made >> 8)}, r.source(), r.signer()
	if by.Staged {
		id = r.stage
	}
	var listed []assertion.Hash
	for _, claim := range r.claims {
		if claim.SourceHash == query.SourceHash(source) && r.IntN(2) == 0 {
			listed = append(listed, claim.ContentHash())
		}
	}

	steps := []*assertion.ImportStep{importStep(signer, id, source, action, listed...)}
	if action == assertion.ImportGone {
		steps = append(steps, importStep(signer, id, source, assertion.ImportEdition, steps[0].Hash()))
	}
	r.steps = append(r.steps, steps[len(steps)-1])
	_, err := r.RecordSteps(r.t.Context(), by, steps, false)
	return err
}

// ways are the ways to write, by name.
func (r *randomWriter) ways() map[string]func(ingest.Request) error {
	ctx := r.t.Context()
	assert := func(by ingest.Request, body []byte) error {
		_, err := r.Assert(ctx, by, body)
		return err
	}
	put := func(by ingest.Request, e assertion.Entry) error {
		_, err := r.Put(ctx, by, e)
		return err
	}
	batch := func(by ingest.Request) error {
		_, err := r.AssertBatch(ctx, by, []ingest.Line{{Text: claimJSON(r.newClaim(), "")}, {Text: claimJSON(r.newClaim(), "")}})
		return err
	}
	staging := func(by ingest.Request) ingest.Request {
		by.Staged, by.Import = true, r.stage.String()
		return by
	}

	return map[string]func(ingest.Request) error{
		"claim": func(by ingest.Request) error { return assert(by, claimJSON(r.newClaim(), "")) },
		"batch": batch,
		"co-sign": func(by ingest.Request) error {
			claim := *pick(r, r.claims)
			claim.Signatures = nil
			claim.Sign(claimtest.Key(r.timestamp()), now)
			return assert(by, claimJSON(&claim, ""))
		},
		"correct": func(by ingest.Request) error {
			claim := r.newClaim()
			along, _ := json.Marshal([]any{r.supersession(assertion.Replaces, new(claim.ContentHash()))})
			return assert(by, fmt.Appendf(nil, `{"supersessions":%s,%s`, along, claimJSON(claim, "")[1:]))
		},
		"retract":        func(by ingest.Request) error { return put(by, r.supersession(assertion.Retracts, nil)) },
		"restore":        func(by ingest.Request) error { return put(by, r.supersession(assertion.Restores, nil)) },
		"edition":        func(by ingest.Request) error { return r.record(by, assertion.ImportGone) },
		"restoring step": func(by ingest.Request) error { return r.record(by, assertion.ImportRestored) },
		"undo": func(by ingest.Request) error {
			undone := pick(r, r.steps[max(len(r.steps)-3, 0):])
			undo := &assertion.ImportStep{Import: undone.Import, Source: undone.Source, Action: assertion.ImportUndo, Hashes: []assertion.Hash{undone.Hash()}, Timestamp: now}
			undo.Sign(claimtest.Key(r.signer()))
			_, err := r.RecordSteps(ctx, by, []*assertion.ImportStep{undo}, false)
			return err
		},
		"describe": func(by ingest.Request) error {
			return put(by, &assertion.Source{Hash: query.SourceHash(r.source()), Title: fmt.Sprint("title ", r.timestamp())})
		},
		"stage claims":  func(by ingest.Request) error { return batch(staging(by)) },
		"stage edition": func(by ingest.Request) error { return r.record(staging(by), assertion.ImportGone) },
		"publish": func(by ingest.Request) error {
			id := r.stage
			r.stage = assertion.Hash{2, byte(r.timestamp()), byte(r.made >> 8)}
			_, err := r.UpdateStage(ctx, by, id, v1.StageRequest{Action: v1.StagePublish})
			return err
		},
	}
}

// change lets an administrator change the key, a standing rule or an alias, or rotates a key.
func (r *randomWriter) change() {
	ctx := r.t.Context()
	switch r.IntN(6) {
	case 0, 1:
		update := v1.KeyUpdate{Sources: &[]string{}, MaxClass: new("")}
		kind := r.IntN(3)
		if kind != 0 {
			first := r.IntN(len(lookAlikes) - 1)
			update.Sources = new(lookAlikes[first : first+1+r.IntN(2)])
		}
		if kind != 1 {
			update.MaxClass = new(pick(r, assertion.SourceClasses()[1:]).String())
		}
		changed, err := r.UpdateAPIKey(ctx, ingest.Request{}, r.key.ID, update)
		r.must(err)
		r.key = changed.Key
	case 2:
		before := fmt.Sprint(r.key.ListedSources(), r.key.MaxClass)
		changed, err := r.RotateAPIKey(ctx, ingest.Request{}, r.key.ID, v1.KeyRotation{})
		r.must(err)
		r.key = changed.Key
		if after := fmt.Sprint(r.key.ListedSources(), r.key.MaxClass); after != before {
			r.t.Fatalf("a rotation has changed the limits %s to %s", before, after)
		}
	case 3:
		next := fmt.Sprint("signer ", r.timestamp())
		succession := &assertion.Succession{Timestamp: now}
		succession.Sign(claimtest.Key(r.signers[0]), claimtest.Key(next))
		_, err := r.Put(ctx, ingest.Request{Key: r.key}, succession)
		r.must(err)
		r.signers[0] = next
	default:
		rule := &assertion.Schema{Name: "dose", Values: assertion.ValuesOne, Prefer: []string{pick(r, lookAlikes)}}
		if r.IntN(2) == 0 {
			rule.Aliases = []string{"dosage"}
		}
		r.holds(rule, &assertion.Alias{Name: "tablet", Canonical: "pill", Removed: r.IntN(2) == 0})
	}
}

// storedState is what limits protect.
type storedState struct {
	claims map[assertion.Hash]*assertion.Claim
	// editions has the hashes of the editions in force, and titles the descriptions, by source.
	editions, titles map[assertion.Hash]string
	preferred        map[string][]assertion.Hash
}

func (r *randomWriter) state() storedState {
	view, err := r.Read(r.t.Context(), cluster.Consistency{})
	r.must(err)
	defer view.Close()

	s := storedState{map[assertion.Hash]*assertion.Claim{}, map[assertion.Hash]string{}, map[assertion.Hash]string{}, map[string][]assertion.Hash{}}
	_, err = view.Walk(assertion.Filter{Superseded: true, Quarantined: true}, math.MaxInt, func(c *assertion.Claim) bool {
		s.claims[c.Hash] = c
		return true
	})
	r.must(err)

	for _, name := range lookAlikes {
		source := query.SourceHash(name)
		editions, err := view.Editions(source, query.Forever)
		r.must(err)
		for _, edition := range editions {
			s.editions[source] += edition.Entry.Hash().String()
		}

		record, err := view.Source(source)
		r.must(err)
		if record.Source != nil {
			s.titles[source] = record.Source.Entry.Title
		}
	}

	for _, name := range randomPredicates {
		described, err := view.Predicate(name)
		r.must(err)
		if described != nil {
			s.preferred[name] = described.Entry.Preferred()
		}
	}
	return s
}

// breach says what a write has done outside the limits of the key, and whether it has changed anything within them.
func (r *randomWriter) breach(before, after storedState) (_ string, changed bool) {
	lists := func(source assertion.Hash) bool {
		return slices.ContainsFunc(r.key.ListedSources(), func(name string) bool { return query.SourceHash(name) == source })
	}

	for hash, c := range after.claims {
		old := before.claims[hash]
		if old != nil && len(old.Signatures) == len(c.Signatures) && (c.Superseded || !old.Superseded) {
			changed = changed || c.Superseded != old.Superseded
			continue
		}

		changed = true
		if r.key.MaxClass != nil && c.SourceClass < *r.key.MaxClass {
			return "a claim in the class " + c.SourceClass.String(), true
		}
		if r.key.Sources != nil && !lists(c.NamedSource()) {
			return "a claim of another source", true
		}
		if r.key.Sources != nil && !lists(c.SourceHash) && before.titles[c.SourceHash] != "" {
			return "a claim of another source, under a listed name", true
		}
		for _, source := range before.preferred[c.Predicate] {
			if c.RestsOn(source) && !lists(source) {
				return "a claim of a preferred source", true
			}
		}
	}

	for _, name := range lookAlikes {
		source := query.SourceHash(name)
		edited := before.editions[source] != after.editions[source]
		replaced := before.titles[source] != "" && before.titles[source] != after.titles[source]
		uncitable := before.titles[source] != after.titles[source] && r.key.Sources != nil
		if (edited || replaced || uncitable) && !lists(source) {
			return "an edition or a description of " + name, true
		}
		changed = changed || edited || replaced
	}
	return "", changed
}

func TestNothingOutsideTheLimitsOfAKeyIsStored(t *testing.T) {
	worked, refused := map[string]int{}, map[string]int{}
	var names []string
	for seed := range uint64(12) {
		r := &randomWriter{watched: newWatched(t), Rand: rand.New(rand.NewPCG(seed, 0)), signers: [2]string{"ann", "bob"}, stage: assertion.Hash{2}}
		r.key = &assertion.APIKey{ID: "k", Revision: 1, Role: assertion.RoleWrite, MaxClass: new(assertion.Expert)}
		r.holds(r.key, r.newClaim())
		r.must(r.record(ingest.Request{}, assertion.ImportGone))
		ways := r.ways()
		names = slices.Sorted(maps.Keys(ways))

		for i := range 250 {
			name := pick(r, names)
			switch r.IntN(10) {
			case 0:
				r.change()
				continue
			case 1, 2, 3: // the same key, as if it had no limits yet
				_ = ways[name](ingest.Request{Key: &assertion.APIKey{ID: r.key.ID, Role: r.key.Role}, NoHints: true}) // the log may refuse it
				continue
			}

			before := r.state()
			err := ways[name](ingest.Request{Key: r.key, NoHints: true})
			breach, changed := r.breach(before, r.state())
			if breach != "" {
				t.Fatalf("seed %d, write %d: %s with the limits %q %v has stored %s", seed, i, name, r.key.ListedSources(), r.key.MaxClass, breach)
			}
			if changed {
				worked[name]++
			}
			if err != nil && fault.Of(err).Code == v1.CodeOutOfScope {
				refused[name]++
			}
		}
	}

	t.Logf("worked: %v\nrefused: %v", worked, refused)
	for _, name := range names {
		if worked[name] == 0 && !strings.HasPrefix(name, "stage") {
			t.Errorf("%s has never changed anything", name)
		}
	}
	if refused["retract"] > 0 {
		t.Errorf("%d retractions were refused", refused["retract"])
	}
}

package kindtest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Random returns a number from 0 to n-1. A history is the plainer the smaller they are, so rapid can shrink it.
type Random func(n int) int

// Seeded returns the Random of a seed.
func Seeded(seed uint64) Random { return rand.New(rand.NewPCG(seed, 0)).IntN }

// Pick returns one of some things.
func Pick[T any](random Random, from ...T) T { return from[random(len(from))] }

// OneIn is true once in n times, and always if n is below 2.
func (random Random) OneIn(n int) bool { return n < 2 || random(n) == n-1 }

// Seeds returns the seeds 0 to count-1, or those that HISTORY_SEEDS=FIRST-LAST names.
func Seeds(t *testing.T, count uint64) (seeds []uint64) {
	t.Helper()
	first, last := uint64(0), count-1
	if named := os.Getenv("HISTORY_SEEDS"); named != "" {
		if _, err := fmt.Sscanf(named, "%d-%d", &first, &last); err != nil || first > last {
			t.Fatalf("HISTORY_SEEDS is %q, but must be a range such as 100-499", named)
		}
	}

	for seed := first; seed <= last; seed++ {
		seeds = append(seeds, seed)
	}
	return seeds
}

// EachSeed runs a subtest for each of the Seeds, and ends the test at the first that fails.
func EachSeed(t *testing.T, count uint64, test func(t *testing.T, seed uint64)) {
	t.Helper()
	for _, seed := range Seeds(t, count) {
		if !t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { test(t, seed) }) {
			t.FailNow()
		}
	}
}

// AllSteps asks Driver.Slice to do all the work that is left.
const AllSteps = 1 << 15

// Driver applies a history to a database. A refusal is part of a history, and any other error fails the test.
type Driver interface {
	// Now returns the time of the next write, and the log index of the last one.
	Now() (time, index uint64)
	// Write stores entries together and as they are, and reports whether the first one was stored.
	Write(entries ...assertion.Entry) bool
	// Decide is Write for a Settlement or Settlements, to which a node adds the basis, and for a
	// Schema, to which it adds the standing rules of a name that it takes over. It applies a SchemaChange to the stored schema.
	Decide(decision assertion.Entry) bool
	// Erase erases claims, subjects and prefixes of subjects, with all that belongs to them.
	Erase(claims []assertion.Hash, subjects, prefixes []string)
	// Slice does some steps of the work that changes of keys and publications have left.
	Slice(steps int)
	// Sweep removes the claims that have expired.
	Sweep()
}

// TB is what a History needs of a *testing.T or a *rapid.T.
type TB interface {
	Helper()
	Cleanup(func())
	Failed() bool
	Fatal(...any)
	Log(...any)
}

// History is a random sequence of everything that can happen to a database.
type History struct {
	// Profile has its defaults filled in.
	Profile Profile
	// Random is also for the test's own choices.
	Random Random

	t       TB
	driver  Driver
	weights map[string]int
	steps   []string
	ids     int

	// These are what the driver has stored. Some of it may since have been erased, or have expired.
	claims, suspects []claim
	updates          []claim
	withdrawn        []claim
	epochs           []assertion.Hash
	aliases, spare   []assertion.Alias
	imports          map[string][]*assertion.ImportStep // by source, without those that were undone
	lastDecisions    map[assertion.Question]uint64
	expires          bool

	habits map[cell]*habit
	// keys counts how often each signer has changed its key.
	keys map[string]int
	// heirs has the signers whose keys were named as the successors of another signer's.
	heirs []string
}

// claim is a stored claim, with the names of its source and of its first signer.
type claim struct {
	*assertion.Assertion
	source, signer string
}

func (c claim) String() string {
	return fmt.Sprintf("%s (%s: %s %s %s)", c.ContentHash().Short(), c.source, c.Subject, c.Predicate, c.Object)
}

// NewHistory returns an empty history. If the test fails, it prints what has happened.
func NewHistory(t TB, driver Driver, random Random, profile Profile) *History {
	t.Helper()
	profile = profile.withDefaults()
	if err := profile.check(); err != nil {
		t.Fatal(err)
	}

	h := &History{Profile: profile, Random: random, t: t, driver: driver, weights: profile.weights(random),
		imports: map[string][]*assertion.ImportStep{}, lastDecisions: map[assertion.Question]uint64{}, habits: map[cell]*habit{}, keys: map[string]int{}}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("the history was:\n" + h.String())
		}
	})
	return h
}

// Step draws one operation and applies it. That may take several entries of the log, or none.
func (h *History) Step() {
	if len(h.claims) == 0 { // most operations refer to one
		h.state()
		return
	}

	total := 0
	for _, o := range operations {
		total += h.weights[o.name]
	}
	drawn := h.Random(total)
	for _, o := range operations {
		drawn -= h.weights[o.name]
		if drawn < 0 {
			o.apply(h)
			return
		}
	}
}

// Exclude turns operations and traits off from now on.
func (h *History) Exclude(reason string, names ...string) {
	h.Profile = h.Profile.Excluding(reason, names...)
	h.must(h.Profile.check())
	for _, name := range names {
		h.weights[name] = 0
	}
}

// Steps takes n steps.
func (h *History) Steps(n int) {
	for range n {
		h.Step()
	}
}

// Claims returns the claims that were stored, in their order.
func (h *History) Claims() (claims []*assertion.Assertion) {
	for _, c := range h.claims {
		claims = append(claims, c.Assertion)
	}
	return claims
}

// ClaimsIn returns the claims that some entries would store.
func ClaimsIn(entries ...assertion.Entry) (claims []*assertion.Assertion) {
	for _, entry := range entries {
		switch e := entry.(type) {
		case *assertion.Assertion:
			claims = append(claims, e)
		case *assertion.Admitted:
			claims = append(claims, ClaimsIn(e.Entry)...)
		case *assertion.Correction:
			claims = append(claims, e.Claim)
		case *assertion.Transaction:
			claims = append(claims, e.Claims...)
		}
	}
	return claims
}

// Unwrapped returns an entry without its admission.
func Unwrapped(entry assertion.Entry) assertion.Entry {
	if admitted, ok := entry.(*assertion.Admitted); ok {
		return admitted.Entry
	}
	return entry
}

// Note adds a line to the history in words.
func (h *History) Note(format string, values ...any) {
	time, index := h.driver.Now()
	h.steps = append(h.steps, fmt.Sprintf("%d, after entry %d: ", time, index)+fmt.Sprintf(format, values...))
}

func (h *History) String() string { return strings.Join(h.steps, "\n") }

// write stores entries together, and reports whether the first one was stored.
func (h *History) write(words string, entries ...assertion.Entry) bool {
	h.Note("%s", words)
	return h.outcome(h.driver.Write(entries...))
}

// outcome adds to the last line of the history if its write has stored nothing.
func (h *History) outcome(stored bool) bool {
	if !stored {
		h.steps[len(h.steps)-1] += " (not stored)"
	}
	return stored
}

func (h *History) must(err error) {
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *History) now() uint64 {
	time, _ := h.driver.Now()
	return time
}

// recentIndex is the log index of the last write, or of one shortly before it, or any.
func (h *History) recentIndex() uint64 {
	_, index := h.driver.Now()
	return index - min(index, uint64(h.Random(Pick(h.Random, 1, 6, int(index)+1))))
}

// newID is unique among the histories that differ in their first source.
func (h *History) newID() string {
	h.ids++
	return fmt.Sprint(Source(h.Profile.Sources[0]).Short(), "-", h.ids)
}

func (h *History) subject() string   { return Pick(h.Random, h.Profile.Subjects...) }
func (h *History) predicate() string { return Pick(h.Random, h.Profile.Predicates...) }
func (h *History) source() string    { return Pick(h.Random, h.Profile.Sources...) }
func (h *History) signer() string    { return Pick(h.Random, h.Profile.Signers...) }
func (h *History) text() string      { return Pick(h.Random, h.Profile.Texts...) }

func (h *History) value() assertion.ObjectValue { return Pick(h.Random, h.Profile.Values...) }

// earlier returns a claim, which half of the time is one of the last few.
func (h *History) earlier() claim {
	among := Pick(h.Random, min(4, len(h.claims)), len(h.claims))
	return h.claims[len(h.claims)-1-h.Random(among)]
}

// key is the present key of a signer. The first one is claimtest.Key(signer).
func (h *History) key(signer string) assertion.PrivateKey { return nthKey(signer, h.keys[signer]) }

func nthKey(signer string, n int) assertion.PrivateKey {
	if n == 0 {
		return claimtest.Key(signer)
	}
	return claimtest.Key(fmt.Sprint(signer, " ", n))
}

// ownerOf returns who changes a claim. That is mostly its signer.
func (h *History) ownerOf(c claim) string {
	if h.Random.OneIn(6) {
		return h.signer()
	}
	return c.signer
}

// takeOne removes one element of a list, and returns it.
func takeOne[T any](random Random, list *[]T) T {
	i := random(len(*list))
	taken := (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	return taken
}

package tail

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// history is a log with one Reader, and counts the items that are read from its views.
type history struct {
	*testing.T
	log    *indextest.Log
	reader Reader
	read   int
}

func newHistory(t *testing.T) *history {
	return &history{T: t, log: indextest.New(t, 1_800_000_000)}
}

func (h *history) must(err error) {
	if err != nil {
		h.Helper()
		h.Fatal(err)
	}
}

func (h *history) write(entries ...assertion.Entry) {
	_, err := h.log.Write(h.Context(), cluster.Caller{}, entries...)
	h.must(err)
}

func (h *history) writeClaims(first, count int) {
	var entries []assertion.Entry
	for _, c := range claimtest.Claims(first, count) {
		entries = append(entries, c)
	}
	h.write(entries...)
}

type countingView struct {
	*index.View
	read *int
}

func (v countingView) FeedItems(after assertion.Position, limit int, kinds ...assertion.Kind) ([]cluster.FeedItem, bool, error) {
	items, more, err := v.View.FeedItems(after, limit, kinds...)
	*v.read += len(items)
	return items, more, err
}

func (h *history) view() countingView {
	v, err := h.log.DB.View()
	h.must(err)
	h.Cleanup(func() { h.must(v.Close()) })
	return countingView{v, &h.read}
}

// follower remembers the positions of what it was given.
type follower struct {
	Follower
	at    Position
	limit int
	seen  []assertion.Position
}

func newFollower(name string, wanted effects.Aspect, limit int) *follower {
	return &follower{Follower: Follower{name, wanted}, limit: limit}
}

func (h *history) next(v View, f *follower) (more bool) {
	page, err := h.reader.Next(v, f.Follower, f.at, f.limit)
	h.must(err)
	if len(page.Items) > f.limit {
		h.Errorf("%s got %d items at once", f.Name, len(page.Items))
	}
	for _, item := range page.Items {
		f.seen = append(f.seen, item.Position)
	}
	f.at = page.End()
	return page.More
}

func (h *history) catchUp(v View, followers ...*follower) {
	for _, f := range followers {
		for more := true; more; {
			more = h.next(v, f)
		}
	}
}

// wantedBy returns the positions of the events that a follower should know of in the present state.
// It hears of a claim that the content defence hid at first by the review that shows it.
func (h *history) wantedBy(f *follower) (positions []assertion.Position) {
	events, _, err := h.view().Feed(assertion.Position{}, 10_000, f.Wanted.Kinds()...)
	h.must(err)
	for _, e := range events {
		if e.Claim != nil && len(e.Claim.Findings) == 0 || e.Entry != nil && f.Wanted.ChangedBy(e.Entry) {
			positions = append(positions, e.Commit.Position)
		}
	}
	return positions
}

func TestEachClaimIsReadOnceForAllFollowers(t *testing.T) {
	h := newHistory(t)
	first, second := newFollower("first", effects.Answers|effects.Titles, 7), newFollower("second", effects.Answers, 10)
	h.catchUp(h.view(), first, second)
	for round := range 6 {
		h.writeClaims(25*round, 25)
		h.catchUp(h.view(), []*follower{first, second, second}[round%3])
	}
	h.catchUp(h.view(), first, second)
	if h.read != 150 || len(first.seen) != 150 || !slices.Equal(first.seen, second.seen) {
		t.Errorf("%d of 150 claims were read, and the followers got %d and %d", h.read, len(first.seen), len(second.seen))
	}
	if len(h.reader.kept) > 0 {
		t.Errorf("%d pages are kept although all have passed them", len(h.reader.kept))
	}
}

func TestFollowersMissNothingInAnyOrder(t *testing.T) {
	for seed := range uint64(20) {
		h, random := newHistory(t), rand.New(rand.NewPCG(seed, 0))
		followers := []*follower{
			newFollower("names", effects.Names, 1), newFollower("answers", effects.Answers, 3),
			newFollower("more", effects.Answers|effects.Opinions|effects.Titles, 8),
		}
		views := []countingView{h.view()}
		step := func() {
			views = append(views, h.view())
			for range random.IntN(4) {
				f, v := followers[random.IntN(len(followers))], views[max(len(views)-1-random.IntN(3), 0)]
				if f.at.After.Index <= v.Applied().Index { // followers may have older views than others, but none goes back
					h.next(v, f)
				}
			}
		}
		stage := assertion.Hash{1}
		h.write(indextest.Staged(stage, &assertion.Alias{Name: "knoll", Canonical: "hill"}, claimtest.Claim(1000), claimtest.Claim(1001), claimtest.Claim(1002))...)
		h.write(indextest.Publishing(stage))
		for i := 0; views[len(views)-1].Work().Jobs > 0 || i == 0; i++ {
			_, err := h.log.Slice(12)
			h.must(err)
			h.writeClaims(3*i, 3)
			step()
		}
		if !slices.ContainsFunc(views, func(v countingView) bool { return v.PublishedThrough() < v.Applied().Index }) {
			t.Fatal("the publication took a single slice")
		}
		for _, example := range kindtest.Shuffled(seed) {
			h.write(example.Entry)
			step()
		}
		h.catchUp(h.view(), followers...)
		for _, f := range followers {
			for _, at := range h.wantedBy(f) {
				if !slices.Contains(f.seen, at) {
					t.Errorf("seed %d: %s has missed the event at %v", seed, f.Name, at)
				}
			}
		}
	}
}

// endless has a large item at each log index.
type endless struct {
	View
	last uint64
}

func (v endless) Applied() cluster.Applied { return cluster.Applied{Index: v.last} }
func (v endless) PublishedThrough() uint64 { return v.last }

func (v endless) FeedItems(after assertion.Position, _ int, _ ...assertion.Kind) ([]cluster.FeedItem, bool, error) {
	return []cluster.FeedItem{{Position: assertion.Position{Index: after.Index + 1}, Bytes: keptBytes / 10}}, after.Index+1 < v.last, nil
}

func TestAFollowerThatIsStuckCostsBoundedMemory(t *testing.T) {
	h := newHistory(t)
	stuck, other := newFollower("stuck", effects.Claims, 5), newFollower("other", effects.Claims, 5)
	h.catchUp(h.view(), stuck)
	v := endless{h.view(), 100}
	h.catchUp(v, other)
	if len(other.seen) != 100 || len(h.reader.kept) != 9 {
		t.Errorf("the other follower got %d items, and %d pages are kept", len(other.seen), len(h.reader.kept))
	}
	h.catchUp(v, stuck)
	if !slices.Equal(stuck.seen, other.seen) || len(h.reader.kept) > 0 {
		t.Errorf("afterwards it got %d items, and %d pages are kept", len(stuck.seen), len(h.reader.kept))
	}
}

func TestNothingErasedIsKept(t *testing.T) {
	h := newHistory(t)
	ahead, behind := newFollower("ahead", effects.Claims, 5), newFollower("behind", effects.Claims, 5)
	h.catchUp(h.view(), ahead, behind)
	h.writeClaims(0, 3)
	before := h.view()
	h.catchUp(before, ahead)
	h.write(&assertion.Erasure{ID: "e", Reason: "a test", Claims: []assertion.Hash{claimtest.Claim(1).ContentHash()}})
	h.catchUp(h.view(), ahead)
	h.catchUp(before, newFollower("late", effects.Claims, 5))
	page, err := h.reader.Next(h.view(), behind.Follower, behind.at, 5)
	h.must(err)
	var subjects []string
	for _, item := range page.Items {
		subjects = append(subjects, item.Question.Subject)
	}
	if got := fmt.Sprint(subjects); !strings.Contains(got, "subject-2") || strings.Contains(got, "subject-1") {
		t.Errorf("after the erasure of subject-1, a follower was given %s", got)
	}
}

type failing struct{ View }

func (failing) FeedItems(assertion.Position, int, ...assertion.Kind) ([]cluster.FeedItem, bool, error) {
	return nil, false, index.ErrCorrupt
}

func TestAFailedReadHoldsUpNobody(t *testing.T) {
	h := newHistory(t)
	h.writeClaims(0, 3)
	f := newFollower("follower", effects.Claims, 5)
	if _, err := h.reader.Next(failing{h.view()}, f.Follower, f.at, f.limit); !errors.Is(err, index.ErrCorrupt) {
		t.Errorf("got %v", err)
	}
	h.catchUp(h.view(), f)
	if len(f.seen) != 3 {
		t.Errorf("then it got %d of 3 claims", len(f.seen))
	}
}

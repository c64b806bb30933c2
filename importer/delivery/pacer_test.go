package delivery

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// fakeNode answers each claim with its timestamp as the line, and notes how many claims each request had.
type fakeNode struct {
	// before, unless it is nil, may delay a request or fail it.
	before   func(ctx context.Context, claims int) error
	requests []int
}

func (n *fakeNode) AssertBatchWithSources(ctx context.Context, claims []*assertion.Assertion, _ map[assertion.Hash]string) (*v1.BatchResponse, error) {
	n.requests = append(n.requests, len(claims))
	if n.before != nil {
		if err := n.before(ctx, len(claims)); err != nil {
			return nil, err
		}
	}
	answer := new(v1.BatchResponse)
	for _, claim := range claims {
		answer.Results = append(answer.Results, v1.BatchResult{Line: int(claim.Timestamp), Status: v1.StatusCreated})
	}
	return answer, nil
}

// pause lets time pass on the clock of a synctest bubble, as a request does that ends with its context.
func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// claimsOf returns claims of one size on the wire, whose timestamps count from 0.
func claimsOf(count, bytes int) []*assertion.Assertion {
	subject := strings.Repeat("s", bytes-WireSize(&assertion.Assertion{Object: assertion.Text("")}))
	claims := make([]*assertion.Assertion, count)
	for i := range claims {
		claims[i] = &assertion.Assertion{Subject: subject, Object: assertion.Text(""), Timestamp: uint64(i)}
	}
	return claims
}

func answeredInOrder(results []v1.BatchResult, claims int) bool {
	for i, result := range results {
		if result.Line != i {
			return false
		}
	}
	return len(results) == claims
}

func TestTheWireSizeCountsEveryFieldOfVaryingLength(t *testing.T) {
	claim := &assertion.Assertion{Subject: "sky", Predicate: "colour", Object: assertion.Text("blue"), SourceMetadata: []byte(`{"row":1}`), Vector: []float32{1, 2}}
	if got, want := WireSize(claim), 500+3+6+4+9+2*12; got != want {
		t.Errorf("got %d bytes, want %d", got, want)
	}
}

func TestRequestsGrowOnAFastLineUpToAMegabyte(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := new(fakeNode)
		pacer := NewPacer(node)
		results, err := pacer.Send(t.Context(), claimsOf(1000, 8<<10), nil)
		if err != nil || !answeredInOrder(results, 1000) {
			t.Fatalf("%d results, %v", len(results), err)
		}
		// A request may be half as large again as the budget, and the next budget is twice the request.
		want := []int{3, 9, 27, 81, 192, 192, 192, 192, 112}
		if !slices.Equal(node.requests, want) || pacer.Budget() != 1<<20 {
			t.Errorf("requests of %v claims and a budget of %d, want %v and 1 MiB", node.requests, pacer.Budget(), want)
		}
	})
}

func TestTheBudgetFollowsTheTimeThatARequestTook(t *testing.T) {
	for name, c := range map[string]struct {
		kib    int
		took   time.Duration
		budget int
	}{
		"a quick request doubles it at most":     {20, time.Millisecond, 40 << 10},
		"a request in the target time sets it":   {20, 4 * time.Second, 20 << 10},
		"a small request does not lower it":      {2, time.Millisecond, 16 << 10},
		"ten seconds may be due to a rate limit": {20, 10 * time.Second, 16 << 10},
		"a slower request lowers it":             {20, 16 * time.Second, 5 << 10},
		"it never falls below two kibibytes":     {4, 32 * time.Second, 2 << 10},
	} {
		synctest.Test(t, func(t *testing.T) {
			pacer := NewPacer(&fakeNode{before: func(ctx context.Context, _ int) error { return pause(ctx, c.took) }})
			if _, err := pacer.Send(t.Context(), claimsOf(c.kib, 1<<10), nil); err != nil || pacer.Budget() != c.budget {
				t.Errorf("%s: a budget of %d and %v, want %d", name, pacer.Budget(), err, c.budget)
			}
		})
	}
}

func TestARequestThatIsTooSlowIsCutIntoSmallerOnes(t *testing.T) {
	unreadable := &client.Error{Problem: v1.Problem{Status: 400, Code: v1.CodeBodyUnreadable}}
	for name, tooSlow := range map[string]func(context.Context) error{
		"the node does not answer":     func(ctx context.Context) error { return pause(ctx, giveUpAfter+time.Second) },
		"the node gives up on reading": func(context.Context) error { return unreadable },
	} {
		synctest.Test(t, func(t *testing.T) {
			node := &fakeNode{before: func(ctx context.Context, claims int) error {
				if claims > 3 {
					return tooSlow(ctx)
				}
				return pause(ctx, 8*time.Second)
			}}
			results, err := NewPacer(node).Send(t.Context(), claimsOf(10, 1<<10), nil)
			if want := []int{10, 3, 3, 3, 1}; err != nil || !answeredInOrder(results, 10) || !slices.Equal(node.requests, want) {
				t.Errorf("%s: %d results and %v after requests of %v claims, want %v", name, len(results), err, node.requests, want)
			}
		})
	}
}

func TestARequestThatCannotGetSmallerHasNoTimeLimit(t *testing.T) {
	for name, c := range map[string]struct {
		claims   []*assertion.Assertion
		requests []int
	}{
		"a single claim":      {claimsOf(1, 64<<10), []int{1}},
		"the smallest budget": {claimsOf(6, 1<<10), []int{6, 3, 3}},
	} {
		synctest.Test(t, func(t *testing.T) {
			node := &fakeNode{before: func(ctx context.Context, _ int) error { return pause(ctx, time.Hour) }}
			results, err := NewPacer(node).Send(t.Context(), c.claims, nil)
			if err != nil || !answeredInOrder(results, len(c.claims)) || !slices.Equal(node.requests, c.requests) {
				t.Errorf("%s: %d results and %v after requests of %v claims, want %v", name, len(results), err, node.requests, c.requests)
			}
		})
	}
}

func TestOtherFailuresEndTheSending(t *testing.T) {
	for _, claims := range []int{1, 10} {
		node := &fakeNode{before: func(context.Context, int) error { return client.ErrUnreachable }}
		results, err := NewPacer(node).Send(t.Context(), claimsOf(claims, 1<<10), nil)
		if !errors.Is(err, client.ErrUnreachable) || results != nil || len(node.requests) != 1 {
			t.Errorf("%d claims: %v and %v after requests of %v", claims, results, err, node.requests)
		}
	}
}

func TestARequestThatTheCallerCancelsIsNotRepeated(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	node := &fakeNode{before: func(ctx context.Context, _ int) error {
		cancel()
		return ctx.Err()
	}}
	if _, err := NewPacer(node).Send(ctx, claimsOf(10, 1<<10), nil); !errors.Is(err, context.Canceled) || len(node.requests) != 1 {
		t.Errorf("%v after requests of %v claims", err, node.requests)
	}
}

func TestEveryClaimIsAnsweredInOrderWhateverTheSpeedOfTheLine(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		claims := claimsOf(rapid.IntRange(0, 200).Draw(r, "claims"), rapid.IntRange(500, 40_000).Draw(r, "bytes"))
		delays := rapid.SliceOfN(rapid.IntRange(0, 20_000), 1, 8).Draw(r, "milliseconds for each claim")
		node := new(fakeNode)
		node.before = func(ctx context.Context, claims int) error {
			return pause(ctx, time.Duration(claims*delays[len(node.requests)%len(delays)])*time.Millisecond)
		}
		pacer := NewPacer(node)
		var results []v1.BatchResult
		var err error
		synctest.Test(t, func(t *testing.T) { results, err = pacer.Send(t.Context(), claims, nil) })
		if err != nil || !answeredInOrder(results, len(claims)) || pacer.Budget() < minRequestBytes || pacer.Budget() > maxRequestBytes {
			r.Fatalf("%d results, a budget of %d and %v after requests of %v claims", len(results), pacer.Budget(), err, node.requests)
		}
	})
}

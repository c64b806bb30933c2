package query_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAReadThatRunsOutOfTimeInACrowdIsNeverEmpty(t *testing.T) {
	f, pool := querytest.New(t), heavyread.NewPool(4, 0)
	ask, lens := query.Ask{Filter: query.Under("", "")}, f.Lens("consensus")
	f.Write(querytest.Dose("Aspirin", 1, assertion.Expert), querytest.Dose("Zinc", 1, assertion.Expert))
	reads := map[string]func() error{
		"find": func() error {
			_, err := querytest.Try(f, find.Find, find.FindRequest{Ask: ask, Lens: lens, Where: []string{"dose"}, Patience: -1})
			return err
		},
		"follow": func() error {
			_, err := querytest.Try(f, find.Follow, find.FollowRequest{Ask: querytest.Ask("Zinc", ""), Lens: lens, Path: []string{"dose"}, Patience: -1})
			return err
		},
		"diff": func() error { // what was stored at this time is unchanged by claims that the filter leaves out
			other := ask
			other.Filter.Source = &assertion.Hash{9}
			_, err := changes.Diff(t.Context(), f.Engine, f.Options, changes.DiffRequest{Ask: other, Lens: lens, From: querytest.Now - 1, To: querytest.Now + 100,
				ToPresent: true, Axis: changes.AxisKnown, Limit: 10, OnlyChanged: true, TimeLimit: -1})
			return err
		},
		"feed": func() error {
			f.Options.Scope = "nobody/"
			defer func() { f.Options.Scope = "" }()
			_, err := querytest.Try(f, changes.Feed, changes.FeedRequest{Limit: 1, TimeLimit: -1})
			return err
		},
	}
	other := &heavyread.Read{Pool: pool, From: heavyread.Name("other")}
	defer other.End()
	for _, crowded := range []bool{false, true} {
		if crowded {
			if err := other.Admit(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		for name, read := range reads {
			f.Options.Throttle = &heavyread.Read{Pool: pool, From: heavyread.Name("reader"), Weight: heavyread.Heavy}
			if err := read(); (err != nil) != crowded || crowded && fault.Of(err).Code != v1.CodeOverloaded {
				t.Errorf("%s, crowded %t: %v", name, crowded, err)
			}
			f.Options.Throttle.End()
		}
	}
}

func TestOnlyTheScanOfAVeryLargeQuestionIsHeavy(t *testing.T) {
	f, stored := querytest.Empty(t), 0
	for _, claims := range []int{2000, 2001} {
		var more []assertion.Entry
		for ; stored < claims; stored++ {
			more = append(more, querytest.Rent("loft", float64(stored%3), fmt.Sprint("site", stored), querytest.Now-10))
		}
		f.Write(more...)
		f.Options.Throttle = &heavyread.Read{Pool: heavyread.NewPool(2, 0), From: heavyread.Name("reader")}
		ask := querytest.Ask("loft", "rent")
		ask.Explain = true
		err := f.Engine.With(t.Context(), f.Options, func(r query.Reader) error {
			q, err := r.InputFor(ask, f.Lens("consensus"), 0)
			if q.Truncated || q.Scanned != claims || r.Throttle.Light() != (claims == 2000) {
				t.Errorf("of %d claims, %d were read; light: %t", claims, q.Scanned, r.Throttle.Light())
			}
			return err
		})
		f.Options.Throttle.End()
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestASmallQuestionDoesNotWaitForTheScansOfHeavyReads(t *testing.T) {
	const scanSlots = 4
	f, pool := querytest.Empty(t), heavyread.NewPool(2*scanSlots, 0)
	var poll []assertion.Entry
	for n := range query.SampledForSources + 1 {
		poll = append(poll, vote(n))
	}
	f.Write(poll...)
	scanning, finish := make(chan struct{}), make(chan struct{})
	watchScans(f, func() { scanning <- struct{}{}; <-finish })
	ask, lens := querytest.Ask("loft", "rent"), f.Lens("consensus")
	ask.Explain = true
	read := func(weight heavyread.Weight) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		o := f.Options
		o.Throttle = &heavyread.Read{Pool: pool, From: heavyread.Name("reader"), Weight: weight}
		defer o.Throttle.End()
		if err := f.Engine.With(ctx, o, func(r query.Reader) error {
			_, err := r.InputFor(ask, lens, 0)
			return err
		}); err != nil {
			t.Errorf("a read of weight %d: %v", weight, err)
		}
	}
	var heavy sync.WaitGroup
	for range scanSlots {
		heavy.Go(func() { read(heavyread.Heavy) })
		<-scanning
	}
	read(heavyread.Small)
	close(finish)
	heavy.Wait()
}

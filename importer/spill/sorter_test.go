package spill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestASorterIsStableAndHoldsOneRun(t *testing.T) {
	dir := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		s := NewSorter(dir)
		defer s.Close()
		s.limit = rapid.SampledFrom([]int{1, 40, runBytes}).Draw(t, "limit")
		var want [][2]string
		for i, key := range rapid.SliceOf(rapid.StringMatching("[ab]{0,2}")).Draw(t, "keys") {
			value := fmt.Sprint(i, strings.Repeat("x", i%5/4*3*blockBytes))
			if err := s.Add([]byte(key), []byte(value)); err != nil || len(s.data) >= s.limit {
				t.Fatalf("%d bytes are in memory: %v", len(s.data), err)
			}
			want = append(want, [2]string{key, value})
		}
		slices.SortStableFunc(want, func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
		for range 2 {
			var got [][2]string
			err := s.Each(context.Background(), func(key, value []byte) error {
				got = append(got, [2]string{string(key), string(value)})
				return nil
			})
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("got %.20q and %v, want %.20q", got, err, want)
			}
		}
		stop := errors.New("stop")
		if err := s.Each(context.Background(), func(_, _ []byte) error { return stop }); len(want) > 0 && !errors.Is(err, stop) {
			t.Fatalf("a failing visit gives %v", err)
		}
	})
}

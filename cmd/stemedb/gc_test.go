package main

import "testing"

func TestSmallHeapsGetMoreHeadroom(t *testing.T) {
	for live, want := range map[uint64]int{0: 300, 8 << 20: 300, 64 << 20: 300, 120 << 20: 210, 256 << 20: 100, 512 << 20: 50, 640 << 20: 40, 1 << 30: 30, 4 << 30: 30} {
		if got := garbagePercent(live); got != want {
			t.Errorf("%d MiB live: %d %%, want %d", live>>20, got, want)
		}
	}
}

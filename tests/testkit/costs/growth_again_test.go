package costs

import "testing"

func TestOnlyALastingGrowthCounts(t *testing.T) {
	small, grown := Work{Allocations: 1000, Bytes: 100_000}, Work{Allocations: 1000, Bytes: 1_000_000}
	for disturbed, want := range map[int]Work{0: small, 5: small, 1000: grown} {
		calls := 0
		_, got := MeasureAgainIfGrown(func() Work { return small }, func() Work {
			calls++
			if calls <= disturbed {
				return grown
			}
			return small
		})
		if got[Bytes] != want[Bytes] {
			t.Errorf("with %d high measurements: %.0f bytes, want %.0f", disturbed, got[Bytes], want[Bytes])
		}
	}
}

func TestACostThatWasLowByChanceIsMeasuredAgain(t *testing.T) {
	calls := 0
	small, _ := MeasureAgainIfGrown(func() Work {
		calls++
		return Work{KeysRead: float64(170 * calls)}
	}, func() Work { return Work{KeysRead: 340} })
	if small[KeysRead] != 340 {
		t.Errorf("%.0f keys read on the small database", small[KeysRead])
	}
}

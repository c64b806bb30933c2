package openfiles

import "testing"

func TestTheSharesLeaveAReserve(t *testing.T) {
	for limit := 256; limit < 70_000; limit++ {
		s := Divide(limit)
		used := s.Index + s.Audit + s.Peers + s.Gossip + s.HTTP
		if limit-used < limit/8 || min(s.Peers, s.Gossip, s.HTTP) < 8 {
			t.Fatalf("%+v leaves %d files", s, limit-used)
		}
	}
}

func TestUsualLimits(t *testing.T) {
	for _, want := range []Shares{
		{Limit: 1024, Index: 256, Audit: 74, Peers: 128, Gossip: 32, HTTP: 330, Removed: 32},
		{Limit: 65536, Index: 1000, Audit: 74, Peers: 1024, Gossip: 256, HTTP: 50075, Removed: 256},
	} {
		if got := Divide(want.Limit); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestLimitFor(t *testing.T) {
	for connections, want := range map[int]int{1: 256, 330: 1024, 331: 2048, 4096: 8192, unlimited: unlimited} {
		if got := LimitFor(connections); got != want {
			t.Errorf("LimitFor(%d) = %d, want %d", connections, got, want)
		}
	}
}

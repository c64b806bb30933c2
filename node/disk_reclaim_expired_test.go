package node

import "testing"

func TestWhenANodeCompactsForExpiredClaims(t *testing.T) {
	for name, c := range map[string]struct {
		low bool
		// now follows a first look at before, and is seen so many times.
		before, now expiryCounts
		looks       int
		want        bool
	}{
		"a low disk without expiry":            {true, expiryCounts{0, 9000, 9000}, expiryCounts{0, 9000, 9000}, 20, false},
		"a low disk while a few expire":        {true, expiryCounts{0, 9000, 9000}, expiryCounts{100, 8900, 9000}, 1, false},
		"a low disk after a few have":          {true, expiryCounts{0, 9000, 9000}, expiryCounts{100, 8900, 9000}, 2, true},
		"a low disk while many expire":         {true, expiryCounts{0, 9000, 9000}, expiryCounts{2000, 7000, 9000}, 1, true},
		"a low disk after a restart":           {true, expiryCounts{100, 8900, 9000}, expiryCounts{100, 8900, 9000}, 1, true},
		"room, in a short pause":               {false, expiryCounts{0, 9000, 9000}, expiryCounts{8000, 1000, 9000}, idleLooks, false},
		"room, and an idle cluster":            {false, expiryCounts{0, 9000, 9000}, expiryCounts{8000, 1000, 9000}, idleLooks + 1, true},
		"room, and few expired claims":         {false, expiryCounts{0, 9000, 9000}, expiryCounts{1500, 7500, 9000}, 20, false},
		"room, and few beside all of the tree": {false, expiryCounts{1e6, 3000, 1e6}, expiryCounts{1e6 + 2000, 1000, 1e6}, 20, false},
		"room after a restart":                 {false, expiryCounts{8000, 1000, 9000}, expiryCounts{8000, 1000, 9000}, 20, false},
	} {
		var space expiredSpace
		compact, _ := space.look(c.before, c.low)
		for range c.looks {
			compact, _ = space.look(c.now, c.low)
		}
		if compact != c.want {
			t.Errorf("%s: whether it compacts is %t", name, compact)
		}
	}
}

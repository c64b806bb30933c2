package assertion

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// Whatever the clock says at each merge, an ended session stays ended, and another one ends
// only if an ended session that expires no earlier has expired.
func TestMergedSignOutsBringNoSessionBack(t *testing.T) {
	session := rapid.Custom(func(t *rapid.T) SessionRef {
		return SessionRef{ExpiresAt: rapid.Uint64Range(1, 30).Draw(t, "expiry"), ID: [16]byte{rapid.ByteRange(0, 3).Draw(t, "id")}}
	})
	rapid.Check(t, func(t *rapid.T) {
		held, ended, latest := new(SignOut), rapid.SliceOfN(session, 1, 20).Draw(t, "ended"), uint64(0)
		for _, s := range ended {
			now := rapid.Uint64Range(0, 20).Draw(t, "now")
			held, latest = held.Merge(&SignOut{Identity: "ada", Sessions: []SessionRef{s}}, now), max(latest, now)
			if len(held.Sessions) > 0 && held.Sessions[0].ExpiresAt <= now {
				t.Fatalf("at %d an expired session is still listed: %v", now, held)
			}
		}
		record, _ := held.MarshalBinary()
		read := new(SignOut)
		if err := read.UnmarshalBinary(record); err != nil || read.Identity != "ada" {
			t.Fatalf("%v reads back as %v: %v", held, read, err)
		}
		for _, s := range ended {
			if !read.Ends(s) {
				t.Fatalf("%v is valid again in %v", s, read)
			}
		}
		if other := session.Draw(t, "other"); other.ExpiresAt > latest && !slices.Contains(ended, other) && read.Ends(other) {
			t.Fatalf("%v was not signed out, and has ended in %v", other, read)
		}
	})
}

func TestAFloodOfSignOutsIsBounded(t *testing.T) {
	flood := new(SignOut)
	for i := range uint64(maxSignOuts) {
		flood.Sessions = append(flood.Sessions, SessionRef{ExpiresAt: 100 + i})
	}
	held := flood.Merge(&SignOut{Sessions: []SessionRef{{ExpiresAt: 5000}}}, 0)
	if len(held.Sessions) != maxSignOuts || !held.Ends(SessionRef{ExpiresAt: 100}) || !held.Ends(SessionRef{ExpiresAt: 5000}) {
		t.Errorf("%d sessions are listed, and all through %d have ended", len(held.Sessions), held.Through)
	}
	if held.Ends(SessionRef{ExpiresAt: 101, ID: [16]byte{1}}) {
		t.Error("a session that is newer than the dropped one has ended")
	}
}

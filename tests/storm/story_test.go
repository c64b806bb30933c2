package storm

import (
	"errors"
	"testing"
	"time"
)

func TestAnswersMustFitTheChangesOfAKey(t *testing.T) {
	second := func(n int) time.Time { return time.Unix(1_800_000_000+int64(n), 0) }
	saw := func(by string, begun, ended int, fits ...stage) sighting {
		s := sighting{node: "node1", by: by, begun: second(begun), ended: second(ended)}
		for _, at := range fits {
			s.fits[at] = true
		}
		return s
	}
	read := func(at int, fits ...stage) sighting { return saw(byLinearizableRead, at, at+1, fits...) }
	local := func(at int, fits ...stage) sighting { return saw(byLocalRead, at, at+1, fits...) }
	// These are writes of the successor.
	stored := func(at int) sighting { return saw(byWrite, at, at+1, apart, rotated, retired) }
	refusal := func(at int) sighting { return saw(byWrite, at, at+1, voided) }
	changes := []keyChange{{begun: second(10), acked: second(20)}, {begun: second(30), acked: second(40)}, {begun: second(50), acked: second(60)}}

	for _, c := range []struct {
		name string
		seen []sighting
		want error
	}{
		{"each stage in its time", []sighting{read(5, apart), read(12, apart), read(15, rotated, retired), stored(45), read(52, rotated, retired), read(65, voided), refusal(70)}, nil},
		{"a read that began before the acknowledgement", []sighting{saw(byLinearizableRead, 19, 25, apart)}, nil},
		{"a read that ended after the request", []sighting{saw(byLinearizableRead, 5, 11, rotated)}, nil},
		{"reads that overlap", []sighting{saw(byLinearizableRead, 11, 14, rotated), saw(byLinearizableRead, 13, 16, apart)}, nil},
		{"a local read lags", []sighting{read(62, voided), local(65, apart)}, nil},
		{"writes are refused before reads show why", []sighting{refusal(51), read(55, rotated, retired)}, nil},
		{"an answer that fits two stages proves only the first", []sighting{read(52, apart, retired, voided), read(55, retired)}, nil},

		{"half of a revocation", []sighting{read(55)}, ErrHalfDone},
		{"half of a revocation in a local read", []sighting{local(55)}, ErrHalfDone},
		{"an acknowledged rotation is missing", []sighting{read(21, apart)}, ErrStale},
		{"an acknowledged revocation is missing", []sighting{read(61, rotated, retired)}, ErrStale},
		{"a revocation is shown and then not", []sighting{read(52, voided), read(55, rotated, retired)}, ErrStale},
		{"the same, recorded in another order", []sighting{read(55, rotated, retired), read(52, voided)}, ErrStale},
		{"a local read is ahead of a linearizable one", []sighting{local(52, voided), read(55, rotated, retired)}, ErrStale},
		{"an answer that is right only earlier and later", []sighting{read(21, apart, voided)}, ErrEarly},
		{"a revoked key writes", []sighting{stored(61)}, ErrStale},
		{"a key writes after a refusal", []sighting{refusal(52), stored(55)}, ErrStale},
		{"a key writes after a read has shown its revocation", []sighting{read(52, voided), stored(55)}, ErrStale},
		{"a key is refused without a revocation", []sighting{refusal(45)}, ErrEarly},
		{"a rotation that nobody asked for", []sighting{local(5, rotated)}, ErrEarly},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := story{name: "the pair", changes: changes, seen: c.seen}
			if err := h.check(); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}

	t.Run("a change without an acknowledgement may or may not show", func(t *testing.T) {
		h := story{changes: []keyChange{{begun: second(10)}}, seen: []sighting{read(80, apart), read(90, rotated)}}
		if err := h.check(); err != nil {
			t.Error(err)
		}
	})
}

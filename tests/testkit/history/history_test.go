package history

import (
	"errors"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

func TestHistoriesAreJudged(t *testing.T) {
	type event struct {
		in       input
		out      output
		from, to int64
	}
	write := func(bit int, told Outcome, from, to int64) event {
		return event{input{subject: "s", bit: bit}, output{outcome: told}, from, to}
	}
	read := func(seen Set, from, to int64) event {
		return event{input{subject: "s", read: true}, output{seen: seen}, from, to}
	}
	for name, c := range map[string]struct {
		events []event
		want   error
	}{
		"a write, then a read that sees it":         {[]event{write(0, Created, 1, 2), read(1, 3, 4)}, nil},
		"a read during a write may miss it":         {[]event{write(0, Created, 1, 5), read(0, 2, 3), read(1, 4, 6)}, nil},
		"a stale read":                              {[]event{write(0, Created, 1, 2), read(0, 3, 4)}, ErrNotLinear},
		"a claim that is seen, then not":            {[]event{write(0, Created, 1, 9), read(1, 2, 3), read(0, 4, 5)}, ErrNotLinear},
		"a claim that nobody stated":                {[]event{write(0, Created, 1, 2), read(3, 3, 4)}, ErrNotLinear},
		"an unknown outcome that took effect later": {[]event{write(0, Unknown, 1, never), read(0, 2, 3), read(1, 4, 5)}, nil},
		"an unknown outcome that never did":         {[]event{write(0, Unknown, 1, never), read(0, 2, 3), write(0, Created, 4, 5)}, nil},
		"the first of two unknown ones did":         {[]event{write(0, Unknown, 5, never), write(0, Unknown, 1, never), read(1, 2, 3)}, nil},
		"two orders of two writes":                  {[]event{write(0, Created, 1, 9), write(1, Created, 1, 9), read(1, 2, 3), read(2, 4, 5)}, ErrNotLinear},
		"a claim that is created twice":             {[]event{write(0, Created, 1, 2), write(0, Created, 3, 4)}, ErrNotLinear},
		"a claim that is sent again":                {[]event{write(0, Created, 1, 2), write(0, Exists, 3, 4), read(1, 5, 6)}, nil},
		"a claim that a node itself has repeated":   {[]event{write(0, Exists, 1, 2), read(1, 3, 4)}, nil},
		"a claim that is there, but not shown":      {[]event{write(0, Exists, 1, 2), read(0, 3, 4)}, ErrNotLinear},
	} {
		h := New()
		for i, e := range c.events {
			h.ops = append(h.ops, porcupine.Operation{ClientId: i, Input: e.in, Output: e.out, Call: e.from, Return: e.to})
		}
		if got := h.Check(time.Minute); !errors.Is(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestWhatAReadMustShow(t *testing.T) {
	h := New()
	h.Wrote(0, "s", 3, time.Now(), Created, 7)
	h.Wrote(0, "s", 4, time.Now(), Unknown, 0)
	later := time.Now().Add(time.Minute)
	if got := h.Due("s", later, time.Second); got != 1<<3 {
		t.Errorf("due %b, want what was acknowledged", got)
	}
	if got := h.Due("s", later, 2*time.Minute); got != 0 {
		t.Errorf("due %b within the staleness that is allowed", got)
	}
	if got := h.Due("other", later, 0); got != 0 {
		t.Errorf("due %b of a subject without claims", got)
	}
	if got := h.Since(h.began.Add(-time.Second)); got != 1 {
		t.Errorf("%d writes were acknowledged, want 1", got)
	}
}

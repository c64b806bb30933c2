package sample

import "testing"

func TestAdd(t *testing.T) {
	var l list[int]
	if l.add("", 1, 2); len(l.items) != 2 {
		t.Error(l.items)
	}
}

func TestSum(t *testing.T) {
	if got := sum(3); got != 6 {
		t.Error(got)
	}
}

func TestBroken(t *testing.T) { t.Error(sum(1), "would kill every mutant that it reaches") }

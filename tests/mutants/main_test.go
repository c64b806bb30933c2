package main

import (
	"strings"
	"testing"
)

func TestEveryMutantOfASmallPackageMeetsItsFate(t *testing.T) {
	var out, progress strings.Builder
	if err := measure(t.Context(), options{checkout: "testdata", packages: []string{"sample"}, count: 100, seed: 1, jobs: 1}, &out, &progress); err != nil {
		t.Fatal(err)
	}
	// Two of the killed mutants never end, and subtracting strings is no mutant because it does not compile.
	want := `survived: sample/sample.go:10:12: > becomes >=: for limit > 0 {
not reached: sample/sample.go:17:52: == becomes !=: var untested = func(a, b string) bool { return a+b == "" }
seed 1  mutants  drawn  not reached  killed  share
sample  7        7      1            5       71 %
all     7        7      1            5       71 %
`
	if out.String() != want || !strings.Contains(progress.String(), "TestBroken fails without a mutant") {
		t.Errorf("got\n%swant\n%safter\n%s", &out, want, &progress)
	}
}

func TestASeedRepeatsItsSample(t *testing.T) {
	drawn := func(seed uint64) (text string) {
		_, sample, err := draw(t.Context(), options{checkout: "testdata", packages: []string{"sample"}, count: 4, seed: seed})
		if err != nil || len(sample) != 4 {
			t.Fatalf("%d mutants, %v", len(sample), err)
		}
		for _, m := range sample {
			text += m.String() + "\n"
		}
		return text
	}
	if first := drawn(1); drawn(1) != first || drawn(2) == first {
		t.Errorf("the seed does not decide the sample:\n%s", first)
	}
}

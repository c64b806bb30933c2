package main

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestEveryWayToStartAGoroutineIsFound(t *testing.T) {
	inModule(t, map[string]string{
		"statement": `func TestA(t *testing.T) { go work() }`,
		"group":     `func TestA(t *testing.T) { s.running.Go(work) }`,
		"limited":   `func TestA(t *testing.T) { group.TryGo(work) }`,
		"timer":     `func TestA(t *testing.T) { time.AfterFunc(1, work) }`,
		"product":   `func TestA(t *testing.T) {}`,
		"plain":     `func TestA(t *testing.T) { t.Log("go work()", release.Go) } // go work()`,
	})
	if err := os.WriteFile("product/a.go", []byte("package product\nfunc start() { go start() }"), 0o644); err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	if err := run([]string{"-race-rest", "-list", "./..."}, &out); err != nil {
		t.Fatal(err)
	}

	got := slices.Sorted(strings.FieldsSeq(out.String()))
	if want := []string{"sample/group", "sample/limited", "sample/product", "sample/statement", "sample/timer"}; !slices.Equal(got, want) {
		t.Errorf("the race detector would run over %v, want %v", got, want)
	}
}

// runs counts the passes in which go test would run a test to its end.
func runs(passes []pass, p testPackage, t test) (count int) {
	for _, pass := range passes {
		selected := slices.Contains(pass.packages, p.importPath)
		for _, flag := range pass.flags {
			switch name, pattern, _ := strings.Cut(flag, "="); name {
			case "-short":
				selected = selected && len(t.marks) == 0
			case "-run", "-skip":
				selected = selected && regexp.MustCompile(pattern).MatchString(t.name) == (name == "-run")
			}
		}
		if selected {
			count++
		}
	}
	return count
}

func TestEachTestMeetsTheRaceDetectorAtMostOnce(t *testing.T) {
	tests := []test{
		{name: "TestPlain"},
		{name: "TestSlow", marks: map[string]string{slowRace: ""}},
		{name: "TestSystem", marks: map[string]string{system: ""}},
		{name: "TestCostOfIt"},
	}

	// want has a letter for each of those tests: f if -race-first runs it, and r if -race-rest does.
	for _, c := range []struct {
		layer      string
		goroutines bool
		want       string
	}{
		{"guard", true, "frr-"},
		{"node", false, "frr-"},
		{"internal", true, "frr-"},
		{"internal", false, "----"},
		{"query", false, "rrr-"},
		{"cmd", true, "rrr-"},
		{"new", true, "rrr-"},
		{"frontend", false, "----"},
		{"tests", true, "rr--"},
	} {
		all := []testPackage{{importPath: "sample", layer: c.layer, goroutines: c.goroutines, tests: tests}}
		got := ""
		for _, one := range tests {
			letters := strings.Repeat("f", runs(raceFirst(all), all[0], one)) + strings.Repeat("r", runs(raceRest(all), all[0], one))
			got += cmp.Or(letters, "-")
		}
		if got != c.want {
			t.Errorf("in %s, with goroutines %v: %s, want %s", c.layer, c.goroutines, got, c.want)
		}
	}
}

func TestTheLargestTestsStartFirst(t *testing.T) {
	inModule(t, map[string]string{
		"a": `func TestA(t *testing.T) {}`,
		"b": `func TestA(t *testing.T) {}; func TestB(t *testing.T) {}`,
	})

	var out strings.Builder
	if err := run([]string{"-list", "./..."}, &out); err != nil || out.String() != "sample/b\nsample/a\n" {
		t.Errorf("got %q and %v", &out, err)
	}
}

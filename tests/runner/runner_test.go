package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const sampleSuite = `package suite
import "testing"
const Slow = "it takes long"
func System(t *testing.T, why string) { if testing.Short() { t.Skip(why + ", so make test-system runs it") } }
var Essential = System
`

// inModule makes a module with packages of one test file each, and goes there.
func inModule(t *testing.T, tests map[string]string) {
	t.Helper()
	files := map[string]string{
		"go.mod":         "module sample\n\ngo 1.26\n",
		"suite/suite.go": sampleSuite,
	}
	for name, body := range tests {
		files[name+"/a_test.go"] = "package " + filepath.Base(name) + "\nimport (\"testing\"; \"sample/suite\")\nvar _ = suite.System\n" + body
	}
	t.Chdir(t.TempDir())
	for name, text := range files {
		os.MkdirAll(filepath.Dir(name), 0o755)
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func expect(t *testing.T, output string, wanted, unwanted []string) {
	t.Helper()
	for _, text := range wanted {
		if !strings.Contains(output, text) {
			t.Errorf("%q is missing from:\n%s", text, output)
		}
	}
	for _, text := range unwanted {
		if strings.Contains(output, text) {
			t.Errorf("%q should not be in:\n%s", text, output)
		}
	}
}

func TestEachTestRunsInOneTarget(t *testing.T) {
	inModule(t, map[string]string{
		"both":   `func TestQuick(t *testing.T) { t.Log("chatter") }; func TestLong(t *testing.T) { suite.System(t, suite.Slow) }; func TestLonger(t *testing.T) { suite.System(t, suite.Slow) }`,
		"quick":  `func TestLongName(t *testing.T) {}; func TestTool(t *testing.T) { t.Log("first"); t.Skip("no strace") }`,
		"manual": `func TestMain(m *testing.M) { m.Run() }; func TestPage(t *testing.T) { suite.Essential(t, suite.Slow) }`,
		"fuzzed": `func FuzzInput(f *testing.F) { f.Fuzz(func(*testing.T, string) {}) }`,
		"unused": `func BenchmarkOnly(b *testing.B) { neverCompiled() }`,
	})
	var quick, essential, system strings.Builder
	if err := run([]string{"-vet=off", "./..."}, &quick); err != nil {
		t.Fatal(err, &quick)
	}
	expect(t, quick.String(), []string{
		"ok    sample/both ", "ok    sample/quick ", "ok    sample/fuzzed ", "skip  sample/manual ", "3 tests passed and 4 were skipped",
		"skipped 2 of 3 tests\n", "skipped 1 of 1 tests\n",
		"    2  it takes long, so make test-system runs it\n    1  it takes long, so make test-essential runs it\n    1  no strace\n",
	}, []string{"chatter", "failed", "sample/suite", "sample/unused", "TestLong"})
	names, err := os.ReadFile(skippedFile)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, string(names), []string{"sample/both\tTestLonger\tit takes long", "sample/manual\tTestPage\t", "sample/quick\tTestTool\tno strace\n"}, nil)

	if err := run([]string{"-essential", "-vet=off", "./..."}, &essential); err != nil {
		t.Fatal(err, &essential)
	}
	expect(t, essential.String(), []string{"ok    sample/manual ", "1 tests passed and 0 were skipped"}, []string{"sample/both"})
	if err := run([]string{"-system", "-vet=off", "./..."}, &system); err != nil {
		t.Fatal(err, &system)
	}
	expect(t, system.String(), []string{"ok    sample/both ", "2 tests passed and 0 were skipped"}, []string{"sample/quick", "sample/manual"})
}

func TestEveryKindOfFailureIsShown(t *testing.T) {
	inModule(t, map[string]string{
		"wrong":  `func TestGood(t *testing.T) { t.Log("chatter") }; func TestBad(t *testing.T) { t.Run("part", func(t *testing.T) { t.Error("two and two") }) }`,
		"crash":  `func TestCrash(t *testing.T) { go panic("out of range"); select {} }`,
		"broken": `func TestBroken(t *testing.T) { nowhere() }`,
	})
	var out strings.Builder
	if err := run([]string{"-vet=off", "./..."}, &out); err == nil {
		t.Error("the run counts as passed")
	}
	expect(t, out.String(), []string{"=== TestBad/part in sample/wrong\n", "two and two", "panic: out of range", "undefined: nowhere",
		"FAIL  sample/wrong ", "FAIL  sample/crash ", "FAIL  sample/broken ", "These failed:", "\n  sample/wrong TestBad\n"}, []string{"chatter"})
}

func TestASystemTestMustBeMarkedInItsOwnFunction(t *testing.T) {
	inModule(t, map[string]string{"hidden": `func start(t *testing.T) { suite.System(t, suite.Slow) }; func TestLong(t *testing.T) { start(t) }`})
	if _, err := findPackages([]string{"./..."}); err == nil || !strings.Contains(err.Error(), "outside a test function") {
		t.Errorf("got %v", err)
	}
}

func TestCostsAreFoundAndPrinted(t *testing.T) {
	inModule(t, map[string]string{
		"reads": `func TestCostOfAPage(t *testing.T) { t.Log("chatter"); t.Log("cost: 7 keys") }; func TestOther(t *testing.T) { t.Fail() }`,
		"quota": `func TestCostly(t *testing.T) { t.Fail() }`,
	})

	var out strings.Builder
	if err := run([]string{"-costs", "-vet=off", "./..."}, &out); err != nil {
		t.Fatal(err, &out)
	}
	expect(t, out.String(), []string{"7 keys\nok    sample/reads ", "1 tests passed"}, []string{"chatter", "sample/quota"})
}

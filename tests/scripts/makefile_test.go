package scripts

import (
	"os"
	"regexp"
	"testing"
)

// A list of tests falls behind when one is added or renamed, and nothing fails.
func TestTheMakefileAndCINameNoTest(t *testing.T) {
	selectsTests := regexp.MustCompile(`\b(Test|Benchmark|Fuzz|Example)[A-Z0-9_]\w*|\s-(test\.)?(run|skip)[ =].*`)
	for _, file := range []string{"Makefile", ".ci/run"} {
		text, err := os.ReadFile("../../" + file)
		if err != nil {
			t.Fatal(err)
		}

		for _, found := range selectsTests.FindAll(text, -1) {
			t.Errorf("%s has %q: give the test a mark of tests/testkit/suite instead", file, found)
		}
	}
}

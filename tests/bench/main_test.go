package main

import (
	"os"
	"strings"
	"testing"
)

func TestCommandLinesThatMeasureNothing(t *testing.T) {
	for line, want := range map[string]struct {
		code int
		text string
	}{
		"":                        {2, "backup-drill"},
		"cluster":                 {2, "Usage: bench NAME"},
		"updates -updates 1000":   {2, "multiple of 5000"},
		"scale -h":                {0, "-claims"},
		"scale -claim 5":          {2, "not defined: -claim"},
		"peers -only reads write": {2, `unexpected argument "write"`},
		"peers -etcd path":        {2, "run make bench-peers"},
		"peers -nodes 2":          {2, "must be 1 or 3"},
		"keys -claims 29":         {2, "at least 30"},
		"editions -nodes 0":       {2, "-nodes and -idle positive"},
		"updates -duration 9s":    {2, "at least 10s"},
		"scale -claims 1500":      {2, "multiples of 1000"},
		"scale -only load":        {2, "-only load"},
		"overload -cpus 0.001":    {2, "-cpus 0 or at least"},
		"overload -sdk python":    {2, "with -retries"},
		"data":                    {2, "-into"},
		"data airport":            {2, "not one of the sets airports,"},
		"recall":                  {2, "locomo10.json"},
		"recall no-such-folder":   {1, "bench recall: open no-such-folder"},
	} {
		var stderr strings.Builder
		if code := run(t.Context(), strings.Fields(line), &stderr); code != want.code || !strings.Contains(stderr.String(), want.text) {
			t.Errorf("bench %s: exit code %d, want %d and %q in:\n%s", line, code, want.code, want.text, &stderr)
		}
	}
}

func TestEveryBenchmarkHasHelpAndIsInTheREADME(t *testing.T) {
	page, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range benchmarks {
		var help strings.Builder
		if code := run(t.Context(), []string{b.name, "-h"}, &help); code != 0 || !strings.Contains(help.String(), "\n  -") {
			t.Errorf("bench %s -h: exit code %d:\n%s", b.name, code, &help)
		}
		if !strings.Contains(string(page), "\n| `"+b.name) {
			t.Errorf("README.md does not list %s", b.name)
		}
	}
}

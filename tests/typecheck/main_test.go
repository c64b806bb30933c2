package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestATestThatCompilesOnlyForLinuxIsFound(t *testing.T) {
	t.Chdir(t.TempDir())
	err := os.CopyFS(".", fstest.MapFS{
		"go.mod":    {Data: []byte("module example.com/p\n")},
		"p_test.go": {Data: []byte("package p\nimport \"syscall\"\nfunc thread() int { return syscall.Gettid() }\n")},
	})
	if err != nil {
		t.Fatal(err)
	}

	if err := check("linux", "amd64"); err != nil {
		t.Errorf("for Linux: %v", err)
	}
	if err := check("darwin", "arm64"); err == nil || !strings.Contains(err.Error(), "undefined: syscall.Gettid") {
		t.Errorf("for macOS: %v", err)
	}
}

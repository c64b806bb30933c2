package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestBadInputWritesNothing(t *testing.T) {
	t.Setenv("GNUPGHOME", t.TempDir())
	for flag, want := range map[string]string{
		"-version=1.2":                     "like 1.2.3",
		"-version=1.2.3+build":             "like 1.2.3",
		"-version=1.2.3-a/../b":            "like 1.2.3",
		"-platforms=linux/amd64,plan9/386": `"plan9/386": choose from [linux/amd64`,
		"-platforms=":                      "no platform",
		"-signing-key=nobody@example.com":  "gpg --list-secret-keys",
	} {
		dir := filepath.Join(t.TempDir(), "dist")
		r, err := parseFlags([]string{"-version=v1.2.3", "-output", dir, flag})
		if err == nil {
			err = r.build(t.Context())
		}
		expect(t, fmt.Sprint(err), want)
		if _, err := os.Stat(dir); err == nil {
			t.Errorf("%s: the output folder was created", flag)
		}
	}
}

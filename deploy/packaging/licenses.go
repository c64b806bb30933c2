package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var licenseName = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)`)

// thirdPartyLicenses collects the licences and notices of the modules that the
// programs contain, which most of them require of a binary distribution.
func (r *release) thirdPartyLicenses(ctx context.Context, p platform) (file, error) {
	const format = "{{with .Module}}{{if not .Main}}{{.Path}}@{{.Version}} {{.Dir}}{{end}}{{end}}"
	listing, err := r.runGo(ctx, p, "list", "-deps", "-f", format)
	if err != nil {
		return file{}, err
	}
	text := []byte("These programs contain the following Go modules. `go mod download MODULE@VERSION` fetches\n" +
		"the source of each. Go's standard library has the same licence as golang.org/x/sys.\n")
	for _, line := range slices.Compact(slices.Sorted(strings.Lines(string(listing)))) {
		name, dir, _ := strings.Cut(strings.TrimSpace(line), " ")
		entries, err := os.ReadDir(dir)
		if err != nil {
			return file{}, err
		}
		entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool { return e.IsDir() || !licenseName.MatchString(e.Name()) })
		if len(entries) == 0 {
			return file{}, fmt.Errorf("%s has no licence file: check that it may be distributed", name)
		}
		for _, entry := range entries {
			terms, err := os.ReadFile(filepath.Join(dir, entry.Name()))
			if err != nil {
				return file{}, err
			}
			text = fmt.Appendf(text, "\n===== %s: %s =====\n\n%s", name, entry.Name(), terms)
		}
	}
	return file{name: "THIRD_PARTY_LICENSES", mode: readable, data: text}, nil
}

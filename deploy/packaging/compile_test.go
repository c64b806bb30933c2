package main

import (
	"testing"

	"golang.org/x/tools/go/packages"
)

// Compiling takes minutes for each platform, type-checking seconds. With the Linux
// build of TestRelease, these two cover every system and both architectures.
func TestOtherPlatformsTypeCheck(t *testing.T) {
	t.Parallel()
	for _, p := range []platform{{"darwin", "arm64"}, {"windows", "arm64"}} {
		config := &packages.Config{
			Context: t.Context(), Dir: "../..", Env: p.environment(),
			Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedModule,
		}
		programs, err := packages.Load(config, p.packages()...)
		must(t, err)
		if n := packages.PrintErrors(programs); n > 0 || len(programs) != len(p.programs()) {
			t.Errorf("%s: %d errors in %d programs", p, n, len(programs))
		}
	}
}

func TestEveryPlatformHasItsLicenses(t *testing.T) {
	t.Parallel()
	r := &release{source: "../.."}
	for _, p := range allPlatforms {
		licenses, err := r.thirdPartyLicenses(t.Context(), p)
		must(t, err)
		expect(t, string(licenses.data), "===== github.com/spf13/cobra@v", "Apache License")
	}
}

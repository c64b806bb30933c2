package scripts

import "testing"

func TestGitForWindowsKeepsTheLineEndsOfScripts(t *testing.T) {
	s := newShell(t, ".gitattributes")
	got, _ := s.run(t.TempDir(), `git init -q
		cp "$CHECKOUT/.gitattributes" .
		mkdir testdata
		echo line | tee Makefile run a.sh >testdata/b.sh
		git add .
		git -c core.autocrlf=true checkout-index --all --prefix=windows/
		cat windows/{Makefile,run,a.sh,testdata/b.sh}`)
	matches(t, got, `^(line\n){4}\z`)
}

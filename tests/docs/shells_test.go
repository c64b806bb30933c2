package docs

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A pitfall is shell code that works in the bash and the tools of Linux, but not in those of macOS.
type pitfall struct {
	pattern *regexp.Regexp
	advice  string
}

var (
	// These apply to code without its quoted text.
	zshPitfalls = []pitfall{
		{regexp.MustCompile(`(?m)(^|[ \t;])#.*`), "zsh has no comments at the prompt, so say it in the text"},
		{regexp.MustCompile(`\S*[\w/.][?[]\S*`), "zsh refuses a pattern that matches no file, so quote it"},
		{regexp.MustCompile(`\bin \$\w+ *[;\n]`), "zsh does not split a variable into words, so use an array"},
		{regexp.MustCompile(`\$\w+:[a-zA-Z]`), "zsh reads the letter as a modifier, so put the name in braces"},
		sedInPlace,
	}
	sedInPlace = pitfall{regexp.MustCompile(`\bsed( -\w+)* -i `), "BSD sed needs a suffix, as in -i.bak"}

	scriptPitfalls = []pitfall{
		{regexp.MustCompile(`\b(mapfile|readarray|coproc|BASHPID|EPOCHSECONDS|globstar|wait -n)\b|\b(declare|local) -[Agn]\b`), "bash 3.2 lacks it"},
		{regexp.MustCompile(`\$\{\w+(,|\^|@[A-Z]|\[-)|\|&|&>>|;&|\[\[ -v `), "bash 3.2 lacks this syntax"},
		{regexp.MustCompile(`\bsed( -\w+)* '[^']*[;{][a-z]\}`), "BSD sed needs a semicolon before the brace"},
		{regexp.MustCompile(`\bsed( -n)? '(0,|[^']*\\[sw|+?])`), "only GNU sed has it"},
		sedInPlace,
	}
)

func pitfallsIn(code string, pitfalls []pitfall) (found []string) {
	for _, p := range pitfalls {
		for _, match := range p.pattern.FindAllString(code, -1) {
			found = append(found, strings.TrimSpace(match)+": "+p.advice)
		}
	}
	return found
}

var (
	hereDocument = regexp.MustCompile(`(?ms)<< ?'?[A-Z]+\b.*?^ *[A-Z]+$`)
	quotedText   = regexp.MustCompile(`\\.|'[^']*'|"(\\.|[^"\\])*"|\$\{[^}]*\}`)
	shellBlock   = regexp.MustCompile("(?ms)^ *```(?:sh|bash|shell)\n(.*?)^ *```")
	emptyArray   = regexp.MustCompile(`\b(\w+)=\(\)`)
)

// pitfallsWhenPasted checks commands that a reader pastes into an interactive zsh.
func pitfallsWhenPasted(commands string) []string {
	commands = hereDocument.ReplaceAllString(commands, "")
	return pitfallsIn(quotedText.ReplaceAllString(commands, "''"), zshPitfalls)
}

// pitfallsOfScript checks a script that bash 3.2 runs with BSD sed.
func pitfallsOfScript(script string) []string {
	found := pitfallsIn(script, scriptPitfalls)
	for _, m := range emptyArray.FindAllStringSubmatch(script, -1) {
		if strings.Contains(script, ` "${`+m[1]+`[@]}"`) {
			found = append(found, m[0]+": with set -u, bash 3.2 fails on an empty array, so give it a first element")
		}
	}
	return found
}

func TestCommandsCanBePastedIntoZsh(t *testing.T) {
	typed := typedCommands(t)
	for _, page := range files(t, isPage) {
		commands := typed[page]
		for _, m := range shellBlock.FindAllStringSubmatch(read(t, page), -1) {
			commands = append(commands, m[1])
		}

		for _, command := range commands {
			for _, found := range pitfallsWhenPasted(command) {
				t.Errorf("%s: %s", page, found)
			}
		}
	}
}

func TestScriptsAvoidWhatMacOSLacks(t *testing.T) {
	needDebian := []string{".ci/steps.sh", "scripts/debian-programs.sh", "scripts/with-docker.sh"}
	for _, script := range files(t, func(p string) bool { return filepath.Ext(p) == ".sh" && !slices.Contains(needDebian, p) }) {
		for _, found := range pitfallsOfScript(read(t, script)) {
			t.Errorf("%s: %s", script, found)
		}
	}
}

func TestPitfallsAreFound(t *testing.T) {
	for _, c := range []struct {
		check        func(string) []string
		wrong, right string
	}{
		{pitfallsWhenPasted, "make up  # the node's port", `stemectl ask "Pier #4" depth`},
		{pitfallsWhenPasted, "# first\nmake up", "cat >file <<END\n# first\nEND\n"},
		{pitfallsWhenPasted, "curl localhost/v1/query?limit=1", "curl 'localhost/v1/query?limit=1'; echo $?"},
		{pitfallsWhenPasted, "pip install .[local]", `pip install ".[local]"`},
		{pitfallsWhenPasted, "for n in $all; do :; done", `for n in "${all[@]}"; do :; done`},
		{pitfallsWhenPasted, "scp file $node:tmp", "scp file ${node}:tmp"},
		{pitfallsWhenPasted, "sed -i 1d file", `ssh db1 "sed -i 1d file"`},
		{pitfallsOfScript, `flags=(); run "${flags[@]}"`, `command=(run); exec "${command[@]}"`},
		{pitfallsOfScript, "mapfile -t lines", "read -r line"},
		{pitfallsOfScript, "echo ${name,,}", "echo ${name:-a,b}"},
		{pitfallsOfScript, "sed -n '2{s/a/b/;p}'", "sed -n '2{s/a/b/;p;}'"},
		{pitfallsOfScript, `sed 's/a\+/b/'`, `sed 's/a\{1,\}/b/'`},
	} {
		if len(c.check(c.wrong)) == 0 {
			t.Errorf("%q passes", c.wrong)
		}
		if found := c.check(c.right); len(found) > 0 {
			t.Errorf("%q is refused: %q", c.right, found)
		}
	}
}

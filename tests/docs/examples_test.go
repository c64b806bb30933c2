package docs

import (
	"regexp"
	"strings"
	"testing"
)

// No test runs that page, so its code is copied from the examples of the package.
func TestTheGoCodeOfTheSDKGuideIsFromItsExamples(t *testing.T) {
	const original = "client/example_test.go"
	text, blocks := read(t, original), fence.FindAllString(read(t, "docs/use/go-sdk.md"), -1)
	if len(blocks) == 0 {
		t.Errorf("nothing is copied from %s", original)
	}

	for line := range strings.Lines(strings.Join(blocks, "\n")) {
		if !strings.HasPrefix(line, "```") && !strings.Contains(text, strings.TrimSpace(line)+"\n") {
			t.Errorf("%s does not have the line %q", original, line)
		}
	}
}

func TestTheGoCodeOfTheApplicationGuideIsThePriceTrackers(t *testing.T) {
	var code string
	for _, name := range []string{"main", "handlers", "prices", "cache", "service_test"} {
		code += read(t, "cmd/price-tracker/"+name+".go")
	}
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(read(t, "docs/start/application.md"), -1)
	if len(blocks) == 0 {
		t.Fatal("the guide has no Go code")
	}

	for _, block := range blocks {
		for line := range strings.Lines(block[1]) {
			if !strings.Contains(code, strings.TrimSpace(line)+"\n") {
				t.Errorf("cmd/price-tracker does not have the line %q", line)
			}
		}
	}
}

func TestTheReadmeIsShort(t *testing.T) {
	if words := len(strings.Fields(read(t, "README.md"))); words > 1000 {
		t.Errorf("the README has %d words; move some into the manual", words)
	}
}

// The API and the outputs keep their older names, so only prose is checked.
func TestTheManualHasOneWordForOneThing(t *testing.T) {
	older := regexp.MustCompile(`(?i)\b(conflicts|entity(?: resolution)?|entities|decays?|fades?|faded|withdraws?|withdrawn|withdrawals?)\b`)
	for _, page := range files(t, func(p string) bool {
		// The reference follows the names of the API, and the page on MCP describes another server's entities.
		return p == "README.md" || isPage(p) && strings.HasPrefix(p, "docs/") && !strings.HasPrefix(p, "docs/reference/") && p != "docs/use/mcp.md"
	}) {
		for _, word := range older.FindAllString(prose(read(t, page)), -1) {
			if strings.EqualFold(word, "entity resolution") { // the usual term for matching
				continue
			}

			t.Errorf("%s says %q; the glossary has dispute, subject, ageing and retract", page, word)
		}
	}
}

var (
	consoleBlock = regexp.MustCompile("(?ms)^```console$.*?^```")
	typedCommand = regexp.MustCompile(`(?m)^\$ ((?:.*\\\n)*.*)`)
)

// typedCommands returns the commands of the console blocks of the README and the manual, by page.
func typedCommands(t *testing.T) map[string][]string {
	t.Helper()
	commands := map[string][]string{}
	for _, page := range files(t, func(p string) bool { return p == "README.md" || isPage(p) && strings.HasPrefix(p, "docs/") }) {
		for _, block := range consoleBlock.FindAllString(read(t, page), -1) {
			for _, m := range typedCommand.FindAllStringSubmatch(block, -1) {
				commands[page] = append(commands[page], m[1])
			}
		}
	}
	if len(commands) == 0 {
		t.Fatal("no page has a console block")
	}
	return commands
}

func TestExamplesShowTheirWholeOutput(t *testing.T) {
	hiding := regexp.MustCompile(`/dev/null|2>&1|(?:^|[|;&(])\s*(?:sed|grep|head|tail|cut|awk)\b`)
	for page, commands := range typedCommands(t) {
		for _, command := range commands {
			if found := hiding.FindString(command); found != "" {
				t.Errorf("%s hides output with %q; choose an example that can be shown whole: %s", page, found, command)
			}
		}
	}
}

// Older names such as "stemectl alias" still work, but a reader does not find them in the help.
func TestExamplesNameCommandsAsTheHelpDoes(t *testing.T) {
	reference := read(t, "docs/reference/cli.md")
	called := regexp.MustCompile(`\bstemectl [a-z][a-z-]*`)
	for page, commands := range typedCommands(t) {
		for _, command := range commands {
			for _, name := range called.FindAllString(command, -1) {
				if !strings.Contains(reference, "\n### "+name+"\n") {
					t.Errorf("%s runs %q, which the help lists under another name: %s", page, name, command)
				}
			}
		}
	}
}

package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

var completionPaths = []struct{ shell, path string }{
	{"bash", "bash-completion/completions/%s"},
	{"fish", "fish/vendor_completions.d/%s.fish"},
	{"zsh", "zsh/site-functions/_%s"},
	{"powershell", "stemedb/%s-completion.ps1"},
}

// manuals returns the man pages and completions of each program. It asks the programs
// themselves, built for this machine, so the pages cannot drift from --help.
func (r *release) manuals(ctx context.Context) (map[string][]file, error) {
	host := platform{runtime.GOOS, runtime.GOARCH}
	dir, err := r.compile(ctx, host)
	if err != nil {
		return nil, err
	}
	manuals := map[string][]file{}
	for _, program := range host.programs() {
		files, err := r.manPages(ctx, dir, command{words: []string{program}})
		if err != nil {
			return nil, err
		}
		for _, completion := range completionPaths {
			script, err := runProgram(ctx, dir, program, "completion", completion.shell)
			if err != nil {
				return nil, err
			}
			files = append(files, file{name: fmt.Sprintf(completion.path, program), mode: readable, data: script})
		}
		manuals[program] = files
	}
	return manuals, nil
}

// manPages returns the pages of a command and of all commands below it.
func (r *release) manPages(ctx context.Context, dir string, c command) ([]file, error) {
	help, err := runProgram(ctx, dir, slices.Concat(c.words, []string{"--help"})...)
	if err != nil {
		return nil, err
	}
	// Pages built on macOS must equal those built on Linux.
	text := strings.ReplaceAll(string(help), "~/Library/Application Support", "~/.config")
	page, subcommands := r.manPage(c, text)
	compressed, err := gzipped([]byte(page))
	if err != nil {
		return nil, err
	}
	pages := []file{{name: "man/man1/" + c.pageName() + ".1.gz", mode: readable, data: compressed}}
	for _, subcommand := range subcommands {
		more, err := r.manPages(ctx, dir, subcommand)
		if err != nil {
			return nil, err
		}
		pages = append(pages, more...)
	}
	return pages, nil
}

func runProgram(ctx context.Context, dir string, words ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, filepath.Join(dir, words[0]), words[1:]...)
	cmd.Env = []string{"HOME=~"} // the defaults of some flags come from the environment
	return output(cmd)
}

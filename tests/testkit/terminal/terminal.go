package terminal

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/creack/pty"
)

// The terminal has the size of a large window.
const (
	Columns = 120
	rows    = 50
)

// Run runs a command with its standard output and standard error on a terminal. The standard input stays what the
// caller has set. The error is that of cmd.Wait, unless the terminal has failed.
func Run(cmd *exec.Cmd) (screen string, err error) { return run(cmd, false) }

// run is Run, with the standard input on the terminal too if the command is typed.
func run(cmd *exec.Cmd, typed bool) (screen string, err error) {
	ours, theirs, err := pty.Open()
	if err != nil {
		return "", fmt.Errorf("open a pseudo-terminal: %w", err)
	}
	defer ours.Close()
	cmd.Stdout, cmd.Stderr = theirs, theirs
	if typed {
		cmd.Stdin = theirs
	}
	err = pty.Setsize(ours, &pty.Winsize{Cols: Columns, Rows: rows})
	if err == nil {
		err = cmd.Start()
	}
	err = errors.Join(err, theirs.Close())
	if err != nil {
		return "", err
	}
	written, err := io.ReadAll(ours)
	if errors.Is(err, syscall.EIO) { // how Linux says that the last writer has gone
		err = nil
	}
	return Screen(string(written)), errors.Join(err, cmd.Wait())
}

// Screen returns the text that stays visible. What follows a carriage return overwrites the start of its line.
func Screen(written string) string {
	lines := strings.Split(written, "\n")
	for i, line := range lines {
		var visible []rune
		for part := range strings.SplitSeq(line, "\r") {
			over := []rune(part)
			visible = append(over, visible[min(len(over), len(visible)):]...)
		}
		lines[i] = strings.TrimRight(string(visible), " ")
	}
	return strings.Join(lines, "\n")
}

// Main is a program that runs its arguments on a terminal, prints the screen and ends with their exit code.
// Scripts of tests call it as "exec terminal PROGRAM ARGUMENT...".
func Main() { runArguments(false) }

// Typed is Main with the standard input on the terminal too, as for a line that a person has typed. Nobody answers
// a prompt there. Scripts of tests call it as "exec typed PROGRAM ARGUMENT...".
func Typed() { runArguments(true) }

func runArguments(typed bool) {
	cmd := exec.Command(os.Args[1], os.Args[2:]...)
	cmd.Stdin = os.Stdin
	screen, err := run(cmd, typed)
	fmt.Print(screen)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		os.Exit(exit.ExitCode())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "terminal:", err)
		os.Exit(1)
	}
}

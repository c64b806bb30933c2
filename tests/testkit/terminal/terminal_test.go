package terminal

import (
	"errors"
	"os/exec"
	"testing"
)

func TestScreen(t *testing.T) {
	for written, want := range map[string]string{
		"one\r\ntwo\r\n":             "one\ntwo\n",
		"\r10 %\r100 %\r\n":          "100 %\n",
		"\rloading\r       \rdone\n": "done\n",
		"größer\rkl":                 "klößer",
	} {
		if got := Screen(written); got != want {
			t.Errorf("%q shows as %q, want %q", written, got, want)
		}
	}
}

func TestAProgramFindsATerminal(t *testing.T) {
	screen, err := Run(exec.Command("sh", "-c", "test -t 1 && echo out; test -t 2 && echo err >&2; exit 3"))
	exit, failed := errors.AsType[*exec.ExitError](err)
	if screen != "out\nerr\n" || !failed || exit.ExitCode() != 3 {
		t.Errorf("the screen shows %q, and the error is %v", screen, err)
	}
}

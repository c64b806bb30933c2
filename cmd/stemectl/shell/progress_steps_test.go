package shell

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestALongStepShowsOnlyOnATerminal(t *testing.T) {
	for terminal, want := range map[bool]string{
		true:  "\rreading, 0 s\rreading, 1 s: 7 rows\r\ra note\n\rreading, 1 s: 7 rows\r\r",
		false: "a note\n",
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			m := NewMeter(&out)
			m.terminal = terminal
			m.During("a short step")()
			done := m.During("reading")
			time.Sleep(600 * time.Millisecond)
			m.Detail("%d rows", 7)
			time.Sleep(600 * time.Millisecond)
			fmt.Fprintln(m, "a note")
			time.Sleep(600 * time.Millisecond)
			done()
			if got := regexp.MustCompile(` +\r`).ReplaceAllString(out.String(), "\r"); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

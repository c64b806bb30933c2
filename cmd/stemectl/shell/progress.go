package shell

import (
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/term"
)

// Terminal is what a person watches, nil if w is none.
func Terminal(w io.Writer) *os.File {
	file, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return nil
	}
	return file
}

// Counter keeps one line on a terminal up to date; elsewhere it is silent.
type Counter struct {
	file  *os.File // nil if it is silent
	what  string
	began time.Time
	last  time.Time
}

func ProgressOf(w io.Writer, what string) *Counter {
	return &Counter{file: Terminal(w), what: what, began: time.Now()}
}

// Show writes a number and its rate, not more often than anyone reads it.
func (c *Counter) Show(n int) {
	const pause = 100 * time.Millisecond
	if c.file == nil || time.Since(c.last) < pause {
		return
	}
	c.last = time.Now()
	fmt.Fprintf(c.file, "\r%d %s, %.0f/s ", n, c.what, float64(n)/max(time.Since(c.began).Seconds(), 0.001))
}

func (c *Counter) Finish() {
	if c.file != nil && !c.last.IsZero() {
		fmt.Fprintln(c.file)
	}
}

// ImportMeter shows the share that is done and the time left: on a terminal in one
// line that changes, elsewhere in a line every few seconds.
type ImportMeter struct {
	out         io.Writer
	unit        string
	terminal    bool
	lineOpen    bool
	began, last time.Time
}

func NewImportMeter(out io.Writer, unit string) *ImportMeter {
	return &ImportMeter{out: out, unit: unit, terminal: Terminal(out) != nil, began: time.Now(), last: time.Now()}
}

// Show takes what this run has done, and what an earlier one had.
func (m *ImportMeter) Show(done, skipped, total int) {
	pause, layout := 5*time.Second, "%s\n"
	if m.terminal {
		pause, layout = 100*time.Millisecond, "\r%-70s"
	}
	left := max(total-done-skipped, 0)
	if final := left == 0 && m.lineOpen; done == 0 || time.Since(m.last) < pause && !final {
		return
	}
	m.last, m.lineOpen = time.Now(), m.terminal
	rate := float64(done) / time.Since(m.began).Seconds()
	fmt.Fprintf(m.out, layout, fmt.Sprintf("%d %% (%d of %d %s), %.0f/s, %s left",
		100*(total-left)/total, total-left, total, m.unit, rate, time.Duration(float64(left)/rate)*time.Second))
}

// EndLine ends the progress line, so that other output can follow.
func (m *ImportMeter) EndLine() {
	if m.lineOpen {
		fmt.Fprintln(m.out)
		m.lineOpen = false
	}
}

// Progress shows how much of a backup has come: on a terminal one line that
// changes, elsewhere a line for each tenth.
type Progress struct {
	out      io.Writer
	terminal bool
	size     int64
	shown    int64 // tenths, or bytes where the size is not known
}

func NewProgress(out io.Writer, size int64) *Progress {
	return &Progress{out: out, size: size, terminal: Terminal(out) != nil}
}

const mebibyte = 1 << 20

func (p *Progress) Show(bytes int64) {
	of := ""
	step := bytes / (64 * mebibyte)
	if p.size > 0 {
		of = fmt.Sprintf(" of %d MiB (%d %%)", p.size/mebibyte, 100*bytes/p.size)
		step = 10 * bytes / p.size
	}
	switch {
	case p.terminal:
		fmt.Fprintf(p.out, "\rreceived %d MiB%s", bytes/mebibyte, of)
	case step > p.shown:
		fmt.Fprintf(p.out, "received %d MiB%s\n", bytes/mebibyte, of)
	}
	p.shown = max(step, p.shown)
}

func (p *Progress) End() {
	if p.terminal {
		fmt.Fprintln(p.out)
	}
}

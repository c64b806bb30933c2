package main

import (
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/term"
)

// terminal is what a person watches, nil if w is none.
func terminal(w io.Writer) *os.File {
	file, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return nil
	}
	return file
}

// counter keeps one line on a terminal up to date; elsewhere it is silent.
type counter struct {
	file  *os.File // nil if it is silent
	what  string
	began time.Time
	last  time.Time
}

func progressOf(w io.Writer, what string) *counter {
	return &counter{file: terminal(w), what: what, began: time.Now()}
}

// show writes a number and its rate, not more often than anyone reads it.
func (c *counter) show(n int) {
	const pause = 100 * time.Millisecond
	if c.file == nil || time.Since(c.last) < pause {
		return
	}
	c.last = time.Now()
	fmt.Fprintf(c.file, "\r%d %s, %.0f/s ", n, c.what, float64(n)/max(time.Since(c.began).Seconds(), 0.001))
}

func (c *counter) finish() {
	if c.file != nil && !c.last.IsZero() {
		fmt.Fprintln(c.file)
	}
}

// importMeter shows the share that is done and the time left: on a terminal in one
// line that changes, elsewhere in a line every few seconds.
type importMeter struct {
	out         io.Writer
	unit        string
	terminal    bool
	lineOpen    bool
	began, last time.Time
}

func newImportMeter(out io.Writer, unit string) *importMeter {
	return &importMeter{out: out, unit: unit, terminal: terminal(out) != nil, began: time.Now(), last: time.Now()}
}

// show takes what this run has done, and what an earlier one had.
func (m *importMeter) show(done, skipped, total int) {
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

// endLine ends the progress line, so that other output can follow.
func (m *importMeter) endLine() {
	if m.lineOpen {
		fmt.Fprintln(m.out)
		m.lineOpen = false
	}
}

// progress shows how much of a backup has come: on a terminal one line that
// changes, elsewhere a line for each tenth.
type progress struct {
	out      io.Writer
	terminal bool
	size     int64
	shown    int64 // tenths, or bytes where the size is not known
}

func newProgress(out io.Writer, size int64) *progress {
	return &progress{out: out, size: size, terminal: terminal(out) != nil}
}

const mebibyte = 1 << 20

func (p *progress) show(bytes int64) {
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

func (p *progress) end() {
	if p.terminal {
		fmt.Fprintln(p.out)
	}
}

package shell

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/load/timing"
)

// Meter shows the progress of a long command: on a terminal in one line that changes and is erased
// at the end, and elsewhere in a new line every few seconds. Write, Detail and EndLine are safe for concurrent use.
type Meter struct {
	out                io.Writer
	terminal, lineOpen bool
	pause              time.Duration
	began, last        time.Time
	step               int64 // the last that Received has shown

	mu sync.Mutex
	// status says that the terminal shows a line of During, and detail is what that adds.
	status bool
	detail string
}

func NewMeter(out io.Writer) *Meter {
	m := &Meter{out: out, terminal: IsTerminal(out), pause: 5 * time.Second, began: time.Now()}
	if m.terminal {
		m.pause = 100 * time.Millisecond
	}
	return m
}

// Show shows a line, but not more often than anyone reads it.
func (m *Meter) Show(format string, args ...any) {
	if time.Since(m.last) >= m.pause {
		m.print(fmt.Sprintf(format, args...))
	}
}

func (m *Meter) print(line string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.last, m.lineOpen = time.Now(), m.terminal
	if m.terminal {
		fmt.Fprintf(m.out, "\r%-*.*s", statusWidth, statusWidth, line)
	} else {
		fmt.Fprintln(m.out, line)
	}
}

// EndLine erases the line that changes, so that other output can follow.
func (m *Meter) EndLine() { _, _ = m.Write(nil) }

// Write prints whole lines, in place of the line that changes.
func (m *Meter) Write(p []byte) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.eraseLine()
	return m.out.Write(p)
}

func (m *Meter) eraseLine() {
	if m.status || m.lineOpen {
		fmt.Fprintf(m.out, "\r%*s\r", statusWidth, "")
		m.status, m.lineOpen = false, false
	}
}

// Prompt asks a question, and shows no progress until it is answered.
func (m *Meter) Prompt(cmd *cobra.Command, question string) (string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.eraseLine()
	return Prompt(cmd, question)
}

// statusWidth fits any terminal, on which a longer line would wrap and could not be replaced.
const statusWidth = 70

// During shows on a terminal that a long step runs, until done is called. Other output must go through Write meanwhile.
func (m *Meter) During(step string) (done func()) {
	if !m.terminal {
		return func() {}
	}
	m.Detail("")
	ctx, stop := context.WithCancel(context.Background())
	var shower sync.WaitGroup
	began := time.Now()
	shower.Go(func() {
		for timing.Sleep(ctx, time.Second/2) == nil {
			m.mu.Lock()
			if !m.lineOpen {
				line := printable(fmt.Sprintf("%s, %d s%s", step, time.Since(began)/time.Second, m.detail))
				fmt.Fprintf(m.out, "\r%-*.*s", statusWidth, statusWidth, line)
				m.status = true
			}
			m.mu.Unlock()
		}
	})
	return func() {
		stop()
		shower.Wait()
		m.EndLine()
	}
}

// Detail says how far the step of During has come.
func (m *Meter) Detail(format string, args ...any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.detail = fmt.Sprintf(format, args...)
	if m.detail != "" {
		m.detail = ": " + m.detail
	}
}

// Count shows a number and its rate, but only on a terminal, and not if the work is over at once.
func (m *Meter) Count(n int, unit string) {
	if m.terminal && time.Since(m.began) >= time.Second/2 {
		m.Show("%d %s, %.0f/s", n, unit, float64(n)/time.Since(m.began).Seconds())
	}
}

// Share shows the share that is done and the time left, unless the work is over at once. It takes
// what this run has done, and what an earlier one had.
func (m *Meter) Share(done, skipped, total int, unit string) {
	if done == 0 || time.Since(m.began) < m.pause {
		return
	}
	left, rate := max(total-done-skipped, 0), float64(done)/time.Since(m.began).Seconds()
	m.Show("%d %% (%d of %d %s), %.0f/s, %s left",
		100*(total-left)/max(total, 1), total-left, total, unit, rate, time.Duration(float64(left)/rate)*time.Second)
}

// Received shows how much of a download has come. Outside a terminal it prints a line for each
// tenth, or for each 64 MiB if the size is not known.
func (m *Meter) Received(bytes, size int64) {
	const mebibyte = 1 << 20
	line, step := fmt.Sprintf("received %d MiB", bytes/mebibyte), bytes/(64*mebibyte)
	if size > 0 {
		line, step = fmt.Sprintf("%s of %d MiB (%d %%)", line, size/mebibyte, 100*bytes/size), 10*bytes/size
	}
	if m.terminal || step > m.step {
		m.step = step
		m.print(line)
	}
}

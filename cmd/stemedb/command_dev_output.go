package main

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"sync"
)

// lineWriter prints whole lines of several nodes without mixing them.
type lineWriter struct {
	mu  sync.Mutex
	out io.Writer
	// While it is holding, the lines of the nodes wait in held.
	holding bool
	held    []string
}

func (w *lineWriter) print(name, line string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	fmt.Fprintf(w.out, "%s | %s\n", name, line)
}

// log prints or holds a line of a node.
func (w *lineWriter) log(name, line string) {
	w.mu.Lock()
	defer w.mu.Unlock()

	line = name + " | " + line
	if w.holding {
		w.held = append(w.held, line)
		return
	}
	fmt.Fprintln(w.out, line)
}

func (w *lineWriter) hold() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.holding = true
}

// release stops holding, and prints the lines that have waited. If obsolete is not nil, it leaves out those for which it is true.
func (w *lineWriter) release(obsolete func(line string) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, line := range w.held {
		if obsolete == nil || !obsolete(line) {
			fmt.Fprintln(w.out, line)
		}
	}
	w.holding, w.held = false, nil
}

// isAboutForming reports whether a line tells how the nodes have looked for each other and elected a leader.
// Every start has such warnings, and they mean nothing once the cluster is ready.
func isAboutForming(line string) bool {
	return strings.Contains(line, " component=raft") || strings.Contains(line, "not yet part of a healthy cluster")
}

// prefixWriter passes whole lines on, with a name before each.
type prefixWriter struct {
	name    string
	to      *lineWriter
	pending []byte
}

// Write implements io.Writer.
func (w *prefixWriter) Write(p []byte) (int, error) {
	w.pending = append(w.pending, p...)
	for {
		line, rest, whole := bytes.Cut(w.pending, []byte("\n"))
		if !whole {
			return len(p), nil
		}
		w.to.log(w.name, string(line))
		w.pending = rest
	}
}

// Close prints a last line that has no end.
func (w *prefixWriter) Close() error {
	if len(w.pending) > 0 {
		w.to.log(w.name, string(w.pending))
		w.pending = nil
	}
	return nil
}

package logdedup

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"sync"
	"time"
)

const (
	// interval is how often the repeats of a line are reported.
	interval = time.Minute
	// maxLines bounds the lines that are counted at one time. Further ones pass.
	maxLines = 1024
)

var (
	// port matches that of a client, which libraries also put into their messages.
	port = regexp.MustCompile(`:\d+\b`)
	// volatile matches the ports of one connection, and durations, in an error.
	volatile = regexp.MustCompile(`:\d+->\S+|\b(\d[\d.]*(ns|µs|ms|s|m|h))+\b`)
)

// Handler is a slog.Handler that counts repeated warnings and errors.
type Handler struct {
	next  slog.Handler
	scope string // the logger's own attributes and groups
	seen  *seen  // shared with derived handlers
}

type seen struct {
	mu    sync.Mutex
	lines map[string]*line
}

// line is one that was written recently.
type line struct {
	next    slog.Handler
	timer   *time.Timer
	latest  slog.Record
	repeats int
}

// New returns a Handler that writes to next.
func New(next slog.Handler) *Handler {
	return &Handler{next: next, seen: &seen{lines: map[string]*line{}}}
}

// Enabled implements slog.Handler.
func (h *Handler) Enabled(ctx context.Context, level slog.Level) bool {
	return h.next.Enabled(ctx, level)
}

// WithAttrs implements slog.Handler.
func (h *Handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &Handler{scope: h.scope + fmt.Sprint(attrs), next: h.next.WithAttrs(attrs), seen: h.seen}
}

// WithGroup implements slog.Handler.
func (h *Handler) WithGroup(name string) slog.Handler {
	return &Handler{scope: h.scope + name + ".", next: h.next.WithGroup(name), seen: h.seen}
}

// Handle implements slog.Handler.
func (h *Handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelWarn && !h.next.Enabled(ctx, slog.LevelDebug) {
		if key, ok := h.key(r); ok && h.seen.count(key, r, h.next) {
			return nil
		}
	}
	return h.next.Handle(ctx, r)
}

// Flush writes the counts that are pending. Call it before the process ends.
func (h *Handler) Flush() {
	h.seen.mu.Lock()
	defer h.seen.mu.Unlock()
	for _, l := range h.seen.lines {
		l.report()
	}
}

// key is what a line shares with its repeats. ok is false if it must always be written.
func (h *Handler) key(r slog.Record) (key string, ok bool) {
	parts := []string{h.scope, r.Level.String(), port.ReplaceAllString(r.Message, "")}
	for attr := range r.Attrs {
		switch attr.Key {
		case "request_id":
			return "", false
		case "term", "time", "backoff time", "next", "retry_in", "failures":
		case "remote":
			parts = append(parts, port.ReplaceAllString(attr.String(), ""))
		case "error":
			parts = append(parts, volatile.ReplaceAllString(attr.String(), ""))
		default:
			parts = append(parts, attr.String())
		}
	}
	return strings.Join(parts, "\x00"), true
}

// count notes a record and reports whether it is a repeat.
func (s *seen) count(key string, r slog.Record, next slog.Handler) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l := s.lines[key]; l != nil {
		l.latest = r.Clone()
		l.repeats++
		return true
	}
	if len(s.lines) < maxLines {
		s.lines[key] = &line{next: next, timer: time.AfterFunc(interval, func() { s.endInterval(key) })}
	}
	return false
}

func (s *seen) endInterval(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.lines[key]
	if l.repeats == 0 {
		delete(s.lines, key)
		return
	}
	l.report()
	l.timer.Reset(interval)
}

func (l *line) report() {
	if l.repeats == 0 {
		return
	}
	l.latest.AddAttrs(slog.Time("last_seen", l.latest.Time), slog.Int("repeated", l.repeats))
	l.latest.Time, l.repeats = time.Now(), 0
	_ = l.next.Handle(context.Background(), l.latest) // there is nowhere to report a log that fails
}

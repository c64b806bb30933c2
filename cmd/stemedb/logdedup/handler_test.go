package logdedup

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestLastingFailureIsReportedOnceAndThenCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		handler := New(slog.NewTextHandler(&out, nil))
		fail := func(times int) {
			for i := range times {
				slog.New(handler).With("component", "raft").Error("no heartbeat", "peer", "n2", "term", i,
					"error", fmt.Errorf("read 127.0.0.1:%d->127.0.0.1:18182: silent for %d.5s", 40000+i, i))
			}
		}
		wantOneLine := func(ending string) {
			t.Helper()
			synctest.Wait()
			handler.seen.mu.Lock() // timers write under this lock
			defer handler.seen.mu.Unlock()
			if got := out.String(); strings.Count(got, "\n") != 1 || !strings.HasSuffix(got, ending+"\n") {
				t.Errorf("want one line that ends with %s, got %q", ending, got)
			}
			out.Reset()
		}
		fail(200)
		wantOneLine(`for 0.5s"`)
		time.Sleep(interval)
		wantOneLine("repeated=199")
		fail(7)
		time.Sleep(3 * interval)
		wantOneLine("repeated=7")
		fail(3) // a new outage
		wantOneLine(`for 0.5s"`)
		handler.Flush()
		wantOneLine("repeated=2")
	})
}

func TestOtherLinesPass(t *testing.T) {
	const lines = maxLines + 10
	for name, tc := range map[string]struct {
		level slog.Level
		write func(log *slog.Logger, i int)
	}{
		"other peers":   {slog.LevelInfo, func(l *slog.Logger, i int) { l.Warn("x", "peer", fmt.Sprint("host:", i)) }},
		"other causes":  {slog.LevelInfo, func(l *slog.Logger, i int) { l.Warn("x", "error", fmt.Errorf("dial host:%d", i)) }},
		"other loggers": {slog.LevelInfo, func(l *slog.Logger, i int) { l.With("use", i).Warn("x") }},
		"requests":      {slog.LevelInfo, func(l *slog.Logger, _ int) { l.Warn("x", "request_id", "a") }},
		"information":   {slog.LevelInfo, func(l *slog.Logger, _ int) { l.Info("x") }},
		"debugging":     {slog.LevelDebug, func(l *slog.Logger, _ int) { l.Error("x") }},
	} {
		synctest.Test(t, func(t *testing.T) {
			var out bytes.Buffer
			handler := New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: tc.level}))
			for i := range lines {
				tc.write(slog.New(handler), i)
			}
			if got := strings.Count(out.String(), "\n"); got != lines || len(handler.seen.lines) > maxLines {
				t.Errorf("%s: %d of %d lines written, %d remembered", name, got, lines, len(handler.seen.lines))
			}
		})
	}
}

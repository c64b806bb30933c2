package node

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A node may start before DNS knows its name.
func TestANodeWaitsForItsOwnName(t *testing.T) {
	errUnknown := errors.New("no such host")
	for name, c := range map[string]struct {
		known time.Duration // after which the name is
		ok    bool
	}{
		"known at once": {0, true},
		"known later":   {namePatience / 2, true},
		"never known":   {time.Hour, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				lookUp := func(_ context.Context, host string) ([]string, error) {
					if host != "db1.internal" {
						t.Errorf("%q is looked up", host)
					}
					if time.Since(began) < c.known {
						return nil, errUnknown
					}
					return []string{"127.0.0.1"}, nil
				}
				cfg := DefaultConfig()
				cfg.AdvertiseHost = "db1.internal"
				err := awaitNames(t.Context(), cfg.ownHosts(), lookUp, slog.New(slog.DiscardHandler))
				if c.ok && err != nil || !c.ok && (!errors.Is(err, errUnknown) || !strings.Contains(err.Error(), "db1.internal")) {
					t.Errorf("after %v: %v", time.Since(began), err)
				}
				if took := time.Since(began); took < min(c.known, namePatience) || took > min(c.known+nameInterval, namePatience) {
					t.Errorf("it took %v", took)
				}
			})
		})
	}
}

package httpapi

import (
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// dialler is a listener at which another client is always waiting.
type dialler struct{ net.Listener }

func (dialler) Accept() (net.Conn, error) {
	conn, _ := net.Pipe()
	return conn, nil
}

func TestANewConnectionWaitsBeforeItEvictsOneInUse(t *testing.T) {
	const step = evictionAge / 5
	for name, test := range map[string]struct {
		// idle is how long the only open connection has waited when the new one arrives.
		idle time.Duration
		// meanwhile are the states that it goes through from then on, one in each step.
		meanwhile []http.ConnState
		wait      time.Duration
		evicted   bool
	}{
		"it has been idle for long":     {idle: evictionAge, evicted: true},
		"it has only just been opened":  {wait: evictionAge, evicted: true},
		"it has been idle for a moment": {idle: step, wait: evictionAge - step, evicted: true},
		"its client closes it":          {meanwhile: []http.ConnState{http.StateActive, http.StateClosed}, wait: 2 * step},
		"its client keeps using it":     {meanwhile: []http.ConnState{http.StateActive, http.StateIdle}, wait: evictionAge, evicted: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := &Server{connections: newConnections(1)}
			l := server.Listener(dialler{}, nil)
			first, err := l.Accept()
			if err != nil {
				t.Fatal(err)
			}

			time.Sleep(test.idle)
			go func() {
				for _, state := range test.meanwhile {
					time.Sleep(step)
					server.noteState(first, state)
				}
			}()

			arrived := time.Now()
			if _, err := l.Accept(); err != nil {
				t.Fatal(err)
			}

			wait, evicted := time.Since(arrived), first.SetDeadline(time.Time{}) != nil
			if wait != test.wait || evicted != test.evicted || server.connections.count() != 1 {
				t.Errorf("%s: waited %v, evicted %v, and %d connections are open", name, wait, evicted, server.connections.count())
			}
		})
	}
}

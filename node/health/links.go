package health

import (
	"slices"
	"sync"
	"time"
)

const (
	// A link counts as cut when so many attempts in a row have failed, over at least that long. A
	// pause of either node, or a restart of the other one, is then not mistaken for it.
	cutAfterAttempts = 3
	cutAfter         = 6 * time.Second
)

// Links is a voter's record of whether it reaches the other voters. The leader's heartbeats do not
// show that, and two voters that are cut off from each other cannot elect its successor. The zero
// value is ready, and safe for concurrent use.
type Links struct {
	mu      sync.Mutex
	failing map[string]failures
}

type failures struct {
	first, last time.Time // when the first attempt began, and the last one ended
	count       int
}

// Note takes the outcome of an attempt to connect to a voter. cut says that the link is broken by this
// member's fault (Reach.AtFault).
func (l *Links) Note(id string, cut bool, began, ended time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !cut {
		delete(l.failing, id)
		return
	}
	if l.failing == nil {
		l.failing = map[string]failures{}
	}
	f := l.failing[id]
	if f.count == 0 {
		f.first = began
	}
	f.last = ended
	f.count++
	l.failing[id] = f
}

// Cut lists the voters that this one cannot reach, in order. One that is no longer called, because
// it is no voter any more, drops out.
func (l *Links) Cut(now time.Time) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var cut []string
	for id, f := range l.failing {
		switch {
		case now.Sub(f.last) > cutAfter:
			delete(l.failing, id)
		case f.count >= cutAfterAttempts && f.last.Sub(f.first) >= cutAfter:
			cut = append(cut, id)
		}
	}
	slices.Sort(cut)
	return cut
}

package overload

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"time"
)

const (
	// summaryPeriod is how long refusals are collected for one summary.
	summaryPeriod = 5 * time.Second
	// maxNamedSenders is how many senders a summary names. It adds up the others.
	maxNamedSenders = 20

	summaryMessage = "refused requests because the node is overloaded"
)

// summary counts refusals by sender, since a log line for each would take much of the CPU time that is left.
type summary struct {
	since   time.Time
	refused map[Sender]int
}

func (s *summary) add(sender Sender, now time.Time) {
	if s.isEmpty() {
		s.since, s.refused = now, map[Sender]int{}
	}
	s.refused[sender]++
}

func (s *summary) isEmpty() bool { return len(s.refused) == 0 }

func (s *summary) isDue(now time.Time) bool {
	return !s.isEmpty() && now.Sub(s.since) >= summaryPeriod
}

// writeTo logs a line for each sender, the one with the most refusals first.
func (s *summary) writeTo(log *slog.Logger, now time.Time) {
	senders := slices.SortedFunc(maps.Keys(s.refused), func(a, b Sender) int {
		return cmp.Or(s.refused[b]-s.refused[a], cmp.Compare(a.APIKey, b.APIKey), cmp.Compare(a.Address, b.Address))
	})
	named := min(len(senders), maxNamedSenders)
	period := slog.Duration("period", now.Sub(s.since).Round(time.Millisecond))

	for _, sender := range senders[:named] {
		log.Warn(summaryMessage, sender.logAttr(), slog.Int("refused", s.refused[sender]), period)
	}

	rest := 0
	for _, sender := range senders[named:] {
		rest += s.refused[sender]
	}
	if rest > 0 {
		log.Warn(summaryMessage, slog.Int("other_senders", len(senders)-named), slog.Int("refused", rest), period)
	}
}

func (s Sender) logAttr() slog.Attr {
	switch {
	case s.Handshakes:
		return slog.Bool("tls_handshakes", true)
	case s.APIKey != "":
		return slog.String("api_key", s.APIKey)
	default:
		return slog.String("remote", s.Address)
	}
}

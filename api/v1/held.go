package v1

// CauseTruncated is a cause in Held, beside CauseAge and CauseHorizon.
const CauseTruncated = "truncated"

// Held says for what time an answer has its value.
type Held struct {
	// Since is when this database began to give the value, in Unix seconds, if that was asked for. It is the time of a
	// commit, or the bound of a period or a decision. A new verdict or another spelling does not move it.
	Since uint64 `json:"since,omitempty"`
	// SinceUnknown says why Since is absent although it was asked for. With age, ageing or learnt trust made the
	// change. With horizon, the history has expired, and with truncated it is too long to be read.
	SinceUnknown string `json:"since_unknown,omitempty" constraint:"enum=age|horizon|truncated"`
	// ValidUntil is when the period of the value ends, or the decision for it, in Unix seconds. Of several values it is
	// the first end. It is absent if the decision has no end, or else if a claim gives the value without one.
	ValidUntil uint64 `json:"valid_until,omitempty"`
}

// SinceText says Since in words, with a function that writes a time. It is empty if that was not asked for.
func (h Held) SinceText(timeText func(uint64) string) string {
	switch {
	case h.Since != 0:
		return timeText(h.Since)
	case h.SinceUnknown == "":
		return ""
	case h.SinceUnknown == CauseAge:
		return "unknown (changed by ageing)"
	case h.SinceUnknown == CauseHorizon:
		return "unknown (history expired)"
	}
	return "unknown (history too long)"
}

package history

// WithoutShortcuts makes a History answer at every moment, and from all claims.
func (h *History) WithoutShortcuts() {
	for i := range h.events {
		h.events[i].effect = changesRules
	}
	h.Truncated, h.forgetsFrom = true, Moment{}
}

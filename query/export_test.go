package query

// LowerLimits makes the Engine follow the log in steps of n, and read claims one by one.
func (e *Engine) LowerLimits(n int) {
	e.limits = followLimits{events: n, claims: 1, stretch: n, stale: n}
}

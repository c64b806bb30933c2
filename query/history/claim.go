package history

import (
	"cmp"

	"github.com/stemedb/stemedb/assertion"
)

// style is what the claims of a series have in common.
type style struct {
	names                      assertion.Question
	source, namedSource, epoch assertion.Hash
	class                      assertion.SourceClass
	stage                      assertion.Lifecycle
	// ends says that their periods have an end.
	ends bool
	// tooUnsure says that the request leaves them out for their confidence.
	tooUnsure bool
}

// claim is what a History keeps of one.
type claim struct {
	*style
	hash       assertion.Hash
	confidence float64
	stored     assertion.Commit
	timestamp  uint64
	signers    []assertion.AgentID
	value      assertion.ObjectValue
	list       string
	period     assertion.Qualifiers
	// shown is the moment from which on readers see it. touched is that of the last entry that has changed it, and
	// needlessFrom that from which on no answer depends on it. Both are zero if there is none.
	shown, touched, needlessFrom Moment

	complete, derived, withdrawn bool
	// plain says that it gives a value at first hand, has one signer, and has always been visible as it is now.
	plain bool
	// repeats says that its source already gave the value, and outlasted that it does so again before the claim ends.
	repeats, outlasted bool
}

// newClaim takes the style from those of the earlier claims if it can.
func newClaim(c *assertion.Claim, shown Moment, minConfidence float64, styles map[style]*style) *claim {
	period := c.Qualifiers()
	own := style{names: assertion.Question{Subject: c.Subject, Predicate: c.Predicate}, source: c.SourceHash, namedSource: c.NamedSource(),
		class: c.SourceClass, stage: c.Lifecycle, ends: period.Until != nil, tooUnsure: c.Confidence < minConfidence}
	if c.Epoch != nil {
		own.epoch = *c.Epoch
	}

	shared := styles[own]
	if shared == nil {
		shared = new(own)
		styles[own] = shared
	}

	kept := &claim{style: shared, hash: c.Hash, confidence: c.Confidence, stored: c.Commit, timestamp: c.Timestamp, signers: assertion.Signers(&c.Assertion),
		value: c.Object, list: c.List(), period: period, shown: shown,
		complete: c.Complete(), derived: len(c.DerivedFrom) > 0, withdrawn: c.Superseded}

	_, amends := c.Amends()
	ordinary := !kept.derived && !amends && !assertion.StandsApart(kept.list) && len(c.Findings) == 0 && len(kept.signers) == 1
	kept.plain = ordinary && c.Visible() && c.Review == assertion.NotQuarantined && !kept.bearsOnOlder()
	return kept
}

// bearsOnOlder reports whether the claim can deny, end or outlast others of its source, apart from replacing them.
func (c *claim) bearsOnOlder() bool {
	reportsEnd := c.period.Until != nil && *c.period.Until <= int64(c.timestamp)
	return c.period.Denies || c.period.From != nil || reportsEnd
}

// isAnnouncement reports whether its period begins after it was made.
func (c *claim) isAnnouncement() bool {
	return c.period.From != nil && *c.period.From > int64(c.timestamp)
}

// isNeededAt reports whether an answer may depend on the claim, if it knows everything up to a moment.
func (c *claim) isNeededAt(m Moment) bool {
	return c.shown.compare(m) <= 0 && (c.needlessFrom == Moment{} || m.compare(c.needlessFrom) < 0)
}

func oldestFirst(a, b *claim) int {
	return cmp.Or(cmp.Compare(a.timestamp, b.timestamp), a.stored.Compare(b.stored.Position))
}

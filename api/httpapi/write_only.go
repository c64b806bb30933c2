package httpapi

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

// writeOnlyCheck refuses a read by a write-only API key that asks for more than its own writes and imports need.
type writeOnlyCheck func(c *call) error

// checkWriteOnly refuses a read by a write-only API key, unless the route lets it through.
func (r *route) checkWriteOnly(c *call) error {
	if r.writeOnly == nil {
		return auth.RefuseRead(c.key)
	}
	return r.writeOnly(c)
}

// ownSources selects the only sources that the call may be shown. It is nil if that may be shown all.
func (c *call) ownSources() query.OwnSources {
	if c.key == nil || !c.key.WriteOnly {
		return nil
	}
	return auth.SourceLimitsOf(c.key).Covers
}

// mayOwn reports whether a source is on the list of the call's API key, or may be under one of its prefixes. That
// depends on the source's name, so the read decides it.
func (c *call) mayOwn(source assertion.Hash) bool {
	return c.key.SourcePrefixes || auth.SourceLimitsOf(c.key).Lists(source)
}

// noValues is the writeOnlyCheck of a route that tells nothing of what any source says.
func noValues(*call) error { return nil }

// ownSourcesByReader is the writeOnlyCheck of a route whose read keeps to query.Reader.Own.
func ownSourcesByReader(*call) error { return nil }

// claimsOfOwnSource is the writeOnlyCheck of the list of claims. A lens would weigh those of other sources too.
func claimsOfOwnSource(c *call) error {
	var filter assertion.Filter
	q := c.query // a copy, so that the handler reports what is malformed
	q.narrow(&filter)
	if q.Has("lens") || filter.Source == nil || !c.mayOwn(*filter.Source) {
		return auth.RefuseRead(c.key)
	}
	return nil
}

// ownSourceInPath is the writeOnlyCheck of a route that is about the source in its path.
func ownSourceInPath(c *call) error {
	source, err := assertion.ParseHash(c.Param("hash"))
	if err != nil || !c.mayOwn(source) {
		return auth.RefuseRead(c.key)
	}
	return nil
}

// namedPredicates is the writeOnlyCheck that allows the schemas of named predicates, but no list of all.
func namedPredicates(c *call) error {
	if c.query.Get("name") == "" && c.query.Get("names") == "" {
		return auth.RefuseRead(c.key)
	}
	return nil
}

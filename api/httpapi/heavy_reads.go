package httpapi

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/load/heavyread"
)

// weight says whether a read goes through many records. One that is taken for small here still has to
// share the processors if it goes on for long.
func (c *call) weight() heavyread.Weight {
	subject, heavy := c.query.Get("subject"), false
	many := subject == "" || strings.HasSuffix(subject, "*")
	switch c.Path() {
	case "/v1/table":
		if c.namesItsRows() {
			return heavyread.SmallUnlimited
		}
		return heavyread.Unlimited
	case "/v1/source-report", "/v1/export", "/v1/log/records", "/v1/cluster/expiry":
		return heavyread.Unlimited
	case "/v1/find", "/v1/lint", "/v1/directory", "/v1/conflicts", "/v1/conflicts/recurring", "/v1/verdicts",
		"/v1/predicates/check", "/v1/decisions/preview", "/v1/decisions/report", "/v1/sources", "/v1/sources/:hash/impact":
		heavy = true
	case "/v1/diff", "/v1/query":
		heavy = many
	case "/v1/predicates":
		heavy = !c.query.Has("name")
	}
	if heavy {
		return heavyread.Heavy
	}
	return heavyread.Small
}

// namesItsRows reports whether a table has only rows that the request names, of which there are at most v1.MaxTableEntities.
func (c *call) namesItsRows() bool {
	names := c.query.Values["entity"]
	if len(names) == 0 && c.query.Get("subject") != "" && c.query.flag("exact", false) {
		names = c.query.Values["subject"]
	}
	isPrefix := func(name string) bool { return strings.HasSuffix(strings.TrimSpace(name), "*") }
	return len(names) > 0 && !slices.ContainsFunc(names, isPrefix)
}

// newShare makes a request one of the reads that share the node's processors. Server.recoverPanic ends that when
// the handler returns.
func (c *call) newShare() *heavyread.Read {
	c.share = heavyread.Read{Pool: c.server.heavy, From: c, Weight: c.weight()}
	return &c.share
}

// SenderName implements heavyread.Sender.
func (c *call) SenderName() string { return c.server.sender(c).String() }

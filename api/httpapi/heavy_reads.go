package httpapi

import (
	"strings"

	"github.com/stemedb/stemedb/internal/load/heavyread"
)

// smallWeight is for a read of a few records. It still has to share the processors if it goes on for long.
func smallWeight(*call) heavyread.Weight { return heavyread.Small }

// unlimitedWeight is for a heavy read without a time limit, such as a download.
func unlimitedWeight(*call) heavyread.Weight { return heavyread.Unlimited }

// weightBySubject is for a read that is small if it is about one subject, and otherwise heavy.
func weightBySubject(c *call) heavyread.Weight {
	if subject := c.query.Get("subject"); subject == "" || strings.HasSuffix(subject, "*") {
		return heavyread.Heavy
	}
	return heavyread.Small
}

// newShare makes a request one of the reads that share the node's processors. Server.recoverPanic ends that when
// the handler returns.
func (c *call) newShare() *heavyread.Read {
	c.share = heavyread.Read{Pool: c.server.heavy, From: c, Weight: heavyread.Heavy}
	if c.route.weight != nil {
		c.share.Weight = c.route.weight(c)
	}
	return &c.share
}

// SenderName implements heavyread.Sender.
func (c *call) SenderName() string { return c.server.sender(c).String() }

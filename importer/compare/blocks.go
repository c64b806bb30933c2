package compare

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
)

// LeftOut counts what a file states and its edition does not, because a person has removed it or
// has yet to review it.
type LeftOut struct {
	// Rows counts the rows that lose at least one value. The other fields count values.
	Rows     int `json:"rows"`
	Erased   int `json:"erased"`
	Rejected int `json:"rejected"`
	Pending  int `json:"pending"`
}

func (l LeftOut) String() string {
	var reasons []string
	for i, n := range []int{l.Erased, l.Rejected, l.Pending} {
		if n > 0 {
			reasons = append(reasons, table.Count(n, "value")+[]string{" erased", " rejected", " waiting for a review"}[i])
		}
	}
	return fmt.Sprintf("%s (%s)", table.Count(l.Rows, "row"), strings.Join(reasons, ", "))
}

// leaveOutBlocked takes the blocked claims out of the cells of a chunk, as if the file lacked them.
func (c *comparer) leaveOutBlocked(ctx context.Context, part *chunk) error {
	if c.screen.Open {
		return nil
	}
	var keys []cellKey
	request := v1.BlockCheckRequest{Source: part.source.Hash, Agent: part.source.agent}
	for key, both := range part.cells {
		rules, err := c.rulesOfCell(ctx, key, both)
		if err != nil {
			return err
		}
		// Only a cell that would store something is asked about, so the cost follows the change.
		if change := both.compare(rules, c.result.KeepsDates, c.result.Date); !change.storesClaims() {
			continue
		}
		keys = append(keys, key)
		for _, claim := range both.file {
			a := claim.Claim
			c.result.setDate(claim.Unsigned)
			request.Claims = append(request.Claims, v1.CheckedClaim{Subject: a.Subject, Predicate: a.Predicate, Object: &a.Object, Hash: new(a.ContentHash())})
			if claim.former != "" { // it may have been removed in that spelling
				request.Claims = append(request.Claims, v1.CheckedClaim{Subject: a.Subject, Predicate: a.Predicate, Object: new(assertion.Text(claim.former))})
			}
		}
	}
	blocked, err := c.screen.Blocked(ctx, request)
	if len(blocked) > 0 {
		c.removeBlocked(part, keys, blocked)
	}
	return err
}

// removeBlocked goes through the claims of some cells in the order in which they were asked about.
func (c *comparer) removeBlocked(part *chunk, keys []cellKey, blocked map[int]v1.Blocked) {
	asked := 0
	for _, key := range keys {
		both := part.cells[key]
		var allowed []fileClaim
		for _, claim := range both.file {
			why := blocked[asked].Why
			asked++
			if claim.former != "" {
				why = cmp.Or(why, blocked[asked].Why)
				asked++
			}

			if why != "" {
				c.countLeftOut(claim.Row, why)
			} else {
				allowed = append(allowed, claim)
			}
		}
		both.file = allowed
		if len(allowed)+len(both.stored) == 0 {
			delete(part.cells, key)
		} else if len(allowed) == 0 {
			part.blankSubjects[key.subject] = true // the row is there, so this is no sign of a file that was cut short
		}
	}
}

func (c *comparer) countLeftOut(row int, why string) {
	left := &c.result.Report.LeftOut
	switch why {
	case v1.BlockedRejected:
		left.Rejected++
	case v1.BlockedPending:
		left.Pending++
	default:
		left.Erased++
	}
	c.blockedRows[row] = true
	left.Rows = len(c.blockedRows)
}

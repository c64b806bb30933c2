package importer

import (
	"context"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/importer/table"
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

// leaveOutBlocked takes the blocked claims out of the current cells of a source, as if the file lacked them.
func (e *edition) leaveOutBlocked(ctx context.Context, s *sourceEdition) error {
	if e.screen.Open {
		return nil
	}
	var keys []cellKey
	for key, c := range s.cells {
		rules, err := e.rulesOf(ctx, key.predicate)
		if err != nil {
			return err
		}
		// Only a cell that would store something is asked about, so the cost follows the change.
		if change := c.compare(rules, e.keepsDates(), e.record.Date); len(change.stands) < len(change.counting) {
			keys = append(keys, key)
		}
	}
	return e.screenCells(ctx, s, keys)
}

func (e *edition) screenCells(ctx context.Context, s *sourceEdition, keys []cellKey) error {
	request := v1.BlockCheckRequest{Source: s.hash, Agent: s.agent}
	for _, key := range keys {
		for _, stated := range s.cells[key].stated {
			a := stated.Claim
			e.date(a)
			request.Claims = append(request.Claims, v1.CheckedClaim{Subject: a.Subject, Predicate: a.Predicate, Object: &a.Object, Hash: new(a.ContentHash())})
		}
	}
	e.screen.Node = e.record.node
	blocked, err := e.screen.Blocked(ctx, request)
	if len(blocked) == 0 {
		return err
	}
	place := -1
	for _, key := range keys {
		c := s.cells[key]
		var kept []statedClaim
		for _, stated := range c.stated {
			place++
			if !e.leavesOut(stated.Row, blocked[place]) {
				kept = append(kept, stated)
			}
		}
		c.stated = kept
		if len(kept)+len(c.held) == 0 {
			delete(s.cells, key)
		} else if len(kept) == 0 {
			e.blank[key.subject] = true // the row is there, so this is no sign of a file that was cut short
		}
	}
	return nil
}

// leavesOut reports whether a claim of a row stays out, and counts it if so.
func (e *edition) leavesOut(row int, b v1.Blocked) bool {
	left := &e.report.LeftOut
	switch {
	case b.Why == "":
		return false
	case b.Why == v1.BlockedRejected:
		left.Rejected++
	case b.Why != v1.BlockedPending:
		left.Erased++
	case b.LogIndex > e.record.Start: // an interrupted run has stored it, and sending it again records it
		return false
	default:
		left.Pending++
	}
	if e.leftRows == nil {
		e.leftRows = map[int]bool{}
	}
	e.leftRows[row] = true
	left.Rows = len(e.leftRows)
	return true
}

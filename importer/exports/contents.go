package exports

import (
	"io"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/delivery"
)

// contents is what an import must know about the whole file before it sends the first record.
type contents struct {
	header  export.Header
	trailer export.Trailer
	// verified has the records.
	verified *spool
	// own says that the file is an export of the cluster, or of one that it was restored from. compareLogs sets it.
	own bool
	// demand counts the claims, for the check of the quotas.
	demand *delivery.Demand
	// approvals are the reviews that approve, and approvedAt their log indexes, by their claims.
	approvals  map[assertion.Hash]*assertion.QuarantineReview
	approvedAt map[assertion.Hash]uint64
	// replacements has the claims that supersessions name as replacing others. While the file is
	// sent, those that it contains become true.
	replacements map[assertion.Hash]bool
	decisions    *decisions
	editions     *editions
	deferred     *deferredRecords
	removals     removals
	traces       erasureTraces
	foreign      *foreign
	// mirror and keepErased are those of SignedOptions.
	mirror, keepErased bool
	// quarantine has the findings of the claims that must wait for a review, by their lines.
	quarantine map[int][]assertion.Finding
}

// readContents verifies an export, and copies its records to a spool.
func readContents(in io.Reader, to *spool, o SignedOptions) (*contents, error) {
	c := &contents{
		demand: delivery.NewDemand(), approvals: map[assertion.Hash]*assertion.QuarantineReview{}, replacements: map[assertion.Hash]bool{},
		decisions: newDecisions(), editions: &editions{lastClaims: map[assertion.Hash]uint64{}},
		deferred: &deferredRecords{void: map[assertion.Voided]bool{}, voidSigned: map[assertion.Hash]bool{}},
		removals: removals{ids: map[string]bool{}}, quarantine: map[int][]assertion.Finding{},
		traces: erasureTraces{namesInUse: map[assertion.NameHash]bool{}}, mirror: o.Mirror, keepErased: o.KeepErased,
		foreign: newForeign(), verified: to, approvedAt: map[assertion.Hash]uint64{},
	}
	report, err := export.Read(in, export.Options{Each: func(records []export.Record, _ int) error {
		for i := range records {
			c.note(&records[i])
		}
		return to.add(records)
	}})
	if err == nil {
		err = report.Err()
	}
	if err != nil {
		return nil, err
	}
	c.header, c.trailer = report.Header, report.Trailer
	c.decisions.plan(c.since(), c.followsFile(), c.editions.end())
	return c, nil
}

func (c *contents) note(r *export.Record) {
	c.foreign.note(r)
	c.deferred.note(r)
	c.removals.note(r)
	c.traces.note(r)
	if r.Quarantine != nil {
		c.quarantine[r.Line] = r.Quarantine
	}
	if !c.deferred.has(r) {
		c.decisions.note(r)
		c.editions.note(r)
	}
	switch e := r.Entry.(type) {
	case *assertion.QuarantineReview:
		if e.Approved {
			c.approvals[e.Claim], c.approvedAt[e.Claim] = e, r.Commit.Index
		}
	case *assertion.Assertion:
		c.demand.Add(e, &e.Signatures[0].AgentID)
	case *assertion.Supersession:
		if e.By != nil {
			c.replacements[*e.By] = false
		}
	}
}

// partial reports whether the file has only some of its cluster's records.
func (c *contents) partial() bool { return c.header.Selection != nil }

// since is the log index after which the file begins, or 0.
func (c *contents) since() uint64 {
	if !c.partial() {
		return 0
	}
	return c.header.Selection.Since
}

// followsFile reports whether the cluster is a copy of the file's database, and so takes its schemas and decisions
// as they are. That holds for a mirror, and for a file of changes unless the cluster is said to be no copy.
func (c *contents) followsFile() bool { return c.mirror || c.since() > 0 && !c.keepErased }

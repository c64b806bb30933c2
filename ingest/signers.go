package ingest

import (
	"slices"

	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/writecheck"
)

// A claim that is meant to replace a value is refused where another signer keeps its source's values (writecheck.SignerCheck).
// This node checks that before the log. The log only refuses a first value that another has overtaken since.

// signerFindings is what the check has found for the claims of a request. It is zero for updates.
type signerFindings struct {
	// firsts has the claims that are their signer's first value, if the log can check that.
	firsts   map[*assertion.Assertion]*assertion.FirstValue
	refusals map[*assertion.Assertion]*v1.WhyNot
	// handedOver are the questions on which another signer has unset its value since the request's condition.
	handedOver []assertion.Question
}

// replaces reports whether a claim is a set or an unset, is a cell of an imported table, or has a condition. An import
// of an export repeats what was written elsewhere, and says so by asking for no hints. A stage may withdraw the values in
// its way, as a take-over does, so it is checked only if it says that it has cells.
func (req *Request) replaces(claim *assertion.Assertion) bool {
	if req.UnchangedSince != nil {
		return true
	}

	if req.NoHints || req.Staged && !req.Cells {
		return false
	}
	return req.isComplete(claim) && !claim.Qualifiers().Denies
}

// isComplete reports whether a claim is checked as all that its signer says on the question. An imported cell is.
func (req *Request) isComplete(claim *assertion.Assertion) bool {
	return req.Cells || claim.Complete()
}

// checkSigners fills in w.signers for a write without a condition. This node's own state suffices to let a claim
// pass, since the log checks the rest. A refusal is confirmed, because the node may not have seen a retraction yet,
// and that is charged as a read.
func (w *write) checkSigners(claims ...*assertion.Assertion) error {
	if !slices.ContainsFunc(claims, w.replaces) {
		return nil
	}

	ctx := trace.ContextWithSpan(w.waitContext(), tracing.None()) // a local view is no step of a write
	find := func(level cluster.Level) error {
		options := query.Options{Consistency: cluster.Consistency{Level: level}, At: w.config.Now(), Scope: w.scope()}
		return w.config.Engine.With(ctx, options, func(r query.Reader) (err error) {
			w.signers, err = findSigners(r, &w.Request, claims)
			return err
		})
	}

	err := find(cluster.Local)
	if err != nil || len(w.signers.refusals) == 0 {
		return err
	}

	if err := w.Account.AdmitCheck(ctx); err != nil {
		return err
	}
	return find(cluster.Linearizable)
}

// findSigners checks the claims of a request against one state.
func findSigners(r query.Reader, req *Request, claims []*assertion.Assertion) (found signerFindings, err error) {
	check := writecheck.SignerCheck{Reader: r, Imported: req.Cells, Staged: req.Staged}

	var access writecheck.Access
	var last *assertion.Assertion
	for _, claim := range claims {
		if !req.replaces(claim) {
			continue
		}

		if last == nil || !isSameList(last, claim) {
			access, err = check.Access(claim)
			if err != nil {
				return signerFindings{}, err
			}
		}
		last = claim
		if access.First {
			found.noteFirst(r, req, claim, access)
		}
	}
	return found, nil
}

// CountKept says how many cells of a plain import would be refused in a state, because another signer is in their way.
// It reads only the agents of their signatures.
func CountKept(r query.Reader, cells []*assertion.Assertion) (int, error) {
	found, err := findSigners(r, &Request{Cells: true}, cells)
	return len(found.refusals), err
}

// isSameList reports whether two claims are values of one list, which is stored or refused as a whole.
func isSameList(a, b *assertion.Assertion) bool {
	return a.Subject == b.Subject && a.Predicate == b.Predicate && a.SourceHash == b.SourceHash &&
		a.List() != "" && a.List() == b.List() && slices.Equal(assertion.Signers(a), assertion.Signers(b))
}

func (found *signerFindings) noteFirst(r query.Reader, req *Request, claim *assertion.Assertion, access writecheck.Access) {
	if found.firsts == nil {
		found.firsts, found.refusals = map[*assertion.Assertion]*assertion.FirstValue{}, map[*assertion.Assertion]*v1.WhyNot{}
	}

	if access.Refusal != nil {
		found.refusals[claim] = access.Refusal
	}
	if req.Cells && req.UnchangedSince == nil { // nearly every cell is a first value, and the log's check would slow every node down
		return
	}
	found.firsts[claim] = &assertion.FirstValue{Checked: r.Index(), Scope: r.Scope}

	q := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
	if since := req.UnchangedSince; since != nil && *since > 0 && access.UnsetAt > *since && !slices.Contains(found.handedOver, q) {
		found.handedOver = append(found.handedOver, q)
	}
}

// refuseOtherSigners refuses the lines of a batch that another signer is in the way of. It returns the other claims with
// their indexes in results.
func (w *write) refuseOtherSigners(claims []*assertion.Assertion, indexes []int, results []v1.BatchResult) (kept []*assertion.Assertion, at []int, _ error) {
	err := w.checkSigners(claims...)
	if err != nil || len(w.signers.refusals) == 0 {
		return claims, indexes, err
	}

	for i, claim := range claims {
		why := w.signers.refusals[claim]
		if why == nil {
			kept, at = append(kept, claim), append(at, indexes[i])
			continue
		}

		result := &results[indexes[i]]
		result.Hash = new(claim.ContentHash())
		refuse(result, otherSigner(why))
		if w.Cells { // whose other cells are stored
			result.Detail = why.Detail
		}
	}
	return kept, at, nil
}

func otherSigner(why *v1.WhyNot) *fault.Error {
	return &fault.Error{Code: v1.CodeOtherSigner, Detail: why.Detail + ", so nothing was stored", Fix: why.Fix}
}

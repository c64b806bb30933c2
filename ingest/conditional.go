package ingest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/writecheck"
)

// A conditional write is a batch whose claims are stored together or not at all. This node checks all of it before
// the log, so that the rules of answers stay out of how the log is applied. The log checks only that nothing has
// changed since this node did (index/transaction.go), and if it is in doubt, the node checks again.

// conditionalWrite holds the state of a batch with UnchangedSince.
type conditionalWrite struct {
	claims []*assertion.Assertion
	// results are parallel to claims.
	results []v1.BatchResult
	// checked is the log index up to which the condition is known to hold.
	checked uint64
	// storedAt is the log index at which an earlier try has stored the claims, or 0.
	storedAt uint64
}

// assertIfUnchanged stores the claims of a batch under its condition. results has an item for each line, with the
// refusals so far.
func (w *write) assertIfUnchanged(claims []*assertion.Assertion, results []v1.BatchResult) (*v1.BatchResponse, error) {
	if err := w.validateConditional(claims, results); err != nil {
		return nil, err
	}

	c := &conditionalWrite{claims: claims, results: results}
	index, err := w.storeConditional(c)
	if _, limited := errors.AsType[*limits.Refusal](err); limited {
		return w.confirmRetry(c, err)
	}
	if err != nil {
		return nil, err
	}

	c.report(w.NoHints)
	if !w.NoHints {
		indexes := make([]int, len(claims))
		for i := range indexes {
			indexes[i] = i
		}
		w.warnBatch(index, claims, indexes, results)
		w.addOverruled(index, claims, indexes, results)
	}
	return &v1.BatchResponse{Results: results, Index: index}, nil
}

// storeConditional charges for the check, runs it, and stores the claims. It returns their log index.
func (w *write) storeConditional(c *conditionalWrite) (index uint64, _ error) {
	if err := w.Account.AdmitCheck(w.waitContext()); err != nil {
		return 0, err
	}
	if err := w.checkConditional(c); err != nil {
		return 0, err
	}

	w.conditional, w.allOrNothing = c, true
	written, err := w.store(c.entries())
	return written.Index, err
}

func (c *conditionalWrite) entries() []assertion.Entry {
	entries := make([]assertion.Entry, len(c.claims))
	for i, claim := range c.claims {
		entries[i] = claim
	}
	return entries
}

// confirmRetry returns the refusal of a limit, unless an earlier try has stored the write. Its sender would take the
// refusal to mean that nothing is stored. The read is linearizable because that try may have gone through another node.
func (w *write) confirmRetry(c *conditionalWrite, refused error) (*v1.BatchResponse, error) {
	err := w.config.Open.With(w.waitContext(), cluster.Consistency{Level: cluster.Linearizable}, func(v View) (err error) {
		c.storedAt, err = c.findEarlierTry(v)
		return err
	})
	if err != nil {
		return nil, err
	}
	if c.storedAt == 0 {
		return nil, refused
	}

	c.report(w.NoHints)
	return &v1.BatchResponse{Results: c.results, Index: c.storedAt}, nil
}

// validateConditional refuses a batch that has a refused line or cannot be a transaction. It gives each result its hash.
func (w *write) validateConditional(claims []*assertion.Assertion, results []v1.BatchResult) error {
	if w.Staged {
		return fault.Invalid("unchanged_since", "a staged batch cannot have a condition", "send it without the stage")
	}
	for i := range results {
		if r := &results[i]; r.Status == v1.StatusRefused {
			return inLine(r.Line, &fault.Error{Code: r.Code, Field: r.Field, Detail: r.Detail, Fix: r.Fix})
		}
	}

	size, seen := 0, map[assertion.Hash]bool{}
	for i, claim := range claims {
		hash := claim.ContentHash()
		if f := unfitForCondition(claim, seen[hash]); f != nil {
			return inLine(results[i].Line, f)
		}
		seen[hash] = true
		results[i].Hash = &hash

		record, err := claim.MarshalBinary()
		if err != nil {
			return err
		}
		size += len(record)
	}

	if len(claims) > v1.MaxConditionalClaims || size > v1.MaxConditionalBytes {
		return &fault.Error{Code: v1.CodeBatchTooLong, Fix: "split it into writes that need not be stored together",
			Detail: fmt.Sprintf("a conditional write takes %d claims and %d bytes of signed records, but this has %d and %d",
				v1.MaxConditionalClaims, v1.MaxConditionalBytes, len(claims), size)}
	}
	return nil
}

func unfitForCondition(claim *assertion.Assertion, repeated bool) *fault.Error {
	switch {
	case claim.Event() == "":
		return &fault.Error{Code: assertion.CodeInvalidField, Field: "source_metadata", Detail: "a conditional write needs an event id, to tell a retry from another write",
			Fix: "set " + assertion.MetaEvent + " to a random text"}
	case claim.ParentHash != nil:
		return &fault.Error{Code: assertion.CodeInvalidField, Field: "parent_hash", Detail: "a transition cannot have a condition", Fix: "send it by itself"}
	case repeated:
		return &fault.Error{Code: assertion.CodeInvalidField, Detail: "an earlier line has the same claim", Fix: "give each row an event id of its own"}
	}
	return nil
}

// inLine makes the fault of one line that of the request.
func inLine(number int, f *fault.Error) error {
	f.Detail = fmt.Sprintf("line %d: %s", number, f.Detail)
	return f
}

// checkConditional returns why a conditional write cannot be stored now, if it cannot and is no retry.
//
// The condition is checked last, and so in the newer state. If it holds, the signers' claims were the same when
// the write was judged. If not, that is the cause of whatever the judging has found.
func (w *write) checkConditional(c *conditionalWrite) error {
	if _, err := w.findExpired(c.entries()); err != nil {
		return err
	}
	if err := w.foresee(c); err != nil {
		return err
	}

	err := w.config.Open.With(w.waitContext(), cluster.Consistency{Level: cluster.Local}, func(v View) error {
		return w.checkCondition(v, c)
	})
	if err != nil {
		return err
	}
	if err := w.refuseForOtherSigner(c); err != nil {
		return err
	}
	return c.refuseUncounted()
}

// lostIndex refuses a condition whose log index this cluster does not have.
func lostIndex(field string, cause error) error {
	return &fault.Error{Code: v1.CodeHistoryMismatch, Field: field, Detail: cause.Error(), Fix: "read the questions again, and give the index of that answer"}
}

// refuseForOtherSigner refuses the write if another signer keeps one of its values, or has given one up since the
// condition's index. Nothing stops a retry.
func (w *write) refuseForOtherSigner(c *conditionalWrite) error {
	if c.storedAt != 0 {
		return nil
	}

	for i, claim := range c.claims {
		if why := w.signers.refusals[claim]; why != nil {
			f := otherSigner(why)
			f.Lines = []v1.UncountedLine{{Line: c.results[i].Line, WhyNot: *why}}
			return inLine(c.results[i].Line, f)
		}
	}

	if questions := w.signers.handedOver; len(questions) > 0 {
		return &fault.Error{Code: v1.CodeChangedSince, Field: "unchanged_since", Questions: questions, Fix: fixOfConflict,
			Detail: fmt.Sprintf("another signing key has unset %s since the log index %d, so nothing was stored", nameQuestions(questions), *w.UnchangedSince)}
	}
	return nil
}

const fixOfConflict = "read again, and repeat the write with the index of that answer"

// foresee notes in the results whether each claim would count if it were committed next, and fills in w.signers.
func (w *write) foresee(c *conditionalWrite) error {
	return w.config.Engine.With(w.waitContext(), query.Options{At: w.config.Now(), Scope: w.scope()}, func(r query.Reader) error {
		if err := w.checkIndex(r); err != nil {
			return err
		}

		signers, err := findSigners(r, &w.Request, c.claims)
		if err != nil {
			return err
		}
		w.signers = signers

		next := writecheck.Write{Index: r.Index() + 1, Standing: w.Standing}
		for i, claim := range c.claims {
			next.Lines = append(next.Lines, writecheck.Line{Claim: claim, Hash: *c.results[i].Hash, Status: v1.StatusCreated})
		}
		judged, err := writecheck.JudgeOwn(r, next)
		for i := range c.results {
			c.results[i].WhyNot, c.results[i].Standing = judged[i].WhyNot, judged[i].Standing
			if w.expired[c.claims[i]] {
				c.results[i].WhyNot = whyExpired()
			}
		}
		return err
	})
}

// checkCondition sets storedAt if the write is a retry. Otherwise it checks the condition up to the index of a view.
func (w *write) checkCondition(v View, c *conditionalWrite) (err error) {
	c.storedAt, err = c.findEarlierTry(v)
	if err != nil || c.storedAt != 0 {
		return err
	}

	for i, claim := range c.claims {
		if slices.ContainsFunc(assertion.Signers(claim), v.Keys().Revoked) {
			return inLine(c.results[i].Line, refusal(cluster.Revoked))
		}
	}

	changed, erased, err := v.ChangedSince(c.claims, *w.UnchangedSince, w.scope())
	if err != nil {
		return err
	}
	if len(changed) > 0 || erased {
		return c.conflict(*w.UnchangedSince, changed, erased)
	}

	c.checked = v.Applied().Index
	return nil
}

// findEarlierTry returns the log index at which all claims were stored with their signatures, or 0 if none is stored.
func (c *conditionalWrite) findEarlierTry(v View) (index uint64, _ error) {
	var known []int
	signed := 0
	for i, claim := range c.claims {
		stored, err := v.Get(*c.results[i].Hash)
		switch {
		case errors.Is(err, cluster.ErrErased):
			return 0, inLine(c.results[i].Line, refusal(cluster.Erased))
		case errors.Is(err, cluster.ErrNotFound):
			continue
		case err != nil:
			return 0, err
		}

		known = append(known, c.results[i].Line)
		index = max(index, stored.Commit.Index)
		lacks := func(signer assertion.AgentID) bool { return !stored.HasSigner(signer) }
		if !slices.ContainsFunc(assertion.Signers(claim), lacks) && !stored.Review.Hides() {
			signed++
		}
	}

	if len(known) > 0 && signed < len(c.claims) {
		return 0, inLine(known[0], &fault.Error{Code: assertion.CodeInvalidField, Field: "source_metadata",
			Detail: "another write has stored this claim, so its event id is not new", Fix: "give each row a new random event id"})
	}
	return index, nil
}

// conflict is the refusal for a condition that does not hold. After an erasure it lists every question of the write,
// because any of them may have lost a claim.
func (c *conditionalWrite) conflict(index uint64, changed []assertion.Question, erased bool) error {
	f := &fault.Error{Code: v1.CodeChangedSince, Field: "unchanged_since", Questions: changed, Fix: fixOfConflict}
	if erased {
		f.Questions = c.questions()
	}

	switch {
	case len(changed) == 0:
		f.Detail = fmt.Sprintf("an erasure since the log index %d counts as a change of every question, so nothing was stored; "+
			"no other change was found on %s", index, nameQuestions(f.Questions))
	case index == 0:
		f.Detail = fmt.Sprintf("this signer has already written %s for this source, so nothing was stored", nameQuestions(changed))
		f.Fix = "to change what it says, read the question, and repeat the write with the index of that answer"
	default:
		f.Detail = fmt.Sprintf("what this signer says on %s has changed since the log index %d, so nothing was stored", nameQuestions(changed), index)
	}
	return f
}

// questions returns those of the claims, each once.
func (c *conditionalWrite) questions() (questions []assertion.Question) {
	for _, claim := range c.claims {
		q := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
		if !slices.Contains(questions, q) {
			questions = append(questions, q)
		}
	}
	return questions
}

func nameQuestions(questions []assertion.Question) string {
	names := fmt.Sprintf("(%q, %q)", fault.Excerpt(questions[0].Subject), fault.Excerpt(questions[0].Predicate))
	if len(questions) > 1 {
		names += fmt.Sprintf(" and %d more", len(questions)-1)
	}
	return names
}

// refuseUncounted refuses the write if one of its claims would not count. What other signers say beside it does not
// stop it, and nothing stops a retry.
func (c *conditionalWrite) refuseUncounted() error {
	if c.storedAt != 0 {
		return nil
	}

	var lines []v1.UncountedLine
	for i := range c.results {
		if why := c.results[i].WhyNot; why != nil && why.Reason != v1.ReasonOtherSigner {
			lines = append(lines, v1.UncountedLine{Line: c.results[i].Line, WhyNot: *why})
		}
	}
	if len(lines) == 0 {
		return nil
	}

	for i := range lines {
		why := &lines[i].WhyNot
		if why.Reason == v1.ReasonUnchecked { // whose usual words say that it is stored
			why.Detail, why.Fix = "the question has too many claims to check whether this would count", "send it without a condition"
		}
		if why.Reason == v1.ReasonSlowerClock { // dated rows have event ids here too, so a date looks like a clock
			why.Fix = "if this value is the current one, give it a later date, or use a writer's set without a date; " +
				"if it is a past one, send it without a condition"
		}
	}
	first := &lines[0]
	return &fault.Error{Code: v1.CodeWouldNotCount, Lines: lines, Fix: first.WhyNot.Fix,
		Detail: fmt.Sprintf("line %d would not count, so nothing was stored: %s", first.Line, first.WhyNot.Detail)}
}

// proposeConditional is propose for a conditional write whose claims were all let in.
func (w *write) proposeConditional(results []limits.EntryResult) (index uint64, _ error) {
	c := w.conditional
	t := assertion.Transaction{Claims: c.claims, Scope: w.scope()}
	for i := range results {
		admission := results[i].Admission
		t.Admissions = append(t.Admissions, admission)
		c.results[i].Findings = admission.Findings
		if admission.Quarantine {
			c.results[i].WhyNot = &v1.WhyNot{Reason: v1.ReasonQuarantined, Detail: fmt.Sprintf("the content defence would quarantine it %v", admission.Findings),
				Fix: "change the value, or send it without a condition and have a reviewer approve it"}
		}
	}
	if err := c.refuseUncounted(); err != nil {
		return 0, err
	}

	index, err := w.commitConditional(t)
	if err != nil {
		return 0, err
	}

	for i := range results {
		results[i].Result = cluster.Result{Outcome: cluster.Exists, Hash: *c.results[i].Hash}
		if c.storedAt == 0 {
			results[i].Outcome = cluster.Created
			w.metrics.stored(&results[i].Admission)
		}
	}
	return index, nil
}

// commitConditional proposes a transaction until it is stored or refused, and returns the log index of its claims.
func (w *write) commitConditional(t assertion.Transaction) (index uint64, _ error) {
	c := w.conditional
	for c.storedAt == 0 {
		try := t
		try.Checked, try.Admissions = c.checked, slices.Clone(t.Admissions)
		for i, claim := range c.claims {
			try.Admissions[i].First = w.signers.firsts[claim]
		}

		written, err := w.send(&try)
		if err != nil {
			return 0, err
		}

		outcome := written.Results[0].Outcome
		if outcome == cluster.Created {
			return written.Index, nil
		}
		if outcome != cluster.Outdated && outcome != cluster.Exists {
			return 0, refusal(outcome)
		}

		// This ends with the request's time limit at the latest.
		if err := w.checkConditional(c); err != nil {
			return 0, err
		}
	}
	return c.storedAt, nil
}

// report completes the results of a write that is stored. A retry has counted when it was committed, whatever came later.
func (c *conditionalWrite) report(noHints bool) {
	for i := range c.results {
		r := &c.results[i]
		r.Status = v1.StatusCreated
		if c.storedAt != 0 {
			r.Status, r.Findings = v1.StatusExists, nil
		}

		if noHints || r.WhyNot != nil && r.WhyNot.Reason != v1.ReasonOtherSigner {
			r.WhyNot = nil
		}
		if !noHints {
			r.Counts = countsField(r.Status, r.WhyNot)
		}
	}
}

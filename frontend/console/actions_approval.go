package console

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/memories"
)

// finishApproval says what has become of a claim that was just approved, since other things may keep it out of the answer.
func (v *visit) finishApproval(hash assertion.Hash) {
	if err := v.reportApproval(hash); err != nil { // the approval is stored all the same
		v.warnings = append(v.warnings, "Whether it counts could not be checked: "+explain(err).Detail)
	}
}

func (v *visit) reportApproval(hash assertion.Hash) error {
	claim, err := v.api.Get(v.ctx, hash, client.Consistency{})
	if err != nil {
		return err
	}

	if why := withdrawn(&claim.Assertion); why != "" {
		v.warnings = append(v.warnings, "it does not count in answers all the same. "+why)
		return nil
	}

	if err := v.finishCorrection(&claim.Assertion); err != nil {
		v.warnings = append(v.warnings, "The memory that it corrects stays: "+explain(err).Detail)
	}

	now, err := v.api.Answer(v.ctx, client.Query{Subject: claim.Subject, Predicate: claim.Predicate})
	if err != nil || now.Text == "" {
		return err
	}

	v.warnings = append(v.warnings, fmt.Sprintf("The answer is now “%s” (%s)", clip(80, now.Text), verdict(now.Verdict)))
	if (answer{&now.Answer}).NeedsAttention() {
		v.warnings = append(v.warnings, "If the claim was a correction, the old value counts until its author corrects it again, or somebody retracts it")
	}
	return nil
}

// correctedMemory returns the memory that a correction of the console was meant to replace. It is nil if the claim is no
// such correction, or if that memory is gone. Anybody can write the mark of a correction, so it holds only within one question.
func (v *visit) correctedMemory(claim *v1.Assertion) *v1.Assertion {
	digits := cited(claim, "corrects")
	if digits == "" || memories.CorrectedBy(claim) == "" {
		return nil
	}

	hash, err := v.api.ExpandHash(v.ctx, v1.HashOfClaim, digits)
	if err != nil {
		return nil
	}

	old, err := v.api.Get(v.ctx, hash, v.consistency())
	if err != nil || old.Superseded || old.Subject != claim.Subject || old.Predicate != claim.Predicate {
		return nil
	}
	return &old.Assertion
}

// Corrects is the value of the memory that an approval of a claim withdraws, or empty.
func (v *visit) Corrects(claim *v1.Assertion) string {
	if claim.Review == "" || claim.Review == assertion.ReviewApproved.String() {
		return ""
	}

	old := v.correctedMemory(claim)
	if old == nil {
		return ""
	}
	return clip(valueLength, old.Object.String())
}

// finishCorrection makes a correction again, because one that is held for review withdraws nothing.
func (v *visit) finishCorrection(claim *v1.Assertion) error {
	old := v.correctedMemory(claim)
	if old == nil {
		return nil
	}
	if !v.Admin() {
		return badRequest("changing what an agent has signed takes the role admin")
	}

	// As in editMemory, closing the tab must not cut the writes short.
	ctx, cancel := context.WithTimeout(v.overruling(context.WithoutCancel(v.ctx)), pageTimeout)
	defer cancel()

	editor, err := memories.Edit(ctx, v.api, old.Hash, memories.CorrectedBy(claim), uint64(v.now.Unix()))
	if err != nil {
		return err
	}
	_, err = editor.Correct(ctx, claim.Object, !qualifiers(claim).Denies)
	return err
}

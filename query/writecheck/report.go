package writecheck

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/lens"
)

// maxReportedBytes bounds the claims that the results of one request name.
const maxReportedBytes = 1 << 20

// whyHidden returns why answers leave a claim out whatever else its source says, or nil.
func whyHidden(c *claim) *v1.WhyNot {
	switch {
	case c.Review.Hides():
		return &v1.WhyNot{Reason: v1.ReasonQuarantined, Detail: "the claim is quarantined",
			Fix: "ask a reviewer to approve it: stemectl claim quarantine approve " + c.Hash.Short()}
	case c.Superseded:
		return &v1.WhyNot{Reason: v1.ReasonRetracted, Detail: "this claim was retracted or corrected, and sending it again does not bring it back",
			Fix: "state the value with a later timestamp, or restore the claim: stemectl retract --undo " + c.Hash.Short()}
	case c.SourceRetracted:
		return &v1.WhyNot{Reason: v1.ReasonSourceRetracted, Detail: "the claim's source is retracted",
			Fix: "cite another source, or have this one reinstated: stemectl source reinstate " + c.SourceHash.String() + " --reason TEXT"}
	case c.Void:
		return &v1.WhyNot{Reason: v1.ReasonHidden, Detail: "the claim's signing key is revoked", Fix: "sign it with another key"}
	case !c.Stage.Visible():
		return &v1.WhyNot{Reason: v1.ReasonHidden, Detail: fmt.Sprintf("answers leave out claims in the stage %s", c.Stage),
			Fix: "if the value holds, state it as a new claim in another stage"}
	case isEmpty(c.qualifiers):
		return &v1.WhyNot{Reason: v1.ReasonHidden, Detail: "the claim's period is empty", Fix: "give a valid_until that is later than valid_from"}
	}
	return nil
}

func tooMuchToRead() *v1.WhyNot {
	return &v1.WhyNot{Reason: v1.ReasonUnchecked, Detail: "the write is stored, but too many claims bear on it to check whether it counts",
		Fix: "read the answer to see what the source says"}
}

// report words a reason that has claims in the way.
func report(reason v1.WhyNotReason, inTheWay []voice) *v1.WhyNot {
	why := &v1.WhyNot{Reason: reason, Claims: standingClaims(inTheWay)}
	values := valuesOf(why.Claims)
	switch reason {
	case v1.ReasonLaterDate:
		why.Detail = "the source says " + values + " with a later date"
		why.Fix = "if this value is the current one, give it a later date"
	case v1.ReasonNewerStatement:
		why.Detail = "this claim was stored before, and the source has said " + values + " since"
		why.Fix = "to return to this value, state it with a later timestamp, or with a writer's set without a date"
	case v1.ReasonSlowerClock:
		why.Detail = "the source says " + values + " in a claim that was stored earlier but has a later timestamp"
		why.Fix = "check the clocks of the machines that write, and state the value with a later timestamp, or with a writer's set without a date"
	case v1.ReasonValuesRemain:
		why.Detail = "the source still says " + values + " too"
		why.Fix = "retract what no longer holds, or state all values with a writer's set"
	case v1.ReasonOtherSigner:
		why.Detail = "another signing key says " + values + " for the same source"
		why.Fix = adviceOnOtherSigner(why.Claims)
	case v1.ReasonStillStated:
		why.Detail = "the source still says " + values + " in another claim"
		why.Fix = "retract that claim too, or have its signer end the value with a writer's set or unset"
	case v1.ReasonRestored:
		why.Detail = "this retraction was stored before, and " + values + " has been restored since"
		why.Fix = "sign the retraction again with a later timestamp"
	}
	return why
}

func standingClaims(voices []voice) (claims []v1.StandingClaim) {
	for _, v := range voices {
		if len(claims) == v1.MaxOwnClaims {
			break
		}
		if slices.ContainsFunc(claims, func(c v1.StandingClaim) bool { return c.Hash == v.Hash }) {
			continue
		}

		q := v.qualifiers
		c := v1.StandingClaim{Hash: v.Hash, Object: v.Object, Timestamp: v.Timestamp, AgentID: v.Signatures[0].AgentID,
			Denies: q.Denies, ValidFrom: q.From, ValidUntil: q.Until}
		for _, signature := range v.Signatures {
			if v.Keys.Voice(signature.AgentID) == v.agent {
				c.AgentID = signature.AgentID
			}
		}
		claims = append(claims, c)
	}
	return claims
}

// valuesOf lists the values of claims for a message. Texts are shortened and quoted, so that they cannot pass for a part of it.
func valuesOf(claims []v1.StandingClaim) string {
	if len(claims) == 0 {
		return "something else"
	}

	var values []string
	for _, c := range claims {
		value := display.Value(c.Object)
		if _, isNumber := c.Object.Number(); !isNumber {
			value = strconv.Quote(fault.Excerpt(value))
		}
		if lens.IsUnknown(c.Object) {
			value = "unknown"
		}
		if c.Denies {
			value = "not " + value
		}
		if !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return strings.Join(values, ", ")
}

// bytesOf estimates the size of the claims that a result names.
func bytesOf(result Result) (size int) {
	const otherFields = 220
	claims := result.Standing
	if result.WhyNot != nil {
		claims = slices.Concat(claims, result.WhyNot.Claims)
	}
	for _, c := range claims {
		size += otherFields + len(c.Object.Canonical())
	}
	return size
}

func withoutClaims(result Result) Result {
	if result.WhyNot == nil {
		return Result{}
	}
	why := *result.WhyNot
	why.Claims = nil
	return Result{WhyNot: &why}
}

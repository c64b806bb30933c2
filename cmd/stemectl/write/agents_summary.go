package write

import (
	"fmt"
	"io"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
)

func endorsementSummary(e *assertion.Endorsement) summaryFunc {
	done := fmt.Sprintf("Endorsed the agent %s with the weight %v.", e.Endorsed.Short(), e.Weight)
	if e.Weight == 0 {
		done = fmt.Sprintf("You do not endorse the agent %s now.", e.Endorsed.Short())
	}
	return either(done, "this endorsement was recorded already")
}

// sayTrust takes the agent's id and name.
func sayTrust(w io.Writer, got *v1.TrustResponse, agent string) {
	switch {
	case got.Predicate != "":
		shell.Say(w, "The agent %s has a trust of %.2f on %s (%s).", agent, got.Trust, nameText(got.Predicate), got.Basis)
	case got.Right+got.Wrong > 0: // the gold labels are its basis, and are counted below
		shell.Say(w, "The agent %s has an overall trust of %.2f.", agent, got.Trust)
	default:
		shell.Say(w, "The agent %s has a trust of %.2f (%s).", agent, got.Trust, got.Basis)
	}
	if key := got.Key; key != nil && key.Revocation != nil {
		shell.Say(w, "Its signing key is %s.", revokedText(*key))
	}
	if key := got.Key; key != nil && key.Successor != nil {
		shell.Say(w, "Its signing key is %s.", succeededText(*key))
	}
	if got.Right+got.Wrong > 0 {
		shell.Say(w, "Gold labels confirm %d of its claims, and contradict %d.", got.Right, got.Wrong)
	}
	if len(got.Predicates) > 0 {
		shell.Row(w, "PREDICATE", "TRUST", "RIGHT", "WRONG")
	}
	for _, p := range got.Predicates {
		shell.Row(w, p.Predicate, fmt.Sprintf("%.2f", p.Trust), p.Right, p.Wrong)
	}
}

func sayAdmission(w io.Writer, s *v1.AdmissionStatus) {
	shell.Say(w, "The agent is in the tier %s, with a trust of %.2f and %s.", s.Tier, s.Trust, table.Count(s.Assertions, "claim"))
	if s.Quota == nil {
		shell.Say(w, "It has no quota.")
	} else {
		shell.Say(w, "It has %d of %d units left until %s.", s.Quota.Remaining, s.Quota.Limit, shell.Moment(s.Quota.Reset))
	}
	if s.Work != nil {
		shell.Say(w, "Its next claim needs a proof of work of %d bits.", s.Work.Bits)
	}
	if s.Breaker != "" {
		shell.Say(w, "Its circuit breaker is %s.", s.Breaker)
	}
}

func sayBreakerReset(w io.Writer, got *v1.CircuitBreakerReset) {
	if !got.Reset {
		sayUnchanged(w, got.Principal+" was not blocked")
		return
	}
	shell.Say(w, "Reset the circuit breaker of %s, so it is not blocked.", got.Principal)
}

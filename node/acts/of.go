package acts

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// Of says what an entry does if it is administrative, and is nil otherwise.
func Of(e assertion.Entry) *assertion.AuditEvent {
	switch e := e.(type) {
	case *assertion.Admitted:
		if act := Of(e.Entry); act != nil || e.Admission.Authority == "" {
			return act
		}
		return overruling(e.Entry)
	case *assertion.APIKey:
		return ofAPIKey(e)
	case *assertion.Schema:
		return &assertion.AuditEvent{Topic: assertion.ActPredicate, Action: either(e.Removed, "remove", "describe"), Predicate: e.Name}
	case *assertion.Source:
		return &assertion.AuditEvent{Topic: assertion.ActSource, Action: "describe", Target: e.Hash.String()}
	case *assertion.SourceStatus:
		return &assertion.AuditEvent{Topic: assertion.ActSource, Action: either(e.Retracted, "retract", "reinstate"), Target: e.Source.String()}
	case *assertion.Alias:
		return &assertion.AuditEvent{Topic: assertion.ActAlias, Action: either(e.Removed, "remove", "add"), Subject: e.Name, Canonical: e.Canonical, Predicate: e.Predicate}
	case *assertion.Label:
		return &assertion.AuditEvent{Topic: assertion.ActLabel, Action: either(e.Removed, "remove", "set"), Subject: e.Subject, Predicate: e.Predicate}
	case *assertion.Seeds:
		return &assertion.AuditEvent{Topic: assertion.ActSeeds, Action: "set", Detail: fmt.Sprintf("agents: %d", len(e.Agents))}
	case *assertion.Settlement:
		return &assertion.AuditEvent{Topic: assertion.ActDecision, Action: either(e.Value == nil, "reopen", "settle"), Subject: e.Subject, Predicate: e.Predicate}
	case *assertion.Settlements:
		return ofSettlements(e)
	case *assertion.QuarantineReview:
		return &assertion.AuditEvent{Topic: assertion.ActReview, Action: either(e.Approved, "approve", "reject"), Target: e.Claim.String()}
	case *assertion.Succession:
		if !e.Signed() {
			return &assertion.AuditEvent{Topic: assertion.ActSigningKey, Action: "succeed", Target: e.AgentID.String(), Detail: "successor " + e.Successor.String()}
		}
	case *assertion.Revocation:
		if !e.Signed() {
			return ofRevocation(e)
		}
	case *assertion.Expiry:
		if e.Thinned == nil {
			return ofExpiry(e)
		}
	case *assertion.Erasure: // the parts of an erasure are one act
		action := either(len(e.Lifts) > 0, "lift", either(e.Copied(), "block", "erase"))
		return &assertion.AuditEvent{ID: "erasure-" + e.ID, Topic: assertion.ActErasure, Action: action, Target: e.ID}
	}
	return nil
}

// overruling is the act of a signed entry that may change what its signers do not own.
func overruling(e assertion.Entry) *assertion.AuditEvent {
	act := &assertion.AuditEvent{Topic: assertion.ActOverruling}
	switch e := e.(type) {
	case *assertion.Assertion:
		if e.ParentHash == nil {
			return nil
		}
		act.Action, act.Target = "transition", e.ParentHash.String()
	case *assertion.Correction:
		act.Action, act.Target = "correct", e.Claim.ContentHash().String()
	case *assertion.Supersession:
		act.Action, act.Target = "supersede", e.Superseded.String()
	case *assertion.Epoch:
		act.Action, act.Target = "epoch", e.Hash().String()
	case *assertion.ImportStep:
		act.Action, act.Target = "import", e.Import.String()
	default:
		return nil
	}
	return act
}

// ofSettlements is one act for decisions that are made together. The history of decisions lists each.
func ofSettlements(s *assertion.Settlements) *assertion.AuditEvent {
	act := Of(s.Settlement(0))
	for _, d := range s.Decisions[1:] {
		act.Subject, act.Detail = "", fmt.Sprintf("up to %d questions at once", len(s.Decisions))
		if d.Predicate != act.Predicate {
			act.Predicate = ""
		}
		if d.Value != nil {
			act.Action = "settle"
		}
	}
	return act
}

func ofAPIKey(k *assertion.APIKey) *assertion.AuditEvent {
	act := &assertion.AuditEvent{Topic: assertion.ActAPIKey, Action: either(k.Revoked, "revoke", either(k.Revision == 1, "create", "update")), Target: k.ID}
	details := []string{"role " + k.Role.String()}
	if k.Name != "" {
		details = []string{"name " + k.Name, details[0]}
	}
	if k.SubjectPrefix != "" {
		act.Subject = k.SubjectPrefix + "*"
	}
	if k.AgentID != nil {
		details = append(details, "bound to "+k.AgentID.String())
	}
	if k.ExpiresAt != 0 {
		details = append(details, "expires "+time.Unix(int64(k.ExpiresAt), 0).UTC().Format(time.RFC3339))
	}
	if k.RatePerSecond != 0 {
		details = append(details, fmt.Sprintf("rate %d a second", k.RatePerSecond))
	}
	if k.QuotaPerHour != 0 {
		details = append(details, fmt.Sprintf("quota %d an hour", k.QuotaPerHour))
	}
	if k.MaxClass != nil {
		details = append(details, "max class "+k.MaxClass.String())
	}
	if k.WriteOnly {
		details = append(details, "write-only")
	}
	act.Detail = strings.Join(details, ", ")
	addNames(act, "sources", k.ListedSources())
	return act
}

// addNames lists as many names as fit into an act, and counts the rest. No name is cut,
// because an erasure would not find a part of one.
func addNames(act *assertion.AuditEvent, what string, names []string) {
	const room = assertion.MaxActText - 128 // the rest is for the count, and for what the recorder adds

	for i, name := range names {
		next := either(i == 0, ", "+what+" ", " ") + strconv.Quote(name)
		if len(act.Detail)+len(next) > room {
			addDetail(act, fmt.Sprintf("%s that are not shown: %d", what, len(names)-i))
			return
		}
		act.Detail += next
	}
}

func ofExpiry(e *assertion.Expiry) *assertion.AuditEvent {
	act := &assertion.AuditEvent{Topic: assertion.ActCluster}
	switch {
	case e.Pause:
		act.Action = "pause_expiry"
	case e.Seconds == 0:
		act.Action = "end_expiry"
	default:
		act.Action = "set_expiry"
		act.Detail = fmt.Sprintf("after %d seconds", e.Seconds)
		addNames(act, "prefixes", e.Prefixes)
	}
	return act
}

func ofRevocation(v *assertion.Revocation) *assertion.AuditEvent {
	act := &assertion.AuditEvent{Topic: assertion.ActSigningKey, Action: "revoke", Target: v.AgentID.String(), Detail: "from now on"}
	if v.Voids != nil {
		act.Detail = fmt.Sprintf("imported, void records: %d", len(v.Voids))
	} else if v.After != nil {
		act.Detail = fmt.Sprintf("after position %d", v.After.Index)
		if v.After.Offset < math.MaxUint16 { // which stands for the end of the log entry
			act.Detail += fmt.Sprintf(".%d", v.After.Offset)
		}
	}
	return act
}

func either(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

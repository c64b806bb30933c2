package ingest

import (
	"fmt"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// entryRefusal is the fault of an outcome that refuses an entry.
func entryRefusal(entry assertion.Entry, o cluster.Outcome) *fault.Error {
	if entry.Kind() == assertion.KindAssertion {
		return refusal(o)
	}
	if entry.Kind() == assertion.KindImportStep {
		return stepRefusal(o)
	}
	if entry.Kind() == assertion.KindSettlements && o == cluster.Outdated {
		return &fault.Error{Code: v1.CodeDecisionOutdated, Field: "last_decision", Detail: "the last decision on the question is not the one that the request names",
			Fix: "look at the question again; to replace that decision, name its log index as the last one"}
	}
	switch o {
	case cluster.NotOwner:
		return &fault.Error{Code: v1.CodeNotOwner, Field: "agent_id",
			Detail: "only a signer of the original may do this", Fix: "sign with a key that signed the original"}
	case cluster.TargetNotFound:
		if entry.Kind() == assertion.KindDecision {
			return &fault.Error{Code: v1.CodeTargetNotFound, Field: "hash", Detail: "no claim of this hash was ever quarantined", Fix: "list those that were with GET /v1/admin/quarantine"}
		}
		field := map[assertion.Kind]string{
			assertion.KindVote: "assertion_hash", assertion.KindEpoch: "supersedes", assertion.KindSupersession: "superseded",
		}[entry.Kind()]
		return &fault.Error{Code: v1.CodeTargetNotFound, Field: field,
			Detail: "what the " + entry.Kind().String() + " is about is not there", Fix: "check the hash; store what it names first"}
	}
	return refusal(o)
}

// refusal is the fault of an outcome that refuses a claim; nil if it does not.
func refusal(o cluster.Outcome) *fault.Error {
	switch o {
	case cluster.Created, cluster.Exists, cluster.Cosigned, cluster.Quarantined, cluster.Held:
		return nil
	case cluster.NotOwner:
		return &fault.Error{Code: v1.CodeNotOwner, Field: "parent_hash",
			Detail: "a transition must be signed by a signer of its parent, who signed it when it was first stored; after an administrator's, none of theirs counts", Fix: "sign with a key that signed the parent first, or ask an administrator"}
	case cluster.ParentDiffers:
		return &fault.Error{Code: v1.CodeParentDiffers, Field: "parent_hash",
			Detail: "a transition must have the subject, predicate, object and source of its parent", Fix: "state another value as a claim of its own, and supersede this one by it"}
	case cluster.ParentNotFound:
		return &fault.Error{Code: v1.CodeParentNotFound, Field: "parent_hash",
			Detail: "there is no claim of this hash", Fix: "store the parent first, or remove parent_hash"}
	case cluster.Erased:
		return &fault.Error{Code: v1.CodeErased,
			Detail: "an administrator has erased this, or the claim that it is about", Fix: "do not send it again, and remove your own copies of it"}
	case cluster.StageClosed:
		return &fault.Error{Code: v1.CodeStageClosed, Detail: "the stage was published or discarded, as by an erasure, or belongs to another API key", Fix: "begin again with a new stage"}
	case cluster.OtherSigner:
		return otherSigner(&v1.WhyNot{Detail: "another signing key has just set a value for this source, which this key cannot replace",
			Fix: "write to a source of your own; to have that key's claims named, send the write again"})
	case cluster.V1Cosign:
		return &fault.Error{Code: v1.CodeSignatureV1Cosign, Field: "signatures",
			Detail: "the claim is there with signatures of version 2, which one of version 1 cannot join", Fix: "sign with version 2"}
	case cluster.TooManySigners:
		return &fault.Error{Code: v1.CodeSignersFull, Field: "signatures",
			Detail: fmt.Sprintf("with these the claim would have more than %d signers", assertion.MaxSignatures), Fix: "state the claim on a source of your own"}
	}
	return keyRefusal(o)
}

// admissionRefusal is the fault of an outcome that comes from the content defence or a proof of work.
func admissionRefusal(o cluster.Outcome) *fault.Error {
	switch o {
	case cluster.Unreviewable:
		return &fault.Error{Code: v1.CodeContentRefused,
			Detail: "the content defence would quarantine this, and a co-signature of a claim cannot wait for a review by itself", Fix: "state it as a claim of its own, on a source of yours, which a reviewer can approve"}
	case cluster.WorkReused:
		return &fault.Error{Code: v1.CodeWorkReused, Field: v1.HeaderPoWNonce,
			Detail: "the proof of work has admitted something else before", Fix: "prove work anew for each request"}
	case cluster.WorkStale:
		return &fault.Error{Code: v1.CodeWorkStale, Field: v1.HeaderPoWTimestamp,
			Detail: fmt.Sprintf("the proof of work is more than %d seconds from the cluster's time", assertion.WorkWindowSeconds), Fix: "prove work anew, dated by the time that the next refusal says in work.time"}
	}
	return &fault.Error{Code: v1.CodeInternal, Detail: "the store answered with an outcome that this version does not know"}
}

// status is what a claim that was not refused is reported as.
func status(o cluster.Outcome) v1.Status {
	switch o {
	case cluster.Created:
		return v1.StatusCreated
	case cluster.Cosigned:
		return v1.StatusCosigned
	case cluster.Quarantined, cluster.Held:
		return v1.StatusQuarantined
	default:
		return v1.StatusExists
	}
}

package texts

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/recall"
)

// A person's request to forget a value is stored as a claim that never holds, and is retracted once it has been carried
// out (forget_request.go). So a later reading can finish an interrupted request, and knows what the assistant must not
// repeat, even if no claim was ever drawn on that value.

// neverHeld ends the period of such a claim.
const neverHeld = "1970"

// draftRequest adds a request for each value of an item with the action forget.
func (x *extraction) draftRequest(item prose.Item, quoted []int) error {
	question := x.questionText(assertion.Question{Subject: item.Subject, Predicate: item.Predicate})
	if !x.mayForget {
		x.note("nothing of %s was forgotten, because this client does not take the action forget; retract the value instead", question)
		return nil
	}
	if slices.ContainsFunc(quoted, func(i int) bool { return speakerOf(x.passages[i]) != prose.SpeakerPerson }) {
		x.note("nothing of %s was forgotten, because only a person's own message in a conversation can ask for that", question)
		return nil
	}

	passage := x.passages[quoted[0]]
	if slices.ContainsFunc(quoted, func(i int) bool { return personIn(x.passages[i]) != personIn(passage) }) {
		x.note("nothing of %s was forgotten, because the quotation has the words of several people", question)
		return nil
	}

	metadata := textMetadata(metadataText(passage, "source"), passage.SourceHash, x.agent)
	metadata[extracted.MetaForget] = true
	metadata[assertion.MetaDenies] = true
	metadata[assertion.MetaValidUntil] = neverHeld
	if name := personIn(passage); name != "" {
		metadata[extracted.MetaSpeaker] = name
	}

	for _, value := range item.Values {
		claim := assertion.Assertion{Subject: item.Subject, Predicate: item.Predicate, Object: value, SourceHash: passage.SourceHash,
			SourceClass: passage.SourceClass, Confidence: passage.Confidence, Timestamp: passage.Timestamp,
			DerivedFrom: []assertion.Hash{passage.Hash}, Signatures: []assertion.Signature{}}
		if err := complete(x.Reader, &claim, metadata); err != nil {
			return err
		}
		x.addRequest(&claim)
	}

	h, err := readHistory(x.Reader, x.agent, assertion.Question{Subject: item.Subject, Predicate: item.Predicate})
	if err != nil {
		return err
	}
	x.noteOutdated(h, func(old *datedClaim) bool {
		return !extracted.AsksToForget(&old.Assertion) && h.among(item.Values, old) && (old.assistant || old.person == personIn(passage))
	})
	return nil
}

func (x *extraction) addRequest(claim *assertion.Assertion) {
	hash := claim.ContentHash()
	if !x.requested[hash] {
		x.requested[hash] = true
		x.out.Forget = append(x.out.Forget, *claim)
	}
}

// renewRequests adds the stored requests that were interrupted, or whose value one of the passages repeats.
func (x *extraction) renewRequests() error {
	stored, err := x.storedRequests()
	if err != nil {
		return err
	}

	for _, claim := range stored {
		origins, err := storedOf(x.Reader, claim.DerivedFrom)
		if err != nil {
			return err
		}
		if len(origins) > 0 && !strings.HasPrefix(origins[0].Subject, x.Scope+"text:") { // it was made in a scope within this one
			continue
		}

		if !claim.Superseded {
			x.addRequest(unsigned(claim))
			continue
		}

		// Which passages are replies is read only if one of them has the value.
		naming := slices.DeleteFunc(slices.Clone(x.passages), func(p *assertion.Claim) bool { return p.Superseded || !recall.Names(p, claim, true) })
		if len(naming) == 0 {
			continue
		}

		request, err := readRequest(x.Reader, x.agent, claim)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(naming, request.coversMention) && !request.undone() {
			x.addRequest(unsigned(claim))
		}
	}
	return nil
}

// storedRequests returns the agent's requests in the conversation and in its scope.
func (x *extraction) storedRequests() (requests []*assertion.Claim, _ error) {
	collect := func(filter assertion.Filter, scan int) error {
		filter.Superseded = true
		filter.Quarantined = true
		_, err := x.Walk(filter, scan, func(c *assertion.Claim) bool {
			if extracted.AsksToForget(&c.Assertion) && c.Owner(x.agent) && x.Sees(c.Subject) {
				requests = append(requests, c)
			}
			return true
		})
		return err
	}

	if err := collect(assertion.Filter{Source: &x.passages[0].SourceHash, OwnSource: true}, query.ShortScan); err != nil {
		return nil, err
	}
	if x.Scope == "" {
		return requests, nil
	}

	err := collect(query.Under(x.Scope, ""), maxScanned)
	return requests, err
}

// askedToForget reports whether the speaker of a claim has asked to forget its value, in that message or a later one.
func (h *history) askedToForget(c *datedClaim) bool {
	return slices.ContainsFunc(h.claims, func(asked *datedClaim) bool {
		return extracted.AsksToForget(&asked.Assertion) && asked.by == c.by && h.among([]assertion.ObjectValue{c.Object}, asked) && isOwnEarlier(asked, c)
	})
}

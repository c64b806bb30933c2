package texts

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/recall"
	"github.com/stemedb/stemedb/query/records"
)

// personsRequest is a person's request to forget a value, which extract_forget.go has drafted. It covers what that person
// has said up to the request, and the assistant's words unless a person still gives the value.
type personsRequest struct {
	asked *datedClaim
	// covered and kept divide the claims on the value.
	covered, kept []*datedClaim
	// stillSaid says that somebody else gives the value, or that the person has said it again.
	stillSaid bool
	// origins are the passages of the request and of the covered claims, and replies the assistant's answers to them.
	origins []*assertion.Claim
	replies map[assertion.Hash]bool
}

func readRequest(r query.Reader, agent assertion.AgentID, claim *assertion.Claim) (*personsRequest, error) {
	request := &personsRequest{asked: &datedClaim{Claim: claim}, replies: map[assertion.Hash]bool{}}
	if err := request.asked.date(r); err != nil {
		return nil, err
	}

	h, err := readHistory(r, agent, assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate})
	if err != nil {
		return nil, err
	}

	onValue := slices.DeleteFunc(h.claims, func(c *datedClaim) bool {
		return extracted.AsksToForget(&c.Assertion) || !h.among([]assertion.ObjectValue{claim.Object}, c)
	})
	request.stillSaid = slices.ContainsFunc(onValue, func(c *datedClaim) bool {
		return c.by == agent && !c.assistant && !c.Denies && c.standing() && !request.covers(c)
	})

	for _, c := range onValue {
		if c.by == agent && request.covers(c) {
			request.covered = append(request.covered, c)
		} else {
			request.kept = append(request.kept, c)
		}
	}

	if err := request.readOrigins(r); err != nil {
		return nil, err
	}
	return request, nil
}

func (p *personsRequest) readOrigins(r query.Reader) error {
	var hashes []assertion.Hash
	for _, c := range p.covered {
		hashes = append(hashes, c.DerivedFrom...)
	}
	hashes = append(hashes, p.asked.DerivedFrom...)

	stored, err := storedOf(r, hashes)
	if err != nil {
		return err
	}

	p.origins = slices.DeleteFunc(stored, func(c *assertion.Claim) bool { return !assertion.IsPassage(c.Predicate) || !p.coversPassage(c) })
	for _, origin := range p.origins {
		if err := readReplies(r, origin, p.replies); err != nil {
			return err
		}
	}
	return nil
}

// readReplies notes the assistant's passages that follow a message, until somebody else speaks.
func readReplies(r query.Reader, origin *assertion.Claim, replies map[assertion.Hash]bool) error {
	mark, _ := chat.MarkOf(&origin.Assertion)
	for number := mark.Last + 1; number <= mark.Last+query.ShortScan; number++ {
		filter := assertion.Filter{Subject: assertion.PassageSubject(r.Scope, origin.SourceHash, number), Predicate: assertion.PassagePredicate,
			Superseded: true, Quarantined: true, Retracted: true}
		found, _, _, err := r.View.Claims(filter, query.ShortScan, query.ShortScan)
		if err != nil {
			return err
		}

		found = slices.DeleteFunc(found, func(c *assertion.Claim) bool { return !chat.ByAssistant(&c.Assertion) })
		if len(found) == 0 {
			break
		}
		for _, reply := range found {
			replies[reply.Hash] = true
		}
	}
	return nil
}

func (p *personsRequest) isOrigin(passage *assertion.Claim) bool {
	return slices.ContainsFunc(p.origins, func(origin *assertion.Claim) bool { return origin.Hash == passage.Hash })
}

// coversMention reports whether a passage names the value, and is covered.
func (p *personsRequest) coversMention(passage *assertion.Claim) bool {
	return recall.Names(passage, p.asked.Claim, p.replies[passage.Hash]) && p.coversPassage(passage)
}

func (p *personsRequest) covers(c *datedClaim) bool {
	if c.assistant {
		return !p.stillSaid
	}
	return isOwnEarlier(p.asked, c)
}

func (p *personsRequest) coversPassage(passage *assertion.Claim) bool {
	var said datedClaim
	said.drawnFrom(passage)
	return speakerOf(passage) != "" && p.covers(&said)
}

// undone reports whether the request was carried out, and one of its claims has been restored since.
func (p *personsRequest) undone() bool {
	return p.asked.Superseded && slices.ContainsFunc(p.covered, (*datedClaim).standing)
}

// isOwnEarlier reports whether something was said by the person who has made a request, and no later than that.
func isOwnEarlier(asked, said *datedClaim) bool {
	return said.person == extracted.Speaker(&asked.Assertion) && (said.compare(asked) <= 0 || said.sameMessage(asked))
}

// personIn returns the name that begins a message. It is "" for the user without a name, and for a document.
func personIn(passage *assertion.Claim) string {
	mark, _ := chat.MarkOf(&passage.Assertion)
	return mark.NameIn(passage.Object.String())
}

// takeRequest retracts the value that a person has asked to forget, and the messages that state it. Other claims from
// those messages stay, and what the value had replaced for a time counts again.
func (f *forgetPlan) takeRequest() error {
	claim, err := records.ClaimUntil(f.Reader, *f.Request, query.Forever)
	if err != nil {
		return err
	}

	onQuestion := claim.Subject == f.Subject && claim.Predicate == f.Predicate
	if !extracted.AsksToForget(&claim.Assertion) || !claim.Owner(f.AgentID) || !onQuestion || f.Erase || f.Value != nil {
		return &fault.Error{Code: assertion.CodeInvalidField, Field: "request", Detail: claim.Hash.Short() + " is not this agent's request for what is to be forgotten",
			Fix: "give a claim from forget of /v1/texts/extract, with its subject and predicate, and without value or erase"}
	}

	request, err := readRequest(f.Reader, f.AgentID, claim)
	if err != nil {
		return err
	}
	if err := f.takeRequestedClaims(request); err != nil {
		return err
	}
	if err := f.takeRequestedMessages(request); err != nil {
		return err
	}

	if !claim.Superseded {
		f.retract(claim)
	}
	return nil
}

func (f *forgetPlan) retract(claim *assertion.Claim) {
	f.out.Claims = append(f.out.Claims, claim.Hash)
	f.changes = append(f.changes, change{how: assertion.Retracts, claim: claim})
}

func (f *forgetPlan) takeRequestedClaims(request *personsRequest) error {
	covered := map[assertion.Hash]bool{}
	for _, c := range request.covered {
		covered[c.Hash] = true
		goes, err := f.mustGo(c.Claim)
		if err != nil {
			return err
		}
		if !goes {
			continue
		}

		f.retract(c.Claim)
		if c.extracted && c.message.Number == 0 { // a document stays
			f.out.Texts = query.Union(f.out.Texts, []string{textOf(c.Claim)})
		}
	}

	for _, c := range request.kept {
		if err := f.stays(c.Claim); err != nil {
			return err
		}
	}

	asked := request.asked.Claim
	q := assertion.Question{Subject: asked.Subject, Predicate: asked.Predicate}
	rules, _, err := f.EveryName(q)
	if err != nil {
		return err
	}
	if err := f.decided(q.Subject, q.Predicate, rules, &asked.Object); err != nil {
		return err
	}
	return f.bringBack(q, asked, func(c *assertion.Claim) bool { return covered[c.Hash] })
}

// takeRequestedMessages retracts the message of the request, those that the value was drawn from, and those that name it.
func (f *forgetPlan) takeRequestedMessages(request *personsRequest) error {
	stating := slices.Clone(request.origins) // the scan may end before it comes to these

	filter := query.Under(f.Scope+"text:", "")
	filter.Superseded = true // an interrupted attempt may have left a part of the message
	filter.Quarantined = true
	filter.Retracted = true
	complete, err := f.Walk(filter, v1.MaxScannedClaims, func(p *assertion.Claim) bool {
		if !request.isOrigin(p) && request.coversMention(p) {
			stating = append(stating, p)
		}
		return true
	})
	if err != nil {
		return err
	}
	f.out.MoreReplies = !complete

	for _, p := range stating {
		other, err := f.statesAnotherFact(p, request.asked.Claim)
		if err != nil {
			return err
		}
		if other && !request.isOrigin(p) {
			continue
		}
		if err := f.retractMessage(p); err != nil {
			return err
		}
	}
	return nil
}

// storedOf returns the claims with some hashes, without those that are erased or unknown.
func storedOf(r query.Reader, hashes []assertion.Hash) (claims []*assertion.Claim, _ error) {
	for _, h := range hashes {
		claim, err := r.View.Get(h)
		if errors.Is(err, cluster.ErrErased) || errors.Is(err, cluster.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		claims = append(claims, claim)
	}
	return claims, nil
}

// statesAnotherFact reports whether a passage has a value for the sake of another subject, who may live in the same town.
func (f *forgetPlan) statesAnotherFact(passage, asked *assertion.Claim) (bool, error) {
	drawn, err := f.View.Derived(passage.Hash, query.ShortScan)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(drawn, func(c *assertion.Claim) bool {
		return c.Visible() && f.Sees(c.Subject) && c.Object == asked.Object && c.Subject != asked.Subject
	}), nil
}

// retractMessage retracts the agent's passages of the message that one passage belongs to.
func (f *forgetPlan) retractMessage(passage *assertion.Claim) error {
	mark, _ := chat.MarkOf(&passage.Assertion)
	for number := mark.First; number <= mark.Last; number++ {
		filter := assertion.Filter{Subject: assertion.PassageSubject(f.Scope, passage.SourceHash, number)}
		found, err := f.passagesWhere(filter, func(p *assertion.Claim) bool {
			own, _ := chat.MarkOf(&p.Assertion)
			return own.Key == mark.Key && !p.Superseded && !slices.Contains(f.out.Claims, p.Hash)
		})
		if err != nil {
			return err
		}

		for _, p := range found {
			if err := f.take(p); err != nil {
				return err
			}
		}
	}
	return nil
}

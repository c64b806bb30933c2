package query

import (
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// AppendCited adds the claims that a response or a row of a table cites to those of an audit record, until that has
// MaxAuditedClaims different ones. The questions take turns, so that one with many sources does not crowd out the others.
func AppendCited(hashes []assertion.Hash, response any) []assertion.Hash {
	c := citationsIn(response)
	for rank, more := 0, true; more; rank++ {
		more = false
		for _, cited := range c {
			if len(hashes) == MaxAuditedClaims {
				return hashes
			}
			if rank >= len(cited) {
				continue
			}

			more = true
			if hash := cited[rank]; !hash.IsZero() && !slices.Contains(hashes, hash) {
				hashes = append(hashes, hash)
			}
		}
	}
	return hashes
}

// CitesAll reports whether a response cites a claim for each value that it shows. A decided value may have none. It
// is false for the types of response that it does not check.
func CitesAll(response any) bool {
	switch body := response.(type) {
	case *v1.SearchResponse:
		return body.Context == nil && !slices.ContainsFunc(body.Hits, hitHasUncited)
	case *v1.FindResponse:
		return !slices.ContainsFunc(body.Matches, func(match v1.FindMatch) bool {
			return slices.ContainsFunc(match.Answers, func(answer v1.Answer) bool { return isUncited(&answer) })
		})
	case *v1.FollowResponse:
		return !slices.ContainsFunc(body.Chains, func(chain v1.Chain) bool {
			return slices.ContainsFunc(chain.Hops, func(hop v1.Hop) bool { return isUncited(hop.Answer) })
		})
	case *v1.ConflictsResponse:
		return !slices.ContainsFunc(body.Questions, func(question v1.ContestedQuestion) bool { return isUncited(question.Answer) })
	case *v1.PredicatesResponse:
		return !slices.ContainsFunc(body.Predicates, func(predicate v1.Predicate) bool { return len(predicate.Misfits) > 0 })
	case *v1.SpellingsResponse:
		return !slices.ContainsFunc(body.Subjects, func(name v1.Spelling) bool { return name.Label != "" || len(name.Rows) > 0 })
	case *v1.TextResponse:
		return body.Replaced == nil
	case *v1.DecisionReport: // whose candidates and previews show answers without their claims
		return len(body.Candidates) == 0 && !slices.ContainsFunc(body.Offers, func(offer v1.RuleOffer) bool { return offer.Preview != nil })
	}
	return false
}

// hitHasUncited is isUncited for all answers of a hit. A passage also has its reply, and the facts drawn from both.
func hitHasUncited(hit v1.SearchHit) bool {
	hasCitedValue := hit.Value != nil && len(hit.Value.Sources) > 0
	if !hasCitedValue && isUncited(hit.Answer) {
		return true
	}

	uncitedFact := func(fact v1.Drawn) bool { return isUncited(&fact.Answer) }
	uncitedReply := func(reply v1.Reply) bool {
		return isUncited(&reply.Answer) || slices.ContainsFunc(reply.Drawn, uncitedFact)
	}
	return slices.ContainsFunc(hit.Drawn, uncitedFact) || slices.ContainsFunc(hit.Reply, uncitedReply)
}

// isUncited reports whether an answer is missing, or shows a value while it cites no claim on its question.
func isUncited(answer *v1.Answer) bool {
	if answer == nil {
		return true
	}

	hasSources := func(value v1.AnswerValue) bool { return len(value.Sources) > 0 }
	return len(answer.Shown) > 0 && !slices.ContainsFunc(answer.Shown, hasSources) && !slices.ContainsFunc(answer.Against, hasSources)
}

// citations are the hashes of the claims that a response cites. A response about many questions has a list for each.
type citations [][]assertion.Hash

// citationsIn finds the claims that a response cites. It reads nothing but the response.
func citationsIn(response any) (c citations) {
	c.nextQuestion()

	switch body := response.(type) {
	case *v1.AnswerResponse:
		c.addAnswer(&body.Answer)
		c.addReceipt(body.Receipt)
	case *v1.QueryResponse:
		c.addClaims(body.Assertions)
		c.addResolution(body.Resolution)
		c.addReceipt(body.Receipt)
	case *v1.SkepticResponse:
		c.addResolution(&v1.Resolution{Beside: body.Beside, Explanation: body.Explanation})
		c.addReceipt(body.Receipt)
	case *v1.LayeredResponse:
		c.addResolution(&v1.Resolution{Beside: body.Beside, Winner: body.Winner, Explanation: body.Explanation})
		c.addReceipt(body.Receipt)
	case *v1.DescribeResponse:
		c.addAnswers(body.Answers)
	case *v1.FindResponse:
		for i := range body.Matches {
			c.addAnswers(body.Matches[i].Answers)
		}
	case *v1.FollowResponse:
		for _, chain := range body.Chains {
			for _, hop := range chain.Hops {
				c.nextQuestion()
				c.addAnswer(hop.Answer)
			}
		}
	case *v1.SearchResponse:
		for i := range body.Hits {
			c.nextQuestion()
			c.addHit(&body.Hits[i])
		}
	case *v1.ConflictsResponse:
		for i := range body.Questions {
			c.nextQuestion()
			c.addAnswer(body.Questions[i].Answer)
		}
	case *v1.DiffResponse:
		for i := range body.Questions {
			question := &body.Questions[i]
			c.nextQuestion()
			c.addClaims(question.Added)
			c.addClaims(question.Removed)
			c.addOutcome(&question.After)
			c.addOutcome(&question.Before)
			c.addCells(question.Cell)
		}
		for i := range body.Steps {
			c.nextQuestion()
			c.addEvents(body.Steps[i].Events)
			c.addAnswer(&body.Steps[i].Answer)
		}
	case *v1.TableRow:
		for _, column := range slices.Sorted(maps.Keys(body.Cells)) {
			c.nextQuestion()
			c.addAnswer(body.Cells[column].Answer)
		}
	case *v1.AssertionDetail:
		c.add(body.Hash)
		c.addTransitions(body.Transitions)
	case *v1.TraceResponse:
		for i := range body.Nodes {
			c.add(body.Nodes[i].Hash)
			c.addTransitions(body.Nodes[i].Transitions)
		}
		c.addConclusions(body.Conclusions)
	case *v1.ImpactResponse:
		c.addConclusions(body.Conclusions)
	case *v1.DecisionPreviewResponse:
		for i := range body.Proposals {
			c.add(body.Proposals[i].Decision.Evidence...)
		}
	case *v1.QuarantineResponse:
		for i := range body.Claims {
			c.add(body.Claims[i].Hash)
		}
	case *v1.FeedResponse:
		c.addEvents(body.Events)
	case *v1.LintResponse:
		for i := range body.Findings {
			c.addOptional(body.Findings[i].Claim)
		}
	case *v1.ImportRecordsResponse:
		for i := range body.Records {
			c.add(body.Records[i].Claim)
		}
	case *v1.DecisionsResponse:
		for i := range body.Decisions {
			c.add(body.Decisions[i].Evidence...)
		}
	case *v1.DecisionHistoryResponse:
		for i := range body.Decisions {
			c.add(body.Decisions[i].Evidence...)
		}
	case *v1.CorrectResponse:
		for _, old := range slices.Concat(body.Withdrawn, body.Current) {
			c.add(old.Hash)
		}
	case *v1.ForgetResponse:
		c.addForgetPlan(body)
	case *v1.TextResponse:
		c.addForgetPlan(body.Replaced)
		c.add(slices.Concat(slices.Concat(body.Parts, body.Unread)...)...)
	case *v1.ExtractResponse:
		for i := range body.Claims {
			c.add(body.Claims[i].Replaces...)
		}
		c.add(body.Outdated...)
	case *v1.SignerCheckResponse:
		if body.LostKey != nil {
			for _, old := range body.LostKey.Claims {
				c.add(old.Hash)
			}
		}
	}
	return c
}

func (c *citations) nextQuestion() { *c = append(*c, nil) }

// add adds to the list of the last question.
func (c citations) add(hashes ...assertion.Hash) { c[len(c)-1] = append(c[len(c)-1], hashes...) }

func (c citations) addOptional(hash *assertion.Hash) {
	if hash != nil {
		c.add(*hash)
	}
}

func (c citations) addClaims(claims []v1.Assertion) {
	for i := range claims {
		c.add(claims[i].Hash)
	}
}

func (c citations) addEvents(events []v1.Event) {
	for i := range events {
		if claim := events[i].Assertion; claim != nil {
			c.add(claim.Hash)
		}
	}
}

func (c *citations) addAnswers(answers []v1.Answer) {
	for i := range answers {
		c.nextQuestion()
		c.addAnswer(&answers[i])
	}
}

func (c citations) addAnswer(answer *v1.Answer) {
	if answer == nil {
		return
	}

	for _, values := range [][]v1.AnswerValue{answer.Shown, answer.Against, answer.Compatible, answer.Previously} {
		for i := range values {
			c.addSources(values[i].Sources)
		}
	}
	c.addSettled(answer.Settled)
}

func (c citations) addSettled(settled *v1.Settled) {
	if settled != nil {
		c.add(settled.Evidence...)
	}
}

func (c citations) addOutcome(outcome *v1.Outcome) {
	c.addAnswer(outcome.Answer)
	c.addSettled(outcome.Settled)
}

func (c citations) addCells(diff *v1.CellDiff) {
	if diff == nil {
		return
	}

	for _, cell := range []*v1.TableCell{diff.After, diff.Before} {
		if cell != nil {
			c.addAnswer(cell.Answer)
		}
	}
}

func (c citations) addTransitions(transitions []v1.Transition) {
	for i := range transitions {
		c.add(transitions[i].Hash)
	}
}

func (c citations) addConclusions(conclusions []v1.Conclusion) {
	for i := range conclusions {
		c.add(conclusions[i].Assertion.Hash)
	}
}

func (c citations) addSources(sources []v1.AnswerSource) {
	for i := range sources {
		c.add(sources[i].Claim)
	}
}

func (c citations) addResolution(resolution *v1.Resolution) {
	if resolution == nil {
		return
	}

	if resolution.Winner != nil {
		c.addOptional(resolution.Winner.Claim)
	}
	for i := range resolution.RunnersUp {
		c.addOptional(resolution.RunnersUp[i].Claim)
	}
	for i := range resolution.Explanation.Weights {
		c.add(resolution.Explanation.Weights[i].Claim)
	}
	c.addSettled(resolution.Settled)
}

func (c citations) addReceipt(receipt *v1.Receipt) {
	if receipt != nil {
		c.add(receipt.Statement.Claims...)
		c.addSettled(receipt.Statement.Settled)
	}
}

func (c citations) addHit(hit *v1.SearchHit) {
	if hit.Value != nil {
		c.addSources(hit.Value.Sources)
	}
	c.addAnswer(hit.Answer)
	c.addSettled(hit.Settled)
	for i := range hit.Matched {
		c.addOptional(hit.Matched[i].Claim)
	}

	c.addDrawn(hit.Drawn)
	for i := range hit.Reply {
		c.addAnswer(&hit.Reply[i].Answer)
		c.addDrawn(hit.Reply[i].Drawn)
	}
}

func (c citations) addDrawn(drawn []v1.Drawn) {
	for i := range drawn {
		c.addAnswer(&drawn[i].Answer)
	}
}

func (c citations) addForgetPlan(plan *v1.ForgetResponse) {
	if plan == nil {
		return
	}

	c.add(plan.Claims...)
	c.add(plan.Restores...)
	for i := range plan.Resumed {
		c.add(plan.Resumed[i].Replaces...)
	}
	for _, stated := range slices.Concat(plan.Others, plan.Conclusions) {
		c.add(stated.Hash)
	}
	for _, reply := range plan.Replies {
		c.add(reply.Hash)
	}
}

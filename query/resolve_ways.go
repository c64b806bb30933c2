package query

import (
	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/shape"
	"github.com/stemedb/stemedb/lens"
)

// A question is read in one of seven ways, which all give the same answer.
//
//	way              applies to                                          costs
//	a lone claim     one plain claim, if no sources are wanted           nothing but that claim
//	the list         up to 32 plain claims, which the index lists        each of them
//	the sums         claims whose order and editions do not matter       each distinct value
//	a small scan     up to 200 claims, with the hidden ones it reads     each of them
//	latest claims    a few sources that keep updating the question       what each says now, and what is listed
//	prepared claims  a large question that is still in memory            CPU time for each claim, but few keys
//	a large scan     any question                                        each claim, up to v1.MaxScannedClaims
//
// The first needs no lens, so its users take it before they come here (lone_claim.go). For the others, loadShape
// reads what the question is like, decide names the ways to try, and resolve_count.go has a function for each.
// A way may still find that it needs all claims, and then the next one is tried. In a scan of the present, the index
// skips most hidden claims by itself, such as those that editions have withdrawn.
type way uint8

const (
	fromList way = iota
	fromSums
	bySmallScan
	fromLatest
	fromPrepared
	byLargeScan
)

func (w way) String() string {
	return [...]string{"list", "sums", "small scan", "latest", "prepared", "large scan"}[w]
}

const (
	// fewClaims is up to how many claims it is cheaper to weigh them all than to select among them.
	fewClaims = 32
	// fewQualified is up to how many claims with a period or a denial are selected with the latest ones.
	fewQualified = 100
	// fewValues is up to how many values an answer may well list them all.
	fewValues = 1 + maxOthers
)

// requirements are what decide has to know of a request, and of the rules for its question.
type requirements struct {
	// present says that it is about the claims that are visible now, and does not ask for each of them in its response.
	// With oneSource it is about only those of one source, and with receipt it wants as many as a receipt holds.
	present, oneSource, receipt bool
	needs                       lens.Needs
	// sources asks for the strongest sources of each value, and everySource for all of them.
	sources, everySource bool
	// forLens says that the lens is known, which tells what the answer will list.
	forLens bool
	// decided says that a decision applies, and changes that the newest value holds.
	decided, changes bool
}

func (r Reader) requirementsOf(a Ask, l lens.Lens, rules *lens.Rules, needs lens.Needs) requirements {
	others := a.Filter
	others.Source = nil
	return requirements{
		present:   r.KnownAt == nil && !Narrowed(others) && !others.Transitions && !others.Void && !a.Explain,
		oneSource: a.Filter.Source != nil, receipt: a.Receipt,
		needs: needs, sources: a.WithSources, everySource: a.EverySource, forLens: l != nil,
		decided: rules.Decision != nil, changes: rules.Description != nil && rules.Description.Changes,
	}
}

// selectable reports whether the reader can do without most of the claims.
func (req requirements) selectable() bool {
	return req.present && !req.everySource && req.needs&^(lens.NeedsTally|lens.NeedsNewest) == 0
}

// shared reports whether what is kept for all readers, in the index or in memory, can serve this one.
func (req requirements) shared() bool { return req.present && !req.oneSource && !req.receipt }

// preparable reports whether prepared claims have what the reader needs.
func (req requirements) preparable() bool {
	return req.shared() && req.needs&^(lens.NeedsTally|lens.NeedsNewest|lens.NeedsClaims) == 0
}

// questionShape is what decide knows of a question. Under several names, that is only a least number of claims.
type questionShape struct {
	shape.Question
	// editions says that a source of the question may have an edition, which can renew its claims.
	editions bool
}

// loadShape reads as much of a question's shape as can change the decision.
func (r Reader) loadShape(a Ask, req requirements, questions []assertion.Question) (s questionShape, err error) {
	if !req.selectable() || len(questions) > 1 {
		// The dispute list repeats its terse read after each write, so it is worth avoiding a scan that would be cut short.
		if a.Terse && a.Filter.AsOf == nil {
			s.Claims, err = r.mostClaims(questions)
		}
		return s, err
	}

	asked := questions[0]
	s.Question, err = r.View.Shape(asked.Subject, asked.Predicate)
	if err != nil {
		return s, err
	}
	if s.Summed || s.Listed && !req.sources {
		s.editions, err = r.View.MayBeRenewed(asked.Subject, asked.Predicate)
	}
	return s, err
}

// mostClaims is the largest number of claims that one of some questions is known to have.
func (r Reader) mostClaims(questions []assertion.Question) (most int, _ error) {
	for _, q := range questions {
		s, err := r.View.Shape(q.Subject, q.Predicate)
		if err != nil {
			return 0, err
		}
		most = max(most, s.Claims)
	}
	return most, nil
}

// decide appends the ways to try to a list, the cheapest first. The last one never declines.
func decide(ways []way, req requirements, s questionShape) []way {
	fromIndex := req.selectable() && !s.editions
	unordered := fromIndex && req.shared() && !req.changes // the sums know neither the order of claims nor the editions
	long := s.Claims > fewClaims && (!req.receipt || s.Claims > receipt.MaxClaims) || !s.Counted
	latest := fromIndex && s.Summed && long && req.forLens && !req.decided && !s.Copies && s.Qualified <= fewQualified
	sums := unordered && s.Summed
	small := s.Claims <= SampledForSources

	if sums && !req.sources && s.Values <= fewValues { // then they are cheaper than any claims
		ways, sums = append(ways, fromSums), false
	}
	if latest {
		ways = append(ways, fromLatest)
	}
	if small && req.sources { // it is cheaper to weigh a few claims than to find the evidence for their sums
		ways, small = append(ways, bySmallScan), false
	}
	if sums {
		ways = append(ways, fromSums)
	}
	if unordered && s.Listed {
		ways = append(ways, fromList)
	}
	if small {
		ways = append(ways, bySmallScan)
	}
	if req.preparable() {
		ways = append(ways, fromPrepared)
	}
	return append(ways, byLargeScan)
}

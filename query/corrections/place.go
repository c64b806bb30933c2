package corrections

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// place plans each new claim, once for each period among the named claims.
func (p *planner) place() (planned []v1.PlannedClaim, _ error) {
	places := newestOfEachPeriod(p.named)
	if p.Update || p.given().Qualifiers().Timed() {
		places = places[:min(len(places), 1)]
	}
	if n := len(places) * len(p.Claims); n > v1.MaxBatchClaims {
		return nil, &fault.Error{Code: assertion.CodeInvalidField, Field: "claims", Fix: "correct one period at a time",
			Detail: fmt.Sprintf("stating each value for each corrected period takes %d claims, more than %d", n, v1.MaxBatchClaims)}
	}

	for i := range p.Claims {
		if err := p.Step(); err != nil {
			return nil, err
		}
		first := len(planned)
		if len(places) == 0 {
			planned = append(planned, p.inPlaceOfAll(i))
		}
		for _, old := range places {
			if err := p.Step(); err != nil {
				return nil, err
			}
			one, err := p.inPlaceOf(i, old)
			if err != nil {
				return nil, err
			}
			planned = append(planned, one)
		}
		slices.Reverse(planned[first:]) // as they were stored, since an end must follow its fact
	}
	return planned, nil
}

// newestOfEachPeriod takes claims that come newest first.
func newestOfEachPeriod(claims []*assertion.Claim) (newest []*assertion.Claim) {
	seen := map[[2]int64]bool{}
	for _, c := range claims {
		if bounds := periodOf(&c.Assertion).bounds(); !seen[bounds] {
			seen[bounds] = true
			newest = append(newest, c)
		}
	}
	return newest
}

// unchanged plans a claim as it was given.
func (p *planner) unchanged(i int) v1.PlannedClaim {
	c := &p.Claims[i]
	return v1.PlannedClaim{Of: i, Timestamp: c.Timestamp, SourceClass: c.SourceClass, Confidence: c.Confidence, SourceHash: c.SourceHash, Marks: map[string]any{}}
}

// begin plans a claim with what it takes over wherever it stands. A corrected typo must not demote its source to the default class.
func (p *planner) begin(i int) v1.PlannedClaim {
	planned := p.unchanged(i)
	fromSource := keep(p.targets, func(c *assertion.Claim) bool { return c.SourceHash == planned.SourceHash })
	if last := cmp.Or(append(fromSource, p.lastOnSource)...); last != nil {
		p.inherit(&planned, last)
	}

	wasDrawn := func(c *assertion.Claim) bool { return len(c.DerivedFrom) > 0 || v1.Corrects(&c.Assertion) }
	if !p.Update && slices.ContainsFunc(p.targets, wasDrawn) {
		planned.Marks[v1.MetaCorrects] = true
	}
	return planned
}

func (p *planner) inherit(planned *v1.PlannedClaim, from *assertion.Claim) {
	if slices.Contains(p.Inherit, v1.InheritClass) {
		planned.SourceClass = from.SourceClass
	}
	if slices.Contains(p.Inherit, v1.InheritConfidence) {
		planned.Confidence = from.Confidence
	}
}

// inPlaceOfAll plans a claim that names nothing, and so is the agent's last word.
func (p *planner) inPlaceOfAll(i int) v1.PlannedClaim {
	planned := p.begin(i)
	if !p.isDated() && len(p.targets) > 0 { // a faster clock may have dated the newest
		planned.Timestamp = max(planned.Timestamp, p.targets[0].Timestamp)
	}
	if !p.Claims[i].Qualifiers().Timed() {
		p.give(&planned, periodOfCurrent(&p.Claims[i], p.Claims, p.targets, p.At))
	}
	return planned
}

// inPlaceOf plans a claim in the place of a named one.
func (p *planner) inPlaceOf(i int, old *assertion.Claim) (v1.PlannedClaim, error) {
	planned, given := p.begin(i), &p.Claims[i]
	staysDenied := slices.Contains(p.Inherit, v1.InheritDenial) && old.Qualifiers().Denies && given.Object != old.Object
	if staysDenied {
		planned.Marks[assertion.MetaDenies] = true
	}

	switch {
	case staysDenied, given.Qualifiers().Denies:
	case p.Overrule:
		p.amend(&planned, old)
	case given.List() == "" && !given.Complete(), len(p.Replaces) > 0:
		p.joinList(&planned, old)
	}
	if p.Update {
		return planned, nil
	}

	when := periodOf(given)
	if !given.Qualifiers().Timed() && !p.onlyDropsPeriod(given, old) {
		when = p.periodInPlaceOf(old, planned.SourceHash)
		p.give(&planned, when)
	}
	if !p.isDated() {
		planned.Timestamp = p.dateOf(old, when, planned.SourceHash)
	}
	p.out.Past = p.out.Past || p.isPast(old)
	err := p.keepOrder(&planned, old)
	return planned, err
}

// periodInPlaceOf returns the period of a correction from a source. It ends where later values took over, unless those
// replace the correction as they replaced the old claim.
func (p *planner) periodInPlaceOf(old *assertion.Claim, source assertion.Hash) period {
	inItsSecond := func(c *assertion.Claim) bool { return c.Timestamp == old.Timestamp && p.outranks(c, old) }
	if source != old.SourceHash || p.Overrule || p.isDated() || slices.ContainsFunc(p.staying, inItsSecond) {
		return p.periodOfNamed(old, p.staying)
	}
	return p.periodOfNamed(old, keep(p.staying, func(c *assertion.Claim) bool { return c.Shortens(&old.Assertion) && c.Object == old.Object }))
}

// onlyDropsPeriod reports whether a claim says what it corrects by hash, so that only the period can have been wrong.
func (p *planner) onlyDropsPeriod(given *assertion.Assertion, old *assertion.Claim) bool {
	sameWeight := given.SourceClass == old.SourceClass && given.Confidence == old.Confidence
	return len(p.Corrects) > 0 && sameCell(given, old) && given.Object == old.Object && sameWeight && given.Qualifiers().Denies == old.Qualifiers().Denies
}

func sameCell(given *assertion.Assertion, old *assertion.Claim) bool {
	return given.Subject == old.Subject && given.Predicate == old.Predicate && given.SourceHash == old.SourceHash
}

func (p *planner) give(planned *v1.PlannedClaim, when period) {
	maps.Copy(planned.Marks, when.marks())
	if text := when.String(); text != "" && !slices.Contains(p.out.Periods, text) {
		p.out.Periods = append(p.out.Periods, text)
	}
}

// dateOf returns the timestamp with which a claim from a source stands where an old one stood among the agent's others.
func (p *planner) dateOf(old *assertion.Claim, when period, source assertion.Hash) uint64 {
	date := old.Timestamp
	if source == old.SourceHash {
		return date
	}

	rivals := keep(p.staying, func(c *assertion.Claim) bool { return periodOf(&c.Assertion).overlaps(when) })
	if slices.ContainsFunc(rivals, func(c *assertion.Claim) bool { return p.outranks(c, old) }) {
		return date
	}
	for _, c := range rivals { // a current value must be current on its new source too
		if c.SourceHash == source {
			date = max(date, c.Timestamp)
		}
	}
	return date
}

// joinList lets a claim hold together with the rest of an old one's list. If there is no rest, it is as complete as that was.
func (p *planner) joinList(planned *v1.PlannedClaim, old *assertion.Claim) {
	if !hasClaim(p.own, old.Hash) && !sameCell(p.given(), old) { // it is on another question
		return
	}

	rest := keep(p.staying, func(c *assertion.Claim) bool { return p.inOneList(c, old) })
	joins := len(rest) > 0 || !p.Update && assertion.StandsApart(old.List())
	switch {
	case joins && old.SourceHash == planned.SourceHash:
		planned.Marks[assertion.MetaList] = old.List()

		// A complete list stays so, whichever of its values is retracted later. At another date, the mark would replace its rest.
		if old.Complete() && !p.Update && !p.isDated() && p.listMustBeComplete(old, rest) {
			planned.Marks[assertion.MetaComplete] = true
		}
	case joins:
		planned.Marks[assertion.MetaList] = assertion.AlsoList + old.Hash.Short()
	case old.Complete() && old.SourceHash == planned.SourceHash && p.mustBeComplete(old):
		planned.Marks[assertion.MetaComplete] = true
	}
}

// mustBeComplete reports whether the correction of a complete claim needs that mark, without which the values from
// before would come back. If there are none, it does without, so that values which were added since stay.
func (p *planner) mustBeComplete(old *assertion.Claim) bool {
	added, earlier := false, false
	for _, c := range p.staying {
		switch {
		case c.SourceHash != old.SourceHash:
		case assertion.NewerClaim(old, c):
			earlier = true
		case !c.Complete():
			added = true
		}
	}
	return earlier || !added
}

// listMustBeComplete is mustBeComplete for a value of a list. The mark would replace what was added later in that
// second, so the correction then does without it, if the rest has it and no value from before could come back.
func (p *planner) listMustBeComplete(old *assertion.Claim, rest []*assertion.Claim) bool {
	others := keep(p.staying, func(c *assertion.Claim) bool { return c.SourceHash == old.SourceHash && !hasClaim(rest, c.Hash) })
	added := slices.ContainsFunc(others, func(c *assertion.Claim) bool { return c.Timestamp == old.Timestamp && assertion.NewerClaim(c, old) })
	earlier := slices.ContainsFunc(others, func(c *assertion.Claim) bool { return assertion.NewerClaim(old, c) })
	restIsComplete := slices.ContainsFunc(rest, func(c *assertion.Claim) bool { return c.Complete() })
	return earlier || !added || !restIsComplete
}

// amend makes an administrator's correction a part of the agent's own answer, if the wrong claim was only a part of
// that or is past. The agent's next list then replaces it. Any other correction keeps its own source, so that the
// agent cannot overwrite it unnoticed.
func (p *planner) amend(planned *v1.PlannedClaim, old *assertion.Claim) {
	agent, amends := old.Amends()
	if !amends {
		agent = old.Signatures[0].AgentID
	}
	together := func(c *assertion.Claim) bool { return !c.Qualifiers().Denies && p.holdTogether(c, old) }
	isPart := old.Complete() && p.out.Many || !p.out.Many && slices.ContainsFunc(p.staying, together)
	if old.Qualifiers().Denies || !amends && !isPart && !p.isPast(old) {
		return
	}

	planned.SourceHash = old.SourceHash
	planned.Marks[assertion.MetaAmends] = agent
	planned.Marks[assertion.MetaList] = cmp.Or(old.List(), old.Hash.Short())

	var named struct {
		Source string `json:"source"`
	}
	_ = json.Unmarshal(old.SourceMetadata, &named) // what is no text names no source
	planned.Marks[metaSource] = named.Source
}

// metaSource holds the name of a claim's source.
const metaSource = "source"

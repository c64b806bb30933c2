package mcp

import (
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/corrections"
)

// keepPeriods gives the drafts of a correction the period of what they replace, unless the call has given one. If it
// singles out claims with several periods, there are drafts for each.
func (c *call) keepPeriods(drafts []draft, targets []v1.Assertion, own *v1.QueryResponse) (kept []draft, _ error) {
	if drafts[0].claim.Qualifiers().Timed() {
		return drafts, nil
	}

	var claims []*assertion.Assertion
	for _, d := range drafts {
		claims = append(claims, d.claim)
	}

	var named []string
	for _, d := range drafts {
		places := []placeOfValue{{period: corrections.OfCurrent(d.claim, claims, targets, now())}}
		if len(drafts[0].corrects) > 0 || c.args["replaces"] != nil {
			places = placesOfNamed(targets, own, d.claim.SourceHash)
		}

		for _, place := range places {
			placed := d
			placed.claim = new(*d.claim)
			if err := place.give(placed.claim); err != nil {
				return nil, err
			}
			kept = append(kept, placed)

			if text := place.period.String(); text != "" && !slices.Contains(named, text) {
				named = append(named, text)
			}
		}
	}

	if len(named) > 0 {
		c.notes = append(c.notes, "Note: this keeps the period of what it replaces ("+oneLine(strings.Join(named, ", and "))+
			"); for another one, give valid_from or valid_until")
	}
	return kept, nil
}

// placeOfValue is a period, with the mark of the list that a value joins for that time.
type placeOfValue struct {
	period corrections.Period
	list   string
}

func (p placeOfValue) give(claim *assertion.Assertion) error {
	if p.list != "" && !claim.Qualifiers().Denies {
		if err := claim.JoinList(p.list); err != nil {
			return err
		}
	}
	return p.period.Give(claim)
}

// placesOfNamed returns a place for each period among the claims that a correction from a source singles out.
func placesOfNamed(targets []v1.Assertion, own *v1.QueryResponse, source assertion.Hash) (places []placeOfValue) {
	staying := slices.DeleteFunc(slices.Clone(own.Assertions), func(c v1.Assertion) bool {
		return c.Superseded || slices.ContainsFunc(targets, func(old v1.Assertion) bool { return old.Hash == c.Hash })
	})

	for i := range targets {
		period := corrections.PeriodOf(&targets[i])
		if slices.ContainsFunc(targets[:i], func(old v1.Assertion) bool { return corrections.PeriodOf(&old).Equal(period) }) {
			continue
		}
		places = append(places, placeOfValue{
			period: corrections.OfNamed(&targets[i], staying, own.Resolution.Explanation.Many),
			list:   corrections.ListToJoin(targets[i:i+1], source),
		})
	}

	if len(places) == 1 { // the drafts have joined their list already
		places[0].list = ""
	}
	return places
}

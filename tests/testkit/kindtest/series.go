package kindtest

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// These operations are about all that a source has said on a question, of which some claims may have expired.

// SpareName is the other name that the operation "passing alias" gives a subject. It has no claims, unless the profile lists it.
func SpareName(subject string) string { return subject + " too" }

// seriesOf returns all claims of a claim's source on its question, oldest first.
func (h *History) seriesOf(one claim) (series []claim) {
	seen := map[assertion.Hash]bool{}
	for _, c := range slices.Concat(h.claims, h.updates) {
		if c.Subject == one.Subject && c.Predicate == one.Predicate && c.source == one.source && !seen[c.ContentHash()] {
			series, seen[c.ContentHash()] = append(series, c), true
		}
	}

	slices.SortStableFunc(series, func(a, b claim) int { return int(a.Timestamp) - int(b.Timestamp) })
	return series
}

// retractValue retracts every claim in which a source has given a value. Its job may then run again.
func (h *History) retractValue() {
	one := h.earlier()
	series := h.seriesOf(one)
	value := Pick(h.Random, series[len(series)-1], one).Object

	var retractions []assertion.Entry
	for _, c := range slices.Backward(series) {
		if c.Object == value {
			retractions = append(retractions, h.supersession(c, assertion.Retracts, nil, c.signer))
		}
	}
	h.write(fmt.Sprintf("retract all %d claims of the value %s beside %v", len(retractions), value, one), retractions...)

	if h.weights["job again"] > 0 && h.Random.OneIn(2) {
		h.sendSeries(one)
	}
}

// repeatJob sends again the last claims of a source on a question.
func (h *History) repeatJob() { h.sendSeries(h.earlier()) }

func (h *History) sendSeries(one claim) {
	const most = 60
	series := h.seriesOf(one)

	from := max(len(series)-most, 0)
	for from > 0 && series[from-1].Timestamp == series[from].Timestamp {
		from--
	}
	h.write(fmt.Sprintf("send again the last %d claims beside %v", len(series)-from, one), asEntries(series[from:])...)
}

// importThenUpdate lets an application take a source over from a file.
func (h *History) importThenUpdate() {
	c := h.earlier()
	if h.Random.OneIn(2) {
		h.loadEditionOf(c.source)
	} else {
		h.list(c)
	}
	h.updateLike(c)
}

// passAlias gives a subject its SpareName, or takes that away again.
func (h *History) passAlias() {
	subject := h.earlier().Subject
	alias := assertion.Alias{Name: SpareName(subject), Canonical: subject}
	if h.Random.OneIn(2) {
		alias.Name, alias.Canonical = alias.Canonical, alias.Name
	}

	if len(h.spare) > 0 && !h.Random.OneIn(3) {
		alias = takeOne(h.Random, &h.spare)
		alias.Removed = true
	}
	if h.write(fmt.Sprintf("the alias %+v", alias), &alias) && !alias.Removed {
		h.spare = append(h.spare, alias)
	}
}

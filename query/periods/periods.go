package periods

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

const daySeconds = 24 * 60 * 60

// Period is a time for which some values hold or have held.
type Period struct {
	Values []v1.AnswerValue
	// Before are the standing values that they have replaced.
	Before []v1.AnswerValue
	// When is a text such as "until 2031-11-22".
	When  string
	Ended bool
}

// Note puts a period into words, for a line that has some shown values already.
func (p Period) Note(shown []v1.AnswerValue, word func(v1.AnswerValue) string) string {
	list := func(values []v1.AnswerValue) string {
		var words []string
		for _, v := range values {
			words = append(words, word(v))
		}
		return strings.Join(words, ", ")
	}

	note := list(p.Values) + " " + p.When
	if p.Ended {
		note = "previously " + note
	} else if len(shown) == 1 && Has(p.Values, shown[0]) {
		note = p.When
	}

	if len(p.Before) > 0 {
		note += "; before that " + list(p.Before)
	}
	return note
}

// Has reports whether a value is among some others.
func Has(values []v1.AnswerValue, v v1.AnswerValue) bool {
	return slices.ContainsFunc(values, func(other v1.AnswerValue) bool { return other.Value == v.Value && other.Denied == v.Denied })
}

// question has the claims on a question under all of its names.
type question struct {
	query.Reader
	rules lens.Rules
	many  bool
	// visible are the newest first.
	visible []*assertion.Claim
	// replaced has the withdrawn claims under the hash of what has replaced them.
	replaced map[assertion.Hash][]*assertion.Claim
}

// Of returns the periods of an answer's shown values, and those of the temporary updates that are the last word.
func Of(r query.Reader, a *v1.Answer) ([]Period, error) {
	q, err := read(r, assertion.Question{Subject: a.Subject, Predicate: a.Predicate})
	if err != nil {
		return nil, err
	}

	var periods []Period
	for _, c := range q.visible {
		said := c.Qualifiers()
		ended := said.Until != nil && *said.Until <= int64(r.At)
		if !said.Timed() || !ended && !said.HoldsAt(r.At) || q.outlasted(c) || q.shortened(c) {
			continue
		}

		before, err := q.before(c, ended)
		if err != nil {
			return nil, err
		}

		value := q.valueOf(c, a.Shown)
		isShown := !ended && Has(a.Shown, value)
		if !isShown && len(before) == 0 {
			continue
		}

		when := When(said)
		at := slices.IndexFunc(periods, func(p Period) bool { return p.When == when })
		if at < 0 {
			at = len(periods)
			periods = append(periods, Period{When: when, Ended: ended})
		}
		periods[at].Values = with(periods[at].Values, value)
		for _, old := range before {
			periods[at].Before = with(periods[at].Before, q.valueOf(old, nil))
		}
	}
	return periods, nil
}

func with(values []v1.AnswerValue, v v1.AnswerValue) []v1.AnswerValue {
	if Has(values, v) {
		return values
	}
	return append(values, v)
}

// When returns the period of a claim in UTC. If it ends at midnight, that is given as its last day.
func When(said assertion.Qualifiers) string {
	text := func(bound, day int64) string {
		if bound%daySeconds == 0 {
			return time.Unix(day, 0).UTC().Format(time.DateOnly)
		}
		return time.Unix(bound, 0).UTC().Format("2006-01-02 15:04 UTC")
	}

	var parts []string
	if said.From != nil {
		parts = append(parts, "since "+text(*said.From, *said.From))
	}
	if said.Until != nil {
		parts = append(parts, "until "+text(*said.Until, *said.Until-1))
	}
	return strings.Join(parts, " ")
}

func read(r query.Reader, asked assertion.Question) (*question, error) {
	rules, filters, err := r.EveryName(asked)
	if err != nil {
		return nil, err
	}

	q := &question{Reader: r, rules: rules, many: assertion.ManyValued(asked.Predicate, rules.Description), replaced: map[assertion.Hash][]*assertion.Claim{}}
	var withdrawn []*assertion.Claim
	for _, filter := range filters {
		filter.Superseded = true
		_, err := r.Walk(filter, query.SampledForSources, func(c *assertion.Claim) bool {
			if c.Superseded {
				withdrawn = append(withdrawn, c)
			} else {
				q.visible = append(q.visible, c)
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(q.visible, func(a, b *assertion.Claim) int { return compare(b, a) })

	for _, c := range withdrawn {
		supersessions, err := r.View.Supersessions(c.Hash)
		if err != nil {
			return nil, err
		}

		for _, s := range supersessions {
			if s.Entry.Type == assertion.Replaces && s.Entry.By != nil {
				q.replaced[*s.Entry.By] = append(q.replaced[*s.Entry.By], c)
			}
		}
	}
	return q, nil
}

func compare(a, b *assertion.Claim) int {
	return cmp.Or(cmp.Compare(a.Timestamp, b.Timestamp), a.Commit.Compare(b.Commit.Position))
}

// valueOf returns what a claim says, in the spelling of some listed values if it is among them.
func (q *question) valueOf(c *assertion.Claim, listed []v1.AnswerValue) v1.AnswerValue {
	denies := c.Qualifiers().Denies
	for _, v := range listed {
		if v.Denied == denies && q.same(v.Value, c.Object) {
			return v
		}
	}

	v := query.AnswerValue(&q.rules, lens.Value{Object: c.Object, Denied: denies})
	v.Sources = []v1.AnswerSource{{Claim: c.Hash}}
	v.Findings = c.Findings
	return v
}

func (q *question) same(a, b assertion.ObjectValue) bool {
	in := lens.Input{Rules: q.rules}
	return a == b || in.SameValues([]lens.Value{{Object: a}}, []lens.Value{{Object: b}})
}

func (q *question) agree(a, b *assertion.Claim) bool {
	return q.same(a.Object, b.Object) && a.Qualifiers().Denies == b.Qualifiers().Denies
}

// outlasted reports whether a newer claim gives the same value without an end.
func (q *question) outlasted(c *assertion.Claim) bool {
	return q.saidSince(c, func(newer *assertion.Claim) bool { return q.agree(newer, c) })
}

// shortened reports whether a newer claim of the same source gives a claim an earlier end.
func (q *question) shortened(c *assertion.Claim) bool {
	newer := q.visible[:slices.Index(q.visible, c)]
	return slices.ContainsFunc(newer, func(end *assertion.Claim) bool {
		return end.SourceHash == c.SourceHash && end.HasVoice(c.Signatures[0].AgentID) && end.Shortens(&c.Assertion) && q.agree(end, c)
	})
}

// saidSince reports whether a newer claim without an end passes a test. The assistant does not overrule a person.
func (q *question) saidSince(c *assertion.Claim, test func(*assertion.Claim) bool) bool {
	for _, newer := range q.visible {
		if newer == c {
			break
		}

		counts := !chat.ByAssistant(&newer.Assertion) || chat.ByAssistant(&c.Assertion)
		if counts && newer.Qualifiers().Until == nil && test(newer) {
			return true
		}
	}
	return false
}

// before returns the standing claims that a temporary update has replaced, also through earlier temporary ones.
func (q *question) before(update *assertion.Claim, ended bool) ([]*assertion.Claim, error) {
	if !extracted.TemporaryUpdate(&update.Assertion) {
		return nil, nil
	}

	var standing []*assertion.Claim
	found := slices.Clone(q.replaced[update.Hash])
	for i := 0; i < len(found); i++ {
		old := found[i]
		if extracted.TemporaryUpdate(&old.Assertion) || q.agree(old, update) && len(old.DerivedFrom) > 0 {
			unseen := slices.DeleteFunc(slices.Clone(q.replaced[old.Hash]), func(c *assertion.Claim) bool { return slices.Contains(found, c) })
			found = append(found, unseen...)
		}

		answers := func(newer *assertion.Claim) bool {
			return q.same(newer.Object, old.Object) || ended && q.isWholeAnswer(newer)
		}
		if !q.wouldStand(old, update) || q.saidSince(update, answers) {
			continue
		}

		forgotten, err := q.IsForgotten(old)
		if err != nil {
			return nil, err
		}
		if !forgotten {
			standing = append(standing, old)
		}
	}
	return standing, nil
}

// wouldStand reports whether a replaced claim gives another value than an update, and would outlast it.
func (q *question) wouldStand(old, update *assertion.Claim) bool {
	said := old.Qualifiers()
	if said.Denies || len(old.Findings) > 0 || q.agree(old, update) {
		return false
	}
	return said.Until == nil || *said.Until > max(*update.Qualifiers().Until, int64(q.At))
}

// isWholeAnswer reports whether a claim answers the question, and does not only add or remove a value.
func (q *question) isWholeAnswer(c *assertion.Claim) bool {
	return !q.many && !assertion.IsAlso(c.List()) && !c.Qualifiers().Denies
}

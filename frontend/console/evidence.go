package console

import (
	"cmp"
	"slices"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/lens/measure"
)

const (
	rowsPerPage = 50
	// premiseLookups bounds the claims in derived_from that one page checks.
	premiseLookups = 50
)

// evidenceView is the claims on a question, as a picture and as a table.
type evidenceView struct {
	Claims, Sources, Agents int
	// Partial says that the question has more claims than the v1.MaxLimit shown.
	Partial bool
	Line    *numberLine
	Classes []assertion.SourceClass
	// Chosen is the value that filters the table, and FullText all of it if it is cut.
	Chosen   *value
	FullText string

	Rows                  []evidenceRow
	From, To, Total       int
	Previous, Next, Older string
}

type evidenceRow struct {
	claimRow
	Weight float64
	Leads  bool
	// New says that the claim came after the decision.
	New bool
}

// weighedClaim is a claim with its part in the answer.
type weighedClaim struct {
	*v1.Assertion
	// group is the value that the claim counts for; candidate is nil if the answer lacks it.
	group     assertion.ObjectValue
	candidate *v1.Candidate
	weight    float64
	// left is the part of the weight that decay has left.
	left   float64
	silent bool
	recent bool
}

func (v *visit) evidence(query client.Query, answer *v1.QueryResponse) (*evidenceView, error) {
	resolution, listed := answer.Resolution, answer
	if v.Param("withdrawn") != "" {
		var err error
		if listed, err = v.everyClaim(query, v.Param("cursor")); err != nil {
			return nil, err
		}
	}
	claims := weigh(listed.Assertions, resolution, measure.NewReader(v.description(query.Predicate)))
	view := &evidenceView{
		Line: v.numberLine(query.Predicate, claims, resolution), Older: v.next(listed.NextCursor),
		Partial: listed.NextCursor != "" || v.Param("cursor") != "",
	}
	view.tally(claims)
	if key := v.Param("value"); key != "" {
		claims = v.choose(view, query.Predicate, key, claims, resolution.Settled)
	}
	if v.Param("new") != "" {
		claims = slices.DeleteFunc(claims, func(c weighedClaim) bool { return !c.recent })
	}
	premises := map[assertion.Hash]string{}
	for _, c := range v.paginate(view, claims) {
		row := evidenceRow{claimRow: v.claimRow(c.Assertion), Weight: c.weight, New: c.recent}
		row.Leads = c.candidate != nil && c.candidate.Holds && !c.silent && !row.Denies
		row.Against = append(row.Against, c.objections(resolution.Explanation.At)...)
		if flaw := v.flawedPremise(c.DerivedFrom, premises); flaw != "" {
			row.Against = append(row.Against, flaw)
		}
		view.Rows = append(view.Rows, row)
	}
	return view, nil
}

// everyClaim lists the claims on a question, including those that no longer count.
func (v *visit) everyClaim(query client.Query, cursor string) (*v1.QueryResponse, error) {
	query.Cursor = cursor // the lens stays: it brings in the predicate's aliases
	return v.largeQuery(withWithdrawn(query))
}

func withWithdrawn(query client.Query) client.Query {
	query.IncludeSuperseded, query.IncludeRetracted, query.Lifecycles = true, true, assertion.Lifecycles()
	return query
}

// weigh joins claims with the explanation of their answer, heaviest first.
func weigh(claims []v1.Assertion, r *v1.Resolution, reader *measure.Reader) []weighedClaim {
	voices := map[assertion.Hash]*v1.VoiceWeight{}
	for i := range r.Explanation.Weights {
		voices[r.Explanation.Weights[i].Claim] = &r.Explanation.Weights[i]
	}
	groups := map[measure.Reading]*v1.Candidate{}
	for _, c := range candidates(r) {
		groups[reader.Read(c.Object)] = &c
		for _, other := range c.Others {
			groups[reader.Read(other)] = &c
		}
	}
	weighed := make([]weighedClaim, len(claims))
	for i := range claims {
		c := weighedClaim{Assertion: &claims[i], group: claims[i].Object, left: 1}
		switch voice := voices[c.Hash]; {
		case voice != nil:
			c.weight, c.left, c.group = voice.Support, voice.Decay, *cmp.Or(voice.Counted, &c.Object)
		case withdrawn(c.Assertion) != "":
			c.silent = true
		case c.EffectiveConfidence != nil && (r.Explanation.Unlisted > 0 || qualifiers(c.Assertion).Denies):
			c.weight = *c.EffectiveConfidence * c.SourceClass.Weight() // explanations do not list these
		default:
			c.silent = true
		}
		if c.candidate = groups[reader.Read(c.group)]; c.candidate != nil {
			c.group = c.candidate.Object
		}
		weighed[i] = c
	}
	if r.Settled != nil {
		// Times are whole seconds, so within the decision's own second only the count tells.
		slices.SortStableFunc(weighed, func(a, b weighedClaim) int { return cmp.Compare(b.LogIndex, a.LogIndex) })
		for i := range weighed {
			at := weighed[i].CommittedAt
			weighed[i].recent = at > r.Settled.At || at == r.Settled.At && i < r.Settled.Since
		}
	}
	slices.SortStableFunc(weighed, func(a, b weighedClaim) int { return cmp.Compare(b.weight, a.weight) })
	return weighed
}

func (view *evidenceView) tally(claims []weighedClaim) {
	sources, agents := map[assertion.Hash]bool{}, map[assertion.AgentID]bool{}
	for _, c := range claims {
		sources[c.SourceHash] = true
		for _, signature := range c.Signatures {
			agents[signature.AgentID] = true
		}
		if !slices.Contains(view.Classes, c.SourceClass) {
			view.Classes = append(view.Classes, c.SourceClass)
		}
	}
	slices.Sort(view.Classes)
	view.Claims, view.Sources, view.Agents = len(claims), len(sources), len(agents)
}

// choose keeps the claims that state the value of a key, or count for it.
func (v *visit) choose(view *evidenceView, predicate, key string, claims []weighedClaim, decision *v1.Settled) []weighedClaim {
	var chosen assertion.ObjectValue
	matches := func(object assertion.ObjectValue) bool {
		if valueKey(object) == key {
			chosen = object
		}
		return object == chosen
	}
	claims = slices.DeleteFunc(claims, func(c weighedClaim) bool { return !matches(c.group) && !matches(c.Object) })
	if len(claims) > 0 || decision != nil && matches(decision.Value) {
		if view.Chosen = new(v.value(predicate, chosen)); view.Chosen.Cut {
			view.FullText = chosen.String()
		}
	}
	return claims
}

func (v *visit) paginate(view *evidenceView, claims []weighedClaim) []weighedClaim {
	pages := (len(claims) + rowsPerPage - 1) / rowsPerPage
	current := v.pageNumber(pages)
	if current > 1 {
		view.Previous = v.With("page", strconv.Itoa(current-1))
	}
	if current < pages {
		view.Next = v.With("page", strconv.Itoa(current+1))
	}
	skipped := (current - 1) * rowsPerPage
	shown := first(rowsPerPage, claims[skipped:])
	view.From, view.To, view.Total = skipped+1, skipped+len(shown), len(claims)
	return shown
}

// pageNumber is the existing page nearest to the one in the address, counted from 1.
func (v *visit) pageNumber(pages int) int {
	asked, _ := strconv.Atoi(v.Param("page"))
	return max(min(asked, pages), 1)
}

// objections lists what speaks against a claim in an answer for the given time.
func (c weighedClaim) objections(at uint64) (found []string) {
	q := qualifiers(c.Assertion)
	switch {
	case withdrawn(c.Assertion) != "":
		return nil
	case q.From != nil && *q.From > int64(at):
		found = append(found, "Holds only from "+day(uint64(*q.From)))
	case q.Until != nil && *q.Until <= int64(at):
		found = append(found, "Held only until "+day(uint64(*q.Until)))
	case c.silent && !q.Denies:
		found = append(found, "Adds no voice: another claim speaks for its source")
	case c.left < 0.5:
		found = append(found, "Aged: "+percent(c.left)+" of its weight is left")
	}
	if c.candidate != nil && c.candidate.Denied != nil && !q.Denies {
		found = append(found, "Denied by "+count(c.candidate.Denied.Voices, "source"))
	}
	return found
}

// flawedPremise says whether a claim is derived from one that no longer counts.
func (v *visit) flawedPremise(premises []assertion.Hash, checked map[assertion.Hash]string) string {
	for _, hash := range premises {
		if _, known := checked[hash]; !known && len(checked) < premiseLookups {
			checked[hash] = ""
			if premise, err := v.api.Get(v.ctx, hash, v.consistency()); err == nil && withdrawn(&premise.Assertion) != "" {
				checked[hash] = "Derived from a claim that no longer counts"
			}
		}
		if checked[hash] != "" {
			return checked[hash]
		}
	}
	return ""
}

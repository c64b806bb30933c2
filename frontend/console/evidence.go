package console

import (
	"cmp"
	"slices"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/picture"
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
	Line    *picture.Line
	Classes []assertion.SourceClass
	// Basis is what the lens has weighed the claims by: "reliability", "trust", "votes" or "weight".
	Basis string
	// Scores are those that the truth lens gives the values, by their keys.
	Scores map[string]string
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
	// Voice has the factors of the weight; nil if the claim adds no voice.
	Voice *v1.VoiceWeight
	Leads bool
	// New says that the claim came after the decision.
	New bool
}

// weighedClaim is a claim with its part in the answer.
type weighedClaim struct {
	*v1.Assertion
	// group is the value that the claim counts for.
	group  assertion.ObjectValue
	weight float64
	voice  *v1.VoiceWeight
	// left is the part of the weight that decay has left.
	left   float64
	silent bool
	// leads says that the claim is for a shown value, and recent that it came after the decision.
	leads, recent bool
}

func (v *visit) evidence(query client.Query, a answer) (*evidenceView, error) {
	explained := query
	explained.Explain, explained.Cursor = true, v.Param("cursor")
	listed, err := v.largeQuery(explained)
	if err != nil {
		return nil, err
	}
	resolution := listed.Resolution
	if v.Param("withdrawn") != "" {
		if listed, err = v.everyClaim(query, v.Param("cursor")); err != nil {
			return nil, err
		}
	}
	claims := withWeights(listed.Assertions, resolution, a)
	view := &evidenceView{
		Line: v.numberLine(claims, a), Older: v.next(listed.NextCursor),
		Partial: listed.NextCursor != "" || v.Param("cursor") != "",
	}
	view.tally(claims)
	view.explainLens(resolution)
	if key := v.Param("value"); key != "" {
		claims = v.choose(view, query.Predicate, key, claims, a)
	}
	if v.Param("new") != "" {
		claims = slices.DeleteFunc(claims, func(c weighedClaim) bool { return !c.recent })
	}
	premises := map[assertion.Hash]string{}
	for _, c := range v.paginate(view, claims) {
		row := evidenceRow{claimRow: v.claimRow(c.Assertion), Weight: c.weight, Voice: c.voice, Leads: c.leads, New: c.recent}
		row.Against = append(row.Against, c.remarks()...)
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

// withWeights joins claims with the weights that the server has given them, heaviest first.
func withWeights(claims []v1.Assertion, r *v1.Resolution, a answer) []weighedClaim {
	voices := map[assertion.Hash]*v1.VoiceWeight{}
	for i := range r.Explanation.Weights {
		voices[r.Explanation.Weights[i].Claim] = &r.Explanation.Weights[i]
	}
	groups := map[assertion.ObjectValue]assertion.ObjectValue{}
	for _, joined := range r.Explanation.Joined {
		for _, spelling := range joined.Values {
			groups[spelling] = joined.Object
		}
	}
	groupOf := func(x assertion.ObjectValue) assertion.ObjectValue { return cmp.Or(groups[x], x) }
	weighed := make([]weighedClaim, len(claims))
	for i := range claims {
		c := weighedClaim{Assertion: &claims[i], group: groupOf(claims[i].Object), left: 1}
		denies := qualifiers(c.Assertion).Denies
		if voice := voices[c.Hash]; voice != nil {
			c.voice, c.group = voice, *cmp.Or(voice.Counted, &c.group)
			basis, weight := decidingFigure(voice)
			c.weight = weight
			if basis == byWeight {
				c.left = voice.Decay
			}
		} else { // an explanation lists neither denials nor the lightest of very many voices
			c.silent = withdrawn(c.Assertion) != "" || r.Explanation.Unlisted == 0 && !denies
		}
		c.leads = !c.silent && slices.ContainsFunc(a.Shown, func(x v1.AnswerValue) bool {
			return x.Denied == denies && (groupOf(x.Value) == c.group || len(x.Sources) > 0 && groupOf(x.Sources[0].Wrote) == c.group)
		})
		c.recent = a.Settled != nil && c.LogIndex > a.Settled.LogIndex
		weighed[i] = c
	}
	slices.SortStableFunc(weighed, func(a, b weighedClaim) int { return cmp.Compare(b.weight, a.weight) })
	return weighed
}

const byWeight = "weight"

// decidingFigure names the figure that the lens has weighed a voice by.
func decidingFigure(voice *v1.VoiceWeight) (basis string, figure float64) {
	switch {
	case voice.Reliability != nil:
		return "reliability", *voice.Reliability
	case voice.Trust != nil:
		return "trust", *voice.Trust
	case voice.VoteWeight != nil:
		return "votes", *voice.VoteWeight
	}
	return byWeight, voice.Support
}

func (view *evidenceView) explainLens(r *v1.Resolution) {
	view.Basis = byWeight
	if len(r.Explanation.Weights) > 0 {
		view.Basis, _ = decidingFigure(&r.Explanation.Weights[0])
	}
	if r.Explanation.Method != "" && r.Winner != nil {
		view.Scores = map[string]string{}
		for _, candidate := range append([]v1.Candidate{*r.Winner}, r.RunnersUp...) {
			view.Scores[valueKey(candidate.Object)] = fixed(candidate.Score)
		}
	}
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
func (v *visit) choose(view *evidenceView, predicate, key string, claims []weighedClaim, a answer) []weighedClaim {
	var chosen assertion.ObjectValue
	matches := func(object assertion.ObjectValue) bool {
		if valueKey(object) == key {
			chosen = object
		}
		return object == chosen
	}
	claims = slices.DeleteFunc(claims, func(c weighedClaim) bool { return !matches(c.group) && !matches(c.Object) })
	if len(claims) > 0 || slices.ContainsFunc(a.Listed(), func(x answerValue) bool { return matches(x.Value) }) {
		view.Chosen = new(v.value(predicate, chosen))
		if view.Chosen.Cut {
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

// remarks say for which period a claim is made, and whether it has lost weight.
func (c weighedClaim) remarks() (found []string) {
	q := qualifiers(c.Assertion)
	if q.From != nil {
		found = append(found, "Holds from "+day(uint64(*q.From)))
	}
	if q.Until != nil {
		found = append(found, "Holds until "+day(uint64(*q.Until)))
	}
	switch {
	case withdrawn(c.Assertion) != "":
	case c.silent:
		found = append(found, "Adds no weight")
	case c.left < 0.5:
		found = append(found, "Aged: "+percent(c.left)+" of its weight is left")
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

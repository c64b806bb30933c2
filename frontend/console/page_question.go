package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

const (
	// defaultLens ranks by support, as the lists and their bars do.
	defaultLens = "skeptic"
	// shownValues bounds the values that are offered as filters and for a decision.
	shownValues = 12
)

// lensReasons says for each lens on offer why its winner has won.
var lensReasons = map[string]string{
	"skeptic":    "has the most support",
	"consensus":  "is stated by the most sources",
	"authority":  "comes from the strongest class of source",
	"layered":    "leads within the strongest class of source",
	"recency":    "is what the newest claim says",
	"confidence": "is what the most confident claim says",
	"votes":      "has the most votes",
	"trust":      "is stated by the most trusted agents",
	"truth":      "is most likely right, given how reliable each agent has been",
}

type option struct{ Value, Label string }

var decayOptions = []option{
	{"", "default"}, {"none", "none"}, {"class", "by class of source"},
	{"30d", "halves in 30 days"}, {"1y", "halves in a year"}, {"5y", "halves in 5 years"},
}

type questionView struct {
	Question    question
	Description string
	DescribedBy string // the id of an API key
	Lens        string
	Lenses      []string
	Decays      []option
	// Past says that the page shows an earlier state, in which nothing should be settled.
	Past bool

	*v1.Resolution
	Verdict verdict
	// Answer is the decision if there is one, else the values that hold.
	Answer []value
	// Values begin with the lens's winner, for which Why gives the reason.
	Values     []valueView
	MoreValues int
	Why        string
	Narrower   []narrowerView
	DidYouMean []question
	Receipt    string

	// One of these two is shown.
	Evidence *evidenceView
	History  *historyView
}

type valueView struct {
	v1.Candidate
	Value value
	Bar   []classSegment
}

// classSegment is the support from one class of source, in percent of all support.
type classSegment struct {
	X, Width float64
	Tier     int
}

type narrowerView struct {
	Name, URL string
	Value     value
}

func questionPage(v *visit) (*page, error) {
	q, query, err := v.askedQuestion()
	if err != nil {
		return nil, err
	}
	explained := query
	explained.Explain, explained.Cursor = true, v.Param("cursor")
	answer, err := v.largeQuery(explained)
	if err != nil {
		return nil, err
	}
	query.Consistency = v.consistency()
	resolution := answer.Resolution
	if resolution.Explanation.Truncated { // without weights, the node may answer from its sums
		if resolution, err = v.api.Resolve(v.ctx, query.Lens, query); err != nil {
			return nil, err
		}
	}
	view := v.questionView(q, query, resolution)
	for _, s := range answer.DidYouMean {
		view.DidYouMean = append(view.DidYouMean, question{cmp.Or(s.Subject, q.Subject), cmp.Or(s.Predicate, q.Predicate)})
	}
	p := &page{Template: "question", Title: q.title(), Data: view}
	if axis := v.Param("history"); axis != "" {
		view.History, err = v.history(query, axis == "known_at", resolution)
		return p, err
	}
	if query.KnownAt == nil {
		p.Watch, p.Poll = q.watch(answer.Index), livePoll
	}
	view.Evidence, err = v.evidence(query, answer)
	return p, err
}

// askedQuestion reads the question, and how to answer it, from the page's address.
func (v *visit) askedQuestion() (q question, query client.Query, err error) {
	q = question{v.Param("subject"), v.Param("predicate")}
	query = v.about(q, shownValues)
	query.Lens, query.Decay = cmp.Or(v.Param("lens"), defaultLens), v.Param("decay")
	if err := query.SetPast(v.Param("as_of"), v.Param("known_at"), v.now); err != nil {
		return q, query, badRequest("The date cannot be read (%v).", err)
	}
	return q, query, nil
}

// TimeInput is the type of input that can hold a time parameter without changing it.
func (v *visit) TimeInput(name string) string {
	if _, err := time.Parse(time.DateOnly, v.Param(name)); err != nil && v.Param(name) != "" {
		return "text"
	}
	return "date"
}

func (v *visit) questionView(q question, query client.Query, r *v1.Resolution) *questionView {
	v.units[q.Predicate] = r.Unit
	view := &questionView{
		Question: q, Resolution: r, Verdict: verdictOf(r.Status, r.Beside), Why: why(r),
		Lens: query.Lens, Lenses: slices.Sorted(maps.Keys(lensReasons)), Decays: decayOptions,
		Past: query.AsOf != nil || query.KnownAt != nil, Receipt: "/console/receipt?" + v.params.Encode(),
	}
	if !slices.Contains(view.Lenses, query.Lens) {
		view.Lenses = append(view.Lenses, query.Lens)
	}
	if !slices.ContainsFunc(decayOptions, func(o option) bool { return o.Value == query.Decay }) {
		view.Decays = append(slices.Clone(decayOptions), option{query.Decay, "halves in " + query.Decay})
	}
	if p := v.predicate(q.Predicate); p.Description != nil {
		view.Description, view.DescribedBy = p.Description.Description, p.Authority
	}
	for _, c := range first(shownValues, candidates(r)) {
		x := v.value(q.Predicate, c.Object)
		view.Values = append(view.Values, valueView{Candidate: c, Value: x, Bar: classBar(c)})
		if c.Holds {
			view.Answer = append(view.Answer, x)
		}
	}
	view.MoreValues = max(r.Explanation.Values-len(view.Values), 0)
	if r.Settled != nil {
		view.Answer = []value{v.value(q.Predicate, r.Settled.Value)}
	}
	for _, n := range r.Narrower {
		view.Narrower = append(view.Narrower, narrowerView{
			Name:  cmp.Or(strings.TrimLeft(strings.TrimPrefix(n.Subject, q.Subject), ":/"), n.Subject),
			URL:   v.With("subject", n.Subject, "value", "", "page", "", "cursor", ""),
			Value: v.value(q.Predicate, n.Leading),
		})
	}
	return view
}

func candidates(r *v1.Resolution) []v1.Candidate {
	if r.Winner == nil {
		return nil
	}
	return append([]v1.Candidate{*r.Winner}, r.RunnersUp...)
}

func first[T any](n int, all []T) []T { return all[:min(n, len(all))] }

func classBar(c v1.Candidate) (bar []classSegment) {
	x := 0.0
	for _, tier := range c.Tiers {
		if tier.Support > 0 && c.Support > 0 {
			width := 100 * c.Share * tier.Support / c.Support
			bar = append(bar, classSegment{X: x, Width: width, Tier: tier.Tier})
			x += width
		}
	}
	return bar
}

// why continues a sentence that begins with the lens's winner.
func why(r *v1.Resolution) string {
	winner := r.Winner
	if winner == nil {
		return ""
	}
	reason := cmp.Or(lensReasons[r.Lens], "is the answer of this lens")
	switch learnt := r.Explanation.TruthHash; {
	case winner.Denied != nil && !winner.Holds:
		return fmt.Sprintf("is denied by %s, which outweighs its support", count(winner.Denied.Voices, "source"))
	case r.Explanation.Values == 1:
		reason = "is the only value stated"
	case r.Explanation.TieBreak != "":
		reason = "ties with another value and leads only by the tie rule"
	case r.Lens == "truth" && (learnt == nil || learnt.IsZero()):
		reason = lensReasons["consensus"] + " (no reliability has been learnt yet)"
	}
	reason += ": it rests on " + backing(winner.Tiers)
	if winner.Denied != nil {
		reason += " and is denied by " + count(winner.Denied.Voices, "source")
	}
	return reason
}

// Margin compares the weight of the winner with that of its next rival, "" if it has none.
// It is a ratio, because percentages are confusing next to values that are percentages.
func (view *questionView) Margin() string {
	if len(view.Values) < 2 || view.Explanation.Many || !view.Winner.Holds {
		return ""
	}
	switch winner, rival := view.Values[0].Share, view.Values[1].Share; {
	case winner > 20*rival:
		return "far more than"
	case winner > 1.05*rival:
		return fmt.Sprintf("%.1f times as much as", winner/rival)
	case winner < 0.95*rival:
		return "less than"
	}
	return "about as much as"
}

// backing counts sources by class: "1 regulatory and 2 clinical sources".
func backing(tiers []v1.TierSupport) string {
	if len(tiers) == 0 {
		return "no source"
	}
	var parts []string
	last := tiers[len(tiers)-1]
	for _, tier := range tiers[:len(tiers)-1] {
		parts = append(parts, fmt.Sprintf("%d %s", tier.Voices, tier.SourceClass))
	}
	text := count(last.Voices, last.SourceClass.String()+" source")
	if len(parts) > 0 {
		text = strings.Join(parts, ", ") + " and " + text
	}
	return strings.ToLower(text)
}

// downloadReceipt sends the node's signed statement of an answer, for `stemectl verify-receipt`.
func downloadReceipt(v *visit) (*page, error) {
	_, query, err := v.askedQuestion()
	if err != nil {
		return nil, err
	}
	query.Receipt = true
	answer, err := v.api.Query(v.ctx, query)
	if err != nil {
		return nil, err
	}
	v.w.Header().Set("Content-Type", v1.MediaJSON)
	v.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="receipt-%d.json"`, answer.Index))
	encoder := json.NewEncoder(v.w)
	encoder.SetEscapeHTML(false) // source_metadata must stay as it was signed
	return nil, encoder.Encode(answer.Receipt)
}

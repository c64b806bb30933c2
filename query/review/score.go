package review

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// offerTerms says in words what worthOffering demands.
const offerTerms = "win at least five more decisions than it loses, and by more than chance would explain"

// minLead is the smallest lead that earns an offer.
const minLead = 5

func lead(s v1.RuleScore) int { return s.Wins - s.Losses }

// worthOffering asks for more than minLead where chance would often give that to one of the contenders.
// A score is about as unlikely as a streak of lead²/(wins+losses) wins. Each doubling of the contenders
// takes one more of those, which keeps the offers after random decisions near one in thirty.
func worthOffering(s v1.RuleScore, contenders int) bool {
	winsInARow := float64(lead(s)*lead(s)) / float64(s.Wins+s.Losses)
	return lead(s) >= minLead && winsInARow >= 3+math.Log2(float64(contenders))
}

// contenders counts the rules that have won or lost often enough for an offer. Those that have won and
// lost the same decisions count once, since they have had only one chance.
func (b *scoreboard) contenders() int {
	distinct := map[string]bool{}
	for x, s := range b.scores {
		if s.Wins+s.Losses >= minLead {
			distinct[string(b.records[x])] = true
		}
	}
	return len(distinct)
}

// bestFirst orders by lead, and then by the decisions that a rule agrees with. A source comes before a
// lens that has done equally well, because it is the narrower rule.
func bestFirst(a, b v1.RuleScore) int {
	return cmp.Or(cmp.Compare(lead(b), lead(a)), cmp.Compare(b.Right, a.Right), cmp.Compare(a.Losses, b.Losses), cmp.Compare(a.Lens, b.Lens),
		cmp.Compare(a.Predicate, b.Predicate), cmp.Compare(a.SourceName, b.SourceName), cmp.Compare(ruleOf(a).id(), ruleOf(b).id()))
}

func ruleOf(s v1.RuleScore) rule {
	if s.Source == nil {
		return rule{lens: s.Lens}
	}
	return rule{predicate: s.Predicate, source: *s.Source}
}

// grade says how well an answer agrees with a decision.
type grade int

const (
	wrong grade = iota
	tied        // the decision is one of the ways to end the tie
	right
)

// gradeOf compares an answer with the decided one. Where a predicate has many values, only those
// that the decision names are compared.
func gradeOf(a, decided *answer) grade {
	many, g := assertion.ManyValued(decided.Predicate, decided.Rules.Description), right
	find := func(among []lens.Value, v lens.Value) int {
		return slices.IndexFunc(among, func(o lens.Value) bool { return decided.SameValues([]lens.Value{o}, []lens.Value{{Object: v.Object}}) })
	}
	surplus := func(v lens.Value) {
		g = min(g, tied)
		if v.Verdict != lens.Tied {
			g = wrong
		}
	}
	for _, v := range decided.Shown {
		if many && v.Verdict != lens.Settled && v.Verdict != lens.Challenged {
			continue
		}
		switch i := find(a.Shown, v); {
		case i < 0 && !v.Denied:
			return wrong
		case i >= 0 && (v.Denied || a.Shown[i].Verdict == lens.Tied):
			surplus(a.Shown[i])
		}
	}
	if !many && !decided.Shown[0].Denied { // the decision is the whole answer
		for _, v := range a.Shown {
			if !v.Denied && find(decided.Shown, v) < 0 {
				surplus(v)
			}
		}
	}
	return g
}

// scoreboard adds up how the rules do on one decision after another.
type scoreboard struct {
	r      query.Reader
	lenses []lens.Lens
	labels map[assertion.Question]bool
	scores map[rule]*v1.RuleScore
	names  map[assertion.Hash]string
	// records have the number of each decision that a rule has won, and its negative for each that it has lost.
	records map[rule][]byte
	// contests have the decisions on which each source contradicts the present answer.
	contests map[rule]trackRecord
	// wonOn has the predicates on which each rule has won a decision. It is offered only for those.
	wonOn map[rule][]string
	// decisions were scored. Some learning lens had to leave out the labelled ones, and all rules the large ones.
	// The lenses that go by date had to leave out the undated ones.
	decisions, labelled, large, undated int
	// weighed is how many claims the trials have taken.
	weighed int
}

// add scores the rules on a question, given all of its names. It does nothing if the question is open.
func (b *scoreboard) add(names []assertion.Question) error {
	t := newTrial(b.r, names[0])
	decided, err := t.answer(nil)
	if err != nil || decided.Settled == nil {
		return err
	}
	b.weighed += decided.Scanned
	if decided.Truncated {
		b.large++
		return nil
	}
	t.undecided = true
	present, err := t.answer(nil)
	if err != nil {
		return err
	}
	labelled := slices.ContainsFunc(names, func(q assertion.Question) bool { return b.labels[q] })
	if labelled {
		b.labelled++
		if present.learnt {
			return nil
		}
	}
	rules, differ, err := b.rulesFor(present)
	if err != nil {
		return err
	}
	b.decisions++
	before := gradeOf(present, decided)
	for _, x := range rules {
		a := present
		if differ[x] {
			if a, err = t.answer(x.addTo(names[0].Predicate, present.Rules.Description, "")); err != nil {
				return err
			}
			b.weighed += a.Scanned
			if labelled && a.learnt {
				continue
			}
		}
		score := b.scores[x]
		score.Decisions++
		after := gradeOf(a, decided)
		if x.lens == "" && differ[x] {
			b.addContest(x, present, a, before, after)
		}
		switch {
		case after < before:
			score.Losses, b.records[x] = score.Losses+1, binary.AppendVarint(b.records[x], -int64(b.decisions))
		case after == right:
			score.Right++
			if before != right {
				score.Wins, b.records[x] = score.Wins+1, binary.AppendVarint(b.records[x], int64(b.decisions))
				b.wonOn[x] = query.Union(b.wonOn[x], []string{names[0].Predicate})
			}
		}
	}
	return nil
}

// addContest adds a decision to the track record of a source, if that contradicts the present answer.
func (b *scoreboard) addContest(x rule, present, preferred *answer, before, after grade) {
	c, differs := contestOf(present, preferred)
	if !differs {
		return
	}
	if b.contests[x] == nil {
		b.contests[x] = trackRecord{}
	}
	o := b.contests[x][c]
	switch {
	case after < before:
		o.losses++
	case after == right && before != right:
		o.wins++
	default:
		o.draws++
	}
	b.contests[x][c] = o
}

// datedByEdition reports whether a claim has only the date of its edition. That is usually the time of a
// file, so it would be an accident if the newest claim agreed with a decision.
func datedByEdition(in *lens.Input) bool {
	for c := range in.Current() {
		if edition := in.Rules.Editions[c.SourceHash]; assertion.Covers(edition, c) && !edition.Entry.KeepsDates {
			return true
		}
	}
	return false
}

// rulesFor returns the lenses, and the sources that have a say on a question. Each has a score afterwards.
// Only those in differ can give another answer, which a source cannot if all that it gives is the present one.
func (b *scoreboard) rulesFor(present *answer) (rules []rule, differ map[rule]bool, _ error) {
	values, differ := slices.Concat(present.Shown, present.Rivals, present.Compatible), map[rule]bool{}
	enter := func(s v1.RuleScore, differs bool) {
		x := ruleOf(s)
		if _, entered := differ[x]; !entered {
			rules, b.scores[x] = append(rules, x), cmp.Or(b.scores[x], &s)
		}
		differ[x] = differ[x] || differs
	}
	undated := datedByEdition(&present.Input)
	if undated {
		b.undated++
	}
	for _, l := range b.lenses {
		if !undated || l.Needs()&lens.NeedsNewest == 0 {
			enter(v1.RuleScore{Lens: l.Name()}, len(values) > 1)
		}
	}
	for i, v := range slices.Concat(values, present.Previous) { // nothing outdates a preferred source
		sources, err := b.r.SourcesOf(present.Behind(v, query.ShortScan), b.names)
		if err != nil {
			return nil, nil, err
		}
		for _, s := range sources {
			enter(v1.RuleScore{Predicate: present.LearntAs(present.Predicate), Source: &s.Hash, SourceName: s.Name}, i > 0 || len(present.Shown) > 1)
		}
	}
	return rules, differ, nil
}

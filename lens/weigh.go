package lens

import (
	"cmp"
	"iter"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/few"
)

// Weigh makes the Input of a question out of the claims that were read for it. The
// claims are those of the question, filtered, in any order. The caller fills in Index, Scanned and
// Truncated, and what its lens needs.
func Weigh(subject, predicate string, claims []*assertion.Claim, at uint64, g Grouping, rules Rules) Input {
	in := Input{Subject: subject, Predicate: predicate, At: at, Stated: claims, Source: FromScan, Grouping: g, Version: rules.version(), Rules: rules}
	in.weigh(in.statementsInPeriod())
	return in
}

// weigh fills in an input from the statements that hold at its time, newest first.
func (in *Input) weigh(timely []statement) {
	current, timely := in.said(timely)
	others := in.joinValues(current, timely)
	in.traceCopies(current, timely)
	if in.changes() {
		current = in.keepPreferred(in.notOvertaken(current))
	}
	in.count(current)
	in.Tally.Others = others
	in.Joined = joinedIn(in.Tally)
	for i := range timely { // a vote stays with a value when its source repeats it
		if s := &timely[i]; !s.denies && (i == 0 || timely[i-1].claim != s.claim) {
			in.counted = append(in.counted, s.counted())
		}
	}
}

// FromSums makes the Input of a question from a tally that was counted with
// Rules.Summing. That is only right for a question without denials, periods, lists or copies, whose
// predicate does not change, whose sources have no editions, and on which nothing was stored after a decision.
// If the predicate has many values, no claim may be complete.
func FromSums(t *assertion.Tally, g Grouping, rules Rules) Input {
	in := FromCount(t, g, rules)
	in.Version = rules.version()
	return in
}

// WithEvidence returns an input of FromSums that serves Behind and Previous. stated are the values
// as Counting.Join was given them. The claims must include the strongest for each value that is asked
// for, all for values that nobody gives any more, and the current ones of the latter's sources.
func (in Input) WithEvidence(stated []assertion.ValueTally, claims []*assertion.Claim) *Input {
	in.Stated = claims
	timely := in.statementsInPeriod()
	in.statements = in.unreplaced(timely)
	in.join(stated, in.statements, timely)
	return &in
}

// statement is what one signer of a claim says.
type statement struct {
	claim *assertion.Claim
	agent assertion.AgentID
	// value is the one that the claim's own counts for.
	value  assertion.ObjectValue
	denies bool
	// complete says that it replaces all earlier values of its agent on the source (weigh_complete.go).
	complete bool
	// row tells apart the rows of one file that stand under different names. It is 0 for most.
	row uint16
	// renewal is how many seconds an edition has added to the date of the claim.
	renewal uint32
	list    string
	// origin is the sourceOf the claim, or that of the original if the claim is a copy.
	origin assertion.Hash
	// since is when the source began to give this value. It is set only for a fact that changes.
	since uint64
	// bundle is nil unless it stands for many statements on a large question.
	bundle *bundle
}

func newestStatementFirst(a, b statement) int { return assertion.NewestFirst(a.claim, b.claim) }

// voiceID identifies one voice: a source, or an agent on a source if the reader counts agents.
type voiceID struct {
	source assertion.Hash
	agent  assertion.AgentID // zero unless agents are voices
}

// sourceOf is the source that a claim counts for.
func (in *Input) sourceOf(c *assertion.Claim) assertion.Hash {
	if in.Version < RulesV4 {
		return c.SourceHash
	}
	return c.NamedSource()
}

func (in *Input) voiceOf(s *statement) voiceID {
	if in.Rules.Agents {
		return voiceID{in.sourceOf(s.claim), s.agent}
	}
	return voiceID{source: s.origin}
}

// counted returns the claim with the value that it counts for.
func (s *statement) counted() *assertion.Claim {
	if s.value == s.claim.Object {
		return s.claim
	}
	same := *s.claim
	same.Object = s.value
	return &same
}

// statementsInPeriod returns the statements that hold at the time of the answer, newest first. Those whose
// period has ended go to in.ended or in.endedDenials.
func (in *Input) statementsInPeriod() []statement {
	timely := make([]statement, 0, len(in.Stated))
	claims := append(make([]*assertion.Claim, 0, few.Inline), in.Stated...)
	slices.SortFunc(claims, assertion.NewestFirst)
	for _, c := range claims {
		q, into := c.Qualifiers(), &timely
		if !q.HoldsAt(in.At) {
			in.Elsewhen++
			into = &in.ended
			if q.Until == nil || *q.Until > int64(in.At) {
				continue
			}
			if q.Denies {
				into = &in.endedDenials
			}
		}
		list, source := c.List(), in.sourceOf(c)
		complete := in.isComplete(c)
		for agent := range signersOf(c) {
			*into = append(*into, statement{claim: c, agent: agent, value: c.Object, denies: q.Denies, complete: complete, list: list, origin: source})
		}
	}
	return timely
}

// signersOf yields the agents that speak through a claim.
func signersOf(c *assertion.Claim) iter.Seq[assertion.AgentID] {
	return func(yield func(assertion.AgentID) bool) {
		for i := range c.Signatures {
			if agent, counts := c.Voice(i); counts && !agent.Ownerless() && !yield(agent) {
				return
			}
		}
	}
}

// joinValues gives every statement the value that its own counts for. The current statements
// decide which values those are. It returns the result as in Tally.Others.
func (in *Input) joinValues(current, timely []statement) (others map[assertion.ObjectValue][]assertion.ObjectValue) {
	if len(in.ended)+len(in.replaced) == 0 && !slices.ContainsFunc(timely, func(s statement) bool { return s.value != timely[0].value }) {
		return nil // as for most questions
	}
	stated := in.tally(current, false).Values
	if in.Version >= RulesV6 && len(stated) > 1 && in.changes() && in.Rules.tolerance(in.Grouping) != (Tolerance{}) {
		in.discountOvertaken(stated, current, timely)
	}
	return in.join(stated, current, timely)
}

// join is joinValues, given the support of the current values as they are written.
func (in *Input) join(stated []assertion.ValueTally, current, timely []statement) (others map[assertion.ObjectValue][]assertion.ObjectValue) {
	countsFor := map[assertion.ObjectValue]assertion.ObjectValue{}
	join := in.Rules.joinerWith(in.tieTableOf(current), in.Grouping, in.Version)
	for i, to := range join(stated) {
		from, into := stated[i].Object, stated[to].Object
		countsFor[from] = into
		if from != into {
			if others == nil {
				others = map[assertion.ObjectValue][]assertion.ObjectValue{}
			}
			others[into] = append(others[into], from)
		}
	}
	in.replaced, in.ended = recentHistory(in.replaced, countsFor), recentHistory(in.ended, countsFor)
	// Values that are only denied, or no longer stated, join the others but draw none to themselves.
	all := slices.Clip(stated)
	for _, statements := range [][]statement{timely, in.replaced, in.ended} {
		for i := range statements {
			if s := &statements[i]; countsFor[s.value].IsZero() {
				countsFor[s.value], all = s.value, append(all, assertion.ValueTally{Object: s.value})
				all[len(all)-1].Tiers[0].Newest = s.claim.Timestamp // so that the newest spelling is shown
			}
		}
	}
	if len(all) > len(stated) {
		roots := join(all)
		for i, root := range roots {
			if i >= len(stated) {
				countsFor[all[i].Object] = countsFor[all[root].Object]
			} else if root >= len(stated) { // a stated value without any support
				countsFor[all[root].Object] = countsFor[all[i].Object]
			}
		}
	}
	for _, statements := range [][]statement{current, timely, in.ended, in.replaced} {
		for i := range statements {
			statements[i].value = countsFor[statements[i].claim.Object]
		}
	}
	return others
}

// maxHistory bounds the values that only replaced statements give, and those that only ended ones give.
const maxHistory = 200

// recentHistory keeps the statements for the current values and for the newest maxHistory others.
func recentHistory(statements []statement, current map[assertion.ObjectValue]assertion.ObjectValue) []statement {
	if len(statements) <= maxHistory {
		return statements
	}
	slices.SortStableFunc(statements, newestStatementFirst)
	recent, kept := map[assertion.ObjectValue]bool{}, statements[:0]
	for _, s := range statements {
		_, stated := current[s.value]
		if !stated && len(recent) < maxHistory {
			recent[s.value] = true
		}
		if stated || recent[s.value] {
			kept = append(kept, s)
		}
	}
	return kept
}

// countsAs returns the value of the input that another one counts for, or the value itself.
func (in *Input) countsAs(value assertion.ObjectValue) assertion.ObjectValue {
	all := slices.Clone(in.Tally.Values)
	if in.Denied != nil {
		all = append(all, in.Denied.Values...)
	}
	value = rootOf(countsFor(in.Tally), value)
	if slices.ContainsFunc(all, func(v assertion.ValueTally) bool { return v.Object == value }) {
		return value
	}
	slices.SortStableFunc(all, func(a, b assertion.ValueTally) int { return a.Object.Compare(b.Object) })
	all = slices.CompactFunc(all, func(a, b assertion.ValueTally) bool { return a.Object == b.Object })
	all = append(all, assertion.ValueTally{Object: value})
	roots := in.Rules.joiner(in.Grouping, in.Version)(all)
	if root := roots[len(all)-1]; root < len(all)-1 {
		return all[root].Object
	}
	return all[slices.Index(roots, len(all)-1)].Object // itself, or a value without any support
}

// count makes the parts of an Input that lenses read from the statements that count, newest first.
func (in *Input) count(current []statement) {
	in.statements, in.Tally, in.Denied, in.Claims, in.voiceClaims = current, in.tally(current, false), nil, nil, nil
	in.ties = in.tieTableOf(current)
	var last *assertion.Claim
	for i := range current {
		switch s := &current[i]; {
		case s.denies && in.Denied == nil:
			in.Denied = in.tally(current, true)
		case !s.denies && s.claim != last:
			last, in.Claims = s.claim, append(in.Claims, s.counted())
		}
		if s := current[i]; s.bundle != nil && !s.denies && s.bundle.strongest.claim != s.claim {
			s.claim = s.bundle.strongest.claim
			in.Claims = append(in.Claims, s.counted())
		}
	}
	if in.prepared != nil { // no lens that reads single voices is given such an input
		slices.SortStableFunc(in.Claims, assertion.NewestFirst)
	}
}

// compareStrength orders statements by source class and then by the confidence that is left.
func (in *Input) compareStrength(a, b statement) int {
	return cmp.Or(cmp.Compare(a.claim.SourceClass, b.claim.SourceClass), cmp.Compare(in.remainingConfidence(b.claim), in.remainingConfidence(a.claim)))
}

// oneOfEachVoice returns one statement of each voice for each value: the first, unless a later one is better.
func (in *Input) oneOfEachVoice(better func(later, earlier *statement) bool) (heard []voice) {
	type key struct {
		voiceID
		value assertion.ObjectValue
	}
	positions, kept := few.Map[key, int]{}, make([]*statement, 0, few.Inline)
	for i := range in.statements {
		if s := &in.statements[i]; s.denies {
			continue
		} else if at, known := positions.Add(key{in.voiceOf(s), s.value}, len(kept)); !known {
			kept = append(kept, s)
		} else if better(s, kept[at]) {
			kept[at] = s
		}
	}
	for _, s := range kept {
		heard = append(heard, voice{s.counted(), s.agent})
	}
	return heard
}

// strength is what one voice gives a value.
type strength struct {
	class        assertion.SourceClass
	left, stated float64
}

func (in *Input) strengthOf(s *statement) strength {
	return strength{s.claim.SourceClass, in.remainingConfidence(s.claim), s.claim.Confidence}
}

// raise takes in another statement of the voice.
func (s *strength) raise(other strength) {
	switch {
	case other.class < s.class:
		*s = other
	case other.class == s.class:
		s.left, s.stated = max(s.left, other.left), max(s.stated, other.stated)
	}
}

func (s *strength) addTo(v *assertion.ValueTally) {
	tier := &v.Tiers[s.class]
	tier.Voices, tier.Confidence, tier.Stated = tier.Voices+1, tier.Confidence+s.left, tier.Stated+s.stated
}

// tally adds up the statements for each value, or those against it. A voice counts once for a
// value, in its strongest class, with the most confidence that it has there.
func (in *Input) tally(statements []statement, denials bool) *assertion.Tally {
	if in.prepared != nil {
		return in.tallyBundles(statements, denials)
	}
	type key struct {
		voiceID
		value int
	}
	type voice struct {
		value int
		strength
	}
	t := &assertion.Tally{Subject: in.Subject, Predicate: in.Predicate, At: in.At}
	strengths := make([]voice, 0, few.Inline) // in the order of the statements, because sums of floats depend on it
	values, voices, agents := few.Map[assertion.ObjectValue, int]{}, few.Map[key, int]{}, few.Map[key, bool]{}
	for i := range statements {
		s := &statements[i]
		if s.denies != denials {
			continue
		}
		at, known := values.Add(s.value, len(t.Values))
		if !known {
			t.Values = append(t.Values, assertion.ValueTally{Object: s.value})
		}
		v, own := &t.Values[at], in.strengthOf(s)
		v.Tiers[own.class].Newest = max(v.Tiers[own.class].Newest, s.claim.Timestamp)
		if _, known := agents.Add(key{voiceID{agent: s.agent}, at}, true); !known {
			v.Keys++
		}
		if n, heard := voices.Add(key{in.voiceOf(s), at}, len(strengths)); heard {
			strengths[n].raise(own)
		} else {
			strengths = append(strengths, voice{at, own})
		}
	}
	for _, s := range strengths {
		s.addTo(&t.Values[s.value])
	}
	slices.SortFunc(t.Values, func(a, b assertion.ValueTally) int { return a.Object.Compare(b.Object) })
	return t
}

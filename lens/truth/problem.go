package truth

import (
	"encoding/binary"
	"math"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// problem is what is learnt from: questions with their voices.
type problem struct {
	// agents are the speakers: to the methods, a signer on a source is an agent like any other.
	agents     []Speaker
	predicates []string
	// keys are the (agent, predicate) that have voices.
	keys []key
	// keysOf are the keys of each predicate, for learning.
	keysOf    [][]int
	questions []question
	// Pause, if not nil, is called between small pieces of learning, and may let other work run.
	Pause func()
}

// pause calls Pause at some of the places in a loop over the questions.
func (p *problem) pause(idx int) {
	const questions = 1024
	if p.Pause != nil && idx%questions == 0 {
		p.Pause()
	}
}

// key is what reliability is learnt for.
type key struct{ agent, predicate int }

// question is one (subject, predicate) with at least two voices.
type question struct {
	predicate int
	values    int
	voices    []voice
	// numbers are what the values say, NaN where that is no number.
	numbers []float64
	// gold is the value of the gold label: unlabelled without one, unstated if no
	// voice states it.
	gold int
	// fold says in which half of the labels this one is hidden.
	fold int
	// repeats is how many places before this one lies the first question with the same voices, or 0.
	// What is worked out for that one holds for this one too.
	repeats int
}

const (
	unlabelled = -1
	unstated   = -2
)

// voice is what one agent says on one source.
type voice struct {
	agent, value int
	// key is the agent on the question's predicate.
	key int
	// weight is the stated confidence.
	weight float64
}

// MaxClaims bounds the claims that a model is learnt from.
const MaxClaims = 200_000

// Builder collects what a model is learnt from.
type Builder struct {
	// Only, if not empty, is the name of the method for every predicate, whatever
	// the labels say.
	Only string
	// Rules, if not nil, says how answers read a predicate. Set it before the first Add.
	Rules func(predicate string) lens.Rules
	// BySource learns for each signer on each source. Nodes of version 0.2 cannot read such a model.
	BySource bool
	// Sampled says that claims which could have been compared were left out.
	Sampled bool

	problem  // until seat, the agent of a voice is its index in pairs
	pairs    []Speaker
	claims   int
	given    []assertion.Recorded[*assertion.Label] // until the first Add puts them into labels
	labels   map[assertion.Question]assertion.Recorded[*assertion.Label]
	pairAt   map[Speaker]int
	owned    map[assertion.AgentID]bool
	predAt   map[string]int
	labelled map[int]int                   // questions with a label, by predicate
	questAt  map[assertion.Hash]int        // by QuestionID
	goldOf   map[int]assertion.ObjectValue // by question
	values   [][]assertion.ObjectValue     // by question
	valueAt  map[valueKey]int
	heard    map[voiceKey]struct{}
	denied   map[denial]struct{}
	rules    map[string]lens.Rules

	firstVoices slab[voice]
	firstValues slab[assertion.ObjectValue]
	texts       textSlab
}

// voiceKey names a voice on a question.
type voiceKey struct{ pair, question int }

// denial is a voice's denial of a value.
type denial struct {
	voiceKey
	object assertion.ObjectValue
}

// valueKey names a value of a question.
type valueKey struct {
	question int
	object   assertion.ObjectValue
}

// NewBuilder begins with the gold labels. The newest under any name of a question counts.
func NewBuilder(labels []assertion.Recorded[*assertion.Label]) *Builder {
	return &Builder{given: labels, labels: map[assertion.Question]assertion.Recorded[*assertion.Label]{},
		pairAt: map[Speaker]int{}, owned: map[assertion.AgentID]bool{}, predAt: map[string]int{}, labelled: map[int]int{},
		questAt: map[assertion.Hash]int{}, goldOf: map[int]assertion.ObjectValue{}, valueAt: map[valueKey]int{},
		heard: map[voiceKey]struct{}{}, denied: map[denial]struct{}{}, rules: map[string]lens.Rules{}}
}

// placeLabels finds the question of each label, which needs Rules.
func (b *Builder) placeLabels() {
	for _, l := range b.given {
		rules := b.RulesOf(l.Entry.Predicate)
		at := rules.Question(l.Entry.Subject, l.Entry.Predicate)
		if other, labelled := b.labels[at]; !labelled || l.Commit.Compare(other.Commit.Position) >= 0 {
			b.labels[at] = l
		}
	}
	b.given = nil
}

// Comparable reports whether a claim can tell anything about reliability. It cannot if values that
// differ may all be right, together or one after the other.
func Comparable(c *assertion.Claim, d *assertion.Schema) bool {
	return ComparableOn(c.Predicate, d) && c.Qualifiers().Until == nil
}

// ComparableOn reports whether any claim on a predicate can be Comparable.
func ComparableOn(predicate string, d *assertion.Schema) bool {
	return !assertion.ManyValued(predicate, d) && (d == nil || !d.Changes)
}

// QuestionID names a question by a hash, which holds no pointer.
func QuestionID(q assertion.Question) assertion.Hash {
	return assertion.Text(q.Subject + "\x00" + q.Predicate).Key()
}

// Add takes in a claim. Those on one question come newest first, so that of each voice the
// newest is the one that counts. It reports whether there is room for more.
func (b *Builder) Add(c *assertion.Claim) bool {
	if assertion.IsReserved(c.Predicate) {
		return true
	}
	if b.claims == MaxClaims {
		b.Sampled = true
		return false
	}
	b.claims++
	b.placeLabels()
	rules, qualifiers := b.RulesOf(c.Predicate), c.Qualifiers()
	if !Comparable(c, rules.Description) {
		return true
	}
	abstains := c.List() != "" || rules.IsUnknown(c.Object)
	at := rules.Question(c.Subject, c.Predicate)
	id := QuestionID(at)
	idx, known := b.questAt[id]
	if !known {
		idx = len(b.questions)
		b.questAt[id] = idx
		b.questions = append(b.questions, question{predicate: number(b.predAt, &b.predicates, at.Predicate), gold: unlabelled, voices: b.firstVoices.take()})
		b.values = append(b.values, b.firstValues.take())
		if label, labelled := b.labels[at]; labelled {
			b.goldOf[idx] = label.Entry.Object
			q := &b.questions[idx]
			q.gold, q.fold = unstated, b.labelled[q.predicate]%2
			b.labelled[q.predicate]++
		}
	}
	q := &b.questions[idx]
	for i := range c.Signatures {
		id, counts := c.Voice(i)
		if !counts || !b.owned[id] && !id.Owned() { // anyone can sign for a key that nobody owns
			continue
		}
		b.owned[id] = true
		// Who speaks after the label repeats it, or takes back what was wrong: the
		// claim before it counts.
		if l, labelled := b.labels[at]; labelled && c.SignatureCommits[i].Compare(l.Commit.Position) >= 0 {
			continue
		}
		pair := number(b.pairAt, &b.pairs, Speaker{id, c.NamedSource()})
		name := voiceKey{pair, idx}
		if _, again := b.heard[name]; again {
			continue
		}
		if qualifiers.Denies {
			b.denied[denial{name, c.Object}] = struct{}{}
			continue
		}
		b.heard[name] = struct{}{}
		// These are no vote for one value against the others, but they replace the earlier vote.
		if _, withdrawn := b.denied[denial{name, c.Object}]; withdrawn || abstains {
			continue
		}
		q.voices = append(q.voices, voice{agent: pair, value: b.valueOf(idx, c.Object), weight: c.Confidence})
	}
	return true
}

// valueOf numbers the values of a question. Most questions have one, which needs no map.
func (b *Builder) valueOf(question int, object assertion.ObjectValue) int {
	values := b.values[question]
	if len(values) > 0 {
		if known, ok := b.valueAt[valueKey{question, object}]; ok || object == values[0] {
			return known
		}
	}
	object = b.texts.keep(object)
	if len(values) > 0 {
		b.valueAt[valueKey{question, object}] = len(values)
	}
	b.values[question] = append(values, object)
	return len(values)
}

// RulesOf asks Rules once for each predicate.
func (b *Builder) RulesOf(predicate string) lens.Rules {
	rules, known := b.rules[predicate]
	if !known && b.Rules != nil {
		rules = b.Rules(predicate)
		b.rules[predicate] = rules
	}
	return rules
}

// number gives each name a number, counted from 0.
func number[T comparable](positions map[T]int, names *[]T, name T) int {
	idx, known := positions[name]
	if !known {
		idx = len(positions)
		positions[name] = idx
		*names = append(*names, name)
	}
	return idx
}

// corroborated is what is learnt from. It leaves out the questions that say nothing about reliability: a
// voice alone agrees with itself.
func (p *problem) corroborated() *problem {
	out := *p
	out.questions = nil
	for _, q := range p.questions {
		if len(q.voices) > 1 {
			out.questions = append(out.questions, q)
		}
	}
	return &out
}

// findRepeats finds the questions on which the same speakers agree and differ in the same way, as
// they do in most rows of a table. A question with a label stays one of its own.
func (p *problem) findRepeats() {
	first := map[assertion.Hash]int{}
	var pattern []byte
	for i := range p.questions {
		q := &p.questions[i]
		if q.gold != unlabelled {
			continue
		}
		pattern = binary.AppendUvarint(pattern[:0], uint64(q.values))
		for _, v := range q.voices {
			pattern = binary.AppendUvarint(binary.AppendUvarint(pattern, uint64(v.key)), uint64(v.value))
			pattern = binary.LittleEndian.AppendUint64(pattern, math.Float64bits(v.weight))
		}
		id := blake3.Sum256(pattern)
		if at, seen := first[id]; seen {
			q.repeats = i - at
		} else {
			first[id] = i
		}
	}
}

// forEach works out some figures for each question, and only once for those that repeat another.
func (p *problem) forEach(figures func(i int, q *question) []float64) [][]float64 {
	out := make([][]float64, len(p.questions))
	for i := range p.questions {
		p.pause(i)
		if q := &p.questions[i]; q.repeats > 0 {
			out[i] = out[i-q.repeats]
		} else {
			out[i] = figures(i, q)
		}
	}
	return out
}

// everyFold hides all gold labels.
const everyFold = -1

// hidden is the problem without the gold labels of one fold.
func (p *problem) hidden(fold int) *problem {
	out := *p
	out.questions = make([]question, len(p.questions))
	for i, q := range p.questions {
		if fold == everyFold || q.fold == fold {
			q.gold = unlabelled
		}
		out.questions[i] = q
	}
	return &out
}

// labels counts the questions with a gold label.
func (p *problem) labels() (n int) {
	for i := range p.questions {
		if p.questions[i].gold != unlabelled {
			n++
		}
	}
	return n
}

// measurable reports whether an answer to the question can be measured: it is
// contested and its label is among the values.
func (q *question) measurable() bool { return q.values > 1 && q.gold >= 0 }

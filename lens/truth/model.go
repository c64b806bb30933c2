package truth

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/detcbor"
	"github.com/stemedb/stemedb/lens"
)

// The versions that begin an encoded Model. The first knows signers only.
const (
	versionOfSigners = 1
	versionOfSources = 2
)

// MaxRecords bounds the records of a Model: those that rest on the most voices
// are kept.
const MaxRecords = 20_000

// ErrEncoding means that bytes are no encoded Model.
var ErrEncoding = errors.New("not an encoded truth model")

// Model is what was learnt from one state.
type Model struct {
	// Index is the log index of the state, At its committed_at.
	Index uint64 `cbor:"1,keyasint"`
	At    uint64 `cbor:"2,keyasint"`
	// Claims is how many claims were read, Questions how many questions had
	// voices to compare; Truncated says that the claims were a sample.
	Claims    int  `cbor:"3,keyasint"`
	Questions int  `cbor:"4,keyasint"`
	Truncated bool `cbor:"5,keyasint"`
	// Predicates, Agents and Records are in order of name, of speaker, and of both;
	// Copies in order of both speakers.
	Predicates []Predicate `cbor:"6,keyasint"`
	Agents     []Agent     `cbor:"7,keyasint"`
	Records    []Record    `cbor:"8,keyasint"`
	Copies     []Copy      `cbor:"9,keyasint"`

	bySource bool
	hash     assertion.Hash // of what was encoded or decoded
}

// Predicate is how one predicate is resolved.
type Predicate struct {
	Name string `cbor:"1,keyasint"`
	// Method is the method's name.
	Method string `cbor:"2,keyasint"`
	// Basis is what the method was chosen by: default, predicate (its gold
	// labels) or all (those of all predicates).
	Basis string `cbor:"3,keyasint"`
	// Labels were measured while hidden: Right of them the method chosen answered
	// rightly, Fallback of them the default one.
	Labels   int `cbor:"4,keyasint"`
	Right    int `cbor:"5,keyasint"`
	Fallback int `cbor:"6,keyasint"`
	// Norm is what the method wants to know of all rates. For the default method it is
	// the scatter of a predicate of measurements (median.go), else 0.
	Norm float64 `cbor:"7,keyasint"`
	// Absent is the rate of agents of whom nothing is known.
	Absent float64 `cbor:"8,keyasint"`
}

// Agent is what the default method learnt of a speaker over all predicates.
type Agent struct {
	Speaker
	Rate float64 `cbor:"2,keyasint"`
	// Sole is the source of all of a signer's voices, if it has one, and enough voices.
	Sole assertion.Hash `cbor:"3,keyasint,omitzero"`
}

// Record is the rate of a speaker on a predicate, by the predicate's method.
type Record struct {
	Speaker
	Predicate string `cbor:"2,keyasint"`
	// Rate is 0 to 1: for popaccu and accu the probability that a voice is right,
	// for crh the part of its voices that win, for pooled_investment the mean
	// return of a voice over that of the best agent.
	Rate float64 `cbor:"3,keyasint"`
	// Voices is how many the rate rests on, weighed by their confidence.
	Voices float64 `cbor:"4,keyasint"`
}

// Copy is two speakers of whom one probably copies from the other, or both from
// the same.
type Copy struct {
	A           assertion.AgentID `cbor:"1,keyasint"`
	B           assertion.AgentID `cbor:"2,keyasint"`
	Probability float64           `cbor:"3,keyasint"`
	SourceOfA   assertion.Hash    `cbor:"4,keyasint,omitzero"`
	SourceOfB   assertion.Hash    `cbor:"5,keyasint,omitzero"`
}

func (c Copy) speakers() (a, b Speaker) { return Speaker{c.A, c.SourceOfA}, Speaker{c.B, c.SourceOfB} }

// Learn makes the model of what was collected, as of a log index and its time.
func (b *Builder) Learn(index, at uint64) (*Model, error) {
	p := b.grouped().corroborated()
	sole := b.seat(p)
	p.findRepeats()
	c := learnCopying(p)
	choices, err := b.choices(p)
	if err != nil {
		return nil, err
	}
	learnt := make([]*rates, len(methods()))
	learnt[0] = learn(p, methods()[0], c)
	if b.Only == "" {
		learnt[0].learnPrecision(p, c)
		fallBack(p, learnt[0], choices)
	}
	m := &Model{Index: index, At: at, Claims: b.claims, Questions: len(p.questions), Truncated: b.Sampled, bySource: b.BySource,
		Predicates: []Predicate{}, Agents: []Agent{}, Records: []Record{}, Copies: []Copy{}}
	counted, overall := make([]bool, len(p.predicates)), make([]Record, len(p.agents))
	for k, name := range p.keys {
		choice := choices[name.predicate]
		if learnt[choice.method] == nil {
			learnt[choice.method] = learn(p, methods()[choice.method], c)
		}
		// Calibration counts labelled voices only, but rates every agent that the
		// default method has heard.
		if r := learnt[choice.method]; max(r.voices[k], learnt[0].voices[k]) > 0 {
			counted[name.predicate] = true
			m.Records = append(m.Records, Record{Speaker: p.agents[name.agent], Predicate: p.predicates[name.predicate], Rate: r.of[k], Voices: max(r.voices[k], learnt[0].voices[k])})
			overall[name.agent] = Record{Speaker: p.agents[name.agent], Rate: learnt[0].overall[name.agent], Voices: overall[name.agent].Voices + learnt[0].voices[k]}
		}
	}
	for i, name := range p.predicates {
		if !counted[i] {
			continue
		}
		chosen := choices[i]
		absent, _ := methods()[chosen.method].prior()
		if chosen.method == 0 && learnt[0].norm[i] > 0 {
			absent = typicalPrecision
		}
		m.Predicates = append(m.Predicates, Predicate{Name: name, Method: methods()[chosen.method].name(), Basis: bases[chosen.basis],
			Labels: chosen.labels, Right: chosen.right, Fallback: chosen.fallback, Norm: learnt[chosen.method].norm[i],
			Absent: m.absent(name, chosen.method, absent)})
	}
	m.Records, overall = withSigners(m.Records), withSigners(slices.DeleteFunc(overall, func(r Record) bool { return r.Voices == 0 }))
	slices.SortFunc(overall, mostVoicesFirst)
	for _, r := range overall {
		m.Agents = append(m.Agents, Agent{Speaker: r.Speaker, Rate: r.Rate, Sole: sole[r.Speaker]})
	}
	for name, probability := range c.pairs {
		m.Copies = append(m.Copies, newCopy(p.agents[name.a], p.agents[name.b], probability))
	}
	raw, err := m.fit(assertion.MaxComputedBytes)
	if err != nil {
		return nil, err
	}
	m.hash = blake3.Sum256(raw)
	return m, nil
}

// fit bounds the model, by fewer and fewer records until its encoding has at
// most so many bytes, and returns that: long names of predicates stand in every
// record. Agents come with the most voices first.
func (m *Model) fit(most int) (raw []byte, err error) {
	agents := m.Agents
	for records := MaxRecords; ; records /= 2 {
		m.Agents = slices.Clone(agents[:min(len(agents), records)])
		m.bound(records)
		if raw, err = m.Encode(); err != nil || len(raw) <= most || records == 0 {
			return raw, err
		}
	}
}

// choices are the methods of the predicates.
func (b *Builder) choices(p *problem) ([]choice, error) {
	if b.Only == "" {
		return choose(p), nil
	}
	idx := slices.Index(Methods(), b.Only)
	if idx < 0 {
		return nil, fmt.Errorf("no method %q: there are %v", b.Only, Methods())
	}
	out := make([]choice, len(p.predicates))
	for i := range out {
		out[i].method = idx
	}
	return out, nil
}

// Methods are the names of the methods, the default one first.
func Methods() []string {
	var names []string
	for _, m := range methods() {
		names = append(names, m.name())
	}
	return names
}

// bases are the names of what a choice rests on.
var bases = [...]string{byDefault: "default", byPredicate: "predicate", byAll: "all"}

// absent is the rate of unknown agents: the method's prior where it is a
// probability, else the mean of the known ones.
func (m *Model) absent(predicate string, method int, prior float64) float64 {
	if _, weight := methods()[method].prior(); weight > 0 {
		return prior
	}
	var sum, n float64
	for _, r := range m.Records {
		if r.Predicate == predicate {
			sum += r.Rate
			n++
		}
	}
	return mean(sum, n, prior)
}

func newCopy(a, b Speaker, probability float64) Copy {
	if compareSpeakers(a, b) > 0 {
		a, b = b, a
	}
	return Copy{A: a.Agent, SourceOfA: a.Source, B: b.Agent, SourceOfB: b.Source, Probability: probability}
}

// bound keeps the records that rest on most voices and their predicates, and
// puts everything in order.
func (m *Model) bound(records int) {
	slices.SortFunc(m.Records, mostVoicesFirst)
	m.Records = m.Records[:min(len(m.Records), records)]
	slices.SortFunc(m.Records, compareRecords)
	predicates := map[string]bool{}
	for _, r := range m.Records {
		predicates[r.Predicate] = true
	}
	slices.SortFunc(m.Agents, compareAgents)
	m.Predicates = slices.DeleteFunc(m.Predicates, func(p Predicate) bool { return !predicates[p.Name] })
	slices.SortFunc(m.Predicates, func(a, b Predicate) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(m.Copies, compareCopies)
}

func mostVoicesFirst(a, b Record) int {
	return cmp.Or(cmp.Compare(b.Voices, a.Voices), compareRecords(a, b))
}

func compareAgents(a, b Agent) int { return compareSpeakers(a.Speaker, b.Speaker) }

func compareRecords(a, b Record) int {
	return cmp.Or(compareSpeakers(a.Speaker, b.Speaker), cmp.Compare(a.Predicate, b.Predicate))
}

func compareCopies(x, y Copy) int {
	xa, xb := x.speakers()
	ya, yb := y.speakers()
	return cmp.Or(compareSpeakers(xa, ya), compareSpeakers(xb, yb))
}

// BySource reports whether the model was learnt for signers on sources, or for signers only.
func (m *Model) BySource() bool { return m.bySource }

// Hash names the model: the BLAKE3-256 of its encoding. That of nil is zero.
func (m *Model) Hash() assertion.Hash {
	if m == nil {
		return assertion.Hash{}
	}
	return m.hash
}

// Same reports whether two models say the same, whatever state they were learnt
// from.
func (m *Model) Same(o *Model) bool {
	if m == nil || o == nil {
		return m == o
	}
	a, b := *m, *o
	a.Index, a.At, b.Index, b.At = 0, 0, 0, 0
	one, err := a.Encode()
	other, err2 := b.Encode()
	return err == nil && err2 == nil && bytes.Equal(one, other)
}

// Weigh is lens.TruthModel's.
func (m *Model) Weigh(predicate string, values int, voices []lens.TruthVoice) lens.TruthVerdict {
	k, used := m.method(predicate)
	verdict := lens.TruthVerdict{Method: used.name(), Choice: k.choice(), Weights: make([]lens.TruthWeight, len(voices))}
	speakers, numbers, numberOf := []Speaker(nil), map[Speaker]int{}, make([]int, len(voices))
	for i, v := range voices {
		numberOf[i] = number(numbers, &speakers, m.speaker(Speaker{v.Agent, v.Source}))
	}
	parts := independence(len(voices), func(i int) (agent, value int) { return numberOf[i], voices[i].Value },
		func(a, b int) float64 { return m.dependence(speakers[a], speakers[b]) })
	in := make([]weightedVoice, len(voices))
	for i, v := range voices {
		rate, basis := m.rate(speakers[numberOf[i]], k)
		if !v.Agent.Owned() {
			parts[i], basis = 0, "nobody owns the key"
		}
		in[i] = weightedVoice{value: v.Value, rate: rate, weight: v.Confidence * parts[i]}
		verdict.Weights[i] = lens.TruthWeight{Reliability: rate, Independence: parts[i], Basis: basis}
	}
	// Where measurements scatter, two that agree exactly are no accident, and count as usual.
	if numbers := numbersOf(values, voices); used == (popAccu{}) && k.Norm > 0 && values == len(voices) && measured(numbers) {
		verdict.Method, verdict.Beliefs = medianName, medianBeliefs(numbers, in)
		verdict.Choice = fmt.Sprintf("no two voices agree, and %.0f %% of those on the predicate are alone with their number", 100*k.Norm)
	} else {
		verdict.Beliefs = used.beliefs(values, in, k.Norm)
	}
	if m.Truncated {
		verdict.Choice += fmt.Sprintf("; learnt from a sample of %d claims", m.Claims)
	}
	return verdict
}

// numbersOf are the numbers that voices state, by value; NaN where a value is none.
func numbersOf(values int, voices []lens.TruthVoice) []float64 {
	numbers := slices.Repeat([]float64{math.NaN()}, values)
	for _, v := range voices {
		if v.Numeric {
			numbers[v.Value] = v.Number
		}
	}
	return numbers
}

// Only is the part of the model that weighs the signers of some claims on one predicate. It names
// no other source.
func (m *Model) Only(claims []*assertion.Claim, predicate string) *Model {
	of := map[Speaker]bool{}
	for _, c := range claims {
		for i := range c.Signatures {
			of[m.speaker(Speaker{c.Keys.Voice(c.Signatures[i].AgentID), c.NamedSource()})] = true
		}
	}
	part := *m
	part.Predicates, part.Agents, part.Records, part.Copies = []Predicate{}, []Agent{}, []Record{}, []Copy{}
	for _, p := range m.Predicates {
		if p.Name == predicate {
			part.Predicates = append(part.Predicates, p)
		}
	}
	for _, a := range m.Agents {
		if of[a.Speaker] {
			part.Agents = append(part.Agents, Agent{Speaker: a.Speaker, Rate: a.Rate})
		}
	}
	for _, r := range m.Records {
		if r.Predicate == predicate && of[r.Speaker] {
			part.Records = append(part.Records, r)
		}
	}
	for _, c := range m.Copies {
		if a, b := c.speakers(); of[a] && of[b] {
			part.Copies = append(part.Copies, c)
		}
	}
	return &part
}

// method is how a predicate is resolved; one that the model does not know by
// the default method.
func (m *Model) method(predicate string) (Predicate, method) {
	all := methods()
	if i, found := slices.BinarySearchFunc(m.Predicates, predicate, func(p Predicate, name string) int { return cmp.Compare(p.Name, name) }); found {
		for _, known := range all {
			if known.name() == m.Predicates[i].Method {
				return m.Predicates[i], known
			}
		}
	}
	absent, _ := all[0].prior()
	return Predicate{Name: predicate, Method: all[0].name(), Basis: bases[byDefault], Absent: absent}, all[0]
}

// choice says why the method is the one.
func (k Predicate) choice() string {
	switch k.Basis {
	case bases[byPredicate]:
		return fmt.Sprintf("%d of %d gold labels on the predicate right when hidden, %d by the default method", k.Right, k.Labels, k.Fallback)
	case bases[byAll]:
		return fmt.Sprintf("%d of %d gold labels on all predicates right when hidden, %d by the default method", k.Right, k.Labels, k.Fallback)
	}
	if k.Method == (accu{}).name() {
		return "most voices on the predicate are wrong at least half of the time"
	}
	return fmt.Sprintf("the default; fewer than %d gold labels to measure by", minLabels)
}

// rate is that of a speaker on a predicate, and what it rests on.
func (m *Model) rate(s Speaker, k Predicate) (rate float64, basis string) {
	voices := "voices"
	if !s.Source.IsZero() {
		voices = "voices from this source"
	}
	if r, found := m.record(s, k.Name); found {
		return r.Rate, fmt.Sprintf("%.6g %s on the predicate", math.Round(10*r.Voices)/10, voices)
	}
	if k.Method == methods()[0].name() && k.Norm == 0 { // accuracy elsewhere is no precision here
		if a, found := m.agent(s); found {
			return a.Rate, voices + " on other predicates"
		}
	}
	return k.Absent, "nothing known"
}

// dependence is how probably one of two speakers copies.
func (m *Model) dependence(a, b Speaker) float64 {
	want := newCopy(a, b, 0)
	if i, found := slices.BinarySearchFunc(m.Copies, want, compareCopies); found {
		return m.Copies[i].Probability
	}
	return 0
}

func (m *Model) version() byte {
	if m.bySource {
		return versionOfSources
	}
	return versionOfSigners
}

// Encode writes the model: a version byte, then deterministic CBOR.
func (m *Model) Encode() ([]byte, error) {
	raw, err := detcbor.Encode(m.version(), m)
	if err != nil {
		return nil, fmt.Errorf("encode a truth model: %w", err)
	}
	return raw, nil
}

// Decode reads what Encode wrote, and nothing else: the error wraps ErrEncoding.
func Decode(b []byte) (*Model, error) {
	m := &Model{bySource: len(b) > 0 && b[0] == versionOfSources}
	if err := detcbor.Decode(b, m.version(), MaxRecords, m); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrEncoding, err)
	}
	if !m.sound() {
		return nil, fmt.Errorf("%w: out of range or out of order", ErrEncoding)
	}
	m.hash = blake3.Sum256(b)
	return m, nil
}

// sound reports whether everything is known, in range and in order.
func (m *Model) sound() bool {
	unit := func(f float64) bool { return f >= 0 && f <= 1 }
	allowed := func(source assertion.Hash) bool { return m.bySource || source.IsZero() }
	if m.Predicates == nil || m.Agents == nil || m.Records == nil || m.Copies == nil {
		return false
	}
	strictly := slices.IsSortedFunc(m.Predicates, func(a, b Predicate) int { return order(cmp.Compare(a.Name, b.Name)) }) &&
		slices.IsSortedFunc(m.Agents, func(a, b Agent) int { return order(compareAgents(a, b)) }) &&
		slices.IsSortedFunc(m.Records, func(a, b Record) int { return order(compareRecords(a, b)) }) &&
		slices.IsSortedFunc(m.Copies, func(a, b Copy) int { return order(compareCopies(a, b)) })
	for _, p := range m.Predicates {
		if _, known := m.method(p.Name); known.name() != p.Method || !slices.Contains(bases[:], p.Basis) || !unit(p.Absent) ||
			p.Norm < 0 || math.IsNaN(p.Norm) || math.IsInf(p.Norm, 0) {
			return false
		}
	}
	for _, a := range m.Agents {
		strictly = strictly && unit(a.Rate) && allowed(a.OfSource())
	}
	for _, r := range m.Records {
		strictly = strictly && unit(r.Rate) && r.Voices > 0 && allowed(r.Source)
	}
	for _, c := range m.Copies {
		strictly = strictly && unit(c.Probability) && compareSpeakers(c.speakers()) < 0 && allowed(c.SourceOfA) && allowed(c.SourceOfB)
	}
	return strictly
}

// order makes equal elements count as out of order.
func order(compared int) int {
	if compared == 0 {
		return 1
	}
	return compared
}

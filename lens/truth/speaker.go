package truth

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// MinVoices is how many of a signer's claims on a source must be comparable with others for the
// pair to get a record of its own.
const MinVoices = 10

// Speaker is whom a record belongs to: a signer on one source, or with a zero Source the signer on
// all that have no record of their own. A source alone has none, since anybody can cite it.
type Speaker struct {
	Agent  assertion.AgentID `cbor:"1,keyasint"`
	Source assertion.Hash    `cbor:"10,keyasint,omitzero"`
}

func (s Speaker) signer() Speaker { return Speaker{Agent: s.Agent} }

func compareSpeakers(a, b Speaker) int {
	return cmp.Or(bytes.Compare(a.Agent[:], b.Agent[:]), bytes.Compare(a.Source[:], b.Source[:]))
}

// seat gives the voices of a problem, which name pairs of signer and source so far, their
// speakers. A signer with a single source speaks as itself, which keeps the model small; sole
// names that source if there are enough voices.
func (b *Builder) seat(p *problem) (sole map[Speaker]assertion.Hash) {
	voices, sources := make([]int, len(b.pairs)), map[assertion.AgentID]int{}
	for i := range p.questions {
		for _, v := range p.questions[i].voices {
			voices[v.agent]++
			if voices[v.agent] == 1 {
				sources[b.pairs[v.agent].Agent]++
			}
		}
	}
	sole, speakerOf, speakerAt := map[Speaker]assertion.Hash{}, make([]int, len(b.pairs)), map[Speaker]int{}
	for i, pair := range b.pairs {
		switch {
		case voices[i] == 0:
			continue
		case !b.BySource || voices[i] < MinVoices:
			pair = pair.signer()
		case sources[pair.Agent] == 1:
			sole[pair.signer()], pair = pair.Source, pair.signer()
		}
		speakerOf[i] = number(speakerAt, &p.agents, pair)
	}
	keyAt := map[key]int{}
	for i := range p.questions {
		q := &p.questions[i]
		for j := range q.voices {
			v := &q.voices[j]
			v.agent = speakerOf[v.agent]
			v.key = number(keyAt, &p.keys, key{v.agent, q.predicate})
		}
	}
	p.keysOf = make([][]int, len(p.predicates))
	for k, name := range p.keys {
		p.keysOf[name.predicate] = append(p.keysOf[name.predicate], k)
	}
	return sole
}

// withSigners makes each signer's record on a predicate the mean of all of its records there, so
// that a signer cannot leave its past behind by citing something new.
func withSigners(records []Record) []Record {
	type name struct {
		Speaker
		predicate string
	}
	var signers []Record
	positions := map[name]int{}
	for _, r := range records {
		at, known := positions[name{r.signer(), r.Predicate}]
		if !known {
			positions[name{r.signer(), r.Predicate}] = len(signers)
			signers = append(signers, Record{Speaker: r.signer(), Predicate: r.Predicate, Rate: r.Rate, Voices: r.Voices})
			continue
		}
		s := &signers[at]
		s.Voices += r.Voices
		s.Rate = min(max(s.Rate+(r.Rate-s.Rate)*r.Voices/s.Voices, 0), 1)
	}
	return append(slices.DeleteFunc(records, func(r Record) bool { return r.Source.IsZero() }), signers...)
}

// agent finds what is known of a speaker over all predicates.
func (m *Model) agent(s Speaker) (Agent, bool) {
	i, found := slices.BinarySearchFunc(m.Agents, s, func(a Agent, s Speaker) int { return compareSpeakers(a.Speaker, s) })
	if !found {
		return Agent{}, false
	}
	return m.Agents[i], true
}

func (m *Model) record(s Speaker, predicate string) (Record, bool) {
	i, found := slices.BinarySearchFunc(m.Records, Record{Speaker: s, Predicate: predicate}, compareRecords)
	if !found {
		return Record{}, false
	}
	return m.Records[i], true
}

// speaker is whose record counts for a signer on a source.
func (m *Model) speaker(pair Speaker) Speaker {
	if _, own := m.agent(pair); own {
		return pair
	}
	return pair.signer()
}

// Standing is what a model knows of a signer on a source.
type Standing struct {
	// Rate is over all predicates, by the default method.
	Rate float64
	// Own says that it was learnt from this source. Otherwise it is the signer's.
	Own bool
}

// Standing returns false if nothing is known of the signer.
func (m *Model) Standing(pair Speaker) (Standing, bool) {
	a, found := m.agent(m.speaker(pair))
	return Standing{Rate: a.Rate, Own: a.OfSource() == pair.Source}, found
}

// RateOn is the rate of a signer on a source that was learnt on one predicate; false if none was.
func (m *Model) RateOn(pair Speaker, predicate string) (float64, bool) {
	r, found := m.record(m.speaker(pair), predicate)
	return r.Rate, found
}

// OfSource is the source that the rate was learnt from; zero if it is no single one.
func (a Agent) OfSource() assertion.Hash { return cmp.Or(a.Source, a.Sole) }

// Dependent calls visit, in both orders, with each two signers on sources that share their mistakes.
func (m *Model) Dependent(visit func(a, b Speaker, probability float64)) {
	for _, c := range m.Copies {
		one, other := c.speakers()
		a, _ := m.agent(one)
		b, _ := m.agent(other)
		one.Source, other.Source = a.OfSource(), b.OfSource()
		if !one.Source.IsZero() && !other.Source.IsZero() {
			visit(one, other, c.Probability)
			visit(other, one, c.Probability)
		}
	}
}

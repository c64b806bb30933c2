package lens

import (
	"math"

	"github.com/stemedb/stemedb/assertion"
)

// TruthModel is what was learnt about the reliability of agents and their sources.
type TruthModel interface {
	// Weigh says how far each of a question's values is believed, given its voices.
	Weigh(predicate string, values int, voices []TruthVoice) TruthVerdict
	// Hash names the model; zero if nothing was learnt yet.
	Hash() assertion.Hash
}

// TruthVoice is one voice as a TruthModel sees it.
type TruthVoice struct {
	Agent assertion.AgentID
	// Source is the one that the agent cites. It is zero before RulesV3.
	Source assertion.Hash
	// Value is the number of the value that it states.
	Value int
	// Confidence is as stated, 0 to 1.
	Confidence float64
	// Number is what the value says, if it is Numeric.
	Number  float64
	Numeric bool
}

// TruthVerdict is what a TruthModel makes of a question.
type TruthVerdict struct {
	// Method is the name of the method that the predicate is resolved by, Choice
	// says why it is this one.
	Method, Choice string
	// Beliefs are parallel to the values and sum to 1.
	Beliefs []float64
	// Weights are parallel to the voices.
	Weights []TruthWeight
}

// TruthWeight is what a voice weighs.
type TruthWeight struct {
	// Reliability is the method's figure for the voice on the predicate, 0 to 1;
	// Basis says what it rests on.
	Reliability float64
	Basis       string
	// Independence is the part of the voice that is not taken for a copy of
	// others, 0 to 1.
	Independence float64
}

// truth answers with the value that has the highest score, given how reliable each voice has been
// and who copies from whom. The score is not calibrated, so it is not called a probability. Until a
// model was learnt, the lens answers as consensus does and says so.
type truth struct{}

func (truth) Name() string { return "truth" }
func (truth) Rule() string {
	return "the value to which the reliability of its voices gives the highest score wins; reliability is learnt from the data per signer, source and predicate, and copies count for less"
}
func (truth) Needs() Needs { return NeedsTally | NeedsClaims | NeedsTruth }

func (l truth) Resolve(in Input) (*Resolution, error) {
	in = in.adaptedTo(l)
	if in.Truth.Hash() == (assertion.Hash{}) {
		in.adapted = in.adaptationTo(consensus{})
		r, err := consensus{}.Resolve(in)
		if err != nil {
			return nil, err
		}
		r.Explanation.Lens, r.Explanation.Rule = l.Name(), l.Rule()
		r.Explanation.Decision = "no reliability was learnt yet, so by consensus: " + r.Explanation.Decision
		r.Explanation.TruthHash = new(assertion.Hash)
		return r, nil
	}
	all := in.candidates()
	in.voiceClaims = in.mostReliable()
	verdict := weighed(in, all)
	for i := range all {
		all[i].Score = verdict.Beliefs[i]
	}
	in.ties.rank(all)
	r := resolve(l, in, all)
	hash := in.Truth.Hash()
	r.Explanation.TruthHash, r.Explanation.Method, r.Explanation.MethodChoice = &hash, verdict.Method, verdict.Choice
	if r.supported() {
		r.Confidence = r.Winner.Score
		r.setReason("%s has the score %.6g by %s", quoted(r.Winner), r.Winner.Score, verdict.Method)
	}
	return r, nil
}

// weighed asks the model about the voices of an input, in the order of voices.
func weighed(in Input, all []Candidate) TruthVerdict {
	positions, numberOf := positionsOf(all), in.Rules.numbers(in.Version)
	var heard []TruthVoice
	for v := range in.voices() {
		voice := TruthVoice{Agent: v.agent, Value: positions[v.claim.Object], Confidence: v.claim.Confidence}
		if in.Version >= RulesV3 {
			voice.Source = in.sourceOf(v.claim)
		}
		if number := numberOf(v.claim.Object); in.Version >= RulesV2 && !math.IsNaN(number) {
			voice.Number, voice.Numeric = number, true
		}
		heard = append(heard, voice)
	}
	if len(all) == 0 {
		return TruthVerdict{}
	}
	return in.Truth.Weigh(in.LearntAs(in.Predicate), len(all), heard)
}

// mostReliable returns the voices, each with the signer whose reliability and confidence weigh most.
// Otherwise anybody could replace a source's record with their own by repeating its claim.
func (in *Input) mostReliable() []voice {
	if in.Version < RulesV3 {
		return in.voiceClaims
	}
	weight := func(s *statement) float64 {
		alone := []TruthVoice{{Agent: s.agent, Source: in.sourceOf(s.claim), Confidence: s.claim.Confidence}}
		return s.claim.Confidence * in.Truth.Weigh(in.LearntAs(in.Predicate), 1, alone).Weights[0].Reliability
	}
	return in.oneOfEachVoice(func(a, b *statement) bool { return weight(a) > weight(b) })
}

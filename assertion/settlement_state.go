package assertion

import (
	"math"
	"slices"
)

const (
	// DecisionStateFormat is the cluster version from which on a decision has a DecisionState.
	DecisionStateFormat uint16 = 7
	// MaxStateClaims bounds the claims that a DecisionState lists, for all of its values together.
	MaxStateClaims = 100
)

// DecisionState is what the sources said when a decision was made. It names claims only by their hashes,
// which an erasure keeps too, and holds neither their values nor their sources.
//
//schema:closed
type DecisionState struct {
	// At is the time at which the claims were counted, in Unix seconds.
	At uint64 `json:"at"`
	// Within is the beginning that the subjects of those claims share with that of the decision. A key
	// whose scope is narrower is not shown the state.
	Within string `json:"within,omitempty"`
	// Stated says that a claim on the question counted.
	Stated bool `json:"stated,omitempty"`
	// Known says that one of those claims said more than "unknown".
	Known bool `json:"known,omitempty"`
	// Listed says that the values list their claims. If there are too many, the node finds them in its log.
	Listed bool `json:"listed,omitempty"`
	// Values has one entry for each value that the decision names.
	Values []ValueState `json:"values"`
}

// ValueState is the part of a decision's state that is about one decided value.
//
//schema:closed
type ValueState struct {
	// Support is the weight of the sources that said the same, without ageing.
	Support float64 `json:"support" constraint:"minimum=0"`
	// For has one claim of each of those sources.
	For []Hash `json:"for,omitempty"`
	// Against has one claim for each source and value that contradicted the decided value.
	Against []Hash `json:"against,omitempty"`
}

// Claims counts the claims that a state lists. The state may be nil.
func (s *DecisionState) Claims() (n int) {
	for i := 0; s != nil && i < len(s.Values); i++ {
		n += len(s.Values[i].For) + len(s.Values[i].Against)
	}
	return n
}

// Unlist removes the lists of claims.
func (s *DecisionState) Unlist() {
	s.Listed = false
	for i := range s.Values {
		s.Values[i].For, s.Values[i].Against = nil, nil
	}
}

// State returns the state in the decision's basis, or nil.
func (s *Settlement) State() *DecisionState {
	if s.Basis == nil {
		return nil
	}
	return s.Basis.State
}

// WithoutState returns the decision as a node of version 0.4 would have stored it.
func (s *Settlement) WithoutState() *Settlement {
	if s.State() == nil {
		return s
	}
	bare, basis := *s, *s.Basis
	basis.State, bare.Basis = nil, &basis
	return &bare
}

// without returns a copy that lacks the entry for one value. The state may be nil.
func (s *DecisionState) without(value int) *DecisionState {
	if s == nil {
		return nil
	}
	rest := *s
	rest.Values = slices.Delete(slices.Clone(s.Values), value, value+1)
	return &rest
}

// fits reports whether a state, which may be nil, is valid for a decision that names so many values.
func (s *DecisionState) fits(named int) bool {
	if s == nil {
		return true
	}
	badSupport := func(v ValueState) bool {
		return math.IsNaN(v.Support) || math.Signbit(v.Support) || math.IsInf(v.Support, 0)
	}
	return len(s.Values) == named && s.Claims() <= MaxStateClaims && (s.Listed || s.Claims() == 0) && !slices.ContainsFunc(s.Values, badSupport) &&
		len(s.Within) <= MaxNameBytes && checkText(s.Within, CodeInvalidField, "basis") == nil
}

func (b *DecisionBasis) readState(r *jsonReader) error {
	s := new(DecisionState)
	b.State = s
	readValue := func(v *ValueState) func(*jsonReader) error {
		return func(r *jsonReader) error {
			return r.fields("the state of a value", []jsonField{
				{"support", true, readFloat(&v.Support)}, {"for", false, readHashes(&v.For)}, {"against", false, readHashes(&v.Against)},
			})
		}
	}
	return r.fields("the state of a decision", []jsonField{
		{"at", true, readUint(&s.At)}, {"within", false, readString(&s.Within)}, {"stated", false, readBool(&s.Stated)},
		{"known", false, readBool(&s.Known)}, {"listed", false, readBool(&s.Listed)}, {"values", true, readList(&s.Values, readValue)},
	})
}

// appendState appends [at, within, stated, known, listed, [[support, for, against], …]].
func appendState(b []byte, s *DecisionState) []byte {
	b = appendText(appendUint(appendArray(b, 6), s.At), s.Within)
	b = appendBool(appendBool(appendBool(b, s.Stated), s.Known), s.Listed)
	b = appendArray(b, len(s.Values))
	for _, v := range s.Values {
		b = appendFloat(appendArray(b, 3), v.Support)
		b = appendHashList(appendHashList(b, v.For), v.Against)
	}
	return b
}

func (r *cborReader) decisionState(named int) *DecisionState {
	r.array(6, 6)
	s := &DecisionState{At: r.uint(), Within: r.text(), Stated: r.bool(), Known: r.bool(), Listed: r.bool()}
	for range r.array(named, named) {
		r.array(3, 3)
		s.Values = append(s.Values, ValueState{Support: r.float(), For: r.hashList(MaxStateClaims), Against: r.hashList(MaxStateClaims)})
	}
	return s
}

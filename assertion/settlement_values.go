package assertion

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// ItemizedFormat is the cluster version from which on decisions are itemized.
	ItemizedFormat uint16 = 6
	// maxDecidedValues bounds the values of a decision, with those that it keeps. An erasure has a
	// bit for each of them.
	maxDecidedValues = 40
	// maxDecidedBytes bounds the texts of several values together.
	maxDecidedBytes = 32 << 10
)

// DecidedValue is a value that a decision accepts or denies.
//
//schema:closed
type DecidedValue struct {
	Value  ObjectValue `json:"value"`
	Denied bool        `json:"denied,omitempty"`
}

// DecisionBasis is what the node noted when it stored a decision. It stays true in a cluster that
// imports the records in another order.
//
//schema:closed
type DecisionBasis struct {
	// Kept are the earlier decisions on other values, if the predicate has many.
	Kept []DecidedValue `json:"kept,omitempty"`
	// Sourced has one entry for each value that the decision names, which tells whether a source said the same.
	Sourced []bool `json:"sourced"`
	// Against has the number of voices that contradicted each named value. It is empty if the node could not count them all.
	Against []uint64 `json:"against,omitempty"`
	// Lapsed are the cited claims that their sources had already taken back.
	Lapsed []Hash `json:"lapsed,omitempty"`
	// Team is the prefix of subjects that the author of the decision was restricted to.
	Team string `json:"team,omitempty"`
	// State is what the sources said, from command format 7 on. Only exports show it.
	State *DecisionState `json:"state,omitempty"`
}

// Ruling is the decision on one value, with what has become of its support since.
type Ruling struct {
	Value  ObjectValue `json:"value"`
	Denied bool        `json:"denied,omitempty"`
	// LogIndex is the log entry in which the value was decided.
	LogIndex uint64 `json:"log_index"`
	// Lapsed says that a cited claim has stopped counting and its source does not say the same.
	Lapsed bool `json:"lapsed,omitempty"`
	// Compared says that the node has compared the sources for and against the value with those of when it
	// was decided. Otherwise any contrary claim that was stored after the decision is a challenge too.
	Compared bool `json:"compared,omitempty"`
	// Dropped says that the last source which said the same has stopped saying it. It is set only if the states were not compared.
	Dropped bool `json:"dropped,omitempty"`
	// Opposed says that a source contradicts the value that did not when it was decided.
	Opposed bool `json:"opposed,omitempty"`
	// Changed says that a source which contradicted the value now does so with another value.
	Changed bool `json:"changed,omitempty"`
	// Repeated says that a source has contradicted the value again: after agreeing with it, or on a fact that changes.
	Repeated bool `json:"repeated,omitempty"`
	// Weakened says that the value has lost at least half of its support.
	Weakened bool `json:"weakened,omitempty"`
	// Abandoned says that the question had sources and has none left.
	Abandoned bool `json:"abandoned,omitempty"`
	// Regrouped says that a row of matched records was split since, or merged with one that was decided differently.
	Regrouped bool `json:"regrouped,omitempty"`
}

// DecidedValues joins the first value of a decision, which is nil in a reopening, and its others.
func DecidedValues(first *ObjectValue, denied bool, also []DecidedValue) []DecidedValue {
	if first == nil {
		return nil
	}
	return append([]DecidedValue{{*first, denied}}, also...)
}

// DecidedText lists values as in "egg, not nuts". words writes one value.
func DecidedText(values []DecidedValue, words func(ObjectValue) string) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = words(v.Value)
		if v.Denied {
			texts[i] = "not " + texts[i]
		}
	}
	return strings.Join(texts, ", ")
}

// Named returns the values that the decision itself accepts or denies.
func (s *Settlement) Named() []DecidedValue { return DecidedValues(s.Value, s.Denied, s.Also) }

// Standing returns the named values, followed by those that are kept from earlier decisions.
func (s *Settlement) Standing() []DecidedValue {
	if s.Basis == nil {
		return s.Named()
	}
	return append(s.Named(), s.Basis.Kept...)
}

// Itemized reports whether the decision is about exactly its values. They are the whole answer or,
// if the predicate has many values, leave the others to the evidence. A decision of an older format
// puts its value first, and settles the question with whatever else can hold beside it.
func (s *Settlement) Itemized() bool { return s.Basis != nil || s.Denied || len(s.Also) > 0 }

// SetValues makes some values those that the decision names. Without any, it is a reopening.
func (s *Settlement) SetValues(values []DecidedValue) {
	s.Value, s.Denied, s.Also = nil, false, nil
	if len(values) > 0 {
		s.Value, s.Denied, s.Also = new(values[0].Value), values[0].Denied, append(s.Also, values[1:]...)
	}
}

// drop takes a value out of the decision. If it was the only named one, a kept one takes its place.
func (s *Settlement) drop(value ObjectValue) {
	is := func(v DecidedValue) bool { return v.Value == value }
	named, basis := s.Named(), s.Basis
	if basis != nil {
		basis = &DecisionBasis{Kept: slices.DeleteFunc(slices.Clone(basis.Kept), is), Sourced: slices.Clone(basis.Sourced), Against: basis.Against, Lapsed: basis.Lapsed,
			Team: basis.Team, State: basis.State}
		if i := slices.IndexFunc(named, is); i >= 0 {
			// Claims of the dropped value were not counted against the others, but would be now.
			basis.Sourced, basis.Against = slices.Delete(basis.Sourced, i, i+1), nil
			basis.State = basis.State.without(i)
		}
	}
	named = slices.DeleteFunc(named, is)
	if len(named) == 0 && basis != nil && len(basis.Kept) > 0 {
		named, basis.Kept, basis.Sourced = basis.Kept[:1], basis.Kept[1:], []bool{false}
		basis.State = nil
	}
	s.SetValues(named)
	if len(named) == 0 {
		basis, s.ValidUntil = nil, 0
	}
	s.Basis = basis
}

// readList reads an array, and appends its elements to a list.
func readList[T any](list *[]T, read func(*T) func(*jsonReader) error) func(*jsonReader) error {
	return func(r *jsonReader) error {
		return r.array(func(i int) error {
			var element T
			if err := read(&element)(r); err != nil {
				return inField(fmt.Sprintf("[%d]", i), err)
			}
			*list = append(*list, element)
			return nil
		})
	}
}

func readHashes(list *[]Hash) func(*jsonReader) error {
	return readList(list, func(h *Hash) func(*jsonReader) error { return readText(h) })
}

func readDecided(v *DecidedValue) func(*jsonReader) error {
	return func(r *jsonReader) error {
		return r.fields("a decided value", []jsonField{{"value", true, v.Value.readJSON}, {"denied", false, readBool(&v.Denied)}})
	}
}

func (s *Settlement) readBasis(r *jsonReader) error {
	s.Basis = new(DecisionBasis)
	return r.fields("the basis of a decision", []jsonField{
		{"kept", false, readList(&s.Basis.Kept, readDecided)}, {"sourced", true, readList(&s.Basis.Sourced, readBool)}, {"lapsed", false, readHashes(&s.Basis.Lapsed)},
		{"against", false, readList(&s.Basis.Against, readUint)}, {"team", false, readString(&s.Basis.Team)}, {"state", false, s.Basis.readState},
	})
}

// validateValues checks what an itemized decision has besides its first value.
func (s *Settlement) validateValues() error {
	fault := func(field, detail, fix string) error {
		return &Error{Code: CodeInvalidField, Field: field, Detail: detail, Fix: fix}
	}
	values, size := s.Standing(), 0
	switch {
	case s.Value == nil && s.Itemized():
		return fault("value", "missing, although the decision has other values or a denial", "give the first value")
	case s.Basis != nil && (len(s.Basis.Sourced) != 1+len(s.Also) || len(s.Basis.Lapsed) > maxEvidence || checkTeam(s.Basis.Team, CodeInvalidField, "basis") != nil ||
		len(s.Basis.Against) > 0 && len(s.Basis.Against) != len(s.Basis.Sourced) || !s.Basis.State.fits(1+len(s.Also))):
		return fault("basis", "it does not fit the decision", "leave it out")
	}
	for i, v := range values {
		size += len(v.Value.text)
		if i >= maxDecidedValues || i > 0 && size > maxDecidedBytes {
			return fault("also", fmt.Sprintf("more than %d values or %d bytes, counting earlier decisions on other values", maxDecidedValues, maxDecidedBytes),
				"decide only on the values that are in dispute, or reopen the question first")
		}
		if slices.ContainsFunc(values[:i], func(other DecidedValue) bool { return other.Value == v.Value }) {
			return fault("also", quoted(v.Value.String())+" is named twice", "accept or deny each value once")
		}
		if err := s.asClaim(&v.Value).Validate(); err != nil {
			return err
		}
	}
	return nil
}

func appendDecided(b []byte, values []DecidedValue) []byte {
	b = appendArray(b, len(values))
	for _, v := range values {
		b = appendBool(v.Value.appendCanonical(appendArray(b, 2)), v.Denied)
	}
	return b
}

func appendHashList(b []byte, hashes []Hash) []byte {
	b = appendArray(b, len(hashes))
	for i := range hashes {
		b = appendBytes(b, hashes[i][:])
	}
	return b
}

// appendItems appends the last three fields of an itemized decision's record.
func (s *Settlement) appendItems(b []byte) []byte {
	b = appendDecided(appendBool(b, s.Denied), s.Also)
	if s.Basis == nil {
		return append(b, cborNull)
	}
	elements := 4 + min(len(s.Basis.Team), 1)
	if s.Basis.State != nil {
		elements = 6
	}
	b = appendArray(appendDecided(appendArray(b, elements), s.Basis.Kept), len(s.Basis.Sourced))
	for _, sourced := range s.Basis.Sourced {
		b = appendBool(b, sourced)
	}
	b = appendArray(b, len(s.Basis.Against))
	for _, voices := range s.Basis.Against {
		b = appendUint(b, voices)
	}
	b = appendHashList(b, s.Basis.Lapsed)
	if elements > 4 {
		b = appendText(b, s.Basis.Team)
	}
	if s.Basis.State != nil {
		b = appendState(b, s.Basis.State)
	}
	return b
}

func (r *cborReader) decided() (values []DecidedValue) {
	for range r.array(0, maxDecidedValues) {
		r.array(2, 2)
		values = append(values, DecidedValue{r.object(), r.bool()})
	}
	return values
}

func (r *cborReader) evidence() []Hash { return r.hashList(maxEvidence) }

func (r *cborReader) hashList(most int) (hashes []Hash) {
	for i := range r.array(0, most) {
		hashes = append(hashes, Hash{})
		r.fixed(hashes[i][:])
	}
	return hashes
}

func (s *Settlement) readItems(r *cborReader) {
	s.Denied, s.Also = r.bool(), r.decided()
	if !r.null() {
		elements := r.array(4, 6)
		s.Basis = &DecisionBasis{Kept: r.decided()}
		for range r.array(1+len(s.Also), 1+len(s.Also)) {
			s.Basis.Sourced = append(s.Basis.Sourced, r.bool())
		}
		for range r.array(0, 1+len(s.Also)) {
			s.Basis.Against = append(s.Basis.Against, r.uint())
		}
		s.Basis.Lapsed = r.evidence()
		switch elements {
		case 5:
			s.Basis.Team = r.team()
		case 6:
			s.Basis.Team = r.text()
			s.Basis.State = r.decisionState(1 + len(s.Also))
		}
	}
	if s.Value == nil || !s.Itemized() {
		r.fail("the fields of an itemized decision are written although it is none")
	}
}

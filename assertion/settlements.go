package assertion

import (
	"bytes"
	"fmt"
)

const (
	// MaxSettlements bounds the decisions that are made together.
	MaxSettlements = 1000
	// MaxSettlementsBytes bounds their JSON form.
	MaxSettlementsBytes = 1 << 20
	// conditionFormat is the cluster version from which on the log may hold Settlements.
	conditionFormat uint16 = 5
)

// Settlements are decisions with one reason, each of which is stored only if nobody has decided on
// its question since its author looked.
//
// They exist in the log's commands only. What is stored is an ordinary Settlement for each.
type Settlements struct {
	Decisions []ConditionalSettlement `json:"decisions" constraint:"minItems=1,maxItems=MaxSettlements"`
	// Reason is the explanation of all these decisions, in at most MaxReasonBytes bytes.
	Reason string `json:"reason" constraint:"minLength=1"`
	// By is who made them, as the request writes it; nothing proves it.
	By string `json:"by,omitempty"`
	// Scope is the prefix of the subjects whose decisions the author can see and replace. The node sets it.
	Scope string `json:"-"`
}

// ConditionalSettlement is one of several decisions that are made together.
//
//schema:closed
type ConditionalSettlement struct {
	Subject   string `json:"subject" constraint:"name"`
	Predicate string `json:"predicate" constraint:"name"`
	// Value is the answer that settles the question. Without it, the question is reopened.
	Value *ObjectValue `json:"value,omitempty"`
	// Denied says that the decision denies the value.
	Denied bool `json:"denied,omitempty"`
	// Also are the further values that the decision accepts or denies.
	Also []DecidedValue `json:"also,omitempty"`
	// ValidUntil is when the decision ends, in Unix seconds or in the forms of a claim.
	ValidUntil uint64 `json:"valid_until,omitempty"`
	// Basis is what the node adds. Leave it out of a request.
	Basis *DecisionBasis `json:"basis,omitempty"`
	// Evidence are the claims that the decision rests on.
	Evidence []Hash `json:"evidence,omitempty" constraint:"maxItems=32"`
	// LastDecision is the log index of the last decision or reopening that the author has seen on the
	// question, under any of its names, or 0 for none.
	LastDecision uint64 `json:"last_decision"`
}

// If returns the decision with the condition that the last one on its question has a log index. 0 means none.
func (s *Settlement) If(lastDecision uint64) *Settlements {
	return &Settlements{Reason: s.Reason, By: s.By, Decisions: []ConditionalSettlement{
		{Subject: s.Subject, Predicate: s.Predicate, Value: s.Value, Denied: s.Denied, Also: s.Also, ValidUntil: s.ValidUntil,
			Basis: s.Basis, Evidence: s.Evidence, LastDecision: lastDecision},
	}}
}

// Settlement is what is stored for one of the decisions.
func (s *Settlements) Settlement(i int) *Settlement {
	d := &s.Decisions[i]
	return &Settlement{Subject: d.Subject, Predicate: d.Predicate, Value: d.Value, Denied: d.Denied, Also: d.Also, ValidUntil: d.ValidUntil,
		Basis: d.Basis, Evidence: d.Evidence, Reason: s.Reason, By: s.By}
}

// DecodeSettleJSON reads a request for one decision, as strictly as DecodeSettlementJSON. The result
// is a *Settlement, or *Settlements if the request has last_decision.
func DecodeSettleJSON(b []byte) (Entry, error) {
	// An optional field may be null, but a condition that is null must not pass for no condition.
	const maxDepth = 8
	conditional := false
	_ = decodeDocument(b, func(r *jsonReader) error {
		return r.object(func(name []byte) error {
			conditional = conditional || string(name) == "last_decision"
			return r.skip(maxDepth)
		})
	})
	if !conditional { // if the text is at fault, this says how
		return DecodeSettlementJSON(b)
	}
	var s Settlement
	var last uint64
	err := decodeDocument(b, func(r *jsonReader) error {
		return r.fields("a settlement", append(append(s.questionFields(), reasonFields(&s.Reason, &s.By)...), jsonField{"last_decision", true, readUint(&last)}))
	})
	if err == nil {
		err = s.Normalize()
	}
	if err == nil {
		err = s.Validate() // here, errors name the fields of this request
	}
	return s.If(last), err
}

// DecodeSettlementsJSON reads the JSON form as strictly as DecodeJSON, and normalises it.
func DecodeSettlementsJSON(b []byte) (*Settlements, error) {
	s := new(Settlements)
	readOne := func(r *jsonReader, i int) error {
		if i == MaxSettlements {
			return settlementCountError()
		}
		var one Settlement
		var last uint64
		err := r.fields("a decision", append(one.questionFields(), jsonField{"last_decision", true, readUint(&last)}))
		if err == nil {
			err = one.Normalize()
		}
		if err != nil {
			return inField(fmt.Sprintf("[%d]", i), err)
		}
		s.Decisions = append(s.Decisions, one.If(last).Decisions...)
		return nil
	}
	err := decodeWithin(b, MaxSettlementsBytes, func(r *jsonReader) error {
		return r.fields("decisions", append(reasonFields(&s.Reason, &s.By), jsonField{"decisions", true, func(r *jsonReader) error {
			return r.array(func(i int) error { return readOne(r, i) })
		}}))
	})
	if err != nil {
		return nil, err
	}
	shared := Settlement{Reason: s.Reason, By: s.By}
	err = shared.Normalize()
	s.Reason, s.By = shared.Reason, shared.By
	return s, err
}

// Validate checks each decision as Settlement.Validate does.
func (s *Settlements) Validate() error {
	if len(s.Decisions) == 0 || len(s.Decisions) > MaxSettlements {
		return inField("decisions", settlementCountError())
	}
	if err := (&Settlement{Subject: "s", Predicate: "p", Reason: s.Reason, By: s.By}).Validate(); err != nil {
		return err
	}
	for i := range s.Decisions {
		if err := s.Settlement(i).Validate(); err != nil {
			return inField(fmt.Sprintf("decisions[%d]", i), err)
		}
	}
	return nil
}

func settlementCountError() error {
	return &Error{Code: CodeInvalidField, Detail: fmt.Sprintf("not 1 to %d decisions", MaxSettlements), Fix: "send more in several requests"}
}

// Kind implements Entry.
func (*Settlements) Kind() Kind { return KindSettlements }

// MarshalBinary returns the record, [reason, by, scope, [[settlement, last decision], …]], in which
// each settlement is a record without reason and by.
func (s *Settlements) MarshalBinary() ([]byte, error) {
	b := appendArray(beginRecord(256), 4)
	b = appendArray(appendText(appendText(appendText(b, s.Reason), s.By), s.Scope), len(s.Decisions))
	for i := range s.Decisions {
		one := s.Settlement(i)
		one.Reason, one.By = "", ""
		record, err := one.MarshalBinary()
		if err != nil {
			return nil, err
		}
		b = appendUint(appendBytes(appendArray(b, 2), record), s.Decisions[i].LastDecision)
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (s *Settlements) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	r.array(4, 4)
	decoded := Settlements{Reason: r.text(), By: r.text(), Scope: r.text()}
	for range r.array(1, MaxSettlements) {
		r.array(2, 2)
		var one Settlement
		if err := one.UnmarshalBinary(bytes.Clone(r.bytes())); err != nil {
			return err
		}
		if one.Reason != "" || one.By != "" {
			r.fail("one of several decisions has a reason or an author of its own")
		}
		decoded.Decisions = append(decoded.Decisions, one.If(r.uint()).Decisions...)
	}
	if err := r.done(); err != nil {
		return err
	}
	*s = decoded
	return nil
}

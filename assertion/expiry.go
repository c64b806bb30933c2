package assertion

import "math"

// expiryFormat is the cluster version from which on the log may hold an Expiry or a Horizon.
const expiryFormat uint16 = 9

// thinnedFormat is the cluster version from which on an Expiry may have Thinned.
const thinnedFormat uint16 = 11

// Expiry is an administrator's choice of which replaced claims expire. It exists in the log's commands only. The
// state keeps the newest one, which is in no feed and no export.
type Expiry struct {
	// Seconds is how long replaced claims are kept. 0 turns expiry off.
	Seconds uint64
	// Prefixes are the beginnings of the subjects whose claims expire. Without any, those of all subjects do.
	Prefixes []string
	// Horizon is the latest time, in Unix seconds, up to which claims may expire at once.
	Horizon uint64
	// Pause stops the expiry that is set until it is set again. The other fields are then ignored.
	Pause bool
	// Amends, if it is not 0, is the log index of the setting that this one was derived from. It then takes effect
	// only if that is still the newest, and does not end a pause.
	Amends uint64
	// Thinned, unless it is nil, is all that the entry says. The setting then stays as it is.
	Thinned *Thinned
}

// Thinned says that claims on a question have expired in the cluster that its other claims come from.
type Thinned struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	// AsOf is the date from which on its past is whole, in Unix seconds.
	AsOf uint64 `json:"as_of"`
}

// Validate checks Thinned. The error is an *Error.
func (e *Expiry) Validate() error {
	t := e.Thinned
	if t == nil {
		return nil
	}
	if t.AsOf == 0 {
		return &Error{Code: CodeInvalidField, Field: "as_of", Detail: "it is missing or 0", Fix: "use the horizon as it was exported"}
	}
	return (&Label{Subject: t.Subject, Predicate: t.Predicate, Object: Boolean(true)}).Validate()
}

// thinnedElements is the length of the record of an Expiry that has Thinned.
const thinnedElements = 3

// Kind implements Entry.
func (*Expiry) Kind() Kind { return KindExpiry }

// MarshalBinary returns the record, [seconds, horizon, pause, [prefix, …]], with Amends at its end unless that is 0.
// With Thinned, it is [subject, predicate, date]. The error is always nil.
func (e *Expiry) MarshalBinary() ([]byte, error) {
	if t := e.Thinned; t != nil {
		b := appendArray(beginRecord(64), thinnedElements)
		return appendUint(appendText(appendText(b, t.Subject), t.Predicate), t.AsOf), nil
	}

	elements := 4
	if e.Amends != 0 {
		elements++
	}

	b := appendArray(beginRecord(64), elements)
	b = appendUint(b, e.Seconds)
	b = appendUint(b, e.Horizon)
	b = appendBool(b, e.Pause)
	b = appendArray(b, len(e.Prefixes))
	for _, prefix := range e.Prefixes {
		b = appendText(b, prefix)
	}
	if e.Amends != 0 {
		b = appendUint(b, e.Amends)
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (e *Expiry) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}

	var decoded Expiry
	if elements := r.array(thinnedElements, 5); elements == thinnedElements {
		decoded.Thinned = &Thinned{Subject: r.text(), Predicate: r.text(), AsOf: r.uint()}
	} else {
		decoded.readSetting(r, elements)
	}
	if err := r.done(); err != nil {
		return err
	}

	*e = decoded
	return nil
}

func (e *Expiry) readSetting(r *cborReader, elements int) {
	e.Seconds = r.uint()
	e.Horizon = r.uint()
	e.Pause = r.bool()
	for range r.array(0, math.MaxUint8) {
		e.Prefixes = append(e.Prefixes, r.text())
	}

	if elements == 5 {
		e.Amends = r.uint()
		if e.Amends == 0 {
			r.fail("a log index of 0, which must be left out")
		}
	}
}

// Horizon records that replaced claims up to a log index may have expired. It is a leaf of the history, and is
// stored before any such claim goes, so that a verifier knows where records may be missing.
type Horizon struct {
	// Index is the last log index that was committed by Time.
	Index uint64 `json:"index"`
	// Time is in Unix seconds.
	Time uint64 `json:"time"`
	// Leaves is how many leaves the tree had after Index. Only a horizon in the history has it.
	Leaves uint64 `json:"leaves"`
}

// Kind implements Entry.
func (*Horizon) Kind() Kind { return KindHorizon }

// MarshalBinary returns the record, [index, time, leaves]; the error is always nil.
func (h *Horizon) MarshalBinary() ([]byte, error) {
	b := appendArray(beginRecord(32), 3)
	return appendUint(appendUint(appendUint(b, h.Index), h.Time), h.Leaves), nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (h *Horizon) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}

	r.array(3, 3)
	decoded := Horizon{Index: r.uint(), Time: r.uint(), Leaves: r.uint()}
	if err := r.done(); err != nil {
		return err
	}

	*h = decoded
	return nil
}

package assertion

import "crypto/rand"

// StageFormat is the cluster version from which on records can be staged and published together.
const StageFormat uint16 = 6

// MaxBases bounds the Bases of one Publication. A stage takes any number of those.
const MaxBases = 2500

// NewStageID returns a random id for a stage or an import.
func NewStageID() (id Hash) {
	_, _ = rand.Read(id[:]) // it never fails
	return id
}

// Stageable reports whether an entry can be staged.
func Stageable(e Entry) bool {
	switch e := e.(type) {
	case *Assertion:
		return e.ParentHash == nil
	case *ImportStep, *Alias, *Schema:
		return true
	}
	return false
}

// Membership names the import or stage that a record belongs to. It has nothing to do with the members of the
// cluster. For a key succession or revocation only Holder is set, which says whose allowance the record is counted
// against.
type Membership struct {
	// Import is the id of the import, or of the stage.
	Import Hash
	// Staged keeps the record apart until a Publication stores all records of the stage together.
	Staged bool
	Holder Holder
}

// Holder is who has opened a stage. It has only hashes, so that no erasure needs to reach it.
type Holder struct {
	// Actor stands for the API key or the person, and Scope for the prefix that they are restricted to.
	Actor, Scope [8]byte
}

// HolderOf returns the Holder for an actor with a scope, which is "" if they may see everything.
func HolderOf(actor, scope string) Holder {
	short := func(text string) [8]byte {
		hash := hashContent("stemedb 2026 holder of a stage v1", []byte(text))
		return [8]byte(hash[:])
	}
	return Holder{short(actor), short(scope)}
}

func appendMembership(b []byte, m *Membership) []byte {
	b = appendBool(appendBytes(appendArray(b, 4), m.Import[:]), m.Staged)
	return appendBytes(appendBytes(b, m.Holder.Actor[:]), m.Holder.Scope[:])
}

func (r *cborReader) membership() (m Membership) {
	r.array(4, 4)
	r.fixed(m.Import[:])
	m.Staged = r.bool()
	r.fixed(m.Holder.Actor[:])
	r.fixed(m.Holder.Scope[:])
	return m
}

// Basis names the edition of a source with which a file was compared.
//
//schema:closed
type Basis struct {
	Source Hash `json:"source_hash"`
	// Edition is the hash of that edition's step. It is left out if the source had none.
	Edition Hash `json:"edition,omitzero"`
}

// StageAction says what a Publication does with its stage.
type StageAction uint8

// The actions.
const (
	// NoteBases only adds Bases.
	NoteBases StageAction = iota
	// Publish has the cluster store all records of the stage, unless one of its bases is out of date.
	Publish
	// Discard removes them, whoever holds the stage.
	Discard
)

// Publication decides what becomes of a stage. It exists in the log's commands only.
type Publication struct {
	Stage  Hash
	Holder Holder
	Action StageAction
	// Job identifies the job file that the stage loads. It is zero for any other stage.
	Job   Hash
	Bases []Basis
	// Team is the prefix within which the Bases were read.
	Team string
}

// Kind implements Entry.
func (*Publication) Kind() Kind { return KindPublication }

// MarshalBinary returns the record, [[stage, true, actor, scope], action, job, [[source, edition], …], team];
// the error is always nil.
func (p *Publication) MarshalBinary() ([]byte, error) {
	b := appendMembership(appendArray(beginRecord(128+70*len(p.Bases)), 5), &Membership{p.Stage, true, p.Holder})
	b = appendArray(appendBytes(appendUint(b, uint64(p.Action)), p.Job[:]), len(p.Bases))
	for i := range p.Bases {
		b = appendBytes(appendBytes(appendArray(b, 2), p.Bases[i].Source[:]), p.Bases[i].Edition[:])
	}
	return appendText(b, p.Team), nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary
// writes; the error is an *Error with the code record_invalid.
func (p *Publication) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	r.array(5, 5)
	stage := r.membership()
	d := Publication{Stage: stage.Import, Holder: stage.Holder, Action: StageAction(r.small(uint8(Discard)))}
	if !stage.Staged {
		r.fail("an unknown action on a stage")
	}
	r.fixed(d.Job[:])
	for range r.array(0, MaxBases) {
		var basis Basis
		r.array(2, 2)
		r.fixed(basis.Source[:])
		r.fixed(basis.Edition[:])
		d.Bases = append(d.Bases, basis)
	}
	d.Team = r.text()
	if err := r.done(); err != nil {
		return err
	}
	*p = d
	return nil
}

package assertion

import (
	"cmp"
	"fmt"
	"strings"
)

// importStepContext separates the steps of imports from everything else that is hashed and signed.
const importStepContext = "stemedb 2026 import step content v1"

// importFormat is the cluster version from which on the log may hold an ImportStep.
const importFormat uint16 = 5

// positionFormat is the cluster version from which on an edition may have a Position.
const positionFormat uint16 = 6

// RepeatedFormat is the cluster version from which on a step may have the action ImportRepeated.
const RepeatedFormat uint16 = 7

// The limits of an ImportStep. An edition can withdraw MaxStepClaims × MaxEditionSteps claims.
const (
	MaxStepClaims   = 2500
	MaxEditionSteps = 40
	MaxFileBytes    = 1024
)

// ImportAction says what a step of an import does, and what its hashes name.
type ImportAction string

// The actions.
const (
	// ImportAdded notes claims that the import has stored. Its only effect on answers is that
	// they do not fade (HearsayDecay).
	ImportAdded ImportAction = "added"
	// ImportRestored brings back claims that an edition or an undo has withdrawn.
	ImportRestored ImportAction = "restored"
	// ImportRepeated notes claims that the import has found stored already. They do not fade either,
	// but undoing the step leaves them in the answers.
	ImportRepeated ImportAction = "repeated"
	// ImportGone lists claims that the file no longer has. They count until an edition names the step.
	ImportGone ImportAction = "gone"
	// ImportEdition says that the signer's claims on the source are now all that the source states.
	// It names steps of the action ImportGone, and withdraws their claims.
	ImportEdition ImportAction = "edition"
	// ImportUndo reverses the one step that it names.
	ImportUndo ImportAction = "undo"
)

// ImportStep is a signed record of what an import did to the claims of one source. An import
// consists of all steps that have its id.
//
//schema:closed
type ImportStep struct {
	// Import is the id of the import, which the importer chooses at random.
	Import Hash         `json:"import"`
	Source Hash         `json:"source_hash"`
	Action ImportAction `json:"action" constraint:"enum=added|restored|repeated|gone|edition|undo"`
	// Hashes name claims for the actions added, restored, repeated and gone. An edition names the steps whose
	// claims it withdraws, and an undo the step that it reverses.
	Hashes []Hash `json:"hashes,omitempty" constraint:"maxItems=assertion.MaxStepClaims"`
	// Timestamp is the date of an edition, or else when the step was made, in Unix seconds.
	Timestamp uint64 `json:"timestamp"`
	// Last marks the step that completes the import.
	Last bool `json:"last,omitempty"`
	// KeepsDates marks an edition whose rows have dates of their own, which it does not renew.
	KeepsDates bool `json:"keeps_dates,omitempty"`
	// Added is the number of questions that an edition answers for the first time.
	Added uint64 `json:"added,omitempty"`
	// Changed is the number of questions that an edition answers differently.
	Changed uint64 `json:"changed,omitempty"`
	// Removed is the number of questions that an edition no longer answers.
	Removed uint64 `json:"removed,omitempty"`
	// Position is the place of an edition's source in its job, counted from 1. It breaks ties between editions.
	Position  uint64         `json:"position,omitempty"`
	AgentID   AgentID        `json:"agent_id"`
	Signature SignatureBytes `json:"signature"`
	// File names the imported file for people. It is not signed, so that an erasure can remove it.
	File string `json:"file,omitempty"`
	// Team is a prefix of subjects. Each team has its own editions of a source, which bear only on its
	// subjects. It is not signed, because the node sets it for a restricted API key.
	Team string `json:"team,omitempty"`
}

// Kind implements Entry.
func (*ImportStep) Kind() Kind { return KindImportStep }

// DecodeImportStepJSON reads the JSON form as strictly as DecodeJSON and normalises it.
func DecodeImportStepJSON(b []byte) (*ImportStep, error) {
	s := new(ImportStep)
	err := decodeDocument(b, func(r *jsonReader) error {
		return r.fields("a step of an import", []jsonField{
			{"import", true, readText(&s.Import)},
			{"source_hash", true, readText(&s.Source)},
			{"action", true, readString((*string)(&s.Action))},
			{"hashes", false, s.readHashes},
			{"timestamp", true, readUint(&s.Timestamp)},
			{"last", false, readBool(&s.Last)},
			{"keeps_dates", false, readBool(&s.KeepsDates)},
			{"added", false, readUint(&s.Added)},
			{"changed", false, readUint(&s.Changed)},
			{"removed", false, readUint(&s.Removed)},
			{"position", false, readUint(&s.Position)},
			{"agent_id", true, readText(&s.AgentID)},
			{"signature", false, readText(&s.Signature)},
			{"file", false, readString(&s.File)},
			{"team", false, readString(&s.Team)},
		})
	})
	if err != nil {
		return nil, err
	}
	return s, s.Normalize()
}

func (s *ImportStep) readHashes(r *jsonReader) error {
	return r.array(func(int) error {
		s.Hashes = append(s.Hashes, Hash{})
		return readText(&s.Hashes[len(s.Hashes)-1])(r)
	})
}

// Normalize brings the file's name to NFC; it fails on one that is not UTF-8.
func (s *ImportStep) Normalize() error {
	file, err := normalText(s.File, CodeImportStepInvalid, "file")
	if err == nil {
		s.File = file
	}
	return err
}

// Validate checks a normalised step; the error is an *Error with the code import_step_invalid.
func (s *ImportStep) Validate() error {
	fault := func(field, detail, fix string) error {
		return &Error{Code: CodeImportStepInvalid, Field: field, Detail: detail, Fix: fix}
	}
	least, most := 0, MaxStepClaims
	switch s.Action {
	case ImportAdded, ImportRestored, ImportRepeated, ImportGone:
	case ImportEdition:
		most = MaxEditionSteps
	case ImportUndo:
		least, most = 1, 1
	default:
		return fault("action", quoted(string(s.Action))+" is unknown", "use added, restored, repeated, gone, edition or undo")
	}
	switch {
	case len(s.Hashes) < least || len(s.Hashes) > most:
		return fault("hashes", fmt.Sprintf("there are %d, but a step with the action %s has %d to %d", len(s.Hashes), s.Action, least, most), "make several steps")
	case s.Action != ImportEdition && (s.KeepsDates || s.Added|s.Changed|s.Removed|s.Position != 0):
		return fault("action", "only an edition has keeps_dates, added, changed, removed and position", "leave those fields out")
	case len(s.File) > MaxFileBytes:
		return fault("file", fmt.Sprintf("%d bytes in NFC, more than %d", len(s.File), MaxFileBytes), "shorten it")
	}
	return cmp.Or(checkText(s.File, CodeImportStepInvalid, "file"), checkTeam(s.Team, CodeImportStepInvalid, "team"))
}

// CheckTimestamp refuses a timestamp more than MaxFutureSeconds after now.
func (s *ImportStep) CheckTimestamp(now uint64) error { return checkTimestamp(s.Timestamp, now) }

// ContentBytes returns the deterministic CBOR array [import, source, action, hashes, timestamp,
// last, keeps_dates, added, changed, removed, agent], which ends with the position if there is one.
func (s *ImportStep) ContentBytes() []byte {
	b := appendArray(make([]byte, 0, 160+34*len(s.Hashes)), 11+int(min(s.Position, 1)))
	b = appendText(appendBytes(appendBytes(b, s.Import[:]), s.Source[:]), string(s.Action))
	b = appendHashList(b, s.Hashes)
	b = appendBool(appendBool(appendUint(b, s.Timestamp), s.Last), s.KeepsDates)
	b = appendUint(appendUint(appendUint(b, s.Added), s.Changed), s.Removed)
	b = appendBytes(b, s.AgentID[:])
	if s.Position > 0 {
		b = appendUint(b, s.Position)
	}
	return b
}

// Hash returns the identity of the step.
func (s *ImportStep) Hash() Hash { return hashContent(importStepContext, s.ContentBytes()) }

// Sign makes key's owner the agent and signs.
func (s *ImportStep) Sign(key PrivateKey) {
	s.AgentID = AgentOf(key)
	s.Signature = signHash(key, s.Hash())
}

// Verify checks the signature under the rules of Assertion.Verify; the error is
// an *Error with the code agent_ownerless, unsigned or signature_invalid.
func (s *ImportStep) Verify() error { return verifyHash(&s.AgentID, s.Hash(), &s.Signature) }

// MarshalBinary returns the record, which is [content, signature, file] and ends with the team if there
// is one; the error is always nil.
func (s *ImportStep) MarshalBinary() ([]byte, error) {
	b := appendBytes(appendArray([]byte{recordVersion}, 3+min(len(s.Team), 1)), s.ContentBytes())
	b = appendText(appendBytes(b, s.Signature[:]), s.File)
	if s.Team != "" {
		b = appendText(b, s.Team)
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary
// writes; the error is an *Error with the code record_invalid.
func (s *ImportStep) UnmarshalBinary(b []byte) error {
	outer, err := openRecord(b)
	if err != nil {
		return err
	}
	var d ImportStep
	elements := outer.array(3, 4)
	r := &cborReader{b: outer.bytes()}
	outer.fixed(d.Signature[:])
	d.File = outer.text()
	if elements == 4 {
		d.Team = outer.team()
	}
	if err := outer.done(); err != nil {
		return err
	}
	fields := r.array(11, 12)
	r.fixed(d.Import[:])
	r.fixed(d.Source[:])
	d.Action = ImportAction(r.text())
	if n := r.array(0, min(MaxStepClaims, len(b)/len(Hash{}))); n > 0 {
		d.Hashes = make([]Hash, n)
	}
	for i := range d.Hashes {
		r.fixed(d.Hashes[i][:])
	}
	d.Timestamp, d.Last, d.KeepsDates = r.uint(), r.bool(), r.bool()
	d.Added, d.Changed, d.Removed = r.uint(), r.uint(), r.uint()
	r.fixed(d.AgentID[:])
	if fields == 12 {
		d.Position = r.uint()
		if d.Position == 0 {
			r.fail("a position of 0 must be left out")
		}
	}
	if err := r.done(); err != nil {
		return err
	}
	*s = d
	return nil
}

// Covers reports whether a claim belongs to an edition, which may be nil. The claims that its signer
// had made on its source and its team's subjects before it do.
func Covers(edition *Recorded[*ImportStep], c *Claim) bool {
	return edition != nil && c.SourceHash == edition.Entry.Source && c.Commit.Index <= edition.Commit.Index &&
		strings.HasPrefix(c.Subject, edition.Entry.Team) && c.HasVoice(edition.Entry.AgentID)
}

// Renews reports whether an edition, which may be nil, makes a claim that it covers more recent than
// its own timestamp.
func Renews(edition *Recorded[*ImportStep], c *Claim) bool {
	return Covers(edition, c) && !edition.Entry.KeepsDates && c.Timestamp < edition.Entry.Timestamp
}

// Renewed returns a claim with the date that an edition gives it: the claim itself, or else a copy.
// The copy keeps its place in the log, so a repeated value challenges no decision.
func Renewed(edition *Recorded[*ImportStep], c *Claim) *Claim {
	if !Renews(edition, c) {
		return c
	}
	repeated := *c
	repeated.Timestamp, repeated.Commit.At = edition.Entry.Timestamp, edition.Commit.At
	return &repeated
}

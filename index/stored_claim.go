package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// A stored claim begins with storedVersion, or with recountedVersion if it has counted.
const (
	storedVersion    = 1
	recountedVersion = 2
)

// storedClaim is a claim with its sequence, as spaceClaim keeps it: version,
// stage, flags, committed_at of the claim, number of signatures, counted if the version says so,
// per signature its sequence and committed_at; the findings, the authority with its length in one
// byte, and releasedBy in one byte, if the flags say so; then the assertion's record.
type storedClaim struct {
	claim assertion.Claim
	seq   seq
	// stateChanged says that a transition named the claim once, or that it was restored, so
	// that what was known of it earlier has to be looked up.
	stateChanged bool
	// releasedBy is the number of the signature, from 0, that ended the quarantine;
	// 0, which is that of the first signer, if none did.
	releasedBy int
	// keyChangesCounted is how many successions and revocations there were when the claim was saved, if some of
	// them had an unfinished job then, and else 0.
	keyChangesCounted uint64
	// record is the encoded assertion of a new claim.
	record []byte
}

// claimRoom lets a claim with one signature, as most have, take one allocation.
type claimRoom struct {
	storedClaim
	signature [1]assertion.Signature
	commit    [1]assertion.Commit
}

// The flags of a stored claim.
const (
	flagSuperseded = 1 << iota
	flagMoved
	flagFindings
	flagAuthority
	flagReview   // and the bit above it: the state of the review
	flagRuled    = flagReview << 2
	flagReleased = flagRuled << 1
)

// storedHead is the length of a stored claim before its signatures' commits.
const storedHead = 12

func (s *storedClaim) flags() (f byte) {
	if s.claim.Superseded {
		f |= flagSuperseded
	}
	if s.stateChanged {
		f |= flagMoved
	}
	if len(s.claim.Findings) > 0 {
		f |= flagFindings
	}
	if s.claim.Authority != "" {
		f |= flagAuthority
	}
	if s.claim.Ruled {
		f |= flagRuled
	}
	if s.releasedBy > 0 {
		f |= flagReleased
	}
	return f | byte(s.claim.Review)*flagReview
}

func (s *storedClaim) order() orderKey { return newOrder(s.claim.Timestamp, s.seq) }

func (s *storedClaim) append(b []byte) (_ []byte, err error) {
	record := s.record
	if record == nil {
		if record, err = s.claim.Assertion.MarshalBinary(); err != nil {
			return nil, fmt.Errorf("encode claim %s: %w", s.claim.Hash, err)
		}
	}
	version := byte(storedVersion)
	if s.keyChangesCounted > 0 {
		version = recountedVersion
	}
	b = append(b, version, byte(s.claim.Stage), s.flags())
	b = binary.BigEndian.AppendUint64(b, s.claim.Commit.At)
	b = append(b, byte(len(s.claim.SignatureCommits)))
	if s.keyChangesCounted > 0 {
		b = binary.AppendUvarint(b, s.keyChangesCounted)
	}
	for _, c := range s.claim.SignatureCommits {
		q := newSeq(c.Position)
		b = append(b, q[:]...)
		b = binary.BigEndian.AppendUint64(b, c.At)
	}
	if len(s.claim.Findings) > 0 {
		b = assertion.AppendFindings(b, s.claim.Findings)
	}
	if s.claim.Authority != "" {
		b = append(append(b, byte(len(s.claim.Authority))), s.claim.Authority...)
	}
	if s.releasedBy > 0 {
		b = append(b, byte(s.releasedBy))
	}
	return append(b, record...), nil
}

// decodeSeq decodes the sequence that is stored under a claim's hash.
func (d *DB) decodeSeq(h assertion.Hash, raw []byte) (at seq, err error) {
	if len(raw) != seqLen {
		return at, d.checkCorruption(fmt.Errorf("%w: claim %s has a sequence of %d bytes", ErrCorrupt, h, len(raw)))
	}
	return seq(raw), nil
}

// load reads a stored claim that must exist.
func (d *DB) load(r pebble.Reader, s seq) (*storedClaim, error) { return d.loadContaining(r, s, nil) }

// loadContaining is load, but returns nil without decoding if the stored form lacks part.
func (d *DB) loadContaining(r pebble.Reader, s seq, part []byte) (*storedClaim, error) {
	raw, closer, err := r.Get(claimKey(s))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, d.checkCorruption(fmt.Errorf("%w: claim %x is missing", ErrCorrupt, s))
	}
	if err != nil {
		return nil, d.checkCorruption(err)
	}
	defer closer.Close()
	if !bytes.Contains(raw, part) {
		return nil, nil
	}
	stored, err := decodeStored(s, raw)
	return stored, d.checkCorruption(err)
}

// isStoredClaim reports whether a value begins like a stored claim.
func isStoredClaim(b []byte) bool {
	return len(b) >= storedHead && (b[0] == storedVersion || b[0] == recountedVersion)
}

func decodeStored(q seq, b []byte) (*storedClaim, error) { return decodeStoredOn("", "", q, b) }

// decodeStoredOn is decodeStored for a claim that is expected to have some names. It shares them if it does.
func decodeStoredOn(subject, predicate string, q seq, b []byte) (*storedClaim, error) {
	room := new(claimRoom)
	s := &room.storedClaim
	s.claim.Subject, s.claim.Predicate, s.claim.Signatures, s.claim.SignatureCommits = subject, predicate, room.signature[:0], room.commit[:0]
	record, err := s.decodeHead(q, b, true)
	if err != nil {
		return nil, err
	}
	if s.claim.Hash, err = assertion.DecodeRecordInto(&s.claim.Assertion, record); err != nil {
		return nil, fmt.Errorf("%w: stored claim %x: %w", ErrCorrupt, q, err)
	}
	if n := len(s.claim.SignatureCommits); len(s.claim.Signatures) != n {
		return nil, fmt.Errorf("%w: stored claim %x has %d signatures and %d commits", ErrCorrupt, q, len(s.claim.Signatures), n)
	}
	return s, nil
}

// decodeHead reads what a stored claim has before the assertion's record, and returns that. It skips the
// commits of the signatures unless they are asked for.
func (s *storedClaim) decodeHead(q seq, b []byte, commits bool) (record []byte, err error) {
	if !isStoredClaim(b) {
		return nil, fmt.Errorf("%w: stored claim %x has no known form", ErrCorrupt, q)
	}
	flags := b[2]
	s.seq, s.stateChanged = q, flags&flagMoved != 0
	s.claim.Stage = assertion.Lifecycle(b[1])
	s.claim.Superseded = flags&flagSuperseded != 0
	s.claim.Review = assertion.Review(flags / flagReview & 3)
	s.claim.Ruled = flags&flagRuled != 0
	s.claim.Commit = assertion.Commit{Position: q.position(), At: binary.BigEndian.Uint64(b[3:])}
	n, rest := int(b[11]), numberReader{b: b[storedHead:]}
	if b[0] == recountedVersion {
		s.keyChangesCounted = rest.uvarint()
	}
	b = rest.b
	if rest.err != nil || len(b) < 18*n {
		return nil, fmt.Errorf("%w: stored claim %x ends early", ErrCorrupt, q)
	}
	for range n {
		if commits {
			c := assertion.Commit{Position: seq(b[:seqLen]).position(), At: binary.BigEndian.Uint64(b[seqLen:])}
			s.claim.SignatureCommits = append(s.claim.SignatureCommits, c)
		}
		b = b[18:]
	}
	record, err = s.decodeAdmission(flags, b)
	if err != nil {
		return nil, fmt.Errorf("%w: stored claim %x: %w", ErrCorrupt, q, err)
	}
	return record, nil
}

// decodeAdmission reads what the flags say that there is of findings and
// authority, and returns the rest.
func (s *storedClaim) decodeAdmission(flags byte, b []byte) (rest []byte, err error) {
	if flags&flagFindings != 0 {
		if s.claim.Findings, b, err = assertion.DecodeFindings(b); err != nil {
			return nil, err
		}
	}
	if flags&flagAuthority != 0 {
		if len(b) == 0 || len(b) <= int(b[0]) {
			return nil, errors.New("the authority ends early")
		}
		s.claim.Authority, b = string(b[1:1+b[0]]), b[1+b[0]:]
	}
	if flags&flagReleased != 0 {
		if len(b) == 0 {
			return nil, errors.New("the release ends early")
		}
		s.releasedBy, b = int(b[0]), b[1:]
	}
	return b, nil
}

// hiddenByReview reports whether a stored claim is left out of answers for its review,
// without decoding it.
func hiddenByReview(raw []byte) bool {
	return len(raw) >= storedHead && assertion.Review(raw[2]/flagReview&3).Hides()
}

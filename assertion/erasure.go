package assertion

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/zeebo/blake3"
)

const (
	// ErasureFormat is the first cluster version with erasures and tombstones.
	ErasureFormat = 4
	// ErasedWordsFormat is the first in which an erasure may list the words of its names.
	ErasedWordsFormat = 5
	// BesideFormat is the first in which an erasure may name the claims that stay beside the erased ones.
	BesideFormat = 11
	// MaxErased bounds each list in one Erasure, and so the time that applying it takes.
	MaxErased = 500
)

// Erasure removes content for good. It names that content by hashes only. A large erasure
// is several entries with the same ID.
type Erasure struct {
	// ID is random, 1 to 32 bytes. Part counts its entries from 0; its highest bit says that more follow.
	ID   string `json:"id"`
	Part uint32 `json:"part"`
	// Reason is the legal ground or a ticket number: 1 to MaxReasonBytes bytes without NUL.
	Reason string `json:"reason"`
	// Names lets nodes find the erased names in what they keep outside the log.
	Names []NameHash `json:"names,omitempty"`
	// Words are those that the names consist of, so that nodes can find searches for a part of
	// a name in their audit. They erase nothing else, and need ErasedWordsFormat.
	Words []NameHash `json:"words,omitempty"`
	// Claims are erased with their votes, supersessions and reviews.
	Claims []Hash `json:"claims,omitempty"`
	// Redactions are the other entries that are erased, whole or in part.
	Redactions []Redaction `json:"redactions,omitempty"`
	// Blocks keep what is erased out of later editions, and Lifts end blocks of earlier entries.
	// Both need BlockFormat.
	Blocks []Block `json:"blocks,omitempty"`
	Lifts  []Block `json:"lifts,omitempty"`
	// Owners keep sources with their teams, and need TeamFormat. Every team reads erasures, so JSON leaves them out.
	Owners []SourceOwner `json:"-"`
	// Beside has one claim that stays for each question of the Claims, if any does. It changes nothing, but lets
	// a reader of the log find the answers that are left. It needs BesideFormat.
	Beside []Hash `json:"-"`
	// Expired describes claims that had expired before the erasure. It needs the format of expiry, and an entry
	// without Blocks, Lifts, Owners and Beside.
	Expired *ExpiredClaims `json:"expired,omitempty"`
}

// Erases reports whether the entry names content to remove, and does not merely make or lift blocks.
func (e *Erasure) Erases() bool {
	return len(e.Names)+len(e.Words)+len(e.Claims)+len(e.Redactions) > 0 || len(e.Blocks)+len(e.Lifts) == 0
}

// CopyPrefix begins the ID of an entry that only brings blocks from another cluster.
const CopyPrefix = "copy-"

// Copied reports whether the entry only brings blocks from another cluster.
func (e *Erasure) Copied() bool {
	return strings.HasPrefix(e.ID, CopyPrefix) && !e.Erases() && len(e.Lifts) == 0
}

// KeepTo drops what a cluster version cannot hold. The entry still erases the same.
func (e *Erasure) KeepTo(format uint16) {
	if format < ErasedWordsFormat {
		e.Words = nil
	}
	if format < BlockFormat {
		e.Blocks, e.Lifts = nil, nil
	}
	if format < TeamFormat {
		e.Owners = nil
	}
	if format < expiryFormat {
		e.Expired = nil
	}
	if format < BesideFormat {
		e.Beside = nil
	}
}

// Redaction names an entry other than a claim.
type Redaction struct {
	Position Position `json:"position"`
	// Hash is the entry's EntryHash. A different entry at that position is left alone.
	Hash Hash `json:"hash"`
	// Fields selects the texts that Redact blanks; 0 erases the whole entry.
	Fields uint64 `json:"fields,omitempty"`
}

// EntryHash is the hash by which erasures name an entry: the hash that was signed, or
// that of the kind and record of an unsigned entry.
func EntryHash(e Entry) (Hash, error) {
	switch e := e.(type) {
	case *Assertion:
		return e.ContentHash(), nil
	case interface{ Hash() Hash }:
		return e.Hash(), nil
	}
	record, err := AppendEntry(nil, e)
	return blake3.Sum256(record), err
}

// Kind implements Entry.
func (*Erasure) Kind() Kind { return KindErasure }

// Validate checks the ID, the reason and the lengths of the lists. The error is an *Error
// with the code invalid_field.
func (e *Erasure) Validate() error {
	fault := func(field, detail, fix string) error {
		return &Error{Code: CodeInvalidField, Field: field, Detail: detail, Fix: fix}
	}
	switch {
	case e.ID == "" || len(e.ID) > maxKeyID:
		return fault("id", fmt.Sprintf("%d bytes, not 1 to %d", len(e.ID), maxKeyID), "use the id that the cluster gave the erasure")
	case strings.TrimSpace(e.Reason) == "":
		return fault("reason", "empty", "give the legal ground or a ticket number")
	case len(e.Reason) > MaxReasonBytes:
		return fault("reason", fmt.Sprintf("%d bytes, more than %d", len(e.Reason), MaxReasonBytes), "shorten it")
	case max(len(e.Names), len(e.Words), len(e.Claims), len(e.Redactions), len(e.Owners), len(e.Beside)) > MaxErased:
		return fault("claims", fmt.Sprintf("a list has more than %d hashes", MaxErased), "split the erasure into parts")
	case max(len(e.Blocks), len(e.Lifts)) > MaxBlocks:
		return fault("blocks", fmt.Sprintf("a list has more than %d blocks", MaxBlocks), "split the erasure into parts")
	case e.Expired != nil && len(e.Blocks)+len(e.Lifts)+len(e.Owners)+len(e.Beside) > 0:
		return fault("expired", "the entry has blocks or owners too", "split the erasure into parts")
	}
	if e.Expired != nil {
		if err := e.Expired.validate(); err != nil {
			return err
		}
	}
	for _, block := range slices.Concat(e.Blocks, e.Lifts) {
		if err := block.validate(); err != nil {
			return err
		}
	}
	return checkText(e.Reason, CodeInvalidField, "reason")
}

// MarshalBinary returns the record, [id, part, reason, [[hash, length], …], [claim, …],
// [[index, offset, hash, fields], …]], with the words as a seventh element if there are any.
// Blocks and lifts, each [[of, hash, length], …], follow the words if there are any of either.
// Owners, as [[source, [mark, …]], …], follow those if there are any.
// The claims beside the erased ones follow all of those, even the empty lists, if there are any.
// The description of expired claims follows the words, in place of all four.
// The error is always nil.
func (e *Erasure) MarshalBinary() ([]byte, error) {
	elements := 6 + min(len(e.Words), 1)
	if len(e.Beside) > 0 {
		elements = besideElements
	} else if len(e.Blocks)+len(e.Lifts)+len(e.Owners) > 0 {
		elements = 9 + min(len(e.Owners), 1)
	} else if e.Expired != nil {
		elements = expiredElements
	}
	b := appendArray(beginRecord(64+len(e.Reason)+48*(len(e.Names)+len(e.Claims)+len(e.Redactions))), elements)
	b = appendText(appendUint(appendText(b, e.ID), uint64(e.Part)), e.Reason)
	b = appendNameHashes(b, e.Names)
	b = appendHashList(b, e.Claims)
	b = appendArray(b, len(e.Redactions))
	for _, r := range e.Redactions {
		b = appendUint(appendUint(appendArray(b, 4), r.Position.Index), uint64(r.Position.Offset))
		b = appendUint(appendBytes(b, r.Hash[:]), r.Fields)
	}
	if elements > 6 {
		b = appendNameHashes(b, e.Words)
	}
	if elements == expiredElements {
		b = appendExpired(b, e.Expired)
	}
	if elements >= 9 {
		b = appendBlocks(appendBlocks(b, e.Blocks), e.Lifts)
	}
	if elements >= 10 {
		b = appendOwners(b, e.Owners)
	}
	if elements == besideElements {
		b = appendHashList(b, e.Beside)
	}
	return b, nil
}

// besideElements is the length of the record of an Erasure that has Beside.
const besideElements = 11

func appendNameHashes(b []byte, names []NameHash) []byte {
	b = appendArray(b, len(names))
	for _, name := range names {
		b = appendUint(appendBytes(appendArray(b, 2), name.Hash[:]), uint64(name.Length))
	}
	return b
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (e *Erasure) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	upTo := func(limit uint64) uint64 {
		n := r.uint()
		if n > limit {
			r.fail("%d is more than %d", n, limit)
		}
		return n
	}
	hash := func() (h Hash) {
		r.fixed(h[:])
		return h
	}
	names := func(atLeast int) (list []NameHash) {
		for range r.array(atLeast, MaxErased) {
			r.array(2, 2)
			list = append(list, NameHash{Hash: hash(), Length: int(upTo(math.MaxUint16))})
		}
		return list
	}
	elements := r.array(6, besideElements)
	decoded := Erasure{ID: r.text(), Part: uint32(upTo(math.MaxUint32)), Reason: r.text(), Names: names(0)}
	for range r.array(0, MaxErased) {
		decoded.Claims = append(decoded.Claims, hash())
	}
	for range r.array(0, MaxErased) {
		r.array(4, 4)
		at := Position{Index: r.uint(), Offset: uint16(upTo(math.MaxUint16))}
		decoded.Redactions = append(decoded.Redactions, Redaction{Position: at, Hash: hash(), Fields: r.uint()})
	}
	if elements == 7 {
		decoded.Words = names(1)
	} else if elements == expiredElements {
		decoded.Words = names(0)
		r.array(5, 5)
		decoded.Expired = &ExpiredClaims{Until: r.uint(), History: hash(), Erased: r.blocks(), InTeam: r.blocks(), Kept: names(0)}
	} else if elements > 7 {
		decoded.Words, decoded.Blocks, decoded.Lifts = names(0), r.blocks(), r.blocks()
		if elements == besideElements {
			decoded.Owners = r.owners(0)
			for range r.array(1, MaxErased) {
				decoded.Beside = append(decoded.Beside, hash())
			}
		} else if elements == 10 {
			decoded.Owners = r.owners(1)
		} else if len(decoded.Blocks)+len(decoded.Lifts) == 0 {
			r.fail("an erasure of %d elements without blocks", elements)
		}
	}
	if err := r.done(); err != nil {
		return err
	}
	*e = decoded
	return nil
}

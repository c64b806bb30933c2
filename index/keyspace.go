package index

import (
	"encoding/binary"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// The keyspace: one prefix byte a space. Subjects and predicates hold no
// control characters, so a zero byte ends them. An inverted timestamp or
// sequence sorts the newest first.
const (
	spaceHash        = 'h' // hash → sequence
	spaceClaim       = 'c' // sequence → stored claim, in log order
	spaceQuestion    = 't' // subject 0 predicate 0 ^time ^sequence
	spaceSubject     = 's' // subject 0 ^time ^sequence
	spacePredicate   = 'p' // predicate 0 ^time ^sequence
	spaceAgent       = 'a' // agent ^time ^sequence, one per signer and one for the first key of its line
	spaceSource      = 'o' // source ^time ^sequence
	spaceText        = 'X' // hash of a text's name ^time ^sequence (text_names.go)
	spaceAll         = 'g' // ^time ^sequence
	spaceChild       = 'k' // parent's hash, sequence of the child
	spaceDerived     = 'j' // hash in derived_from, sequence of the claim that names it
	spaceEntry       = 'r' // sequence → entry that is no claim, in log order
	spaceLookup      = 'i' // what an entry is about (entry_lookups.go) → its sequence
	spaceSupport     = 'e' // what stands behind the values of questions (support.go)
	spaceProofOfWork = 'u' // time, agent, nonce of a proof of work → tag of the request that used it
	spaceTermChange  = 'l' // log index of the first entry of a term → the term, and the entry before (raft_terms.go)
	spaceSignOut     = 'z' // identity → its console sessions that have ended (signouts.go)
	spaceTree        = 'f' // the leaves of the Merkle tree over the records (tree_writes.go)
	spaceStage       = 'd' // id of a stage, part → what waits to be published (stage.go)
	spaceMeta        = 'x' // name → singleton
)

// legacySpaces held the sums of version 0.1 (legacy.go). They are not to be used again, and neither is
// the name 's' in spaceMeta.
const legacySpaces = "bmnqvwy"

var (
	keyApplied   = []byte{spaceMeta, 'a'}
	keyClusterID = []byte{spaceMeta, 'i'}
	keyCount     = []byte{spaceMeta, 'n'}
	keyDigest    = []byte{spaceMeta, 'd'}
	keyFormat    = []byte{spaceMeta, 'f'}
	keyLayout    = []byte{spaceMeta, 'l'}
	keyMembers   = []byte{spaceMeta, 'm'}
	keyPending   = []byte{spaceMeta, 'p'}
	keySupport   = []byte{spaceMeta, 'e'}
	// keyLastKeyChange is the position in the log of the last succession or revocation.
	keyLastKeyChange = []byte{spaceMeta, 'K'}
	// keyTrust is the position in the log of the last entry that trust rests on.
	keyTrust = []byte{spaceMeta, 't'}
	// keyTextsListed says up to which entry spaceText is complete (textsNote).
	keyTextsListed = []byte{spaceMeta, 'X'}
	// keyWork counts the unfinished jobs (work.go).
	keyWork = []byte{spaceMeta, 'w'}
)

// layoutVersion is the version of this keyspace and of the values in it. An index has
// supportLayout until the cluster version is raised to inlineFormat. Questions from before
// that keep their sums. It has inlineLayout until SliceFormat, which brings jobs and claims of
// recountedVersion. The layouts before supportLayout differ from it only in what adoptLegacy replaces.
const (
	layoutVersion = 6
	inlineLayout  = 5
	supportLayout = 4
	oldestLayout  = 1
)

const (
	seqLen   = 10
	orderLen = 8 + seqLen // an inverted timestamp and sequence
)

// seq is the position of a record in the log, encoded so that it sorts by commit. Comments call it the sequence.
type seq [seqLen]byte

func newSeq(p assertion.Position) (s seq) {
	binary.BigEndian.PutUint64(s[:], p.Index)
	binary.BigEndian.PutUint16(s[8:], p.Offset)
	return s
}

func (s seq) position() assertion.Position {
	return assertion.Position{Index: binary.BigEndian.Uint64(s[:]), Offset: binary.BigEndian.Uint16(s[8:])}
}

// orderKey sorts claims newest first. It is the timestamp and then the sequence, both inverted. Comments call it
// the order of a claim.
type orderKey [orderLen]byte

func newOrder(timestamp uint64, s seq) (o orderKey) {
	binary.BigEndian.PutUint64(o[:], ^timestamp)
	for i, b := range s {
		o[8+i] = ^b
	}
	return o
}

func (o orderKey) timestamp() uint64 { return ^binary.BigEndian.Uint64(o[:]) }

func (o orderKey) seq() (s seq) {
	for i := range s {
		s[i] = ^o[8+i]
	}
	return s
}

// orderAtEnd reads the order that ends a key.
func orderAtEnd(key []byte) (o orderKey, err error) {
	if len(key) < orderLen+1 {
		return o, fmt.Errorf("%w: key %x is too short", ErrCorrupt, key)
	}
	copy(o[:], key[len(key)-orderLen:])
	return o, nil
}

// keyCapacity is enough for most keys. It is a constant so that a key which is only written, and
// so copied by Pebble, can stay on the stack.
const keyCapacity = 80

func key(space byte, parts ...[]byte) []byte {
	k := append(make([]byte, 0, keyCapacity), space)
	for _, p := range parts {
		k = append(k, p...)
	}
	return k
}

var zero = []byte{0}

func hashKey(h assertion.Hash) []byte         { return key(spaceHash, h[:]) }
func claimKey(s seq) []byte                   { return key(spaceClaim, s[:]) }
func childKey(p assertion.Hash, s seq) []byte { return key(spaceChild, p[:], s[:]) }
func derivedKey(from assertion.Hash, s seq) []byte {
	return key(spaceDerived, from[:], s[:])
}
func namePrefix(space byte, name string) []byte {
	return key(space, []byte(name), zero)
}

// question is the part of a key that names a subject and a predicate.
func question(subject, predicate string) []byte {
	q := append(append(make([]byte, 0, keyCapacity), subject...), 0)
	return append(append(q, predicate...), 0)
}

// upperBound is the smallest key after every key with the prefix.
func upperBound(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		end[i]++
		if end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}

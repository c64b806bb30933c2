package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// Entries that are no claim lie in log order under spaceEntry and only an erasure
// changes them: what counts of them at a time is found through the keys of
// spaceLookup, whose second byte says what they are about.
const (
	aboutHash          = 'h' // hash of a signed entry, sequence
	aboutVote          = 'v' // claim, agent, ^time ^sequence
	aboutEpoch         = 'e' // epoch that is superseded, sequence
	aboutSupersession  = 's' // claim that is superseded, sequence
	aboutEndorsement   = 'n' // endorsing agent, endorsed agent, ^time ^sequence
	aboutSource        = 'o' // source, sequence
	aboutStatus        = 't' // source, sequence
	aboutRetracted     = 'r' // source that is retracted now, without a sequence
	aboutAlias         = 'a' // name 0 canonical 0, sequence
	aboutCanonical     = 'c' // canonical 0 name 0, sequence
	aboutValueAlias    = 'Q' // predicate 0 name 0 canonical 0, sequence of an alias for one predicate
	aboutValue         = 'X' // name 0 canonical 0 predicate 0, sequence of such an alias
	aboutShownValue    = 'Y' // canonical 0 name 0 predicate 0, sequence of such an alias
	aboutLabel         = 'l' // question, sequence
	aboutNode          = 'k' // node id 0, sequence
	aboutSeeds         = 'd' // sequence
	aboutComputed      = 'm' // kind, sequence
	aboutAPIKey        = 'y' // API key's id 0, sequence
	aboutReview        = 'q' // claim, sequence
	aboutReviewState   = 'w' // state of the review, sequence of the claim
	aboutPredicate     = 'p' // name of a described predicate 0, sequence
	aboutOtherName     = 'b' // other name of a predicate 0 its name 0, sequence
	aboutSettlement    = 'z' // question, sequence
	aboutFinding       = 'f' // question, value, ^time ^sequence of a claim with findings that is not hidden
	aboutErasure       = 'u' // id 0 part, sequence
	aboutErased        = 'x' // hash of an erased entry, without a sequence
	aboutTombstone     = 'g' // hash of an erased entry, first signer, sequence
	aboutCited         = 'j' // source of an erased claim, without a sequence
	aboutActs          = 'A' // sequence of an administrative act
	aboutAct           = 'D' // id of an act 0, sequence
	aboutSteps         = 'L' // sequence of a step of an import
	aboutImport        = 'I' // id of an import, sequence
	aboutImportOf      = 'J' // id of an import, source, sequence
	aboutImportEnd     = 'Z' // id of an import, sequence of its last step
	aboutImportsOf     = 'S' // source, sequence of a step
	aboutEdition       = 'E' // source, sequence of an edition without a team
	aboutActiveEdition = 'U' // source, sequence of an edition that is not undone → sequence of the last takeover
	aboutNamedStep     = 'N' // hash of a step, sequence of the edition or undo that names it
	aboutKeyChange     = 'K' // sequence of a succession or revocation
	aboutJob           = 'W' // sequence of a record whose work is unfinished, and the id of its stage if it has one → where that goes on
	aboutVisibility    = 'T' // claim, sequence of the step that withdrew or restored it → visibilityChange
	aboutWithdrawn     = '-' // blockID → withdrawnBlock
	aboutStage         = 'G' // id of a stage or of a plain import → storedStage
	aboutUnfinished    = 'O' // id of a stage that has records, or of a plain import without steps
	aboutUnstagedRun   = 'R' // id of a plain import, sequence of the first claim of a run → sequence of the last
	aboutSpan          = 'V' // where a publication ended → where it began (stage_hidden.go)
	aboutMade          = 'M' // id of a stage or of its job, sequence of an alias, a description or an edition
	aboutMaker         = 'P' // sequence of such an entry → id of its stage
	aboutTeam          = 'B' // source, aboutEdition or aboutActiveEdition, team 0, and the rest as below those (editions.go)
	aboutOwner         = 'C' // source → the marks of the team that cited it first, once that claim is erased
	aboutKeyChanger    = 'F' // Holder.Actor → how many successions and revocations it has sent
	aboutHorizon       = 'i' // sequence of a horizon of expiry
	aboutSuccessor     = '>' // claim that a supersession puts in the place of another, once expiry has been set
	aboutThinned       = 'H' // question that has lost claims to expiry → thinning
	aboutThinnedAt     = '@' // log index at which it last did, question; written up to version 0.10, and now only deleted
)

func lookup(about byte, parts ...[]byte) []byte {
	k := append(make([]byte, 0, keyCapacity), spaceLookup, about)
	for _, p := range parts {
		k = append(k, p...)
	}
	return k
}

// lookups are the keys by which an entry is found, with its sequence at their
// end.
func lookups(e assertion.Entry, s seq) [][]byte {
	switch e := e.(type) {
	case *assertion.Vote:
		o := newOrder(e.Timestamp, s)
		return [][]byte{signedKey(e.Hash(), s), lookup(aboutVote, e.AssertionHash[:], e.AgentID[:], o[:])}
	case *assertion.Endorsement:
		o := newOrder(e.Timestamp, s)
		return [][]byte{signedKey(e.Hash(), s), lookup(aboutEndorsement, e.AgentID[:], e.Endorsed[:], o[:])}
	case *assertion.Epoch:
		keys := [][]byte{signedKey(e.Hash(), s)}
		if e.Supersedes != nil {
			keys = append(keys, lookup(aboutEpoch, e.Supersedes[:], s[:]))
		}
		return keys
	case *assertion.Supersession:
		return [][]byte{signedKey(e.Hash(), s), lookup(aboutSupersession, e.Superseded[:], s[:])}
	case *assertion.ImportStep:
		return stepLookups(e, s)
	case *assertion.Succession:
		return [][]byte{lookup(aboutKeyChange, s[:]), signedKey(e.Hash(), s)}
	case *assertion.Revocation:
		return [][]byte{lookup(aboutKeyChange, s[:]), signedKey(e.Hash(), s)}
	case *assertion.Source:
		return [][]byte{lookup(aboutSource, e.Hash[:], s[:])}
	case *assertion.SourceStatus:
		return [][]byte{lookup(aboutStatus, e.Source[:], s[:])}
	case *assertion.Alias:
		if e.Predicate != "" {
			return valueAliasLookups(e, s)
		}
		return [][]byte{
			lookup(aboutAlias, []byte(e.Name), zero, []byte(e.Canonical), zero, s[:]),
			lookup(aboutCanonical, []byte(e.Canonical), zero, []byte(e.Name), zero, s[:]),
		}
	case *assertion.Schema:
		keys := [][]byte{lookup(aboutPredicate, []byte(e.Name), zero, s[:])}
		for _, alias := range e.Aliases {
			keys = append(keys, lookup(aboutOtherName, []byte(alias), zero, []byte(e.Name), zero, s[:]))
		}
		return keys
	case *assertion.Settlement:
		return [][]byte{lookup(aboutSettlement, question(e.Subject, e.Predicate), s[:])}
	case *assertion.Label:
		return [][]byte{lookup(aboutLabel, question(e.Subject, e.Predicate), s[:])}
	case *assertion.NodeKey:
		return [][]byte{lookup(aboutNode, []byte(e.NodeID), zero, s[:])}
	case *assertion.APIKey:
		return [][]byte{lookup(aboutAPIKey, []byte(e.ID), zero, s[:])}
	case *assertion.QuarantineReview:
		return [][]byte{lookup(aboutReview, e.Claim[:], s[:])}
	case *assertion.Erasure:
		return [][]byte{lookup(aboutErasure, []byte(e.ID), zero, binary.BigEndian.AppendUint32(nil, e.Part), s[:])}
	case *assertion.Tombstone:
		return append([][]byte{lookup(aboutTombstone, e.Hash[:], e.Signatures[0].AgentID[:], s[:])}, lookups(e.StandIn(), s)...)
	case *assertion.AuditEvent:
		return [][]byte{lookup(aboutAct, []byte(e.ID), zero, s[:]), lookup(aboutActs, s[:])}
	case *assertion.Horizon:
		return [][]byte{lookup(aboutHorizon, s[:])}
	case *assertion.Seeds:
		return [][]byte{lookup(aboutSeeds, s[:])}
	case *assertion.Computed:
		return [][]byte{lookup(aboutComputed, []byte{byte(e.Of)}, s[:])}
	}
	return nil
}

func signedKey(h assertion.Hash, s seq) []byte { return lookup(aboutHash, h[:], s[:]) }

// seqAtEnd reads the sequence that ends a key.
func seqAtEnd(key []byte) (s seq, err error) {
	if len(key) < seqLen+2 {
		return s, fmt.Errorf("%w: key %x is too short", ErrCorrupt, key)
	}
	copy(s[:], key[len(key)-seqLen:])
	return s, nil
}

// entryHead is the length of what stands before the record of an entry in
// spaceEntry: version, kind, committed_at. In an entry of the version
// authorizedVersion the authority follows, with its length in one byte.
const (
	entryHead         = 10
	authorizedVersion = storedVersion + 1
)

func encodeEntry(k assertion.Kind, at uint64, record []byte, authority string) []byte {
	b := append(make([]byte, 0, entryHead+1+len(authority)+len(record)), storedVersion, byte(k))
	b = binary.BigEndian.AppendUint64(b, at)
	if authority != "" {
		b[0] = authorizedVersion
		b = append(append(b, byte(len(authority))), authority...)
	}
	return append(b, record...)
}

// kindOf is the kind of an encoded entry, 0 of what is none.
func kindOf(b []byte) assertion.Kind {
	if len(b) < entryHead {
		return 0
	}
	return assertion.Kind(b[1])
}

func decodeEntry(s seq, b []byte) (r assertion.Recorded[assertion.Entry], err error) {
	if len(b) < entryHead || b[0] != storedVersion && b[0] != authorizedVersion {
		return r, fmt.Errorf("%w: entry %x has no known form", ErrCorrupt, s)
	}
	r.Commit = assertion.Commit{Position: s.position(), At: binary.BigEndian.Uint64(b[2:])}
	record := b[entryHead:]
	if b[0] == authorizedVersion {
		if len(record) == 0 || len(record) <= int(record[0]) {
			return r, fmt.Errorf("%w: the authority of entry %x ends early", ErrCorrupt, s)
		}
		r.Authority, record = string(record[1:1+record[0]]), record[1+record[0]:]
	}
	if k := assertion.Kind(b[1]); k == assertion.KindCosignature {
		cosigned := new(assertion.Cosignature)
		r.Entry, err = cosigned, cosigned.UnmarshalBinary(record)
	} else {
		r.Entry, err = assertion.DecodeEntry(k, record)
	}
	if err != nil {
		return r, fmt.Errorf("%w: entry %x: %w", ErrCorrupt, s, err)
	}
	return r, nil
}

// entryAt returns an entry that a lookup points to.
func (d *DB) entryAt(r pebble.Reader, s seq) (e assertion.Recorded[assertion.Entry], err error) {
	raw, err := d.get(r, key(spaceEntry, s[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return e, d.checkCorruption(fmt.Errorf("%w: entry %x is missing", ErrCorrupt, s))
	}
	if err != nil {
		return e, err
	}
	e, err = decodeEntry(s, raw)
	e.Entry = inEffect(e.Entry)
	return e, d.checkCorruption(err)
}

// walkGroups visits the keys with a prefix. Keys that differ only in their last tail bytes form a group. visit
// sees the keys of a group in order, and once it reports that it is done with the group, the rest of that group is
// skipped.
func (d *DB) walkGroups(r pebble.Reader, prefix []byte, tail int, visit func(key, value []byte) (done bool, err error)) error {
	return d.walkGroupsFrom(r, prefix, prefix, tail, visit)
}

// walkGroupsFrom is walkGroups, starting at a key that has the prefix.
func (d *DB) walkGroupsFrom(r pebble.Reader, prefix, start []byte, tail int, visit func(key, value []byte) (done bool, err error)) (err error) {
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: start, UpperBound: upperBound(prefix)})
	if err != nil {
		return d.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, d.checkCorruption(errors.Join(it.Error(), it.Close()))) }()
	for ok := it.First(); ok; {
		if len(it.Key()) < len(prefix)+tail {
			return fmt.Errorf("%w: key %x is too short", ErrCorrupt, it.Key())
		}
		done, err := visit(it.Key(), it.Value())
		if errors.Is(err, errStop) {
			return nil
		}
		if err != nil {
			return err
		}
		if !done {
			ok = it.Next()
			continue
		}
		group := bytes.Clone(it.Key()[:len(it.Key())-tail])
		ok = it.SeekGE(upperBound(group))
	}
	return nil
}

// errStop ends a walk early.
var errStop = errors.New("stop")

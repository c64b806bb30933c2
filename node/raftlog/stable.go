package raftlog

import (
	"errors"
	"fmt"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// Keys of the stable store, all of which a conversion copies. The first three are raft's,
// the others belong to the node.
const (
	KeyTerm       = "CurrentTerm"
	KeyVoteTerm   = "LastVoteTerm"
	KeyVote       = "LastVoteCand"
	KeyMember     = "StemeDBMember"  // ID of the member that the log belongs to
	KeyStarts     = "StemeDBStarts"  // number of times that the member was started
	KeyPromise    = "StemeDBPromise" // the founder of a cluster that it has promised to follow
	KeyOwes       = "StemeDBOwes"    // entries that it acknowledged and no longer has
	KeyRestoredBy = "RestoredBy"     // the restore that created the log
	keyPurged     = "StemeDBPurged"  // the files hold no trace of entries up to this one

	KeyLogAhead = "StemeDBLogAhead" // when the member found the log's time to be ahead of the clock
)

// The two stores encode numbers differently.
var (
	numberKeys = []string{KeyTerm, KeyVoteTerm, KeyStarts, keyPurged, KeyLogAhead}
	textKeys   = []string{KeyVote, KeyMember, KeyPromise, KeyOwes, KeyRestoredBy}
)

// Get returns a value of the stable store, nil if the key is missing.
//
// Errors: ErrDamaged.
func (s *Store) Get(key []byte) (value []byte, err error) {
	err = reading(func() (err error) { value, err = s.engine.Get(key); return present(err) })
	if err == nil && string(key) == KeyVote {
		value, _, err = openVote(value)
	}
	return value, err
}

// GetUint64 returns a number of the stable store, 0 if the key is missing.
//
// Errors: ErrDamaged.
func (s *Store) GetUint64(key []byte) (value uint64, err error) {
	err = reading(func() (err error) { value, err = s.engine.GetUint64(key); return present(err) })
	return value, err
}

// stable returns everything in the stable store.
func (s *Store) stable() (numbers map[string]uint64, texts map[string]string, err error) {
	numbers, texts = map[string]uint64{}, map[string]string{}
	for _, key := range numberKeys {
		if numbers[key], err = s.GetUint64([]byte(key)); err != nil {
			return nil, nil, err
		}
	}
	for _, key := range textKeys {
		value, err := s.Get([]byte(key))
		if err != nil {
			return nil, nil, err
		}
		texts[key] = string(value)
	}
	return numbers, texts, nil
}

// present drops the error for a missing key.
func present(err error) error {
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return nil
	}
	return err
}

// Member is the id of the member whose log this is, "" if the log has none: it is new, or
// from before members had ids other than the name of their node.
func (s *Store) Member() (string, error) {
	id, err := s.Get([]byte(KeyMember))
	if err != nil {
		return "", fmt.Errorf("read the member's id: %w", err)
	}
	return string(id), nil
}

// Set stores a value. Raft stores the term of a vote before the vote.
func (s *Store) Set(key, value []byte) error {
	if string(key) == KeyVote {
		term, err := s.GetUint64([]byte(KeyVoteTerm))
		if err != nil {
			return err
		}
		value = sealVote(value, term)
	}
	return s.write(stableWrite, func() error { return s.engine.Set(key, value) })
}

// SetUint64 stores a number.
func (s *Store) SetUint64(key []byte, value uint64) error {
	return s.write(stableWrite, func() error { return s.engine.SetUint64(key, value) })
}

// stableWrite names these writes for people.
const stableWrite = "a write of raft's term or vote"

// RepairVote moves the member to a term in which it has not voted if its term or vote is
// damaged, or if the last vote may be lost. entry is the term of the last entry. It
// returns the new term, 0 if nothing had to change, and the damage.
//
// Errors: ErrDamaged if too much is damaged to find such a term.
func (s *Store) RepairVote(entry uint64) (term uint64, damage, err error) {
	b, err := s.ballot()
	if err != nil {
		return 0, nil, err
	}
	damage = b.check(entry)
	if damage == nil && (!s.behind || b.term == 0) {
		return 0, nil, nil
	}
	term, known := b.next(entry)
	if !known {
		return 0, damage, fmt.Errorf("what this member has voted cannot be read: %w", damage)
	}
	err = s.SetUint64([]byte(KeyTerm), term)
	if err == nil {
		err = s.SetUint64([]byte(KeyVoteTerm), 0)
	}
	if err == nil {
		err = s.Set([]byte(KeyVote), nil)
	}
	if err != nil {
		return 0, damage, fmt.Errorf("enter a term in which this member has not voted: %w", err)
	}
	return term, damage, nil
}

// ballot reads raft's term and last vote.
func (s *Store) ballot() (b storedVote, err error) {
	for key, number := range map[string]*uint64{KeyTerm: &b.term, KeyVoteTerm: &b.votedIn} {
		if *number, err = s.GetUint64([]byte(key)); err != nil && !errors.Is(err, ErrDamaged) {
			return b, fmt.Errorf("read raft's term and vote: %w", err)
		}
	}
	b.vote, err = s.engine.Get([]byte(KeyVote))
	err = present(err)
	if err != nil {
		return b, fmt.Errorf("read raft's term and vote: %w", err)
	}
	return b, nil
}

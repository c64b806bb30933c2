package index

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// Iterator walks the claims that match a filter, newest first; with a subject
// prefix, by subject and then newest first.
type Iterator struct {
	view     *View
	filter   assertion.Filter
	iter     *pebble.Iterator
	merged   []*pebble.Iterator // if not nil, iter is the one of these that is at the newest claim
	prefix   []byte
	ahead    []aheadClaim     // is walked instead if iter is nil, and begins with the current claim
	from     *readAheadBuffer // what that is a part of, or nil
	skip     *skipState       // nil until hidden claims are met (scan_skip.go)
	started  bool
	resume   []byte // key after which to begin, or to go on after a leap
	claim    *assertion.Claim
	scanned  int
	most     int  // claims to read at most; 0 is no bound
	bySigner bool // walks the claims of the filter's agent
	bounded  bool
	err      error
}

// prefixOf picks the index that leaves the least to filter.
func (v *View) prefixOf(f *assertion.Filter) []byte {
	switch {
	case f.Subject != "" && f.SubjectPrefix:
		return key(spaceSubject, []byte(f.Subject))
	case f.Subject != "" && f.Predicate != "":
		return key(spaceQuestion, question(f.Subject, f.Predicate))
	case f.Subject != "":
		return namePrefix(spaceSubject, f.Subject)
	case f.Agent != nil:
		voice := v.head.keys.Voice(*f.Agent)
		return key(spaceAgent, voice[:])
	case f.Source != nil:
		return key(spaceSource, f.Source[:])
	case f.Predicate != "":
		return namePrefix(spacePredicate, f.Predicate)
	default:
		return []byte{spaceAll}
	}
}

// Scan begins at the first claim that matches. Close the iterator.
func (v *View) Scan(f assertion.Filter) *Iterator {
	it := &Iterator{view: v, filter: f}
	it.begin()
	return it
}

func (it *Iterator) begin() {
	if !it.beginAhead() {
		it.beginAfter(nil)
	}
}

// beginAfter opens the lists of keys. It begins behind one, unless that is nil.
func (it *Iterator) beginAfter(after []byte) {
	v, f := it.view, &it.filter
	prefix := v.prefixOf(f)
	it.prefix, it.resume, it.bySigner = prefix, after, prefix[0] == spaceAgent
	it.iter = it.open(prefix)
	if prefix[0] == spaceSource && !f.OwnSource && !v.certainlyLacks([]byte{spaceText}) {
		it.merged = []*pebble.Iterator{it.open(key(spaceText, f.Source[:])), it.iter}
	}
	if it.bySigner && v.recounting() { // the claims of the later keys may not be listed under the first yet
		for _, agent := range v.head.keys.Line(*f.Agent)[1:] {
			it.merged = append(it.merged, it.open(key(spaceAgent, agent[:])))
		}
		if it.merged != nil {
			it.merged = append(it.merged, it.iter)
		}
	}
}

// open returns an iterator of the keys below a prefix, or nil after an error.
func (it *Iterator) open(prefix []byte) *pebble.Iterator {
	lower := prefix
	if f := &it.filter; f.AsOf != nil && !f.Timed && !f.SubjectPrefix { // the newest that may match comes first
		lower = binary.BigEndian.AppendUint64(bytes.Clone(prefix), ^*f.AsOf)
	}
	iter, err := it.view.snapshot.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upperBound(prefix)})
	it.err = errors.Join(it.err, it.view.db.checkCorruption(err))
	return iter
}

// Claims returns up to most claims that f selects, newest first, and reads up to
// scan for them (see StopAfter). Scanned is how many it read, truncated whether a
// bound has cut off the rest.
func (v *View) Claims(f assertion.Filter, most, scan int) (claims []*assertion.Claim, scanned int, truncated bool, err error) {
	it := v.Scan(f)
	it.StopAfter(scan)
	defer func() { err = errors.Join(err, it.Close()) }()
	for it.Next() {
		if len(claims) == most {
			return claims, it.Scanned(), true, nil
		}
		if err := v.meter.Add(it.Claim().Size()); err != nil {
			return nil, 0, false, err
		}
		claims = append(claims, it.Claim())
	}
	return claims, it.Scanned(), it.Stopped(), it.Err()
}

// Walk visits the claims that f selects until visit returns false, and reads up to scan for
// them. It reports whether it reached the end.
func (v *View) Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (complete bool, err error) {
	it := v.Scan(f)
	it.StopAfter(scan)
	for it.Next() {
		if !visit(it.Claim()) {
			return false, it.Close()
		}
	}
	return !it.Stopped(), it.Close()
}

// StopAfter bounds how many claims the iterator reads, matching or not, so that
// a filter that selects almost nothing cannot walk a whole index. What was not
// known at the view's time does not count: the bound cuts off the same claims
// however many arrive later.
func (it *Iterator) StopAfter(claims int) { it.most = claims }

// Stopped reports that the bound of StopAfter ended the iteration.
func (it *Iterator) Stopped() bool { return it.bounded }

// Next moves to the next claim; false means the end, the bound or an error.
func (it *Iterator) Next() bool {
	for it.err == nil {
		if it.most > 0 && it.scanned >= it.most {
			it.bounded = true
			return false
		}
		if !it.advance() {
			return false
		}
		o, err := it.order()
		if err != nil {
			it.err = it.view.db.checkCorruption(err)
			return false
		}

		withdrawn, err := it.leapOverRun(o)
		if err != nil {
			it.err = err
			return false
		}
		if withdrawn {
			it.scanned++
			continue
		}

		it.claim, it.err = it.read(o.seq())
		if it.err != nil {
			return false
		}
		if it.claim != nil {
			it.scanned++
			if it.filter.Match(it.claim) {
				return true
			}
		}
		if it.claim == nil || !it.claim.Visible() {
			it.err = it.passHidden(o)
		}
	}
	return false
}

// read returns the claim of a key, as it was known; nil if the key was not there
// at that time, because the claim or the signature that it stands for came
// later.
func (it *Iterator) read(s seq) (*assertion.Claim, error) {
	if known, err := it.view.knewClaim(s); err != nil || !known {
		return nil, err
	}
	stored, err := it.load(s)
	if err != nil {
		return nil, err
	}
	if stored == nil { // another agent's claim: it counts as read, but is not worth decoding
		it.scanned++
		return nil, nil
	}
	c, err := it.view.asKnown(stored)
	if err != nil || c == nil || it.bySigner && !c.HasVoice(*it.filter.Agent) {
		return nil, err
	}
	if f := &it.filter; f.AsOf != nil && !f.Current && c.Timestamp <= *f.AsOf {
		return c, it.view.rewindState(stored, *f.AsOf)
	}
	return c, nil
}

// load reads the current claim. It may return nil for one that the filter's agent has not signed.
func (it *Iterator) load(s seq) (*storedClaim, error) {
	if it.onCandidates() && it.skip.candidates[0].loaded != nil {
		return it.skip.candidates[0].loaded, nil
	}
	if len(it.ahead) > 0 && it.ahead[0].stored != nil {
		stored, err := decodeStoredOn(it.filter.Subject, it.filter.Predicate, s, it.ahead[0].stored)
		return stored, it.view.db.checkCorruption(err)
	}
	var signer []byte
	if it.filter.Agent != nil && it.view.known == nil && it.view.Keys().Alone(*it.filter.Agent) {
		signer = it.filter.Agent[:]
	}
	return it.view.storedContaining(s, signer)
}

func (it *Iterator) order() (orderKey, error) {
	if it.onCandidates() {
		return it.skip.candidates[0].order, nil
	}
	if it.iter == nil {
		return it.ahead[0].order, nil
	}
	return orderAtEnd(it.iter.Key())
}

func (it *Iterator) advance() bool {
	if it.iter == nil && !it.onCandidates() {
		if it.started && len(it.ahead) > 0 {
			it.ahead = it.ahead[1:]
		}
		it.started = true
		return len(it.ahead) > 0
	}
	var ok bool
	switch {
	case it.onCandidates():
		ok = it.advanceOnCandidates()
	case it.merged != nil:
		ok = it.advanceMerged()
	case it.started:
		ok = it.iter.Next()
	case it.resume == nil:
		ok = it.iter.First()
	default:
		ok = it.iter.SeekGE(it.resume)
		if ok && bytes.Equal(it.iter.Key(), it.resume) {
			ok = it.iter.Next()
		}
	}
	it.started = true
	if !ok && it.iter != nil {
		it.err = it.view.db.checkCorruption(it.iter.Error())
	}
	return ok
}

// advanceMerged merges the lists of several signing keys, or of a source and its texts. After an error, iter is
// the one that failed.
func (it *Iterator) advanceMerged() bool {
	var last []byte // the order of the last claim
	if it.started {
		last = bytes.Clone(it.iter.Key()[len(it.prefix):])
	} else if it.resume != nil {
		last = it.resume[len(it.prefix):]
	}
	var newest *pebble.Iterator
	for _, list := range it.merged {
		if !it.started && list.First() && last != nil {
			list.SeekGE(slices.Concat(list.Key()[:len(it.prefix)], last))
		}
		if list.Valid() && bytes.Equal(list.Key()[len(it.prefix):], last) {
			list.Next()
		}
		it.iter = list
		if list.Error() != nil {
			return false
		}
		if list.Valid() && (newest == nil || bytes.Compare(list.Key()[len(it.prefix):], newest.Key()[len(it.prefix):]) < 0) {
			newest = list
		}
	}
	it.iter = cmp.Or(newest, it.iter)
	return newest != nil
}

// appendCursorKey appends the key that a cursor has for the current claim.
func (it *Iterator) appendCursorKey(b []byte) []byte {
	if it.onCandidates() {
		return append(append(b, it.skip.group...), it.skip.candidates[0].order[:]...)
	}
	return append(append(b, it.prefix...), it.iter.Key()[len(it.prefix):]...)
}

// Claim is the claim that Next has found.
func (it *Iterator) Claim() *assertion.Claim { return it.claim }

// Scanned is how many claims were read so far, matching or not, of those that
// were known. A run of withdrawn claims that was skipped counts as one.
func (it *Iterator) Scanned() int { return it.scanned }

// Err is the error that ended the iteration, nil at a regular end.
func (it *Iterator) Err() error { return it.err }

// Close releases the iterator.
func (it *Iterator) Close() error {
	err := it.err
	if it.from != nil {
		it.from.walks--
		it.from, it.ahead = nil, nil
	}
	for _, list := range it.merged {
		if list != nil && list != it.iter {
			err = errors.Join(err, it.view.db.checkCorruption(list.Close()))
		}
	}
	if it.iter == nil {
		return err
	}
	return errors.Join(err, it.view.db.checkCorruption(it.iter.Close()))
}

// maxPageScan bounds the claims that one page reads.
const maxPageScan = 100_000

// cursorVersion begins every cursor.
const cursorVersion = 1

// fingerprint ties a cursor to its filter.
func fingerprint(f *assertion.Filter) ([]byte, error) {
	raw, err := json.Marshal(f)
	if err != nil {
		return nil, fmt.Errorf("fingerprint a filter: %w", err)
	}
	h := blake3.Sum256(raw)
	return h[:8], nil
}

// Page returns up to limit claims that match f, from where cursor left off, and
// the cursor of the next page, "" at the end. Claims that arrive between two
// pages never make a later page repeat or skip a claim that was there. A page
// reads a bounded number of claims: with a filter that selects few of them it
// may hold less than limit, or nothing, and still have a next one. A page of large
// claims ends early too (package paging).
func (v *View) Page(f assertion.Filter, cursor string, limit int) (claims []*assertion.Claim, next string, err error) {
	return v.page(f, cursor, limit, maxPageScan)
}

// page is Page that reads at most so many claims.
func (v *View) page(f assertion.Filter, cursor string, limit, most int) (claims []*assertion.Claim, next string, err error) {
	mark, err := fingerprint(&f)
	if err != nil {
		return nil, "", err
	}
	after, err := readCursor(cursor, mark, v.prefixOf(&f))
	if err != nil {
		return nil, "", err
	}
	it := &Iterator{view: v, filter: f}
	it.beginAfter(after)
	defer func() { err = errors.Join(err, it.Close()) }()
	it.StopAfter(most)

	advance := it.Next
	if f.Unimported && !v.db.used.lacks(aboutImportsOf) {
		skipper := &importSkipper{view: v, most: min(most, maxUnimportedScan), importKeys: map[assertion.AgentID]bool{}}
		advance = func() bool { return skipper.next(it) }
	}

	var last []byte
	for budget := paging.NewBudget(limit); advance(); budget.Add(it.Claim().Size()) {
		if budget.Full() {
			return claims, writeCursor(mark, last), nil
		}
		claims = append(claims, it.Claim())
		last = it.appendCursorKey(last[:0])
	}
	if it.Stopped() {
		return claims, writeCursor(mark, it.appendCursorKey(nil)), nil
	}
	return claims, "", it.Err()
}

func writeCursor(mark, key []byte) string {
	raw := append([]byte{cursorVersion}, mark...)
	return base64.RawURLEncoding.EncodeToString(append(raw, key...))
}

func readCursor(cursor string, mark, prefix []byte) ([]byte, error) {
	if cursor == "" {
		return nil, nil
	}
	raw, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || len(raw) < 9 || raw[0] != cursorVersion || !bytes.Equal(raw[1:9], mark) || !bytes.HasPrefix(raw[9:], prefix) {
		return nil, cluster.ErrBadCursor
	}
	return raw[9:], nil
}

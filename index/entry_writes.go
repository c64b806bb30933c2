package index

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"
	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Put records an entry that is no claim, or refuses it. The entry must be
// normalised, valid and, where it is signed, verified; record is its binary
// form, admission what the node that took it in concluded about it. What it replaces stays in the history. The hash is the entry's
// identity: of a source and its status the source's, of what is computed that
// of the data, of an unsigned entry that of its record. An error means that the
// index can no longer be trusted.
func (b *Batch) Put(e assertion.Entry, record []byte, c assertion.Commit, admission assertion.Admission) (cluster.Outcome, assertion.Hash, error) {
	e, record, err := b.keepRules(e, record)
	if err != nil {
		return 0, assertion.Hash{}, err
	}
	hash := identity(e, record)
	if e.Kind() == assertion.KindClock {
		return cluster.Created, hash, nil // its commit time is all that it is
	}
	if p, ok := e.(*assertion.Publication); ok {
		outcome, err := b.applyPublication(p, c)
		return outcome, hash, err
	}
	if ended, ok := e.(*assertion.SignOut); ok {
		outcome, err := b.signOut(ended, c.At)
		return outcome, hash, err
	}
	if setting, ok := e.(*assertion.Expiry); ok {
		outcome, err := b.setExpiry(setting, c)
		return outcome, hash, err
	}
	if refused, err := b.refuseErased(e, c); err != nil || refused {
		return cluster.Erased, hash, err
	}
	if step, ok := e.(*assertion.ImportStep); ok && c.Offset < sliceOffset {
		if staged, err := b.isStaged(step.Import); staged || err != nil {
			return cluster.StageClosed, hash, err
		}
	}
	if p, ok := e.(*assertion.Schema); ok && admission.DescribedBefore > 0 {
		if changed, err := b.describedSince(p, admission.DescribedBefore); changed || err != nil {
			return cluster.Outdated, hash, err
		}
	}
	outcome, err := b.judge(e, hash, record, admission.Authority)
	if outcome != cluster.Exists && b.revoked(e) {
		return cluster.Revoked, hash, err
	}
	ruling := ""
	switch e.Kind() {
	case assertion.KindSourceStatus, assertion.KindAlias, assertion.KindLabel, assertion.KindSeeds,
		assertion.KindPredicate, assertion.KindSettlement, assertion.KindErasure, assertion.KindTombstone: // nobody owns what these apply to
		ruling = admission.Authority
	case assertion.KindImportStep, assertion.KindAct, assertion.KindSource: // a step has one only if it has asked for it, an act if it is restored, a source if its key is restricted
		ruling = admission.Authority
	}
	if err == nil && (outcome == cluster.NotOwner || outcome == cluster.Succeeded) && admission.Authority != "" {
		outcome, ruling = cluster.Created, admission.Authority
	}
	if err == nil && outcome == cluster.Created {
		outcome, err = b.useProofOfWork(&admission, c.At)
	}
	changesKey := e.Kind() == assertion.KindSuccession || e.Kind() == assertion.KindRevocation
	if err == nil && outcome == cluster.Created && changesKey && admission.Member != nil {
		outcome, err = b.chargeKeyChange(admission.Member.Holder)
	}
	if err != nil || outcome != cluster.Created {
		return outcome, hash, err
	}
	s := newSeq(c.Position)
	if err := b.append(e, record, s, c.At, ruling); err != nil {
		return 0, hash, err
	}
	switch e.Kind() {
	case assertion.KindLabel, assertion.KindEndorsement, assertion.KindSeeds:
		if err := b.writeOnly.Set(keyTrust, s[:], nil); err != nil {
			return 0, hash, err
		}
	}
	if erasure, ok := e.(*assertion.Erasure); ok {
		return cluster.Created, hash, b.erase(erasure, c)
	}
	if changesKey {
		return cluster.Created, hash, b.applyKeyChange(recordedEntry{Entry: e, Commit: c, Authority: ruling})
	}
	if step, ok := e.(*assertion.ImportStep); ok {
		return cluster.Created, hash, b.applyStep(recordedStep{Entry: step, Commit: c, Authority: ruling})
	}
	return cluster.Created, hash, b.applyEffects(e)
}

func identity(e assertion.Entry, record []byte) assertion.Hash {
	switch e := e.(type) {
	case interface{ Hash() assertion.Hash }:
		return e.Hash()
	case *assertion.Source:
		return e.Hash
	case *assertion.SourceStatus:
		return e.Source
	case *assertion.Computed:
		return blake3.Sum256(e.Data)
	}
	return blake3.Sum256(record)
}

// append writes an entry, its leaf and the keys that find it.
func (b *Batch) append(e assertion.Entry, record []byte, s seq, at uint64, authority string) error {
	b.noteEntry(e, s)
	if e.Kind() == assertion.KindAPIKey {
		b.changesAPIKeys = true
	}
	if inDigest(e.Kind()) {
		b.head.digest.Add(b.db.writer.entryDigests.entry(e.Kind(), record, authority))
	}
	if b.head.expiry != nil {
		if err := b.markSuccessor(e); err != nil {
			return err
		}
	}
	commit := assertion.Commit{Position: s.position(), At: at}
	if err := b.addEntryLeaf(proof.Record{Commit: commit, Kind: e.Kind(), Authority: authority, Bytes: record}, e); err != nil {
		return err
	}
	for _, k := range lookups(e, s) {
		b.db.used.add(k) // the condition of a decision in this batch reads it through a View
		if err := b.readable.Set(k, nil, nil); err != nil {
			return err
		}
	}
	return b.readable.Set(key(spaceEntry, s[:]), encodeEntry(e.Kind(), at, record, authority), nil)
}

// noteCosignature records that signers joined a claim. It is an event of the
// history; the digest has the signatures with the claim.
func (b *Batch) noteCosignature(s *storedClaim, fresh []assertion.Signature, c assertion.Commit) error {
	a := s.claim.Assertion
	a.Signatures = fresh
	record, err := a.MarshalBinary()
	if err != nil {
		return err
	}
	if err := b.addClaimLeaf(proof.Record{Commit: c, Kind: assertion.KindCosignature, Bytes: record}, s.claim.Hash); err != nil {
		return err
	}
	q := newSeq(c.Position)
	return b.readable.Set(key(spaceEntry, q[:]), encodeEntry(assertion.KindCosignature, c.At, record, ""), nil)
}

// judge determines what becomes of an entry.
func (b *Batch) judge(e assertion.Entry, hash assertion.Hash, record []byte, authority string) (cluster.Outcome, error) {
	switch e := e.(type) {
	case *assertion.Source:
		return b.judgeSource(e, authority)
	case *assertion.Vote:
		return b.judgeSigned(hash, func() (cluster.Outcome, error) { return b.requireClaim(e.AssertionHash) })
	case *assertion.Endorsement:
		return b.judgeSigned(hash, func() (cluster.Outcome, error) { return cluster.Created, nil })
	case *assertion.Epoch:
		return b.judgeSigned(hash, func() (cluster.Outcome, error) { return b.judgeEpoch(e) })
	case *assertion.Supersession:
		return b.judgeSigned(hash, func() (cluster.Outcome, error) { return b.judgeSupersession(e) })
	case *assertion.ImportStep:
		return b.judgeSigned(hash, func() (cluster.Outcome, error) { return b.judgeStep(e) })
	case *assertion.Succession, *assertion.Revocation:
		return b.judgeKeyChange(e), nil
	case *assertion.SourceStatus:
		return b.judgeStatus(e, record)
	case *assertion.APIKey:
		return b.judgeAPIKey(e, record)
	case *assertion.QuarantineReview:
		return b.judgeReview(e)
	case *assertion.Erasure, *assertion.AuditEvent:
		return b.existsIfPresent(e)
	case *assertion.Tombstone:
		return b.judgeTombstone(e)
	}
	// The rest has a newest record, which the same one again does not change.
	keys := lookups(e, seq{})
	prefix := keys[0][:len(keys[0])-seqLen]
	return b.existsIfNewest(prefix, e.Kind(), record)
}

// existsIfNewest returns Exists if the newest entry below a prefix is the same record.
func (b *Batch) existsIfNewest(prefix []byte, k assertion.Kind, record []byte) (cluster.Outcome, error) {
	newest, found, err := b.newest(prefix)
	if err != nil || !found {
		return cluster.Created, err
	}
	held, err := newest.Entry.MarshalBinary()
	if err != nil {
		return 0, err
	}
	if newest.Entry.Kind() == k && string(held) == string(record) {
		return cluster.Exists, nil
	}
	return cluster.Created, nil
}

// newest returns the entry of the highest sequence below a prefix.
func (b *Batch) newest(prefix []byte) (e assertion.Recorded[assertion.Entry], found bool, err error) {
	it, err := b.readable.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return e, false, b.db.checkCorruption(err)
	}
	var s seq
	found = it.Last()
	if found {
		s, err = seqAtEnd(it.Key())
	}
	if err := b.db.checkCorruption(errors.Join(err, it.Error(), it.Close())); err != nil || !found {
		return e, false, err
	}
	e, err = b.db.entryAt(b.readable, s)
	return e, true, err
}

// judgeSigned is Exists for an entry that is there already.
func (b *Batch) judgeSigned(hash assertion.Hash, judge func() (cluster.Outcome, error)) (cluster.Outcome, error) {
	_, found, err := b.signedEntry(hash)
	if err != nil {
		return 0, err
	}
	if found {
		return cluster.Exists, nil
	}
	return judge()
}

// signedEntry returns a signed entry by its hash.
func (b *Batch) signedEntry(hash assertion.Hash) (assertion.Recorded[assertion.Entry], bool, error) {
	return b.newest(lookup(aboutHash, hash[:]))
}

// requireClaim judges an entry that is about a claim. It returns Created only if that claim is stored.
func (b *Batch) requireClaim(claim assertion.Hash) (cluster.Outcome, error) {
	_, err := b.db.get(b.readable, hashKey(claim))
	if errors.Is(err, pebble.ErrNotFound) {
		return cluster.TargetNotFound, nil
	}
	return cluster.Created, err
}

// hasPrefix reports whether there is a key below a prefix.
func (d *DB) hasPrefix(from pebble.Reader, prefix []byte) (found bool, err error) {
	it, err := from.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return false, d.checkCorruption(err)
	}
	found = it.First()
	return found, d.checkCorruption(errors.Join(it.Error(), it.Close()))
}

// applyEffects changes the claims and sets that an entry bears on.
func (b *Batch) applyEffects(e assertion.Entry) error {
	switch e := e.(type) {
	case *assertion.Supersession:
		return b.applySupersession(e)
	case *assertion.QuarantineReview:
		return b.applyReview(e)
	case *assertion.Tombstone:
		return errors.Join(b.markErased(e.Hash), b.applyEffects(e.StandIn()))
	case *assertion.SourceStatus:
		k := lookup(aboutRetracted, e.Source[:])
		if e.Retracted {
			return b.readable.Set(k, nil, nil)
		}
		return b.readable.Delete(k, nil)
	}
	return nil
}

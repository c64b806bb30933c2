package index

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Assert stores a claim, adds its signers to the one that is there, or refuses
// it. The claim must be normalised, valid and verified, and h its content hash;
// admission is what the node that took it in concluded about it. An error means that
// the index can no longer be trusted.
func (b *Batch) Assert(a *assertion.Assertion, h assertion.Hash, c assertion.Commit, admission assertion.Admission) (cluster.Outcome, error) {
	record, err := a.MarshalBinary()
	if err != nil {
		return 0, err
	}
	return b.assert(a, h, record, c, admission)
}

// AssertRecord is Assert for a claim as the log has it, and saves encoding it again.
func (b *Batch) AssertRecord(record []byte, c assertion.Commit, admission assertion.Admission) (cluster.Outcome, assertion.Hash, error) {
	a, h, err := assertion.DecodeRecord(record)
	if err != nil {
		return 0, h, err
	}
	outcome, err := b.assert(a, h, record, c, admission)
	return outcome, h, err
}

func (b *Batch) assert(a *assertion.Assertion, h assertion.Hash, record []byte, c assertion.Commit, admission assertion.Admission) (cluster.Outcome, error) {
	if forestalled, err := b.isForestalled(a, admission.First, c); err != nil || forestalled {
		return cluster.OtherSigner, err
	}

	raw, err := b.seek(hashKey(h))
	if err == nil {
		at, err := b.db.decodeSeq(h, raw)
		if err != nil {
			return 0, err
		}
		return b.cosign(at, a, c, admission)
	}
	if !errors.Is(err, pebble.ErrNotFound) {
		return 0, err
	}
	if refused, err := b.refuseErased(a, c); err != nil || refused {
		return cluster.Erased, err
	}
	if b.revoked(a) {
		return cluster.Revoked, nil
	}
	var parent *storedClaim
	ruling := ""
	if a.ParentHash != nil {
		parent, err = b.find(*a.ParentHash)
		if errors.Is(err, pebble.ErrNotFound) {
			return cluster.ParentNotFound, nil
		}
		if err != nil {
			return 0, err
		}
		outcome := judgeTransition(&parent.claim, a)
		if outcome == cluster.NotOwner && admission.Authority != "" {
			outcome, ruling = cluster.Created, admission.Authority
		}
		if outcome != cluster.Created {
			return outcome, nil
		}
	}
	if outcome, err := b.useProofOfWork(&admission, c.At); err != nil || outcome != cluster.Created {
		return outcome, err
	}
	s := &storedClaim{seq: newSeq(c.Position), record: record}
	s.claim = assertion.Claim{Assertion: *a, Hash: h, Commit: c, Stage: a.Lifecycle, Findings: admission.Findings, Authority: ruling, Keys: b.head.keys}
	if admission.Quarantine {
		s.claim.Review = assertion.ReviewPending
	}
	for range a.Signatures {
		s.claim.SignatureCommits = append(s.claim.SignatureCommits, c)
	}
	if err := errors.Join(b.create(s), b.recordUnstagedClaim(admission.Member, &s.claim)); err != nil {
		return 0, err
	}
	if parent != nil {
		if err := b.transition(parent, s); err != nil {
			return 0, err
		}
	}
	if s.claim.Review.Hides() {
		return cluster.Quarantined, nil
	}
	return cluster.Created, nil
}

// judgeTransition decides whether a claim may change its parent's lifecycle state. It must say the same as the
// parent, or it would affect something that it is not about. One of its signers must own the parent, and no
// administrator may have ruled on the parent.
func judgeTransition(parent *assertion.Claim, a *assertion.Assertion) cluster.Outcome {
	switch {
	case a.Subject != parent.Subject, a.Predicate != parent.Predicate, a.Object != parent.Object, a.SourceHash != parent.SourceHash:
		return cluster.ParentDiffers
	case parent.Ruled, !slices.ContainsFunc(a.Signatures, func(s assertion.Signature) bool { return parent.Owner(s.AgentID) }):
		return cluster.NotOwner
	}
	return cluster.Created
}

func sharesSigner(a, b []assertion.Signature) bool {
	return slices.ContainsFunc(a, func(x assertion.Signature) bool {
		return slices.ContainsFunc(b, func(y assertion.Signature) bool { return x.AgentID == y.AgentID })
	})
}

// find returns the claim of a hash for a record to act on, or pebble.ErrNotFound.
func (b *Batch) find(h assertion.Hash) (*storedClaim, error) {
	return b.recountIfStale(b.loadByHash(h))
}

// recountIfStale counts a claim again if its stored state is older than the history of keys. It changes the sums,
// so the code that updates the sums must not call it.
func (b *Batch) recountIfStale(s *storedClaim, err error) (*storedClaim, error) {
	if err != nil || !b.head.isStale(s) {
		return s, err
	}
	return s, b.recount(s)
}

// loadByHash is load by a claim's hash. The error may be pebble.ErrNotFound.
func (b *Batch) loadByHash(h assertion.Hash) (*storedClaim, error) {
	raw, err := b.db.get(b.readable, hashKey(h))
	if err != nil {
		return nil, err
	}
	at, err := b.db.decodeSeq(h, raw)
	if err != nil {
		return nil, err
	}
	return b.load(at)
}

// load returns a claim as the sums count it, with all of its signatures, void or not.
func (b *Batch) load(s seq) (*storedClaim, error) {
	stored, err := b.db.load(b.readable, s)
	if err == nil {
		stored.claim.JudgeBy(b.historyCountedBy(stored))
	}
	return stored, err
}

// writeClaimKeys writes the keys that find a new claim by what it says, and by whom.
func (b *Batch) writeClaimKeys(s *storedClaim) error {
	c, o := &s.claim, s.order()
	err := errors.Join(
		b.writeOnly.Set(key(spaceQuestion, question(c.Subject, c.Predicate), o[:]), nil, nil),
		b.writeOnly.Set(key(spacePredicate, []byte(c.Predicate), zero, o[:]), nil, nil),
		b.writeOnly.Set(key(spaceSource, c.SourceHash[:], o[:]), nil, nil),
		b.writeOnly.Set(key(spaceAll, o[:]), nil, nil))
	err = errors.Join(err, b.listSigners(s, c.Signatures))
	if k := textKey(s); k != nil {
		err = errors.Join(err, b.writeOnly.Set(k, nil, nil))
	}
	if c.ParentHash != nil {
		err = errors.Join(err, b.readable.Set(childKey(*c.ParentHash, s.seq), nil, nil))
	}
	for _, from := range c.DerivedFrom {
		err = errors.Join(err, b.writeOnly.Set(derivedKey(from, s.seq), nil, nil))
	}
	return err
}

// listSigners lists a claim under some of its signers, and under their voices.
func (b *Batch) listSigners(s *storedClaim, signatures []assertion.Signature) (err error) {
	o := s.order()
	for i := range signatures {
		err = errors.Join(err, b.writeOnly.Set(key(spaceAgent, signatures[i].AgentID[:], o[:]), nil, nil))
	}
	return errors.Join(err, b.listVoices(s, signatures))
}

// listVoices also indexes a claim under each signer's original key, if that signer has rotated keys, so that all
// claims of one agent are found under one id.
func (b *Batch) listVoices(s *storedClaim, signatures []assertion.Signature) (err error) {
	o := s.order()
	for i := range signatures {
		if voice := s.claim.Keys.Voice(signatures[i].AgentID); voice != signatures[i].AgentID {
			err = errors.Join(err, b.writeOnly.Set(key(spaceAgent, voice[:], o[:]), nil, nil))
		}
	}
	return err
}

// unlistSigners undoes listSigners for all signers.
func (b *Batch) unlistSigners(s *storedClaim) (err error) {
	o := s.order()
	for _, signature := range s.claim.Signatures {
		err = errors.Join(err, b.writeOnly.Delete(key(spaceAgent, signature.AgentID[:], o[:]), nil))
	}
	return errors.Join(err, b.unlistVoices(s))
}

// unlistVoices leaves a claim listed only under the keys that have signed it.
func (b *Batch) unlistVoices(s *storedClaim) (err error) {
	o := s.order()
	for _, signature := range s.claim.Signatures {
		if voice := s.claim.Keys.Voice(signature.AgentID); !s.claim.HasSigner(voice) {
			err = errors.Join(err, b.writeOnly.Delete(key(spaceAgent, voice[:], o[:]), nil))
		}
	}
	return err
}

func (b *Batch) create(s *storedClaim) error {
	c := &s.claim
	if err := b.writeClaimKeys(s); err != nil {
		return err
	}
	if err := b.noteReview(s, assertion.NotQuarantined); err != nil {
		return err
	}
	if err := b.readable.Set(hashKey(c.Hash), s.seq[:], nil); err != nil {
		return err
	}
	if b.recentSets != nil {
		b.recentSets.note(c)
	}
	b.sources[c.SourceHash] = struct{}{}
	b.head.count++
	if err := b.save(s); err != nil {
		return err
	}
	if err := b.addClaimLeaf(proof.Record{Commit: c.Commit, Kind: assertion.KindAssertion, Authority: c.Authority, Bytes: s.record}, c.Hash); err != nil {
		return err
	}
	if err := b.noteDerived(s); err != nil {
		return err
	}
	if !c.Visible() {
		return nil
	}
	if err := b.show(s); err != nil || len(b.awaitingOriginal[c.Hash]) == 0 {
		return err
	}
	return b.updateCopies(s)
}

// removeFromDigest takes a stored claim out of the digest, before a change to it.
func (b *Batch) removeFromDigest(s *storedClaim) {
	b.head.digest.Remove(b.db.writer.claimDigests.claim(&s.claim))
}

// save writes a stored claim, which follows the newest history of keys, and puts it into the digest.
func (b *Batch) save(s *storedClaim) error {
	s.keyChangesCounted = 0
	if b.head.work.uncounted > 0 {
		s.keyChangesCounted = b.head.keyChanges()
	}
	b.head.digest.Add(b.db.writer.claimDigests.claim(&s.claim))
	raw, err := s.append(b.db.writer.scratch[:0])
	if err != nil {
		return err
	}
	b.db.writer.scratch = raw
	b.db.writer.changed = append(b.db.writer.changed, claimChange{question: b.db.changes.hash(s.claim.Subject, s.claim.Predicate), seq: s.seq})
	return b.readable.Set(claimKey(s.seq), raw, nil)
}

// cosign adds the signers of a that the stored claim does not have yet. A co-signature cannot be quarantined by
// itself, so one that the content defence would quarantine is refused, unless a reviewer has approved the claim. A
// co-signature that passes the defence ends a quarantine that nobody has reviewed. Otherwise an attacker could
// hide a claim by stating it first, although its signer could state the same in other words.
func (b *Batch) cosign(at seq, a *assertion.Assertion, c assertion.Commit, admission assertion.Admission) (cluster.Outcome, error) {
	s, err := b.recountIfStale(b.load(at))
	if err != nil {
		return 0, err
	}
	fresh, outcome := b.judgeCosigners(s, a, admission)
	if outcome != cluster.Cosigned {
		return outcome, nil
	}
	if outcome, err := b.useProofOfWork(&admission, c.At); err != nil || outcome != cluster.Created {
		return outcome, err
	}
	if s.claim.Review == assertion.ReviewPending {
		if err := b.releaseFromQuarantine(s, len(s.claim.Signatures)); err != nil {
			return 0, err
		}
	}
	b.removeFromDigest(s)
	for _, signature := range fresh {
		s.claim.Signatures = append(s.claim.Signatures, signature)
		s.claim.SignatureCommits = append(s.claim.SignatureCommits, c)
	}
	if err := b.save(s); err != nil {
		return 0, err
	}
	if err := errors.Join(b.noteCosignature(s, fresh, c), b.listSigners(s, fresh)); err != nil {
		return 0, err
	}
	for i := range fresh {
		if s.claim.Visible() {
			if err := b.countCosigner(s, len(s.claim.Signatures)-len(fresh)+i); err != nil {
				return 0, err
			}
		}
	}
	if s.claim.Void { // until now, unless it is a transition
		if err := b.setReview(s, func() { s.claim.JudgeBy(b.head.keys) }); err != nil {
			return 0, err
		}
	}
	if s.claim.Review.Hides() { // a reviewer has rejected it
		return cluster.Quarantined, nil
	}
	return cluster.Cosigned, nil
}

// judgeCosigners returns the signatures of a that a stored claim lacks, and Cosigned if they may join it.
func (b *Batch) judgeCosigners(s *storedClaim, a *assertion.Assertion, admission assertion.Admission) (fresh []assertion.Signature, _ cluster.Outcome) {
	for _, signature := range a.Signatures {
		if !sharesSigner(s.claim.Signatures, []assertion.Signature{signature}) {
			fresh = append(fresh, signature)
		}
	}
	v2 := slices.ContainsFunc(s.claim.Signatures, func(x assertion.Signature) bool { return x.Version != assertion.SignatureV1 })
	switch {
	case len(fresh) == 0 && s.claim.Review.Hides():
		return nil, cluster.Held
	case len(fresh) == 0:
		return nil, cluster.Exists
	case slices.ContainsFunc(fresh, func(x assertion.Signature) bool { return b.head.keys.Revoked(x.AgentID) }):
		return nil, cluster.Revoked
	case fresh[0].Version == assertion.SignatureV1 && v2:
		return nil, cluster.V1Cosign
	case len(fresh)+len(s.claim.Signatures) > assertion.MaxSignatures:
		return nil, cluster.TooManySigners
	case admission.Quarantine && s.claim.Review != assertion.ReviewApproved:
		return nil, cluster.Unreviewable
	}
	return fresh, cluster.Cosigned
}

// transition sets the parent claim's lifecycle state to that of the child.
func (b *Batch) transition(parent, child *storedClaim) error {
	return b.updateClaim(parent, func() {
		parent.claim.Stage = child.claim.Lifecycle
		parent.claim.Ruled = parent.claim.Ruled || child.claim.Authority != ""
		parent.stateChanged = true
	})
}

// updateClaim rewrites a stored claim, and adds or removes its voices if that shows
// or hides it.
func (b *Batch) updateClaim(s *storedClaim, edit func()) error {
	was := s.claim.Visible()
	b.removeFromDigest(s)
	edit()
	if err := b.save(s); err != nil {
		return err
	}
	if was == s.claim.Visible() {
		return nil
	}
	showOrHide := b.show
	if was {
		showOrHide = b.hide
	}
	return errors.Join(showOrHide(s), b.updateCopies(s))
}

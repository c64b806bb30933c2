package receipt

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/lens/truth"
)

// ErrInvalid means that a receipt does not hold; the error says what is wrong.
var ErrInvalid = errors.New("the receipt does not hold")

// Report is what Verify found.
type Report struct {
	// Claims and Signatures were checked, Votes too.
	Claims, Signatures, Votes int
	// Legacy counts signatures of version 1, which do not cover the object.
	Legacy int
	// Ownerless counts signatures by keys that nobody owns, of votes too: they are not
	// valid, and nobody's voice.
	Ownerless int
	// Resolution is the answer that was computed again.
	Resolution *lens.Resolution
}

// Verify checks a receipt by itself. Whether the key is a node's is for the
// caller to check, against the cluster's list. The error wraps ErrInvalid.
func Verify(r *v1.Receipt) (*Report, error) {
	s := &r.Statement
	if s.Version < lens.RulesV1 || s.Version > lens.RulesV9 {
		return nil, invalid("version %d is not known here: a newer stemectl may know it", s.Version)
	}
	message, err := digest(statementContext, s)
	if err != nil {
		return nil, invalid("the statement: %v", err)
	}
	if !r.NodeKey.Owned() || !ed25519.Verify(r.NodeKey[:], message[:], r.Signature[:]) {
		return nil, invalid("the signature is not that of the node key %s over the statement", r.NodeKey)
	}
	if evidence, err := digest(evidenceContext, r.Evidence); err != nil || evidence != s.EvidenceHash {
		return nil, invalid("the evidence is not what the statement names")
	}
	in, report, err := input(r)
	if err != nil {
		return nil, err
	}
	l, err := lens.Parse(s.Lens)
	if err != nil {
		return nil, invalid("%v", err)
	}
	if report.Resolution, err = l.Resolve(in); err != nil {
		return nil, invalid("the lens %s: %v", s.Lens, err)
	}
	if err = compare(s.Answer, answerOf(&in, report.Resolution)); err != nil && report.Ownerless > 0 {
		err = fmt.Errorf("%w; %d of its signatures are not valid, because nobody owns their keys, and do not count", err, report.Ownerless)
	}
	return report, err
}

func invalid(format string, values ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalid, fmt.Sprintf(format, values...))
}

// input rebuilds what the lens was given, and checks every part that can be
// checked.
func input(r *v1.Receipt) (in lens.Input, report *Report, err error) {
	s := &r.Statement
	report = &Report{Claims: len(s.Claims)}
	claims, err := claimsOf(r, report)
	if err != nil {
		return in, nil, err
	}
	grouping := lens.Grouping{Hierarchy: s.Hierarchy, Path: func(text string) string { return r.Evidence.Paths[text] }}
	if s.Tolerance != "" {
		if grouping.Tolerance, err = lens.ParseTolerance(s.Tolerance); err != nil {
			return in, nil, invalid("%v", err)
		}
	}
	if in, err = counted(r, claims, grouping); err != nil {
		return in, nil, err
	}
	in.Index, in.Parameters, in.Aliases = s.Index, s.Parameters, s.Names
	if in.Votes, err = votesOf(r, report); err != nil {
		return in, nil, err
	}
	in.SupersededEpochs = map[assertion.Hash]assertion.Hash{}
	for text, by := range r.Evidence.SupersededEpochs {
		epoch, err := assertion.ParseHash(text)
		if err != nil {
			return in, nil, invalid("a superseded epoch: %v", err)
		}
		in.SupersededEpochs[epoch] = by
	}
	return in, report, scoresOf(r, &in)
}

// counted counts the claims by the rules of the receipt's version.
func counted(r *v1.Receipt, claims []*assertion.Claim, g lens.Grouping) (in lens.Input, err error) {
	s := &r.Statement
	if s.Version == lens.RulesV1 {
		return lens.FromClaims(s.Subject, s.Predicate, claims, s.At, g), nil
	}
	rules := lens.Rules{Description: s.Description, Agents: s.AgentVoices, Alias: func(text string) string { return r.Evidence.Aliases[text] },
		Spelling: func(text string) string { return r.Evidence.Spellings[text] }}
	if s.Decay != "" {
		d, err := assertion.ParseDecay(s.Decay)
		if err != nil {
			return in, invalid("%v", err)
		}
		rules.Decay = &d
	}
	if s.Version == lens.RulesV2 {
		return lens.Read(s.Subject, s.Predicate, claims, s.At, g, rules), nil
	}
	rules.Version = s.Version
	if err := readAgeing(r, claims, &rules); err != nil {
		return in, err
	}
	if s.Settled != nil {
		if end := s.Settled.ValidUntil; end != 0 && (end <= s.At || s.Version < lens.RulesV9) {
			return in, invalid("the decision does not count: it has ended by the time of the answer, or the rules %d know no end", s.Version)
		}
		rules.Decision = &lens.Decision{Value: s.Settled.Value, Index: s.Settled.LogIndex}
		if len(r.Evidence.Rulings) > 0 {
			rules.Decision.Detail = &lens.DecisionDetail{Itemized: s.Settled.Itemized, Rulings: r.Evidence.Rulings}
		}
	}
	rules.Originals = map[assertion.Hash]lens.Original{}
	for text, original := range r.Evidence.Originals {
		hash, err := assertion.ParseHash(text)
		if err != nil {
			return in, invalid("an original: %v", err)
		}
		rules.Originals[hash] = lens.Original{Source: original.SourceHash, DerivedFrom: original.DerivedFrom, Value: original.Object, Denies: original.Denies}
	}
	rules.Speakers = map[assertion.Hash]assertion.AgentID{}
	for text, speaker := range r.Evidence.Speakers {
		source, err := assertion.ParseHash(text)
		if err != nil {
			return in, invalid("the source of a speaker: %v", err)
		}
		rules.Speakers[source] = speaker
	}
	rules.Editions = map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]{}
	rules.SourceNames = map[assertion.Hash]string{}
	_, past := s.Parameters["as_of"]
	for i := range r.Evidence.Editions {
		e := &r.Evidence.Editions[i]
		if err := e.Verify(); err != nil {
			return in, invalid("the edition %s: %v", e.Hash, err)
		}
		if e.Action != assertion.ImportEdition || e.Timestamp > s.At && (past || s.Version < lens.RulesV4) || rules.Editions[e.Source] != nil {
			return in, invalid("%s does not count: it is no edition, is later than the answer, or is the second of its source", e.Hash)
		}
		rules.SourceNames[e.Source] = fmt.Sprintf("%09d", i) // a receipt has only the order of the names
		rules.Editions[e.Source] = &assertion.Recorded[*assertion.ImportStep]{Entry: &e.ImportStep,
			Commit: assertion.Commit{Position: assertion.Position{Index: e.LogIndex}, At: e.CommittedAt}}
	}
	return lens.Weigh(s.Subject, s.Predicate, claims, s.At, g, rules), nil
}

// keysOf checks the successions, which the rules know from version 3 on.
func keysOf(r *v1.Receipt) (*assertion.KeyHistory, error) {
	var changes []assertion.Recorded[assertion.Entry]
	for i := range r.Evidence.Successions {
		s := &r.Evidence.Successions[i]
		if err := errors.Join(s.Validate(), s.Verify()); err != nil {
			return nil, invalid("the succession of %s: %v", s.AgentID, err)
		}
		changes = append(changes, assertion.Recorded[assertion.Entry]{Entry: s})
	}
	if len(changes) > 0 && r.Statement.Version < lens.RulesV3 {
		return nil, invalid("a receipt of version %d has no successions", r.Statement.Version)
	}
	return assertion.NewKeyHistory(changes), nil
}

// claimsOf checks each claim's hash, signatures and place.
func claimsOf(r *v1.Receipt, report *Report) ([]*assertion.Claim, error) {
	s := &r.Statement
	if len(r.Evidence.Claims) != len(s.Claims) || len(s.Claims) > MaxClaims {
		return nil, invalid("%d claims are listed, %d are there", len(s.Claims), len(r.Evidence.Claims))
	}
	names := s.Names
	if len(names) == 0 {
		names = []string{s.Subject}
	}
	keys, err := keysOf(r)
	if err != nil {
		return nil, err
	}
	claims := make([]*assertion.Claim, len(s.Claims))
	for i := range r.Evidence.Claims {
		a := &r.Evidence.Claims[i]
		signed := a.Signed()
		hash := s.Claims[i]
		if signed.ContentHash() != hash || a.Hash != hash {
			return nil, invalid("claim %d is not the one with hash %s", i+1, hash)
		}
		if slices.Contains(s.Claims[:i], hash) {
			return nil, invalid("claim %s is listed twice", hash)
		}
		if err := signed.Verify(assertion.VerifyOptions{AcceptV1: true, AcceptOwnerless: true}); err != nil {
			return nil, invalid("claim %s: %v", hash, err)
		}
		if a.Void {
			return nil, invalid("claim %s is void, because its signing key is revoked", hash)
		}
		if why := beyond(s, a, keys); why != "" {
			return nil, invalid("claim %s is not one that the question selects: %s", hash, why)
		}
		if a.Predicate != s.Predicate && (s.Description == nil || !s.Description.Has(a.Predicate)) || !slices.Contains(names, a.Subject) {
			return nil, invalid("claim %s is on another question: %s %s", hash, a.Subject, a.Predicate)
		}
		report.Signatures += len(a.Signatures)
		// Claims come newest first; where two have one timestamp and one log index, it
		// is their order in the entry, which nothing else tells.
		claims[i] = &assertion.Claim{Assertion: *signed, Hash: hash, Stage: a.Lifecycle, Superseded: a.Superseded, SourceRetracted: a.SourceRetracted, Keys: keys,
			Commit:           assertion.Commit{Position: assertion.Position{Index: a.LogIndex, Offset: uint16(len(s.Claims) - i)}, At: a.CommittedAt},
			SignatureCommits: make([]assertion.Commit, len(a.Signatures))}
		if i > 0 && !assertion.NewerClaim(claims[i-1], claims[i]) {
			return nil, invalid("claim %s is not in its place: claims come newest first", hash)
		}
		for j, sig := range a.Signatures {
			if sig.Version == assertion.SignatureV1 {
				report.Legacy++
			}
			if sig.AgentID.Ownerless() {
				report.Ownerless++
			}
			claims[i].SignatureCommits[j] = assertion.Commit{Position: assertion.Position{Index: sig.LogIndex}, At: sig.CommittedAt}
		}
	}
	return claims, nil
}

// votesOf checks each vote and sorts them by claim.
func votesOf(r *v1.Receipt, report *Report) (map[assertion.Hash][]assertion.Vote, error) {
	type ballot struct {
		claim assertion.Hash
		agent assertion.AgentID
	}
	votes, cast := map[assertion.Hash][]assertion.Vote{}, map[ballot]bool{}
	for i := range r.Evidence.Votes {
		v := &r.Evidence.Votes[i]
		if v.AgentID.Ownerless() {
			report.Ownerless++
			continue
		}
		if err := v.Verify(); err != nil {
			return nil, invalid("a vote of %s: %v", v.AgentID, err)
		}
		b := ballot{v.AssertionHash, v.AgentID}
		if cast[b] || !slices.Contains(r.Statement.Claims, v.AssertionHash) || v.Timestamp > r.Statement.At {
			return nil, invalid("a vote of %s on %s does not count: it is there twice, on another question, or later than the answer", v.AgentID, v.AssertionHash)
		}
		cast[b] = true
		votes[v.AssertionHash] = append(votes[v.AssertionHash], *v)
		report.Votes++
	}
	return votes, nil
}

// scoresOf reads the trust and truth scores that the node attests.
func scoresOf(r *v1.Receipt, in *lens.Input) error {
	scores, model := (*trust.Scores)(nil), (*truth.Model)(nil)
	var err error
	for name, scores := range map[string]struct {
		hash     *assertion.Hash
		evidence []byte
	}{"trust": {r.Statement.TrustHash, r.Evidence.Trust}, "truth": {r.Statement.TruthHash, r.Evidence.Truth}} {
		if named := scores.hash != nil && *scores.hash != (assertion.Hash{}); named != (scores.evidence != nil) {
			return invalid("the statement names a computation of %s and the evidence lacks it, or the other way round", name)
		}
	}
	if r.Evidence.Trust != nil {
		if scores, err = trust.Decode(r.Evidence.Trust); err != nil {
			return invalid("%v", err)
		}
	}
	if r.Evidence.Truth != nil {
		if model, err = truth.Decode(r.Evidence.Truth); err != nil {
			return invalid("%v", err)
		}
	}
	in.Trust, in.Truth = scores, model
	return nil
}

// compare holds the answer stated against the one computed. Figures are equal
// up to a rounding of 1e-9, for another processor may round otherwise.
func compare(stated, computed v1.ReceiptAnswer) error {
	for name, pair := range map[string][2]float64{
		"confidence": {stated.Confidence, computed.Confidence}, "conflict_score": {stated.ConflictScore, computed.ConflictScore},
		"disagreement": {stated.Disagreement, computed.Disagreement}, "dissent": {stated.Dissent, computed.Dissent},
	} {
		if !(math.Abs(pair[0]-pair[1]) <= 1e-9) {
			return invalid("the %s follows as %v from the claims, not %v", name, pair[1], pair[0])
		}
	}
	switch {
	case (stated.Object == nil) != (computed.Object == nil), stated.Object != nil && *stated.Object != *computed.Object:
		return invalid("another answer follows from the claims: %s", text(computed.Object))
	case stated.Text != computed.Text, stated.Denied != computed.Denied, stated.Verdict != computed.Verdict:
		return invalid("from the claims follows %q with the verdict %s, not %q with %s", computed.Text, computed.Verdict, stated.Text, stated.Verdict)
	case stated.Status != computed.Status, stated.Values != computed.Values, stated.Voices != computed.Voices:
		return invalid("from the claims follow %s, %d values, %d voices; stated are %s, %d, %d",
			computed.Status, computed.Values, computed.Voices, stated.Status, stated.Values, stated.Voices)
	}
	return nil
}

func text(o *assertion.ObjectValue) string {
	if o == nil {
		return "none"
	}
	return o.String()
}

// beyond says why a claim cannot have answered a question with the statement's
// parameters; "" if it can.
func beyond(s *v1.ReceiptStatement, a *v1.Assertion, keys *assertion.KeyHistory) string {
	for name, value := range s.Parameters {
		given, held := fmt.Sprint(value), ""
		switch name {
		case "agent_id":
			agent, err := assertion.ParseAgentID(given)
			if err == nil && slices.ContainsFunc(a.Signatures, func(sig v1.Signature) bool { return keys.Voice(sig.AgentID) == keys.Voice(agent) }) {
				continue
			}
			held = "other signers"
		case "source_class":
			held = a.SourceClass.String()
		case "source_hash":
			held = a.SourceHash.String()
			if s.Version >= lens.RulesV4 && held != given {
				held = a.Signed().NamedSource().String()
			}
		case "epoch":
			if a.Epoch != nil {
				held = a.Epoch.String()
			}
		case "min_confidence":
			if least, ok := value.(float64); ok && a.Confidence >= least {
				continue
			}
			held = fmt.Sprint(a.Confidence)
		case "as_of":
			timed := s.Version >= lens.RulesV2 && a.Signed().Qualifiers().Timed() // it may have been made later
			if latest, ok := value.(float64); ok && (timed || float64(a.Timestamp) <= latest) && float64(s.At) == latest {
				continue
			}
			held = fmt.Sprintf("made at %d, decayed to %d", a.Timestamp, s.At)
		case "tolerance":
			held = s.Tolerance
		default: // what the state decides, or what needs no look at a claim
			continue
		}
		if held != given {
			return fmt.Sprintf("%s is %s, the claim has %s", name, given, held)
		}
	}
	return ""
}

package receipt

import (
	"errors"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/lens/truth"
)

// Version is that of the first receipts, whose claims are counted by lens.RulesV1. Those
// that a node makes now have the lowest version from 8 on that can say what they must (version.go).
const Version = lens.RulesV1

// MaxClaims bounds the claims of a receipt.
const MaxClaims = 1000

// The BLAKE3 derive-key contexts of what is hashed and signed.
const (
	statementContext = "stemedb 2026 answer receipt v1"
	evidenceContext  = "stemedb 2026 receipt evidence v1"
)

// ErrTooManyClaims means that an answer rests on more claims than a receipt
// holds.
var ErrTooManyClaims = errors.New("too many claims for a receipt")

// State is the state that answered.
type State struct {
	ClusterID          string
	Index, CommittedAt uint64
	Digest             assertion.Hash
	// Format is the cluster version.
	Format uint16
	// Settled is the decision that the input was given, if any.
	Settled *v1.Settled
}

// Votes returns the newest vote of each agent on a claim.
type Votes func(claim assertion.Hash) ([]assertion.Vote, error)

// Sign signs a message with the node's key and names the key.
type Sign func(message []byte) (key assertion.AgentID, signature assertion.SignatureBytes)

// Make makes the receipt of an answer r that a lens gave to in. The input must
// hold all its claims. The error wraps ErrTooManyClaims if there are more than
// MaxClaims, or if some were not read.
func Make(in lens.Input, l lens.Lens, r *lens.Resolution, s State, votes Votes, sign Sign) (*v1.Receipt, error) {
	if len(in.Stated) > MaxClaims || in.Truncated {
		return nil, fmt.Errorf("%w: %d, at most %d", ErrTooManyClaims, len(in.Stated), MaxClaims)
	}
	out := &v1.Receipt{Statement: v1.ReceiptStatement{
		Version: versionOf(&in, r.Judgement, s), ClusterID: s.ClusterID, Subject: in.Subject, Predicate: in.Predicate, Lens: l.Name(), Parameters: in.Parameters,
		Hierarchy: in.Grouping.Hierarchy, Names: in.Aliases, At: in.At, Index: s.Index, CommittedAt: s.CommittedAt, Digest: s.Digest,
		Answer: answerOf(&in, r), TrustHash: r.Explanation.TrustHash, TruthHash: r.Explanation.TruthHash, Claims: []assertion.Hash{},
	}, Evidence: v1.ReceiptEvidence{Claims: []v1.Assertion{}}}
	if (in.Grouping.Tolerance != lens.Tolerance{}) {
		out.Statement.Tolerance = in.Grouping.Tolerance.String()
	}
	if in.Version >= lens.RulesV2 {
		out.Statement.Description, out.Statement.AgentVoices = withoutAllow(in.Rules.Description), in.Rules.Agents
		if in.Rules.Decay != nil {
			out.Statement.Decay = in.Rules.Decay.String()
		}
	}
	if in.Version >= lens.RulesV4 {
		noteAgeing(out, &in)
	}
	if in.Rules.Decision != nil {
		out.Statement.Settled = s.Settled
	}
	if err := gather(out, in, l.Needs(), votes); err != nil {
		return nil, err
	}
	var err error
	if out.Statement.EvidenceHash, err = evidenceDigest(out.Evidence); err != nil {
		return nil, err
	}
	message, err := digest(statementContext, out.Statement)
	if err != nil {
		return nil, err
	}
	out.NodeKey, out.Signature = sign(message[:])
	return out, nil
}

func answerOf(in *lens.Input, r *lens.Resolution) v1.ReceiptAnswer {
	a := v1.ReceiptAnswer{Confidence: r.Confidence, ConflictScore: r.Conflict.Score, Disagreement: r.Conflict.Disagreement,
		Status: string(r.Conflict.Status), Values: r.Explanation.Values, Voices: r.Explanation.Voices}
	if r.Winner != nil {
		a.Object = &r.Winner.Object
	}
	if j := r.Judgement; j != nil {
		wording := in.Rules
		wording.Version = min(in.Version, lens.RulesV5) // every receipt since RulesV5 has signed this wording
		a.Text = wording.Text(j, len(j.Shown))
		a.Verdict = string(j.Verdict)
		a.Dissent = j.Dissent
		if len(j.Shown) > 0 {
			a.Object, a.Denied = &j.Shown[0].Object, j.Shown[0].Denied
		}
		if in.Rules.Decision != nil { // the lens's confidence is in its own winner
			a.Confidence = j.Shown[0].Share
		}
	}
	return a
}

// gather collects the evidence.
func gather(out *v1.Receipt, in lens.Input, needs lens.Needs, votes Votes) error {
	e := &out.Evidence
	agents := map[assertion.AgentID]bool{}
	for _, c := range slices.SortedFunc(slices.Values(in.Stated), assertion.NewestFirst) {
		out.Statement.Claims = append(out.Statement.Claims, c.Hash)
		e.Claims = append(e.Claims, v1.FromClaim(c))
		for i := range c.Signatures {
			agents[c.Keys.Voice(c.Signatures[i].AgentID)] = true
		}
		if needs&lens.NeedsVotes != 0 {
			cast, err := votes(c.Hash)
			if err != nil {
				return err
			}
			e.Votes = append(e.Votes, cast...)
		}
		if needs&lens.NeedsEpochs != 0 && c.Epoch != nil {
			if by, superseded := in.SupersededEpochs[*c.Epoch]; superseded {
				if e.SupersededEpochs == nil {
					e.SupersededEpochs = map[string]assertion.Hash{}
				}
				e.SupersededEpochs[c.Epoch.String()] = by
			}
		}
		noteNames(e, &in, c.Object)
	}
	for _, ruling := range in.Rulings() {
		noteNames(e, &in, ruling.Value)
	}
	if in.Version >= lens.RulesV4 {
		e.Rulings = in.Rulings()
	}
	for hash, original := range in.Rules.Originals {
		if e.Originals == nil {
			e.Originals = map[string]v1.ReceiptOriginal{}
		}
		e.Originals[hash.String()] = v1.ReceiptOriginal{SourceHash: original.Source, DerivedFrom: original.DerivedFrom, Object: original.Value, Denies: original.Denies}
		if !original.Value.IsZero() {
			noteNames(e, &in, original.Value)
		}
	}
	for _, edition := range in.Rules.Editions {
		e.Editions = append(e.Editions, v1.FromImportStep(edition))
	}
	slices.SortFunc(e.Editions, func(a, b v1.ImportStep) int { return in.Rules.CompareSources(a.Source, b.Source) })
	for source, speaker := range in.Rules.Speakers {
		if e.Speakers == nil {
			e.Speakers = map[string]assertion.AgentID{}
		}
		e.Speakers[source.String()] = speaker
	}
	gatherSuccessions(e, in.Stated)
	return gatherScores(e, in, needs, func(a assertion.AgentID) bool { return agents[a] })
}

// gatherSuccessions takes in the whole line of each key that has signed a claim or a vote.
func gatherSuccessions(e *v1.ReceiptEvidence, claims []*assertion.Claim) {
	if len(claims) == 0 || claims[0].Keys == nil {
		return
	}
	keys, seen := claims[0].Keys, map[assertion.AgentID]bool{}
	add := func(signer assertion.AgentID) {
		if voice := keys.Voice(signer); !seen[voice] {
			seen[voice] = true
			for _, key := range keys.Line(voice)[1:] {
				to, _ := keys.Successions(key)
				e.Successions = append(e.Successions, *to.Entry)
			}
		}
	}
	for i := range e.Claims {
		for _, s := range e.Claims[i].Signatures {
			add(s.AgentID)
		}
	}
	for i := range e.Votes {
		add(e.Votes[i].AgentID)
	}
}

// noteNames keeps the aliases and the concept path of a value.
func noteNames(e *v1.ReceiptEvidence, in *lens.Input, value assertion.ObjectValue) {
	text, ok := value.Text()
	if !ok {
		text, ok = value.Reference()
	}
	if ok && in.Grouping.Hierarchy {
		note(&e.Paths, text, in.Grouping.Path)
	}
	if ok {
		note(&e.Aliases, text, in.Rules.Alias)
		note(&e.Spellings, text, in.Rules.Spelling)
	}
}

// note keeps what a function says of a text, if it says anything.
func note(said *map[string]string, text string, of func(string) string) {
	if of == nil {
		return
	}
	if other := of(text); other != "" {
		if *said == nil {
			*said = map[string]string{}
		}
		(*said)[text] = other
	}
}

// gatherScores takes in the parts of the computations that the voices need.
func gatherScores(e *v1.ReceiptEvidence, in lens.Input, needs lens.Needs, of func(assertion.AgentID) bool) (err error) {
	if scores, ok := in.Trust.(*trust.Scores); ok && scores != nil && needs&lens.NeedsTrust != 0 {
		if e.Trust, err = scores.Only(of, in.LearntAs(in.Predicate)).Encode(); err != nil {
			return err
		}
	}
	if model, ok := in.Truth.(*truth.Model); ok && model != nil && needs&lens.NeedsTruth != 0 {
		e.Truth, err = model.Only(in.Stated, in.LearntAs(in.Predicate)).Encode()
	}
	return err
}

// digest is the BLAKE3 in derive-key mode over the RFC 8785 form of v.
func digest(context string, v any) (h assertion.Hash, err error) {
	canonical, err := canonicalJSON(v)
	if err != nil {
		return h, err
	}
	hasher := blake3.NewDeriveKey(context)
	_, _ = hasher.Write(canonical)
	hasher.Sum(h[:0])
	return h, nil
}

// withoutAllow leaves out the allowed values and their order, on which no answer depends. The description may be nil.
func withoutAllow(d *assertion.Schema) *assertion.Schema {
	if d == nil || d.Allow == nil {
		return d
	}

	plain := *d
	plain.Allow, plain.Ordered = nil, false
	return &plain
}

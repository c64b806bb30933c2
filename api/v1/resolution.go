package v1

import "github.com/stemedb/stemedb/assertion"

// QueryResponse answers GET /v1/query.
type QueryResponse struct {
	// Assertions are the claims selected, newest first (by subject, then newest
	// first, for a subject prefix).
	Assertions []Assertion `json:"assertions"`
	// Resolution is the lens's answer, if a lens was asked for.
	Resolution *Resolution `json:"resolution,omitempty"`
	// Receipt is the node's signed statement of the answer, if receipt=true asks for it.
	Receipt *Receipt `json:"receipt,omitempty"`
	// NextCursor continues the list; absent at its end.
	NextCursor string `json:"next_cursor,omitempty" constraint:"minLength=1"`
	// Index is the log index of the state that answered.
	Index uint64 `json:"index"`
	// DidYouMean lists similar names that have an answer, if these have none.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
	// Thinned are the questions on this page whose earlier claims are not all there, because some have expired.
	Thinned []ThinnedQuestion `json:"thinned,omitempty"`
}

// Resolution is what a lens makes of the claims on one question.
type Resolution struct {
	Beside
	Lens string `json:"lens"`
	// Winner is the lens's answer; absent if there are no claims.
	Winner *Candidate `json:"winner,omitempty"`
	// RunnersUp are the other values in the lens's order, at most limit of them.
	RunnersUp []Candidate `json:"runners_up"`
	// Confidence is the lens's own confidence in its winner (docs/use/lenses.md). That of the truth lens
	// is a score, and not a probability.
	Confidence float64 `json:"confidence" constraint:"minimum=0,maximum=1"`
	// ConflictScore is the skeptic's conflict score.
	ConflictScore float64 `json:"conflict_score" constraint:"minimum=0,maximum=1"`
	// Disagreement is the skeptic's measure of disagreement.
	Disagreement float64 `json:"disagreement" constraint:"minimum=0,maximum=1"`
	// Status is the skeptic's status.
	Status      string      `json:"status" constraint:"enum=NoClaims|Unanimous|Agreed|Contested"`
	Explanation Explanation `json:"explanation"`
}

// Beside holds the annotations of an answer. It is embedded first, so that a decision comes first
// in the JSON.
type Beside struct {
	// Verdict is that of the question's Answer under the same lens.
	Verdict string `json:"verdict,omitempty" constraint:"enum=confirmed|single_source|leading|disputed|tied|settled|challenged|none"`
	// Dissent is that of the same Answer.
	Dissent float64 `json:"dissent,omitempty" constraint:"minimum=0,maximum=1"`
	// Rule is that of the same Answer.
	Rule *StandingRule `json:"rule,omitempty"`
	// Settled is an administrator's decision on the question.
	Settled *Settled `json:"settled,omitempty"`
	// Unit is the unit of values of type Number, if the predicate's schema has one.
	Unit string `json:"unit,omitempty"`
	// Aged says that only old evidence keeps the question contested.
	Aged bool `json:"aged,omitempty"`
	// Narrower are the narrower subjects that have an answer of their own, in order.
	Narrower []NarrowerAnswer `json:"narrower,omitempty"`
	// NarrowerTruncated says that there are more narrower subjects.
	NarrowerTruncated bool `json:"narrower_truncated,omitempty"`
}

// Settled is an administrator's decision on a question. The lens's own answer is still given
// alongside it.
type Settled struct {
	Value assertion.ObjectValue `json:"value"`
	// Denied says that the decision denies the value.
	Denied bool `json:"denied,omitempty"`
	// Also are the other decided values, including those of earlier decisions that stay.
	Also []assertion.DecidedValue `json:"also,omitempty"`
	// Itemized says that the decided values are the whole answer or, if the predicate has many values,
	// that the others are left to the evidence. Decisions from before version 0.4 lack it.
	Itemized bool   `json:"itemized,omitempty"`
	Reason   string `json:"reason"`
	// By is who settled the question, as the administrator wrote it, or the id of the API key.
	By string `json:"by,omitempty"`
	// Authority is the id of the API key that stored the decision in this cluster. Unlike By,
	// it is verified. It is absent without authentication, and in records from before version 0.3.
	Authority string           `json:"authority,omitempty"`
	Evidence  []assertion.Hash `json:"evidence,omitempty"`
	// At is the time of the decision, in Unix seconds.
	At uint64 `json:"at"`
	// ValidUntil is when the decision ends, in Unix seconds. It is absent if the decision has no end.
	ValidUntil uint64 `json:"valid_until,omitempty"`
	// LogIndex is the log entry of the decision. If an undo has brought the decision back, it is the
	// entry in which it was first made, and Since counts from there.
	LogIndex uint64 `json:"log_index,omitempty"`
	// Since counts the claims that have come since the decision, up to 1000.
	Since int `json:"since"`
}

// Values returns all decided values.
func (s Settled) Values() []assertion.DecidedValue {
	return assertion.DecidedValues(&s.Value, s.Denied, s.Also)
}

// MaxSince is where Settled.Since stops counting.
const MaxSince = 1000

// SincePrefix is "at least " if there may be more claims than Since counts, and else empty.
func (s Settled) SincePrefix() string {
	if s.Since >= MaxSince {
		return "at least "
	}
	return ""
}

// NarrowerAnswer is the skeptic's answer to the same predicate for a narrower subject.
type NarrowerAnswer struct {
	// Text is the answer in a few words.
	Text string `json:"text,omitempty"`
	// Verdict is as in an Answer.
	Verdict       string                `json:"verdict,omitempty" constraint:"enum=confirmed|single_source|leading|disputed|tied|settled|challenged"`
	Subject       string                `json:"subject" constraint:"name"`
	Leading       assertion.ObjectValue `json:"leading"`
	Share         float64               `json:"share" constraint:"minimum=0,maximum=1"`
	ConflictScore float64               `json:"conflict_score" constraint:"minimum=0,maximum=1"`
	Status        string                `json:"status" constraint:"enum=NoClaims|Unanimous|Agreed|Contested"`
}

// Backing is what stands behind a value, in addition to its support.
type Backing struct {
	// Holds says that the value is an answer. That is true of the leading value or, where values do
	// not exclude each other, of every value that is not denied with more support than it has.
	Holds bool `json:"holds"`
	// Undecayed is the support without decay, on which status and conflict_score rest.
	Undecayed float64 `json:"undecayed_support" constraint:"minimum=0"`
	// Keys is how many agents state the value.
	Keys uint64 `json:"keys"`
	// Others are the other spellings and values that count for this one.
	Others []assertion.ObjectValue `json:"others,omitempty"`
	// Denied is what stands against the value itself.
	Denied *Denial `json:"denied,omitempty"`
}

// Denial sums up the claims which say that a value is not the answer.
type Denial struct {
	Voices  uint64  `json:"voices"`
	Support float64 `json:"support" constraint:"minimum=0"`
}

// Candidate is one value that claims give to a question.
type Candidate struct {
	Object assertion.ObjectValue `json:"object"`
	// Score is what the lens ranks by.
	Score float64 `json:"score" constraint:"minimum=0"`
	// Share is the value's part of all support, 0 to 1.
	Share   float64 `json:"share" constraint:"minimum=0,maximum=1"`
	Support float64 `json:"support" constraint:"minimum=0"`
	Voices  uint64  `json:"voices" constraint:"minimum=1"`
	// Newest is the newest timestamp of a claim for the value, in Unix seconds.
	Newest uint64        `json:"newest"`
	Tiers  []TierSupport `json:"tiers" constraint:"minItems=1"`
	// Claim is the claim that determined the result, if a single one did.
	Claim *assertion.Hash `json:"claim,omitempty"`
	// Findings are what the content defence found in claims for the value.
	Findings []assertion.Finding `json:"findings,omitempty"`
	Backing
}

// TierSupport is what the voices of one source class add to a value.
type TierSupport struct {
	SourceClass assertion.SourceClass `json:"source_class"`
	Tier        int                   `json:"tier" constraint:"maximum=5"`
	Weight      float64               `json:"weight" constraint:"minimum=0,maximum=1"`
	Voices      uint64                `json:"voices" constraint:"minimum=1"`
	// Confidence is the sum of the voices' effective confidences.
	Confidence float64 `json:"confidence" constraint:"minimum=0"`
	// Support is Confidence × Weight.
	Support float64 `json:"support" constraint:"minimum=0"`
}

// Explanation says how an answer came about.
type Explanation struct {
	Lens string `json:"lens"`
	// Parameters are the filters that were in force.
	Parameters map[string]any `json:"parameters,omitempty" jsonschema_extras:"additionalProperties=true"`
	// Rule is how the lens chooses a winner.
	Rule string `json:"rule"`
	// Decision is the lens's reason for this answer.
	Decision string `json:"decision"`
	// TieBreak is the step of the tie rule that chose between equals. It is absent if there was no
	// tie.
	TieBreak string `json:"tie_break,omitempty" constraint:"enum=support|position|newest|canonical_bytes|log_index"`
	// Values counts all values, regardless of any limit.
	Values int `json:"values"`
	// Voices counts all voices, regardless of any limit.
	Voices uint64 `json:"voices"`
	// At is the time that confidences decayed to, in Unix seconds.
	At uint64 `json:"at"`
	// Index is the log index of the state that answered.
	Index uint64 `json:"index"`
	// Source says whether the answer came from aggregates or from a scan of the claims.
	Source string `json:"source" constraint:"enum=aggregates|scan"`
	// Scanned counts the claims that a scan read.
	Scanned int `json:"scanned,omitempty"`
	// Truncated says that the scan hit its bound, so that the answer rests on
	// the newest claims only.
	Truncated bool `json:"truncated,omitempty"`
	// Aliases are the names that the question was read under, if several.
	Aliases []string `json:"aliases,omitempty"`
	// Decay is how evidence ages: hearsay, class, none, or a half-life. With hearsay, which is the
	// default, only Community and Anecdotal claims that were not imported fade.
	Decay string `json:"decay"`
	// Many says that the values do not exclude each other.
	Many bool `json:"many"`
	// Elsewhen counts the claims that hold at other times only.
	Elsewhen int `json:"elsewhen,omitempty"`
	// Joined are the values that counted as one.
	Joined []JoinedValues `json:"joined,omitempty"`
	// TrustHash names the trust that weighed the voices; all zeros if none was
	// computed yet.
	TrustHash *assertion.Hash `json:"trust_hash,omitempty"`
	// TruthHash names the model that weighed the voices; all zeros if none was learnt yet.
	TruthHash *assertion.Hash `json:"truth_hash,omitempty"`
	// Method is the method of the truth lens for the predicate.
	Method string `json:"method,omitempty"`
	// MethodChoice says why this method was chosen.
	MethodChoice string `json:"method_choice,omitempty"`
	// Weights are the voices behind the answer, heaviest first, at most 1000. They are listed only
	// with explain=true.
	Weights []VoiceWeight `json:"weights,omitempty"`
	// Unlisted counts the voices beyond the bound of Weights.
	Unlisted int `json:"unlisted,omitempty"`
}

// JoinedValues are values that counted as one.
type JoinedValues struct {
	// Object is the value that the others count for.
	Object assertion.ObjectValue   `json:"object"`
	Values []assertion.ObjectValue `json:"values"`
}

// VoiceWeight is one voice behind an answer with what its claim weighs.
type VoiceWeight struct {
	Claim      assertion.Hash        `json:"claim"`
	AgentID    assertion.AgentID     `json:"agent_id"`
	SourceHash assertion.Hash        `json:"source_hash"`
	Object     assertion.ObjectValue `json:"object"`
	// Counted is the value that it counts for, if that is another one.
	Counted     *assertion.ObjectValue `json:"counted,omitempty"`
	SourceClass assertion.SourceClass  `json:"source_class"`
	Timestamp   uint64                 `json:"timestamp"`
	// Confidence is the confidence as stated.
	Confidence float64 `json:"confidence"`
	// Decay is the part of the confidence that is left.
	Decay float64 `json:"decay"`
	// Effective is the product of Confidence and Decay.
	Effective float64 `json:"effective"`
	// Weight is the weight of the source class.
	Weight float64 `json:"weight"`
	// Support is the product of all factors.
	Support float64 `json:"support"`
	// VoteWeight is present if the lens looks at votes.
	VoteWeight *float64 `json:"vote_weight,omitempty"`
	// Trust is present if the lens looks at trust.
	Trust *float64 `json:"trust,omitempty"`
	// TrustBasis is what Trust rests on.
	TrustBasis string `json:"trust_basis,omitempty"`
	// Reliability is the truth lens's figure on the predicate for the agent on this source, or for
	// the agent as a whole if that pair has few claims. Other lenses leave it out.
	Reliability *float64 `json:"reliability,omitempty" constraint:"minimum=0,maximum=1"`
	// ReliabilityBasis is what Reliability rests on.
	ReliabilityBasis string `json:"reliability_basis,omitempty"`
	// Independence is the part of the voice that the truth lens does not take for a copy.
	Independence *float64 `json:"independence,omitempty" constraint:"minimum=0,maximum=1"`
}

// SkepticResponse answers GET /v1/skeptic.
type SkepticResponse struct {
	Beside
	Subject   string `json:"subject" constraint:"name"`
	Predicate string `json:"predicate" constraint:"name"`
	Status    string `json:"status" constraint:"enum=NoClaims|Unanimous|Agreed|Contested"`
	// ConflictScore is the normalised entropy of the shares, 0 to 1.
	ConflictScore float64 `json:"conflict_score" constraint:"minimum=0,maximum=1"`
	// Disagreement is 1 − the largest share.
	Disagreement float64 `json:"disagreement" constraint:"minimum=0,maximum=1"`
	// Claims are the values by falling share, at most limit of them.
	Claims []SkepticClaim `json:"claims"`
	// Values counts all values, regardless of the limit.
	Values int `json:"values"`
	// Voices counts all voices, regardless of the limit.
	Voices      uint64      `json:"voices"`
	Index       uint64      `json:"index"`
	Explanation Explanation `json:"explanation"`
	// Receipt is the node's signed statement of the answer, if receipt=true asks for it.
	Receipt *Receipt `json:"receipt,omitempty"`
	// DidYouMean lists similar names that have an answer, if these have none.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
}

// SkepticClaim is one value and how much stands behind it.
type SkepticClaim struct {
	Object  assertion.ObjectValue `json:"object"`
	Share   float64               `json:"share" constraint:"minimum=0,maximum=1"`
	Support float64               `json:"support" constraint:"minimum=0"`
	Voices  uint64                `json:"voices" constraint:"minimum=1"`
	Newest  uint64                `json:"newest"`
	Tiers   []TierSupport         `json:"tiers" constraint:"minItems=1"`
	// Findings are what the content defence found in claims for the value.
	Findings []assertion.Finding `json:"findings,omitempty"`
	Backing
}

// LayeredResponse answers GET /v1/layered.
type LayeredResponse struct {
	Beside
	Subject   string `json:"subject" constraint:"name"`
	Predicate string `json:"predicate" constraint:"name"`
	// Winner is the winner of the strongest tier that has claims. It is absent if there are no
	// claims, or if all values are denied.
	Winner *Candidate `json:"winner,omitempty"`
	// CrossTierConflict is 0 if all tiers agree, up to 1.
	CrossTierConflict float64 `json:"cross_tier_conflict" constraint:"minimum=0,maximum=1"`
	// Tiers are the tiers that have claims, strongest first.
	Tiers       []TierResult `json:"tiers"`
	Values      int          `json:"values"`
	Voices      uint64       `json:"voices"`
	Index       uint64       `json:"index"`
	Explanation Explanation  `json:"explanation"`
	// Receipt is the node's signed statement of the answer, if receipt=true asks for it.
	Receipt *Receipt `json:"receipt,omitempty"`
	// DidYouMean lists similar names that have an answer, if these have none.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
}

// TierResult is the answer of one source class.
type TierResult struct {
	SourceClass assertion.SourceClass `json:"source_class"`
	Tier        int                   `json:"tier" constraint:"maximum=5"`
	Weight      float64               `json:"weight" constraint:"minimum=0,maximum=1"`
	Winner      TierValue             `json:"winner"`
	// ConflictScore is the skeptic's conflict score within the tier.
	ConflictScore float64 `json:"conflict_score" constraint:"minimum=0,maximum=1"`
	Values        int     `json:"values" constraint:"minimum=1"`
	Voices        uint64  `json:"voices" constraint:"minimum=1"`
}

// TierValue is a value as one tier sees it: its share, support and voices
// within the tier.
type TierValue struct {
	Object  assertion.ObjectValue `json:"object"`
	Share   float64               `json:"share" constraint:"minimum=0,maximum=1"`
	Support float64               `json:"support" constraint:"minimum=0"`
	Voices  uint64                `json:"voices" constraint:"minimum=1"`
	Newest  uint64                `json:"newest"`
	// Findings are what the content defence found in claims for the value.
	Findings []assertion.Finding `json:"findings,omitempty"`
}

// ConstraintsResponse answers GET /v1/constraints.
type ConstraintsResponse struct {
	Subject string `json:"subject"`
	// Constraints are ordered by verdict, then by falling support.
	Constraints []Constraint `json:"constraints"`
	// Conflicts says which things are both asked for and forbidden.
	Conflicts []string `json:"conflicts"`
	Index     uint64   `json:"index"`
	// DidYouMean lists similar names that have an answer, if these have none.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
}

// Constraint is one thing that a subject must use, must not use or requires.
type Constraint struct {
	Object assertion.ObjectValue `json:"object"`
	// Verdict is one of must_use, forbidden and requires.
	Verdict string `json:"verdict"`
	// ConflictScore is the conflict score of the support for and against; 0 if all agree.
	ConflictScore float64  `json:"conflict_score"`
	Reasons       []string `json:"reasons"`
	// Sides are what stands behind each predicate, by its name.
	Sides map[string]Side `json:"sides"`
}

// Side is what stands behind one predicate on one thing.
type Side struct {
	Support float64       `json:"support"`
	Voices  uint64        `json:"voices"`
	Tiers   []TierSupport `json:"tiers"`
}

// LensesResponse answers GET /v1/lenses.
type LensesResponse struct {
	Lenses []Lens `json:"lenses"`
	// Parameters are what every lens may be asked with.
	Parameters []Parameter `json:"parameters"`
}

// Lens is one way of resolving a question.
type Lens struct {
	Name    string `json:"name"`
	Rule    string `json:"rule"`
	Formula string `json:"formula"`
	// Filter says that the lens leaves claims out. Another lens may follow it after a
	// comma.
	Filter bool `json:"filter"`
	// Aggregates says that without filters, the cost of the lens does not depend on the number of
	// claims.
	Aggregates bool `json:"aggregates"`
}

// Parameter is one parameter of a request.
type Parameter struct {
	Name        string `json:"name"`
	Description string `json:"description"`
}

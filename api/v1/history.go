package v1

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Commit says when the cluster stored something.
type Commit struct {
	// LogIndex is the log index of the commit.
	LogIndex uint64 `json:"log_index"`
	// CommittedAt is the leader's time of the commit, in Unix seconds.
	CommittedAt uint64 `json:"committed_at"`
}

// FromCommit makes the answer's form of a commit.
func FromCommit(c assertion.Commit) Commit { return Commit{LogIndex: c.Index, CommittedAt: c.At} }

// Vote is a vote in an answer, as it was signed.
type Vote struct {
	Hash assertion.Hash `json:"hash"`
	assertion.Vote
	Commit
}

// Epoch is an epoch in an answer, as it was signed.
type Epoch struct {
	Hash assertion.Hash `json:"hash"`
	assertion.Epoch
	// SupersededBy is the epoch that replaces or retracts this one.
	SupersededBy *assertion.Hash `json:"superseded_by,omitempty"`
	// Authority is the id of the admin API key that authorised it to supersede an epoch that its
	// agent does not own.
	Authority string `json:"authority,omitempty"`
	Commit
}

// Supersession is a supersession in an answer, as it was signed.
type Supersession struct {
	Hash assertion.Hash `json:"hash"`
	assertion.Supersession
	// ByImport says that an edition or an undo did this. Hash is then that of the import's step, which
	// has the signature.
	ByImport bool `json:"by_import,omitempty"`
	// Authority is the id of the admin API key by which it was made, if its signer does not own the
	// claim.
	Authority string `json:"authority,omitempty"`
	Commit
}

// Endorsement is an endorsement in an answer, as it was signed.
type Endorsement struct {
	Hash assertion.Hash `json:"hash"`
	assertion.Endorsement
	Commit
}

// Transition is a change of a claim's lifecycle stage.
type Transition struct {
	// Hash is the claim that made the change.
	Hash      assertion.Hash      `json:"hash"`
	Lifecycle assertion.Lifecycle `json:"lifecycle"`
	Signers   []assertion.AgentID `json:"signers"`
	// Authority is the id of the admin API key by which it was made, if none of
	// the signers owns the claim.
	Authority string `json:"authority,omitempty"`
	Commit
}

// AssertionDetail answers GET /v1/assertions/{hash}: the claim with everything
// that bears on it.
type AssertionDetail struct {
	Assertion
	// Votes are the newest vote of each agent.
	Votes []Vote `json:"votes"`
	// VoteWeight is the sum of the weights of the votes.
	VoteWeight float64 `json:"vote_weight"`
	// Transitions are the changes of the lifecycle stage, in log order.
	Transitions   []Transition   `json:"transitions"`
	Supersessions []Supersession `json:"supersessions"`
	// Restorations are supersessions of the type Restores, which take others back.
	Restorations []Supersession `json:"restorations,omitempty"`
	// Decisions are the reviews of the claim in log order, if the content defence quarantined it.
	Decisions []QuarantineReview `json:"decisions,omitempty"`
	// Source is what is registered under the claim's source_hash.
	Source *Source `json:"source,omitempty"`
	// Index is the log index of the state that answered.
	Index uint64 `json:"index"`
}

// Source is a source in an answer.
type Source struct {
	Hash  assertion.Hash `json:"hash"`
	URI   string         `json:"uri"`
	Title string         `json:"title"`
	// Cited is the name that the hash was made from, if that is known and is neither the title nor the URI.
	Cited string `json:"cited,omitempty"`
	// SourceClass is the source class of the registration. It is only a note, since each claim weighs by its own.
	SourceClass *assertion.SourceClass `json:"source_class,omitempty"`
	// Status is either active or retracted.
	Status string `json:"status"`
	// Registered says that the source was described. A source can be retracted without a
	// description.
	Registered bool `json:"registered"`
	// Content is the source's text. Only the answer about this one source has it.
	Content string `json:"content,omitempty"`
	// ContentBytes is the length of the text, 0 if none is kept.
	ContentBytes int `json:"content_bytes"`
	// Changes are the changes of the status, in log order.
	Changes []SourceChange `json:"changes"`
	// Registration is the commit of the description that counts. It is absent within a scope, because it may tell
	// when another team cited the source.
	Registration *Commit `json:"registration,omitempty"`
}

// SourceChange is one change of a source's status.
type SourceChange struct {
	// Status is either active or retracted.
	Status string `json:"status"`
	Reason string `json:"reason"`
	// Authority is the id of the admin API key by which it was made.
	Authority string `json:"authority,omitempty"`
	Commit
}

// The values of a source's status.
const (
	SourceActive    = "active"
	SourceRetracted = "retracted"
)

// SourceResponse answers GET /v1/sources/{hash}.
type SourceResponse struct {
	Source
	Index uint64 `json:"index"`
}

// SourcesResponse answers GET /v1/sources.
type SourcesResponse struct {
	Sources    []Source `json:"sources"`
	NextCursor string   `json:"next_cursor,omitempty"`
	Index      uint64   `json:"index"`
}

// ImpactResponse answers GET /v1/sources/{hash}/impact: what rests on a source.
type ImpactResponse struct {
	Source Source `json:"source"`
	// Claims counts the claims on the source. If it has over 10,000, those that were retracted or replaced are left out.
	Claims int `json:"claims"`
	// Agents counts the distinct signers of those claims.
	Agents int `json:"agents"`
	// Scopes counts the scopes that have such claims, as the response to a retraction does.
	Scopes int `json:"scopes,omitempty"`
	// Derived counts the claims elsewhere that name one of those claims in derived_from.
	Derived int `json:"derived"`
	// Conclusions are the claims that were derived from the source's claims, directly or not, and still count.
	// The nearest come first; at most 100.
	Conclusions []Conclusion `json:"conclusions,omitempty"`
	// ConclusionsTruncated says that there may be more.
	ConclusionsTruncated bool `json:"conclusions_truncated,omitempty"`
	// Questions are a page of those with a claim on the source that counts or would count. Those whose answer
	// depends on the source come first.
	Questions []QuestionImpact `json:"questions"`
	// MoreQuestions says that there are more questions than are listed.
	MoreQuestions bool `json:"more_questions,omitempty"`
	// NextCursor continues the questions.
	NextCursor string `json:"next_cursor,omitempty"`
	// Compared counts the questions of all pages.
	Compared int `json:"compared,omitempty"`
	// Changed counts those of them whose answer depends on the source.
	Changed int `json:"changed"`
	// Truncated says that the source has more than 10,000 claims, or that the time did not suffice to compare them
	// all. The counts are then lower bounds.
	Truncated bool   `json:"truncated,omitempty"`
	Index     uint64 `json:"index"`
}

// QuestionImpact is a question with and without a source, under a lens.
type QuestionImpact struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	// With is the winner with the source. It is absent if no claim is left.
	With *assertion.ObjectValue `json:"with,omitempty"`
	// Without is the winner without the source. It is absent if no claim is left.
	Without *assertion.ObjectValue `json:"without,omitempty"`
	// WithText is the text of the Answer with the source. It is absent if no claim is left.
	WithText string `json:"with_text,omitempty"`
	// WithoutText is the text of the Answer without the source. It is absent if no claim is left.
	WithoutText string `json:"without_text,omitempty"`
	// Changes says that the Answer shows other values without the source.
	Changes bool `json:"changes"`
}

// Alias is an alias in an answer.
type Alias struct {
	assertion.Alias
	Commit
}

// AliasesResponse answers GET /v1/concepts/aliases.
type AliasesResponse struct {
	Aliases    []Alias `json:"aliases"`
	NextCursor string  `json:"next_cursor,omitempty"`
	Index      uint64  `json:"index"`
}

// ConceptResponse answers GET /v1/concepts/{path}: one entity.
type ConceptResponse struct {
	// Name is the name that was asked for.
	Name string `json:"name"`
	// Names are all names of the entity, with Name first.
	Names []string `json:"names"`
	// Canonical is the name that the entity's aliases lead to.
	Canonical string `json:"canonical"`
	// Path says that the name is a concept path.
	Path bool `json:"path"`
	// SourceClass is the default of the scheme, for a concept path.
	SourceClass *assertion.SourceClass `json:"source_class,omitempty"`
	// Parent is the path above a concept path.
	Parent string `json:"parent,omitempty"`
	// Children are the subjects directly below a concept path.
	Children   []string `json:"children"`
	Predicates []string `json:"predicates"`
	Aliases    []Alias  `json:"aliases"`
	// Truncated says that a name has more than 1,000 predicates or children, of which only the first are listed.
	Truncated bool   `json:"truncated,omitempty"`
	Index     uint64 `json:"index"`
}

// TraceResponse answers GET /v1/trace/{hash}: where a claim comes from and what
// became of it.
type TraceResponse struct {
	Root assertion.Hash `json:"root"`
	// Nodes are the claims of the chain, the root first, then by distance.
	Nodes []TraceNode `json:"nodes"`
	Edges []TraceEdge `json:"edges"`
	// Conclusions are the claims that were derived from the root, directly or not, and still count.
	// The nearest come first; at most 100.
	Conclusions []Conclusion `json:"conclusions,omitempty"`
	// ConclusionsTruncated says that there may be more.
	ConclusionsTruncated bool `json:"conclusions_truncated,omitempty"`
	// Truncated says that the chain goes on beyond the bound of depth or size.
	Truncated bool   `json:"truncated,omitempty"`
	Index     uint64 `json:"index"`
}

// Conclusion is a claim that rests on another one through derived_from.
type Conclusion struct {
	Assertion Assertion `json:"assertion"`
	// Depth is 1 for a claim that names the other one itself, 2 for one that is derived from that, and so on.
	Depth int `json:"depth"`
}

// TraceNode is one claim of a chain.
type TraceNode struct {
	Hash assertion.Hash `json:"hash"`
	// Depth is the distance from the root.
	Depth int `json:"depth"`
	// Assertion is absent if the cluster does not have the claim, since derived_from may name
	// claims that are kept elsewhere. It is also absent if the content defence hides the claim.
	Assertion *Assertion `json:"assertion,omitempty"`
	// Review is the state of the review of a claim that the content defence hides. Such a claim is
	// shown only if it is the one that was asked for.
	Review        string         `json:"review,omitempty" constraint:"enum=pending|rejected"`
	Votes         []Vote         `json:"votes"`
	Transitions   []Transition   `json:"transitions"`
	Supersessions []Supersession `json:"supersessions"`
	// Restorations are supersessions of the type Restores, which take others back.
	Restorations []Supersession `json:"restorations,omitempty"`
	Source       *Source        `json:"source,omitempty"`
}

// TraceEdge joins two claims of a chain.
type TraceEdge struct {
	From assertion.Hash `json:"from"`
	To   assertion.Hash `json:"to"`
	// Relation is one of parent, derived_from, superseded_by and refined_by. The edge starts at
	// From and ends at To.
	Relation string `json:"relation"`
}

// The relations of a TraceEdge.
const (
	RelationParent       = "parent"
	RelationDerivedFrom  = "derived_from"
	RelationSupersededBy = "superseded_by"
	RelationRefinedBy    = "refined_by"
)

// DiffResponse answers GET /v1/diff: what changed on one or more subjects between two times.
type DiffResponse struct {
	// Subject is the subject as it was asked for: exact, a prefix with *, or empty for all.
	Subject string `json:"subject"`
	// From is the earlier time on Axis, in Unix seconds.
	From uint64 `json:"from"`
	// To is the later time on Axis, in Unix seconds.
	To uint64 `json:"to"`
	// Axis is either known_at or as_of.
	Axis string `json:"axis"`
	Lens string `json:"lens"`
	// Questions are the questions with a change, ordered by name.
	Questions []QuestionDiff `json:"questions"`
	// Unchanged counts the other questions that were compared for this page.
	Unchanged int `json:"unchanged"`
	// NextCursor continues a diff of many subjects, also after a page without questions.
	NextCursor string `json:"next_cursor,omitempty"`
	// Truncated says that the subject has more predicates or claims than were
	// compared. Lists cut at limit are marked at their question.
	Truncated bool   `json:"truncated,omitempty"`
	Index     uint64 `json:"index"`
	// DidYouMean lists similar names that have an answer, if these have none.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
	// Expired says that the history of some questions at the earlier time has expired, so the diff is truncated. A diff
	// of many subjects lists such a question only if a record that is left touches it.
	Expired bool `json:"expired,omitempty"`
	// Incomplete says that applying the changes may not give the later table: some are left out at a limit, an answer
	// at the later time is expired or truncated, or an erasure has since taken a claim that was known at the earlier time.
	Incomplete bool `json:"incomplete,omitempty"`
	// Steps are a page of the answers that one question has had, newest first. With steps=true they take the place of
	// Questions. A page that has a NextCursor may be short or empty.
	Steps []AnswerStep `json:"steps,omitempty"`
	// Horizon says that the steps end there, because the earlier history has expired.
	Horizon *QuestionHorizon `json:"horizon,omitempty"`
}

// The causes of an AnswerStep.
const (
	CauseEntry   = "entry"
	CausePeriod  = "period"
	CauseAge     = "age"
	CauseHorizon = "horizon"
)

// MaxStepEvents bounds the events of an AnswerStep.
const MaxStepEvents = 10

// AnswerStep is a change of the value or the verdict of an answer.
type AnswerStep struct {
	// At is when the answer changed, in Unix seconds. The last step of a second has the answer of known_at.
	At uint64 `json:"at"`
	// Until is the time of the next step. The newest one has none.
	Until  uint64 `json:"until,omitempty"`
	Answer Answer `json:"answer"`
	// Cause is entry for a log entry, and period if the period of a claim began or ended. With age, ageing or learnt
	// trust had changed the answer by then. With horizon, the answer may be older, but its history has expired.
	Cause string `json:"cause" constraint:"enum=entry|period|age|horizon"`
	// LogIndex is that of the log entry.
	LogIndex uint64 `json:"log_index,omitempty"`
	// Events are the records of that entry which bear on the question, or the claims with that period. They are those
	// that the API key would find in the feed, at most 10.
	Events []Event `json:"events,omitempty"`
	// Sources has the title or the URI of each source that they retract or reinstate, by its hash, if that is known.
	Sources map[string]string `json:"sources,omitempty"`
}

// QuestionDiff is one question at two times.
type QuestionDiff struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	// Label is what people call the subject, if that is the key of a row of matched records.
	Label string `json:"label,omitempty"`
	// Changed says that the shown values, the winner or the value in the resolved table are different.
	Changed bool `json:"changed"`
	// TableOnly marks a change that a watch does not report. The values are equal within their tolerance
	// or in another order or spelling, or the answer has only moved to another row or column.
	TableOnly bool `json:"table_only,omitempty"`
	// Successor is the subject that this one has been merged into, so that its own row has left the table.
	Successor string `json:"successor,omitempty"`
	// Cell is what the resolved table has at both times.
	Cell   *CellDiff `json:"cell,omitempty"`
	Before Outcome   `json:"before"`
	After  Outcome   `json:"after"`
	// Added are the claims that are selected at the later time and were not at the earlier one,
	// newest first, at most limit of them.
	Added []Assertion `json:"added"`
	// Removed are the claims that are no longer selected, because they are hidden, superseded or
	// retracted. A claim whose signers have stated something newer stays.
	Removed []Assertion `json:"removed"`
	// Truncated says that there are more claims than are listed, or more claims on the question
	// than were compared.
	Truncated bool `json:"truncated,omitempty"`
	// HistoryExpired says that one of the times, or both, lie before this horizon. The answer at such a time is
	// not known, and no claims are listed.
	HistoryExpired *QuestionHorizon `json:"history_expired,omitempty"`
}

// CellDiff has the value and the verdict of one cell of the resolved table at two times.
type CellDiff struct {
	// Before is absent if the earlier table has no such cell.
	Before *TableCell `json:"before,omitempty"`
	// After is absent if the later table has no such cell.
	After *TableCell `json:"after,omitempty"`
}

// SameAnswer reports whether the answer is the same at both times, whatever claims came and went.
func (d *QuestionDiff) SameAnswer() bool { return !d.Changed && d.Before.SameVerdict(&d.After) }

// Outcome is the short form of a resolution.
type Outcome struct {
	// Answer is the whole answer. The other fields are a part of it.
	Answer *Answer `json:"answer,omitempty"`
	// Settled is an administrator's decision on the question.
	Settled *Settled `json:"settled,omitempty"`
	// Winner is the lens's winner. It is absent if nothing answered the question, or if the value is denied.
	Winner        *assertion.ObjectValue `json:"winner,omitempty"`
	Confidence    float64                `json:"confidence"`
	ConflictScore float64                `json:"conflict_score"`
	Status        string                 `json:"status"`
	Values        int                    `json:"values"`
	Voices        uint64                 `json:"voices"`
}

// SameWinner reports whether two outcomes have the same winner, or both none.
func (o *Outcome) SameWinner(other *Outcome) bool {
	if o.Winner == nil || other.Winner == nil {
		return o.Winner == other.Winner
	}
	return *o.Winner == *other.Winner
}

// SameVerdict reports whether two outcomes have the same verdict, status and decided value.
func (o *Outcome) SameVerdict(other *Outcome) bool {
	if o.Answer != nil && other.Answer != nil && o.Answer.Verdict != other.Answer.Verdict {
		return false
	}
	sameDecision := o.Settled == other.Settled || o.Settled != nil && other.Settled != nil && slices.Equal(o.Settled.Values(), other.Settled.Values())
	return sameDecision && o.Status == other.Status
}

// SameAnswer reports whether two outcomes have the same verdict, status and decided value, the same
// shown values in any order, and the same winner unless both show theirs. A watch of an answer
// reports when one of these changes. Only a node also knows which spellings are one value.
func (o *Outcome) SameAnswer(other *Outcome) bool {
	if o.Answer == nil || other.Answer == nil {
		return o.SameVerdict(other) && o.SameWinner(other)
	}
	return o.SameVerdict(other) && slices.Equal(o.shownTexts(), other.shownTexts()) && (o.showsWinner() && other.showsWinner() || o.SameWinner(other))
}

func (o *Outcome) shownTexts() (sorted []string) {
	for i := range o.Answer.Shown {
		sorted = append(sorted, o.Answer.Shown[i].Text)
	}
	slices.Sort(sorted)
	return sorted
}

func (o *Outcome) showsWinner() bool {
	return o.Winner != nil && slices.ContainsFunc(o.Answer.Shown, func(v AnswerValue) bool { return v.Value == *o.Winner })
}

// SubjectsResponse answers GET /v1/subjects.
type SubjectsResponse struct {
	Subjects   []Subject `json:"subjects"`
	NextCursor string    `json:"next_cursor,omitempty"`
	Index      uint64    `json:"index"`
	// DidYouMean lists similar names that have an answer, if these have none.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
}

// Subject is a subject with the predicates that claims state of it.
type Subject struct {
	Subject    string   `json:"subject"`
	Predicates []string `json:"predicates"`
	// Truncated says that the subject has more predicates than the 1,000 that are listed.
	Truncated bool `json:"truncated,omitempty"`
}

package query

import (
	"io"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/index/shape"
	"github.com/stemedb/stemedb/index/timeline"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/continuity"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/query/prepared"
)

// View is the state at one log index, as it was committed at the time that the read asked for.
// It does not change until it is closed. A method that is asked for one thing returns
// cluster.ErrNotFound if it is not there, unless its comment says otherwise.
//
// A Reader needs all of these parts.
type View interface {
	StateView
	ClaimView
	SumView
	SourceView
	NameView
	HashView
	QuestionView
	ProvenanceView
	ImportView
	TrustView
	KeyView
	ComputedView
	QuarantineView
	LogView
	PassView
	PositionView
	OldClaimsView
	ExpiryView
	continuity.View
	effects.View
	scope.View
	prepared.View
	io.Closer
}

// StateView identifies a view.
type StateView interface {
	// Applied is the last log entry of the state.
	Applied() cluster.Applied
	// Digest is the hash over all of its records.
	Digest() assertion.Hash
	ClusterID() string
	// SkippedRanges are the log indexes that restores and recoveries have skipped.
	SkippedRanges() cluster.SkippedRanges
	// Format is the cluster version.
	Format() uint16
	// Count is the number of claims.
	Count() uint64
}

// OldClaimsView says what expiry does with old claims. Package index documents the methods.
type OldClaimsView interface {
	Expiry() expiry.State
	ExpiryLag(now uint64) (uint64, error)
	HorizonOf(at uint64) (assertion.Horizon, error)
	WalkQuestionsFrom(prefix string, after assertion.Question, visit func(assertion.Question) (more bool, err error)) error
	PlanExpiry(q assertion.Question, horizon assertion.Horizon, decided expiry.Agreements, check func() error) (*expiry.Plan, error)
	SampleExpiry(check func() error) (passed uint64, held expiry.Counts, err error)
}

// ClaimView reads claims.
type ClaimView interface {
	// UseMeter makes the view count what it decodes against the memory of a read. nil counts nothing.
	UseMeter(m *heavyread.Meter)
	Get(h assertion.Hash) (*assertion.Claim, error)
	// Page returns a page of the claims that f selects, newest first, from where cursor continues.
	// next is empty at the end. A cursor of another filter gives cluster.ErrBadCursor.
	Page(f assertion.Filter, cursor string, limit int) (claims []*assertion.Claim, next string, err error)
	// Claims returns up to most claims that f selects, newest first, and reads up to scan for them.
	// scanned is how many it read, and truncated says that a bound has cut off the rest.
	Claims(f assertion.Filter, most, scan int) (claims []*assertion.Claim, scanned int, truncated bool, err error)
	// Newest is Claims for the visible claims on a question, and may spare reading the hidden ones.
	Newest(subject, predicate string, most, scan int) (claims []*assertion.Claim, truncated bool, err error)
	// Walk visits the claims that f selects until visit returns false. It reads up to scan claims,
	// and reports whether it reached the end.
	Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (complete bool, err error)
	// WalkPeriods visits the claims whose periods begin or end between two times, as package index documents. It ignores scopes.
	WalkPeriods(from, to uint64, hidden bool, after assertion.Position, limit int, visit func(*assertion.Claim) error) (next *assertion.Position, later uint64, err error)
}

// PassView speeds up a read of many subjects in order. Neither method changes any result.
type PassView interface {
	// Fork returns a View of the same state, for another goroutine. It is to be closed soon, and first.
	Fork() io.Closer
	// ReadAhead says which questions will be asked for next. One without a predicate stands for all of
	// its subject. The view is to be closed soon.
	ReadAhead(questions []assertion.Question) error
}

// PositionView translates between names and positions in the log. It ignores scopes, and the time of the view.
type PositionView interface {
	// WalkQuestion visits the position of the first claim that a pair of names ever had, those of its
	// decisions, and those of its claims. Once visit returns false, it may leave out older claims.
	WalkQuestion(subject, predicate string, visit func(assertion.Position) bool) (complete bool, err error)
	// WalkSubject visits that first position for each predicate of a subject, and those of its decisions,
	// until visit returns false.
	WalkSubject(subject string, visit func(assertion.Position) bool) error
	// WalkSeveralValues visits some of the questions with several values, each with the first position of
	// WalkQuestion. The cursor is empty at the start and at the end.
	WalkSeveralValues(cursor string, limit int, visit func(assertion.Question, assertion.Position) error) (next string, err error)
	// EntryAt returns the claim or other entry at a position. After its erasure, that is a tombstone or nil.
	EntryAt(p assertion.Position) (assertion.Entry, error)
	// ErasedAt returns the position that an erased claim had.
	ErasedAt(claim assertion.Hash) (at assertion.Position, found bool, err error)
	// SubjectCursor returns the cursor with which Subjects continues after a subject.
	SubjectCursor(subject string) string
}

// SumView tells about a question without reading all of its claims.
type SumView interface {
	// Support counts the visible claims on a question at a time. It returns false if it cannot.
	Support(subject, predicate string, at uint64, how assertion.Counting) (*assertion.Tally, bool, error)
	// StatedValues returns the values of all visible claims on a question. It returns false if it cannot.
	StatedValues(subject, predicate string) ([]assertion.ObjectValue, bool, error)
	// Evidence returns the claims of the strongest sources for each group of values in such a count,
	// and with earlier those that tell which values held before. It may then return false if the
	// question has fewer than scannable claims.
	Evidence(subject, predicate string, how assertion.Counting, groups [][]assertion.ObjectValue, sources int, earlier bool, scannable int) ([]*assertion.Claim, bool, error)
	// Shape says what a question is like.
	Shape(subject, predicate string) (shape.Question, error)
	// History returns a question that up to so many signers on sources have updated, or timeline.ErrNeedsAllClaims.
	// With a source, it has only the claims of that one.
	History(subject, predicate string, source *assertion.Hash, speakers int) (*timeline.History, error)
	// CountedFor returns the claims that count for some sources in such a count.
	CountedFor(subject, predicate string, how assertion.Counting, sources []assertion.Hash) ([]*assertion.Claim, error)
	// CountValues says how many values a question has, and how many of its claims hold only for a
	// time or deny a value. Both are 0 if no claim answers it.
	CountValues(subject, predicate string) (values, qualified uint64, err error)
	// PlainClaims counts the visible claims on a question, including those of retracted sources. It reports
	// false if it cannot, or if one has several signers or is a copy, a denial or limited to a period.
	PlainClaims(subject, predicate string) (claims int, plain bool, err error)
	// MayHaveGuesses reports whether a claim on a question may be a guess beside another. It reads no claim.
	MayHaveGuesses(subject, predicate string) (bool, error)
	// HasMoreThan reports whether a question is known to have more than n claims. False says nothing.
	HasMoreThan(subject, predicate string, n int) (bool, error)
	// SeveralValues returns up to limit questions of subjects with a prefix that have several values
	// now, whatever time the view is of.
	SeveralValues(prefix string, limit int) ([]assertion.Question, error)
	// CountSince counts the claims on a question that came after a position in the log and have a
	// timestamp up to until. It stops at most.
	CountSince(subject, predicate string, after assertion.Position, until uint64, most int) (int, error)
	// CountAgentValues is how many values an agent gives on a question.
	CountAgentValues(subject, predicate string, agent assertion.AgentID) (values uint64, err error)
	// IsLoneVoice reports whether one signer on one source has made all visible claims on a question, without a period or a denial.
	IsLoneVoice(q assertion.Question, source assertion.Hash, key assertion.AgentID) (bool, error)
	// CountSourceStatements is how many values the signers of a source give on a question, added up.
	CountSourceStatements(subject, predicate string, source assertion.Hash) (uint64, error)
	// WalkOwnClaims visits the visible claims of an agent on the question and the source of a, newest first.
	// Those with a period or a denial are among them only if qualified is set.
	WalkOwnClaims(a *assertion.Assertion, agent assertion.AgentID, qualified bool, scan int, visit func(*assertion.Claim) bool) error
	// WalkOwnOtherValues visits the visible claims of an agent on the question of a that state another value,
	// apart from those on its source that are not newer.
	WalkOwnOtherValues(a *assertion.Assertion, agent assertion.AgentID, scan int, visit func(*assertion.Claim) bool) error
}

// SourceView reads what one source says on a question, without the claims of others or its whole history.
type SourceView interface {
	// SourceOutline bounds the different statements of a source, and says whether a claim may be complete.
	// With repetitions, it tells of more than one statement if a value may have several claims.
	SourceOutline(q assertion.Question, source assertion.Hash, repetitions bool) (statements int, mayBeComplete bool, err error)
	// SourceRetracted reports whether the source of a claim is retracted. The claim need not be stored.
	SourceRetracted(a *assertion.Assertion) (bool, error)
	// GivesValue reports whether a signer has a value for a source on a question. It says false if it would have to read a claim.
	GivesValue(q assertion.Question, source assertion.Hash, key assertion.AgentID) (bool, error)
	// IsImported reports whether an import has brought a claim in or repeats it.
	IsImported(c *assertion.Claim) (bool, error)
	// WalkQualified visits the visible claims of all sources that have a period or a denial, newest first, until
	// visit returns false. If it reports false, neither it nor WalkStatements works in this view.
	WalkQualified(q assertion.Question, visit func(*assertion.Claim) bool) (ok bool, err error)
	// WalkStatements visits the other visible claims of a source, each signer's newest first. visit says
	// whether it wants more of that signer, and whether that includes earlier claims of the same value. Beyond
	// a number of others, signers that are not among agents may be left out.
	WalkStatements(q assertion.Question, source assertion.Hash, agents []assertion.AgentID, others int, visit func(assertion.Voice) (more, repetitions bool)) error
}

// NameView lists subjects and predicates, with their spellings and aliases.
type NameView interface {
	// Subjects returns up to limit subjects that begin with a prefix, and the cursor of the next page.
	Subjects(begin, cursor string, limit int) (subjects []string, next string, err error)
	// SubjectsAfter is Subjects for a caller that goes on after a name, which is "" or has the prefix.
	SubjectsAfter(begin, after string, limit int) ([]string, error)
	// Narrower returns up to limit subjects below one, as "a:b" is below "a", that have visible
	// claims on a predicate, and whether there are more. With past, hidden claims count too.
	Narrower(subject, predicate string, past bool, limit int) (subjects []string, more bool, err error)
	// Predicates lists those of a subject. StatedPredicates includes those of hidden claims.
	Predicates(subject string, limit int) ([]string, error)
	StatedPredicates(subject string, limit int) ([]string, error)
	// PredicateNames returns up to limit names that claims or descriptions have, in order, after one.
	PredicateNames(after string, limit int) ([]string, error)
	// SubjectSpellings and PredicateSpellings map names to their other spellings, including those
	// of hidden claims.
	SubjectSpellings(names ...string) (map[string][]string, error)
	PredicateSpellings(names ...string) (map[string][]string, error)
	// AliasSpellings returns the other spellings of a name that aliases have, including removed ones.
	AliasSpellings(name string) ([]string, error)
	// HasAliases reports whether any names were ever joined.
	HasAliases() (bool, error)
	// Aliases returns every name of the entity that a name belongs to, itself first, and the
	// entries that join them.
	Aliases(name string) ([]string, []assertion.Recorded[*assertion.Alias], error)
	// AliasesWithin follows only the aliases whose two names have a prefix.
	AliasesWithin(name, prefix string) ([]string, []assertion.Recorded[*assertion.Alias], error)
	// CommonName is the same for all names of an entity, and "" for a name without aliases.
	CommonName(name string) string
	// EqualValues and CommonValue are Aliases and CommonName for a value of the predicate with some names.
	// They also follow the aliases that hold for only that predicate, and they ignore scopes.
	EqualValues(predicates []string, value string) ([]string, []assertion.Recorded[*assertion.Alias], error)
	CommonValue(predicates []string, value string) string
	// AliasPage lists the aliases without a predicate. ValueAliasPage lists those of one, or of any if it is "".
	AliasPage(after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error)
	ValueAliasPage(predicate string, after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error)
	// AliasNames returns up to limit names that an alias has ever joined and that have a prefix, in order,
	// after one. It ignores scopes.
	AliasNames(begin, after string, limit int) ([]string, error)
	// AliasedOutside returns, sorted, the names with a prefix that an alias has ever joined to one without it.
	// It ignores scopes.
	AliasedOutside(prefix string) ([]string, error)
	// RecordSources returns, sorted, the sources that have a record in a row by an alias that holds, has a name
	// with a prefix and passes a test. It ignores scopes.
	RecordSources(prefix string, test func(*assertion.Alias) (bool, error)) ([]string, error)
	// NewestRowAlias returns an alias that has the key with the highest round among the rows of a job, or nil.
	// Both of its names begin with within.
	NewestRowAlias(jobPrefix, within string) (*assertion.Recorded[*assertion.Alias], error)
	// AliasRecords returns every record that has set or removed an alias with a name at either end. It ignores scopes.
	AliasRecords(name string) ([]assertion.Recorded[*assertion.Alias], error)
	// AliasesBefore returns the aliases of a canonical name that held before a position.
	AliasesBefore(canonical string, before assertion.Position) ([]assertion.Recorded[*assertion.Alias], error)
}

// HashView returns up to limit hashes that begin with a prefix, in order.
type HashView interface {
	ClaimHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error)
	SourceHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error)
	EpochHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error)
	AgentHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error)
}

// QuestionView reads what administrators have said about predicates and questions.
type QuestionView interface {
	// Predicate returns the description of a predicate by any of its names, or nil.
	Predicate(name string) (*assertion.Recorded[*assertion.Schema], error)
	// These tell of descriptions that overlap; package index documents them.
	WrittenDescription(name string) (*assertion.Recorded[*assertion.Schema], error)
	SchemaHistory(name string) ([]assertion.Recorded[*assertion.Schema], error)
	// LastDescribed returns the log index at which one of some names was last described, or 0.
	LastDescribed(names []string) (uint64, error)
	DescriptionsListing(name string) ([]*assertion.Recorded[*assertion.Schema], error)
	// Settlement returns the decision on a question, or nil. SettlementAt returns the one that was
	// the last at a time. Either may have ended (decision_ends.go).
	Settlement(subject, predicate string) (*assertion.Recorded[*assertion.Settlement], error)
	SettlementAt(subject, predicate string, at uint64) (*assertion.Recorded[*assertion.Settlement], error)
	// LastSettlements returns the newest decision or reopening before a position under each pair of names,
	// the question's last one first.
	LastSettlements(subjects, predicates []string, before assertion.Position) ([]assertion.Recorded[*assertion.Settlement], error)
	// SettlementsIn returns the decisions and reopenings of one log entry.
	SettlementsIn(logIndex uint64) ([]assertion.Recorded[*assertion.Settlement], error)
	// WalkSettlements visits the newest decisions and reopenings before a position, on some questions.
	WalkSettlements(prefixes []string, wanted func(assertion.Question) bool, before assertion.Position, limit int,
		visit func(assertion.Recorded[*assertion.Settlement]) (bool, error)) error
	// WalkDecisionEnds visits the questions whose decisions end between two times, as package index documents. It ignores scopes.
	WalkDecisionEnds(from, to uint64, visit func(assertion.Question) error) (later uint64, err error)
	// HasSettlements reports whether a question of a subject was ever settled.
	HasSettlements(subject string) (bool, error)
	// DecidedSubjects returns up to limit subjects that have a prefix and have ever had a decision, in order, after one.
	DecidedSubjects(begin, after string, limit int) ([]string, error)
	// DecidedPredicates returns, sorted, the predicates that have ever had a decision. It ignores scopes.
	DecidedPredicates() ([]string, error)
	// Settlements returns up to limit decisions that were in force at a time, in the order of their questions,
	// after one. Their subjects begin with begin, which names a single subject if it ends in a zero byte.
	Settlements(begin string, after assertion.Question, at uint64, limit int) ([]assertion.Recorded[*assertion.Settlement], error)
}

// ProvenanceView reads where a claim comes from and what has happened to it.
type ProvenanceView interface {
	// Votes returns the newest vote of each agent on a claim, up to a time in unix seconds.
	Votes(claim assertion.Hash, until uint64) ([]assertion.Recorded[*assertion.Vote], error)
	// Transitions returns the claims whose parent a claim is, in log order, void ones too.
	Transitions(claim assertion.Hash) ([]*assertion.Claim, error)
	// Derived returns up to limit claims that name a claim in derived_from.
	Derived(claim assertion.Hash, limit int) ([]*assertion.Claim, error)
	// Supersessions returns those that name a claim, in log order.
	Supersessions(claim assertion.Hash) ([]assertion.Recorded[*assertion.Supersession], error)
	Epoch(h assertion.Hash) (assertion.Recorded[*assertion.Epoch], error)
	// SupersededEpochs maps each epoch that is replaced or retracted by a time to the one that does so.
	SupersededEpochs(until uint64) (map[assertion.Hash]assertion.Hash, error)
	Source(h assertion.Hash) (assertion.SourceRecord, error)
	// HasRetractedSources reports whether any source is retracted now.
	HasRetractedSources() (bool, error)
	// Sources returns up to limit registered sources, in order, after one.
	Sources(after *assertion.Hash, limit int) ([]assertion.Hash, error)
	// TextName returns the name of the texts that count under a source, or "". It ignores scopes.
	// TextNames is Sources for those that have one.
	TextName(source assertion.Hash) (string, error)
	TextNames(after *assertion.Hash, limit int) ([]assertion.Hash, error)
}

// ImportView reads the steps of imports.
type ImportView interface {
	// Editions returns the latest edition of each team on a source that is dated up to until.
	Editions(source assertion.Hash, until uint64) (assertion.Editions, error)
	// Speakers returns the edition of each team whose signer speaks for a source. It ignores scopes.
	Speakers(source assertion.Hash, until uint64) (assertion.Editions, error)
	// HasEditions is false if no source has ever had an edition. It reads nothing.
	HasEditions() bool
	// SourceName returns the text that a source's hash was made from, or "". It ignores scopes, so it
	// may be shown only to a reader who has the source.
	SourceName(source assertion.Hash) (string, error)
	// SpanOf returns where an import took effect, or nil. It ignores scopes.
	SpanOf(id assertion.Hash) (*cluster.Span, error)
	// StepsSince visits the steps on a source after a log index, until visit returns false. It ignores scopes.
	StepsSince(source assertion.Hash, since uint64, visit func(*assertion.ImportStep) (bool, error)) error
	// MayBeRenewed reports whether a source with an edition may have a claim on a question.
	MayBeRenewed(subject, predicate string) (bool, error)
	// Imports visits the ids of imports, of one source or of all, newest first. It begins before a
	// position that it has visited, if one is given, and ends when visit returns false.
	Imports(source *assertion.Hash, before *assertion.Position, visit func(id assertion.Hash, at assertion.Position) (bool, error)) error
	// ImportSteps visits the steps of an import after a position, on one source or on all, until
	// visit returns false.
	ImportSteps(id assertion.Hash, source *assertion.Hash, after assertion.Position, visit func(recordedStep) bool) error
	ImportEnded(id assertion.Hash) (bool, error)
	// NamedStep returns a step that an edition or an undo names, or nil.
	NamedStep(h assertion.Hash) (*assertion.ImportStep, error)
	// Stage returns what has become of a stage, or nil.
	Stage(id assertion.Hash) (*cluster.Stage, error)
	// StagesFor reports whether a stage has records that an agent has signed on a source.
	StagesFor(id assertion.Hash, agent assertion.AgentID, source assertion.Hash) (bool, error)
	// Unfinished returns the stages that have records, and the plain imports that have no step, newest first.
	Unfinished() ([]*cluster.Stage, error)
	// SentClaims visits the claims that a plain import has stored after a position, until visit returns false.
	SentClaims(id assertion.Hash, after assertion.Position, visit func(*assertion.Claim) bool) error
	// WalkImportRecords visits the aliases, descriptions and editions that an import has stored, or that a job owns.
	WalkImportRecords(id assertion.Hash, after assertion.Position, visit func(cluster.ImportRecord) (bool, error)) error
}

// TrustView reads what trust in agents is computed from.
type TrustView interface {
	// Endorsements returns the newest of each pair of agents, or only those by one agent.
	Endorsements(by *assertion.AgentID) ([]assertion.Recorded[*assertion.Endorsement], error)
	Labels() ([]assertion.Recorded[*assertion.Label], error)
	Seeds() (*assertion.Seeds, bool, error)
}

// KeyView reads the history of signing keys. All other methods of a View already leave out what it voids.
type KeyView interface {
	Keys() *assertion.KeyHistory
	// SignedAt is where a key's signature on a record was committed, void or not.
	SignedAt(agent assertion.AgentID, record assertion.Hash) (assertion.Position, error)
	// LacksSums reports whether reads must do without the sums for now, as while claims are counted again.
	LacksSums() bool
	// Work says how far the claims have been counted again after changes of keys.
	Work() cluster.Work
	// WithKeyHistory returns a View of the same state under another history. Like a view of the past, it
	// cannot answer from sums. It is to be closed first.
	WithKeyHistory(keys *assertion.KeyHistory) io.Closer
}

// ComputedView reads the results of background computations.
type ComputedView interface {
	// Computed returns the newest result of a kind.
	Computed(k assertion.Kind) (assertion.Recorded[*assertion.Computed], bool, error)
	// ComputedAt returns the position of the newest result without reading it, whatever time the
	// view is of.
	ComputedAt(k assertion.Kind) (assertion.Position, bool, error)
}

// QuarantineView reads what the content defence has found, and the reviews of it.
type QuarantineView interface {
	// Reviews returns a page of the claims in a state of review, in log order, after a position.
	Reviews(state assertion.Review, after assertion.Position, limit int) (claims []*assertion.Claim, more bool, err error)
	// Pending is how many claims wait for a review.
	Pending() uint64
	// ReviewsOf returns the reviews of one claim, in log order.
	ReviewsOf(claim assertion.Hash) ([]assertion.Recorded[*assertion.QuarantineReview], error)
	// ClaimsWithFindings returns the visible claims on a question in which the content defence found
	// something, the newest for each value.
	ClaimsWithFindings(subject, predicate string) ([]*assertion.Claim, error)
}

// LogView reads changes in the order of the log.
type LogView interface {
	// Feed returns a page of the events after a position, of some kinds if any are named, and
	// whether more may follow.
	Feed(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error)
	// FeedItems is Feed with only the question of each claim. It ignores scopes.
	FeedItems(after assertion.Position, limit int, kinds ...assertion.Kind) (items []cluster.FeedItem, more bool, err error)
	// PositionBefore is where the feed continues with what was committed at or after a time.
	PositionBefore(at uint64) (assertion.Position, error)
	// PublishedThrough is the last log index up to which the feed is complete. Behind it, the feed lacks the
	// records of a publication that is under way.
	PublishedThrough() uint64
	// PublishedThroughAt is what PublishedThrough was at a log index.
	PublishedThroughAt(index uint64) (uint64, error)
	// ShownAt returns the commit from which on readers see a record, which for a publication is that of its end.
	ShownAt(stored assertion.Commit) (assertion.Commit, error)
	// Past returns a View of what was committed up to a time and up to a log index. It is to be closed first.
	Past(at, index uint64) io.Closer
	// Erasures returns every part of every erasure, in log order.
	Erasures() ([]assertion.Recorded[*assertion.Erasure], error)
	// ErasureParts is their number.
	ErasureParts() (int, error)
	// PurgeIndex rises with every erasure, and with every write that is refused as erased.
	PurgeIndex() (uint64, error)
	NodeKeys() ([]assertion.Recorded[*assertion.NodeKey], error)
}

package v1

import "github.com/stemedb/stemedb/assertion"

// The figures that a report on sources can be sorted by, the highest first with a leading "-".
const (
	SourcesByReliability = "reliability"
	SourcesByAgreement   = "agreement"
	SourcesByCoverage    = "coverage"
	SourcesByCopies      = "copies"
)

// SourceOrders returns the values of the parameter sort of GET /v1/source-report.
func SourceOrders() (orders []string) {
	for _, figure := range []string{SourcesByReliability, SourcesByAgreement, SourcesByCoverage, SourcesByCopies} {
		orders = append(orders, "-"+figure, figure)
	}
	return orders
}

// SourceReportLine is one line of GET /v1/source-report. The last has the report or an error, and
// those before it are empty and only keep the connection alive.
type SourceReportLine struct {
	Report *SourceReport `json:"report,omitempty"`
	// Error says why there is no report.
	Error string `json:"error,omitempty"`
}

// SourceReport compares the sources of one state.
type SourceReport struct {
	// Sources come by default with the most reliable first, and then by their agreement. Those with
	// fewer than ten compared questions come after all others.
	Sources []SourceSummary `json:"sources"`
	// Total counts the sources, including those beyond the limit.
	Total      int    `json:"total" constraint:"minimum=0"`
	NextCursor string `json:"next_cursor,omitempty"`
	Freshness
	// TruthHash names the model that reliabilities and learnt copies come from.
	TruthHash *assertion.Hash `json:"truth_hash,omitempty"`
	// Notes say what was sampled, left out or not learnt.
	Notes []string `json:"notes,omitempty"`
	Index uint64   `json:"index"`
}

// SourceSummary is what one source covers and how it has done.
type SourceSummary struct {
	Name string         `json:"name"`
	Hash assertion.Hash `json:"hash"`
	// Retracted says that none of its claims count.
	Retracted bool `json:"retracted,omitempty"`
	// Entities counts those that it has current claims on, each once under all of its names.
	Entities int `json:"entities" constraint:"minimum=0"`
	SourceFigures
	// FewCompared says that it was compared on fewer than ten questions, so that its shares say little.
	FewCompared bool `json:"few_compared,omitempty"`
	// Edition is its latest one, if it has any.
	Edition *SourceEdition `json:"edition,omitempty"`
	// Signer is the key whose record is shown: that of the latest edition, or else the first that
	// cited the source, preferring keys with ten or more claims on it.
	Signer *assertion.AgentID `json:"signer,omitempty"`
	// ReliabilityOf is signer if Reliability was not learnt from this source alone.
	ReliabilityOf string `json:"reliability_of,omitempty" constraint:"enum=source|signer"`
	// Predicates come in the order of their main names.
	Predicates []SourcePredicate `json:"predicates"`
	// Copies are the sources that it seems to copy, at most ten, the declared ones first.
	Copies []SourceCopy `json:"copies,omitempty"`
	// MoreCopies counts those that Copies leaves out.
	MoreCopies int `json:"more_copies,omitempty" constraint:"minimum=0"`
}

// SourceEdition is an edition of a source. An API key with a prefix sees only its date.
type SourceEdition struct {
	// Timestamp is its date, in Unix seconds.
	Timestamp uint64 `json:"timestamp"`
	// Import is the id of the import that made it.
	Import *assertion.Hash `json:"import,omitempty"`
	// File is the name that the importer gave for it.
	File string `json:"file,omitempty"`
}

// The values of SourceSummary.ReliabilityOf.
const (
	ReliabilityOfSource = "source"
	ReliabilityOfSigner = "signer"
)

// SourceFigures say how a source has done, on one predicate or on all.
type SourceFigures struct {
	// Claims counts its current claims.
	Claims int `json:"claims" constraint:"minimum=0"`
	// Compared counts the questions on which an independent source confirms or contradicts it.
	Compared int `json:"compared" constraint:"minimum=0"`
	// Agreed counts those on which at least half of these sources say the same.
	Agreed int `json:"agreed" constraint:"minimum=0"`
	// Agreement is Agreed divided by Compared. It is absent if nothing was compared.
	Agreement *float64 `json:"agreement,omitempty" constraint:"minimum=0,maximum=1"`
	// Reliability is what the truth lens has learnt, if anything.
	Reliability *float64 `json:"reliability,omitempty" constraint:"minimum=0,maximum=1"`
}

// SourcePredicate is how a source has done on one predicate.
type SourcePredicate struct {
	Predicate string `json:"predicate"`
	// Entities counts those that it has current claims on.
	Entities int `json:"entities" constraint:"minimum=0"`
	SourceFigures
}

// SourceCopy is a source that another one seems to copy.
type SourceCopy struct {
	Name string         `json:"name"`
	Hash assertion.Hash `json:"hash"`
	// Declared counts the questions on which the copy is derived from this source and says the same.
	Declared int `json:"declared,omitempty" constraint:"minimum=0"`
	// Probability is that of a dependence which was learnt from shared mistakes. It does not say
	// which of the two copies, and both may copy a third.
	Probability float64 `json:"probability,omitempty" constraint:"minimum=0,maximum=1"`
}

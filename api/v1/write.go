package v1

import (
	"github.com/stemedb/stemedb/assertion"
)

// Status is what became of a claim that was sent.
type Status string

// The statuses.
const (
	// StatusCreated: the claim is new.
	StatusCreated Status = "created"
	// StatusExists: the claim and every signature on it were there already.
	StatusExists Status = "exists"
	// StatusCosigned: the claim was there; a signer was added.
	StatusCosigned Status = "cosigned"
	// StatusQuarantined: the content defence keeps the claim out of answers until
	// it is reviewed.
	StatusQuarantined Status = "quarantined"
	// StatusRefused: the claim was not stored; only a line of a batch has it.
	StatusRefused Status = "refused"
)

// AssertResponse answers POST /v1/assert. The HTTP status is 201 if the claim was created, 202 if
// it was quarantined, and 200 otherwise.
type AssertResponse struct {
	Hash   assertion.Hash `json:"hash"`
	Status Status         `json:"status" constraint:"enum=created|exists|cosigned|quarantined"`
	// Index is the log index at which the claim was processed.
	Index uint64 `json:"index"`
	// Findings are what the content defence found, if it stopped or marked the
	// claim.
	Findings []assertion.Finding `json:"findings,omitempty"`
	// Counts is false if the source does not say just what was written. If it does, this is true with the
	// status exists, and otherwise absent.
	Counts *bool `json:"counts,omitempty"`
	// WhyNot is present if Counts is false.
	WhyNot *WhyNot `json:"why_not,omitempty"`
	// Kept are the claims that a correction has named and has not withdrawn, because it does not count.
	Kept []assertion.Hash `json:"kept,omitempty" constraint:"maxItems=16"`
	// OwnClaims are other claims that a signer of this one has made on the question, which state
	// another value and still count. The newest comes first.
	OwnClaims []OwnClaim `json:"own_claims,omitempty" constraint:"maxItems=10"`
	// Replaced are the values that stop counting, because a signer of this claim gave them for the
	// same source before. What a list replaces is named with its first claim.
	Replaced []OwnClaim `json:"replaced,omitempty" constraint:"maxItems=10"`
	// Overruled are the signer's claims from an assistant's words that this one takes the place of.
	// They count until the signer supersedes them, which a memory does at once.
	Overruled []OwnClaim `json:"overruled,omitempty"`
	// Warnings are present if the claim introduces a name that resembles one in use, if a claim, an alias or a
	// description may do more or less than was meant, or if the names of a removed alias are still joined.
	Warnings []NameWarning `json:"warnings,omitempty"`
	// Hint says how to bring back a claim that exists but was retracted.
	Hint string `json:"hint,omitempty"`
	// StillJoinedBy is a chain of other aliases that still joins the two names of a removed alias.
	StillJoinedBy []assertion.Alias `json:"still_joined_by,omitempty"`
	// Scopes counts the scopes that have claims on a source which is retracted or reinstated. The scope of
	// a subject is what stands before its first slash, and the subjects without one count as one more.
	Scopes int `json:"scopes,omitempty"`
	// MoreScopes says that the source has too many claims to read them all, so Scopes is a lower bound.
	MoreScopes bool `json:"more_scopes,omitempty"`
	// Sources are those that a prefix has covered, in the order of their names. Hash is then zero.
	Sources []CoveredSource `json:"sources,omitempty"`
}

// MaxCoveredSources bounds the sources that one request retracts or reinstates.
const MaxCoveredSources = 10_000

// CoveredSource is a source whose name has the prefix that was retracted or reinstated.
type CoveredSource struct {
	Name string         `json:"name"`
	Hash assertion.Hash `json:"hash"`
	// Was is its status before the request. If that was the wanted one, it keeps its earlier reason.
	Was string `json:"was" constraint:"enum=active|retracted"`
}

// OwnClaim is a claim that its signer contradicts or replaces.
type OwnClaim struct {
	Hash      assertion.Hash        `json:"hash"`
	Object    assertion.ObjectValue `json:"object"`
	Timestamp uint64                `json:"timestamp"`
}

// MaxOwnClaims bounds the lists OwnClaims and Replaced. If one is that long, there may be more.
const MaxOwnClaims = 10

// BatchResponse answers POST /v1/assert/batch.
type BatchResponse struct {
	// Results has one entry per claim sent, in order, apart from those in Created.
	Results []BatchResult `json:"results"`
	// Created is only in the answer to canonical bytes. It stands for the results that would only say that
	// a claim is new, and has their hashes in hexadecimal, one after another in the order of the lines.
	Created string `json:"created,omitempty" constraint:"pattern=^([0-9a-f]{64})+$"`
	// Index is the highest log index at which a line was processed; 0 if every line was refused
	// before it reached the log.
	Index uint64 `json:"index"`
}

// RestoreRequest is the JSON body of POST /v1/cluster/restore.
//
//schema:closed
type RestoreRequest struct {
	// Records are in the order of the log that they come from.
	Records []RestoreRecord `json:"records" constraint:"minItems=1,maxItems=MaxBatchClaims"`
	// DryRun stores nothing, and answers only with `held`.
	DryRun bool `json:"dry_run,omitempty"`
}

// RestoreRecord is a record of another log.
//
//schema:closed
type RestoreRecord struct {
	// Record is the record in its log encoding.
	Record []byte `json:"record"`
	// LogIndex is the entry of the other log that had the record. Decisions share a log entry here only
	// with records that have the same index.
	LogIndex uint64 `json:"log_index,omitempty"`
	// Previous is the digest of the history that a decision or alias continues. Without it, the record
	// continues the earlier ones of its history in this request, or else begins the history.
	Previous *assertion.Hash `json:"previous,omitempty"`
	// Overrule says that a decision replaces the cluster's own, even if it does not continue the cluster's history.
	// With an erasure, it says that the cluster also looks for its own copies of what that has erased.
	Overrule bool `json:"overrule,omitempty"`
	// ByName says that an erasure which overrules does not list the decisions, aliases and other records that it took.
	// The cluster then erases all of its own that have one of the names or prefixes, except claims.
	ByName bool `json:"by_name,omitempty"`
}

// RestoreResponse answers POST /v1/cluster/restore.
type RestoreResponse struct {
	// Added counts the records that changed something.
	Added int `json:"added"`
	// Existing counts the records that the cluster already had, or of which it had a newer state.
	Existing int `json:"existing"`
	// Diverged are the positions in the request, from 0, of the decisions and aliases that were left out
	// because the cluster has a different history of them. They are counted in Existing too.
	Diverged []int `json:"diverged,omitempty"`
	// Skipped are the positions of the decisions and aliases that their history here goes on without, such as
	// erased ones. Leave them out of the next `previous`. They are counted in Existing too.
	Skipped []int `json:"skipped,omitempty"`
	// Overruled counts those of Added that have replaced a decision or reopening of the cluster's own.
	Overruled int `json:"overruled,omitempty"`
	// Held answers a dry run. It has the positions of the tombstones whose claims the cluster stores, and of the erasures
	// that have a name on which it stores claims.
	Held []int `json:"held,omitempty"`
	// Refused are the other records.
	Refused []RestoreRefusal `json:"refused"`
	// Index is the highest log index at which a record was processed; 0 if none reached the log.
	Index uint64 `json:"index"`
}

// RestoreRefusal is a record that was refused.
type RestoreRefusal struct {
	// Record is the place of the record in the request, from 0.
	Record int    `json:"record"`
	Code   string `json:"code"`
	Detail string `json:"detail"`
}

// BatchResult is what became of one claim of a batch.
type BatchResult struct {
	// Line is the claim's line in NDJSON, or its place in an array, from 1.
	Line int `json:"line" constraint:"minimum=1"`
	// Hash is absent if the line could not be read as a claim.
	Hash   *assertion.Hash `json:"hash,omitempty"`
	Status Status          `json:"status" constraint:"enum=created|exists|cosigned|quarantined|refused"`
	// Findings are what the content defence found, if it stopped or marked the
	// claim.
	Findings []assertion.Finding `json:"findings,omitempty"`
	// Code says why the line was refused, together with Field, Detail and Fix, as in a Problem.
	Code   string `json:"code,omitempty"`
	Field  string `json:"field,omitempty"`
	Detail string `json:"detail,omitempty"`
	Fix    string `json:"fix,omitempty"`
	// Replaced are the values that stop counting, because a signer of this claim gave them for the
	// same source before. What a list replaces is named with its first claim.
	Replaced []OwnClaim `json:"replaced,omitempty" constraint:"maxItems=10"`
	// Overruled are the signer's claims from an assistant's words that this one takes the place of.
	// They count until the signer supersedes them, which a memory does at once.
	Overruled []OwnClaim `json:"overruled,omitempty"`
	// Warnings are present if the claim introduces a name that resembles one in use, or if it or one of the
	// first ten aliases of a batch may do more or less than was meant.
	Warnings []NameWarning `json:"warnings,omitempty"`
	// Hint says how to bring back a claim that exists but was retracted.
	Hint string `json:"hint,omitempty"`
	// Existing is present if the status is exists, cosigned or quarantined.
	Existing *Existing `json:"existing,omitempty"`
	// Counts is false if the source does not say just what was written. If it does, this is true with the
	// status exists, and otherwise absent.
	Counts *bool `json:"counts,omitempty"`
	// WhyNot is present if Counts is false.
	WhyNot *WhyNot `json:"why_not,omitempty"`
	// Standing are the signer's denials and announced periods that a complete value or list leaves in place. They
	// are named with its first claim, if the request asks for them.
	Standing []StandingClaim `json:"standing,omitempty" constraint:"maxItems=10"`
}

// PrepareResponse answers POST /v1/assert/prepare.
type PrepareResponse struct {
	// Hash is the content hash of the claim as it stands in Assertion.
	Hash assertion.Hash `json:"hash"`
	// Content is the canonical CBOR that was hashed, in hexadecimal.
	Content string `json:"content" constraint:"pattern=^([0-9a-f]{2})+$"`
	// Sign is the 32 bytes that a version 2 signature covers, in hexadecimal.
	Sign string `json:"sign" constraint:"pattern=^[0-9a-f]{64}$"`
	// Assertion is the normalised claim without signatures. Add signatures to it
	// and send it to POST /v1/assert.
	Assertion assertion.Assertion `json:"assertion"`
}

// PrepareBatchResponse answers POST /v1/assert/prepare for a batch.
type PrepareBatchResponse struct {
	// Results has one entry per claim sent, in order.
	Results []PrepareResult `json:"results"`
}

// PrepareResult is what to sign for one claim of a batch, or why it was refused.
type PrepareResult struct {
	// Line is the claim's line in NDJSON, or its place in an array, from 1.
	Line int `json:"line" constraint:"minimum=1"`
	// PrepareResponse is nil if the line was refused.
	*PrepareResponse
	// Code says why the line was refused, together with Field, Detail and Fix, as in a Problem.
	Code   string `json:"code,omitempty"`
	Field  string `json:"field,omitempty"`
	Detail string `json:"detail,omitempty"`
	Fix    string `json:"fix,omitempty"`
}

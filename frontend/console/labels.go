package console

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/memory/memories"
	"github.com/stemedb/stemedb/internal/text/citation"
	"github.com/stemedb/stemedb/internal/text/display"
)

// This file turns values, agents and sources into what people read. Units, names and
// titles are extras: where the key may not read them, the page goes without.

// question is a subject and a predicate.
type question struct{ Subject, Predicate string }

func (q question) URL() string {
	return address("/console/question", "subject", q.Subject, "predicate", q.Predicate)
}

// Passage describes the subject of one, which nobody could read. It is "" for any other question.
func (q question) Passage() string {
	if !assertion.IsPassage(q.Predicate) || !assertion.IsPassageSubject(q.Subject) {
		return ""
	}
	text := "Passage " + q.Subject[strings.LastIndex(q.Subject, "#")+1:] + " of a text"
	if scope := q.PassageScope(); scope != "" {
		text += " in the scope " + scope
	}
	return text
}

// PassageScope is the scope of a passage, if the question is that of one.
func (q question) PassageScope() string {
	if at := strings.LastIndex(q.Subject, "text:"); at > 0 && assertion.IsPassage(q.Predicate) {
		return strings.TrimSuffix(q.Subject[:at], "/")
	}
	return ""
}

func (q question) title() string { return clip(60, q.Subject) + " · " + clip(60, words(q.Predicate)) }

// valueLength is where values are cut, in characters.
const valueLength = 120

// value is the value of a claim, ready to be shown.
type value struct {
	Text string
	Cut  bool
	// Key stands for the value in addresses and forms, however long it is.
	Key string
	// Entity is the name that a reference points to.
	Entity string
}

// Long reports whether the value is too long for large type.
func (x value) Long() bool { return utf8.RuneCountInString(x.Text) > 32 }

func valueKey(object assertion.ObjectValue) string { return object.Key().String()[:20] }

func textValue(text string) (x value) {
	x.Text, x.Cut = excerpt(valueLength, cmp.Or(text, "(empty)"))
	return x
}

func (v *visit) value(predicate string, object assertion.ObjectValue) value {
	text, entity := display.Value(object), ""
	if isNumber(object) {
		if unit := v.unit(predicate); unit != "" && unit != "1" {
			text += "\u00a0" + unit
		}
	}
	switch name, isReference := object.Reference(); {
	case !isReference:
	case name == "stemedb:none":
		text = "(none)"
	case name == "stemedb:unknown":
		text = "(unknown)"
	default:
		text, entity = name, name
	}
	x := textValue(text)
	x.Key, x.Entity = valueKey(object), entity
	return x
}

// unit is that of a predicate's numbers. Answers name it, which saves a read.
func (v *visit) unit(predicate string) string {
	if unit, known := v.units[predicate]; known {
		return unit
	}
	if d := v.description(predicate); d != nil {
		return d.Unit
	}
	return ""
}

// description is that of a predicate, nil if it has none.
func (v *visit) description(predicate string) *assertion.Schema {
	return v.predicate(predicate).Description
}

// predicate is what is known of a predicate; nothing if the visitor may not ask.
func (v *visit) predicate(name string) v1.Predicate {
	predicate, known := v.predicates[name]
	if !known {
		if p, err := v.api.Predicate(v.ctx, name, v.consistency()); err == nil {
			predicate = *p
		}
		v.predicates[name] = predicate
	}
	return predicate
}

// agent is an author. Name is set by nameAgents, for all agents of a page at once.
type agent struct {
	ID   assertion.AgentID
	Name string
	// source is one that it cites on this page, if any.
	source *assertion.Hash
}

// Agent is exported for templates, which find a name only if the page has asked before.
func (v *visit) Agent(id assertion.AgentID) *agent {
	if v.agents[id] == nil {
		v.agents[id] = &agent{ID: id}
	}
	return v.agents[id]
}

func (v *visit) nameAgents() {
	names, _ := v.api.AgentNames(v.ctx, slices.Collect(maps.Keys(v.agents)), v.consistency())
	for id, name := range names {
		v.agents[id].Name = name
	}

	// Imports cannot be read locally, so each lookup would wait for a leader.
	if v.Leaderless {
		return
	}

	lookups := 0
	for _, id := range slices.SortedFunc(maps.Keys(v.agents), func(a, b assertion.AgentID) int { return slices.Compare(a[:], b[:]) }) {
		if a := v.agents[id]; a.Name == "" && a.source != nil && lookups < importersNamed {
			lookups++
			a.Name = v.importerName(id, a.source)
		}
	}
}

// importersNamed bounds the reads that a page makes for importerName.
const importersNamed = 50

// importerName describes an agent that has signed a source's latest import: by its file, or by the source if the
// key has signed other files too.
// Imports make a signing key for each source, and nobody gives those keys names.
func (v *visit) importerName(id assertion.AgentID, source *assertion.Hash) string {
	found, err := v.api.Imports(v.ctx, source, "", editionsPerPage)
	if err != nil || len(found.Imports) == 0 {
		return ""
	}

	counting := slices.IndexFunc(found.Imports, func(made v1.Import) bool { return made.State == v1.ImportComplete })
	latest := &found.Imports[max(counting, 0)]
	if !slices.ContainsFunc(latest.Sources, func(s v1.ImportSource) bool { return s.AgentID == id }) {
		return ""
	}

	isOtherFile := func(made v1.Import) bool { return made.File != latest.File && made.Sources[0].AgentID == id }
	if found.NextCursor != "" || slices.ContainsFunc(found.Imports, isOtherFile) {
		return "Importer of " + latest.Sources[0].Name
	}
	return "Importer of " + cmp.Or(latest.File, "a table")
}

// author is Agent for the signer of something that cites a source.
func (v *visit) author(id assertion.AgentID, source assertion.Hash) *agent {
	a := v.Agent(id)
	a.source = cmp.Or(a.source, &source)
	return a
}

// cited returns the first of the named fields that a claim's source_metadata has as a text.
func cited(claim *v1.Assertion, fields ...string) string {
	var metadata map[string]any
	if json.Unmarshal(claim.SourceMetadata, &metadata) != nil {
		return ""
	}
	for _, field := range fields {
		if text, _ := metadata[field].(string); text != "" {
			return text
		}
	}
	return ""
}

// sourceTitle is the name of a claim's source, as in answers.
func (v *visit) sourceTitle(claim *v1.Assertion) string {
	name, _ := citation.OfClaim(claim, v.registeredSource(claim))
	return name
}

// registeredSource is what is known of a claim's source, or nil.
func (v *visit) registeredSource(claim *v1.Assertion) *v1.Source {
	source, known := v.sources[claim.SourceHash]
	if known {
		return source
	}

	detail, err := v.api.Get(v.ctx, claim.Hash, v.consistency()) // unlike the source's own route, this one omits its text
	if err == nil {
		source = detail.Source
	}
	v.sources[claim.SourceHash] = source
	return source
}

// signersOf returns the signers of one of an answer's sources, or nil if all its sources have the same.
func (v *visit) signersOf(a answer, source v1.AnswerSource) (signers []*agent) {
	if !citation.SignersDiffer(a.Answer) {
		return nil
	}
	for _, id := range source.Signers.List() {
		signers = append(signers, v.author(id, source.Hash))
	}
	return signers
}

// claimRow is a claim in a table.
type claimRow struct {
	*v1.Assertion
	Question      question
	Value         value
	Denies        bool
	Source, Quote string
	// Cited is as in v1.AnswerSource.
	Cited   string
	Authors []*agent
	// Against is what speaks against the claim.
	Against []string
}

func (v *visit) claimRow(claim *v1.Assertion) claimRow {
	row := claimRow{
		Assertion: claim, Question: question{claim.Subject, claim.Predicate},
		Value: v.value(claim.Predicate, claim.Object), Denies: qualifiers(claim).Denies,
		Quote: cited(claim, "quote", "quotation", "note"), Against: flaws(claim),
	}
	row.Source, row.Cited = citation.OfClaim(claim, v.registeredSource(claim))
	for _, signature := range claim.Signatures {
		row.Authors = append(row.Authors, v.author(signature.AgentID, claim.SourceHash))
	}
	if by := memories.CorrectedBy(claim); by != "" { // each correction has a key of its own, which has no name
		row.Authors[0].Name = by
	}
	return row
}

func (v *visit) claimRows(claims []v1.Assertion) []claimRow {
	rows := make([]claimRow, len(claims))
	for i := range claims {
		rows[i] = v.claimRow(&claims[i])
	}
	return rows
}

func qualifiers(claim *v1.Assertion) assertion.Qualifiers {
	return (&assertion.Assertion{SourceMetadata: claim.SourceMetadata}).Qualifiers()
}

// withdrawn says why answers leave a claim out, "" if they do not.
func withdrawn(claim *v1.Assertion) string {
	switch {
	case claim.Void:
		return "Void: its signing key was revoked"
	case claim.Superseded:
		return "Retracted or replaced"
	case claim.SourceRetracted:
		return "Its source was retracted"
	case claim.Review == assertion.ReviewPending.String():
		return "In quarantine"
	case claim.Review == assertion.ReviewRejected.String():
		return "Rejected in review"
	case claim.Lifecycle == assertion.Deprecated, claim.Lifecycle == assertion.Rejected:
		return claim.Lifecycle.String()
	case claim.SignatureValid != nil && !*claim.SignatureValid:
		return "Nobody owns its signing key"
	}
	return ""
}

// flaws lists what speaks against a claim by itself, whatever other claims say.
func flaws(claim *v1.Assertion) (found []string) {
	if why := withdrawn(claim); why != "" {
		found = append(found, why)
	}
	if claim.SignatureVersion == assertion.SignatureV1 {
		found = append(found, "The signature does not cover the value")
	}
	for _, f := range claim.Findings {
		found = append(found, findingText(f))
	}
	return slices.Compact(found)
}

package console

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/picture"
)

const (
	traceDepth  = 3
	shownFields = 12
	fieldLength = 300
)

type claimView struct {
	claimRow
	Detail *v1.AssertionDetail
	Fields []metadataField
	// Cut says that some text is not shown in full.
	Cut    bool
	Graph  *picture.Graph
	Votes  []v1.Vote
	Events []claimEvent
	// OlderEvents counts those that are not shown.
	OlderEvents int
}

type metadataField struct{ Name, Text, Link string }

// claimEvent is something that happened to a claim after it was stored.
type claimEvent struct {
	v1.Commit
	What, Reason string
	// Agent or Reviewer did it.
	Agent    *agent
	Reviewer string
	Other    *assertion.Hash
}

func (v *visit) claim() (*v1.AssertionDetail, error) {
	hash, err := v.hash(v1.HashOfClaim)
	if err != nil {
		return nil, err
	}
	claim, err := v.api.Get(v.ctx, hash, v.consistency())
	if err == nil && v.isInternal(&claim.Assertion) {
		return nil, internalRefusal()
	}
	return claim, err
}

func claimPage(v *visit) (*page, error) {
	claim, err := v.claim()
	if err != nil {
		return nil, err
	}
	trace, err := v.api.Trace(v.ctx, claim.Hash, traceDepth, client.Query{Consistency: v.consistency()})
	if err != nil {
		return nil, err
	}
	fields, events := metadataFields(claim.SourceMetadata), v.claimEvents(claim)
	view := claimView{
		claimRow: v.claimRow(&claim.Assertion), Detail: claim, Graph: v.provenance(trace),
		Events: first(rowsPerPage, events), OlderEvents: max(len(events)-rowsPerPage, 0),
		Votes: first(rowsPerPage, claim.Votes), Cut: len(fields) > shownFields,
	}
	for _, field := range first(shownFields, fields) {
		text, cut := excerpt(fieldLength, field.Text)
		view.Fields, view.Cut = append(view.Fields, metadataField{field.Name, text, webLink(field.Text)}), view.Cut || cut
	}
	if flaw := v.flawedPremise(claim.DerivedFrom, map[assertion.Hash]string{}); flaw != "" {
		view.Against = append(view.Against, flaw)
	}
	for _, vote := range view.Votes {
		v.Agent(vote.AgentID)
	}
	return &page{Template: "claim", Title: "Claim on " + view.Question.title(), Poll: livePoll, Data: view}, nil
}

// claimTextPage shows every text of a claim uncut.
func claimTextPage(v *visit) (*page, error) {
	claim, err := v.claim()
	if err != nil {
		return nil, err
	}
	view := claimView{Detail: claim, Fields: metadataFields(claim.SourceMetadata)}
	return &page{Template: "claim-text", Title: "Full text of claim " + claim.Hash.Short(), Data: view}, nil
}

// metadataFields lists source_metadata by name. What is not a text stays JSON.
func metadataFields(metadata json.RawMessage) (fields []metadataField) {
	var members map[string]json.RawMessage
	if json.Unmarshal(metadata, &members) != nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		field := metadataField{Name: name}
		if json.Unmarshal(members[name], &field.Text) != nil {
			field.Text = string(members[name])
		}
		fields = append(fields, field)
	}
	return fields
}

var supersessionVerbs = map[assertion.SupersessionType]string{
	assertion.Replaces: "Replaced",
	assertion.Refines:  "Refined",
	assertion.Retracts: "Retracted",
	assertion.Restores: "Restored",
}

// claimEvents are all events, newest first.
func (v *visit) claimEvents(claim *v1.AssertionDetail) (events []claimEvent) {
	for _, s := range slices.Concat(claim.Supersessions, claim.Restorations) {
		events = append(events, claimEvent{
			Commit: s.Commit, What: supersessionVerbs[s.Type], Reason: s.Reason, Agent: v.Agent(s.AgentID), Other: s.By,
		})
	}
	for _, t := range claim.Transitions {
		event := claimEvent{Commit: t.Commit, What: "Moved to " + t.Lifecycle.String(), Other: &t.Hash}
		if len(t.Signers) > 0 {
			event.Agent = v.Agent(t.Signers[0])
		}
		events = append(events, event)
	}
	for _, d := range claim.Decisions {
		event := claimEvent{Commit: d.Commit, What: "Rejected in review", Reason: d.Reason, Reviewer: v.KeyCalled(d.Reviewer)}
		if d.Approved {
			event.What = "Approved in review"
		}
		events = append(events, event)
	}
	slices.SortStableFunc(events, func(a, b claimEvent) int { return cmp.Compare(b.LogIndex, a.LogIndex) })
	return events
}

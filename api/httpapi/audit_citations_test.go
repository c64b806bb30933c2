package httpapi_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// responsesOfReads has the types that reads may answer with.
func responsesOfReads() []any {
	return []any{
		v1.TableRow{}, v1.AssertionDetail{}, v1.AdmissionStatus{}, v1.ConsistencyProof{}, v1.InclusionProof{}, v1.DecisionReport{}, v1.Epoch{},
		v1.ActsResponse{}, v1.AliasesResponse{}, v1.AnswerResponse{}, v1.AssertResponse{}, v1.AuditResponse{},
		v1.BatchResponse{}, v1.BlockCheckResponse{}, v1.BlocksResponse{}, v1.CheckpointResponse{}, v1.CircuitBreakersResponse{},
		v1.ConceptResponse{}, v1.ConflictsResponse{}, v1.ConstraintsResponse{}, v1.CorrectResponse{}, v1.DecidedResponse{}, v1.DecisionHistoryResponse{},
		v1.DecisionPreviewResponse{}, v1.DecisionResponse{}, v1.DecisionsResponse{}, v1.DescribeResponse{}, v1.DiffResponse{},
		v1.DirectoryResponse{}, v1.EraseResponse{}, v1.ErasuresResponse{}, v1.ExpiryResponse{}, v1.ExtractResponse{},
		v1.FeedResponse{}, v1.FindResponse{}, v1.FollowResponse{}, v1.ForgetResponse{}, v1.GoldResponse{},
		v1.HashResponse{}, v1.ImpactResponse{}, v1.ImportRecordsResponse{}, v1.ImportResponse{}, v1.ImportStepsResponse{},
		v1.ImportsResponse{}, v1.KeyChangeResponse{}, v1.KeyResponse{}, v1.KeysResponse{}, v1.LayeredResponse{},
		v1.LensesResponse{}, v1.LiftResponse{}, v1.LintResponse{}, v1.NodeKeysResponse{}, v1.PredicatesResponse{},
		v1.PrepareBatchResponse{}, v1.PrepareResponse{}, v1.QuarantineResponse{}, v1.QueryResponse{}, v1.RecurringResponse{},
		v1.RestoreResponse{}, v1.SchemaCheckResponse{}, v1.SignerCheckResponse{}, v1.SearchResponse{}, v1.SettingsResponse{}, v1.SignOutResponse{}, v1.SigningKeysResponse{},
		v1.SkepticResponse{}, v1.SourceResponse{}, v1.SourcesResponse{}, v1.SpellingsResponse{}, v1.StageResponse{},
		v1.SubjectsResponse{}, v1.TextResponse{}, v1.TraceResponse{}, v1.TrustResponse{}, v1.VerdictsResponse{},
	}
}

// notCited are the fields whose hashes an audit record leaves out. Any other hash is taken for that of a claim.
func notCited() []string {
	const noClaims = `SourceHash Source.Hash AnswerSource.Hash SourceStatus.Source ForgetResponse.Sources RuleScore.Source HashResponse.Hash
		Epoch Epoch.Hash Epoch.Supersedes Epoch.SupersededBy SupersededEpochs TrustHash TruthHash ComputedRef.Hash Supersession.Hash ErasedHash Vote.Hash Endorsement.Hash
		Import.ID ImportStep.Hash ImportStep.Import ImportStep.Source ImportsResponse.Edition
		Checkpoint.Root InclusionProof.Path ConsistencyProof.Path ReceiptStatement.Digest EvidenceHash`
	// These only refer to a claim, and tell nothing of what it says.
	const references = `ParentHash DerivedFrom Vote.AssertionHash Supersession.Superseded Supersession.By QuarantineReview.Claim ForgetRecord.Superseded
		ImportStep.Hashes Basis Settlement.Evidence Event.Erasure Event.Tombstone Voids TraceResponse.Edges`
	// These repeat what another field of their response has.
	const repeated = `Receipt.Evidence TraceResponse.Root TraceNode.Assertion ForgetResponse.OtherFacts`
	return strings.Fields(noClaims + " " + references + " " + repeated)
}

// hashField is one place of a hash in a type.
type hashField struct {
	path string
	// fill puts a hash there, and makes all that leads to it.
	fill func(v reflect.Value, h assertion.Hash)
}

// hashFields finds all places of hashes in a type. It enters a type that contains itself only once.
func hashFields(t reflect.Type, within []reflect.Type) (found []hashField) {
	below := func(inner reflect.Type, name string, fill func(v reflect.Value, fillInner func(reflect.Value))) {
		for _, f := range hashFields(inner, append(slices.Clone(within), t)) {
			found = append(found, hashField{name + f.path, func(v reflect.Value, h assertion.Hash) {
				fill(v, func(part reflect.Value) { f.fill(part, h) })
			}})
		}
	}

	switch {
	case t == reflect.TypeFor[assertion.Hash]():
		return []hashField{{"", func(v reflect.Value, h assertion.Hash) { v.Set(reflect.ValueOf(h)) }}}
	case t.Kind() == reflect.Struct && slices.Contains(within, t):
	case t.Kind() == reflect.Pointer:
		below(t.Elem(), "", func(v reflect.Value, fill func(reflect.Value)) {
			v.Set(reflect.New(t.Elem()))
			fill(v.Elem())
		})
	case t.Kind() == reflect.Slice:
		below(t.Elem(), "", func(v reflect.Value, fill func(reflect.Value)) {
			v.Set(reflect.MakeSlice(t, 1, 1))
			fill(v.Index(0))
		})
	case t.Kind() == reflect.Map:
		below(t.Elem(), "", func(v reflect.Value, fill func(reflect.Value)) {
			item := reflect.New(t.Elem()).Elem()
			fill(item)
			v.Set(reflect.MakeMap(t))
			v.SetMapIndex(reflect.Zero(t.Key()), item)
		})
	case t.Kind() == reflect.Struct:
		for i := range t.NumField() {
			field := t.Field(i)
			name := t.Name() + "." + field.Name
			if field.IsExported() && !slices.Contains(notCited(), name) && !slices.Contains(notCited(), field.Name) {
				below(field.Type, " "+name, func(v reflect.Value, fill func(reflect.Value)) { fill(v.Field(i)) })
			}
		}
	}
	return found
}

func TestARecordCitesEveryClaimThatAResponseCanHold(t *testing.T) {
	types := map[string]reflect.Type{}
	for _, response := range responsesOfReads() {
		types[reflect.TypeOf(response).Name()] = reflect.TypeOf(response)
	}

	bodies := []string{"TableRow"} // which is a line of a stream
	for _, route := range httpapi.ReadRoutes() {
		if route.Takes("consistency") {
			bodies = append(bodies, route.Bodies()...)
		}
	}
	slices.Sort(bodies)

	places, claim := 0, assertion.Hash{7}
	for _, body := range slices.Compact(bodies) {
		if types[body] == nil {
			t.Errorf("add %s to responsesOfReads", body)
			continue
		}

		for _, field := range hashFields(types[body], nil) {
			response := reflect.New(types[body])
			field.fill(response.Elem(), claim)
			places++
			if !slices.Contains(query.AppendCited(nil, response.Interface()), claim) {
				t.Errorf("the record does not cite%s", field.path)
			}
		}
	}
	if places < 50 {
		t.Errorf("only %d places for claims were found", places)
	}
}

package httpapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

func importsRoute() route {
	parse := func(c *call) query.ImportsRequest {
		q := &c.query
		req := query.ImportsRequest{Source: q.hash("source_hash"), Before: cursor(q, v1.ParsePosition), Limit: q.limit()}
		if k := c.key; k != nil {
			req.Rights = &v1.KeyRights{Write: auth.May(k, auth.Write), Review: auth.May(k, auth.Review), Admin: auth.May(k, auth.Admin),
				Describe: auth.May(k, auth.Describe) && k.SubjectPrefix == "", SubjectPrefix: k.SubjectPrefix,
				Name: k.Name, Sources: k.Sources, SourcePrefixes: k.SourcePrefixes, MaxClass: k.MaxClass, WriteOnly: k.WriteOnly}
		}
		if q.Has("unchanged_since") {
			req.UnchangedSince = new(uint64(q.number("unchanged_since", 0, 0, math.MaxInt)))
			if req.Source == nil {
				q.refuse(fault.Invalid("unchanged_since", "it is asked of one source", "give source_hash too"))
			}
		}
		return req
	}
	return readRoute(parse, query.Reader.Imports, route{
		path: "/v1/imports", access: auth.Read, writeOnly: ownSourcesByReader, scope: keptByReader, endpoint: "imports",
		weight: smallWeight, citesAll: always,
		id: "imports", tag: tagKnowledge, summary: "The imports, newest first",
		description: "Each comes with its state, its sources, and the editions that it made.",
		params: append([]paramDoc{
			{in: inQuery, name: "source_hash", schema: hashSchema, description: "Lists only what imports did to this source."},
			{in: inQuery, name: "unchanged_since", schema: `{"type":"integer","minimum":0}`,
				description: "A log index. Instead of listing imports, the answer says in `unchanged` whether the claims of `source_hash` are as they were then, apart from what the import of its latest edition did. It says no if it cannot tell."},
			cursorParam(),
		}, listParams()...),
		answers: []answerDoc{{http.StatusOK, "A page of imports.", v1.MediaJSON, "ImportsResponse"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeBadCursor},
	})
}

func importRoute() route {
	parse := func(c *call) query.ImportRequest {
		return query.ImportRequest{ID: c.hashInPath(), Source: c.query.hash("source_hash"), After: cursor(&c.query, v1.ParsePosition), Limit: c.query.limit()}
	}
	return readRoute(parse, query.Reader.Import, route{
		path: "/v1/imports/:hash", access: auth.Read, writeOnly: ownSourcesByReader, scope: keptByReader, endpoint: "imports",
		weight: smallWeight, citesAll: always,
		id: "readImport", tag: tagKnowledge, summary: "The signed steps of one import",
		params: append([]paramDoc{
			{in: inPath, name: "hash", schema: hashSchema, required: true, example: exampleStep().Import.String(), description: "The id of the import."},
			{in: inQuery, name: "source_hash", schema: hashSchema, description: "Lists only the steps on this source."},
			cursorParam(),
		}, listParams()...),
		answers: []answerDoc{{http.StatusOK, "A page of steps, in the order of the log.", v1.MediaJSON, "ImportResponse"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeBadCursor, v1.CodeNotFound},
	})
}

func recordImportRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/imports", access: auth.Write,
		id: "recordImport", tag: tagKnowledge, summary: "Record what an import did, make an edition, or undo a step",
		description: "Each step is signed by the signer of the claims that it is about (docs/reference/signing.md). A step may be sent again.",
		body:        entryBody("ImportStepsRequest", `{"steps":[`+exampleJSON(exampleStep())+`]}`),
		answers:     []answerDoc{{http.StatusOK, "All steps are stored.", v1.MediaJSON, "ImportStepsResponse"}},
		codes: slices.Concat(signedCodes(), bodyCodes(), writeCodes(), []string{assertion.CodeMissingField, assertion.CodeTooManyCombiningMarks,
			assertion.CodeImportStepInvalid, v1.CodeTargetNotFound, v1.CodeNotOwner, v1.CodeLaterEdition, v1.CodeStageClosed}),
		handler: recordImport,
	}
}

func recordImport(s *Server, c *call) error {
	if err := c.ready(); err != nil {
		return err
	}
	var body struct {
		Steps   []json.RawMessage  `json:"steps"`
		AsAdmin bool               `json:"as_admin"`
		Export  *v1.ImportedExport `json:"export"`
	}
	if err := strictBodyWithin(c, v1.MaxBatchBytes, &body, listLimit{"steps", v1.MaxImportSteps, assertion.CodeImportStepInvalid}); err != nil {
		return err
	}
	if body.Export != nil && len(body.Steps) > 0 {
		return &fault.Error{Code: assertion.CodeImportStepInvalid, Field: "export", Detail: "it comes with steps", Fix: "send each in a request of its own"}
	}
	if body.Export != nil {
		return recordExport(s, c, *body.Export)
	}
	if len(body.Steps) == 0 {
		return &fault.Error{Code: assertion.CodeImportStepInvalid, Field: "steps", Detail: "there are none", Fix: fmt.Sprintf("send 1 to %d", v1.MaxImportSteps)}
	}
	steps := make([]*assertion.ImportStep, len(body.Steps))
	for i, raw := range body.Steps {
		var err error
		if steps[i], err = assertion.DecodeImportStepJSON(raw); err != nil {
			return fault.InField(fmt.Sprintf("steps[%d]", i), err)
		}
	}
	answer, err := s.writer.RecordSteps(c.Request().Context(), c.writeRequest(), steps, body.AsAdmin)
	c.showQuota()
	if err != nil {
		return err
	}
	setIndex(c, answer.Index)
	return s.ok(c, answer)
}

func recordExport(s *Server, c *call, file v1.ImportedExport) error {
	answer, err := s.writer.RecordExport(c.Request().Context(), c.writeRequest(), file)
	if err != nil {
		return err
	}
	setIndex(c, answer.Index)
	return s.ok(c, answer)
}

func stageRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/imports/:hash", access: auth.Publish,
		id: "decideStage", tag: tagKnowledge, summary: "Publish or discard what was staged",
		description: "Claims, steps, aliases and descriptions that are sent with the header `X-Stage: ID` do not count until that stage is published, and then all at once. " +
			"The cluster finishes publishing without the client. Repeat the request while the state is `publishing`.",
		params:  []paramDoc{{in: inPath, name: "hash", schema: hashSchema, required: true, example: assertion.Hash{0x5a}.String(), description: "The id of the stage."}},
		body:    entryBody("StageRequest", `{"action":"note"}`),
		answers: []answerDoc{{http.StatusOK, "What has become of the stage so far.", v1.MediaJSON, "StageResponse"}},
		codes: slices.Concat(signedCodes(), bodyCodes(), writeCodes(), []string{assertion.CodeHashInvalid, assertion.CodeMissingField, assertion.CodeTooManyCombiningMarks,
			assertion.CodeImportStepInvalid, v1.CodeNotFound, v1.CodeStageClosed}),
		handler: decideStage,
	}
}

func decideStage(s *Server, c *call) error {
	id := c.hashInPath()
	if err := cmp.Or(c.ready(), c.query.err); err != nil {
		return err
	}
	body, err := stageRequest(c)
	if err != nil {
		return err
	}
	answer, err := s.writer.UpdateStage(c.Request().Context(), c.writeRequest(), id, body)
	if err != nil {
		return err
	}
	setIndex(c, answer.Index)
	return s.ok(c, answer)
}

// maxStageBases is as many as fit into a body, since each needs the hash of its source.
const maxStageBases = v1.MaxBatchBytes / (len(`{"source_hash":""},`) + 2*len(assertion.Hash{}))

func stageRequest(c *call) (req v1.StageRequest, err error) {
	var body struct {
		Action string `json:"action"`
		Bases  []struct {
			Source  *assertion.Hash `json:"source_hash"`
			Edition assertion.Hash  `json:"edition"`
		} `json:"bases"`
		Job   assertion.Hash   `json:"job"`
		Proof *json.RawMessage `json:"proof"`
	}
	if err := strictBodyWithin(c, v1.MaxBatchBytes, &body, listLimit{"bases", maxStageBases, assertion.CodeInvalidField}); err != nil {
		return req, err
	}
	req.Action, req.Job = body.Action, body.Job
	for i, basis := range body.Bases {
		if basis.Source == nil {
			return req, &fault.Error{Code: assertion.CodeMissingField, Field: fmt.Sprintf("bases[%d].source_hash", i), Detail: "it is missing", Fix: "name the source"}
		}
		req.Bases = append(req.Bases, assertion.Basis{Source: *basis.Source, Edition: basis.Edition})
	}
	if body.Proof == nil {
		return req, nil
	}
	if req.Proof, err = assertion.DecodeImportStepJSON(*body.Proof); err == nil {
		err = cmp.Or(req.Proof.Validate(), req.Proof.Verify())
	}
	if err != nil {
		return req, fault.InField("proof", err)
	}
	return req, nil
}

func importRecordsRoute() route {
	parse := func(c *call) query.ImportRequest {
		return query.ImportRequest{ID: c.hashInPath(), After: cursor(&c.query, v1.ParsePosition), Limit: c.query.limit()}
	}
	return readRoute(parse, query.Reader.ImportRecords, route{
		path: "/v1/imports/:hash/records", access: auth.Read, writeOnly: ownSourcesByReader, scope: keptByReader, endpoint: "imports",
		weight: smallWeight, citesAll: always,
		id: "readImportRecords", tag: tagKnowledge, summary: "What an import has stored beside its steps, or what a job owns",
		description: "Of a plain import, these are the claims that were sent with the header `X-Import: ID`. Of a stage, they are its aliases, descriptions and editions.",
		params: append([]paramDoc{
			{in: inPath, name: "hash", schema: hashSchema, required: true, example: exampleStep().Import.String(), description: "The id of the import or of the job."},
			cursorParam(),
		}, listParams()...),
		answers: []answerDoc{{http.StatusOK, "A page of records, in the order of the log.", v1.MediaJSON, "ImportRecordsResponse"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeBadCursor},
	})
}

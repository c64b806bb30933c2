package httpapi

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
)

// schemas are the components of the OpenAPI document. `make generate` generates them from the
// types of api/v1, and a test validates real answers against them.
//
//go:embed schemas.json
var schemas []byte

// The schemas of parameters that several routes share.
const (
	hashSchema      = `{"type":"string","pattern":"^[0-9a-f]{64}$"}`
	shortHashSchema = `{"type":"string","pattern":"^[0-9a-f]{6,64}$"}`
	nameSchema      = `{"type":"string","minLength":1}`

	shortHashOrPrefixSchema = `{"type":"string","pattern":"^([0-9a-f]{6,64}|.+\\*)$"}`
)

const (
	inQuery = "query"
	inPath  = "path"
)

type paramDoc struct {
	in, name, description string
	required              bool
	schema                string // JSON Schema
	example               string
	// hashOf is set for a hash in the path that may be short.
	hashOf v1.HashKind
	// orPrefix allows a prefix of names in place of that hash.
	orPrefix bool
	// repeated lets a query parameter be given several times; its schema is an array.
	repeated bool
}

type bodyDoc struct {
	description string
	// media and schemas are parallel; a schema is a component's name, or "" for
	// a text.
	media, schemas []string
	example        string // JSON
}

type answerDoc struct {
	status      int
	description string
	media       string
	schema      string // a component's name; "" for none
}

// object is a JSON object of the document. encoding/json sorts its names, so
// that the document is the same each time.
type object = map[string]any

// openAPI makes the document of routes.
func openAPI(routes []route, version string) ([]byte, error) {
	var components object
	if err := json.Unmarshal(schemas, &components); err != nil {
		return nil, fmt.Errorf("httpapi: schemas.json: %w", err)
	}
	if version == "" {
		version = "dev"
	}
	codes := byCode()
	paths := object{}
	for _, r := range routes {
		documented, err := r.render(codes)
		if err != nil {
			return nil, fmt.Errorf("httpapi: document %s %s: %w", r.method, r.path, err)
		}
		path := openAPIPath(r.path)
		item, ok := paths[path].(object)
		if !ok {
			item = object{}
			paths[path] = item
		}
		item[strings.ToLower(r.method)] = documented
	}
	return json.MarshalIndent(object{
		"openapi": "3.1.0",
		"info": object{
			"title": "StemeDB", "version": version,
			"description": "A replicated database of signed claims that may contradict each other. A lens chosen by the reader resolves the disagreement, and the disagreement is an answer too. Binary values are lower-case hexadecimal, times are unix seconds. In a request, null stands for an optional field that is left out, and integers have no fraction or exponent.",
			"license":     object{"name": "Apache-2.0", "identifier": "Apache-2.0"},
		},
		"servers": []object{{"url": "/"}},
		"tags": []object{
			{"name": tagClaims, "description": "Storing signed claims."},
			{"name": tagAnswers, "description": "Reading claims, resolved or not."},
			{"name": tagHistory, "description": "Where claims come from, what changed, and following changes."},
			{"name": tagKnowledge, "description": "What bears on claims: votes, epochs, sources, names."},
			{"name": tagTrust, "description": "How far agents are trusted."},
			{"name": tagKeys, "description": "Who may do what."},
			{"name": tagDefense, "description": "What the content defence keeps out of answers."},
			{"name": tagCluster, "description": "The state of node and cluster."},
			{"name": tagOperations, "description": "Probes, metrics and documentation."},
		},
		"paths": paths,
		"components": object{"schemas": components, "securitySchemes": object{
			"apiKey": object{"type": "apiKey", "in": "header", "name": v1.HeaderAPIKey},
			"bearer": object{"type": "http", "scheme": "bearer"},
		}},
	}, "", "  ")
}

// RoutePatterns returns the path of every route as OpenAPI writes it.
func RoutePatterns() (patterns []string) {
	for _, r := range routes() {
		patterns = append(patterns, openAPIPath(r.path))
	}
	return patterns
}

// openAPIPath turns /a/:b/* into /a/{b}/{path}.
func openAPIPath(path string) string {
	parts := strings.Split(path, "/")
	for i, part := range parts {
		if name, ok := strings.CutPrefix(part, ":"); ok {
			parts[i] = "{" + name + "}"
		}
		if part == "*" { // the rest of the path
			parts[i] = "{path}"
		}
	}
	return strings.Join(parts, "/")
}

// render documents a route. Where authentication is on, it demands a key.
func (r route) render(codes map[string]problemKind) (object, error) {
	if r.access != auth.Probe {
		r.codes = append(slices.Clone(r.codes), v1.CodeAPIKeyMissing, v1.CodeAPIKeyUnknown, v1.CodeAPIKeyRevoked, v1.CodeAPIKeyExpired,
			v1.CodeForbidden, v1.CodeOutOfScope, v1.CodeRateLimited, v1.CodeRecovering, v1.CodeStopping, v1.CodeNodeFailed)
	}
	switch r.access {
	case auth.Write, auth.Publish:
		r.codes = append(slices.Clone(r.codes), v1.CodeQuotaExceeded, v1.CodeCircuitOpen, v1.CodeWorkRequired, v1.CodeWorkInvalid, v1.CodeWorkReused, v1.CodeWorkStale)
	case auth.Read, auth.Status, auth.Review, auth.Describe, auth.Audit:
		r.codes = append(slices.Clone(r.codes), v1.CodeQuotaExceeded, v1.CodeCircuitOpen)
	}
	responses := object{}
	media := map[int]object{}
	for _, a := range r.answers {
		if media[a.status] == nil { // further answers of a status only add their media types
			media[a.status] = object{}
			responses[strconv.Itoa(a.status)] = object{"description": a.description, "content": media[a.status], "headers": answerHeaders()}
		}
		media[a.status][a.media] = content(a.media, a.schema, nil)
	}
	if err := r.renderProblems(responses, codes); err != nil {
		return nil, err
	}
	out := object{"operationId": r.id, "tags": []string{r.tag}, "summary": r.summary, "responses": responses}
	if r.access != auth.Probe {
		out["security"] = []object{{"apiKey": []string{}}, {"bearer": []string{}}}
		r.description = strings.TrimSpace(r.description + " With authentication on: the role " + r.access.Holders() + ".")
	}
	if r.description != "" {
		out["description"] = r.description
	}
	if len(r.params) > 0 {
		params := make([]object, len(r.params))
		for i, p := range r.params {
			params[i] = p.render()
		}
		out["parameters"] = params
	}
	if r.body != nil {
		media := object{}
		for i, name := range r.body.media {
			var example any
			if r.body.example != "" && name == v1.MediaJSON {
				example = json.RawMessage(r.body.example)
			}
			media[name] = content(name, r.body.schemas[i], example)
		}
		out["requestBody"] = object{"required": true, "description": r.body.description, "content": media}
	}
	return out, nil
}

// renderProblems adds one response per status of the problems that the route
// may have.
func (r route) renderProblems(responses object, codes map[string]problemKind) error {
	all := append(slices.Concat(r.codes, r.refusals()), v1.CodeInternal)
	slices.Sort(all)
	byStatus := map[int][]string{}
	for _, code := range slices.Compact(all) {
		k, known := codes[code]
		if !known {
			return fmt.Errorf("the code %q is not in the table of codes", code)
		}
		byStatus[k.status] = append(byStatus[k.status], code)
	}
	for status, list := range byStatus {
		responses[strconv.Itoa(status)] = object{
			"description": "Problem: `" + strings.Join(list, "`, `") + "`.",
			"content":     object{v1.MediaProblem: content(v1.MediaProblem, "Problem", nil)},
			"headers":     answerHeaders(),
		}
	}
	return nil
}

func (p paramDoc) render() object {
	out := object{"in": p.in, "name": p.name, "description": p.description, "schema": json.RawMessage(p.schema)}
	if p.required {
		out["required"] = true
	}
	if p.example != "" {
		out["example"] = p.typedExample()
	}
	return out
}

// typedExample is the example, which is written as in a URL, as a value of the
// parameter's type.
func (p paramDoc) typedExample() any {
	switch {
	case p.repeated:
		return []string{p.example}
	case strings.HasPrefix(p.schema, `{"type":"string"`):
		return p.example
	}
	return json.RawMessage(p.example)
}

func content(media, schema string, example any) object {
	out := object{}
	switch {
	case schema != "":
		out["schema"] = object{"$ref": "#/components/schemas/" + schema}
	case media == v1.MediaJSON:
		out["schema"] = object{"type": "object"}
	case media == v1.MediaBinary, media == v1.MediaTar, media == v1.MediaParquet, media == v1.MediaXLSX, media == v1.MediaClaims:
		out["schema"] = object{"type": "string", "format": "binary"}
	default:
		out["schema"] = object{"type": "string"}
	}
	if example != nil {
		out["example"] = example
	}
	return out
}

func answerHeaders() object {
	text := object{"type": "string"}
	return object{
		"Cache-Control":      object{"description": "Always no-store.", "required": true, "schema": object{"const": "no-store"}},
		v1.HeaderRequestID:   object{"description": "Names the request in logs.", "schema": text},
		v1.HeaderNode:        object{"description": "The node that answered.", "schema": text},
		v1.HeaderCluster:     object{"description": "The id of the cluster that answered.", "schema": text},
		v1.HeaderDatabase:    object{"description": "Names the database, also after a restore. Send it back, and any other database refuses the request.", "schema": text},
		v1.HeaderIndex:       object{"description": "The log index that the answer rests on.", "schema": text},
		v1.HeaderConsistency: object{"description": "The consistency of a read.", "schema": text},
	}
}

func openAPIRoute() route {
	return route{
		method: http.MethodGet, path: "/openapi.json", access: auth.Docs, handler: (*Server).serveOpenAPI,
		id: "openapi", tag: tagOperations, summary: "This document",
		answers: []answerDoc{{http.StatusOK, "An OpenAPI 3.1 document", v1.MediaJSON, ""}},
	}
}

func (s *Server) serveOpenAPI(c *call) error {
	body, err := s.openapi()
	if err != nil {
		return err
	}
	send(c, http.StatusOK, v1.MediaJSON, body)
	return nil
}

const (
	tagClaims     = "Claims"
	tagAnswers    = "Answers"
	tagHistory    = "History"
	tagKnowledge  = "Knowledge"
	tagTrust      = "Trust"
	tagKeys       = "Keys"
	tagDefense    = "Defence"
	tagCluster    = "Cluster"
	tagOperations = "Operations"
)

const positionSchema = `{"type":"string","pattern":"^[0-9]+([.][0-9]+)?$"}`

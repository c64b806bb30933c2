package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
)

func registerSourceRoute() route {
	return accept(v1.MaxSourceBytes, decoded(assertion.DecodeSourceJSON), route{
		path: "/v1/sources", access: auth.Write,
		id: "registerSource", tag: tagKnowledge, summary: "Describe a source",
		description: "What stands behind a `source_hash`. The newest description counts. With `content` the hash is that of the content.",
		body:        entryBody("SourceInput", `{"title": "Prescribing information", "uri": "fda://label/215256", "source_class": "Regulatory", "content": "Nausea 44%"}`),
		codes:       []string{assertion.CodeSourceInvalid, assertion.CodeSourceClassInvalid},
	})
}

func retractSourceRoute() route {
	return sourceStatusRoute(true, route{
		path: "/v1/sources/:hash/retract", id: "retractSource", summary: "Retract a source",
		description: "Every claim on the source, earlier and later ones, is left out of answers from now on; the past stays as it was known.",
	})
}

func reinstateSourceRoute() route {
	return sourceStatusRoute(false, route{
		path: "/v1/sources/:hash/reinstate", id: "reinstateSource", summary: "Take back the retraction of a source",
		description: "The claims on the source count again.",
	})
}

// sourceStatusRoute is what both have in common. They are unsigned, and change
// everybody's answers.
func sourceStatusRoute(retracted bool, r route) route {
	r.access, r.tag = auth.Admin, tagKnowledge
	r.params = []paramDoc{hashParamDoc(v1.HashOfSource)}
	r.body = entryBody("Reason", `{"reason": "fabricated data"}`)
	r.codes = []string{assertion.CodeSourceInvalid, v1.CodeTargetNotFound}
	return accept(v1.MaxAssertBytes, func(c *call, body []byte) (assertion.Entry, error) {
		hash := c.hashInPath()
		if c.query.err != nil {
			return nil, c.query.err
		}
		return assertion.DecodeSourceStatusJSON(body, hash, retracted)
	}, r)
}

func sourcesRoute() route {
	return read(planSources, route{
		path: "/v1/sources", access: auth.Read, endpoint: "sources",
		id: "sources", tag: tagKnowledge, summary: "The registered sources",
		params:  slices.Concat(listParams(), []paramDoc{cursorParam()}, pastParams()[1:]),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "SourcesResponse"}},
	})
}

func planSources(c *call) readPlan {
	limit := c.query.limit()
	after := c.query.hash("cursor")
	return func(r reader) (any, error) {
		hashes, err := r.view.Sources(after, limit+1)
		if err != nil {
			return nil, err
		}
		sources, err := fillPage(hashes, limit, r.knownSource)
		if err != nil {
			return nil, err
		}
		out := v1.SourcesResponse{Sources: dereferenced(sources), Index: r.index()}
		if len(sources) < len(hashes) {
			out.NextCursor = hashes[len(sources)-1].String()
		}
		return out, nil
	}
}

func sourceRoute() route {
	return read(planSource, route{
		path: "/v1/sources/:hash", access: auth.Read, endpoint: "source",
		id: "source", tag: tagKnowledge, summary: "One source with its content",
		params:  slices.Concat([]paramDoc{hashParamDoc(v1.HashOfSource)}, pastParams()[1:]),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "SourceResponse"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeNotFound},
	})
}

// planSource is GET /v1/sources/:hash. A source that nobody registered but that
// claims rest on is there too, without a description.
func planSource(c *call) readPlan {
	hash := c.hashInPath()
	return func(r reader) (any, error) {
		source, err := r.source(hash)
		if err != nil {
			return nil, err
		}
		return v1.SourceResponse{Source: *source, Index: r.index()}, nil
	}
}

func fromSource(h assertion.Hash, record *assertion.SourceRecord) v1.Source {
	out := v1.Source{Hash: h, Status: v1.SourceActive, Changes: make([]v1.SourceChange, len(record.Statuses))}
	for i, s := range record.Statuses {
		out.Changes[i] = v1.SourceChange{Status: v1.SourceActive, Reason: s.Entry.Reason, Authority: s.Authority, Commit: v1.FromCommit(s.Commit)}
		if s.Entry.Retracted {
			out.Changes[i].Status = v1.SourceRetracted
		}
		out.Status = out.Changes[i].Status
	}
	if registered := record.Source; registered != nil {
		s := registered.Entry
		commit := v1.FromCommit(registered.Commit)
		out.Registered, out.Registration = true, &commit
		out.URI, out.Title, out.SourceClass = s.URI, s.Title, &s.SourceClass
		out.Content, out.ContentBytes = s.Content, len(s.Content)
	}
	return out
}

func (r reader) source(h assertion.Hash) (*v1.Source, error) {
	record, err := r.view.Source(h)
	if err != nil {
		return nil, err
	}
	if record.Source == nil && len(record.Statuses) == 0 {
		claims, _, _, err := r.view.Claims(onSource(h), 1, v1.MaxScannedClaims)
		if err != nil {
			return nil, err
		}
		if len(claims) == 0 {
			return nil, &fault.Error{Code: v1.CodeNotFound, Field: "hash", Detail: "no source is registered under this hash and no claim rests on it",
				Fix: "check the hash; register it with POST /v1/sources"}
		}
	}
	source := fromSource(h, &record)
	return &source, nil
}

// knownSource is what is registered of a source, without its content; nil if
// nothing is.
func (r reader) knownSource(h assertion.Hash) (*v1.Source, error) {
	record, err := r.view.Source(h)
	if err != nil || record.Source == nil && len(record.Statuses) == 0 {
		return nil, err
	}
	source := fromSource(h, &record)
	source.Content = ""
	return &source, nil
}

// onSource selects every claim on a source, whatever its state.
func onSource(h assertion.Hash) assertion.Filter {
	return assertion.Filter{Source: &h, Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true}
}

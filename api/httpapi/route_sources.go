package httpapi

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/records"
)

func registerSourceRoute() route {
	return accept(v1.MaxSourceBytes, bodyDecoder(assertion.DecodeSourceJSON), route{
		path: "/v1/sources", access: auth.Write,
		id: "registerSource", tag: tagKnowledge, summary: "Describe a source",
		description: "What stands behind a `source_hash`. The newest description counts, but stored `content` stays. With `content` the hash is that of the content.",
		body:        entryBody("SourceInput", `{"title": "Prescribing information", "uri": "fda://label/215256", "source_class": "Regulatory", "content": "Nausea 44%"}`),
		codes:       []string{assertion.CodeSourceInvalid, assertion.CodeSourceClassInvalid, v1.CodeFormatTooLow},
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
	source := hashParamDoc(v1.HashOfSource)
	source.orPrefix, source.schema = true, shortHashOrPrefixSchema
	source.description += " Or a prefix of names that ends in `*`, percent-encoded, for all sources that have such a name so far."
	r.params = []paramDoc{source}
	r.body = entryBody("Reason", `{"reason": "fabricated data"}`)
	r.codes = []string{assertion.CodeSourceInvalid, v1.CodeTargetNotFound}
	return acceptBy(v1.MaxAssertBytes, func(c *call, body []byte) (*v1.AssertResponse, error) {
		prefix, isPrefix := c.prefixInPath("hash")
		source := query.SourceHash(prefix) // only lets the body be read
		if !isPrefix {
			source = c.hashInPath()
		}
		if c.query.err != nil {
			return nil, c.query.err
		}

		status, err := assertion.DecodeSourceStatusJSON(body, source, retracted)
		if err != nil {
			return nil, err
		}
		if isPrefix {
			return c.server.writer.SetStatusUnder(c.Request().Context(), c.writeRequest(), prefix, *status)
		}
		return c.server.writer.Put(c.Request().Context(), c.writeRequest(), status)
	}, r)
}

func sourcesRoute() route {
	return readRoute(parseSources, query.Reader.Sources, route{
		path: "/v1/sources", access: auth.Read, scope: keptByReader, endpoint: "sources",
		citesAll: always,
		id:       "sources", tag: tagKnowledge, summary: "The registered sources",
		params:  slices.Concat(listParams(), []paramDoc{cursorParam()}, pastParams()[1:]),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "SourcesResponse"}},
	})
}

func parseSources(c *call) query.SourcesRequest {
	return query.SourcesRequest{Limit: c.query.limit(), After: c.query.hash("cursor")}
}

func sourceRoute() route {
	return readRoute((*call).hashInPath, query.Reader.Source, route{
		path: "/v1/sources/:hash", access: auth.Read, writeOnly: ownSourceInPath, scope: keptByReader, endpoint: "source",
		weight: smallWeight, citesAll: always,
		id: "source", tag: tagKnowledge, summary: "One source with its content",
		params:  slices.Concat([]paramDoc{hashParamDoc(v1.HashOfSource)}, pastParams()[1:]),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "SourceResponse"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeNotFound},
	})
}

func impactRoute() route {
	return readRoute(parseImpact, records.Impact, route{
		path: "/v1/sources/:hash/impact", access: auth.Read, scope: keptByReader, endpoint: "impact",
		id: "impact", tag: tagKnowledge, summary: "What rests on a source",
		description: "The claims on the source, what is derived from them, and which answers would be others without it.",
		params:      slices.Concat([]paramDoc{hashParamDoc(v1.HashOfSource), lensParamDoc(), cursorParam()}, listParams()),
		answers:     []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "ImpactResponse"}},
		codes:       []string{assertion.CodeHashInvalid, v1.CodeNotFound, v1.CodeUnknownLens, v1.CodeBadCursor},
	})
}

func parseImpact(c *call) records.ImpactRequest {
	return records.ImpactRequest{Source: c.hashInPath(), Offset: c.query.offset(), Limit: c.query.limit(), Lens: c.query.lens(), TimeLimit: c.workLimit()}
}

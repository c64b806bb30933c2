package httpapi

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/records"
)

func subjectsRoute() route {
	return readRoute(parseSubjects, records.Subjects, route{
		path: "/v1/subjects", access: auth.Read, scope: prefixOfSubjects, endpoint: "subjects",
		weight: smallWeight, subjects: namesPrefix("prefix"), citesAll: always,
		id: "subjects", tag: tagAnswers, summary: "The subjects and their predicates",
		description: "`/v1/subjects/{name}` describes one subject, and `/v1/directory` lists the predicates with examples.",
		params: slices.Concat([]paramDoc{{in: inQuery, name: "prefix", schema: `{"type":"string"}`, example: "Sema", description: "What the subjects begin with."}},
			listParams(), []paramDoc{cursorParam()}),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "SubjectsResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func prefixOfSubjects(c *call) error { return checkOptionalPrefix(c, "prefix") }

func parseSubjects(c *call) records.SubjectsRequest {
	q := &c.query
	return records.SubjectsRequest{Prefix: cmp.Or(strings.TrimSuffix(unicode15.NFC(q.Get("prefix")), "*"), c.scope), Limit: q.limit(), Cursor: q.Get("cursor")}
}

func describeSubjectRoute() route {
	return readRoute(parseDescribe, find.Describe, route{
		path: "/v1/subjects/:name", access: auth.Read, scope: subjectInPath, endpoint: "describe",
		weight: smallWeight, subjects: namesPath,
		id: "describeSubject", tag: tagAnswers, summary: "Everything known of an entity",
		description: "Its aliases, the answer for each predicate, narrower subjects, and the questions that have it as a value. " +
			"`limit` and `cursor` page the three lists together. An unknown name gets empty lists and `did_you_mean`.",
		params: append([]paramDoc{{in: inPath, name: "name", schema: nameSchema, required: true, example: "Semaglutide",
			description: "Any name of the entity, percent-encoded."}}, briefParams()...),
		answers: []answerDoc{{http.StatusOK, "What is known.", v1.MediaJSON, "DescribeResponse"}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeBadCursor},
	})
}

// subjectInPath is the scope of a route whose path names the subject.
func subjectInPath(c *call) error {
	return c.checkInScope("name", c.Param("name"))
}

func parseDescribe(c *call) find.DescribeRequest {
	q := &c.query
	f := assertion.Filter{Subject: unicode15.NFC(c.Param("name"))}
	if f.Subject == "" || !utf8.ValidString(f.Subject) || strings.ContainsRune(f.Subject, 0) {
		q.refuse(fault.Invalid("name", "not the name of a subject", "give a percent-encoded UTF-8 name, or see /v1/directory"))
	}
	q.narrow(&f)
	return find.DescribeRequest{Ask: q.askOf(f), Lens: q.lens(), Window: q.window(), OnReferrers: func() { c.followedReferences = true }}
}

func conceptRoute() route {
	return readRoute(parseConcept, query.Reader.Concept, route{
		path: "/v1/concepts/*", access: auth.Read, scope: conceptInPath, endpoint: "concepts",
		weight: smallWeight, subjects: namesPath, citesAll: always, searchesToSuggest: true,
		id: "concept", tag: tagKnowledge, summary: "One entity: its names, predicates and place",
		description: "The path may be a concept path (`scheme://a/b`) or any name.",
		params: slices.Concat([]paramDoc{{in: inPath, name: "path", schema: nameSchema, required: true, example: "Semaglutide", description: "The name."}},
			pastParams()[1:]),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "ConceptResponse"}},
		codes:   []string{v1.CodeNotFound},
	})
}

func conceptInPath(c *call) error { return c.checkInScope("path", c.Param("*")) }

// parseConcept takes everything after the slash as the name, so that scheme://a/b needs no escaping.
func parseConcept(c *call) string {
	name := unicode15.NFC(c.Param("*"))
	if name == "" {
		c.query.refuse(fault.Invalid("path", "no name of a concept", "ask for /v1/concepts/scheme://a/b, or for a name"))
	}
	return name
}

func joinNamesRoute() route {
	return accept(v1.MaxAssertBytes, bodyDecoder(assertion.DecodeAliasJSON), route{
		path: "/v1/concepts/aliases", access: auth.Review, scope: checkedWhenStored,
		id: "alias", tag: tagKnowledge, summary: "Join two names of one entity",
		description: "Questions are read under all names of their subject, and values with either name are equal. A warning says if that " +
			"affects several predicates, or both values and subjects. With `predicate`, the alias only makes two values of that predicate equal. With `removed` the alias is taken back, and " +
			"`still_joined_by` says if others still join the names. Repeating an alias that a load has made keeps it from being ended by a later one.",
		body:  entryBody("AliasContent", `{"alias": "Ozempic", "canonical": "Semaglutide"}`),
		codes: []string{assertion.CodeAliasInvalid, v1.CodeFormatTooLow},
	})
}

func aliasBatchRoute() route {
	r := batchRoute()
	r.path, r.access, r.scope, r.handler = "/v1/concepts/aliases/batch", auth.Review, checkedWhenStored, storeBatch((*ingest.Writer).AliasBatch)
	r.params, r.codes = nil, append(batchCodes(), v1.CodeFormatTooLow)
	r.id, r.tag, r.summary = "aliasBatch", tagKnowledge, "Set or remove many aliases"
	r.description = "They are stored in order, and one that is refused does not touch the others. At most 1000 aliases and 8 MiB."
	r.body = &bodyDoc{description: "One alias per line, or a JSON array of aliases.", media: []string{v1.MediaNDJSON, v1.MediaJSON},
		schemas: []string{"", "AliasInputs"}, example: `[{"alias": "Ozempic", "canonical": "Semaglutide"}]`}
	return r
}

func aliasesRoute() route {
	return readRoute(parseAliases, query.Reader.Aliases, route{
		path: "/v1/concepts/aliases", access: auth.Read, scope: keptByReader, endpoint: "aliases",
		weight: smallWeight, citesAll: always,
		id: "aliases", tag: tagKnowledge, summary: "The aliases that hold",
		params: slices.Concat(listParams(), []paramDoc{cursorParam(), {in: inQuery, name: "newest_row", schema: `{"type":"string"}`,
			description: "The prefix of a job that matches records, which may be empty. Lists only one alias, which has the job's newest row key."},
			{in: inQuery, name: "predicate", schema: `{"type":"string"}`,
				description: "Lists the aliases that hold for only this predicate, or with `*` for any one predicate. Without it, only those that hold for all are listed."},
		}, pastParams()[1:]),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "AliasesResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseAliases(c *call) query.AliasesRequest {
	req := query.AliasesRequest{Limit: c.query.limit(), After: cursor(&c.query, query.ParseAliasCursor)}
	req.Predicate = unicode15.NFC(c.query.Get("predicate"))
	if req.Predicate != "" && c.query.Has("newest_row") {
		c.query.refuse(fault.Invalid("predicate", "the aliases of rows have no predicate", "leave out predicate or newest_row"))
	}
	if c.query.Has("newest_row") {
		req.NewestRow = new(c.query.Get("newest_row"))
	}
	return req
}

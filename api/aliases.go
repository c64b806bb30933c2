package api

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
)

func joinNamesRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeAliasJSON), route{
		path: "/v1/concepts/aliases", access: auth.Admin,
		id: "alias", tag: tagKnowledge, summary: "Join two names of one entity",
		description: "Questions are read under all names of their subject. With `removed` the names are parted again.",
		body:        entryBody("AliasContent", `{"alias": "Ozempic", "canonical": "Semaglutide"}`),
		codes:       []string{assertion.CodeAliasInvalid},
	})
}

func aliasesRoute() route {
	return read(planAliases, route{
		path: "/v1/concepts/aliases", access: auth.Read, endpoint: "aliases",
		id: "aliases", tag: tagKnowledge, summary: "The aliases that hold",
		params:  slices.Concat(listParams(), []paramDoc{cursorParam()}, pastParams()[1:]),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "AliasesResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func planAliases(c *call) readPlan {
	q := &c.query
	limit := q.limit()
	var after *assertion.Alias
	if q.Has("cursor") {
		raw, err := base64.RawURLEncoding.DecodeString(q.Get("cursor"))
		if err != nil || json.Unmarshal(raw, &after) != nil || after == nil {
			q.refuse(cluster.ErrBadCursor)
		}
	}
	return func(r reader) (any, error) {
		held, err := r.view.AliasPage(after, limit+1)
		if err != nil {
			return nil, err
		}
		out := v1.AliasesResponse{Index: r.index()}
		if out.Aliases, err = fillPage(fromAliases(held), limit, func(a v1.Alias) (v1.Alias, error) { return a, nil }); err != nil {
			return nil, err
		}
		if listed := len(out.Aliases); listed < len(held) {
			raw, err := json.Marshal(held[listed-1].Entry)
			if err != nil {
				return nil, err
			}
			out.NextCursor = base64.RawURLEncoding.EncodeToString(raw)
		}
		return out, nil
	}
}

func fromAliases(held []assertion.Recorded[*assertion.Alias]) []v1.Alias {
	out := make([]v1.Alias, len(held))
	for i, a := range held {
		out[i] = v1.Alias{Alias: *a.Entry, Commit: v1.FromCommit(a.Commit)}
	}
	return out
}

package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func layeredRoute() route {
	return read(parseLayered, query.Reader.Layered, route{
		path: "/v1/layered", access: auth.Read, scope: oneSubject, endpoint: "layered",
		id: "layered", tag: tagAnswers, summary: "The answer of each source class",
		description: "Each source class resolved on its own, strongest first; the winner of the strongest class with claims is that of the whole.",
		params:      slices.Concat(questionParams(), filterParams(), askParams(), receiptParam(), pastParams()),
		answers:     []answerDoc{{http.StatusOK, "The classes with claims.", v1.MediaJSON, "LayeredResponse"}},
	})
}

func parseLayered(c *call) query.Ask { return c.query.askForReceipt() }

package httpapi

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/history"
	"github.com/stemedb/stemedb/query/label"
)

func answerRoute() route {
	return withAnswerCache(readRoute(parseAnswer, answerWithSince, route{
		path: "/v1/answer", access: auth.Read, scope: oneSubject, endpoint: "answer",
		weight: smallWeight, subjects: namesSubject,
		id: "answer", tag: tagAnswers, summary: "The answer to a question",
		description: "The value or values that answer the question, their rivals, the sources behind each, what was true before, a verdict, and the reason. Every other route that answers a question gives the same answer.",
		params:      slices.Concat(questionParams(), []paramDoc{lensParamDoc()}, filterParams(), shortAskParams(), previouslyParam(), heldSinceParam(), receiptParam(), pastParams()),
		answers:     []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "AnswerResponse"}},
		codes:       []string{v1.CodeUnknownLens},
	}))
}

func parseAnswer(c *call) query.AnswerRequest {
	a := c.query.askForReceipt()
	a.OmitPrevious = !c.query.flag("previously", true)
	return query.AnswerRequest{Ask: a, Lens: c.query.lens(), Since: c.query.wantsSince()}
}

func answerWithSince(r query.Reader, req query.AnswerRequest) (*v1.AnswerResponse, error) {
	out, err := label.Answer(r, req)
	if err != nil || !req.Since || out.Answer.Verdict == v1.VerdictNone {
		return out, err
	}

	var since history.Since
	since.Want(&out.Answer.Held, assertion.Question{Subject: out.Answer.Subject, Predicate: out.Answer.Predicate})
	return out, since.Fill(r, req.Ask, req.Lens)
}

func heldSinceParam() []paramDoc {
	return []paramDoc{{in: inQuery, name: "since", schema: `{"type":"boolean","default":false}`, example: "false",
		description: "Adds to each answer since when this database has given its value, as `since`, or else the cause as `since_unknown`. It cannot be combined with `as_of`."}}
}

// wantsSince reads the parameter of heldSinceParam.
func (q *queryString) wantsSince() bool {
	wanted := q.flag("since", false)
	if wanted && q.Has("as_of") {
		q.refuse(fault.Invalid("since", "it goes by when things were stored, and as_of by when they were claimed", "leave out as_of, or use known_at"))
	}
	return wanted
}

func previouslyParam() []paramDoc {
	return []paramDoc{{in: inQuery, name: "previously", schema: `{"type":"boolean","default":true}`,
		description: "With false, the answer leaves out the values that held before and `did_you_mean`, which makes it quicker and smaller. Its value, verdict, sources and rivals stay the same."}}
}

func skepticRoute() route {
	return readRoute(parseSkeptic, query.Reader.Skeptic, route{
		path: "/v1/skeptic", access: auth.Read, scope: oneSubject, endpoint: "skeptic",
		weight: smallWeight, subjects: namesSubject,
		id: "skeptic", tag: tagAnswers, summary: "How contested a question is",
		description: "Every value of the question with its share of the support, and how much they disagree: `conflict_score` is the entropy of the shares over ln(values), `disagreement` is 1 − the largest share.",
		params:      slices.Concat(questionParams(), filterParams(), askParams(), receiptParam(), pastParams(), listParams()),
		answers:     []answerDoc{{http.StatusOK, "The values by falling share.", v1.MediaJSON, "SkepticResponse"}},
	})
}

func parseSkeptic(c *call) query.SkepticRequest {
	return query.SkepticRequest{Limit: c.query.limit(), Ask: c.query.askForReceipt()}
}

func layeredRoute() route {
	return readRoute(parseLayered, query.Reader.Layered, route{
		path: "/v1/layered", access: auth.Read, scope: oneSubject, endpoint: "layered",
		weight: smallWeight, subjects: namesSubject,
		id: "layered", tag: tagAnswers, summary: "The answer of each source class",
		description: "Each source class resolved on its own, strongest first; the winner of the strongest class with claims is that of the whole.",
		params:      slices.Concat(questionParams(), filterParams(), askParams(), receiptParam(), pastParams()),
		answers:     []answerDoc{{http.StatusOK, "The classes with claims.", v1.MediaJSON, "LayeredResponse"}},
	})
}

func parseLayered(c *call) query.Ask { return c.query.askForReceipt() }

func constraintsRoute() route {
	return readRoute(parseConstraints, query.Reader.Constraints, route{
		path: "/v1/constraints", access: auth.Read, scope: oneSubject, endpoint: "constraints",
		weight: smallWeight, subjects: namesSubject,
		id: "constraints", tag: tagAnswers, summary: "What a subject must use, must not use and requires",
		description: "Resolves the predicates `must_use`, `forbidden` and `requires` together: every thing they name with a verdict, reasons, and the conflict between them.",
		params: slices.Concat([]paramDoc{{in: inQuery, name: "subject", schema: nameSchema, required: true, example: "checkout-service", description: "Exact."}},
			filterParams(), askParams()[:1], pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "ConstraintsResponse"}},
	})
}

func parseConstraints(c *call) query.Ask { return c.query.askOf(c.query.subjectOnly()) }

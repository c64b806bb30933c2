package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/guard/limits"
)

// refusal is an error of the console's own, in words for the visitor.
type refusal struct {
	status  int
	message string
}

func (r *refusal) Error() string { return r.message }

func badRequest(format string, args ...any) error {
	return &refusal{http.StatusBadRequest, fmt.Sprintf(format, args...)}
}

func refuse(status int, message string) pageFunc {
	return func(*visit) (*page, error) { return nil, &refusal{status, message} }
}

type problemView struct {
	Status                        int
	Detail, Fix, Field, RequestID string
	Back                          string
	// Again is a form that can be sent again, or nil.
	Again *unsavedView
}

func explain(err error) problemView {
	if e, ok := errors.AsType[*client.Error](err); ok {
		p := forPeople(e.Problem, time.Now())
		return problemView{Status: p.Status, Detail: p.Detail, Fix: p.Fix, Field: p.Field, RequestID: p.RequestID}.inWords()
	}
	if e, ok := errors.AsType[*assertion.Error](err); ok {
		p := forPeople(v1.Problem{Detail: e.Detail, Fix: e.Fix}, time.Now())
		return problemView{Status: http.StatusBadRequest, Detail: p.Detail, Fix: p.Fix, Field: e.Field}.inWords()
	}
	if e, ok := errors.AsType[*limits.Refusal](err); ok {
		return problemView{Status: http.StatusTooManyRequests, Detail: e.Detail, Fix: e.Fix}
	}
	if e, ok := errors.AsType[*refusal](err); ok {
		return problemView{Status: e.status, Detail: e.message}
	}
	if e, ok := errors.AsType[*staleError](err); ok {
		return problemView{Status: http.StatusConflict, Detail: e.news}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return problemView{Status: http.StatusServiceUnavailable, Detail: "the node did not finish in time", Fix: tryAgain}
	}
	return problemView{Status: http.StatusServiceUnavailable, Detail: err.Error(), Fix: tryAgain}
}

// inWords spells out the name of the API's field that a problem is about. Only a complaint about the input
// needs to begin with it.
func (p problemView) inWords() problemView {
	if p.Field == "" {
		return p
	}

	spelt := words(p.Field)
	p.Detail, p.Fix = strings.ReplaceAll(p.Detail, p.Field, spelt), strings.ReplaceAll(p.Fix, p.Field, spelt)
	p.Field = ""
	if p.Status == http.StatusBadRequest {
		p.Field = spelt
	}
	return p
}

func problemPage(v *visit, err error) *page {
	if refused := v.Refused(); refused != nil { // its banner has the reason already
		return refused.withoutItsPage()
	}

	view, title := explain(err), "That did not work"
	switch view.Status {
	case http.StatusNotFound:
		title = "Not found"
	case http.StatusGone:
		title = "Erased"
	case http.StatusForbidden:
		title = "Not allowed"
	case http.StatusServiceUnavailable:
		title = "This node cannot answer now"
	}
	if v.r.Method == http.MethodPost {
		view.Back = v.Here()
	}
	return &page{Template: "problem", Title: title, Status: view.Status, Data: view}
}

package httpapi

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

func signOutPersonRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/admin/sign-outs", access: auth.Admin, handler: (*Server).signOutPerson,
		id: "signOutPerson", tag: tagKeys, summary: "End all sign-ins of a person",
		description: "Every console session that the person opened with single sign-on ends, on all nodes. " +
			"The person can sign in again as long as the identity provider and the rules allow it, and API keys that they created stay valid.",
		body:    &bodyDoc{description: "Who is signed out.", media: []string{v1.MediaJSON}, schemas: []string{"SignOutRequest"}, example: `{"person":"lee@example.com"}`},
		answers: []answerDoc{{http.StatusOK, "The sessions have ended.", v1.MediaJSON, "SignOutResponse"}},
		codes: slices.Concat(writeCodes(), bodyCodes(),
			[]string{assertion.CodeInvalidJSON, v1.CodeFormatTooLow, v1.CodeMinIndexNotReached, v1.CodeTooStale, v1.CodeTimeout}),
	}
}

func (s *Server) signOutPerson(c *call) error {
	var want v1.SignOutRequest
	if err := strictBody(c, &want); err != nil {
		return err
	}
	out, err := s.writer.SignOutPerson(c.waitContext(), c.writeRequest(), want)
	if err != nil {
		return err
	}
	setIndex(c, out.Index)
	return s.ok(c, out)
}

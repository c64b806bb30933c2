package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func succession(old, successor string) *assertion.Succession {
	s := &assertion.Succession{Timestamp: now - 10}
	s.Sign(claimtest.Key(old), claimtest.Key(successor))
	return s
}

func ownRevocation(key string) *assertion.Revocation {
	r := &assertion.Revocation{Timestamp: now - 10}
	r.Sign(claimtest.Key(key))
	return r
}

func TestKeysCannotActAsAdministrators(t *testing.T) {
	f := newFixture(t)
	unsigned, halfSigned, backdated := succession("x", "y"), succession("x", "y"), ownRevocation("x")
	unsigned.Signature, unsigned.SuccessorSignature = assertion.SignatureBytes{}, assertion.SignatureBytes{}
	halfSigned.SuccessorSignature = halfSigned.Signature
	backdated.After = &assertion.LogPoint{Index: 1}
	for _, c := range []struct {
		path string
		body any
		code string
	}{
		{"/v1/successions", unsigned, assertion.CodeUnsigned},
		{"/v1/successions", halfSigned, assertion.CodeSignatureInvalid},
		{"/v1/revocations", assertion.Revocation{AgentID: claimtest.Agent("x")}, assertion.CodeUnsigned},
		{"/v1/revocations", backdated, assertion.CodeUnknownField},
	} {
		if got := read[v1.Problem](t, f.do(http.MethodPost, c.path, text(t, c.body), jsonType), http.StatusBadRequest); got.Code != c.code {
			t.Errorf("%s with %s is refused with %s, want %s", c.path, text(t, c.body), got.Code, c.code)
		}
	}
}

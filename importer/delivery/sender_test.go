package delivery

import (
	"fmt"
	"net/http"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func problem(status int) *client.Error { return &client.Error{Problem: v1.Problem{Status: status}} }

func TestWhichErrorsRefuseOneRecordAndWhichStopTheImport(t *testing.T) {
	for status, want := range map[int]bool{
		http.StatusBadRequest: true, http.StatusForbidden: true, http.StatusConflict: true, http.StatusUnprocessableEntity: true,
		http.StatusUnauthorized: false, http.StatusPreconditionRequired: false, http.StatusTooManyRequests: false,
		http.StatusTemporaryRedirect: false, http.StatusInternalServerError: false, http.StatusServiceUnavailable: false,
	} {
		refusal, refused := RefusalOf(fmt.Errorf("send a record: %w", problem(status)))
		if refused != want || refusal.Status != status {
			t.Errorf("the status %d gives %v and %t, want %t", status, refusal, refused, want)
		}
	}
	for _, err := range []error{nil, client.ErrUnreachable} {
		if refusal, refused := RefusalOf(err); refused || refusal != nil {
			t.Errorf("%v counts as the refusal %v", err, refusal)
		}
	}
}

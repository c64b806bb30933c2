package main

import (
	"net/http"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestOnlyInvalidInputIsBlamedOnTheCaller(t *testing.T) {
	for _, c := range []struct {
		problem v1.Problem
		want    int
	}{
		{v1.Problem{Code: assertion.CodeInvalidField, Field: "timestamp"}, http.StatusBadRequest},
		{v1.Problem{Code: v1.CodeAPIKeyExpired, Field: v1.HeaderAPIKey, Status: http.StatusUnauthorized}, http.StatusServiceUnavailable},
		{v1.Problem{Code: v1.CodeOutOfScope, Field: "subject", Status: http.StatusForbidden}, http.StatusServiceUnavailable},
		{v1.Problem{Code: v1.CodeQuotaExceeded}, http.StatusServiceUnavailable},
	} {
		got := statusOf(&client.WriteError{Err: &client.Error{Problem: c.problem}})
		if got != c.want {
			t.Errorf("%s is answered with %d, want %d", c.problem.Code, got, c.want)
		}
	}
}

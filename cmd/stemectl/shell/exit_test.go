package shell

import (
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestExitCodes(t *testing.T) {
	for _, tc := range []struct {
		err  error
		want int
	}{
		{nil, ExitOK},
		{errors.New("x"), ExitError},
		{ErrUnhealthy, ExitUnhealthy},
		{fmt.Errorf("x: %w", Usage(errors.New("x"))), ExitUsage},
		{&client.Error{Problem: v1.Problem{Status: 404}}, ExitNotFound},
		{&client.Error{Problem: v1.Problem{Status: 400}}, ExitRefused},
		{fmt.Errorf("gave up: %w", &client.Error{Problem: v1.Problem{Status: 503}}), ExitUnavailable},
		{fmt.Errorf("x: %w", client.ErrUnreachable), ExitUnavailable},
		{fmt.Errorf("%w: 3", ErrPartial), ExitPartial},
	} {
		if got := ExitCode(tc.err); got != tc.want {
			t.Errorf("%v gives %d, want %d", tc.err, got, tc.want)
		}
	}
}

func TestAMissingNodeIsExplained(t *testing.T) {
	gone := httptest.NewServer(nil)
	gone.Close()
	c, err := client.New([]string{gone.URL}, client.WithAttempts(1))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_, err = c.Health(t.Context(), 0)
	if got := fmt.Sprint(WithAdvice(err)); !strings.Contains(got, "stemedb serve") {
		t.Errorf("no advice in %q", got)
	}
	if got := WithAdvice(client.ErrUnreachable).Error(); strings.Contains(got, "stemedb serve") {
		t.Errorf("a broken connection gets the advice %q", got)
	}
}

func TestAMissingAPIKeyIsExplainedForTheCommandLine(t *testing.T) {
	refusal := new(client.Error)
	refusal.Code = "api_key_missing"
	if got := WithAdvice(refusal).Error(); !strings.Contains(got, "STEMEDB_API_KEY") {
		t.Errorf("no advice in %q", got)
	}
}

package api_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestTheLimitsOfAHistory(t *testing.T) {
	f := newFixture(t)
	prompt := func(bytes int) string { return `{"role":"system","content":"` + strings.Repeat(`,\"`, bytes/3) + `"}` }
	for _, c := range []struct {
		fields string
		status int
		code   string
	}{
		{`"history":[]`, http.StatusOK, ""},
		{`"history":[` + prompt(2*v1.MaxAssertBytes) + `,"Hi"]`, http.StatusOK, ""},
		{`"history":[` + prompt(v1.MaxBatchBytes) + `]`, http.StatusRequestEntityTooLarge, v1.CodeBodyTooLarge},
		{`"history":[` + strings.Repeat(`{},`, 300_000) + `{}]`, http.StatusRequestEntityTooLarge, v1.CodeBodyTooLarge},
		{`"messages":[{"text":"` + strings.Repeat("x", v1.MaxAssertBytes) + `"}]`, http.StatusRequestEntityTooLarge, v1.CodeBodyTooLarge},
		{`"messages":[{"text":"Hi"}],"conversation":"trip"`, http.StatusBadRequest, assertion.CodeInvalidField},
		{`"history":["Hi"],"conversation":"` + strings.Repeat("x", 600) + `"`, http.StatusOK, ""},
	} {
		got := f.do(http.MethodPost, "/v1/texts/prepare", `{`+c.fields+`,"agent_id":"`+textAgent.String()+`"}`, jsonType)
		if got.Code != c.status || !strings.Contains(got.Body.String(), c.code) {
			t.Errorf("%.60s: %d %.200s", c.fields, got.Code, got.Body)
		}
	}
}

package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
)

func TestTheLimitsOfAHistory(t *testing.T) {
	f := newFixture(t)
	prompt := func(bytes int) string { return `{"role":"system","content":"` + strings.Repeat(`,\"`, bytes/3) + `"}` }
	for _, c := range []struct {
		fields string
		status int
		code   string
	}{
		{`"history":["Hi"],"utc_offset":90000`, http.StatusBadRequest, assertion.CodeInvalidField},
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

func TestAChatPaysOnlyForItsNewMessages(t *testing.T) {
	f := limited(t, limits.Config{Meter: limits.NewMeter()})
	key := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleWrite}).Secret
	history, left := "", uint64(limits.BaseQuota)
	for turn := range 4 {
		history += fmt.Sprintf(`,{"role":"user","content":"%d%s"}`, turn, strings.Repeat(" ", 2500))
		got := f.do(http.MethodPost, "/v1/texts/prepare", `{"conversation":"trip","history":[`+history[1:]+`],"agent_id":"`+textAgent.String()+`"}`, jsonType, key)
		for _, passage := range read[v1.TextResponse](t, got, http.StatusOK).Passages {
			stored := f.do(http.MethodPost, "/v1/assert", text(t, signed(&passage, "x")), jsonType, "X-API-Key: "+rootSecret)
			read[v1.AssertResponse](t, stored, http.StatusCreated)
		}
		left -= limits.QueryCost(1) + 3
		if shown := got.Header()[v1.HeaderQuotaRemaining]; fmt.Sprint(shown) != fmt.Sprint([]uint64{left}) {
			t.Errorf("after turn %d, %v units are left, want %d", turn+1, shown, left)
		}
	}
}

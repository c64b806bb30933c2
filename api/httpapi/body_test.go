package httpapi_test

import (
	"bytes"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

func TestListsAreCountedOnBothSidesOfTheirLimits(t *testing.T) {
	f := newFixture(t)
	for _, tc := range []struct {
		path, field, item, code string
		most                    int
	}{
		{"/v1/blocks/check", "claims", `{"subject":"a"}`, assertion.CodeInvalidField, v1.MaxBatchClaims},
		{"/v1/imports", "steps", `{}`, assertion.CodeImportStepInvalid, v1.MaxImportSteps},
		{"/v1/search", "vector", `1`, assertion.CodeVectorInvalid, assertion.MaxVectorLen},
		{"/v1/texts/prepare", "messages", `{}`, assertion.CodeInvalidField, v1.MaxPassages},
		{"/v1/texts/extract", "passages", `"` + assertion.Hash{1}.String() + `"`, assertion.CodeInvalidField, v1.MaxLimit},
	} {
		for _, items := range []int{tc.most, tc.most + 1} {
			body := `{"` + tc.field + `":[` + strings.Repeat(tc.item+",", items-1) + tc.item + `]}`
			answer := f.do(http.MethodPost, tc.path, body, jsonType).Body.String()
			tooMany := strings.Contains(answer, "items, more than") && strings.Contains(answer, `"code":"`+tc.code+`"`)
			if tooMany != (items > tc.most) {
				t.Errorf("%s with %d %s: %.300s", tc.path, items, tc.field, answer)
			}
		}
	}
}

func TestValuesAreBoundedAtAnyDepth(t *testing.T) {
	f := newFixture(t)
	values := "[" + strings.Repeat("0,", 500_000) + "0]"
	for _, tc := range []struct{ path, body, fix string }{
		{"/v1/predicates/check", `{"schemas":[{"allow":` + values + `}]}`, "send less"},
		{"/v1/imports", `{"steps":[{"hashes":` + values + `}]}`, "send less"},
		{"/v1/texts/prepare", `{"history":[{"parts":` + values + `}]}`, "name the conversation"},
	} {
		problem := refused(t, f.do(http.MethodPost, tc.path, tc.body, jsonType), http.StatusRequestEntityTooLarge, v1.CodeBodyTooLarge)
		if !strings.HasSuffix(problem.Detail, " values") || !strings.HasPrefix(problem.Fix, tc.fix) {
			t.Errorf("%s: %s; %s", tc.path, problem.Detail, problem.Fix)
		}
	}
}

func TestARequestGivesItsMemoryBack(t *testing.T) {
	budget := bodies.New(3 << 20)
	f := newFixture(t, func(c *httpapi.Config) { c.Bodies = budget })
	large := strings.Repeat(" ", 512<<10)
	for _, body := range []string{large + "{}", large + "{", large + large + large} {
		for _, path := range []string{"/v1/blocks/check", "/v1/assert/batch", "/v1/assert", "/v1/texts/prepare"} {
			f.do(http.MethodPost, path, body, jsonType)
			whole := bodies.Body{Reader: strings.NewReader(large), Length: -1, Sender: bodies.Named("test")}
			hold, err := budget.Read(t.Context(), new(bytes.Buffer), whole)
			if err != nil {
				t.Fatalf("after %s: %v", path, err)
			}
			hold.Release()
		}
	}
}

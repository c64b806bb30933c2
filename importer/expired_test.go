package importer

import (
	"context"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// expiredPast is a node that keeps every claim out.
type expiredPast struct{}

func (expiredPast) AssertBatchWithSources(_ context.Context, claims []*assertion.Assertion, _ map[assertion.Hash]string) (*v1.BatchResponse, error) {
	result := v1.BatchResult{Status: v1.StatusExists, WhyNot: &v1.WhyNot{Reason: v1.ReasonExpired, Detail: "its past has expired"}}
	return &v1.BatchResponse{Results: slices.Repeat([]v1.BatchResult{result}, len(claims))}, nil
}

func TestRowsThatExpiryKeepsOutAreReported(t *testing.T) {
	var warnings []string
	s, err := run1(t, twoColumns(), "s,v\na,1\nb,2\n", expiredPast{}, Options{Warned: func(message string) { warnings = append(warnings, message) }})
	if err != nil {
		t.Fatal(err)
	}
	if s.Retracted != 2 || len(warnings) != 1 || !strings.Contains(warnings[0], "its past has expired") {
		t.Errorf("the summary is %+v, with the warnings %q", s, warnings)
	}
}

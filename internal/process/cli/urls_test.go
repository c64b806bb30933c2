package cli

import (
	"slices"
	"testing"
)

func TestTheFlagComesBeforeTheVariableAndTheDefault(t *testing.T) {
	for _, test := range []struct {
		variable    string
		given, want []string
		origin      string
	}{
		{"", nil, []string{DefaultURL}, "the default"},
		{" , ", nil, []string{DefaultURL}, "the default"},
		{"http://a", nil, []string{"http://a"}, URLVariable},
		{"http://a, http://b,", nil, []string{"http://a", "http://b"}, URLVariable},
		{"http://a", []string{"http://b", "http://c"}, []string{"http://b", "http://c"}, "--url"},
	} {
		t.Setenv(URLVariable, test.variable)
		if got, origin := NodeURLs("--url", test.given); !slices.Equal(got, test.want) || origin != test.origin {
			t.Errorf("%q and the flags %v: %v from %s, want %v from %s", test.variable, test.given, got, origin, test.want, test.origin)
		}
	}
}

package v1_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
)

func TestAttribution(t *testing.T) {
	for _, c := range []struct{ name, key, want string }{
		{"", "", ""},
		{"Ada", "", `by "Ada"`},
		{"", "k1", "by key k1"},
		{"k1", "k1", "by key k1"},
		{"Ada", "k1", `by "Ada" with key k1`},
		{"key k2", "", `by "key k2"`},
		{`Ada" with key k2`, "k1", `by "Ada\" with key k2" with key k1`},
		{strings.Repeat("é", 41), "k1", `by "` + strings.Repeat("é", 40) + `"… with key k1`},
	} {
		if got := v1.Attribution(c.name, c.key); got != c.want {
			t.Errorf("%q, %q: %s, want %s", c.name, c.key, got, c.want)
		}
	}
}

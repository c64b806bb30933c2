package scope_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

func TestAScopeIsToldOfEveryKindThatIsItsOwn(t *testing.T) {
	story := indextest.NewStory(t, kindtest.Examples()...)
	forAll := strings.Fields("node_key erasure")
	forNoScope := strings.Fields("endorsement seeds trust truth clock api_key sign_out act tombstone horizon")
	for _, prefix := range []string{kindtest.Team, "other/", "nobody/"} {
		s, told := scope.New(t.Context(), story.Present(), prefix, new(scope.Cache)), map[assertion.Kind]bool{}
		for _, e := range story.Events(0) {
			tells, err := s.Tells(&e)
			if err != nil {
				t.Fatal(err)
			}
			told[e.Kind] = told[e.Kind] || tells
			if tells && e.Stated() != nil && !strings.HasPrefix(e.Stated().Subject, prefix) {
				t.Errorf("%s is told of a claim on %s", prefix, e.Stated().Subject)
			}
		}
		for _, k := range assertion.RecordKinds() {
			want := slices.Contains(forAll, k.String())
			switch prefix {
			case kindtest.Team:
				want = !slices.Contains(forNoScope, k.String())
			case "other/":
				want = want || slices.Contains(strings.Fields("assertion vote source_status revocation"), k.String())
			}
			if told[k] != want {
				t.Errorf("whether %s is told of a %s is %t", prefix, k, told[k])
			}
		}
	}
}

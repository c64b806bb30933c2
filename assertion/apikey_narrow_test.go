package assertion

import (
	"reflect"
	"testing"
)

func TestANarrowedKeyHasWhatBothStatesAllow(t *testing.T) {
	sources := func(names ...string) *[]string { return &names }
	const w = RoleWrite
	for name, tc := range map[string]struct{ key, other, want APIKey }{
		"demoted":         {APIKey{Role: RoleAdmin}, APIKey{Role: w, SubjectPrefix: "a/"}, APIKey{Role: w, SubjectPrefix: "a/"}},
		"promoted":        {APIKey{Role: w, SubjectPrefix: "a/", Sources: sources("x")}, APIKey{Role: RoleAdmin}, APIKey{Role: w, SubjectPrefix: "a/", Sources: sources("x")}},
		"another role":    {APIKey{Role: w, Sources: sources("x")}, APIKey{Role: RoleAuditor}, APIKey{Role: RoleReadOnly}},
		"one of two":      {APIKey{Role: RoleWriteAndReviewer}, APIKey{Role: RoleReviewer}, APIKey{Role: RoleReviewer}},
		"no common role":  {APIKey{Role: w}, APIKey{Role: RoleBackup}, APIKey{Role: w, Revoked: true}},
		"a longer prefix": {APIKey{Role: w, SubjectPrefix: "a/"}, APIKey{Role: w, SubjectPrefix: "a/b"}, APIKey{Role: w, SubjectPrefix: "a/b"}},
		"another prefix":  {APIKey{Role: w, SubjectPrefix: "a/"}, APIKey{Role: w, SubjectPrefix: "b/c"}, APIKey{Role: w, SubjectPrefix: "a/", Revoked: true}},
		"some sources":    {APIKey{Role: w, Sources: sources("x", "y")}, APIKey{Role: w, Sources: sources(SourceNamed("y").String(), "z")}, APIKey{Role: w, Sources: sources("y")}},
		"other sources":   {APIKey{Role: w, Sources: sources("x")}, APIKey{Role: w, Sources: sources("z")}, APIKey{Role: w, Sources: sources("x"), Revoked: true}},
		"under a prefix": {APIKey{Role: w, Sources: sources("t/*", "u/1"), SourcePrefixes: true}, APIKey{Role: w, Sources: sources("t/1", "t/a*", "u/*", "v*"), SourcePrefixes: true},
			APIKey{Role: w, Sources: sources("u/1", "t/1", "t/a*"), SourcePrefixes: true}},
		"a literal star":  {APIKey{Role: w, Sources: sources("t/*"), SourcePrefixes: true}, APIKey{Role: w, Sources: sources("t/*")}, APIKey{Role: w, Sources: sources(SourceNamed("t/*").String())}},
		"a weaker class":  {APIKey{Role: w, MaxClass: new(Regulatory)}, APIKey{Role: w, MaxClass: new(Observational)}, APIKey{Role: w, MaxClass: new(Observational)}},
		"a bound agent":   {APIKey{Role: w}, APIKey{Role: w, AgentID: &AgentID{1}}, APIKey{Role: w, AgentID: &AgentID{1}}},
		"no more reading": {APIKey{Role: RoleAdmin}, APIKey{Role: w, WriteOnly: true}, APIKey{Role: w, WriteOnly: true}},
		"only reading":    {APIKey{Role: w, WriteOnly: true}, APIKey{Role: RoleReadOnly}, APIKey{Role: w, WriteOnly: true, Revoked: true}},
		"bounds":          {APIKey{Role: w, RatePerSecond: 5, QuotaPerHour: 9}, APIKey{Role: w, ExpiresAt: 7, QuotaPerHour: 3}, APIKey{Role: w, ExpiresAt: 7, RatePerSecond: 5, QuotaPerHour: 3}},
		"revoked":         {APIKey{Role: w, Name: "a"}, APIKey{Role: w, Name: "b", Secret: Hash{1}, Revoked: true}, APIKey{Role: w, Name: "a", Revoked: true}},
	} {
		if got := tc.key.NarrowedTo(&tc.other); !reflect.DeepEqual(got, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
		if got := tc.key.NarrowedTo(&tc.key); !reflect.DeepEqual(got, tc.key) {
			t.Errorf("%s: narrowed to itself it is %+v", name, got)
		}
	}
}

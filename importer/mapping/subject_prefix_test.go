package mapping

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestASubjectGetsItsPrefixOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		prefix := rapid.StringMatching(`[a$1.(\\é]{1,4}[/:]`).Draw(t, "prefix")
		subject := rapid.StringMatching(`[b$=*][b /]{0,4}`).Filter(func(s string) bool { return !strings.HasPrefix(s, prefix) }).Draw(t, "subject")
		m := Mapping{SubjectColumn: "id"}.WithSubjectPrefix("old/").WithSubjectPrefix(prefix)
		r, err := parseRule(m.Fields[m.SubjectColumn].Normalize[0])
		if err != nil || CheckSubjectPrefix(prefix) != nil {
			t.Fatal(err, CheckSubjectPrefix(prefix))
		}
		if once := r.apply(" " + subject); once != prefix+subject || r.apply(once) != once || strings.TrimSpace(r.apply(" ")) != "" {
			t.Fatalf("got %q, then %q, and %q for a blank", once, r.apply(once), r.apply(" "))
		}
		if plain, cut := m.CutSubjectPrefix(); cut != prefix || plain.SubjectColumn != "id" || len(plain.Fields) > 0 {
			t.Fatalf("without %q the mapping is %+v", cut, plain)
		}
	})
	for _, prefix := range []string{"legal/*", "team=a/", " legal/"} {
		if CheckSubjectPrefix(prefix) == nil {
			t.Errorf("%q is accepted", prefix)
		}
	}
}

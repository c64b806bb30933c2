package assertion

import "testing"

// Blocks hold these hashes, so a build with a later Go must find the same words in a name.
func TestNamesAreFoldedByUnicode15(t *testing.T) {
	for _, c := range []struct{ name, folded string }{
		{"Jane \U0001fae9 Doe", "janedoe"},           // an emoji of Unicode 16
		{"Jane \U0001f600 Doe", "jane\U0001f600doe"}, // an old one
		{"Jane\U0001ccd6Doe", "janedoe"},             // later, this is a form of A
		{"Jane Doe\ua7cb", "janedoe"},                // later, this is the capital of the next
		{"Jane Doe\u0264", "janedoe\u0264"},
		{"Иван\u0897ов", "иванов"},
	} {
		want := NameHash{Hash: hashContent(nameContext, []byte(c.folded)), Length: len(c.folded)}
		if got := HashName(c.name); got != want {
			t.Errorf("%+q is not hashed as %+q", c.name, c.folded)
		}
	}
}

package citation_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/citation"
)

func hashOf(name string) assertion.Hash { return blake3.Sum256([]byte(name)) }

func TestAClaimIsSaidToCiteOnlyWhatItHasSigned(t *testing.T) {
	blog, fits, long := hashOf("blog"), strings.Repeat("é", 300), strings.Repeat("é", 301)
	for _, c := range []struct {
		about       string
		source      assertion.Hash
		metadata    string
		registered  *v1.Source
		name, cited string
	}{
		{"its own name", blog, "", &v1.Source{Title: "blog"}, "blog", ""},
		{"no name", blog, "", nil, blog.Short(), ""},
		{"a title in the claim", blog, `{"title":"label"}`, &v1.Source{Title: "blog"}, "label", "blog"},
		{"a registered title", blog, "", &v1.Source{Title: "label", Cited: "blog"}, "label", "blog"},
		{"a title beside its URI", blog, "", &v1.Source{Title: "label", URI: "blog"}, "label", "blog"},
		{"a name in the metadata", blog, `{"title":"label","url":"blog"}`, nil, "label", "blog"},
		{"a false name in the metadata", blog, `{"source":"label"}`, nil, "label", blog.Short()},
		{"a false name from the node", blog, "", &v1.Source{Title: "label", Cited: "label"}, "label", blog.Short()},
		{"a name that looks alike", blog, `{"title":"bl\u043eg"}`, &v1.Source{Title: "blog"}, "bl\u043eg", "blog"},
		{"the hash of another source", blog, fmt.Sprintf(`{"title":%q}`, hashOf("label").Short()), nil, hashOf("label").Short(), blog.Short()},
		{"a text without a name", blog, fmt.Sprintf(`{"source":"text %s"}`, assertion.TextID(blog)), nil, "text " + assertion.TextID(blog), ""},
		{"a long name that is shown cut", hashOf(long), fmt.Sprintf(`{"source":%q}`, long), nil, fits + "…", ""},
		{"the longest name", hashOf(fits), "", &v1.Source{Title: "label", URI: fits}, "label", fits},
		{"a longer name", hashOf(long), "", &v1.Source{Title: "label", URI: long}, "label", fits + "…"},
	} {
		name, cited := citation.OfClaim(&v1.Assertion{SourceHash: c.source, SourceMetadata: []byte(c.metadata)}, c.registered)
		if name != c.name || cited != c.cited {
			t.Errorf("%s: %q, cited %q; want %q, cited %q", c.about, name, cited, c.name, c.cited)
		}
	}
}

func TestAClaimFromATextCitesItsName(t *testing.T) {
	content := hashOf("the words of the text")
	for title, want := range map[string]string{"": "", "label": "chat"} {
		metadata := fmt.Sprintf(`{"source":"chat","text":%q,"title":%q}`, assertion.TextID(content), title)
		claim := &v1.Assertion{SourceHash: content, SourceMetadata: []byte(metadata), DerivedFrom: []assertion.Hash{{1}}}
		if _, cited := citation.OfClaim(claim, nil); cited != want {
			t.Errorf("with the title %q, it cites %q, want %q", title, cited, want)
		}
	}
}

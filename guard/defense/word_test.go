package defense

import (
	"testing"

	"pgregory.net/rapid"
)

func TestASCIIWordsAreReadLikeAllOthers(t *testing.T) {
	tokens := rapid.StringMatching(`[a-zA-Z0-9]{1,12}|[aAb1]{1,12}|[a-zA-Z0-9]{60,70}`)
	rapid.Check(t, func(t *rapid.T) {
		token := tokens.Draw(t, "token")
		var got, want word
		got.readASCII(token)
		want.readUnicode(token)
		if got != want {
			t.Fatalf("got %+v, want %+v", got, want)
		}
	})
}

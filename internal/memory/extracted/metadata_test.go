package extracted

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestOnlyADerivedClaimHasTheseFields(t *testing.T) {
	const all = `{"stemedb:lasting":true,"stemedb:speaker":"Ada","stemedb:witnessed":true}`
	for _, c := range []struct {
		metadata string
		from     []assertion.Hash
		want     bool
	}{{all, []assertion.Hash{{1}}, true}, {all, nil, false}, {`{"quote":` + all + `}`, []assertion.Hash{{1}}, false}} {
		claim := &assertion.Assertion{SourceMetadata: []byte(c.metadata), DerivedFrom: c.from}
		named := SpeakerIn(Speaker(claim), "chat") == "Ada in chat"
		if Lasting(claim) != c.want || Witnessed(claim) != c.want || named != c.want {
			t.Errorf("%+v", c)
		}
	}
}

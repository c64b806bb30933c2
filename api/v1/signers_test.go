package v1_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestSignersAreAnArrayInJSONAndKeepASourceComparable(t *testing.T) {
	var agents []assertion.AgentID
	for i := range assertion.MaxSignatures + 1 {
		sent := v1.AnswerSource{Wrote: assertion.Number(1), Signers: v1.SignersOf(agents...)}
		text, err := json.Marshal(sent)
		if err != nil {
			t.Fatal(err)
		}

		var plain struct{ Signers []assertion.AgentID }
		if err := json.Unmarshal(text, &plain); err != nil || !slices.Equal(plain.Signers, agents) {
			t.Errorf("%d signers are sent as %s: %v", i, text, err)
		}
		if strings.Contains(string(text), "signers") != (i > 0) {
			t.Errorf("%d signers are sent as %s", i, text)
		}

		var received v1.AnswerSource
		if err := json.Unmarshal(text, &received); err != nil || received != sent || !slices.Equal(received.Signers.List(), agents) {
			t.Errorf("%+v is received as %+v: %v", sent, received, err)
		}
		agents = append(agents, assertion.AgentID{0xf0 - byte(i), 31: 1})
	}

	var signers v1.Signers
	if err := json.Unmarshal([]byte(`["no id"]`), &signers); err == nil {
		t.Errorf("a text that is no id is read as %q", signers)
	}
}

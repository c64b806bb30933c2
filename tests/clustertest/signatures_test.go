package clustertest

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestANodeStoresOnlyWhatIsSoundlySigned(t *testing.T) {
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	n := c.Nodes[0]

	for _, row := range []struct {
		name  string
		spoil func(*assertion.Assertion)
		want  string
	}{
		{"a changed signature", func(a *assertion.Assertion) { forged(a) }, assertion.CodeSignatureInvalid},
		{"a changed claim", func(a *assertion.Assertion) { a.Subject += "x" }, assertion.CodeSignatureInvalid},
		{"a bad signature beside a good one", func(a *assertion.Assertion) {
			a.Sign(claimtest.Key(9), a.Timestamp)
			forged(a)
		}, assertion.CodeSignatureInvalid},
		{"no signature", func(a *assertion.Assertion) { a.Signatures = a.Signatures[:0] }, assertion.CodeUnsigned},
		{"a signature of zeros by a key of zeros", func(a *assertion.Assertion) {
			clear(a.Signatures[0].AgentID[:])
			clear(a.Signatures[0].Signature[:])
		}, assertion.CodeAgentOwnerless},
	} {
		claim := claimtest.Claim(0)
		row.spoil(claim)
		if got := post(t, n, "", claim, nil); got != row.want {
			t.Errorf("%s: %q, want %q", row.name, got, row.want)
		}
	}

	c.MustHold(n, client.Consistency{}, c.Write(1, 1))
	if got := c.MustStatus(n).AssertionsCount; got != 1 {
		t.Errorf("the node has %d claims, and one was sound", got)
	}
}

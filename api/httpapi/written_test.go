package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func agentNumber(n int) assertion.AgentID { return assertion.AgentID{byte(n >> 8), byte(n)} }

func signedBy(agents ...int) *assertion.Assertion {
	claim := new(assertion.Assertion)
	for _, n := range agents {
		claim.Signatures = append(claim.Signatures, assertion.Signature{AgentID: agentNumber(n)})
	}
	return claim
}

func TestAWriteNamesTheSignersOfWhatMayBeStored(t *testing.T) {
	correction := &assertion.Correction{Claim: signedBy(1), Supersessions: []*assertion.Supersession{{AgentID: agentNumber(2)}}}
	for name, tc := range map[string]struct {
		entry   assertion.Entry
		outcome cluster.Outcome
		err     error
		signers []int // nil if nothing was stored
	}{
		"a claim":              {signedBy(1, 2), cluster.Created, nil, []int{1, 2}},
		"a quarantined claim":  {&assertion.Admitted{Entry: signedBy(1)}, cluster.Quarantined, nil, []int{1}},
		"a co-signature":       {signedBy(2), cluster.Cosigned, nil, []int{2}},
		"a correction":         {&assertion.Admitted{Entry: correction}, cluster.Created, nil, []int{1, 2}},
		"a transaction":        {&assertion.Transaction{Claims: []*assertion.Assertion{signedBy(1), signedBy(2)}}, cluster.Created, nil, []int{1, 2}},
		"a vote":               {&assertion.Vote{AgentID: agentNumber(3)}, cluster.Created, nil, []int{3}},
		"an unsigned record":   {&assertion.Source{}, cluster.Created, nil, []int{}},
		"a claim sent again":   {signedBy(1), cluster.Exists, nil, nil},
		"a refused claim":      {signedBy(1), cluster.Revoked, nil, nil},
		"no leader":            {signedBy(1), 0, cluster.ErrNoLeader, nil},
		"an unknown outcome":   {signedBy(1), 0, cluster.ErrOutcomeUnknown, []int{1}},
		"a client that leaves": {signedBy(1), 0, context.Canceled, []int{1}},
	} {
		var result cluster.WriteResult
		if tc.err == nil {
			result = cluster.WriteResult{Index: 7, Results: []cluster.Result{{Outcome: tc.outcome}}}
		}
		var want written
		if tc.signers != nil {
			want.index = result.Index
		}
		for _, n := range tc.signers {
			want.signers = append(want.signers, agentNumber(n))
		}

		var got written
		got.Wrote([]assertion.Entry{tc.entry}, result, tc.err)
		if got.index != want.index || !slices.Equal(got.signers, want.signers) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}

// A kind that exists only in commands may carry signed records, which assertion.Signers does not look into.
func TestEveryKindOfCommandShowsItsSigners(t *testing.T) {
	unwrapped := []assertion.Kind{assertion.KindAdmitted, assertion.KindCorrection, assertion.KindTransaction}
	unsigned := []assertion.Kind{assertion.KindSettlements, assertion.KindPublication, assertion.KindExpiry}
	known := slices.Concat(assertion.RecordKinds(), unwrapped, unsigned)
	for kind := assertion.KindAssertion; kind.Known(); kind++ {
		if !slices.Contains(known, kind) {
			t.Errorf("if the kind %s carries signed records, add it to written.addSigners; then list it here", kind)
		}
	}
}

func TestManySignersAreSpreadOverBoundedLines(t *testing.T) {
	for count, wantLines := range map[int]int{0: 1, 1: 1, signersPerLine: 1, signersPerLine + 1: 2, 10 * signersPerLine: 10} {
		var w written
		for n := range 2 * count {
			w.Wrote([]assertion.Entry{signedBy(n % count)}, cluster.WriteResult{}, cluster.ErrOutcomeUnknown)
		}
		var log strings.Builder
		w.log(t.Context(), slog.NewJSONHandler(&log, nil), slog.LevelInfo, []slog.Attr{slog.String("api_key", "k")})

		lines := slices.Collect(strings.Lines(log.String()))
		var got, want []assertion.AgentID
		for i, text := range lines {
			var line struct {
				Msg     string
				Key     string `json:"api_key"`
				Signers []assertion.AgentID
				More    int `json:"more_signers"`
			}
			if err := json.Unmarshal([]byte(text), &line); err != nil {
				t.Fatal(err)
			}
			got = append(got, line.Signers...)
			if line.Key != "k" || line.More != count-len(got) || (line.Msg == "request") != (i == 0) || len(text) > 2500 {
				t.Errorf("%d signers, line %d: %s", count, i, text)
			}
		}
		for n := range count {
			want = append(want, agentNumber(n))
		}
		if len(lines) != wantLines || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%d signers: %d lines name %d", count, len(lines), len(got))
		}
	}
}

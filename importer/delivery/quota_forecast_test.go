package delivery

import (
	"context"
	"encoding/binary"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// quotaNode knows the statuses of some agents. Any other agent is a newcomer to it.
type quotaNode struct {
	newcomer v1.AdmissionStatus
	known    map[assertion.AgentID]v1.AdmissionStatus
	// failure answers every request after the number that succeed.
	failure error
	succeed int
	asked   []assertion.AgentID
}

func (n *quotaNode) AdmissionStatus(_ context.Context, agent assertion.AgentID) (*v1.AdmissionStatus, error) {
	n.asked = append(n.asked, agent)
	if n.failure != nil && len(n.asked) > n.succeed {
		return nil, n.failure
	}
	if status, ok := n.known[agent]; ok {
		return &status, nil
	}
	return &n.newcomer, nil
}

// smallPrice is what a claim of up to one kibibyte costs.
const smallPrice = v1.ClaimUnits + 1

// affords is the status of an agent whose own quota and whose sender's suffice for some small claims.
func affords(agent, sender uint64) v1.AdmissionStatus {
	return v1.AdmissionStatus{
		Quota:  &v1.Quota{Limit: 10_000, Remaining: agent * smallPrice},
		Sender: &v1.SenderQuota{Quota: v1.Quota{Limit: 10_000, Remaining: sender * smallPrice}},
	}
}

func addClaims(d *Demand, count int, source byte, signer *assertion.AgentID) {
	for range count {
		d.Add(&assertion.Assertion{Object: assertion.Number(1), SourceHash: assertion.Hash{source}}, signer)
	}
}

// foresee returns the error or else the warning of CheckQuota, or "" if there is neither.
func foresee(t *testing.T, node *quotaNode, add func(*Demand)) string {
	t.Helper()
	said := ""
	err := CheckQuota(t.Context(), node, false, func(warning string) { said = warning }, func(d *Demand) error {
		add(d)
		return nil
	})
	if err != nil {
		return err.Error()
	}
	return said
}

const (
	wouldStop = "a quota would stop the import"
	mayStop   = "a quota may stop the import"
)

// verdict leaves out the advice that follows it.
func verdict(said string) string {
	before, _, _ := strings.Cut(said, ":")
	return before
}

func TestTheAdviceNamesAQuotaThatSuffices(t *testing.T) {
	const problem = wouldStop + ": it takes about 11000 units for 1000 claims, more than its signing keys and this client have left until 09:00 UTC; "
	const command = "use an admin API key, or have an administrator run: stemectl keys update loader --quota "
	for _, c := range []struct {
		key              string
		limit, remaining uint64
		want             string
	}{
		{"", 10_000, 10_000, "without authentication only STEMEDB_METER_ENABLED=false on the nodes lifts the quotas"},
		// It is what is spent already and twice the import, rounded up to the next ten thousand.
		{"loader", 10_000, 2_001, command + "30000"},
		{"loader", 10_000, 2_000, command + "40000"},
		// It is never less than the key has now.
		{"loader", 500_000, 500_000, command + "510000"},
	} {
		node := &quotaNode{newcomer: affords(0, 0)}
		node.newcomer.Sender = &v1.SenderQuota{KeyID: c.key, Quota: v1.Quota{Limit: c.limit, Remaining: c.remaining, Reset: 9 * 3600}}
		if got := foresee(t, node, func(d *Demand) { addClaims(d, 1000, 1, nil) }); got != problem+c.want {
			t.Errorf("got  %s\nwant %s", got, problem+c.want)
		}
	}
}

func TestEveryKibibyteThatAClaimBeginsCostsAUnit(t *testing.T) {
	for bytes, want := range map[int]string{1024: "about 110 units", 1025: "about 120 units", 2048: "about 120 units", 2049: "about 130 units"} {
		got := foresee(t, &quotaNode{newcomer: affords(0, 0)}, func(d *Demand) {
			for _, claim := range claimsOf(10, bytes) {
				d.Add(claim, nil)
			}
		})
		if !strings.Contains(got, want) {
			t.Errorf("ten claims of %d bytes: %q, want %s", bytes, got, want)
		}
	}
}

func TestEachNewSourceHasAQuotaOfItsOwn(t *testing.T) {
	for name, c := range map[string]struct {
		claims []int // of each source
		sender uint64
		want   string
	}{
		"each can pay for what follows its first claims": {[]int{30, 30}, 20, ""},
		"one of them cannot":                             {[]int{31, 29}, 20, wouldStop},
		"the sender pays the first claims of them all":   {[]int{30, 30}, 19, wouldStop},
		"a small source has only first claims":           {[]int{30, 4}, 14, ""},
	} {
		node := &quotaNode{newcomer: affords(20, c.sender)}
		node.newcomer.Sender.FirstClaims = 10
		got := foresee(t, node, func(d *Demand) {
			for source, count := range c.claims {
				addClaims(d, count, byte(source), nil)
			}
		})
		if verdict(got) != c.want || len(node.asked) != 1 {
			t.Errorf("%s: %q after %d requests, want %q after one", name, got, len(node.asked), c.want)
		}
	}
}

func TestClaimsThatMayBeStoredAlreadyMakeAStopUncertain(t *testing.T) {
	for name, c := range map[string]struct {
		stored        int
		agent, sender uint64
		want          string
	}{
		"the stored claims could make up for the excess":   {10, 90, 900, mayStop},
		"they are one too few for that":                    {10, 89, 900, wouldStop},
		"the agent is new, so all its claims were counted": {v1.NewAgentClaims - 1, 0, 900, wouldStop},
		"it may have any number":                           {v1.NewAgentClaims, 0, 900, mayStop},
		"the sender could pay for all as repeats":          {1, 100, 100, ""},
		"the sender could not":                             {1, 100, 99, mayStop},
		"there are no repeats to pay for":                  {0, 100, 0, ""},
	} {
		status := affords(c.agent, c.sender)
		status.Assertions = c.stored
		node := &quotaNode{newcomer: affords(0, c.sender), known: map[assertion.AgentID]v1.AdmissionStatus{{1}: status}}
		if got := foresee(t, node, func(d *Demand) { addClaims(d, 100, 1, &assertion.AgentID{1}) }); verdict(got) != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestOneSignerDecidesTheForecastWhateverFollowsIt(t *testing.T) {
	repeating := affords(100, 10)
	repeating.Assertions = 1
	for name, c := range map[string]struct {
		larger v1.AdmissionStatus
		want   string
	}{
		"it cannot pay":             {affords(0, 10), wouldStop},
		"it has stored some claims": {repeating, mayStop},
		"its status has no quota":   {v1.AdmissionStatus{Sender: repeating.Sender}, ""},
		"its status has no sender":  {v1.AdmissionStatus{Quota: new(v1.Quota)}, ""},
	} {
		node := &quotaNode{newcomer: affords(100, 10), known: map[assertion.AgentID]v1.AdmissionStatus{{1}: c.larger}}
		got := foresee(t, node, func(d *Demand) {
			addClaims(d, 20, 1, &assertion.AgentID{1})
			addClaims(d, 10, 2, &assertion.AgentID{2})
		})
		if verdict(got) != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyTheQuotasOfTheTenLargestSignersAreRead(t *testing.T) {
	node := &quotaNode{newcomer: affords(100, 100)}
	got := foresee(t, node, func(d *Demand) {
		for signer := range byte(12) {
			addClaims(d, int(signer)+1, signer, &assertion.AgentID{signer})
		}
	})
	want := []assertion.AgentID{{11}, {10}, {9}, {8}, {7}, {6}, {5}, {4}, {3}, {2}}
	if got != "" || !slices.Equal(node.asked[1:], want) {
		t.Errorf("%q after asking for %v", got, node.asked[1:])
	}
}

func TestADemandKeepsABoundedNumberOfSigners(t *testing.T) {
	d := NewDemand()
	if !d.Empty() {
		t.Error("a new demand is not empty")
	}
	addClaims(d, 1, 1, nil)
	var signer assertion.AgentID
	for i := range uint32(maxSigners) { // the last of them finds no room
		binary.BigEndian.PutUint32(signer[:], i)
		addClaims(d, 1, 0, &signer)
	}
	addClaims(d, 1, 2, nil)
	addClaims(d, 2, 1, nil)
	addClaims(d, 4, 0, &assertion.AgentID{})
	if d.Empty() || d.claims != maxSigners+8 || len(d.signers) != maxSigners-1 || len(d.newcomers) != 1 {
		t.Errorf("%d claims of %d signers and %d new sources", d.claims, len(d.signers), len(d.newcomers))
	}
	if ofSigner, ofSource := d.signers[assertion.AgentID{}], d.newcomers[assertion.Hash{1}]; ofSigner != 5 || ofSource != 3 {
		t.Errorf("the first signer has %d claims and the first source %d, want 5 and 3", ofSigner, ofSource)
	}
}

func TestClaimsAreCountedOnlyIfQuotasApply(t *testing.T) {
	for name, node := range map[string]any{
		"a sender that reads no quotas": new(fakeNode),
		"an admin key":                  &quotaNode{newcomer: v1.AdmissionStatus{Quota: new(v1.Quota)}},
	} {
		if err := CheckQuota(t.Context(), node, false, nil, func(*Demand) error { return errors.New("the claims were counted") }); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if got := foresee(t, &quotaNode{newcomer: affords(0, 0)}, func(*Demand) {}); got != "" {
		t.Errorf("an import without claims: %q", got)
	}
}

func TestAQuotaCheckReportsItsFailures(t *testing.T) {
	unavailable, unreadable := problem(http.StatusServiceUnavailable), errors.New("the file is unreadable")
	for name, c := range map[string]struct {
		node           quotaNode
		counting, want error
	}{
		"the quota of a newcomer": {node: quotaNode{failure: unavailable}, want: unavailable},
		"the quota of a signer":   {node: quotaNode{failure: unavailable, succeed: 1}, want: unavailable},
		"counting the claims":     {counting: unreadable, want: unreadable},
		"nobody hears a warning":  {},
	} {
		c.node.newcomer = affords(0, 0)
		err := CheckQuota(t.Context(), &c.node, true, nil, func(d *Demand) error {
			addClaims(d, 1, 1, &assertion.AgentID{1})
			return c.counting
		})
		if !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

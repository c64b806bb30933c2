package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// ErrQuota means that an import did not start, because a quota would have stopped it.
var ErrQuota = errors.New("a quota would stop the import")

// Metered is what an import needs of a client to see whether the quotas suffice. Imports
// check that if their Sender has this method.
type Metered interface {
	AdmissionStatus(ctx context.Context, agent assertion.AgentID) (*v1.AdmissionStatus, error)
}

var _ Metered = (*client.Client)(nil)

const (
	// maxSigners bounds the agents whose claims are counted separately, and maxAsked those whose
	// quotas are read, because reading costs units too. The others are assumed to pay for themselves.
	maxSigners = 100_000
	maxAsked   = 10
)

// Demand counts the claims that an import is about to send.
type Demand struct {
	claims, bytes uint64
	// signers has the claims of agents that may have stored some before, and newcomers those of
	// sources that have no signing key yet.
	signers   map[assertion.AgentID]uint64
	newcomers map[assertion.Hash]uint64
}

// NewDemand returns one without claims.
func NewDemand() *Demand {
	return &Demand{signers: map[assertion.AgentID]uint64{}, newcomers: map[assertion.Hash]uint64{}}
}

// Empty reports whether no claim was counted.
func (d *Demand) Empty() bool { return d.claims == 0 }

// Add counts a claim. Its signer is nil if the key is yet to be made.
func (d *Demand) Add(claim *assertion.Assertion, signer *assertion.AgentID) {
	d.claims++
	d.bytes += uint64(WireSize(claim))
	switch belowLimit := len(d.signers)+len(d.newcomers) < maxSigners; {
	case signer != nil && (belowLimit || d.signers[*signer] > 0):
		d.signers[*signer]++
	case signer == nil && (belowLimit || d.newcomers[claim.SourceHash] > 0):
		d.newcomers[claim.SourceHash]++
	}
}

// CheckQuota returns ErrQuota if a quota is sure to stop an import, or only warns of that if it
// is to start anyway. It also warns if the outcome depends on which claims are stored already.
// warn may be nil, and count is called only if quotas apply.
func CheckQuota(ctx context.Context, to any, startAnyway bool, warn func(string), count func(*Demand) error) error {
	node, ok := to.(Metered)
	if !ok {
		return nil
	}
	newcomer, err := newcomerStatus(ctx, node)
	if err != nil {
		return err
	}
	if newcomer.Sender == nil { // no quota applies
		return nil
	}
	d := NewDemand()
	if err := count(d); err != nil || d.claims == 0 {
		return err
	}
	f := forecast{sender: newcomer.Sender, claims: d.claims, price: v1.ClaimUnits + (d.bytes/d.claims+v1.BytesPerUnit-1)/v1.BytesPerUnit}
	for _, claims := range d.newcomers {
		f.add(newcomer, claims)
	}
	largest := slices.SortedFunc(maps.Keys(d.signers), func(a, b assertion.AgentID) int { return cmp.Compare(d.signers[b], d.signers[a]) })
	for _, agent := range largest[:min(len(largest), maxAsked)] {
		status, err := node.AdmissionStatus(ctx, agent)
		if err != nil {
			return fmt.Errorf("read the quotas: %w", err)
		}
		f.add(status, d.signers[agent])
	}
	switch sure, possible := f.stops(); {
	case sure && !startAnyway:
		return fmt.Errorf("%w: %s", ErrQuota, f.advice())
	case warn == nil:
	case sure:
		warn("a quota will stop the import: " + f.advice())
	case possible:
		warn("a quota may stop the import: " + f.advice())
	}
	return nil
}

// QuotasMayApply reports whether a quota may refuse the claims that are sent to a node. It is also
// true if the node does not answer the question.
func QuotasMayApply(ctx context.Context, to any) bool {
	node, ok := to.(Metered)
	if !ok {
		return false
	}
	newcomer, err := newcomerStatus(ctx, node)
	return err != nil || newcomer.Sender != nil
}

// newcomerStatus reads the limits of an agent that has never stored a claim.
func newcomerStatus(ctx context.Context, node Metered) (*v1.AdmissionStatus, error) {
	stranger, err := client.GenerateKey()
	if err != nil {
		return nil, err
	}
	status, err := node.AdmissionStatus(ctx, assertion.AgentOf(stranger))
	if err != nil {
		return nil, fmt.Errorf("read the quotas: %w", err)
	}
	return status, nil
}

// forecast works out who pays for the claims of an import. Unless the sender pays for all, an agent pays for its
// new claims, and the sender for those that are stored already, which is not known in advance.
type forecast struct {
	sender        *v1.SenderQuota
	claims, price uint64
	// senderPays counts the claims that fall to the sender in any case.
	senderPays uint64
	// unpaid says that an agent cannot pay for all its claims, and surelyUnpaid that too few of
	// them can be stored already to make up for it.
	unpaid, surelyUnpaid bool
	// repeats says that some claims may be stored already.
	repeats bool
}

func (f *forecast) add(agent *v1.AdmissionStatus, claims uint64) {
	if agent.Sender == nil || agent.Quota == nil { // a node on which quotas are off has answered
		return
	}
	f.sender, f.repeats = agent.Sender, f.repeats || agent.Assertions > 0
	first := min(claims, uint64(f.sender.FirstClaims))
	if f.sender.Bound {
		first = claims
	}
	excess := claims - first - min(claims-first, agent.Quota.Remaining/f.price)
	f.senderPays += first
	if f.sender.PaysExcess {
		f.senderPays += excess
	} else if excess > 0 {
		f.unpaid = true
		f.surelyUnpaid = f.surelyUnpaid || agent.Assertions < v1.NewAgentClaims && excess > uint64(agent.Assertions)
	}
}

func (f *forecast) stops() (sure, possible bool) {
	affordable := f.sender.Quota.Remaining / f.price
	if f.sender.PaysAll {
		return f.claims > affordable, false
	}
	return f.senderPays > affordable || f.surelyUnpaid, f.unpaid || f.repeats && f.claims > affordable
}

// advice names a quota with which the API key can pay for everything, and for the reads and names
// of sources that go with it.
func (f *forecast) advice() string {
	const roundTo = 10_000
	quota, units := f.sender.Quota, f.claims*f.price
	payers := "its signing keys and this client have"
	if f.sender.PaysAll {
		payers = "the API key has"
	}
	problem := fmt.Sprintf("it takes about %d units for %s, more than %s left until %s",
		units, table.Count(int(f.claims), "claim"), payers, time.Unix(int64(quota.Reset), 0).UTC().Format("15:04 UTC"))
	if f.sender.KeyID == "" {
		return problem + "; without authentication only STEMEDB_METER_ENABLED=false on the nodes lifts the quotas"
	}
	enough := (max(quota.Limit, quota.Limit-quota.Remaining+2*units)/roundTo + 1) * roundTo
	return fmt.Sprintf("%s; use an admin API key, or have an administrator run: stemectl keys update %s --quota %d", problem, f.sender.KeyID, enough)
}

package ingest

import (
	"context"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens/trust"
)

// Inspector judges what a claim says before it is proposed: a defense.Defense. It is
// called once for each claim, by many requests at once.
type Inspector interface {
	// Inspect judges a claim that is valid and verified; now is in unix seconds.
	Inspect(claim *assertion.Assertion, by defense.Subject, now uint64) defense.Verdict
}

// inspect notes what the log must record with each entry, so that every node applies the same
// whatever it knows by then.
func (w *write) inspect(ctx context.Context, entries []assertion.Entry, admitted []limits.EntryResult) error {
	key := w.Key
	var described *describedPredicates
	for i, e := range entries {
		a := &admitted[i].Admission
		a.Authority, a.DescribedBefore = w.authority(ctx, e), w.describedBefore
		var err error
		if a.Member, err = w.importRefOf(e); err != nil {
			return err
		}
		if err := w.noteTeam(e, a); err != nil {
			return err
		}
		claim, ok := e.(*assertion.Assertion)
		if !ok || w.config.Inspector == nil || admitted[i].Refused != nil {
			continue
		}
		scores, err := w.config.Trust(ctx)
		if err != nil {
			return err
		}
		signer := leastTrusted(claim, scores)
		signer.Bound = key != nil && key.AgentID != nil && *key.AgentID == signer.Agent
		signer.Vouched = w.Vouch && auth.May(key, auth.Write) && auth.May(key, auth.Review)
		signer.Lenient = w.Lenient
		if described == nil {
			described = &describedPredicates{Writer: w.Writer}
		}
		signer.Predicates = described
		signer.Scope = w.scope()
		if w.corrected != nil {
			signer.Corrects = w.corrected.Supersessions
		}
		verdict := w.config.Inspector.Inspect(claim, signer, w.config.Now())
		a.Findings, a.Quarantine = verdict.Findings(), verdict.Action == defense.Quarantine
	}
	return nil
}

// describedPredicates tell the content defence how the predicates of one request are described on this node.
type describedPredicates struct {
	*Writer
	// The claims of a batch alternate between few predicates, so the latest answers are kept.
	latest [8]struct {
		predicate string
		many      bool
	}
	reads int
}

// HasManyValues says yes if the description cannot be read, which is the cautious answer. A local read does not wait.
func (d *describedPredicates) HasManyValues(predicate string) (many bool) {
	for _, known := range d.latest[:min(d.reads, len(d.latest))] {
		if known.predicate == predicate {
			return known.many
		}
	}
	err := d.config.Open.With(context.Background(), cluster.Consistency{Level: cluster.Local}, func(v View) error {
		described, err := v.Predicate(predicate)
		many = assertion.ManyValued(predicate, nil)
		if described != nil {
			many = assertion.ManyValued(predicate, described.Entry)
		}
		return err
	})
	known := &d.latest[d.reads%len(d.latest)]
	known.predicate, known.many = predicate, many || err != nil
	d.reads++
	return known.many
}

// leastTrusted returns the signer of a claim whom the cluster trusts least. Every signer adds a voice, so the
// claim is inspected as that signer's.
func leastTrusted(claim *assertion.Assertion, scores *trust.Scores) defense.Subject {
	least := defense.Subject{Trust: math.Inf(1)}
	for i := range claim.Signatures {
		agent := claim.Signatures[i].AgentID
		if t := scores.Value(agent, claim.Predicate); t < least.Trust {
			least = defense.Subject{Agent: agent, Trust: t}
		}
	}
	return least
}

package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
)

// maxAliasPages bounds the aliases that an import reads. With more, it would spend more time on
// reading them than overlapping requests can save.
const maxAliasPages = 10

// aliased is a Sender whose cluster may have aliases.
type aliased interface {
	Aliases(ctx context.Context, q client.Query) (*v1.AliasesResponse, error)
}

var _ aliased = (*client.Client)(nil)

// orderKey is what claims have in common if their order in the log decides between them. The source is
// no part of it, since the lens recency prefers the later of two claims from any sources. Nor is the
// predicate, since a description can make any two of them one.
type orderKey struct {
	entity    string
	timestamp uint64
}

// order finds the orderKeys of claims. It goes by the aliases that the cluster has when it is first used.
type order struct {
	aliases  aliased
	entities Entities
	// unsure says that the aliases could not all be read, so any two subjects may be one entity.
	unsure bool
}

// setKeys sets the orderKeys of a batch.
func (o *order) setKeys(ctx context.Context, b *batch) error {
	if o.entities == nil && b.claims > 0 {
		if err := o.readAliases(ctx); err != nil {
			return fmt.Errorf("read the aliases: %w", err)
		}
	}
	b.orderKeys = make(map[orderKey]bool, len(b.rows))
	for _, row := range b.rows {
		if len(row.Claims) == 0 {
			continue
		}
		first := row.Claims[0].Claim // the others have its subject and its time
		at := orderKey{timestamp: first.Timestamp}
		if !o.unsure {
			at.entity = o.entities.Root(first.Subject)
		}
		b.orderKeys[at] = true
	}
	return nil
}

func (o *order) readAliases(ctx context.Context) error {
	o.entities = Entities{}
	if o.aliases == nil {
		return nil
	}
	q := client.Query{Limit: v1.MaxLimit}
	for range maxAliasPages {
		page, err := o.aliases.Aliases(ctx, q)
		if _, refused := delivery.RefusalOf(err); refused {
			break
		}
		if err != nil {
			return err
		}
		for _, a := range page.Aliases {
			o.entities.Join(a.Name, a.Canonical)
		}
		q.Cursor = page.NextCursor
		if q.Cursor == "" {
			return nil
		}
	}
	o.unsure = true
	return nil
}

// sameSubject counts the claims in consecutive rows of a batch that have one subject. A batch that ended among them
// would make the next one wait, and a table that is sorted by subject would be sent without any overlap.
type sameSubject struct {
	subject string
	claims  int
	longest int // the most claims that a subject with several rows has had
}

func (s *sameSubject) add(row *mapping.MappedRow) {
	if !s.continuedBy(row) {
		s.subject, s.claims = row.Claims[0].Claim.Subject, len(row.Claims)
	} else if len(row.Claims) > 0 {
		s.claims += len(row.Claims)
		s.longest = max(s.longest, s.claims)
	}
}

func (s *sameSubject) continuedBy(row *mapping.MappedRow) bool {
	return len(row.Claims) == 0 || row.Claims[0].Claim.Subject == s.subject
}

// endsBefore reports whether a row begins a new subject whose rows may not all fit into a batch of the given size.
func (b *batch) endsBefore(row *mapping.MappedRow, size int) bool {
	return !b.sameSubject.continuedBy(row) && b.claims+b.sameSubject.longest > size
}

// predecessors are the batches that decide when, and whether, a later one may be sent.
type predecessors struct {
	earlier []*batch // those that were in flight when it started
	after   []*batch // those of them with which it shares an orderKey
}

func predecessorsOf(b *batch, inFlight []*batch) (p predecessors) {
	for _, other := range inFlight {
		p.earlier = append(p.earlier, other)
		for s := range b.orderKeys {
			if other.orderKeys[s] {
				p.after = append(p.after, other)
				break
			}
		}
	}
	return p
}

// await waits until the batches that must come first are stored, and fails if any earlier one has failed.
func (p predecessors) await(ctx context.Context) error {
	for _, first := range p.after {
		select {
		case <-first.sent:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	for _, other := range p.earlier {
		if other.failed.Load() {
			return errors.New("not sent, because earlier lines have failed")
		}
	}
	return nil
}

// Entities is a forest in which the names of each entity form one tree.
type Entities map[string]string

// Join makes two names those of one entity.
func (e Entities) Join(a, b string) {
	a, b = e.Root(a), e.Root(b)
	if a != b {
		e[a] = b
	}
}

// Root is the same name for all names of an entity.
func (e Entities) Root(name string) string {
	for e[name] != "" {
		e[name] = cmp.Or(e[e[name]], e[name])
		name = e[name]
	}
	return name
}

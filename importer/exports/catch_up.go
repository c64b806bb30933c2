package exports

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/claims/blockhash"
)

// A copy learns of every erasure in the database that it comes from, or its update fails. A file of changes has the
// erasures themselves, so it only has to continue the last file. A whole export has their traces: a tombstone for each
// claim, and blocks with the hashes of the names and prefixes. A mirror makes erasures of those. An export by subject or
// predicate has no traces, and only lacks the claims (selection.go).

// ErrMissesErasures means that the cluster would keep what the database of an export has erased.
var ErrMissesErasures = errors.New("this cluster could keep erased data")

// erasureTraces are what erasures have left in a file.
type erasureTraces struct {
	tombstones []assertion.Entry
	blocks     []export.Record
	// namesInUse are those of the file's decisions, aliases and gold labels. If one was erased, it is somebody else's now.
	namesInUse map[assertion.NameHash]bool
	// expires says that claims have expired, of which an erasure leaves no tombstone.
	expires bool
}

func (t *erasureTraces) note(r *export.Record) {
	switch e := r.Entry.(type) {
	case *assertion.Tombstone:
		if e.ErasedKind() == assertion.KindAssertion {
			t.tombstones = append(t.tombstones, e)
		}
	case *assertion.Erasure:
		if e.Copied() {
			t.blocks = append(t.blocks, *r)
		}
	case *assertion.Settlement:
		t.namesInUse[assertion.HashName(e.Subject)] = true
	case *assertion.Label:
		t.namesInUse[assertion.HashName(e.Subject)] = true
	case *assertion.Alias:
		t.namesInUse[assertion.HashName(e.Name)] = true
		t.namesInUse[assertion.HashName(e.Canonical)] = true
	case *assertion.Expiry:
		t.expires = true
	}
}

// namesAfter returns parts of an erasure with the names and prefixes that were erased after a log index.
func (t *erasureTraces) namesAfter(index uint64) (parts []*assertion.Erasure) {
	for _, record := range t.blocks {
		names, blocks := t.erasedBy(record.Entry.(*assertion.Erasure))
		if record.Commit.Index <= index || len(names)+len(blocks) == 0 {
			continue
		}

		// Each part takes a pass over all records, so it gets as many names as it holds.
		if len(parts) == 0 || !hasRoom(parts[len(parts)-1], len(names)+len(blocks)) {
			parts = append(parts, new(assertion.Erasure))
		}
		last := parts[len(parts)-1]
		last.Names, last.Blocks = append(last.Names, names...), append(last.Blocks, blocks...)
	}
	return parts
}

func hasRoom(part *assertion.Erasure, hashes int) bool {
	return len(part.Names)+len(part.Blocks)+hashes <= assertion.MaxErased
}

// erasedBy returns the names among some blocks that are not in use again, and the blocks that go with them. Those
// include the blocks of prefixes.
func (t *erasureTraces) erasedBy(e *assertion.Erasure) (names []assertion.NameHash, blocks []assertion.Block) {
	var prefixes []assertion.Block
	inUse := false
	for _, block := range e.Blocks {
		name := assertion.NameHash{Hash: block.Hash, Length: block.Length}
		switch {
		case block.Of == assertion.BlockPrefix:
			prefixes = append(prefixes, block)
		case block.Of != assertion.BlockName && block.Of != assertion.BlockMention:
		case t.namesInUse[name]: // nobody can tell which blocks of subjects are its own
			inUse = true
		default:
			names = append(names, name)
		}
	}

	if inUse || len(names) == 0 {
		return names, prefixes
	}
	return names, e.Blocks
}

// catchUp is what a cluster must erase beyond the erasures that a file has.
type catchUp struct {
	// imported is the log index up to which the cluster has had the file's database, or 0 if that is not recorded.
	imported uint64
	// advances says that it has it up to the file's index after the import.
	advances bool
	// digest is the claimsDigest of a whole export by subject or predicate that is to be recorded, or else nil.
	digest *assertion.Hash
	claims []assertion.Hash
	names  []*assertion.Erasure
	// mayHaveExpired says that other claims on those names may be copies of expired ones.
	mayHaveExpired bool
}

// planCatchUp fails with ErrMissesErasures if the import would leave something erased in the cluster.
func planCatchUp(ctx context.Context, file *contents, to Cluster, o SignedOptions) (*catchUp, error) {
	if o.KeepErased {
		return new(catchUp), nil
	}

	last, err := lastImportOf(ctx, to, file)
	if err != nil {
		return nil, err
	}
	reached := cmp.Or(last.Index, last.DigestIndex) // an interrupted first import has left only its digest
	if reached > 0 && file.since() > reached {
		return nil, fmt.Errorf("%w: the file begins after log index %d, but the last import from its database ended at %d "+
			"(an admin API key goes by the last import of an administrator, if there is one); import the files in between first, or export again with --since %d",
			ErrMissesErasures, file.since(), reached, reached)
	}

	imported := last.Index
	if last.Unconfirmed { // such a record can stop an import, but spares it nothing
		imported = 0
	}

	// A tombstone has no subject, so the export of some subjects or a predicate has no trace of erasures.
	isNewer, isSelection := file.header.Index > imported, file.partial() && file.since() == 0
	skipsErasures := imported > 0 && isNewer && isSelection
	if skipsErasures && o.Mirror {
		return nil, fmt.Errorf("%w: an export by subject or predicate has erasures only with --since; export again with --since %d", ErrMissesErasures, imported)
	}

	c := &catchUp{imported: imported, advances: isNewer && !skipsErasures}
	switch {
	case !isSelection || file.own:
	case file.header.Index < last.DigestIndex:
		err = checkLateFile(ctx, file, to, last)
	case isNewer:
		c.digest, err = checkSelection(ctx, file, to, last)
	}
	if err != nil {
		return nil, err
	}

	c.claims, err = heldClaims(ctx, file, to)
	if err != nil {
		return nil, err
	}
	if !file.partial() && (imported > 0 || len(c.claims) > 0) {
		c.names = file.traces.namesAfter(imported)
		c.mayHaveExpired = imported > 0 && file.traces.expires
	}
	if o.Mirror {
		return c, c.checkPrefixes(file)
	}

	if len(c.claims) > 0 {
		return nil, fmt.Errorf("%w, so nothing was changed: it stores %s that the export's database has erased; add --mirror to erase them here too, "+
			"or --keep-erased to import the rest and erase nothing", ErrMissesErasures, table.Count(len(c.claims), "claim"))
	}

	// Decisions and aliases may have an erased name. The record stays before it, so that a mirror's next import erases them.
	return &catchUp{imported: imported, advances: c.advances && len(c.names) == 0, digest: c.digest}, c.checkExpired(ctx, to)
}

// checkPrefixes fails if an erased prefix is in use again. The cluster may have the new records already, as after an
// interrupted import, and could never get them back once they were erased with the old ones.
func (c *catchUp) checkPrefixes(file *contents) error {
	var blocks []assertion.Block
	for _, part := range c.names {
		blocks = append(blocks, part.Blocks...)
	}
	erased := blockhash.NewPrefixes(blocks)
	if erased.None() {
		return nil
	}

	return file.verified.each(func(records []export.Record) error {
		for i := range records {
			if found := erased.In(records[i].Entry); len(found) > 0 {
				return fmt.Errorf("%w, so nothing was changed: the prefix %q was erased and is in use again, and a whole export does not tell "+
					"its old records from the new ones; export again with --since %d", ErrMissesErasures, found[0], max(c.imported, 1))
			}
		}
		return nil
	})
}

// heldClaims returns the stored claims of which a file has a tombstone, but not the erasure.
func heldClaims(ctx context.Context, file *contents, to Cluster) (claims []assertion.Hash, _ error) {
	listed := map[assertion.Hash]bool{}
	for _, record := range file.removals.erasures {
		for _, claim := range record.Entry.(*assertion.Erasure).Claims {
			listed[claim] = true
		}
	}

	unlisted := slices.DeleteFunc(slices.Clone(file.traces.tombstones), func(e assertion.Entry) bool { return listed[e.(*assertion.Tombstone).Hash] })
	for some := range slices.Chunk(unlisted, v1.MaxBatchClaims) {
		positions, err := held(ctx, to, some...)
		if err != nil {
			return nil, err
		}
		for _, i := range positions {
			claims = append(claims, some[i].(*assertion.Tombstone).Hash)
		}
	}
	return claims, nil
}

// held returns v1.RestoreResponse.Held.
func held(ctx context.Context, to Cluster, entries ...assertion.Entry) (positions []int, err error) {
	request := v1.RestoreRequest{DryRun: true, Records: make([]v1.RestoreRecord, len(entries))}
	for i, e := range entries {
		request.Records[i].Record, err = encodeForRestore(e, assertion.Admission{Authority: importing})
		if err != nil {
			return nil, err
		}
	}

	answer, err := to.RestoreInOrder(ctx, request)
	if _, forbidden := asForbidden(err); forbidden {
		return heldOneByOne(ctx, to, entries)
	}
	if errors.Is(err, client.Code(assertion.CodeUnknownField)) {
		return nil, fmt.Errorf("%w, because its node is too old to say whether it stores what the export has erased; "+
			"upgrade the node, or add --keep-erased to import the file and erase nothing", ErrMissesErasures)
	}
	if err := refusalIn(answer, err); err != nil {
		return nil, fmt.Errorf("ask whether the cluster stores what the export has erased: %w", err)
	}
	return answer.Held, nil
}

// heldOneByOne is held for an API key that is no administrator's. If it may not even read, its import fails anyway,
// since it may not store tombstones.
func heldOneByOne(ctx context.Context, to Cluster, entries []assertion.Entry) (positions []int, _ error) {
	for i, e := range entries {
		tombstone, ok := e.(*assertion.Tombstone)
		if !ok {
			continue
		}

		_, err := to.Get(ctx, tombstone.Hash, client.Consistency{})
		_, forbidden := asForbidden(err)
		switch {
		case err == nil:
			positions = append(positions, i)
		case !forbidden && !isMissing(err):
			return nil, fmt.Errorf("ask whether the cluster stores what the export has erased: %w", err)
		}
	}
	return positions, nil
}

// apply erases the names first, because a second try might not look for them once the claims are gone.
func (c *catchUp) apply(ctx context.Context, to Cluster) error {
	parts := slices.Clone(c.names)
	for claims := range slices.Chunk(c.claims, assertion.MaxErased) {
		parts = append(parts, &assertion.Erasure{Claims: claims})
	}

	id := strings.ToLower(rand.Text()[:16])
	for i, part := range parts {
		part.ID, part.Part, part.Reason = id, uint32(i), "decided in the cluster that this data comes from"
		if _, err := applyErasure(ctx, to, part, true); err != nil {
			return err
		}
	}
	return c.checkExpired(ctx, to)
}

// checkExpired fails if the cluster has claims on an erased name, and only a file of changes can tell them from its own.
func (c *catchUp) checkExpired(ctx context.Context, to Cluster) error {
	if !c.mayHaveExpired {
		return nil
	}

	for _, part := range c.names {
		positions, err := held(ctx, to, part)
		if err != nil {
			return err
		}
		if len(positions) > 0 {
			return fmt.Errorf("%w: it has claims on an erased name or prefix that may have expired in the export's database, and a whole export does not list those; "+
				"export again with --since %d, or add --keep-erased to erase nothing", ErrMissesErasures, c.imported)
		}
	}
	return nil
}

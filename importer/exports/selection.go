package exports

import (
	"context"
	"crypto/subtle"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// A whole export by subject or predicate shows an erasure only by the claims that it lacks. The next such file is
// accepted if it still has all claims of the last one, which a recorded digest tells. That lets a partner's file pass,
// beside which the cluster has claims of its own. It is also accepted if it has all claims that the cluster has on that selection.

// checkLateFile is for a file that comes after a newer one of its selection. It fails if the file would add a claim,
// since the newer one lacked that.
func checkLateFile(ctx context.Context, file *contents, to Cluster, last v1.EarlierExports) error {
	var claims []assertion.Entry
	err := file.eachClaim(func(r *export.Record) {
		claim := r.Entry.(*assertion.Assertion)
		claims = append(claims, &assertion.Tombstone{Of: assertion.KindAssertion.String(), Hash: r.Hash, Timestamp: claim.Timestamp, Signatures: claim.Signatures[:1]})
	})
	if err != nil {
		return err
	}

	for some := range slices.Chunk(claims, v1.MaxBatchClaims) {
		stored, err := held(ctx, to, some...)
		if err != nil {
			return err
		}
		if len(stored) < len(some) {
			return fmt.Errorf("%w, so nothing was changed: this export by subject or predicate ends at log index %d, and has claims that the import up to %d "+
				"did not bring; leave this file out, or add --keep-erased to import it even if they were erased", ErrMissesErasures, file.header.Index, last.DigestIndex)
		}
	}
	return nil
}

// checkSelection fails if the cluster may keep claims that the file's database has erased since the last import.
// It returns the digest to record for the file.
func checkSelection(ctx context.Context, file *contents, to Cluster, last v1.EarlierExports) (digest *assertion.Hash, _ error) {
	then, now, err := claimsDigests(file, last.DigestIndex)
	if err != nil {
		return nil, err
	}

	lastFile := max(last.Index, last.DigestIndex)
	follows := lastFile > 0 && file.header.Index > lastFile
	lostNone := last.DigestIndex == lastFile && last.Digest != nil && then == *last.Digest
	if !follows || lostNone {
		return &now, nil
	}

	advice := fmt.Sprintf("export again with --since %d, or add --keep-erased to erase nothing", max(last.Index, 1))
	hasMore, err := hasOtherClaims(ctx, file, to)
	if _, forbidden := asForbidden(err); forbidden {
		return nil, fmt.Errorf("%w, so nothing was changed: this export by subject or predicate may lack claims that earlier files have brought, "+
			"and only an administrator can look for those; import it once with an admin API key, %s", ErrMissesErasures, advice)
	}
	if err != nil {
		return nil, fmt.Errorf("compare the export with the cluster's claims on its selection: %w", err)
	}
	if hasMore {
		return nil, fmt.Errorf("%w, so nothing was changed: it stores claims that this export by subject or predicate lacks, and only one with --since "+
			"says whether they were erased; %s", ErrMissesErasures, advice)
	}
	return &now, nil
}

// claimsDigests returns the digests of the claims that a file's selection had at an earlier log index, and at the file's own.
// A claim joins a selection when it is stored, or else when it is approved.
func claimsDigests(file *contents, earlier uint64) (then, now assertion.Hash, _ error) {
	err := file.eachClaim(func(r *export.Record) {
		joined := max(r.Commit.Index, file.approvedAt[r.Hash])
		if joined <= earlier {
			subtle.XORBytes(then[:], then[:], r.Hash[:])
		}
		if joined <= file.header.Index {
			subtle.XORBytes(now[:], now[:], r.Hash[:])
		}
	})
	return then, now, err
}

// hasOtherClaims reports whether the cluster has claims on a file's selection that the file lacks. It asks for an
// export too, because no query selects under all names.
func hasOtherClaims(ctx context.Context, file *contents, to Cluster) (bool, error) {
	selection := file.identity()
	stream, err := to.Export(ctx, client.ExportQuery{Subject: selection.Subject, Predicate: selection.Predicate})
	if err != nil {
		return false, err
	}
	defer stream.Close()

	stored := map[assertion.Hash]bool{}
	report, err := export.Read(stream, export.Options{Trusted: true, Each: func(records []export.Record, _ int) error {
		for i := range records {
			if records[i].Kind == assertion.KindAssertion {
				stored[records[i].Hash] = true
			}
		}
		return nil
	}})
	if err == nil {
		err = report.Err()
	}
	if err != nil {
		return false, err
	}

	err = file.eachClaim(func(r *export.Record) { delete(stored, r.Hash) })
	hasHidden := report.Header.LeftOut != export.LeftOut{}
	return len(stored) > 0 || hasHidden, err
}

func (c *contents) eachClaim(visit func(*export.Record)) error {
	return c.verified.each(func(records []export.Record) error {
		for i := range records {
			if records[i].Kind == assertion.KindAssertion {
				visit(&records[i])
			}
		}
		return nil
	})
}

package prover_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"testing"

	merkle "github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"
	"golang.org/x/mod/sumdb/note"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/prover"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func sign(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
	return claimtest.Agent("node"), assertion.SignatureBytes(ed25519.Sign(claimtest.Key("node"), message))
}

func asBytes(path []assertion.Hash) (out [][]byte) {
	for _, h := range path {
		out = append(out, h[:])
	}
	return out
}

func TestAnIndependentLibraryAcceptsTheProofs(t *testing.T) {
	log, p, ctx := indextest.NewAtVersion(t, 1_800_000_000, proof.Format-1), prover.New(sign), t.Context()
	view := func() *index.View {
		v := must(log.Read(ctx, cluster.Consistency{}))
		t.Cleanup(func() { v.Close() })
		return v
	}
	var claims []assertion.Hash
	write := func(count int) {
		var entries []assertion.Entry
		for _, a := range claimtest.Claims(len(claims), count) {
			entries, claims = append(entries, a), append(claims, a.ContentHash())
		}
		must(log.Write(ctx, cluster.Caller{}, entries...))
	}
	write(1)
	b := must(log.DB.NewBatch())
	must(0, errors.Join(b.SetClusterID("c1"), b.RaiseFormat(proof.Format), b.Commit(), b.Close()))
	checkpoints := []v1.Checkpoint{must(p.Checkpoint(ctx, view())).Checkpoint}
	must(log.Write(ctx, cluster.Caller{}, &assertion.NodeKey{NodeID: "n1", Key: claimtest.Agent("node")}))
	for _, count := range []int{1, 252, 1, 1, 255, 300, 470} { // around the ends of tiles
		write(count)
		head := must(p.Checkpoint(ctx, view()))
		must(0, proof.CheckNodeKey(&head.Checkpoint, &head.Keys[0]))
		checkpoints = append(checkpoints, head.Checkpoint)
	}
	must(log.Write(ctx, cluster.Caller{}, &assertion.Erasure{ID: "e", Reason: "r", Claims: claims[5:8]}))
	v := view()
	checkpoints = append(checkpoints, must(prover.New(sign).Checkpoint(ctx, v)).Checkpoint)

	for i, newer := range checkpoints {
		opened := must(note.Open([]byte(newer.Note), note.VerifierList(must(note.NewVerifier(newer.VerifierKey)))))
		if want := fmt.Sprintf("stemedb/c1\n%d\n%s\n", newer.Size, base64.StdEncoding.EncodeToString(newer.Root[:])); opened.Text != want {
			t.Fatalf("the note says %q, want %q", opened.Text, want)
		}
		must(0, proof.CheckCheckpoint(&newer))
		forged := newer
		forged.Root[0] ^= 1
		if proof.CheckCheckpoint(&forged) == nil {
			t.Error("a checkpoint with another root holds")
		}
		for _, older := range checkpoints[:i+1] {
			path := must(p.Consistency(ctx, v, older.Size, newer.Size)).Path
			must(0, merkle.VerifyConsistency(rfc6962.DefaultHasher, older.Size, newer.Size, asBytes(path), older.Root[:], newer.Root[:]))
			must(0, proof.CheckConsistency(&older, &newer, path))
			if proof.CheckConsistency(&older, &forged, path) == nil {
				t.Errorf("another tree of %d leaves extends that of %d", newer.Size, older.Size)
			}
		}
		for n := 0; n < len(claims); n += 51 {
			in, err := p.Inclusion(ctx, v, must(v.Get(claims[n])).Commit.Position, newer.Size)
			if later := n > 0 && uint64(n+1) >= newer.Size; later != (err != nil) {
				t.Fatalf("claim %d in %d leaves: %v", n, newer.Size, err)
			} else if later {
				continue
			}
			leaf := rfc6962.DefaultHasher.HashLeaf(must(hex.DecodeString(in.Leaf)))
			must(0, merkle.VerifyInclusion(rfc6962.DefaultHasher, in.LeafIndex, newer.Size, leaf, asBytes(in.Path), newer.Root[:]))
			must(proof.CheckClaim(&newer, claims[n], in))
			_, otherClaim := proof.CheckClaim(&newer, claims[n+1], in)
			if _, otherTree := proof.CheckClaim(&forged, claims[n], in); otherClaim == nil || otherTree == nil {
				t.Errorf("the proof for claim %d holds for another claim (%v) or tree (%v)", n, otherClaim, otherTree)
			}
		}
	}
}

// leafless is a state whose records were put there without leaves.
type leafless struct{ *index.View }

func (leafless) LeafAt(assertion.Position) (proof.Leaf, uint64, error) {
	return proof.Leaf{}, 0, cluster.ErrNotFound
}

func TestARecordWithoutALeafIsNotProved(t *testing.T) {
	log, p, ctx := indextest.NewAtVersion(t, 1_800_000_000, proof.Format-1), prover.New(sign), t.Context()
	must(log.Write(ctx, cluster.Caller{}, &assertion.NodeKey{NodeID: "n1", Key: claimtest.Agent("node")}))
	b := must(log.DB.NewBatch())
	must(0, errors.Join(b.RaiseFormat(proof.Format), b.Commit(), b.Close()))
	v := leafless{must(log.DB.View())}
	defer v.Close()
	if head := must(p.Checkpoint(ctx, v)); len(head.Keys) != 0 {
		t.Errorf("the checkpoint vouches for %v", head.Keys)
	}
	if _, err := p.Inclusion(ctx, v, assertion.Position{Index: 1}, 1); fault.Of(err).Code != v1.CodeNotFound {
		t.Errorf("an inclusion proof: %v", err)
	}
}

package proof

import (
	"encoding/hex"
	"fmt"
	"math"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// maxSize is more leaves than any tree has. Package tlog counts them in 63 bits, and needs one to spare.
const maxSize = math.MaxInt64 / 2

func checkpointText(c *v1.Checkpoint) string {
	return fmt.Sprintf("%s%s\n%d\n%s\n", originPrefix, c.ClusterID, c.Size, tlog.Hash(c.Root))
}

// SignCheckpoint signs the tree of a cluster at a size.
func SignCheckpoint(clusterID string, size uint64, root assertion.Hash, sign Sign) (c v1.Checkpoint, err error) {
	c = v1.Checkpoint{ClusterID: clusterID, Size: size, Root: root, NodeKey: sign.key()}
	c.Note, c.VerifierKey, err = signNote(checkpointText(&c), clusterID, c.NodeKey, sign)
	return c, err
}

// CheckCheckpoint checks that the node key of a checkpoint has signed what its fields say. Whether
// to trust that key is the caller's decision. The errors of all checks wrap ErrInvalid.
func CheckCheckpoint(c *v1.Checkpoint) error {
	if c.Size > maxSize {
		return fmt.Errorf("%w: no tree has %d leaves", ErrInvalid, c.Size)
	}
	return checkNote(c.Note, checkpointText(c), c.ClusterID, c.NodeKey)
}

// CheckConsistency checks that the tree of newer begins with all leaves of that of older. Both
// have passed CheckCheckpoint.
func CheckConsistency(older, newer *v1.Checkpoint, path []assertion.Hash) error {
	if older.Size == 0 {
		return nil
	}
	if tlog.CheckTree(convert(path), int64(newer.Size), tlog.Hash(newer.Root), int64(older.Size), tlog.Hash(older.Root)) != nil {
		return fmt.Errorf("%w: the tree of %d leaves does not begin with that of %d", ErrInvalid, newer.Size, older.Size)
	}
	return nil
}

// CheckClaim checks that the tree of a checkpoint includes a claim, and returns its commit.
func CheckClaim(c *v1.Checkpoint, claim assertion.Hash, p *v1.InclusionProof) (assertion.Commit, error) {
	return checkInclusion(c, assertion.KindAssertion, claim, p)
}

// CheckNodeKey checks that the tree of a checkpoint includes the registration of a node key.
func CheckNodeKey(c *v1.Checkpoint, k *v1.LoggedNodeKey) error {
	hash, err := assertion.EntryHash(&k.NodeKey)
	if err == nil {
		_, err = checkInclusion(c, assertion.KindNodeKey, hash, &k.Inclusion)
	}
	return err
}

func checkInclusion(c *v1.Checkpoint, kind assertion.Kind, entry assertion.Hash, p *v1.InclusionProof) (assertion.Commit, error) {
	data, err := hex.DecodeString(p.Leaf)
	if err != nil {
		return assertion.Commit{}, fmt.Errorf("%w: the leaf: %w", ErrInvalid, err)
	}
	leaf, err := ParseLeaf(data)
	switch {
	case err != nil:
		return assertion.Commit{}, err
	case leaf.Kind != kind || leaf.Entry != entry:
		return assertion.Commit{}, fmt.Errorf("%w: the leaf is that of the %s %s, not of the %s %s", ErrInvalid, leaf.Kind, leaf.Entry, kind, entry)
	case p.LeafIndex >= c.Size || tlog.CheckRecord(convert(p.Path), int64(c.Size), tlog.Hash(c.Root), int64(p.LeafIndex), tlog.Hash(leaf.Hash())) != nil:
		return assertion.Commit{}, fmt.Errorf("%w: the %s %s is not leaf %d of the tree of %d leaves", ErrInvalid, kind, entry, p.LeafIndex, c.Size)
	}
	return leaf.Commit, nil
}

func convert(path []assertion.Hash) []tlog.Hash {
	out := make([]tlog.Hash, len(path))
	for i, h := range path {
		out[i] = tlog.Hash(h)
	}
	return out
}

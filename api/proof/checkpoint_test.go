package proof_test

import (
	"encoding/base64"
	"encoding/hex"
	"errors"
	"math"
	"strings"
	"testing"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"
	"golang.org/x/mod/sumdb/note"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// tree is another implementation of RFC 6962 than the one that the package uses.
type tree struct{ *testonly.Tree }

func treeOf(leaves ...proof.Leaf) tree {
	reference := testonly.New(rfc6962.DefaultHasher)
	for _, leaf := range leaves {
		reference.AppendData(leaf.Append(nil))
	}
	return tree{reference}
}

func (r tree) checkpoint(size uint64) *v1.Checkpoint {
	return &v1.Checkpoint{Size: size, Root: assertion.Hash(r.HashAt(size))}
}

func path(t *testing.T, of func(uint64, uint64) ([][]byte, error), from, to uint64) (hashes []assertion.Hash) {
	t.Helper()
	nodes, err := of(from, to)
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range nodes {
		hashes = append(hashes, assertion.Hash(node))
	}
	return hashes
}

func claimLeaves(t *testing.T, first, count int) (leaves []proof.Leaf) {
	t.Helper()
	for i, claim := range claimtest.Claims(first, count) {
		leaves = append(leaves, leafOf(t, record(t, uint64(i+1), claim)))
	}
	return leaves
}

func invalid(err error, because string) bool {
	return errors.Is(err, proof.ErrInvalid) && strings.Contains(err.Error(), because)
}

func TestACheckpointIsASignedNote(t *testing.T) {
	root := assertion.Hash{1, 2, 3}
	c, err := proof.SignCheckpoint("c1", 12, root, sign)
	if err != nil || c.ClusterID != "c1" || c.Size != 12 || c.Root != root || c.NodeKey != claimtest.Agent("node") {
		t.Fatalf("%+v, %v", c, err)
	}
	verifier, err := note.NewVerifier(c.VerifierKey)
	if err != nil || verifier.Name() != "stemedb/c1" {
		t.Fatalf("the verifier key %q: %v", c.VerifierKey, err)
	}
	opened, err := note.Open([]byte(c.Note), note.VerifierList(verifier))
	if want := "stemedb/c1\n12\n" + base64.StdEncoding.EncodeToString(root[:]) + "\n"; err != nil || opened.Text != want {
		t.Errorf("the note is %q, want the text %q: %v", c.Note, want, err)
	}
	if _, err := proof.SignCheckpoint("no name", 12, root, sign); err == nil {
		t.Error("a cluster id with a space was signed, which no note can name")
	}
}

func TestACheckpointSaysWhatItsNoteSays(t *testing.T) {
	const largest = math.MaxInt64 / 2
	// With the neutral point as the key, this signature is valid for every text.
	anybody := func([]byte) (assertion.AgentID, assertion.SignatureBytes) {
		return assertion.AgentID{1}, assertion.SignatureBytes{1}
	}
	for name, c := range map[string]struct {
		size uint64
		sign proof.Sign
		edit func(*v1.Checkpoint)
		want string
	}{
		"as it was signed":   {12, sign, nil, ""},
		"the largest tree":   {largest, sign, nil, ""},
		"a larger tree":      {largest + 1, sign, nil, "no tree has"},
		"another size":       {12, sign, func(c *v1.Checkpoint) { c.Size++ }, "the node has signed"},
		"another root":       {12, sign, func(c *v1.Checkpoint) { c.Root[0]++ }, "the node has signed"},
		"another cluster":    {12, sign, func(c *v1.Checkpoint) { c.ClusterID = "c2" }, "no valid signature"},
		"an impossible name": {12, sign, func(c *v1.Checkpoint) { c.ClusterID = "c 1" }, `of the cluster "c 1"`},
		"another key":        {12, sign, func(c *v1.Checkpoint) { c.NodeKey = claimtest.Agent(2) }, "no valid signature"},
		"an edited note":     {12, sign, func(c *v1.Checkpoint) { c.Size, c.Note = 13, strings.Replace(c.Note, "\n12\n", "\n13\n", 1) }, "no valid signature"},
		"a key of nobody":    {12, anybody, nil, "no valid signature"},
	} {
		checkpoint, err := proof.SignCheckpoint("c1", c.size, assertion.Hash{1}, c.sign)
		if err != nil {
			t.Fatal(err)
		}
		if c.edit != nil {
			c.edit(&checkpoint)
		}
		if err := proof.CheckCheckpoint(&checkpoint); c.want == "" && err != nil || c.want != "" && !invalid(err, c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestATreeIsConsistentOnlyWithItsOwnBeginning(t *testing.T) {
	const size = 9
	own, other := treeOf(claimLeaves(t, 0, size)...), treeOf(claimLeaves(t, 1, size)...)
	for to := range uint64(size + 1) {
		for from := range to + 1 {
			between := path(t, own.ConsistencyProof, from, to)
			if err := proof.CheckConsistency(own.checkpoint(from), own.checkpoint(to), between); err != nil {
				t.Errorf("from %d to %d: %v", from, to, err)
			}
			if err := proof.CheckConsistency(other.checkpoint(from), own.checkpoint(to), between); from > 0 && !invalid(err, "does not begin with") {
				t.Errorf("from %d of another history to %d: %v", from, to, err)
			}
			if err := proof.CheckConsistency(own.checkpoint(to), own.checkpoint(from), between); from < to && !invalid(err, "does not begin with") {
				t.Errorf("back from %d to %d: %v", to, from, err)
			}
		}
	}
}

func TestInclusion(t *testing.T) {
	key := assertion.NodeKey{NodeID: "n1", Key: claimtest.Agent("node")}
	claim := claimtest.Claim(2)
	leaves := append(claimLeaves(t, 0, 5), leafOf(t, record(t, 6, &key)), leafOf(t, record(t, 7, &assertion.Cosignature{Assertion: claim})))
	reference := treeOf(leaves...)
	checkpoint := reference.checkpoint(reference.Size())
	inclusion := func(i uint64) v1.InclusionProof {
		return v1.InclusionProof{LeafIndex: i, Leaf: hex.EncodeToString(leaves[i].Append(nil)), Path: path(t, reference.InclusionProof, i, checkpoint.Size)}
	}
	for i, leaf := range leaves[:5] {
		if commit, err := proof.CheckClaim(checkpoint, leaf.Entry, new(inclusion(uint64(i)))); err != nil || commit != leaf.Commit {
			t.Errorf("claim %d was committed at %+v, %v; want %+v", i, commit, err, leaf.Commit)
		}
	}

	backdated := leaves[2]
	backdated.Commit.At--
	for name, c := range map[string]struct {
		edit func(*v1.InclusionProof)
		want string
	}{
		"another claim":       {func(p *v1.InclusionProof) { *p = inclusion(3) }, "the leaf is that of the assertion"},
		"only a cosignature":  {func(p *v1.InclusionProof) { *p = inclusion(6) }, "the leaf is that of the cosignature"},
		"an earlier time":     {func(p *v1.InclusionProof) { p.Leaf = hex.EncodeToString(backdated.Append(nil)) }, "is not leaf 2 of the tree of 7"},
		"another place":       {func(p *v1.InclusionProof) { p.LeafIndex = 3 }, "is not leaf 3"},
		"behind the tree":     {func(p *v1.InclusionProof) { p.LeafIndex = 7 }, "is not leaf 7"},
		"another path":        {func(p *v1.InclusionProof) { p.Path[0][0]++ }, "is not leaf 2"},
		"no hexadecimal leaf": {func(p *v1.InclusionProof) { p.Leaf = "xy" }, "invalid byte"},
		"a short leaf":        {func(p *v1.InclusionProof) { p.Leaf = "01" }, "has no known form"},
	} {
		p := inclusion(2)
		c.edit(&p)
		if commit, err := proof.CheckClaim(checkpoint, claim.ContentHash(), &p); !invalid(err, c.want) || commit != (assertion.Commit{}) {
			t.Errorf("%s: got %+v, %v; want %q", name, commit, err, c.want)
		}
	}

	logged := v1.LoggedNodeKey{NodeKey: key, Inclusion: inclusion(5)}
	if err := proof.CheckNodeKey(checkpoint, &logged); err != nil {
		t.Errorf("the registered node key: %v", err)
	}
	logged.Key = claimtest.Agent(2)
	if err := proof.CheckNodeKey(checkpoint, &logged); !invalid(err, "the leaf is that of") {
		t.Errorf("another node key: %v", err)
	}
}

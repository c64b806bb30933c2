package proof_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func sign(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
	return claimtest.Agent("node"), assertion.SignatureBytes(ed25519.Sign(claimtest.Key("node"), message))
}

func TestTheSignatureOfAnExport(t *testing.T) {
	// A long line is read in parts, and none of them is taken for the signature.
	file := "first\n" + strings.Repeat("x", 16*proof.MaxSignatureBytes) + `{"stemedb_signature":"text of a claim"}` + "\nlast\n"
	sum, answer := assertion.Hash(sha256.Sum256([]byte(file))), bytes.NewBufferString(file)
	if err := proof.SignExport(answer, "c1", sum, sign); err != nil {
		t.Fatal(err)
	}
	split := proof.SplitExport(iotest.HalfReader(answer))
	if got, err := io.ReadAll(split); err != nil || string(got) != file {
		t.Fatalf("read %d bytes of %d: %v", len(got), len(file), err)
	}
	signature := split.Signature
	if key, err := proof.CheckExport(signature, "c1", sum); err != nil || key != claimtest.Agent("node") {
		t.Fatalf("signed by %s: %v", key, err)
	}
	checkpoint, err := proof.SignCheckpoint("c1", 1, sum, sign)
	if err != nil {
		t.Fatal(err)
	}
	other := assertion.Hash{1}
	for name, c := range map[string]struct {
		signature, cluster string
		sum                assertion.Hash
	}{
		"another file":    {signature, "c1", other},
		"another sum":     {strings.Replace(signature, sum.String(), other.String(), 1), "c1", other},
		"another cluster": {signature, "c2", sum},
		"another key":     {strings.Replace(signature, claimtest.Agent("node").String(), claimtest.Agent(2).String(), 1), "c1", sum},
		"cut short":       {signature[:len(signature)-9], "c1", sum},
		"empty":           {"", "c1", sum},
		"a checkpoint":    {checkpoint.Note, "c1", sum},
	} {
		if _, err := proof.CheckExport(c.signature, c.cluster, c.sum); !errors.Is(err, proof.ErrInvalid) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWhatIsNoSignatureOfAnExportIsCalledSo(t *testing.T) {
	sum := assertion.Hash{1}
	for _, text := range []string{
		"stemedb export v1\ncluster c1\nnode-key nobody\nsha256 " + sum.String() + "\n",
		"stemedb export v1\ncluster c1\nnode-key " + claimtest.Agent("node").String() + "\n",
	} {
		if _, err := proof.CheckExport(text, "c1", sum); !invalid(err, `it is no signature of an export, which begins with "stemedb export v1"`) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestSplittingAnExport(t *testing.T) {
	const signature = `{"stemedb_signature":"signed"}`
	for name, c := range map[string]struct {
		answer                   io.Reader
		export, signature, fault string
	}{
		"no signature":           {strings.NewReader("a\nb"), "a\nb", "", ""},
		"no end of the line":     {strings.NewReader("a\n" + signature), "a\n", "signed", ""},
		"half a signature":       {strings.NewReader("a\n" + signature[:25]), "a\n", "", "read the signature of the export"},
		"a connection that ends": {io.MultiReader(strings.NewReader("a\nb"), iotest.ErrReader(io.ErrUnexpectedEOF)), "a\n", "", "unexpected EOF"},
	} {
		split := proof.SplitExport(c.answer)
		got, err := io.ReadAll(split)
		if string(got) != c.export || split.Signature != c.signature || (err == nil) != (c.fault == "") || err != nil && !strings.Contains(err.Error(), c.fault) {
			t.Errorf("%s: the export %q with the signature %q, %v", name, got, split.Signature, err)
		}
	}
}

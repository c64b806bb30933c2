package conformance

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func decode[T any](t *testing.T, text []byte) (value T) {
	t.Helper()
	if err := json.Unmarshal(text, &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func load[Case any](t *testing.T, file string) []Case {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../sdk/conformance", file))
	if err != nil {
		t.Fatal(err)
	}
	cases := decode[[]Case](t, text)
	if len(cases) == 0 {
		t.Fatalf("%s has no cases", file)
	}
	return cases
}

// verdict is "valid", or the code of the refusal.
func verdict(err error) string {
	if err == nil {
		return "valid"
	}
	if refused, ok := errors.AsType[*assertion.Error](err); ok {
		return refused.Code
	}
	return err.Error()
}

type refusal struct {
	Name, Kind, Code string
	Input            json.RawMessage
}

type signedEntry interface {
	Validate() error
	Verify() error
}

type signedClaim struct{ *assertion.Assertion }

func (c signedClaim) Verify() error { return c.Assertion.Verify(assertion.VerifyOptions{}) }

func (r refusal) entry() (signedEntry, error) {
	switch r.Kind {
	case "vote":
		return assertion.DecodeVoteJSON(r.Input)
	case "endorsement":
		return assertion.DecodeEndorsementJSON(r.Input)
	case "epoch":
		return assertion.DecodeEpochJSON(r.Input)
	case "supersession":
		return assertion.DecodeSupersessionJSON(r.Input)
	}
	claim, err := assertion.DecodeJSON(r.Input)
	return signedClaim{claim}, err
}

func TestRefusals(t *testing.T) {
	for _, c := range load[refusal](t, "refusals.json") {
		entry, err := c.entry()
		if err == nil {
			err = entry.Validate()
		}
		if err == nil {
			err = entry.Verify()
		}
		if got := verdict(err); got != c.Code {
			t.Errorf("%s: got %s, want %s", c.Name, got, c.Code)
		}
	}
}

// claimOf returns the claim of vectors.json that has a hash.
func claimOf(t *testing.T, hash assertion.Hash) *assertion.Assertion {
	t.Helper()
	type vector struct {
		Hash  assertion.Hash
		Input json.RawMessage
	}
	for _, v := range load[vector](t, "vectors.json") {
		if claim, err := assertion.DecodeJSON(v.Input); err == nil && v.Hash == hash {
			return claim
		}
	}
	t.Fatalf("no claim of vectors.json has the hash %s", hash)
	return nil
}

func TestSignatures(t *testing.T) {
	type signature struct {
		Name, Verdict string
		AgentID       assertion.AgentID `json:"agent_id"`
		Message       assertion.Hash
		Signature     assertion.SignatureBytes
	}
	cases := load[signature](t, "signatures.json")
	var claims []*assertion.Assertion
	for _, c := range cases {
		claim := claimOf(t, c.Message)
		claim.Signatures = []assertion.Signature{{AgentID: c.AgentID, Signature: c.Signature, Version: assertion.SignatureV2}}
		claims = append(claims, claim)
	}
	batch := assertion.VerifyBatch(claims, assertion.VerifyOptions{})
	for i, c := range cases {
		alone, together := verdict(claims[i].Verify(assertion.VerifyOptions{})), verdict(batch[i])
		if alone != c.Verdict || together != c.Verdict {
			t.Errorf("%s: got %s alone and %s in a batch, want %s", c.Name, alone, together, c.Verdict)
		}
	}
}

func TestWork(t *testing.T) {
	type proof struct {
		Name             string
		AgentID          assertion.AgentID `json:"agent_id"`
		Nonce, Timestamp uint64
		Bits             int
	}
	for _, c := range load[proof](t, "work.json") {
		if got := (assertion.Work{Agent: c.AgentID, Nonce: c.Nonce, Timestamp: c.Timestamp}).Bits(); got != c.Bits {
			t.Errorf("%s: got %d bits, want %d", c.Name, got, c.Bits)
		}
	}
}

func TestExports(t *testing.T) {
	type file struct {
		Name, Text string
		Valid      bool
		Digest     assertion.Hash
	}
	for _, c := range load[file](t, "exports.json") {
		report, err := export.Read(strings.NewReader(c.Text), export.Options{})
		if err == nil {
			err = report.Err()
		}
		if (err == nil) != c.Valid {
			t.Errorf("%s: want valid = %v, got the error %v", c.Name, c.Valid, err)
		} else if c.Valid && report.Trailer.Digest != c.Digest {
			t.Errorf("%s: got the digest %s, want %s", c.Name, report.Trailer.Digest, c.Digest)
		}
	}
}

func TestReceipts(t *testing.T) {
	type signedAnswer struct {
		Name     string
		Receipt  v1.Receipt
		NodeKeys []assertion.AgentID `json:"node_keys"`
		Valid    bool
	}
	for _, c := range load[signedAnswer](t, "receipts.json") {
		_, err := receipt.Verify(&c.Receipt)
		if valid := err == nil && slices.Contains(c.NodeKeys, c.Receipt.NodeKey); valid != c.Valid {
			t.Errorf("%s: want valid = %v, got the error %v", c.Name, c.Valid, err)
		}
	}
}

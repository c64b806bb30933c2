package receipt

import (
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// evidenceDigest equals digest(evidenceContext, evidence), but encodes one claim at a time. Making all of them
// canonical at once takes many times their size in memory.
func evidenceDigest(evidence v1.ReceiptEvidence) (h assertion.Hash, err error) {
	claims := evidence.Claims
	evidence.Claims = claims[:0]
	rest, err := canonicalJSON(evidence)
	if err != nil {
		return h, err
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(rest, &fields); err != nil {
		return h, err
	}

	hasher, separator := blake3.NewDeriveKey(evidenceContext), "{"
	for _, name := range slices.Sorted(maps.Keys(fields)) { // they are ASCII, so this is the canonical order
		fmt.Fprintf(hasher, "%s%q:", separator, name)
		separator = ","
		if name != "claims" || len(claims) == 0 {
			_, _ = hasher.Write(fields[name])
			continue
		}
		if err := writeClaims(hasher, claims); err != nil {
			return h, err
		}
	}
	fmt.Fprint(hasher, "}")

	hasher.Sum(h[:0])
	return h, nil
}

// writeClaims writes one or more claims as a canonical JSON array.
func writeClaims(hasher io.Writer, claims []v1.Assertion) error {
	separator := "["
	for i := range claims {
		claim, err := canonicalJSON(&claims[i])
		if err != nil {
			return err
		}
		fmt.Fprintf(hasher, "%s%s", separator, claim)
		separator = ","
	}
	fmt.Fprint(hasher, "]")
	return nil
}

func canonicalJSON(v any) ([]byte, error) {
	raw, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}

	canonical := jsontext.Value(raw)
	if err := canonical.Canonicalize(); err != nil {
		return nil, err
	}
	return canonical, nil
}

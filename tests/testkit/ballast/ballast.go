// Package ballast makes claims that give a log or a snapshot a certain size at little cost. They are
// few and large, and compression does not shrink them much.
package ballast

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// padding is how many bytes of metadata a claim has, and rest about how many it has besides.
const padding, rest = 7000, 300

// Claims returns new claims of about so many bytes in all, on subjects that begin with a prefix.
func Claims(prefix string, bytes int64, key ed25519.PrivateKey) ([]*assertion.Assertion, error) {
	claims := make([]*assertion.Assertion, bytes/(padding+rest))
	noise := make([]byte, base64.StdEncoding.DecodedLen(padding))
	for i := range claims {
		_, _ = rand.Read(noise) // it never fails
		claim, err := client.NewClaim(fmt.Sprint(prefix, ":", i), "weighs", assertion.Number(1)).
			Source(prefix, assertion.Observational).Confidence(0.7).At(1_700_000_000).
			Metadata(map[string]string{"padding": base64.StdEncoding.EncodeToString(noise)}).Sign(key)
		if err != nil {
			return nil, fmt.Errorf("make ballast: %w", err)
		}
		claims[i] = claim
	}
	return claims, nil
}

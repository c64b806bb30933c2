// Package ballast makes claims that give a log or a snapshot a certain size at little cost. They are
// few and large. Their bulk is a random vector, which hardly compresses, and which the content
// defence need not read as it would a text.
package ballast

import (
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// components is the length of a vector, and claimSize about how many bytes a claim then has.
const (
	components = 4096
	claimSize  = 4*components + 200
)

// Claims returns new claims of about so many bytes in all, on subjects that begin with a prefix.
func Claims(prefix string, bytes int64, key ed25519.PrivateKey) ([]*assertion.Assertion, error) {
	claims := make([]*assertion.Assertion, bytes/claimSize)
	random := rand.New(rand.NewPCG(uint64(bytes), 0))
	for i := range claims {
		vector := make([]float32, components)
		for j := range vector {
			vector[j] = random.Float32() - 0.5
		}
		claim, err := client.NewClaim(fmt.Sprint(prefix, ":", i), "weighs", assertion.Number(1)).
			Source(prefix, assertion.Observational).Confidence(0.7).At(1_700_000_000).Vector(vector).Sign(key)
		if err != nil {
			return nil, fmt.Errorf("make ballast: %w", err)
		}
		claims[i] = claim
	}
	return claims, nil
}

package importer

import (
	"context"
	"crypto/ed25519"
	"os"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/internal/claims/keyseed"
)

// Up to three keys are at hand for a source: its file in the keyring, the one from STEMEDB_KEYRING_SEED, and the
// service's in STEMEDB_SIGNING_KEY. Only the key that has stated a value can replace it, so the one that owns the source signs.
//
// If none does, a plain import takes the service's key, so that the service can update what it has imported. An edition
// takes the keyring's, since the next edition could not go on once the service had set a value.

// keysInEnvironment returns the key that the seed gives a source, and that of the service. Either may be nil.
func keysInEnvironment(source assertion.Hash) (derived, service ed25519.PrivateKey, err error) {
	derived, err = keyseed.Key(source)
	if err != nil || os.Getenv(client.SigningKeyVariable) == "" {
		return derived, nil, err
	}

	service, err = client.KeyFromEnvironment()
	return derived, service, err
}

// chooseSigner returns the signer of a source. It is zero if the keyring has to make a key. The cluster is asked only if there is a choice.
func (f *folder) chooseSigner(ctx context.Context, source string) (signer, error) {
	ofKeyring, err := f.keyring.Find(source)
	if err != nil {
		return signer{}, err
	}
	hash := client.SourceHash(source)
	derived, service, err := keysInEnvironment(hash)
	if err != nil {
		return signer{}, err
	}

	preferred := ofKeyring
	if f.plain && service != nil {
		preferred = service
	}

	var fallback signer
	var atHand []signer
	for _, key := range []ed25519.PrivateKey{ofKeyring, derived, service} {
		if key == nil {
			continue
		}
		atHand = append(atHand, signerOf(key))
		if key.Equal(preferred) {
			fallback = signerOf(key)
		}
	}
	atHand = slices.CompactFunc(atHand, func(a, b signer) bool { return a.agent == b.agent })

	hasChoice := slices.ContainsFunc(atHand, func(s signer) bool { return s.agent != fallback.agent })
	if !hasChoice || f.node == nil {
		return fallback, nil
	}

	search := &ownerSearch{node: f.node, source: hash, atHand: atHand, heirs: map[assertion.AgentID]*signer{}}
	owner, err := search.byImports(ctx)
	if owner == nil && err == nil {
		owner, err = search.byClaims(ctx)
	}
	if _, refused := delivery.RefusalOf(err); refused { // the API key may not cite the source, which the import will report
		return fallback, nil
	}
	if owner == nil {
		return fallback, err
	}
	return *owner, err
}

// ownerSearch finds out which of the keys at hand owns a source. Its methods return nil for none.
type ownerSearch struct {
	node   *client.Client
	source assertion.Hash
	atHand []signer
	// heirs has the results of heirOf.
	heirs map[assertion.AgentID]*signer
}

// byImports returns the signer of the source's latest edition, or else of the latest plain import since.
func (s *ownerSearch) byImports(ctx context.Context) (owner *signer, _ error) {
	_, err := basis.EachImport(ctx, s.node, &s.source, func(made *v1.Import) (bool, error) {
		if made.State == v1.ImportUndone {
			return true, nil
		}

		of := &made.Sources[0]
		heir, err := s.heirOf(ctx, of.AgentID)
		if heir != nil && (owner == nil || of.Edition != nil) {
			owner = heir
		}
		return of.Edition == nil, err
	})
	return owner, err
}

// byClaims returns the first key that has claims for the source, as a service has that only sets values.
func (s *ownerSearch) byClaims(ctx context.Context) (*signer, error) {
	for _, candidate := range s.atHand {
		page, err := s.node.Query(ctx, client.Query{Source: &s.source, Agent: &candidate.agent, IncludeRetracted: true, Limit: 1})
		if err != nil {
			return nil, err
		}

		if len(page.Assertions) > 0 {
			return s.heirOf(ctx, candidate.agent)
		}
	}
	return nil, nil
}

// heirOf returns the newest key at hand of a key and its successors.
func (s *ownerSearch) heirOf(ctx context.Context, agent assertion.AgentID) (*signer, error) {
	if heir, known := s.heirs[agent]; known {
		return heir, nil
	}

	chain, err := withSuccessors(ctx, s.node, agent)
	if err != nil {
		return nil, err
	}

	s.heirs[agent] = nil
	for _, key := range chain {
		if i := slices.IndexFunc(s.atHand, func(held signer) bool { return held.agent == key }); i >= 0 {
			s.heirs[agent] = &s.atHand[i]
		}
	}
	return s.heirs[agent], nil
}

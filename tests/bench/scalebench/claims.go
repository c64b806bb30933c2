package scalebench

import (
	"crypto/ed25519"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// The claims are like a table that several sources fill: a subject has five predicates, two
// sources answer each question, and they disagree on every twentieth.
const (
	claimsPerQuestion = 2
	claimsPerSubject  = claimsPerQuestion * predicateCount
	predicateCount    = 5
	disputedOneIn     = 20
	sourceCount       = 8
	// The subjects of a batch share a prefix, and are one page of the table.
	batchSize        = 1000
	subjectsPerBatch = batchSize / claimsPerSubject
	claimedAt        = 1_780_000_000
)

var predicates = [predicateCount]string{"name", "region", "weight", "length", "price"}

// corpus makes claims by their number. Two with the same name make the same claims.
type corpus struct {
	name    string // begins every subject
	keys    [sourceCount]ed25519.PrivateKey
	sources [sourceCount]assertion.Hash
}

func newCorpus(name string) *corpus {
	c := &corpus{name: name}
	for i := range sourceCount {
		c.sources[i] = client.SourceHash(fmt.Sprint("catalogue ", i))
		c.keys[i] = ed25519.NewKeyFromSeed(c.sources[i][:])
	}
	return c
}

// scatter gives each number another one that is far from those of its neighbours.
func scatter(n int) uint32 { return uint32(n) * 2654435761 }

// prefix begins the subjects of a batch. Batches do not arrive in the order of their prefixes,
// which would spare the index most of its compactions.
func (c *corpus) prefix(batch int) string { return fmt.Sprintf("%s/%08x/", c.name, scatter(batch)) }

// question is what claim i is about.
func (c *corpus) question(i int) (subject, predicate string) {
	subject = fmt.Sprintf("%s%02d", c.prefix(i/batchSize), i%batchSize/claimsPerSubject)
	return subject, predicates[i/claimsPerQuestion%predicateCount]
}

// value is what claim i states.
func value(i int) assertion.ObjectValue {
	question, subject := i/claimsPerQuestion, i/claimsPerSubject
	column := question % predicateCount
	n := scatter(question) % 100_000
	// Shifting by the predicate spreads the disputes over all predicates and many subjects.
	if i%claimsPerQuestion == 1 && (subject+3*column)%disputedOneIn == 0 {
		n += 100_001
	}
	switch predicates[column] {
	case "name":
		return assertion.Text(fmt.Sprint("Spare part ", n))
	case "region":
		return assertion.Text(fmt.Sprint("District ", n%50))
	}
	return assertion.Number(float64(n))
}

// claim is claim i with its signature.
func (c *corpus) claim(i int) (*assertion.Assertion, error) {
	subject, predicate := c.question(i)
	source := (i/batchSize + i%claimsPerQuestion) % sourceCount
	a, err := client.NewClaim(subject, predicate, value(i)).SourceHash(c.sources[source], assertion.Observational).At(claimedAt).Build()
	if err != nil {
		return nil, fmt.Errorf("make claim %d: %w", i, err)
	}
	a.Sign(c.keys[source], claimedAt)
	return a, nil
}

func (c *corpus) batch(number int) (claims []*assertion.Assertion, err error) {
	claims = make([]*assertion.Assertion, batchSize)
	for i := range claims {
		claims[i], err = c.claim(number*batchSize + i)
		if err != nil {
			return nil, err
		}
	}
	return claims, nil
}

// disputesAmong is how many questions are disputed in whole batches with so many claims.
func disputesAmong(claims int) int { return claims / claimsPerQuestion / disputedOneIn }

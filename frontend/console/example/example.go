package example

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	_ "embed" // for towns.csv
	"encoding/csv"
	"fmt"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// File is what the list of imports calls the table.
const File = "Example table"

// statedAt dates every claim, so that loading the table again after an undo brings back the same ones.
const statedAt = 1735689600 // 2025-01-01

//go:embed towns.csv
var towns string

var classes = map[string]assertion.SourceClass{
	"Town register": assertion.Regulatory, "County almanac": assertion.Expert, "Travel guide": assertion.Expert,
}

// sign returns a claim for each cell that is not empty, and the new key of each claim's source.
func sign() (claims []*assertion.Assertion, signers []ed25519.PrivateKey, _ error) {
	rows, err := csv.NewReader(strings.NewReader(towns)).ReadAll()
	if err != nil {
		return nil, nil, err
	}
	keys := map[string]ed25519.PrivateKey{}
	for source := range classes {
		if keys[source], err = client.GenerateKey(); err != nil {
			return nil, nil, err
		}
	}
	for _, row := range rows[1:] {
		source, town := row[0], row[1]
		for column := 2; column < len(row); column++ {
			if row[column] == "" {
				continue
			}
			value := assertion.Text(row[column])
			if n, err := strconv.ParseFloat(row[column], 64); err == nil {
				value = assertion.Number(n)
			}
			claim, err := client.NewClaim(town, rows[0][column], value).Source(source, classes[source]).Confidence(0.8).At(statedAt).
				Metadata(map[string]string{"title": source}).Sign(keys[source])
			if err != nil {
				return nil, nil, err
			}
			claims, signers = append(claims, claim), append(signers, keys[source])
		}
	}
	return claims, signers, nil
}

// Load stores the table as an import of a time in Unix seconds. Only an administrator can undo it,
// or load it again after that.
func Load(ctx context.Context, api *client.Client, now uint64) error {
	claims, signers, err := sign()
	if err != nil {
		return fmt.Errorf("sign the example table: %w", err)
	}
	names := map[assertion.Hash]string{}
	for source := range classes {
		names[client.SourceHash(source)] = source
	}
	answer, err := api.AssertBatchWithSources(ctx, claims, names)
	if err != nil {
		return err
	}
	var id assertion.Hash
	_, _ = rand.Read(id[:]) // it never fails
	var steps []assertion.ImportStep
	refused, restores := "", false
	for i, result := range answer.Results {
		if result.Status == v1.StatusRefused {
			refused = result.Detail
			continue
		}
		step := assertion.ImportStep{
			Import: id, Source: claims[i].SourceHash, Action: assertion.ImportAdded, Hashes: []assertion.Hash{claims[i].ContentHash()},
			Timestamp: now, Last: i == len(claims)-1, File: File,
		}
		if result.Existing != nil && result.Existing.Withdrawn {
			step.Action, restores = assertion.ImportRestored, true
		}
		step.Sign(signers[i])
		steps = append(steps, step)
	}
	if len(steps) > 0 {
		_, err = api.RecordImport(ctx, steps, restores)
	}
	if err == nil && refused != "" {
		return fmt.Errorf("%d of the %d claims of the example table were refused: %s", len(claims)-len(steps), len(claims), refused)
	}
	return err
}

package memoryfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// TypePredicate is the only predicate of a file that has one value per subject.
const TypePredicate = "entity_type"

const observationPredicate = "observation"

// record is one line: an entity or a relation.
type record struct {
	Type         string   `json:"type"`
	Name         string   `json:"name"`
	EntityType   string   `json:"entityType"`
	Observations []string `json:"observations"`
	From         string   `json:"from"`
	To           string   `json:"to"`
	RelationType string   `json:"relationType"`
}

// Claims returns the unsigned claims of a file, all with the given source and time in
// unix seconds. It fails at the first line that is not valid.
func Claims(content []byte, source string, at uint64) ([]*assertion.Assertion, error) {
	var claims []*assertion.Assertion
	number := 0
	for line := range bytes.Lines(bytes.TrimPrefix(content, []byte("\ufeff"))) {
		number++
		builders, err := readLine(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		for _, b := range builders {
			claim, err := b.Source(source, assertion.Anecdotal).Metadata(map[string]string{"source": source}).At(at).Build()
			if err != nil {
				return nil, fmt.Errorf("line %d: %w", number, err)
			}
			claims = append(claims, claim)
		}
	}
	return claims, nil
}

func readLine(line []byte) (builders []*client.ClaimBuilder, err error) {
	if len(bytes.TrimSpace(line)) == 0 {
		return nil, nil
	}
	if !utf8.Valid(line) {
		return nil, errors.New("not UTF-8")
	}
	var r record
	if err := json.Unmarshal(line, &r); err != nil {
		return nil, fmt.Errorf("expected one entity or relation as a JSON object: %w", err)
	}
	switch r.Type {
	case "entity":
		add := func(predicate, text string) {
			text = strings.TrimSpace(text)
			if text != "" {
				builders = append(builders, client.NewClaim(strings.TrimSpace(r.Name), predicate, assertion.Text(text)))
			}
		}
		add(TypePredicate, r.EntityType)
		for _, observation := range r.Observations {
			add(observationPredicate, observation)
		}
		return builders, nil
	case "relation":
		to := assertion.Reference(strings.TrimSpace(r.To))
		return append(builders, client.NewClaim(strings.TrimSpace(r.From), strings.TrimSpace(r.RelationType), to)), nil
	}
	return nil, fmt.Errorf(`type is %.40q, not "entity" or "relation"`, r.Type)
}

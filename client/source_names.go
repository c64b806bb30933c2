package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// FindSource returns the hash of a source that is given by its name, its hash or the first digits of that. A name that
// looks like such digits, as a PubMed id does, comes first. A DOI may have any of its forms.
func (c *Client) FindSource(ctx context.Context, text string) (assertion.Hash, error) {
	if hash, err := assertion.ParseHash(text); err == nil {
		return hash, nil
	}

	names := Names{Source: text}
	if _, isDOI := spelling.DOI(text); isDOI {
		if _, err := c.AdoptSpellings(ctx, Spelling{Exact: true}, &names); err != nil {
			return assertion.Hash{}, err
		}
	}

	named := SourceHash(names.Source)
	_, unknown := c.Source(ctx, named, Query{})
	if !errors.Is(unknown, Code(v1.CodeNotFound)) {
		return named, unknown
	}

	hash, err := c.ExpandHash(ctx, v1.HashOfSource, text)
	if _, malformed := errors.AsType[*assertion.Error](err); malformed {
		return hash, fmt.Errorf("the source %.80q: %w", text, unknown)
	}
	return hash, err
}

package write

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/text/series"
)

// apiKeyID returns the id of the API key with an id or a name.
func apiKeyID(ctx context.Context, c *client.Client, given string) (string, error) {
	listed, err := c.APIKeys(ctx)
	if err != nil {
		return "", err
	}
	return chooseAPIKey(listed.Keys, given)
}

// chooseAPIKey prefers an id to a name, and a key that is not revoked to those that had its name before. It returns
// what no key has as it is, for the node to refuse.
func chooseAPIKey(keys []v1.Key, given string) (string, error) {
	if given == "" { // which is the name of every key without one
		return "", shell.Usage(errors.New("the API key is empty: give its id or its name"))
	}
	if slices.ContainsFunc(keys, func(k v1.Key) bool { return k.ID == given }) {
		return given, nil
	}

	id, valid := given, []string(nil)
	for _, k := range keys {
		switch {
		case k.Name != given:
		case k.Revoked:
			id = k.ID
		default:
			valid = append(valid, k.ID)
		}
	}

	switch len(valid) {
	case 0:
		return id, nil
	case 1:
		return valid[0], nil
	}
	return "", shell.Usage(fmt.Errorf("%d API keys have the name %s: give one of the ids %s", len(valid), series.Quote(given), strings.Join(valid, ", ")))
}

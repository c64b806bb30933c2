package doctor

import (
	"context"
	"encoding/json"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// refusedKeys returns the API keys that the node at endpoint i is refusing. It finds none unless the
// client's own key may list them.
func refusedKeys(ctx context.Context, c *client.Client, i int) []v1.Key {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	body, err := c.Document(ctx, i, "/v1/keys")
	if err != nil {
		return nil
	}

	var listed v1.KeysResponse
	if err := json.Unmarshal(body, &listed); err != nil {
		return nil
	}
	return slices.DeleteFunc(listed.Keys, func(k v1.Key) bool { return k.RefusedWith == "" })
}

// keys names the API keys that a node is refusing.
func (d *Diagnosis) keys(s *Sighting) {
	for _, k := range s.refused {
		fix := "docs/operate/quotas.md"
		switch k.RefusedWith {
		case v1.CodeQuotaExceeded:
			fix = "if it should do more in an hour: `stemectl keys update " + k.ID + " --quota UNITS`"
		case v1.CodeRateLimited:
			fix = "if its client is too slow, give that the addresses of all nodes, or run `stemectl keys update " + k.ID + " --rate N`"
		case v1.CodeCircuitOpen:
			fix = "correct the requests of its client: docs/runbooks/breaker-open.md"
		}
		d.add("keys", s.Health.Node, Warn, fix, "the API key %q (%s) is being refused with %s", k.Name, k.ID, k.RefusedWith)
	}
}

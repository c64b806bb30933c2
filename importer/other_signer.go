package importer

import (
	"context"
	"errors"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// A claim replaces an earlier one only if both have the same signer. A plain import with another signing key
// therefore makes its source dispute itself on every value that has changed.

// ErrOtherSigner means that a plain import was not begun, because a source belongs to another signing key.
var ErrOtherSigner = errors.New("nothing was stored")

// checkedSources bounds the sources of a file whose signers are looked up. Each takes a request.
const checkedSources = 20

// checkSigners fails if a source of the file belongs to another key. Otherwise it warns of the first source on which
// the claims of another key would stay beside the file's.
func checkSigners(ctx context.Context, plan *mapping.Plan, keys signers, reader plainReader, team string, o Options) error {
	sources, err := plan.FirstSources(ctx, checkedSources)
	if err != nil {
		return err
	}
	warning := ""
	for _, name := range sources {
		reader.CacheReadsOf(client.SourceHash(name))
		other, err := compare.FindOtherSigner(ctx, compare.Request{AgentFor: keys.agentFor, Team: team}, reader, name)
		switch {
		case err != nil:
			return err
		case other == nil:
		case other.Owns:
			return fmt.Errorf("%w: %s", ErrOtherSigner, other.Refusal)
		case warning == "":
			warning = describeOtherSigner(name, other)
		}
	}
	if warning != "" {
		o.warn(warning)
	}
	return nil
}

func describeOtherSigner(source string, other *compare.OtherSigner) string {
	return fmt.Sprintf("the signing key %.12s has signed claims of the source %s too, and this import does not replace those, so the source "+
		"disputes itself where they differ from the file; if you have taken the source over from that key, import the file with --edition, "+
		"and otherwise have that key's import undone", other.Agent.String(), table.Quote(source))
}

// plainReader reads for a plain import. It asks only once for the imports of a source, and caches no claims,
// of which such an import needs only a few.
type plainReader struct{ storedReader }

func newPlainReader(node *client.Client, plan *mapping.Plan) plainReader {
	lookup := &basis.ClusterLookup{Node: node}
	lookup.CacheReadsOf(plan.Mapping().FixedSource())
	return plainReader{storedReader{lookup}}
}

func (r plainReader) Query(ctx context.Context, q client.Query) (*v1.QueryResponse, error) {
	return r.Node.Query(ctx, q)
}

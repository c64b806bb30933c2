package shell

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// NodeKeyFlags say which node keys the user trusts.
type NodeKeyFlags struct {
	File, Key string
	// Listed is the content of the file, once NodeOf has read it.
	Listed v1.NodeKeysResponse
}

func (f *NodeKeyFlags) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.File, "keys", "", "file with the trusted node keys, as printed by stemectl cluster keys -o json")
	cmd.Flags().StringVar(&f.Key, "node-key", "", "the trusted node key, in hex")
}

func (f *NodeKeyFlags) Given() bool { return f.File != "" || f.Key != "" }

// NodeOf checks that the key which signed something for a cluster is trusted. It returns the name
// of its node, or "" if the user has named no keys.
func (f *NodeKeyFlags) NodeOf(what, clusterID string, signer assertion.AgentID) (string, error) {
	if err := Required(f.File == "" || f.Key == "", "give either --keys or --node-key"); err != nil || !f.Given() {
		return "", err
	}
	if f.Key != "" {
		want, err := assertion.ParseAgentID(f.Key)
		if err != nil {
			return "", Usage(fmt.Errorf("--node-key: %w", err))
		}
		if want != signer {
			return "", fmt.Errorf("%s does not hold: it is signed by %s, not by the key given", what, signer)
		}
		return "the key given", nil
	}
	raw, err := os.ReadFile(f.File)
	if err != nil {
		return "", err
	}
	keys := &f.Listed
	if err := json.Unmarshal(raw, keys); err != nil {
		return "", fmt.Errorf("%s is not what stemectl cluster keys -o json prints: %w", f.File, err)
	}
	if keys.ClusterID == "" {
		return "", fmt.Errorf("%s is not what stemectl cluster keys -o json prints: it names no cluster", f.File)
	}
	node, err := keys.NodeOf(clusterID, signer)
	if err != nil {
		return "", fmt.Errorf("%s does not hold: %w (see %s)", what, err, f.File)
	}
	return node, nil
}

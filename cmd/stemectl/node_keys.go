package main

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// nodeKeyFlags say which node keys the user trusts.
type nodeKeyFlags struct {
	file, key string
	// listed is the content of the file, once nodeOf has read it.
	listed v1.NodeKeysResponse
}

func (f *nodeKeyFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.file, "keys", "", "file with the trusted node keys, as printed by stemectl cluster keys -o json")
	cmd.Flags().StringVar(&f.key, "node-key", "", "the trusted node key, in hex")
}

func (f *nodeKeyFlags) given() bool { return f.file != "" || f.key != "" }

// nodeOf checks that the key which signed something for a cluster is trusted. It returns the name
// of its node, or "" if the user has named no keys.
func (f *nodeKeyFlags) nodeOf(what, clusterID string, signer assertion.AgentID) (string, error) {
	if err := required(f.file == "" || f.key == "", "give either --keys or --node-key"); err != nil || !f.given() {
		return "", err
	}
	if f.key != "" {
		want, err := assertion.ParseAgentID(f.key)
		if err != nil {
			return "", &usageError{fmt.Errorf("--node-key: %w", err)}
		}
		if want != signer {
			return "", fmt.Errorf("%s does not hold: it is signed by %s, not by the key given", what, signer)
		}
		return "the key given", nil
	}
	raw, err := os.ReadFile(f.file)
	if err != nil {
		return "", err
	}
	keys := &f.listed
	if err := json.Unmarshal(raw, keys); err != nil {
		return "", fmt.Errorf("%s is not what stemectl cluster keys -o json prints: %w", f.file, err)
	}
	if keys.ClusterID == "" {
		return "", fmt.Errorf("%s is not what stemectl cluster keys -o json prints: it names no cluster", f.file)
	}
	node, err := keys.NodeOf(clusterID, signer)
	if err != nil {
		return "", fmt.Errorf("%s does not hold: %w (see %s)", what, err, f.file)
	}
	return node, nil
}

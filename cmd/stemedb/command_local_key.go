package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/lostkeys"
	"github.com/stemedb/stemedb/internal/process/localnode"
)

const (
	maxKeyRequestBytes = 1 << 20
	// defaultAgent is what the SDKs call an agent without a name.
	defaultAgent = "default"
)

// keyRequest is what an SDK writes to the input of `stemedb local --choose-key`.
type keyRequest struct {
	// Agent is the name by which a keyring knows the agent, and Keyring the folder of the user's own keyring.
	Agent   string `json:"agent"`
	Keyring string `json:"keyring"`
	// AgentID is set if the user has given a key, which is then only checked.
	AgentID *assertion.AgentID `json:"agent_id"`
}

// keyAnswer is the output of that command.
type keyAnswer struct {
	// File has the key, unless the request has named one.
	File    string `json:"file,omitempty"`
	Warning string `json:"warning,omitempty"`
}

// chooseLocalKey prints the file of an agent's signing key for a folder, which it makes if that is missing,
// and a warning if the agent has used another key there.
func chooseLocalKey(cmd *cobra.Command, dataDir string) error {
	var request keyRequest
	err := json.NewDecoder(io.LimitReader(cmd.InOrStdin(), maxKeyRequestBytes)).Decode(&request)
	if err != nil || request.Keyring == "" {
		return errors.Join(errors.New(`the input must be like {"agent":"ada","keyring":"keys"}`), err)
	}
	if _, err := os.Stat(dataDir); err != nil {
		return fmt.Errorf("%s was moved or deleted while it was open: put it back, or open a new memory: %w", dataDir, err)
	}
	inside, err := client.OpenKeyring(localnode.Keyring(dataDir))
	if err != nil {
		return err
	}
	agent := lostkeys.Agent{Usual: filepath.Join(request.Keyring, filepath.Base(inside.Path(request.Agent)))}
	if name := strings.TrimSpace(request.Agent); name != defaultAgent {
		agent.Name = name
	}
	var answer keyAnswer
	if request.AgentID != nil {
		agent.ID = *request.AgentID
	} else {
		answer.File = localnode.KeyFile(dataDir, agent.Usual)
		agent.ID, err = ensureKey(filepath.Dir(answer.File), request.Agent)
		if err != nil {
			return err
		}
	}
	answer.Warning, err = lostKeyWarning(cmd, dataDir, agent)
	if err != nil {
		return err
	}
	return json.NewEncoder(cmd.OutOrStdout()).Encode(answer)
}

func ensureKey(folder, name string) (assertion.AgentID, error) {
	keyring, err := client.OpenKeyring(folder)
	if err != nil {
		return assertion.AgentID{}, err
	}
	key, err := keyring.KeyInFile(name)
	if err != nil {
		return assertion.AgentID{}, err
	}
	return assertion.AgentOf(key), nil
}

func lostKeyWarning(cmd *cobra.Command, dataDir string, agent lostkeys.Agent) (_ string, err error) {
	ctx := cmd.Context()
	user, err := joinLocalNode(ctx, dataDir)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, user.Leave(ctx)) }()
	api, err := client.New([]string{user.URL}, client.WithAPIKey(user.APIKey))
	if err != nil {
		return "", err
	}
	defer api.Close()
	return lostkeys.Warning(ctx, api, dataDir, agent), nil
}

package lostkeys

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/memories"
	"github.com/stemedb/stemedb/internal/process/localnode"
)

const (
	// newestClaims are those among which the keys of an agent without a name are looked for.
	newestClaims = 500
	// maxLost bounds the keys that one warning names. The next one names more once these are taken over.
	maxLost = 10
)

// Agent is one that is about to write to a folder.
type Agent struct {
	// Name is empty if it has none.
	Name string
	ID   assertion.AgentID
	// Usual is the file that its key has in the user's keyring, whether or not that exists.
	Usual string
}

// Warning names the keys that an agent has lost and the commands that take their claims over. It is "" if there are none.
// A failure to find out is a warning too, since the agent can sign all the same.
func Warning(ctx context.Context, api *client.Client, dataDir string, agent Agent) string {
	warning, err := check(ctx, api, dataDir, agent)
	if err != nil {
		return fmt.Sprintf("cannot tell whether the agent has used another signing key in %s: %v", dataDir, err)
	}
	return warning
}

func check(ctx context.Context, api *client.Client, dataDir string, agent Agent) (string, error) {
	candidates, err := agent.candidates(ctx, api, dataDir)
	if err != nil || len(candidates) == 0 {
		return "", err
	}
	own, err := lineOf(ctx, api, agent.ID)
	if err != nil {
		return "", err
	}
	var lost []line
	for _, key := range candidates {
		other, err := lineOf(ctx, api, key)
		if err != nil {
			return "", err
		}
		if other != own && !slices.Contains(lost, other) {
			lost = append(lost, other)
		}
		if len(lost) == maxLost {
			break
		}
	}
	if len(lost) == 0 {
		return "", nil
	}
	return agent.warning(dataDir, lost, own), nil
}

// line is a key together with its predecessors and successors.
type line struct{ first, last assertion.AgentID }

func lineOf(ctx context.Context, api *client.Client, key assertion.AgentID) (line, error) {
	keys, err := api.SigningKeys(ctx, &key, client.Consistency{})
	if err != nil || len(keys) == 0 {
		return line{key, key}, err
	}
	return line{keys[0].AgentID, keys[len(keys)-1].AgentID}, nil
}

// candidates returns the other keys that seem to be this agent's.
func (a Agent) candidates(ctx context.Context, api *client.Client, dataDir string) ([]assertion.AgentID, error) {
	named, err := api.NamedAgents(ctx, client.Consistency{})
	if err != nil {
		return nil, err
	}
	if a.Name != "" {
		return slices.DeleteFunc(named.Sorted(), func(key assertion.AgentID) bool { return key == a.ID || named.ByID[key] != a.Name }), nil
	}
	newest, err := api.Query(ctx, client.Query{Limit: newestClaims})
	if err != nil {
		return nil, err
	}
	var keys []assertion.AgentID
	for i := range slices.Backward(newest.Assertions) {
		claim := &newest.Assertions[i]
		key := claim.Signatures[0].AgentID
		if key != a.ID && named.ByID[key] == "" && !slices.Contains(keys, key) && memories.StoredByAgent(claim) {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	held := a.keysOfOthers(dataDir)
	return slices.DeleteFunc(keys, func(key assertion.AgentID) bool { return held[key] }), nil
}

// keysOfOthers returns the keys that the folder and the user's keyring have under other names than this agent's.
func (a Agent) keysOfOthers(dataDir string) map[assertion.AgentID]bool {
	held := map[assertion.AgentID]bool{}
	for _, keyring := range []string{localnode.Keyring(dataDir), filepath.Dir(a.Usual)} {
		files, _ := os.ReadDir(keyring) // a key that cannot be read is as good as lost
		for _, file := range files {
			if file.Name() == filepath.Base(a.Usual) || filepath.Ext(file.Name()) != ".pem" {
				continue
			}
			key, err := client.LoadKey(filepath.Join(keyring, file.Name()))
			if err == nil {
				held[assertion.AgentOf(key)] = true
			}
		}
	}
	return held
}

// warning chains the lost keys, because a key has at most one predecessor.
func (a Agent) warning(dataDir string, lost []line, own line) string {
	var keys, commands []string
	successors := append(slices.Clone(lost[1:]), own)
	for i, each := range lost {
		keys = append(keys, each.last.Short())
		commands = append(commands, fmt.Sprintf("stemectl keys signing-keys succeed %s %s --data-dir %s", each.last, successors[i].first, forShell(dataDir)))
	}
	who := "an agent without a name"
	if a.Name != "" {
		who = fmt.Sprintf("the agent %q", a.Name)
	}
	return fmt.Sprintf("%s has claims of %s under another signing key (%s) than the one that it has now (%s), so it cannot update, correct or forget them. "+
		"If both are the same agent, give it the old key again, or take the claims over with: %s",
		dataDir, who, strings.Join(keys, ", "), a.ID.Short(), strings.Join(commands, " && "))
}

func forShell(path string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./"
	if strings.Trim(path, plain) == "" {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}

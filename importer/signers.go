package importer

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sync/errgroup"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

const (
	// A new key costs two syncs. File systems merge syncs that wait at the same time.
	concurrentKeys = 64
	maxCachedKeys  = 10_000
)

// signer is a signing key. Of a Remote's key, only the agent is known.
type signer struct {
	agent assertion.AgentID
	key   ed25519.PrivateKey
}

func signerOf(key ed25519.PrivateKey) signer { return signer{assertion.AgentOf(key), key} }

// step makes the signer the agent of a step, and signs it if the key is here.
func (s signer) step(step assertion.ImportStep) assertion.ImportStep {
	step.AgentID = s.agent
	if s.key != nil {
		step.Sign(s.key)
	}
	return step
}

// signers has the signing keys of an import, and keeps what has to be remembered with them. It is a keyring's
// folder, or a Remote. Only sign and store are safe for concurrent use.
type signers interface {
	// agentFor returns the agent that signs for a source, or nil if it has no key yet.
	agentFor(ctx context.Context, source string) (*assertion.AgentID, error)
	// signersFor returns the signers of some sources, with new keys where they are needed.
	signersFor(ctx context.Context, sources []string) (map[string]signer, error)
	// byAgent returns the signer that is an agent which has signed for a source, or nil if its key is not held.
	byAgent(agent assertion.AgentID, source assertion.Hash) (*signer, error)
	sign(claim *assertion.Assertion, by signer) error
	// store sends steps to the node, before any that it is given later.
	store(ctx context.Context, node *client.Client, steps []assertion.ImportStep, asAdmin bool) error
	// signsRemotely reports whether store only passes the steps on, to somebody who signs and sends them later.
	// The last step of a transaction then publishes it.
	signsRemotely() bool
	// signedDate returns the date with which the claims of an edition have been signed already, if they have.
	signedDate(plan *mapping.Plan, state *v1.ImportsResponse) compare.SignedDate

	// dir is the folder for memos, or "" if there is none.
	dir() string
	// readJournal returns nil if there is none of that name.
	readJournal(name string) (*Journal, error)
	saveJournal(name string, j Journal) error
	dropJournal(name string)
}

// folder has the signers of a keyring on this machine, and those of the environment.
type folder struct {
	keyring *client.Keyring
	// node says which key owns a source. Without it, none does.
	node *client.Client
	// plain says that the keys are for an import that is no edition.
	plain bool
	// cache has the results of signerAtHand.
	cache map[string]signer
	// files are those of the keyring's keys, once byAgent has needed them.
	files map[assertion.AgentID]string
}

func newFolder(keyring *client.Keyring, node *client.Client) *folder {
	return &folder{keyring: keyring, node: node, cache: map[string]signer{}}
}

// folderFor is newFolder for the import of one file.
func folderFor(keyring *client.Keyring, o Options) *folder {
	f := newFolder(keyring, o.Node)
	f.plain = o.Edition == nil
	return f
}

func (f *folder) agentFor(ctx context.Context, source string) (*assertion.AgentID, error) {
	by, err := f.signerAtHand(ctx, source)
	if by.key == nil {
		return nil, err
	}
	return &by.agent, nil
}

// signerAtHand is chooseSigner, once for each source.
func (f *folder) signerAtHand(ctx context.Context, source string) (signer, error) {
	if by, known := f.cache[source]; known {
		return by, nil
	}

	by, err := f.chooseSigner(ctx, source)
	if err != nil {
		return signer{}, fmt.Errorf("find the signing key of the source %s: %w", table.Quote(source), err)
	}
	f.keep(source, by)
	return by, nil
}

func (f *folder) keep(source string, by signer) {
	if len(f.cache) > maxCachedKeys {
		clear(f.cache)
	}
	f.cache[strings.Clone(source)] = by // not to keep the whole line in memory
}

// existingAgents caches agentFor. It leaves it to signersFor to report a key that cannot be read.
func existingAgents(ctx context.Context, keys signers) func(source string) *assertion.AgentID {
	agents := map[string]*assertion.AgentID{}
	return func(source string) *assertion.AgentID {
		agent, seen := agents[source]
		if seen {
			return agent
		}
		agent, _ = keys.agentFor(ctx, source)
		if len(agents) > maxCachedKeys {
			clear(agents)
		}
		agents[strings.Clone(source)] = agent
		return agent
	}
}

func (f *folder) signersFor(ctx context.Context, sources []string) (map[string]signer, error) {
	found := map[string]signer{}
	var missing []string
	for _, source := range sources {
		by, err := f.signerAtHand(ctx, source)
		if err != nil {
			return nil, err
		}

		found[source] = by
		if by.key == nil {
			missing = append(missing, source)
		}
	}
	loaded := make([]ed25519.PrivateKey, len(missing))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrentKeys)
	for i, source := range missing {
		group.Go(func() (err error) {
			if err = ctx.Err(); err == nil {
				loaded[i], err = f.keyring.Key(source)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	for i, source := range missing {
		found[source] = signerOf(loaded[i])
		f.keep(source, found[source])
	}
	return found, nil
}

func (f *folder) byAgent(agent assertion.AgentID, source assertion.Hash) (*signer, error) {
	derived, service, err := keysInEnvironment(source)
	if err != nil {
		return nil, err
	}
	for _, key := range []ed25519.PrivateKey{derived, service} {
		if key != nil && assertion.AgentOf(key) == agent {
			return &signer{agent, key}, nil
		}
	}

	if f.files == nil {
		entries, err := f.keyring.List()
		if err != nil {
			return nil, err
		}
		f.files = make(map[assertion.AgentID]string, len(entries))
		for _, e := range entries {
			f.files[e.AgentID] = e.Path
		}
	}
	if f.files[agent] == "" {
		return nil, nil
	}
	key, err := client.LoadKey(f.files[agent])
	return &signer{agent, key}, err
}

func (*folder) sign(claim *assertion.Assertion, by signer) error {
	claim.Sign(by.key, claim.Timestamp)
	return nil
}

func (*folder) store(ctx context.Context, node *client.Client, steps []assertion.ImportStep, asAdmin bool) error {
	_, err := node.RecordImport(ctx, steps, asAdmin)
	return err
}

func (*folder) signsRemotely() bool { return false }

func (*folder) signedDate(*mapping.Plan, *v1.ImportsResponse) compare.SignedDate {
	return compare.SignedDate{}
}

func (f *folder) dir() string { return filepath.Dir(f.keyring.Path("")) }

func (f *folder) journalPath(name string) string { return filepath.Join(f.dir(), "import-runs", name) }

func (f *folder) readJournal(name string) (*Journal, error) {
	j := new(Journal)
	raw, err := os.ReadFile(f.journalPath(name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, j)
	}
	if err != nil {
		return nil, fmt.Errorf("read the state of an interrupted import from %s (remove the file to start anew): %w", f.journalPath(name), err)
	}
	return j, nil
}

func (f *folder) saveJournal(name string, j Journal) error {
	raw, err := json.Marshal(j)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(f.journalPath(name)), 0o700); err != nil {
		return err
	}
	return atomicfile.WriteBytes(f.journalPath(name), raw)
}

// dropJournal may fail: a journal that stays names an import that has ended, or that has no steps.
func (f *folder) dropJournal(name string) { _ = os.Remove(f.journalPath(name)) }

package logcheck

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/api/proof"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// Options say what to check.
type Options struct {
	// Path is the file with the last checkpoint. The first check makes it.
	Path        string
	Consistency client.Consistency
	// Full also checks the records of the node that answers, and tells Progress how far it has come.
	Full     bool
	Progress func(leaves uint64)
	// Claims must be included in the new checkpoint.
	Claims []assertion.Hash
	// Trust, if not nil, decides on the key that signed, instead of the keys in the file.
	Trust func(clusterID string, key assertion.AgentID) error
	// AcceptCluster is the id of a cluster that may take the place of the one in the file.
	AcceptCluster string
}

// Result is what a check that passed has found.
type Result struct {
	Checkpoint v1.Checkpoint `json:"checkpoint"`
	// Node is the node that signed.
	Node string `json:"node"`
	// Previous is the checkpoint that the file held, nil at the first check. Extends is false only
	// if it is of another cluster, and the accepted one lacks a part of its history.
	Previous *v1.Checkpoint `json:"previous,omitempty"`
	Extends  bool           `json:"extends"`
	// NewKeys are the node keys that are trusted from now on.
	NewKeys  []assertion.NodeKey `json:"new_keys,omitempty"`
	Included []Included          `json:"included,omitempty"`
	Full     *Records            `json:"full,omitempty"`
}

// Included is a claim that the checkpoint includes.
type Included struct {
	Claim assertion.Hash `json:"claim"`
	v1.Commit
	Proof v1.InclusionProof `json:"proof"`
}

// Records counts the leaves that match their records, and those that an erasure accounts for.
type Records struct {
	Records uint64 `json:"records"`
	Erased  uint64 `json:"erased"`
	// Expired counts the records that are gone below the Horizon of expiry, which is in Unix seconds.
	Expired uint64 `json:"expired,omitempty"`
	Horizon uint64 `json:"horizon,omitempty"`
}

type check struct {
	Options
	Result
	db    *client.Client
	saved *state // nil at the first check
	head  *v1.CheckpointResponse
}

// Run checks the cluster, and saves its checkpoint if all is well.
func Run(ctx context.Context, db *client.Client, o Options) (*Result, error) {
	saved, err := load(o.Path)
	if err != nil {
		return nil, err
	}
	c := &check{Options: o, db: db, saved: saved}
	if err := c.fetch(ctx); err != nil {
		return nil, err
	}
	for _, step := range []func(context.Context) error{c.checkHistory, c.checkSigner, c.checkClaims} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	next, err := c.nextState()
	if err != nil {
		return nil, err
	}
	if err := next.save(o.Path); err != nil {
		return nil, fmt.Errorf("save the checkpoint: %w", err)
	}
	return &c.Result, nil
}

// fetch gets a checkpoint. A smaller tree than the saved one may be that of a node that lags, or of
// a history that was cut short. A linearizable read tells which, because the node catches up first.
func (c *check) fetch(ctx context.Context) (err error) {
	want := c.Consistency
	if c.head, err = c.db.Checkpoint(ctx, want); err != nil {
		return err
	}
	if c.saved != nil && c.head.Checkpoint.Size < c.saved.Checkpoint.Size {
		want.Level, want.MaxStale = "", 0
		if c.head, err = c.db.Checkpoint(ctx, want); err != nil {
			return fmt.Errorf("the node is behind the checkpoint in %s, and did not catch up: %w", c.Path, err)
		}
	}
	if c.Options.Full {
		want.MinIndex = c.head.Index
		if err := c.checkRecords(ctx, want); err != nil {
			return err
		}
	}
	c.Checkpoint = c.head.Checkpoint
	if err := proof.CheckCheckpoint(&c.Checkpoint); err != nil {
		return fmt.Errorf("the node's checkpoint: %w", err)
	}
	return nil
}

// checkRecords replaces the checkpoint with that of the state whose records were checked.
func (c *check) checkRecords(ctx context.Context, want client.Consistency) error {
	body, err := c.db.LogRecords(ctx, want)
	if err != nil {
		return err
	}
	defer body.Close()
	head, report, err := proof.CheckRecords(body, c.Progress)
	if err != nil {
		return err
	}
	c.head, c.Result.Full = head, &Records{report.Records, report.Erased, report.Expired, report.Horizon.Time}
	if err := report.Err(); err != nil {
		return fmt.Errorf("%s: %w\nkeep a copy of this node's data directory, and check the other nodes", c.signer(), err)
	}
	return nil
}

// signer names the node that signed the checkpoint.
func (c *check) signer() string {
	for _, k := range c.head.Keys {
		if k.Key == c.head.Checkpoint.NodeKey {
			return k.NodeID
		}
	}
	return c.head.Checkpoint.NodeKey.String()
}

// forProofs lets any node answer once it has the state of the checkpoint. No proof is taken on trust.
func (c *check) forProofs() client.Consistency {
	return client.Consistency{Level: "local", MinIndex: c.head.Index, ClusterID: c.Checkpoint.ClusterID}
}

func (c *check) checkHistory(ctx context.Context) error {
	if c.saved == nil {
		return nil
	}
	old, now := &c.saved.Checkpoint, &c.Checkpoint
	c.Previous = old
	finding := fmt.Sprintf("it has %d leaves, and had %d", now.Size, old.Size)
	if now.Size >= old.Size {
		p, err := c.db.ProveConsistency(ctx, old.Size, now.Size, c.forProofs())
		if err != nil {
			return err
		}
		c.Extends = proof.CheckConsistency(old, now, p.Path) == nil
		finding = fmt.Sprintf("its first %d leaves are not the ones that it had", old.Size)
	}
	history := fmt.Sprintf("does not extend the checkpoint in %s: %s", c.Path, finding)
	if c.Extends {
		history = "extends the checkpoint in " + c.Path
	}
	switch {
	case now.ClusterID == old.ClusterID && !c.Extends:
		return fmt.Errorf("the history at %s %s\nkeep that file, which holds what the cluster signed, and check the other nodes", c.signer(), history)
	case now.ClusterID != old.ClusterID && now.ClusterID != c.AcceptCluster:
		return fmt.Errorf("the cluster id is now %s, and was %s: the cluster was restored or recovered, or this is another one\nits history %s\nif you expected this, run again with --accept-cluster %[1]s",
			now.ClusterID, old.ClusterID, history)
	}
	return nil
}

func (c *check) checkSigner(context.Context) error {
	key := c.Checkpoint.NodeKey
	c.Node = c.signer()
	switch {
	case c.Trust != nil:
		return c.Trust(c.Checkpoint.ClusterID, key)
	case c.saved == nil, c.saved.Checkpoint.ClusterID != c.Checkpoint.ClusterID, c.saved.trusts(key):
		return nil
	}
	return fmt.Errorf("%s signed with a node key that is not in %s\nif the node is new, run verify-log against an older node first, which vouches for it; or trust it with --node-key %s", c.Node, c.Path, key)
}

func (c *check) checkClaims(ctx context.Context) error {
	for _, claim := range c.Claims {
		p, err := c.db.ProveInclusion(ctx, claim, c.Checkpoint.Size, c.forProofs())
		if err != nil {
			return err
		}
		commit, err := proof.CheckClaim(&c.Checkpoint, claim, p)
		if err != nil {
			return err
		}
		c.Included = append(c.Included, Included{claim, v1.FromCommit(commit), *p})
	}
	return nil
}

func (c *check) nextState() (*state, error) {
	next := &state{ClusterID: c.Checkpoint.ClusterID, Checkpoint: c.Checkpoint}
	if c.saved != nil {
		next.Earlier = c.saved.Earlier
		if old := c.saved.Checkpoint; old.ClusterID == next.ClusterID {
			next.Keys = c.saved.Keys
		} else {
			next.Earlier = append(next.Earlier, old)
		}
	}
	for i := range c.head.Keys {
		k := &c.head.Keys[i]
		if err := proof.CheckNodeKey(&c.Checkpoint, k); err != nil {
			return nil, fmt.Errorf("the key of %s: %w", k.NodeID, err)
		}
		if !next.trusts(k.Key) {
			next.Keys, c.NewKeys = append(next.Keys, k.NodeKey), append(c.NewKeys, k.NodeKey)
		}
	}
	return next, nil
}

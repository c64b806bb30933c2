package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/node"
)

// privateKeyName marks the API keys that an embedded node makes. None of them is the root key, so
// root-api-key still works when the folder is served later.
const privateKeyName = "private node (local/api-key)"

// servePrivately runs the node that the users of `stemedb local` share.
func servePrivately(cmd *cobra.Command, dataDir string) error {
	effective := settings.Private(dataDir, os.Environ())
	settings.FitToMemory(effective, memoryLimit())
	s, err := settings.Build(effective)
	if err != nil {
		return err
	}
	s.Node.Alone = true
	private, err := localnode.Open(dataDir)
	if err != nil {
		return &exitcode.Error{Code: exitError, Err: err}
	}
	defer private.Close()
	s.Node.OnRecovery = private.Warn
	needs := demand.New()
	defer needs.Stop()
	s.Node.KeepTruth = needs.Kept()
	return (&process{settings: s, shown: displayed(effective), private: private, demand: needs}).logAndRun(cmd)
}

// waitForUsers is wait, except that an embedded node announces itself, and stops when nobody uses it.
func (p *process) waitForUsers(ctx context.Context, n *node.Node, listening net.Addr) error {
	if p.private == nil {
		if onTerminal() {
			fmt.Print(greeting(p.settings, listening))
		}
		if p.open != nil {
			return p.wait(n, p.open.ended)
		}
		return p.wait(n, nil)
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 2)
	var tasks sync.WaitGroup
	tasks.Go(func() { done <- p.private.WaitUnused(ctx, n.Purging) })
	tasks.Go(func() {
		if err := p.announce(ctx, n, listening); err != nil {
			done <- &exitcode.Error{Code: exitError, Err: err}
		}
	})
	err := p.wait(n, done)
	if errors.Is(err, localnode.ErrRemoved) {
		p.log.Error("ended at once", "error", err)
		p.exit()
	}
	cancel()
	tasks.Wait()
	return errors.Join(err, p.private.Withdraw())
}

// announce lets users in as soon as the node is ready and has an API key for them.
func (p *process) announce(ctx context.Context, n *node.Node, listening net.Addr) error {
	for !n.Ready(ctx).Ready {
		if timing.Sleep(ctx, 10*time.Millisecond) != nil {
			return ctx.Err()
		}
	}
	if err := p.ensurePrivateKey(ctx, n); err != nil {
		return fmt.Errorf("make the API key: %w", err)
	}
	return p.private.Announce("http://" + listening.String())
}

// ensurePrivateKey makes a new API key unless the stored one works, and revokes its predecessors.
func (p *process) ensurePrivateKey(ctx context.Context, n *node.Node) error {
	secret, err := p.private.APIKey()
	if err != nil {
		return err
	}
	view, err := n.Read(ctx, cluster.Consistency{Level: cluster.Linearizable})
	if err != nil {
		return err
	}
	keys, err := view.APIKeys()
	err = errors.Join(err, view.Close())
	if err != nil {
		return err
	}
	now := uint64(max(time.Now().Unix(), 0))
	if _, err := auth.NewKeyring(keys).Identify(secret, now); err == nil {
		return nil
	}
	id, err := auth.NewID()
	if err != nil {
		return err
	}
	if secret, err = auth.NewSecret(id); err != nil {
		return err
	}
	entries := []assertion.Entry{&assertion.APIKey{
		ID: id, Revision: 1, Name: privateKeyName, Role: assertion.RoleAdmin, Secret: auth.HashSecret(secret), CreatedAt: now,
	}}
	for _, key := range keys {
		if key.Name == privateKeyName && !key.Revoked {
			revoked := *key
			revoked.Revision, revoked.Revoked = key.Revision+1, true
			entries = append(entries, &revoked)
		}
	}
	result, err := n.Write(ctx, cluster.Caller{}, entries...)
	if err != nil {
		return err
	}
	if err := n.WaitApplied(ctx, result.Index); err != nil {
		return err
	}
	return p.private.SetAPIKey(secret)
}

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/recovery"
)

// auditFolder holds the audit of reads in a data directory.
const auditFolder = "audit"

func purgeCommand() *cobra.Command {
	var from []string
	cmd := &cobra.Command{
		Use: "purge DIR", Short: "Apply a cluster's erasures to a retired data directory",
		Long: `Apply a cluster's erasures to a retired data directory: that of a removed node, one that a restore
has replaced, or a folder aside-* that was moved elsewhere. All other claims remain and can be
exported or recovered. You can interrupt the command and run it again.

Do not run it on a member that is merely stopped, because it merges the Raft log into the state.
Start the member instead; members purge their own files.`,
		Example: "  stemedb purge /srv/old-node --erasures-from /srv/backups",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cmd.Flags().Set("data-dir", args[0]); err != nil {
				return err
			}
			_, s, err := readSettings(cmd)
			if err != nil {
				return err
			}
			if len(from) == 0 {
				return errors.New("--erasures-from is missing: name the data directory of a member, or a folder or bucket of backups")
			}
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGINT, syscall.SIGTERM)
			defer stop()
			if err := purgeRetired(ctx, offline(cmd, s), from, s.BackupKeys); err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			if warning := ownfiles.NotPurged(args[0]); warning != "" {
				cmd.PrintErrln("warning:", warning)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s holds no erased content\n", args[0])
			return err
		},
	}
	settings.AddFlags(cmd.Flags())
	addErasuresFrom(cmd, &from)
	return cmd
}

func addErasuresFrom(cmd *cobra.Command, locations *[]string) {
	cmd.Flags().StringArrayVar(locations, "erasures-from", nil, "a data directory, or a folder or bucket of backups, whose erasures to apply (encrypted ones need --backup-age-identity-file); may be repeated")
}

func purgeRetired(ctx context.Context, config recovery.Config, from []string, keys backup.Keys) error {
	if recovery.CheckMayFound(config.DataDir) != nil {
		return fmt.Errorf("the data of %s was set aside: purge each folder before-restore-* in it instead", config.DataDir)
	}
	if _, err := os.Stat(filepath.Join(config.DataDir, identity.FileName)); err != nil {
		return fmt.Errorf("%s holds no node's data: %w", config.DataDir, err)
	}
	erasures, err := recovery.FindErasures(ctx, from, keys)
	if err != nil {
		return err
	}
	files := &derived{log: config.Logger}
	return recovery.Purge(ctx, config, recovery.PurgeRequest{Erasures: erasures, Derived: files.PurgeRetired})
}

// derived lets a node purge the audit and the search index, which it does not know.
type derived struct {
	dir string
	log *slog.Logger
	// opened is closed once audit and search are set. One that is switched off is nil, and
	// may have left files.
	opened chan struct{}
	audit  *auditlog.Log
	search *search.Index
}

func (d *derived) await(ctx context.Context) error {
	select {
	case <-d.opened:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// PurgeAudit implements node.Derived.
func (d *derived) PurgeAudit(ctx context.Context, erasures recovery.Erasures, state func() (*index.View, error)) error {
	if err := d.await(ctx); err != nil {
		return err
	}
	if err := localnode.PurgeLogs(d.dir, erasures.Version()); err != nil {
		return err
	}
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	redact, err := redactorOfNode(erasures, state, abort)
	switch {
	case err != nil:
	case d.audit == nil:
		err = d.purgeClosedAudit(ctx, d.dir, erasures.Version(), redact)
	default:
		err = d.audit.Redact(ctx, erasures.Version(), redact)
	}
	return cmp.Or(context.Cause(ctx), err)
}

// PurgeSearch implements node.Derived.
func (d *derived) PurgeSearch(ctx context.Context) error {
	if err := d.await(ctx); err != nil {
		return err
	}
	if d.search == nil {
		return search.Remove(filepath.Join(d.dir, datadir.SearchFolder))
	}
	return d.search.AwaitPurged(ctx)
}

// PurgeRetired implements node.Derived.
func (d *derived) PurgeRetired(ctx context.Context, dir string, erasures recovery.Erasures) error {
	return errors.Join(search.Remove(filepath.Join(dir, datadir.SearchFolder)),
		d.purgeClosedAudit(ctx, dir, erasures.Version(), redactorOfRetired(erasures)), localnode.PurgeLogs(dir, erasures.Version()))
}

func (d *derived) purgeClosedAudit(ctx context.Context, dir, version string, redact auditlog.Redactor) error {
	if found, err := fs.Glob(os.DirFS(dir), auditFolder+"*"); !slices.ContainsFunc(found, ownfiles.AtTop) {
		return err
	}
	audit, err := auditlog.Open(filepath.Join(dir, auditFolder), auditlog.Options{Logger: d.log})
	if err != nil {
		return err
	}
	return errors.Join(audit.Redact(ctx, version, redact), audit.Close())
}

package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/backup"
)

// purgePoll is the pause between two questions of --wait.
const purgePoll = 500 * time.Millisecond

var errNotPurged = errors.New("not every node is done: see docs/runbooks/purge.md")

// eraseStatus is the part of `erase` that deals with files and backups.
type eraseStatus struct {
	status, rewrite, wait bool
	backups               backupLocation
	retention             backup.Retention
	// recorded says that this command has written an erasure, which only a newer backup can have.
	recorded bool
	// versionsUnknown says that the bucket of --backup-dir did not show its old versions.
	versionsUnknown bool
}

func (s *eraseStatus) addFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&s.status, "status", false, "show which nodes and backups may still hold erased content")
	flags.BoolVar(&s.rewrite, "rewrite", false, "make every node check its files again and retry what has failed")
	flags.BoolVar(&s.wait, "wait", false, "wait until no node is pending; fail if one is blocked or does not answer")
	flags.StringVar(&s.backups.dir, "backup-dir", "", "folder or s3://BUCKET/PREFIX of the backups that you take yourself: an erasure adds a new one, --status lists the old ones")
	s.backups.addEncryption(cmd)
	// The defaults are those of the supplied timer.
	shell.LengthFlag(cmd, &s.retention.Interval, "backup-interval", 24*time.Hour, "how often you take a full backup into --backup-dir and prune it")
	flags.IntVar(&s.retention.Full, "keep", 7, "the --keep with which you prune --backup-dir")
	shell.LengthFlag(cmd, &s.retention.Within, "keep-within", 720*time.Hour, "the --keep-within with which you prune --backup-dir")
}

// wanted reports whether the command is to run instead of erasing.
func (s *eraseStatus) wanted() bool { return s.status || s.rewrite }

func (s *eraseStatus) run(a *shell.App, cmd *cobra.Command) error {
	valid := s.retention.Interval > 0 && s.retention.Full >= 1 && s.retention.Within >= 0
	if err := shell.Required(valid, "--backup-interval must be positive, --keep at least 1 and --keep-within not negative"); err != nil {
		return err
	}
	status, err := s.ask(a, cmd, s.wait)
	if err != nil {
		return err
	}
	if s.backups.dir != "" {
		if err := s.addBackups(cmd, status); err != nil {
			return err
		}
	}
	err = a.Show(cmd, status, func(w io.Writer) {
		if a.Brief(cmd) {
			s.say(w, status)
		} else {
			s.table(w, status)
		}
	})
	if err == nil && s.wait && !status.Done {
		return errNotPurged
	}
	return err
}

// beforeErasure fails if the backup that is to follow the erasure would be refused.
func (s *eraseStatus) beforeErasure(ctx context.Context) error {
	if s.backups.dir == "" {
		return nil
	}
	if _, err := s.backups.openForWriting(ctx); err != nil {
		return fmt.Errorf("nothing was erased: %w", err)
	}
	return nil
}

// afterErasure waits for the nodes and takes a backup, as far as the flags ask for it.
func (s *eraseStatus) afterErasure(a *shell.App, cmd *cobra.Command) error {
	status, err := s.ask(a, cmd, s.wait || s.backups.dir != "")
	if err != nil {
		return fmt.Errorf("the content is erased, but how far the nodes are is unknown: %w", err)
	}
	switch {
	case s.backups.dir != "":
		done, err := createBackup(a, cmd, &s.backups, false, client.Consistency{})
		if err != nil {
			return fmt.Errorf("the content is erased, but no new backup was taken: run `stemectl backup create`: %w", err)
		}
		fmt.Fprintln(cmd.ErrOrStderr(), "new backup:", done.Path)
	case status.BackupStore == "" && s.recorded:
		fmt.Fprintln(cmd.ErrOrStderr(), "If you keep backups, run `stemectl backup create` now: a restore learns of this erasure from newer backups.")
	}
	if s.wait && !status.Done {
		return fmt.Errorf("the content is erased, but %w", errNotPurged)
	}
	return nil
}

func (s *eraseStatus) ask(a *shell.App, cmd *cobra.Command, wait bool) (*v1.PurgeStatus, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	defer c.Close()
	ctx, first := cmd.Context(), c.PurgeStatus
	if s.rewrite {
		first = c.Purge
	}
	status, err := first(ctx)
	pending := func(n v1.PurgeNode) bool { return n.State == v1.PurgePending }
	for told := false; err == nil && wait && slices.ContainsFunc(status.Nodes, pending); told = true {
		if !told {
			fmt.Fprintln(cmd.ErrOrStderr(), "waiting for the nodes to rewrite their files")
		}
		if err := timing.Sleep(ctx, purgePoll); err != nil {
			return nil, err
		}
		status, err = c.PurgeStatus(ctx)
	}
	return status, err
}

func (s *eraseStatus) addBackups(cmd *cobra.Command, status *v1.PurgeStatus) error {
	store, err := s.backups.open()
	if err != nil {
		return err
	}
	all, err := backup.List(cmd.Context(), store)
	if err != nil {
		return err
	}
	erased := backup.Erased{ClusterID: status.ClusterID, Index: status.Index, At: time.Unix(int64(status.ErasedAt), 0)}
	removed, err := store.OldVersions(cmd.Context(), erased)
	if err != nil { // credentials that suffice for backups need not allow this
		s.versionsUnknown = true
		cmd.PrintErrln("warning:", err)
	}
	if len(all)+len(removed) == 0 {
		return fmt.Errorf("there is no backup in %s: check --backup-dir", s.backups.dir)
	}
	for _, held := range slices.Concat(removed, backup.Holding(all, erased, s.retention, time.Now())) {
		if !slices.ContainsFunc(status.Backups, func(b v1.HeldBackup) bool { return b.Path == held.Path }) {
			status.Backups = append(status.Backups, v1.HeldBackup{Path: held.Path, GoneAt: uint64(max(held.Gone.Unix(), 0)), OldVersions: held.OldVersions})
		}
	}
	return nil
}

func (s *eraseStatus) table(w io.Writer, status *v1.PurgeStatus) {
	if status.Index == 0 {
		shell.Row(w, "nothing has been erased in this cluster")
		return
	}
	printNodes(w, status)
	if note := s.backupsNote(status); note != "" {
		shell.Row(w, note)
	}
	printHeldBackups(w, status)
}

func printNodes(w io.Writer, status *v1.PurgeStatus) {
	shell.Row(w, "NODE", "STATE", "REMAINING")
	for _, n := range status.Nodes {
		if len(n.Remaining) == 0 {
			shell.Row(w, n.Node, n.State, "-")
		}
		for _, what := range n.Remaining {
			shell.Row(w, n.Node, n.State, what)
		}
	}
	shell.Row(w)
}

// backupsNote says what the list of backups does not show by itself, if there is anything.
func (s *eraseStatus) backupsNote(status *v1.PurgeStatus) string {
	switch {
	case status.BackupError != "":
		return "the scheduled backups are unknown: " + status.BackupError
	case status.BackupStore == "" && s.backups.dir == "":
		return "the cluster takes no backups itself: name yours with --backup-dir"
	case s.versionsUnknown:
		return "the bucket may keep old versions of removed backups"
	case len(status.Backups) == 0:
		return "no backup holds erased content"
	}
	return ""
}

func printHeldBackups(w io.Writer, status *v1.PurgeStatus) {
	for i, b := range status.Backups {
		if i == 0 {
			shell.Row(w, "BACKUP THAT MAY HOLD ERASED CONTENT", "GONE")
		}
		switch {
		case b.OldVersions:
			shell.Row(w, b.Path, "when you delete its old versions")
		case b.GoneAt == 0:
			shell.Row(w, b.Path, "when you delete it")
		default:
			shell.Row(w, b.Path, shell.Moment(b.GoneAt))
		}
	}
}

package main

import (
	"errors"
	"fmt"
	"log/slog"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/internal/version"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/recovery"
)

func restoreCommand() *cobra.Command {
	var r recovery.RestoreRequest
	var toTime string
	cmd := &cobra.Command{
		Use: "restore BACKUP", Short: "Restore a backup as the first node of a new cluster",
		Long: `Restore a backup into the data directory of a stopped node. The result is a new cluster with a new
id and this node as its only member. The other nodes join it after "stemedb set-aside". It
takes the flags of "stemedb serve" and needs --data-dir and the addresses that the node will have.

BACKUP is the folder of a backup, or s3://BUCKET/PREFIX/NAME. It may also be a folder with only one
backup, or with one full backup and its log backups. An encrypted backup needs
--backup-age-identity-file. With --to-index or --to-time, the log backups in the same folder are
applied up to that point. If BACKUP is a log backup, the full backup that it continues must be in
the same folder.

Everything is read and checked before anything is written. The data directory must be empty, unless
--force is given, which moves its data into a folder before-restore-TIME inside it. An interrupted
restore either leaves the previous state, or is recognised as incomplete and must be run again.

The cluster's later erasures are applied too: those listed by its backups in the same folder, by
the data that was set aside, and by --erasures-from. The restore stops if another cluster's erasures
there would remove something, or if a list cannot be read. --accept-erasures or --skip-erasures
then decides. If the restored cluster is itself a copy that you restore again and again, give
--skip-erasures staging each time. Never give it for production.

From the same backups and data it applies the later revocations and successions of signing keys,
unless --skip-key-changes is given, and the later revocations and narrowings of API keys. If an API
key was rotated, or no admin key would remain, it stops and lists who changed what.
--apply-api-key-changes, true or false, then decides.`,
		Example: "  stemedb restore /srv/backups/stemedb-backup-20260102-030405 --data-dir /var/lib/stemedb",
		RunE: withSettings(func(cmd *cobra.Command, args []string, s *settings.Server) (err error) {
			if err := cli.CheckRestorePoint(cmd.Flags()); err != nil {
				return err
			}
			if toTime != "" {
				if r.Target.Time, err = restorePoint(toTime); err != nil {
					return fmt.Errorf("--to-time: %w", err)
				}
			}
			r.Path, r.Keys, r.ApplyAPIKeyChanges = args[0], s.BackupKeys, s.Node.ApplyAPIKeyChanges
			r.AcceptErasures, r.SkipErasures = s.Node.AcceptErasures, s.Node.SkipErasures
			r.Progress = func(what string) { fmt.Fprintln(cmd.ErrOrStderr(), what) }
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGINT, syscall.SIGTERM)
			defer stop()
			out, err := recovery.Restore(ctx, offline(cmd, s), r)
			if several, ok := errors.AsType[*backup.SeveralError](err); ok {
				flags := givenFlags(cmd, func(string) bool { return true })
				err = fmt.Errorf("%w\nfor the newest, run\n  stemedb restore %s%s", err, cli.Quote(several.Newest()), flags)
			}
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			return printRestored(cmd, out, onTerminal())
		}),
	}
	settings.AddFlags(cmd.Flags())
	cmd.Flags().BoolVar(&r.Replace, "force", false, "set aside what the data directory holds")
	cmd.Flags().Uint64Var(&r.Target.Index, "to-index", 0, "restore up to this log index")
	cmd.Flags().StringVar(&toTime, "to-time", "", "for point-in-time recovery, restore up to this commit time: "+unixtime.Forms+"; a year, month or date means its end in UTC")
	cmd.Flags().BoolVar(&r.SkipKeyChanges, "skip-key-changes", false, "do not apply later revocations and successions of signing keys")
	addErasuresFrom(cmd, &r.ErasuresFrom)
	cmd.MarkFlagsMutuallyExclusive("to-index", "to-time")
	return cmd
}

// restorePoint reads the time up to which a restore applies the log.
func restorePoint(text string) (uint64, error) {
	span, err := unixtime.Parse(text, time.Now())
	if err != nil {
		return 0, err
	}
	at, _, err := span.End()
	return at, err
}

// offline is the configuration for work on a data directory without a server: it
// logs what is wrong only.
func offline(cmd *cobra.Command, s *settings.Server) recovery.Config {
	s.LogLevel.Set(max(s.LogLevel.Level(), slog.LevelWarn))
	config := s.Node
	config.Logger, config.NoFsync, config.Version = s.Logger(cmd.ErrOrStderr()), noFsync, version.Number()
	return config.Offline()
}

// givenFlags repeats some of the flags of a command, for a line that is printed as advice. It leaves out secrets.
func givenFlags(cmd *cobra.Command, wanted func(name string) bool) (line string) {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		switch {
		case !wanted(flag.Name):
		case slices.ContainsFunc(settings.All(), func(s settings.Setting) bool { return s.Name == flag.Name && s.Secret }):
			line += " --" + flag.Name + " SECRET"
		default:
			line += cli.FlagsAsGiven(cmd.Flags(), flag.Name)
		}
	})
	return line
}

// isForServe reports whether the restored node needs a flag of the restore. It does not need those for reading backups.
func isForServe(flag string) bool {
	isSetting := slices.ContainsFunc(settings.All(), func(s settings.Setting) bool { return s.Name == flag })
	forRestore := []string{"backup-age-identity-file", "apply-api-key-changes", "accept-erasures", "skip-erasures"}
	return flag == settings.ConfigFlag || isSetting && !slices.Contains(forRestore, flag)
}

func printRestored(cmd *cobra.Command, r recovery.Restored, forPeople bool) error {
	out := cmd.OutOrStdout()
	next := "any other nodes need `stemedb set-aside` before they start: they then join this one"
	if forPeople {
		next = "Any other nodes need `stemedb set-aside` before they start. They then join this one.\n" +
			"To start this node, run: stemedb serve" + givenFlags(cmd, isForServe)
		claims := "claims"
		if r.Assertions == 1 {
			claims = "claim"
		}
		if _, err := fmt.Fprintf(out, "Restored %d %s. This node is now the only member of a new cluster.\n\n", r.Assertions, claims); err != nil {
			return err
		}
	}
	for _, path := range r.Backups {
		if _, err := fmt.Fprintf(out, "backup      %s\n", path); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintf(out, "from        cluster %s\nlog index   %d\ncommitted   %s\nassertions  %d\ndigest      %s\nnode        %s at %s\ncluster     %s\n",
		r.From, r.Point, time.Unix(int64(r.CommittedAt), 0).UTC().Format(time.RFC3339), r.Assertions, r.Digest, r.NodeID, r.Address, r.ClusterID)
	if err == nil {
		_, err = fmt.Fprintf(out, "continues   after log index %d\n", r.Continues)
	}
	for _, k := range r.Keys {
		if err == nil {
			_, err = fmt.Fprintf(out, "API key     %s (%s, %q) gives access; if it was revoked or rotated after the newest backup, do that again\n", k.ID, k.Role, k.Name)
		}
	}
	for _, change := range r.APIKeys {
		if err == nil {
			_, err = fmt.Fprintf(out, "later       the API key %s\n", change)
		}
	}
	for _, change := range r.KeyChanges {
		if err == nil {
			_, err = fmt.Fprintf(out, "signing key %s, after the backup\n", change)
		}
	}
	if err == nil && r.Erasures > 0 {
		_, err = fmt.Fprintf(out, "erasures    %d applied that came after the backup\n", r.Erasures)
	}
	if err == nil && r.Expired > 0 {
		_, err = fmt.Fprintf(out, "            they also cover claims that had expired before them: %d\n", r.Expired)
	}
	if err == nil && r.ExpiryPaused {
		_, err = fmt.Fprintf(out, "note        %s\n", recovery.PausedExpiry)
	}
	if err == nil && r.Replaced != "" {
		_, err = fmt.Fprintf(out, "replaced    %s\n", r.Replaced)
	}
	if err == nil {
		_, err = fmt.Fprintln(out, "\n"+next)
	}
	return err
}

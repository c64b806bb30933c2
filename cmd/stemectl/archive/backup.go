package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
)

func BackupCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "backup", Short: "Create, list, verify and prune backups",
		Example: `  stemectl backup create --dir backups
  stemectl backup list --dir backups`,
	}
	cmd.AddCommand(backupCreateCommand(a), backupListCommand(a), backupVerifyCommand(a), backupPruneCommand(a))
	return cmd
}

// backupLocation holds the flags that say where backups are and how they are encrypted.
type backupLocation struct {
	dir, identity    string
	recipients       []string
	allowUnencrypted bool
}

func (p *backupLocation) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&p.dir, "dir", backup.DefaultFolder, "folder of backups, or s3://BUCKET/PREFIX; endpoint, region and credentials come from the AWS_… variables")
}

// addIdentity adds the flag of commands that read what is encrypted.
func (p *backupLocation) addIdentity(cmd *cobra.Command) {
	cmd.Flags().StringVar(&p.identity, "identity", "", "file with the age identities that decrypt backups")
}

// addEncryption adds the flags of commands that write a backup.
func (p *backupLocation) addEncryption(cmd *cobra.Command) {
	cmd.Flags().StringSliceVar(&p.recipients, "recipient", nil, "age recipient (age1…) for whom the new backup is encrypted; may be repeated")
	cmd.Flags().BoolVar(&p.allowUnencrypted, "allow-unencrypted", false, "without --recipient, write the backup even if others in the same place are encrypted")
}

func (p *backupLocation) keys() (backup.Keys, error) {
	keys, err := backup.ParseKeys(p.recipients, p.identity)
	keys.AllowUnencrypted = p.allowUnencrypted
	return keys, err
}

func (p *backupLocation) open() (backup.Store, error) {
	keys, err := p.keys()
	if err != nil {
		return nil, err
	}
	return backup.OpenStore(p.dir, keys)
}

// openForWriting opens the store, and fails at once if it would refuse a new backup.
func (p *backupLocation) openForWriting(ctx context.Context) (backup.Store, error) {
	store, err := p.open()
	if err != nil {
		return nil, err
	}
	return store, backup.CheckEncryption(ctx, store)
}

// list returns the backups there.
func (p *backupLocation) list(ctx context.Context) ([]backup.Found, error) {
	store, err := p.open()
	if err != nil {
		return nil, err
	}
	return backup.List(ctx, store)
}

func backupCreateCommand(a *shell.App) *cobra.Command {
	var p backupLocation
	var logOnly bool
	var f shell.ReadFlags
	cmd := &cobra.Command{
		Use: "create", Short: "Back up the running cluster",
		Long: `Back up the running cluster from the first node that answers. The backup is a new folder in --dir,
which appears only after it has been stored and checked completely. This command needs an API key
with the role backup or admin.

With --log-only, the backup contains the log entries since this cluster's last backup in --dir. If
there are no new entries, nothing is written and the exit code is 0. If the log cannot continue the
backups there, for example because it no longer reaches back that far, the command takes a full
backup instead and says why.`,
		Example: `  stemectl backup create --dir backups
  stemectl backup create --dir s3://my-bucket/stemedb --log-only`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			done, err := createBackup(a, cmd, &p, logOnly, f.Consistency())
			if errors.Is(err, cluster.ErrLogUnchanged) {
				return a.Tell(cmd, backup.Taken{}, func(w io.Writer) {
					shell.Say(w, "No backup was written, because nothing has changed since the last one.")
				}, func(w io.Writer) { shell.Row(w, "nothing new in the log since the last backup") })
			}
			if err != nil {
				return err
			}

			if a.Output == "json" && done.ErasureCount > 0 {
				if err := addErasures(cmd.Context(), done); err != nil {
					return err
				}
			}
			return a.Tell(cmd, done, func(w io.Writer) { sayBackup(w, done) }, func(w io.Writer) { shell.Row(w, done.Path); shell.Row(w, done.Summary()) })
		},
	}
	p.add(cmd)
	p.addEncryption(cmd)
	cmd.Flags().BoolVar(&logOnly, "log-only", false, "back up only the log entries since the last backup")
	f.Add(cmd)
	return cmd
}

func createBackup(a *shell.App, cmd *cobra.Command, into *backupLocation, logOnly bool, want client.Consistency) (backup.Taken, error) {
	store, err := into.openForWriting(cmd.Context())
	if err != nil {
		return backup.Taken{}, err
	}
	c, err := a.Client()
	if err != nil {
		return backup.Taken{}, err
	}
	defer c.Close()
	source := backupSource(cmd, c, want)
	if !logOnly {
		return backup.TakeFull(store, source)
	}

	running, err := a.Cluster(cmd)
	if err != nil {
		return backup.Taken{}, err
	}
	return backup.TakeLog(cmd.Context(), store, running.ClusterID, source, func(what string) {
		if !a.Brief(cmd) { // the summary says which kind it is, and why
			fmt.Fprintln(cmd.ErrOrStderr(), what)
		}
	})
}

// smallBackup is the number of bytes below which a terminal shows no progress.
const smallBackup = 1 << 20

// backupSource fetches backups from the running cluster, and shows their progress.
func backupSource(cmd *cobra.Command, c *client.Client, want client.Consistency) backup.Source {
	return func(r backup.Request, sink backup.Sink) (*backup.Metadata, error) {
		stream, err := c.Backup(cmd.Context(), client.BackupOptions{
			LogOnly: r.Kind == backup.Log, After: r.After, AfterTerm: r.AfterTerm, AfterCommittedAt: r.AfterCommittedAt, AfterDigest: r.AfterDigest,
			Consistency: want,
		})
		var refusal *client.Error
		switch {
		case errors.As(err, &refusal) && refusal.Code == v1.CodeLogGap:
			return nil, fmt.Errorf("%w%s", cluster.ErrLogGap, strings.TrimPrefix(refusal.Detail, cluster.ErrLogGap.Error()))
		case refusal != nil && refusal.Code == v1.CodeLogUnchanged:
			return nil, cluster.ErrLogUnchanged
		case err != nil:
			return nil, err
		}
		defer stream.Close()
		meter := shell.NewMeter(cmd.ErrOrStderr())
		defer meter.EndLine()
		return backup.Receive(cmd.Context(), cuttable{stream}, sink, func(bytes int64) {
			if bytes >= smallBackup || shell.Redirected(cmd) {
				meter.Received(bytes, stream.Size)
			}
		})
	}
}

// cuttable tells the failures of a stream from those of the store that it goes to.
type cuttable struct{ io.Reader }

// Read implements io.Reader.
func (c cuttable) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = fmt.Errorf("%w: %w", backup.ErrCutOff, err)
	}
	return n, err
}

// listed is a backup as `backup list` and `backup prune` show it.
type listed struct {
	Path     string           `json:"path"`
	Metadata *backup.Metadata `json:"metadata,omitempty"`
	Error    string           `json:"error,omitempty"`
	Extra    bool             `json:"extra,omitempty"`
	// RestorableFrom and RestorableTo are the times of the backup.Window that ends with this backup.
	RestorableFrom uint64 `json:"restorable_from,omitempty"`
	RestorableTo   uint64 `json:"restorable_to,omitempty"`
}

// kind marks an extra backup only for people, since scripts count the words of a row.
func (l listed) kind(forPeople bool) string {
	if l.Extra && forPeople {
		return string(l.Metadata.Kind) + " (extra)"
	}
	return string(l.Metadata.Kind)
}

func asListed(found []backup.Found, windows []backup.Window) []listed {
	all := make([]listed, len(found))
	for i, f := range found {
		all[i] = listed{Path: f.Path, Metadata: f.Metadata, Extra: f.Extra}
		for _, window := range windows {
			if window.Last.Name == f.Name {
				all[i].RestorableFrom = window.From
				all[i].RestorableTo = window.To
			}
		}
		if f.Err != nil {
			all[i].Error = f.Err.Error()
		}
	}
	return all
}

func showListed(a *shell.App, cmd *cobra.Command, found []backup.Found, windows []backup.Window, summary func(io.Writer, []listed)) error {
	all := asListed(found, windows)
	if a.Output == "json" {
		return showBackupsAsJSON(a, cmd, all, found)
	}

	return a.Show(cmd, all, func(w io.Writer) {
		if a.Brief(cmd) {
			summary(w, all)
			return
		}
		shell.Row(w, "BACKUP", "KIND", "CLUSTER", "LOG INDEX", "COMMITTED", "ASSERTIONS", "BYTES")
		for _, f := range all {
			m := f.Metadata
			if m == nil {
				shell.Row(w, path.Base(f.Path), "UNUSABLE: "+f.Error)
				continue
			}
			span := fmt.Sprint(m.Index)
			if m.Kind == backup.Log {
				span = fmt.Sprintf("%d-%d", m.FirstIndex, m.Index)
			}
			shell.Row(w, path.Base(f.Path), f.kind(a.ForPeople(cmd)), shell.Shorten(m.ClusterID, 12), span, shell.Moment(m.CommittedAt), m.AssertionCount, m.TotalBytes)
		}
	})
}

func backupListCommand(a *shell.App) *cobra.Command {
	var p backupLocation
	cmd := &cobra.Command{
		Use: "list", Short: "List the backups in a folder or bucket",
		Long: `List the backups in a folder or bucket. Only their manifests are read; "stemectl backup verify"
checks their files.

Below the backups are the times to which you can restore, each with the backup to name for it, and the
gaps between them. If the list goes to a pipe or a file, those lines go to standard error. In JSON, the
backup to name has the times as restorable_from and restorable_to.`,
		Example: "  stemectl backup list --dir backups",
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, err := p.list(cmd.Context())
			if err != nil {
				return err
			}

			windows := backup.Windows(all)
			if err := showListed(a, cmd, all, windows, listSummary(p.dir)); err != nil {
				return err
			}
			return showWindows(a, cmd, windows)
		},
	}
	p.add(cmd)
	return cmd
}

func backupVerifyCommand(a *shell.App) *cobra.Command {
	var p backupLocation
	cmd := &cobra.Command{
		Use: "verify [BACKUP...]", Short: "Check every byte of some or all backups",
		Long: `Check every byte of the named backups, or of all backups in --dir if none is named. The command
fails if one of them is damaged, or if a log backup is of another history than the backup before it.`,
		Example: `  stemectl backup verify --dir backups
  stemectl backup verify backups/stemedb-backup-20260102-030405`,
		RunE: func(cmd *cobra.Command, args []string) error {
			found, err := p.find(cmd.Context(), args)
			if err != nil {
				return err
			}
			if len(found) == 0 {
				return fmt.Errorf("there is no backup in %s", p.dir)
			}
			return verifyAll(cmd.Context(), a, cmd, found)
		},
	}
	p.add(cmd)
	p.addIdentity(cmd)
	return cmd
}

// find returns the backups that are named, or all if none is. A folder of backups names all that it holds.
func (p *backupLocation) find(ctx context.Context, locations []string) (found []backup.Found, err error) {
	if len(locations) == 0 {
		return p.list(ctx)
	}
	keys, err := p.keys()
	if err != nil {
		return nil, err
	}
	for _, location := range locations {
		folder := backupLocation{dir: location, identity: p.identity}
		if inside, _ := folder.list(ctx); len(inside) > 0 { // otherwise it is read as one backup, which says what is wrong
			found = append(found, inside...)
			continue
		}
		store, name, err := backup.Locate(location, keys)
		if err != nil {
			return nil, err
		}
		found = append(found, backup.Find(ctx, store, name))
	}
	return found, nil
}

func verifyAll(ctx context.Context, a *shell.App, cmd *cobra.Command, found []backup.Found) error {
	checked := make([]listed, len(found))
	unsound := 0
	stores := listings{}
	for i, f := range found {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		m, err := backup.Verify(f.FS())
		if errors.Is(err, backup.ErrEncrypted) {
			err = checkEncrypted(ctx, f, err)
		}
		if err == nil && m.Kind == backup.Log {
			err = stores.checkHistory(ctx, f.Path, m)
		}
		checked[i] = listed{Path: f.Path, Metadata: m}
		if err != nil {
			checked[i].Error = err.Error()
			unsound++
		}
	}

	err := showCheckedBackups(a, cmd, checked, found, unsound)
	if err == nil && unsound > 0 {
		err = fmt.Errorf("%d of %d backups are not sound", unsound, len(found))
	}
	return err
}

func showCheckedBackups(a *shell.App, cmd *cobra.Command, checked []listed, found []backup.Found, unsound int) error {
	if a.Output == "json" {
		return showBackupsAsJSON(a, cmd, checked, found)
	}

	return a.Tell(cmd, checked, func(w io.Writer) { sayVerified(w, checked, unsound) }, func(w io.Writer) {
		for _, c := range checked {
			if c.Error != "" {
				shell.Row(w, c.Path, "NOT SOUND: "+c.Error)
				continue
			}
			shell.Row(w, c.Path, "sound: "+c.Metadata.Summary())
		}
	})
}

// listings are the backups of the stores that have been listed, by the store's path.
type listings map[string][]backup.Found

// checkHistory compares a log backup with the others in its store.
func (l listings) checkHistory(ctx context.Context, location string, m *backup.Metadata) error {
	parent := path.Dir(location)
	if l[parent] == nil {
		store, _, err := backup.Locate(location, backup.Keys{})
		if err != nil {
			return err
		}
		l[parent], err = backup.List(ctx, store)
		if err != nil {
			return err
		}
	}
	return backup.CheckHistory(m, l[parent])
}

// checkEncrypted says as much about an encrypted backup as can be told without an identity.
func checkEncrypted(ctx context.Context, f backup.Found, encrypted error) error {
	if f.Metadata == nil {
		return encrypted
	}
	err := f.Check(ctx)
	switch {
	case err == nil:
		return fmt.Errorf("its stored bytes match their checksums, but its content cannot be verified: %w", encrypted)
	case errors.Is(err, backup.ErrDamaged):
		return err
	}
	return encrypted
}

func backupPruneCommand(a *shell.App) *cobra.Command {
	var p backupLocation
	var keep int
	var within time.Duration
	var dry bool
	cmd := &cobra.Command{
		Use: "prune", Short: "Remove old backups",
		Long: `Remove old backups from a folder or bucket. For each cluster, the newest --keep full backups are
kept, as are those younger than --keep-within. A log backup is kept as long as the full backup that
it continues. Unlike the cluster's schedule, this command also counts the schedule's extra backups.

Before it removes a backup, the command checks every stored byte of the cluster's newest full
backup, for which it needs no identity. If that backup is damaged, the newest sound one is kept
too. If none is known to be sound, all are kept. The command says so on standard error, and fails
if a backup is damaged or cannot be read. Standard output lists only what is removed.

The newest full backup is never removed, and unusable backups are not touched. The remains of
interrupted backups are removed once they are a day old.`,
		Example: "  stemectl backup prune --dir backups --keep 7 --keep-within 720h --dry-run",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := shell.Required(keep >= 1 && within >= 0, "--keep must be at least 1 and --keep-within not negative"); err != nil {
				return err
			}
			store, err := p.open()
			if err != nil {
				return err
			}
			all, err := backup.List(cmd.Context(), store)
			if err != nil {
				return err
			}
			now := time.Now()
			pruning := backup.Prune(cmd.Context(), all, backup.Keep{Full: keep, Since: now.Add(-within)})
			unsound := reportFindings(cmd.ErrOrStderr(), pruning.Findings)
			gone := pruning.Remove
			left, err := store.Leftovers(cmd.Context(), now.Add(-24*time.Hour))
			if err != nil {
				return errors.Join(unsound, err)
			}
			for _, name := range left {
				gone = append(gone, backup.Found{Path: store.Path(name), Name: name, Err: errors.New("unfinished")})
			}

			summary := pruneSummary(p.dir, dry)
			if dry {
				return errors.Join(unsound, showListed(a, cmd, gone, nil, summary))
			}
			return errors.Join(unsound, removeBackups(a, cmd, store, gone, summary))
		},
	}
	p.add(cmd)
	cmd.Flags().IntVar(&keep, "keep", 7, "number of full backups to keep for each cluster")
	shell.LengthFlag(cmd, &within, "keep-within", 0, "also keep all backups that are younger than this")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "check the backups, but only list what would be removed")
	return cmd
}

// removeBackups removes some backups and lists them.
func removeBackups(a *shell.App, cmd *cobra.Command, store backup.Store, gone []backup.Found, summary func(io.Writer, []listed)) error {
	if a.Output == "json" {
		all := asListed(gone, nil)
		return a.ShowJSONList(cmd, len(all), func(i int) (any, error) {
			entry := all[i].withErasures(gone[i]) // while they can still be read
			return entry, store.Remove(cmd.Context(), gone[i].Name)
		})
	}

	for _, f := range gone {
		if err := store.Remove(cmd.Context(), f.Name); err != nil {
			return err
		}
	}
	return showListed(a, cmd, gone, nil, summary)
}

// reportFindings returns the findings that make a pruning fail, and prints the others as warnings.
// Those are about backups of other versions, with which nothing may be wrong.
func reportFindings(warnings io.Writer, findings []backup.Finding) error {
	var failures []error
	for _, finding := range findings {
		if finding.Damaged() || finding.StoreFailed() {
			failures = append(failures, errors.New(finding.String()))
		} else {
			fmt.Fprintln(warnings, "warning:", finding)
		}
	}
	return errors.Join(failures...)
}

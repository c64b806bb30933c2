package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/importer/restoring"
	"github.com/stemedb/stemedb/importer/schemacheck"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/node/recovery"
)

// restored is what a restore into a running cluster has done.
type restored struct {
	Added    int `json:"added"`
	Existing int `json:"existing"`
	// Diverged counts those of Existing that were left out because the cluster has a different history of them.
	Diverged int                 `json:"diverged"`
	Refused  int                 `json:"refused"`
	LeftOut  int                 `json:"left_out"`
	Index    uint64              `json:"index"`
	Refusals []v1.RestoreRefusal `json:"refusals"`
}

// keptRefusals bounds how many refusals are kept for the report.
const keptRefusals = 20

func RestoreCommand(a *shell.App) *cobra.Command {
	r := &restoreRun{app: a}
	var from backupLocation
	var toTime string
	var applyKeyChanges bool
	cmd := &cobra.Command{
		Use: "restore BACKUP", Short: "Add the contents of a backup to the running cluster",
		Long: `Add the claims, signatures, votes and other records of a backup that the running cluster lacks. This
command needs an admin API key. To create a new cluster from a backup, use "stemedb restore" on a
stopped node instead.

BACKUP may also be a folder with only one backup, or with one full backup and its log backups.

Where only the newest entry counts (sources and their status, gold labels, seeds, reviews), the
cluster keeps its own. The history of an alias, or of the decisions on a question, is added only if
the cluster has none or just its beginning. Added records are committed now, so queries about past
states do not show them.

API keys are left out unless you give --with-keys. An API key that the cluster already knows then
takes only later revisions, and a revoked one stays revoked. Their revocations and narrowings in later
backups in the same folder are applied too. If one of them was rotated later, the command stops and
lists who changed what. --apply-api-key-changes, true or false, then decides.

Erasures in the backup, and in later backups of the same cluster in the same folder, are applied to
the running cluster too. So are the revocations and successions of signing keys in those later
backups, unless you give --skip-key-changes. The exit code is 6 if some records were refused.`,
		Example: "  stemectl backup restore backups/stemedb-backup-20260102-030405",
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if applyKeyChanges && !r.withKeys {
				return shell.Usage(errors.New("--apply-api-key-changes needs --with-keys, without which a restore changes no API key: give both, or neither"))
			}
			if cmd.Flags().Changed("apply-api-key-changes") || !r.withKeys {
				r.request.ApplyAPIKeyChanges = &applyKeyChanges
			}
			if err := cli.CheckRestorePoint(cmd.Flags()); err != nil {
				return shell.Usage(err)
			}
			if toTime != "" {
				if r.request.Target.Time, _, err = shell.EndTime("to-time", toTime); err != nil {
					return err
				}
			}
			if r.request.Keys, err = from.keys(); err != nil {
				return err
			}
			r.request.Path = args[0]
			r.request.Progress = func(what string) { fmt.Fprintln(cmd.ErrOrStderr(), what) }
			return r.run(cmd)
		},
	}
	from.addIdentity(cmd)
	cmd.Flags().BoolVar(&r.yes, "yes", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&r.withKeys, "with-keys", false, "add the API keys of the backup that the cluster does not know, and later revisions of those that it knows")
	cmd.Flags().BoolVar(&r.request.SkipKeyChanges, "skip-key-changes", false, "do not add later revocations and successions of signing keys")
	cmd.Flags().BoolVar(&applyKeyChanges, "apply-api-key-changes", false, "with --with-keys, whether to apply the later changes of those keys, rotations included")
	cmd.Flags().StringSliceVar(&r.request.SkipErasures, "skip-erasures", nil, "name of a later backup whose erasures cannot be read, to do without them; may be repeated")
	cmd.Flags().Uint64Var(&r.request.Target.Index, "to-index", 0, "restore up to this log index")
	cmd.Flags().StringVar(&toTime, "to-time", "", "for point-in-time recovery, restore up to this commit time: "+shell.EndForms)
	cmd.MarkFlagsMutuallyExclusive("to-index", "to-time")
	return cmd
}

// restoreRun is a restore that is under way.
type restoreRun struct {
	app           *shell.App
	request       recovery.RestoreRequest
	yes, withKeys bool

	sender *restoring.Sender
	// newest has the position of the newest entry on each thing of which only that one counts.
	newest map[string]assertion.Position
	voids  *assertion.VoidList
	// schemas are those to add, by their names. It is nil for the cluster's own backup.
	schemas map[string]*assertion.Schema
	// later are the changes of keys that later backups know.
	later recovery.Later
	done  restored
}

func (r *restoreRun) run(cmd *cobra.Command) (err error) {
	ctx := cmd.Context()
	db, err := r.app.Client()
	if err != nil {
		return err
	}
	defer db.Close()
	r.sender = restoring.NewSender(db, r.count)
	cluster, err := r.app.Cluster(cmd)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "stemedb-restore-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	state, later, err := r.readBackup(cmd, filepath.Join(dir, "data"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, state.Close()) }()
	r.later = later
	view, err := state.View()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, view.Close()) }()

	if view.ClusterID() != cluster.ClusterID { // what a cluster has changed since its own backup was meant for all of it
		err := r.planSchemas(ctx, db, view)
		if errors.Is(err, schemacheck.ErrChangesValues) {
			return fmt.Errorf("nothing was added: %w; signed claims cannot be converted, so give the backup a database of its own, with stemedb restore", err)
		}
		if err != nil {
			return fmt.Errorf("nothing was added: %w", err)
		}
	}

	keyChanges, err := r.previewAPIKeys(ctx, db, view)
	if err != nil {
		return err
	}
	for _, change := range keyChanges {
		fmt.Fprintln(cmd.ErrOrStderr(), "after the backup, the API key "+change)
	}
	if err := noteExpiredErasures(cmd, db, view); err != nil {
		return err
	}
	noteThinning(cmd.ErrOrStderr(), view.Expiry())
	if err := r.askForConsent(cmd, state, cluster); err != nil {
		return err
	}

	if err := r.survey(view); err != nil {
		return err
	}
	err = walkLog(view, func(e assertion.Event) error { return r.add(ctx, view, e) })
	if err == nil {
		err = r.addAPIKeys(ctx, view)
	}
	if err == nil {
		err = r.sender.Flush(ctx)
	}
	if err != nil {
		return fmt.Errorf("%w: %d records were added before; repeating the command is safe", err, r.done.Added)
	}
	return r.report(cmd)
}

// noteThinning says that the cluster does not learn which questions of the backup have lost claims.
func noteThinning(w io.Writer, backup expiry.State) {
	if backup.Expired > 0 {
		fmt.Fprintf(w, "note: replaced claims from before %s have expired, and are not in this backup; "+
			"this cluster will answer that past from the claims that are left, and cannot tell that it is incomplete\n", shell.Moment(backup.Logged.Time))
	}
}

// noteExpiredErasures names the erasures that are new to the cluster, and could not list all their claims. A restore
// erases nothing there by a name, which may be somebody else's.
func noteExpiredErasures(cmd *cobra.Command, db *client.Client, view *index.View) error {
	parts, err := view.Erasures()
	if err != nil {
		return err
	}

	var ids []string
	for _, part := range parts {
		if part.Entry.Expired != nil && !slices.Contains(ids, part.Entry.ID) {
			ids = append(ids, part.Entry.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}

	known, err := db.Erasures(cmd.Context())
	if err != nil {
		return err
	}
	ids = slices.DeleteFunc(ids, func(id string) bool {
		return slices.ContainsFunc(known.Erasures, func(e v1.Erasure) bool { return e.ID == id })
	})
	if len(ids) > 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "note: these erasures could not list the claims that had expired before them: %s\n"+
			"if this cluster has older data from the same source, erase those names here again\n", strings.Join(ids, ", "))
	}
	return nil
}

// readBackup builds the state of the backup in a folder.
func (r *restoreRun) readBackup(cmd *cobra.Command, dir string) (*fsm.FSM, recovery.Later, error) {
	if r.app.Brief(cmd) {
		meter := shell.NewMeter(cmd.ErrOrStderr())
		r.request.Progress = briefProgress(meter)
		done := meter.During("Reading the backup")
		defer done()
	}
	return recovery.BackupState(cmd.Context(), dir, r.request)
}

// askForConsent says what the restore will do, and asks for a confirmation unless --yes was given.
func (r *restoreRun) askForConsent(cmd *cobra.Command, state *fsm.FSM, into *v1.Cluster) error {
	_, digest, count := state.Current()
	if !r.app.Brief(cmd) {
		fmt.Fprintf(cmd.ErrOrStderr(), "the backup holds %d claims at log index %d, digest %s\nthe cluster %s holds %d claims; nothing that is added can be taken back, and erasures in the backup apply here too\n", count, r.later.Point, digest, into.ClusterID, into.AssertionsCount)
	} else if !r.yes {
		shell.Say(cmd.ErrOrStderr(), "The backup holds %s, and the cluster %s holds %d.", table.Count(int(count), "claim"), into.ClusterID, into.AssertionsCount)
		shell.Say(cmd.ErrOrStderr(), "Nothing that is added can be taken back, and erasures in the backup apply here too.")
	}
	if r.yes {
		return nil
	}
	return confirm(cmd, "Add what is missing?")
}

// ErrNotConfirmed means that the question of a command was not answered with yes.
var ErrNotConfirmed = errors.New("nothing was changed: answer yes, or give --yes, to go ahead")

// confirm asks a question, and fails unless the answer is yes.
func confirm(cmd *cobra.Command, question string) error {
	confirmed, err := shell.Confirm(cmd, question)
	if err == nil && !confirmed {
		return ErrNotConfirmed
	}
	return err
}

// walkLog calls each for everything that the log has recorded, in order, or only for some kinds.
func walkLog(view *index.View, each func(assertion.Event) error, kinds ...assertion.Kind) error {
	const page = 500
	var after assertion.Position
	for {
		events, more, err := view.Records(after, page, kinds...)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := each(e); err != nil {
				return err
			}
			after = e.Commit.Position
		}
		if !more {
			return nil
		}
	}
}

// newestCounts returns what an entry is about, if only the newest entry on that counts.
func newestCounts(e assertion.Entry) (string, bool) {
	switch e := e.(type) {
	case *assertion.Source:
		return "source " + e.Hash.String(), true
	case *assertion.SourceStatus:
		return "status " + e.Source.String(), true
	case *assertion.Label:
		return "label " + e.Subject + "\x00" + e.Predicate, true
	case *assertion.Seeds:
		return "seeds", true
	case *assertion.Schema:
		return "predicate " + e.Name, true
	case *assertion.QuarantineReview:
		return "review " + e.Claim.String(), true
	}
	return "", false
}

// survey finds the newest entries, and the records that revocations void.
func (r *restoreRun) survey(view *index.View) error {
	r.newest = map[string]assertion.Position{}
	r.voids = assertion.NewVoidList(view.Keys())
	return walkLog(view, func(e assertion.Event) error {
		r.voids.Add(&e)
		if about, ok := newestCounts(e.Entry); ok {
			r.newest[about] = e.Commit.Position
		}
		return nil
	})
}

// add queues the record of an event, unless it is outdated or belongs only to the cluster of the backup.
func (r *restoreRun) add(ctx context.Context, view *index.View, e assertion.Event) error {
	entry, admission := e.Entry, assertion.Admission{Authority: e.Authority}
	switch e.Kind {
	case assertion.KindAssertion:
		entry = &e.Claim.Assertion
		admission = assertion.Admission{Authority: e.Claim.Authority, Findings: e.Claim.Findings, Quarantine: e.Claim.Review != assertion.NotQuarantined}
	case assertion.KindCosignature:
		if cosigned, ok := e.Entry.(*assertion.Cosignature); ok {
			entry = cosigned.Assertion
		}
	case assertion.KindSource: // a team's description stays its own, although the cluster may lack its key
		owner, err := scope.AsPrefix(view, e.Authority)
		if err != nil {
			return fmt.Errorf("find the API key %s, which has described a source: %w", e.Authority, err)
		}
		if len(owner) <= assertion.MaxActor {
			admission.Authority = owner
		}
	case assertion.KindNodeKey, assertion.KindTrust, assertion.KindTruth, assertion.KindClock, assertion.KindHorizon: // the cluster makes its own
		return nil
	case assertion.KindAPIKey: // see addAPIKeys
		if !r.withKeys {
			r.done.LeftOut++
		}
		return nil
	}
	if about, ok := newestCounts(entry); ok && r.newest[about] != e.Commit.Position {
		return nil
	}
	if p, ok := entry.(*assertion.Schema); ok && !p.Removed && r.schemas != nil {
		if r.schemas[p.Name] == nil {
			r.done.Existing++
			return nil
		}
		entry = r.schemas[p.Name]
	}
	if revocation, ok := entry.(*assertion.Revocation); ok && !revocation.Signed() {
		return r.addRevocation(ctx, revocation, e.Commit, admission)
	}
	return r.sender.Add(ctx, restoring.Record{Entry: entry, Admission: admission, LogIndex: e.Commit.Index})
}

// addRevocation queues an administrator's revocation with a list of the records that it voids, because
// the log position from which it applies means nothing in another cluster.
func (r *restoreRun) addRevocation(ctx context.Context, v *assertion.Revocation, at assertion.Commit, admission assertion.Admission) error {
	for _, part := range r.voids.Portable(recovery.AsRecorded(v, r.later.KeyChanges), at) {
		if err := r.sender.Add(ctx, restoring.Record{Entry: part, Admission: admission, LogIndex: at.Index}); err != nil {
			return err
		}
	}
	return nil
}

// count adds the answer to one request to the report.
func (r *restoreRun) count(_ []restoring.Record, answer *v1.RestoreResponse) {
	r.done.Added += answer.Added
	r.done.Existing += answer.Existing
	r.done.Diverged += len(answer.Diverged)
	r.done.Refused += len(answer.Refused)
	r.done.Index = max(r.done.Index, answer.Index)
	r.done.Refusals = append(r.done.Refusals, answer.Refused[:min(len(answer.Refused), keptRefusals-len(r.done.Refusals))]...)
}

func (r *restoreRun) report(cmd *cobra.Command) error {
	d := r.done
	err := r.app.Tell(cmd, d, d.say, func(w io.Writer) {
		shell.Row(w, "added", d.Added)
		shell.Row(w, "there already", d.Existing)
		if d.Diverged > 0 {
			shell.Row(w, "  decisions and aliases of which the cluster keeps its own", d.Diverged)
		}
		shell.Row(w, "API keys left out", d.LeftOut)
		shell.Row(w, "refused", d.Refused)
		for _, f := range d.Refusals {
			shell.Row(w, "  "+f.Code, f.Detail)
		}
	})
	if err == nil && d.Refused > 0 {
		return shell.ErrPartial
	}
	return err
}

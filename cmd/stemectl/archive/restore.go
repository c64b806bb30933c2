package archive

import (
	"bufio"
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
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/unixtime"
	"github.com/stemedb/stemedb/node/recovery"
)

// restored is what a restore into a running cluster has done.
type restored struct {
	Added    int                 `json:"added"`
	Existing int                 `json:"existing"`
	Refused  int                 `json:"refused"`
	LeftOut  int                 `json:"left_out"`
	Index    uint64              `json:"index"`
	Refusals []v1.RestoreRefusal `json:"refusals"`
}

// keptRefusals bounds how many refusals are kept for the report.
const keptRefusals = 20

func RestoreCommand(a *shell.App) *cobra.Command {
	r := &restoring{app: a}
	var from backupLocation
	var toTime string
	cmd := &cobra.Command{
		Use: "restore BACKUP", Short: "Add the contents of a backup to the running cluster",
		Long: `Add the claims, signatures, votes and other records of a backup that the running cluster lacks. This
command needs an admin API key. To create a new cluster from a backup, use "stemedb restore" on a
stopped node instead.

Where only the newest entry counts (sources and their status, aliases, gold labels, seeds, reviews),
the cluster keeps its own. Added records are committed now, so queries about past states do not show
them.

API keys are left out unless you give --with-keys. An API key that the cluster already knows then
takes only later revisions, and a revoked one stays revoked.

Erasures in the backup, and in later backups of the same cluster in the same folder, are applied to
the running cluster too. So are the revocations and successions of signing keys in those later
backups, unless you give --skip-key-changes. The exit code is 6 if some records were refused.`,
		Example: "  stemectl restore backups/stemedb-backup-20260102-030405",
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if toTime != "" {
				if r.request.Target.Time, err = unixtime.Parse(toTime); err != nil {
					return shell.Usage(fmt.Errorf("--to-time: %w", err))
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
	cmd.Flags().Uint64Var(&r.request.Target.Index, "to-index", 0, "restore up to this log index")
	cmd.Flags().StringVar(&toTime, "to-time", "", "restore up to this commit time: unix seconds or RFC 3339")
	cmd.MarkFlagsMutuallyExclusive("to-index", "to-time")
	return cmd
}

// restoring is a restore that is under way.
type restoring struct {
	app           *shell.App
	request       recovery.RestoreRequest
	yes, withKeys bool

	client *client.Client
	last   map[string]assertion.Position // position of the newest entry, where only that one counts
	// earlier are the decisions on each question that wait for its last one, since a history is sent as a whole.
	earlier map[string][][]byte
	// keeping marks the questions on which a decision keeps earlier ones or brings one back. Their
	// decisions are sent at their own places, since what came after an earlier one may challenge it. So is
	// each change to the alias of a matched record, since its leaving challenges the decisions on its row.
	keeping map[string]bool
	// deciding says that the gathered records may include a decision.
	deciding bool
	// gathered marks the aliases whose histories are among them.
	gathered map[string]bool

	voids   *assertion.VoidList
	later   []recovery.KeyChange
	records [][]byte
	bytes   int
	done    restored
}

func (r *restoring) run(cmd *cobra.Command) (err error) {
	ctx := cmd.Context()
	if r.client, err = r.app.Client(); err != nil {
		return err
	}
	defer r.client.Close()
	cluster, err := r.app.Cluster(cmd)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "stemedb-restore-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	state, later, err := recovery.BackupState(ctx, filepath.Join(dir, "data"), r.request)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, state.Close()) }()
	r.later = later
	if err := r.agreed(cmd, state, cluster); err != nil {
		return err
	}
	view, err := state.View()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, view.Close()) }()
	if err := r.findLast(view); err != nil {
		return err
	}
	if err := r.walk(view, func(e assertion.Event) error { return r.take(ctx, view, e) }); err != nil {
		return err
	}
	if err := r.send(ctx); err != nil {
		return err
	}
	return r.report(cmd)
}

// agreed asks, unless --yes says so already.
func (r *restoring) agreed(cmd *cobra.Command, state *fsm.FSM, into *v1.Cluster) error {
	at, digest, count := state.Current()
	fmt.Fprintf(cmd.ErrOrStderr(), "the backup holds %d claims at log index %d, digest %s\nthe cluster %s holds %d claims; nothing that is added can be taken back, and erasures in the backup apply here too\n", count, at, digest, into.ClusterID, into.AssertionsCount)
	if r.yes {
		return nil
	}
	return confirm(cmd, "Add what is missing?")
}

// confirm asks a question, and fails unless the answer is yes.
func confirm(cmd *cobra.Command, question string) error {
	fmt.Fprint(cmd.ErrOrStderr(), question+" Type yes: ")
	answer, err := bufio.NewReader(cmd.InOrStdin()).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if strings.TrimSpace(answer) != "yes" {
		return errors.New("nothing was changed: answer yes, or give --yes, to go ahead")
	}
	return nil
}

// walk calls each for everything that the log has recorded, in order.
func (r *restoring) walk(view *index.View, each func(assertion.Event) error) error {
	const page = 500
	var after assertion.Position
	for {
		events, more, err := view.Records(after, page)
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

// newestCounts names what an entry is about, if of several only the newest counts.
func newestCounts(e assertion.Entry) (string, bool) {
	switch e := e.(type) {
	case *assertion.Source:
		return "source " + e.Hash.String(), true
	case *assertion.SourceStatus:
		return "status " + e.Source.String(), true
	case *assertion.Alias:
		return "alias " + e.Name + "\x00" + e.Canonical, true
	case *assertion.Label:
		return "label " + e.Subject + "\x00" + e.Predicate, true
	case *assertion.Seeds:
		return "seeds", true
	case *assertion.Predicate:
		return "predicate " + e.Name, true
	case *assertion.Settlement:
		return "decision " + e.Subject + "\x00" + e.Predicate, true
	case *assertion.Decision:
		return "review " + e.Claim.String(), true
	}
	return "", false
}

// findLast notes the position of each newest entry, and what revocations void.
func (r *restoring) findLast(view *index.View) error {
	r.last, r.earlier, r.keeping = map[string]assertion.Position{}, map[string][][]byte{}, map[string]bool{}
	r.voids, r.gathered = assertion.NewVoidList(view.Keys()), map[string]bool{}
	return r.walk(view, func(e assertion.Event) error {
		r.voids.Add(&e)
		if about, counts := newestCounts(e.Entry); counts {
			if a, ok := e.Entry.(*assertion.Alias); ok && a.Removed {
				_, _, r.keeping[about] = a.Record()
			}
			r.last[about] = e.Commit.Position
			if s, ok := e.Entry.(*assertion.Settlement); ok && (s.Basis != nil && len(s.Basis.Kept) > 0 || s.Restored()) {
				r.keeping[about] = true
			}
		}
		return nil
	})
}

// take sends an event, together with others, or leaves it out.
func (r *restoring) take(ctx context.Context, view *index.View, e assertion.Event) error {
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
	case assertion.KindNodeKey, assertion.KindTrust, assertion.KindTruth, assertion.KindClock: // the cluster makes its own
		return nil
	case assertion.KindAPIKey:
		if !r.withKeys {
			r.done.LeftOut++
			return nil
		}
	}
	about, counts := newestCounts(entry)
	replaced := counts && r.last[about] != e.Commit.Position
	if replaced && e.Kind != assertion.KindSettlement && !r.keeping[about] {
		return nil
	}
	if revocation, ok := entry.(*assertion.Revocation); ok && !revocation.Signed() {
		return r.takeRevocation(ctx, revocation, e.Commit, admission)
	}
	if !admission.Plain() {
		entry = &assertion.Admitted{Entry: entry, Admission: admission}
	}
	record, err := assertion.AppendEntry(nil, entry)
	if err != nil {
		return err
	}
	records := append(r.earlier[about], record)
	delete(r.earlier, about)
	if replaced {
		r.earlier[about] = records
		if !r.keeping[about] {
			return nil
		}
	}
	// Only a claim in a later log entry challenges a decision, and a request may have a history only once.
	if r.deciding && (e.Kind == assertion.KindAssertion || r.keeping[about]) || r.gathered[about] {
		if err := r.send(ctx); err != nil {
			return err
		}
		r.deciding = false
	}
	r.deciding = r.deciding || e.Kind == assertion.KindSettlement
	if r.keeping[about] {
		r.done.Existing -= len(records) - 1 // these were counted when they were first sent
	}
	err = r.gather(ctx, records)
	if e.Kind == assertion.KindAlias {
		r.gathered[about] = true
	}
	return err
}

// takeRevocation sends an administrator's revocation with a list of what it voids, since its point
// means nothing in another log.
func (r *restoring) takeRevocation(ctx context.Context, v *assertion.Revocation, at assertion.Commit, admission assertion.Admission) error {
	for _, part := range r.voids.Portable(recovery.AsRecorded(v, r.later), at) {
		record, err := assertion.AppendEntry(nil, &assertion.Admitted{Entry: part, Admission: admission})
		if err == nil {
			err = r.gather(ctx, [][]byte{record})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// gather adds records that must go into one request.
func (r *restoring) gather(ctx context.Context, records [][]byte) error {
	const head = 4
	size := 0
	for i, record := range slices.Backward(records) {
		if len(records)-i > v1.MaxBatchClaims || size+head+len(record) > v1.MaxBatchBytes {
			r.done.Refused, records = r.done.Refused+i+1, records[i+1:]
			r.done.Refusals = append(r.done.Refusals, v1.RestoreRefusal{Code: v1.CodeBodyTooLarge,
				Detail: "the history of a question is too long for one request, so its oldest decisions are left out"})[:min(len(r.done.Refusals)+1, keptRefusals)]
			break
		}
		size += head + len(record)
	}
	if len(r.records)+len(records) > v1.MaxBatchClaims || r.bytes+size > client.RequestBytes {
		if err := r.send(ctx); err != nil {
			return err
		}
	}
	r.records, r.bytes = append(r.records, records...), r.bytes+size
	return nil
}

// send sends what has gathered.
func (r *restoring) send(ctx context.Context) error {
	if len(r.records) == 0 {
		return nil
	}
	answer, err := r.client.Restore(ctx, r.records)
	if err != nil {
		return fmt.Errorf("%w: %d records were added before; repeating the command is safe", err, r.done.Added)
	}
	r.records, r.bytes, r.gathered = r.records[:0], 0, map[string]bool{}
	r.done.Added += answer.Added
	r.done.Existing += answer.Existing
	r.done.Refused += len(answer.Refused)
	r.done.Index = max(r.done.Index, answer.Index)
	r.done.Refusals = append(r.done.Refusals, answer.Refused[:min(len(answer.Refused), keptRefusals-len(r.done.Refusals))]...)
	return nil
}

func (r *restoring) report(cmd *cobra.Command) error {
	d := r.done
	err := r.app.Show(cmd, d, func(w io.Writer) {
		shell.Row(w, "added", d.Added)
		shell.Row(w, "there already", d.Existing)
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

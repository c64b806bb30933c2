package node

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/transport"
)

// blockedAfter is how many failures in a row make a step count as blocked.
const blockedAfter = 3

var (
	descPurgePending = prometheus.NewDesc("stemedb_purge_pending",
		"1 while this node's files may still hold erased content, else 0.", nil, nil)
	descPurgeBlocked = prometheus.NewDesc("stemedb_purge_blocked",
		"1 while a step of removing erased content from this node's files keeps failing, else 0.", nil, nil)
)

// purgeProgress is how far the current purge has come.
type purgeProgress struct {
	mu                sync.Mutex
	index, generation uint64
	left              []purgeStep
}

func (p *purgeProgress) begin(index uint64, steps []purgeStep) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.index = index
	p.generation = 0
	p.left = steps
}

func (p *purgeProgress) due() []purgeStep {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(p.left), func(s purgeStep) bool { return time.Now().Before(s.retryAt) })
}

// note records the outcome of a step, and returns its failures and the steps that are left.
func (p *purgeProgress) note(name string, err error, generation uint64) (failures, left int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.generation = generation
	i := slices.IndexFunc(p.left, func(s purgeStep) bool { return s.name == name })
	if i < 0 { // reset meanwhile
		return 0, 1
	}
	step := &p.left[i]
	switch {
	case err == nil:
		p.left = slices.Delete(p.left, i, i+1)
	case errors.Is(err, errPurgeWaits):
		step.err = err
		step.failures = 0
	default:
		step.retryAt = time.Now().Add(min(time.Second<<min(step.failures, 8), longestPurgePause))
		failures = step.failures + 1
		step.err = err
		step.failures = failures
	}
	return failures, len(p.left)
}

func (p *purgeProgress) blocked(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.left, func(s purgeStep) bool { return s.name == name && s.failures >= blockedAfter })
}

// isFor reports whether the progress is that of a purge index and of the live database.
func (p *purgeProgress) isFor(index, generation uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.index == index && (p.generation == 0 || p.generation == generation)
}

// purgeReport is this node's own progress.
func (p *purger) purgeReport() *transport.PurgeReport {
	report := &transport.PurgeReport{Index: max(p.storage.PurgeIndex(), p.replayer.newestHeardErasure())}
	progress := &p.purging
	progress.mu.Lock()
	defer progress.mu.Unlock()
	for _, step := range progress.left {
		report.Blocked = report.Blocked || step.failures >= blockedAfter
		if step.err == nil {
			report.Remaining = append(report.Remaining, step.name)
			continue
		}
		for reason := range strings.SplitSeq(step.err.Error(), "\n") {
			report.Remaining = append(report.Remaining, step.name+": "+reason)
		}
	}
	if report.Index > 0 && len(progress.left) == 0 && (progress.index != report.Index || progress.generation != p.fsm.Generation()) {
		report.Remaining = []string{"all files: not checked yet"}
	}
	return report
}

// Purging reports whether this node's files may hold erased content that it is still able to remove.
func (p *purger) Purging() bool {
	report := p.purgeReport()
	return len(report.Remaining) > 0 && !report.Blocked && p.disk.Err() == nil
}

// answerPurge reports the progress, after starting the purge over if again is set.
func (p *purger) answerPurge(again bool) MemberResponse {
	if again {
		p.purging.begin(0, nil)
	}
	return MemberResponse{NodeID: p.id, Purge: p.purgeReport()}
}

// announcedErasure is what this node tells the others for noteRemoteErasure.
func (p *purger) announcedErasure() uint64 {
	if p.divergence.err() != nil {
		return 0
	}
	return p.storage.PurgeIndex()
}

// PurgeStatus says where erased content may still be.
type PurgeStatus struct {
	Erased backup.Erased
	// Nodes has the report of each member by name; nil for one that does not answer.
	Nodes map[string]*transport.PurgeReport
	// Store is where scheduled backups go, "" if there are none; StoreErr why it cannot be read.
	Store    string
	StoreErr error
	Backups  []backup.Held
}

// PurgeStatus asks every member and the store of scheduled backups. With again, the members
// check all their files once more, and repeat at once what has failed. Errors: those of Read.
func (s *memberSurvey) PurgeStatus(ctx context.Context, again bool) (PurgeStatus, error) {
	erased, err := s.lastErasure(ctx)
	if err != nil {
		return PurgeStatus{}, err
	}
	status := PurgeStatus{Erased: erased, Nodes: map[string]*transport.PurgeReport{}}
	var asking sync.WaitGroup
	var mu sync.Mutex
	for _, server := range s.consensus.servers() {
		asking.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, helloTimeout)
			defer cancel()
			name := identity.NameOf(server.ID)
			answer, err := s.actions.atMember(ctx, MemberRequest{ClusterID: erased.ClusterID, Action: transport.ActionPurge, NodeID: name, Force: again})
			if err != nil || answer.NodeID != name {
				answer.Purge = nil
			}
			mu.Lock()
			defer mu.Unlock()
			status.Nodes[name] = answer.Purge
		})
	}
	if plan := s.cfg.Backups; plan.Store != nil {
		ctx, cancel := context.WithTimeout(ctx, s.cfg.ReadTimeout)
		defer cancel()
		all, err := backup.List(ctx, plan.Store)
		status.Store = plan.Store.Path("")
		if err == nil {
			status.Backups, err = plan.Store.OldVersions(ctx, erased)
		}
		status.StoreErr = err
		status.Backups = append(status.Backups, backup.Holding(all, erased, plan.Retention(), s.cfg.Now())...)
	}
	asking.Wait()
	return status, nil
}

func (s *memberSurvey) lastErasure(ctx context.Context) (backup.Erased, error) {
	view, err := s.reader.Read(ctx, cluster.Consistency{})
	if err != nil {
		return backup.Erased{}, err
	}
	erased, err := jobs.LastErasure(view)
	return erased, errors.Join(err, view.Close())
}

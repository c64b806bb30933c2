package node

import (
	"context"
	"time"
)

// logBackupPatience is how long a purge waits for the log backup that comes before it. The backup then goes on
// beside the purge, until the log is cut.
const logBackupPatience = 10 * time.Second

// backUpLog lets the leader's schedule save the entries that this purge is about to cut from the log, so that
// the times before the erasure and after it stay in one chain of backups. It tries once. The erasure matters
// more than that chain, so the purge goes on whatever the outcome, and also if the store hangs.
func (p *purge) backUpLog(ctx context.Context) {
	if p.logBackupTried || !p.cfg.Backups.TakesLogs() || !p.consensus.leads() || p.logs.Purged(p.index) {
		return
	}
	p.logBackupTried = true

	saving, cancel := context.WithCancel(p.ctx)
	p.cancelLogBackups = append(p.cancelLogBackups, cancel)
	p.logBackups.Go(func() {
		defer cancel()
		if err := p.saveLog(saving); err != nil && p.ctx.Err() == nil {
			p.log.Warn("the log was not backed up before the purge, so the times since the last backup cannot be restored", "reason", err)
		}
	})

	select {
	case <-saving.Done():
	case <-ctx.Done():
	case <-time.After(logBackupPatience):
	}
}

// abandonLogBackups ends the backups that purges have asked for, because their entries are about to be cut.
func (p *purger) abandonLogBackups() {
	for _, cancel := range p.cancelLogBackups {
		cancel()
	}
	p.cancelLogBackups = nil
}

func (p *purge) saveLog(ctx context.Context) error {
	// The backup has to end with an entry that stays, because the next one is compared with it.
	if err := p.commitSuccessor(ctx); err != nil {
		return err
	}
	return p.backups.SaveLog(ctx)
}

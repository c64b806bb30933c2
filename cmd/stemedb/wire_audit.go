package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

// openAuditLines opens the file for a log collector. It is nil if the settings name none.
func (p *process) openAuditLines(registry prometheus.Registerer) (lines *auditlog.Lines, err error) {
	if path := p.settings.AuditFile; path != "" {
		if !p.settings.AuditEnabled {
			return nil, fmt.Errorf("audit-file is %s, but no reads are audited: remove it, or set audit-enabled", path)
		}
		if lines, err = auditlog.OpenLines(path, p.log); err != nil {
			return nil, fmt.Errorf("audit-file: %w: name a file that the node may write, or - for standard output", err)
		}
	}
	registry.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "stemedb_audit_lines_dropped_total", Help: "Audited reads that were not written to audit-file, because it was too slow or failed.",
	}, func() float64 {
		if lines == nil {
			return 0
		}
		return float64(lines.Dropped())
	}))
	return lines, nil
}

// searchAudit passes a search of the audit log to another member.
func (p *process) searchAudit(ctx context.Context, name string, request []byte) ([]byte, error) {
	n := p.node.Load()
	if n == nil {
		return nil, errors.New("this node is still opening its state")
	}
	return n.SearchAudit(ctx, name, request)
}

// makeAuditPrivate closes the folders of the audit log, which versions up to 0.9 have left open to all users.
func (p *process) makeAuditPrivate() {
	dataDir := p.settings.Node.DataDir
	names, _ := fs.Glob(os.DirFS(dataDir), auditFolder+"*") // only a malformed pattern fails
	for _, name := range names {
		if !ownfiles.AtTop(name) {
			continue
		}
		if err := os.Chmod(filepath.Join(dataDir, name), 0o700); err != nil {
			p.log.Warn("other users of this machine may be able to read the audit log", "error", err)
		}
	}
}

package importer

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/sealed"
)

// memo is the cached comparison of a source's last file. It is kept in the keyring's folder once the cluster
// has all that the file says. With it, the rows of an unchanged file are neither parsed nor compared. A memo
// that is missing, damaged or outdated only costs time.
//
// It quotes cells, so it is encrypted with a secret that only the holder of the same file can work out.
// An erasure therefore need not reach it.
type memo struct {
	Cluster string
	// Reading is nil if the file has to be read each time.
	Reading    *mapping.Reading
	Comparison *compare.Memo
}

// memoFile returns where a keyring's folder keeps the memo of a plan, or nil if there is no such folder.
// The next file of the same source replaces it.
func memoFile(plan *mapping.Plan, keyring string) *sealed.File {
	secret, err := plan.Secret()
	if keyring == "" || err != nil {
		return nil
	}
	m, file := plan.Mapping(), ""
	if m.SourceColumn != "" {
		file = filepath.Base(plan.Path)
	}
	name := blake3.Sum256(fmt.Appendf(nil, "%q %q", m.Source, file))
	return &sealed.File{Path: filepath.Join(keyring, "import-memos", fmt.Sprintf("%x", name[:16])), Secret: secret}
}

// readMemo returns nil unless there is a memo of the same content and the same mapping.
func readMemo(plan *mapping.Plan, keyring string) *memo {
	m := new(memo)
	if file := memoFile(plan, keyring); file == nil || !file.Read(m) {
		return nil
	}
	return m
}

// PlanEdition is like Input.Plan, but leaves the rows unread if the keyring's folder has a memo of the file.
// They are read later if the file has to be compared after all. Until then the plan has no FirstClaims.
func PlanEdition(ctx context.Context, in *mapping.Input, m mapping.Mapping, keyring string) (*mapping.Plan, error) {
	plan, err := in.Open(ctx, m, keyring)
	if err != nil {
		return nil, err
	}
	known := false
	if last := readMemo(plan, keyring); last != nil && last.Reading != nil {
		known, err = plan.Assume(ctx, last.Reading)
	}
	if !known && err == nil {
		err = plan.Read(ctx)
	}
	if err != nil {
		return nil, err
	}
	return plan, nil
}

// Recall is like Compare, but returns the cached result of the last comparison (the memo) if that is still valid.
// It parses no rows and reads no stored claims. It returns nil if the file has to be compared.
func (t *Transaction) Recall(ctx context.Context, plan *mapping.Plan, o Options) (*Edition, error) {
	last := readMemo(plan, t.keys.dir())
	if last == nil {
		return nil, nil
	}
	reader := t.readerFor(plan)
	e, err := t.newEdition(ctx, plan, reader, o)
	if err != nil || e.state.ClusterID != last.Cluster {
		return nil, err
	}
	if err := e.adopter.keepTexts(ctx); err != nil {
		return nil, err
	}
	e.Comparison, err = compare.Recall(ctx, t.request(e, o), reader, last.Comparison)
	if e.Comparison == nil {
		return nil, err
	}
	if err := e.checkLimits(ctx); err != nil {
		return nil, err
	}
	reader.Forget() // after a miss, Compare goes on with what has been read
	for _, note := range e.Report.KeptSettings {
		e.adopter.options.warn(note)
	}
	t.recordBases(e)
	if !plan.Unread() {
		last.Reading = plan.Reading()
	}
	last.Comparison = &e.Memo // whose log index is newer, so the next check has less of the log to look through
	t.writeMemo(plan, last)
	return e, nil
}

// remember keeps the memo of a file that the cluster has, or will have once the transaction is published.
// If it never is, the memo names editions that do not exist, and is not valid.
func (t *Transaction) remember(e *Edition, edited map[string]compare.MemoSource) {
	if after := e.MemoAfter(edited); after != nil {
		t.writeMemo(e.plan, &memo{Cluster: e.state.ClusterID, Reading: e.plan.Reading(), Comparison: after})
	}
}

// writeMemo may fail, as with a keyring that is read-only. The file is then compared again next time.
func (t *Transaction) writeMemo(plan *mapping.Plan, m *memo) {
	if file := memoFile(plan, t.keys.dir()); file != nil {
		_ = file.Write(m)
	}
}

package importer

import (
	"cmp"
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/internal/atomicfile"
)

// A comparison need not be repeated while all that it rested on is the same. A plan keeps the one of its
// dry run, and the keyring's folder remembers the last one after which the cluster had what the file says.

// maxMemoSources bounds the sources of a file whose comparison is kept in the keyring's folder.
const maxMemoSources = 1000

// memo says what a comparison rested on. It has no subject and no value, so an erasure need not reach it.
type memo struct {
	// Input is the digest of the file, its mapping, the options and the claims that it copies.
	Input assertion.Hash `json:"input"`
	// Index is the cluster's log index before the stored claims were read.
	Index   uint64                `json:"index"`
	Sources map[string]memoSource `json:"sources"`
	// Rules has those of each predicate.
	Rules map[string]string `json:"rules"`
	// Stating are the sources that the file has claims of, and Stated the predicates of those.
	Stating map[string]bool `json:"stating"`
	Stated  map[string]bool `json:"stated"`
	// Standing is the digest of the hashes that Snapshot.Stands has heard.
	Standing assertion.Hash `json:"standing"`
	// Report is that of a comparison which finds nothing to change.
	Report EditionReport `json:"report"`
}

// memoSource has a source's signing key and the import that made its latest edition. Either may be zero.
type memoSource struct {
	Agent  assertion.AgentID `json:"agent"`
	Import assertion.Hash    `json:"import"`
}

func (s *sourceEdition) forMemo() (m memoSource) {
	if s.agent != nil {
		m.Agent = *s.agent
	}
	if s.latest != nil {
		m.Import = s.latest.Import
	}
	return m
}

// Names returns the sources and the predicates that the file has claims of.
func (c *Compared) Names() (sources, predicates []string) {
	if c.last == nil {
		return nil, nil
	}
	m := &c.last.memo
	return slices.Sorted(maps.Keys(m.Stating)), slices.Sorted(maps.Keys(m.Stated))
}

// input returns memo.Input.
func (e *edition) input() (assertion.Hash, error) {
	p, m := e.plan, e.plan.Mapping()
	parts := []any{p.Content, p.ClaimsDigest, p.Refused, m, m.DefaultClass, m.DefaultConfidence, e.Joins,
		e.refused.adopt, e.TakeOver, e.Position, e.Stands != nil, e.record.positions}
	for _, original := range e.Copies {
		parts = append(parts, original.last.memo.Standing)
	}
	raw, err := json.Marshal(parts)
	if err != nil {
		return assertion.Hash{}, fmt.Errorf("fingerprint the mapping: %w", err)
	}
	return blake3.Sum256(raw), nil
}

// holds reports whether all that a comparison rested on is still the same. It leaves e.sources at the memo's.
func (e *edition) holds(ctx context.Context, m *memo) (bool, error) {
	if m.Input != e.memo.Input {
		return false, nil
	}
	clear(e.sources)
	for name, then := range m.Sources {
		s := e.source(name)
		if err := e.readImports(ctx, s); err != nil || s.forMemo() != then {
			return false, unless(err, errors.Is(err, ErrNoEdition)) // the comparison says that, if the file still has the source
		}
		unchanged, err := e.record.node.SourceUnchanged(ctx, s.hash, m.Index)
		_, tooOld := delivery.RefusalOf(err)
		if !unchanged {
			return false, unless(err, tooOld)
		}
	}
	for predicate, then := range m.Rules {
		if rules, err := e.rulesOf(ctx, predicate); err != nil || fmt.Sprint(rules) != then {
			return false, err
		}
	}
	return true, nil
}

func unless(err error, expected bool) error {
	if expected {
		return nil
	}
	return err
}

// takeUp continues from the dry run of the plan, and reports whether that still holds.
func (e *edition) takeUp(ctx context.Context) (bool, error) {
	dry := e.Compared.last
	// The hashes that Stands has heard rest on spellings, which the other sources of a job may have changed since.
	if dry == nil || !dry.reusable || !slices.Equal(dry.Consents, e.Consents) || e.refused.adopt && e.Stands != nil {
		return false, nil
	}
	if holds, err := e.holds(ctx, &dry.memo); !holds {
		return false, err
	}
	e.checkJournal()
	if e.record.last != nil || e.record.Date != 0 && e.record.Date != dry.record.Date {
		return false, nil
	}
	e.record.Date = dry.record.Date
	dry.Snapshot, dry.record, dry.warn, dry.reusable = e.Snapshot, e.record, e.warn, false
	*e = *dry
	for _, note := range slices.Concat(e.report.KeptSettings, e.notes) {
		e.warn(note)
	}
	return true, nil
}

// memoPath is "" if the keys have no folder.
func (e *edition) memoPath() string {
	keys, ok := e.record.keys.(*folder)
	if !ok {
		return ""
	}
	m, file := e.plan.Mapping(), ""
	if m.SourceColumn != "" {
		file = e.record.file
	}
	sum := blake3.Sum256(fmt.Appendf(nil, "%q", []string{e.record.cluster, m.Source, file}))
	return filepath.Join(filepath.Dir(keys.keyring.Path("")), "import-comparisons", fmt.Sprintf("%x", sum[:16]))
}

// recall reports whether the cluster is known to have what the file says, and then makes the report.
func (e *edition) recall(ctx context.Context) (bool, error) {
	var m memo
	if raw, err := os.ReadFile(e.memoPath()); err != nil || json.Unmarshal(raw, &m) != nil || e.record.last != nil {
		return false, nil //nolint:nilerr // without a memo, the file is compared
	}
	if holds, err := e.holds(ctx, &m); !holds {
		return false, err
	}
	if slices.ContainsFunc(e.byName(), e.joins) {
		return false, nil
	}
	m.Index = e.memo.Index
	e.memo, e.report, e.skipped = m, m.Report, true
	for _, note := range m.Report.KeptSettings {
		e.warn(note)
	}
	e.remember()
	return true, nil
}

// noteBasis completes the memo after a comparison.
func (e *edition) noteBasis() {
	e.memo.Sources, e.memo.Rules = map[string]memoSource{}, map[string]string{}
	for _, s := range e.sources {
		e.memo.Sources[s.name] = s.forMemo()
	}
	for predicate, rules := range e.rules {
		e.memo.Rules[predicate] = fmt.Sprint(rules)
	}
	if e.report.Editions == 0 && e.stopped == nil {
		e.remember()
	}
}

// rememberStored keeps the comparison after its editions are made, unless the next one may find something to do.
func (e *edition) rememberStored(summary *Summary) {
	if summary.Quarantined+summary.Retracted > 0 || summary.Refused != e.plan.Refused || e.record.Start < e.memo.Index {
		return
	}
	for _, s := range e.sources {
		if agent, err := e.record.keys.agentFor(s.name); s.due && err == nil && agent != nil {
			e.memo.Sources[s.name] = memoSource{*agent, e.record.ID}
		}
	}
	e.remember()
}

// remember may fail, as with a keyring that is read-only. The file is then compared again.
func (e *edition) remember() {
	m, path := e.memo, e.memoPath()
	if path == "" || len(m.Sources) > maxMemoSources || e.report.LeftOut.Erased > 0 { // aliases and other subjects bear on what a name blocks
		return
	}
	r := &m.Report
	*r = e.report
	r.Unchanged, r.Changes, r.Answers, r.First = r.Unchanged+r.Added+r.Changed, []Change{}, nil, r.First && r.Added == 0
	r.Editions, r.Date, r.Moved, r.Joined, r.Added, r.Changed, r.Removed = 0, 0, 0, 0, 0, 0, 0
	if raw, err := json.Marshal(m); err == nil && os.MkdirAll(filepath.Dir(path), 0o700) == nil {
		_ = atomicfile.WriteBytes(path, raw)
		rememberReading(e.plan, filepath.Dir(filepath.Dir(path)))
	}
}

// tell tells Snapshot.Stands of a claim.
func (e *edition) tell(u mapping.Unsigned, hash assertion.Hash) {
	subtle.XORBytes(e.memo.Standing[:], e.memo.Standing[:], hash[:])
	e.Stands(u, func() assertion.Hash { return hash })
}

// compareOriginals compares the plans that this one copies if they were skipped, since its claims name theirs.
func (e *edition) compareOriginals(ctx context.Context) error {
	for _, copied := range e.Copies {
		skipped, plan := copied.last, copied.last.plan
		if !skipped.skipped {
			continue
		}
		if plan.Unread() {
			if err := cmp.Or(plan.Read(ctx), skipped.run.keepTexts(ctx, plan)); err != nil {
				return err
			}
		}
		original, err := skipped.run.newEdition(plan, skipped.Snapshot)
		if err == nil {
			original.warn, copied.last = func(string) {}, original
			err = original.compareFile(ctx)
		}
		if err != nil {
			return err
		}
		if original.memo.Standing != skipped.memo.Standing {
			return fmt.Errorf("%w: the claims of a source that this one copies have just changed; try again", ErrNoEdition)
		}
	}
	return nil
}

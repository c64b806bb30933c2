package job

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/zeebo/blake3"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/importer/schemacheck"
	"github.com/stemedb/stemedb/importer/settings"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/claims/keyseed"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// keyringMark is the file that tells one keyring from another, wherever it is copied to.
const keyringMark = "keyring-id"

// Leftovers are what a job has made earlier and no longer mentions.
type Leftovers struct {
	Sources      []string          `json:"sources"`
	Aliases      []assertion.Alias `json:"aliases"`
	Descriptions []string          `json:"descriptions"`
	// Pruned says that the load removes them all. Otherwise it removes only the aliases, and there are no sources among them.
	Pruned bool `json:"pruned"`
}

// Count is how many there are.
func (l *Leftovers) Count() int { return len(l.Sources) + len(l.Aliases) + len(l.Descriptions) }

// id identifies the job by its keyring and its name.
func (j *Job) id(dryRun bool) (assertion.Hash, error) {
	mark, err := j.markOfKeyring(dryRun)
	return blake3.Sum256(slices.Concat(mark, []byte{0}, []byte(j.name))), err
}

// markOfKeyring returns the keyring's mark. Without that file or a seed, the keyring gets one at the first load. Where
// it cannot, as in a folder that is read-only, its path stands in.
func (j *Job) markOfKeyring(dryRun bool) ([]byte, error) {
	path, err := filepath.Abs(filepath.Join(j.options.Keyring, keyringMark))
	if err != nil {
		return nil, err
	}
	mark, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return mark, err
	}

	mark, err = keyseed.KeyringID()
	if mark != nil || err != nil {
		return mark, err
	}

	mark = []byte(rand.Text() + "\n")
	if dryRun || os.MkdirAll(filepath.Dir(path), 0o700) != nil || atomicfile.WriteBytes(path, mark) != nil {
		mark = []byte(path)
	}
	return mark, nil
}

// readOwned asks the cluster what the job owns, and notes the aliases and descriptions that it no longer mentions.
func (l *load) readOwned(ctx context.Context) (err error) {
	if l.transaction.Job, err = l.id(l.report.DryRun); err != nil {
		return err
	}
	l.transaction.Owned = map[assertion.Hash]bool{}
	for record, err := range l.node.ImportRecords(ctx, l.transaction.Job) {
		if err != nil {
			return fmt.Errorf("read what the job has made earlier: %w", err)
		}
		switch a, d := cmp.Or(record.Alias, record.ValueAlias), record.Description; {
		case record.Source != nil:
			l.transaction.Owned[record.Source.SourceHash], l.owned = true, append(l.owned, *record.Source)
		case a != nil:
			l.noteOwnedAlias(a)
		case d != nil && !d.Removed && l.fields[d.Name] == nil:
			if err := l.noteLeftSchema(ctx, d.Name, record.JobFields); err != nil {
				return err
			}
		}
	}
	return nil
}

// noteLeftSchema works out what pruning leaves of a schema, which is what others have set. own is nil at a node of version 0.10.
func (l *load) noteLeftSchema(ctx context.Context, name string, own *v1.JobFields) error {
	rest := importer.NoDescription(name)
	if own != nil {
		read := schemacheck.Reading(ctx, l.node)
		p, err := descriptions.Patch(name, nil, own.Fields, read)
		if err != nil {
			return fmt.Errorf("predicate %s: %w", table.Name(name), err)
		}
		write, err := descriptions.Prepare(p, read)
		if err != nil {
			return err
		}

		othersSet := len(descriptions.Difference(assertion.DescriptionOf(name, nil), p.Keeping(write.Replaces).InForce())) > 0
		if othersSet && write.Unchanged {
			return nil
		}
		if othersSet {
			rest = p
		}
	}

	l.pruned = append(l.pruned, rest)
	l.report.Leftovers.Descriptions = append(l.report.Leftovers.Descriptions, name)
	return nil
}

// ownFields returns the fields of each schema that the job has set, and that nobody has changed since.
func (j *Job) ownFields(ctx context.Context, node *client.Client) (map[string][]string, error) {
	id, err := j.id(true)
	if err != nil {
		return nil, err
	}

	own := map[string][]string{}
	for record, err := range node.ImportRecords(ctx, id) {
		if err != nil {
			return nil, fmt.Errorf("read what the job has made earlier: %w", err)
		}
		if set := record.JobFields; set != nil {
			own[set.Predicate] = set.Fields
		}
	}
	return own, nil
}

func (l *load) noteOwnedAlias(a *assertion.Alias) {
	if a.Removed || a.Predicate == "" && l.matching != nil && rows.Owns(a) {
		return
	}
	l.ownedAliases++

	stated := l.aliases
	if a.Predicate != "" {
		stated = l.valueAliases[a.Predicate]
	}
	if stated[a.Name] == "" {
		l.report.Leftovers.Aliases = append(l.report.Leftovers.Aliases, *a)
	}
}

// findLeftSources keeps those of the job's sources that none of its files has, and that still state something.
// Unless the load prunes them, it fails: a renamed source would confirm itself.
func (l *load) findLeftSources(ctx context.Context) (err error) {
	var left []v1.ImportSource
	for _, s := range l.owned {
		isLeft, err := l.isLeft(ctx, &s)
		if err != nil {
			return err
		}
		if isLeft {
			left = append(left, s)
		}
	}
	for _, s := range l.sources {
		if left, err = importer.WithoutRefusedSources(ctx, s.Plan, left); err != nil {
			return err
		}
	}

	l.owned = left
	names := &l.report.Leftovers.Sources
	for _, s := range left {
		*names = append(*names, cmp.Or(s.Name, s.SourceHash.Short()))
	}
	if len(left) == 0 || l.options.Prune {
		return nil
	}

	otherwise := "put them back into the job"
	if slices.ContainsFunc(l.sources, func(s *Source) bool { return s.mapping.SourceColumn != "" }) {
		otherwise = `if they have left a column of sources, keep them with "keep_absent_sources: true" in its mapping`
	}
	return fmt.Errorf("%w: the job lacks sources that it has loaded before, whose claims would go on counting: %s; add --prune to retract them, or %s",
		importer.ErrNoEdition, table.List(*names), otherwise)
}

// isLeft reports whether a source of the job has claims that no file replaces and no mapping keeps.
func (l *load) isLeft(ctx context.Context, s *v1.ImportSource) (bool, error) {
	if l.transaction.Compared(s.SourceHash) {
		return false, nil
	}
	if states, err := l.transaction.HasClaims(ctx, s); !states {
		return false, err
	}

	var keeping []string
	for _, entry := range l.sources {
		if m := &entry.mapping; m.KeepAbsentSources && m.SourceColumn != "" {
			keeping = append(keeping, m.SourceColumn)
		}
	}
	if len(keeping) == 0 {
		return true, nil
	}
	last, err := settings.Find(ctx, l.node, s.Name)
	return last != nil && last.Mapping != nil && !slices.Contains(keeping, last.Mapping.SourceColumn), err
}

// wantedDescriptions are the job's, and when it prunes also what remains of those that it has left.
func (l *load) wantedDescriptions() []*assertion.Schema {
	if l.options.Prune {
		return slices.Concat(l.predicates, l.pruned)
	}
	return l.predicates
}

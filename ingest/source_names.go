package ingest

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/cluster"
)

// noteSourceName remembers the source of a claim if its JSON gives it as text. The
// claim itself holds only the hash.
func (w *write) noteSourceName(claim *assertion.Assertion, text []byte) {
	if w.sourceNames[claim.SourceHash] != "" || !bytes.Contains(text, []byte(`"source"`)) {
		return
	}
	var given struct{ Source string }
	if json.Unmarshal(text, &given) == nil && given.Source != "" {
		w.nameSource(claim.SourceHash, given.Source)
	}
}

func (w *write) nameSource(source assertion.Hash, name string) {
	if w.sourceNames == nil {
		w.sourceNames = map[assertion.Hash]string{}
	}
	w.sourceNames[source] = name
}

// registerSourceNames stores the name of each stored claim's source, unless the source is registered already, so
// that readers see a name instead of a hash. This is not charged, and needs only write access: the hash is
// computed from the name, so a writer cannot attach a different name to it.
func (w *write) registerSourceNames(entries []assertion.Entry, results []limits.EntryResult) (err error) {
	var sources []assertion.Entry
	for i, entry := range entries {
		claim, ok := entry.(*assertion.Assertion)
		if !ok || !isStored(&results[i]) {
			continue
		}
		if source := namedSource(claim.SourceHash, claim.SourceClass, w.sourceNames[claim.SourceHash]); source != nil {
			sources = append(sources, source)
		}
		delete(w.sourceNames, claim.SourceHash)
	}
	// Most sources are known here already. For the others, this node may just not have
	// applied the description yet, which must not be replaced.
	for _, level := range []cluster.Level{cluster.Local, cluster.Linearizable} {
		err = w.config.Open.With(w.waitContext(), cluster.Consistency{Level: level}, func(v View) error {
			sources, err = undescribed(v, sources)
			return err
		})
		if err != nil || len(sources) == 0 {
			return err
		}
	}
	caller := w.Caller
	caller.Routine = true
	_, err = w.config.Store.Write(w.waitContext(), caller, sources...)
	return err
}

// isStored reports whether a claim is in the log. A quarantined one counts, because its reviewer must see the source,
// and an approval does not bring the name again.
func isStored(e *limits.EntryResult) bool {
	return e.Refused == nil && slices.Contains([]cluster.Outcome{cluster.Created, cluster.Cosigned, cluster.Exists, cluster.Quarantined}, e.Outcome)
}

// namedSource describes a source by its name; nil if the name is fit for
// neither a URI nor a title.
func namedSource(hash assertion.Hash, class assertion.SourceClass, name string) *assertion.Source {
	source := &assertion.Source{Hash: hash, SourceClass: class}
	if strings.Contains(name, "://") && !strings.Contains(name, " ") {
		source.URI = name
	} else {
		source.Title = name
	}
	if name == "" || source.Normalize() != nil || source.Validate() != nil {
		return nil
	}
	return source
}

func undescribed(v View, sources []assertion.Entry) (left []assertion.Entry, _ error) {
	for _, source := range sources {
		record, err := v.Source(source.(*assertion.Source).Hash)
		if err != nil {
			return nil, err
		}
		if record.Source == nil {
			left = append(left, source)
		}
	}
	return left, nil
}

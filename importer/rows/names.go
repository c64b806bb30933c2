package rows

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/match"
)

// A record without an id is named by the digest of the values that it is matched by, with a number if
// that name is taken. When those values change it keeps its name, and the name that a new record would
// get becomes its handle. An erasure blocks all names of a row, and so also the one that the row would come back under.

var handleEnd = regexp.MustCompile(`:[0-9a-f]{16}(-[0-9]+)?$`)

func isHandle(a *assertion.Alias) bool {
	at := handleEnd.FindStringIndex(a.Name)
	return at != nil && strings.HasPrefix(a.Canonical, a.Name[:at[0]+1])
}

// follow finds the records of a source without ids in the edition before, and leaves the others without a name.
func (m *Matching) follow(ctx context.Context, s *source, records []*record) error {
	left := maps.Clone(s.stored.notes)
	for _, r := range records {
		r.name = ""
	}
	unnamed := func() []*record {
		return slices.DeleteFunc(slices.Clone(records), func(r *record) bool { return r.name != "" })
	}
	pairBy := func(of func(note) string, onlyUnique bool) {
		before, now := map[string][]string{}, map[string][]*record{}
		for _, name := range slices.Sorted(maps.Keys(left)) {
			before[of(left[name])] = append(before[of(left[name])], name)
		}
		for _, r := range unnamed() {
			now[of(r.note)] = append(now[of(r.note)], r)
		}
		for same, names := range before {
			for i := 0; i < min(len(names), len(now[same])) && (!onlyUnique || len(names)+len(now[same]) == 2); i++ {
				now[same][i].name = names[i]
				delete(left, names[i])
			}
		}
	}
	pairBy(func(n note) string { return n.whole }, false)
	pairBy(func(n note) string { return n.values }, true)
	if len(left) == 0 || len(unnamed()) == 0 {
		return nil
	}
	return m.followChanged(ctx, s, records, left)
}

// readCompared returns at least the stored values that matching compares, of some records of a source. If it has to go
// through the source, and compares only a few of the job's predicates, it asks for just those.
func (m *Matching) readCompared(ctx context.Context, s *source, wanted map[string]note) (map[string]texts, error) {
	compared := slices.Compact(slices.Sorted(slices.Values(m.compared())))
	// The node does not know yet which other names the job gives a predicate.
	hasAliases := slices.ContainsFunc(m.options.Basis.Descriptions, func(d *assertion.Schema) bool {
		return len(d.Aliases) > 0 && slices.ContainsFunc(compared, d.Has)
	})
	if len(wanted) > fewLookups && 2*len(compared) <= len(m.stated) && !hasAliases {
		stored, found, err := m.readStored(ctx, s, wanted, compared...)
		if err != nil || slices.Equal(found, compared) { // one that is missing may be stored in another spelling
			return stored, err
		}
	}
	stored, _, err := m.readStored(ctx, s, wanted)
	return stored, err
}

// readStored returns the values that the cluster has of some records of a source, and their predicates, sorted.
// If some predicates are given, it reads only those.
func (m *Matching) readStored(ctx context.Context, s *source, wanted map[string]note, only ...string) (map[string]texts, []string, error) {
	stored, predicates := map[string]texts{}, map[string]bool{}
	for a, err := range m.claimsOf(ctx, s, wanted, only) {
		if err != nil {
			return nil, nil, fmt.Errorf("read its last edition: %w", err)
		}
		predicate, err := m.mainName(ctx, a.Predicate)
		if err != nil {
			return nil, nil, err
		}
		d, err := m.options.Basis.Description(ctx, predicate)
		if err != nil {
			return nil, nil, err
		} else if d != nil && d.Changes && stored[a.Subject][predicate] != nil {
			continue // the older values are history
		}
		if stored[a.Subject] == nil {
			stored[a.Subject] = texts{}
		}
		stored[a.Subject][predicate], predicates[predicate] = append(stored[a.Subject][predicate], textOf(a)), true
	}
	return stored, slices.Sorted(maps.Keys(predicates)), nil
}

// claimsOf yields the claims of some records of a source. It looks a few up, and otherwise goes through the
// source, or through its claims on some predicates if those are given.
func (m *Matching) claimsOf(ctx context.Context, s *source, wanted map[string]note, predicates []string) iter.Seq2[*v1.Assertion, error] {
	var queries []client.Query
	switch {
	case len(wanted) <= fewLookups:
		for _, subject := range slices.Sorted(maps.Keys(wanted)) {
			queries = append(queries, client.Query{Subject: subject, NoAliases: true})
		}
	case len(predicates) > 0:
		for _, predicate := range predicates {
			queries = append(queries, client.Query{Predicate: predicate})
		}
	default:
		queries = []client.Query{{}}
	}
	return func(yield func(*v1.Assertion, error) bool) {
		for _, q := range queries {
			q.Source, q.IncludeRetracted, q.Limit = new(client.SourceHash(s.name)), true, v1.MaxLimit
			for a, err := range m.options.Node.All(ctx, q) {
				if err != nil {
					yield(nil, err)
					return
				}
				_, isWanted := wanted[a.Subject]
				if isWanted && (q.Subject == "" || q.Subject == a.Subject) && !yield(a, nil) { // a name may end in *
					return
				}
			}
		}
	}
}

// followChanged compares all values of the records with those that the cluster has of the ones that are left.
func (m *Matching) followChanged(ctx context.Context, s *source, records []*record, left map[string]note) error {
	stored, columns, err := m.readStored(ctx, s, left)
	if err != nil {
		return err
	}
	byCode := m.followCodes(stored, records, m.earlierRow)
	for _, r := range records {
		if name := byCode[r]; r.name == "" && stored[name] != nil {
			r.name = name
			delete(stored, name)
		}
	}

	names := slices.Sorted(maps.Keys(stored))
	var before, after [][]string
	for _, r := range records { // those that are known show the matcher how alike different records are
		after = append(after, m.equated(r.texts, columns))
		if r.name != "" {
			before = append(before, m.equated(r.texts, columns))
		}
	}
	known := len(before)
	for _, name := range names {
		before = append(before, m.equated(stored[name], columns))
	}
	earlier, err := match.Follow(ctx, columns, m.by, before, after)
	for i, at := range earlier {
		switch r := records[i]; {
		case r.name != "" || at < known:
		case m.isRecoded(r, stored[names[at-known]]):
			r.recodedFrom = names[at-known]
			r.resemblance = match.CompareEditions(columns, before[at:at+1], after[i:i+1]).Similarity(0, 0)
		default:
			r.name = names[at-known]
		}
	}
	return err
}

func textOf(a *v1.Assertion) string {
	return mapping.Unsigned{Claim: &assertion.Assertion{Object: a.Object}}.Value()
}

// nameRest names the records that follow has not found, and finds the handles of the others. A record that
// comes back gets the name that it had.
func (l *layout) nameRest(s *source, records []*record) {
	taken, handles, tried := map[string]bool{}, map[string]string{}, map[string]int{}
	for handle, record := range l.handles {
		handles[record] = handle
	}
	for _, r := range records {
		taken[r.name] = true
	}
	for _, r := range records {
		first := s.base + r.values
		if strings.HasPrefix(r.name, first) {
			continue
		}
		if r.name != "" && strings.HasPrefix(handles[r.name], first) {
			r.handle = handles[r.name]
		}
		for r.handle == "" {
			name := first
			tried[first]++
			if tried[first] > 1 {
				name = fmt.Sprint(first, "-", tried[first])
			}
			switch owner := cmp.Or(l.handles[name], name); {
			case taken[name] || taken[owner]:
			case r.name == "":
				r.name, r.handle, taken[owner] = owner, name, true
			case l.keys[owner] == "":
				r.handle = name
			}
		}
		taken[r.handle] = true
		if r.handle == r.name {
			r.handle = ""
		}
	}
}

// leaveOutErased returns the records that are not blocked. The others get a name that is, so that their
// edition leaves them out. A record is also blocked if its id was erased before the job named it so.
func (m *Matching) leaveOutErased(ctx context.Context, s *source, records []*record) ([]*record, error) {
	var request v1.BlockCheckRequest
	var asked []*record
	for _, r := range records {
		_, known := s.stored.notes[r.name]
		switch {
		case s.hasIDs && !known:
			request.Claims, asked = append(request.Claims, v1.CheckedClaim{Subject: r.name}, v1.CheckedClaim{Subject: m.spec.Prefix + r.id}), append(asked, r, r)
		case !known || r.handle != "" && m.layout.handles[r.handle] == "":
			request.Claims, asked = append(request.Claims, v1.CheckedClaim{Subject: cmp.Or(r.handle, r.name)}), append(asked, r)
		}
	}
	found, err := (&delivery.Screen{Node: m.options.Node}).Blocked(ctx, request)
	alike := func(r *record) string { // without ids, nobody can tell which of several namesakes was erased
		if s.hasIDs {
			return r.id
		}
		return r.values
	}
	names, blocked := map[string]string{}, map[*record]bool{}
	for _, i := range slices.Backward(slices.Sorted(maps.Keys(found))) {
		names[alike(asked[i])] = request.Claims[i].Subject
	}
	for _, r := range asked {
		if name := names[alike(r)]; name != "" {
			r.name, blocked[r] = name, true
		}
	}
	for _, r := range records {
		if r.name != s.base+r.id {
			s.renamed[r.id] = r.name
		}
	}
	return slices.DeleteFunc(records, func(r *record) bool { return blocked[r] }), err
}

// moveHandles gives the layout the handles of some records, and returns the aliases that this takes.
func (l *layout) moveHandles(records []*record) (added, removed []assertion.Alias) {
	wanted := map[string]string{}
	for _, r := range records {
		wanted[r.name] = r.handle
		if r.handle != "" && l.handles[r.handle] == "" {
			added, l.handles[r.handle] = append(added, assertion.Alias{Name: r.handle, Canonical: r.name}), r.name
		}
	}
	for _, handle := range slices.Sorted(maps.Keys(l.handles)) {
		if own, current := wanted[l.handles[handle]]; current && own != handle {
			removed = append(removed, assertion.Alias{Name: handle, Canonical: l.handles[handle], Removed: true})
			delete(l.handles, handle)
		}
	}
	return added, removed
}

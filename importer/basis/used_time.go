package basis

import (
	"context"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// UsedTime returns the first of some times with which a source has dated an edition, or one of its
// latest claims on a subject. It returns 0 if there is none.
func (b *ClusterLookup) UsedTime(ctx context.Context, source, subject string, times []uint64) (uint64, error) {
	if b.Node == nil || source == "" {
		return 0, nil
	}

	used, err := b.usedTimes(ctx, client.Names{Source: source, Subject: subject}, slices.Min(times))
	err = unlessRefused(err)
	if err != nil {
		return 0, fmt.Errorf("look for an earlier import of this file by the source %s: %w", table.Quote(source), err)
	}
	if i := slices.IndexFunc(times, func(t uint64) bool { return used[t] }); i >= 0 {
		return times[i], nil
	}
	return 0, nil
}

func (b *ClusterLookup) usedTimes(ctx context.Context, names client.Names, earliest uint64) (map[uint64]bool, error) {
	if err := b.spell(ctx, &names); err != nil {
		return nil, err
	}
	source, used := client.SourceHash(names.Source), map[uint64]bool{}

	_, err := EachImport(ctx, b, &source, func(made *v1.Import) (bool, error) {
		if edition := made.Sources[0].Edition; edition != nil {
			used[edition.Timestamp] = true
		}
		return made.CommittedAt+assertion.MaxFutureSeconds >= earliest, nil
	})
	if err != nil {
		return nil, err
	}

	page, err := b.Node.Query(ctx, client.Query{Subject: names.Subject, Source: &source, IncludeSuperseded: true, IncludeRetracted: true, Limit: v1.MaxLimit})
	if err != nil {
		return used, err
	}
	for i := range page.Assertions {
		used[page.Assertions[i].Timestamp] = true
	}
	return used, nil
}

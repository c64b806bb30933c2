package mapping

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/spill"
	"github.com/stemedb/stemedb/importer/table"
)

// The end of a period is excluded, but tariffs and contracts name their last day:
//
//	day pass, 8, 2024-01-01, 2024-12-31
//	day pass, 9, 2025-01-01, 2025-12-31
//
// If every period that follows another of its subject begins on the day after that one's end, last days count.
// They also count if they did in the source's last file with ends, unless a period now begins on the very day on which another ends.

const lastDaysCount = "the last day counts, since the source's periods begin on the day after the end of another"

// dayRange is a period in days since 1970.
type dayRange struct{ from, until int32 }

// successions counts the periods that follow another, by the days since that one's end.
type successions struct{ sameDay, nextDay, later int }

// add counts among the periods of one subject, which it sorts. Periods that overlap do not follow each other.
func (s *successions) add(periods []dayRange) {
	slices.SortFunc(periods, func(a, b dayRange) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.until, b.until)) })
	periods = slices.Compact(periods)

	for i := 1; i < len(periods); i++ {
		switch from, end := int64(periods[i].from), int64(periods[i-1].until); {
		case from == end:
			s.sameDay++
		case from == end+1:
			s.nextDay++
		case from > end:
			s.later++
		}
	}
}

// findLastDays decides whether the periods include their last days.
func (p *Plan) findLastDays(ctx context.Context) error {
	if p.validUntil.name == "" {
		return p.passOnLastDays(ctx)
	}

	found, err := p.countSuccessions(ctx)
	if err != nil || found.sameDay > 0 {
		return err
	}
	p.lastDays = found.nextDay > 0 && found.later == 0
	if p.lastDays || p.lookup == nil {
		return nil
	}

	last, err := p.Mapping().lastLayout(ctx, p.table, p.lookup)
	p.lastDays = last.LastDays
	return err
}

// passOnLastDays has the sources of a file without ends remember whether last days count, since its settings replace theirs.
func (p *Plan) passOnLastDays(ctx context.Context) error {
	if p.lookup == nil || p.dateOrders == nil { // which it is if there are too many sources
		return nil
	}

	sources, err := p.Mapping().firstSources(ctx, p.table, maxRememberedSources)
	if err != nil {
		return err
	}
	for _, source := range sources {
		last, err := p.lookup.LastLayout(ctx, source)
		if err != nil {
			return err
		}
		if last.LastDays {
			p.dateOrders[source] = withLastDays(p.dateOrders[source])
		}
	}
	return nil
}

// withLastDays returns a copy of some orders which also says that last days count.
func withLastDays(orders DateOrders) DateOrders {
	with := DateOrders{basis.PeriodEnds: basis.LastDay}
	maps.Copy(with, orders)
	return with
}

func (p *Plan) countSuccessions(ctx context.Context) (found successions, _ error) {
	if p.validFrom.name == "" {
		return found, nil
	}

	periods := spill.New(p.file.TempDir)
	defer periods.Close()
	err := p.table.Each(ctx, func(row table.Row) error {
		from, hasFrom := p.dayNumber(row, p.validFrom, math.MinInt32)
		until, hasUntil := p.dayNumber(row, p.validUntil, math.MaxInt32)
		if row.Problem != "" || !hasFrom || !hasUntil {
			return nil
		}

		key := fmt.Appendf(nil, "%q %q %q", p.Source(row), p.Subject(row), row.Cell(p.predicate.index).Trimmed())
		return periods.Add(key, binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, uint32(from)), uint32(until)))
	})
	if err != nil {
		return found, err
	}

	err = periods.Partitions(ctx, func(each spill.Replay) error {
		bySubject := map[string][]dayRange{}
		err := each(func(key, record string) error {
			both := binary.BigEndian.Uint64([]byte(record))
			bySubject[key] = append(bySubject[key], dayRange{int32(both >> 32), int32(both)})
			return nil
		})
		for _, ofSubject := range bySubject {
			found.add(ofSubject)
		}
		return err
	})
	return found, err
}

// dayNumber returns the day in a column of bounds, or open if the cell is empty. It reports false for anything else.
func (p *Plan) dayNumber(row table.Row, f field, open int32) (int32, bool) {
	const secondsPerDay = 24 * 60 * 60
	text := p.boundText(row, f)
	if text == "" {
		return open, true
	}

	b, err := p.mapper.parseBound(text, p.dateFormat)
	if err != nil || !p.isDay(text, b) {
		return 0, false
	}
	year, month, day := b.at.In(p.mapper.zone).Date()
	return int32(time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix() / secondsPerDay), true
}

// isDay reports whether a bound was written as a day, and not as a year, a month or a time of day.
func (p *Plan) isDay(written string, b bound) bool {
	hour, minute, second := b.at.In(p.mapper.zone).Clock()
	return hour+minute+second == 0 && !bareYear.MatchString(written) && !table.IsPeriod(written, p.dateFormat)
}

// afterLastDay returns the excluded end of a period whose end is written as a text.
func (p *Plan) afterLastDay(written string, end bound) bound {
	const lastYear = 9999 // whose last day stands for no end
	if !p.lastDays || !p.isDay(written, end) {
		return end
	}

	next := end.at.In(p.mapper.zone).AddDate(0, 0, 1)
	if next.Year() > lastYear {
		return end
	}
	return boundAt(next.UTC())
}

package matchbench

import (
	"compress/gzip"
	"context"
	"encoding/csv"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/importer/match"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/matchtest"
)

// maxGrowth is how many times the time and the memory may grow with ten times the records.
const maxGrowth = 15

// The share leastTrue of the waiting pairs of a real set must be true. Fewer than enoughPairs are only reported,
// because a single pair then decides the share.
const leastTrue, enoughPairs = 0.2, 10

var realSets = []struct {
	folder, columns string
	target          float64
}{
	{"settlements", "name,lat,lon", 0.97}, {"dblp-acm", "title,authors,year", 0.97}, {"abt-buy", "name", 0.90},
	{"settlements-sparse", "name,lat,lon", 0.93}, {"dblp-acm-sparse", "title,authors,year", 0.83}, {"abt-buy-sparse", "name", 0.58},
}

// Command declares the flags of `bench match`.
func Command(flags *flag.FlagSet) harness.Run {
	data := flags.String("data", "", "the `folder` of the real sets; without it, only made-up ones are matched")
	records := flags.Int("records", 100_000, "the records of each of the largest sources")
	return func(ctx context.Context) error {
		fmt.Println(harness.Machine())
		var q quality
		for i := 0; i < len(realSets) && *data != ""; i++ {
			set, err := readSet(filepath.Join(*data, realSets[i].folder), strings.Split(realSets[i].columns, ","))
			if err != nil {
				return err
			}
			q.measure(ctx, realSets[i].folder, set, realSets[i].target)
		}
		for _, kind := range matchtest.Kinds() {
			for _, share := range []float64{0.9, 0.1, 0} {
				q.measure(ctx, fmt.Sprintf("made-up %s, %.0f %% with a partner", kind.Name, 100*share), kind.Sources(1000, share, 1), 0)
			}
		}
		harness.PrintTable(os.Stdout, []string{"set", "records", "F1", "target", "wrong pairs", "waiting", "of them true", "still to come", "F1 once answered"}, q.rows)
		return errors.Join(q.err, growth(ctx, *records))
	}
}

type quality struct {
	rows [][]string
	err  error
}

func (q *quality) measure(ctx context.Context, name string, set matchtest.Set, target float64) {
	result, err := match.Match(ctx, set.Input)
	answered, errAgain := set.Answered(ctx, result)
	grade, goal := set.Grade(result.Groups), ""
	q.err = errors.Join(q.err, err, errAgain)
	if target > 0 {
		goal = fmt.Sprintf("%.2f", target)
	}
	if grade.F1() < target {
		q.err = errors.Join(q.err, fmt.Errorf("%s misses its target", name))
	}
	right := set.TrueDoubts(result)
	if target > 0 && len(result.Doubts) >= enoughPairs && float64(right) < leastTrue*float64(len(result.Doubts)) {
		q.err = errors.Join(q.err, fmt.Errorf("only %d of the %d waiting pairs of %s are true", right, len(result.Doubts), name))
	}
	q.rows = append(q.rows, []string{name, fmt.Sprint(len(set.Records)), fmt.Sprintf("%.3f", grade.F1()), goal,
		fmt.Sprint(grade.Wrong), fmt.Sprint(len(result.Doubts)), fmt.Sprint(right), fmt.Sprint(result.MoreDoubts),
		fmt.Sprintf("%.3f", set.Grade(answered.Groups).F1())})
}

// growth counts all memory that is allocated, which bounds the peak and does not depend on the collector.
func growth(ctx context.Context, records int) error {
	var rows [][]string
	var seconds, megabytes [2]float64
	for i, n := range []int{records / 10, records} {
		set := matchtest.People().Sources(n, 0.5, 1)
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		start := time.Now()
		result, err := match.Match(ctx, set.Input)
		if err != nil {
			return err
		}
		seconds[i] = time.Since(start).Seconds()
		runtime.ReadMemStats(&after)
		megabytes[i] = float64(after.TotalAlloc-before.TotalAlloc) / 1e6
		rows = append(rows, []string{fmt.Sprint(n), fmt.Sprintf("%.2f", seconds[i]), fmt.Sprintf("%.0f", megabytes[i]), fmt.Sprintf("%.3f", set.Grade(result.Groups).F1())})
	}
	slower, larger := seconds[1]/seconds[0], megabytes[1]/megabytes[0]
	rows = append(rows, []string{"growth", fmt.Sprintf("%.1f times", slower), fmt.Sprintf("%.1f times", larger), ""})
	harness.PrintTable(os.Stdout, []string{"people in each source", "seconds", "MB allocated", "F1"}, rows)
	if max(slower, larger) > maxGrowth {
		return fmt.Errorf("time or memory grows more than %d times", maxGrowth)
	}
	return nil
}

func readSet(folder string, columns []string) (set matchtest.Set, err error) {
	gold, err := readColumns(filepath.Join(folder, "gold.csv.gz"), []string{"id", "entity"})
	if err != nil {
		return set, err
	}
	entities, things := map[string]string{}, map[string]int{}
	for _, row := range gold {
		entities[row[0]] = row[1]
	}
	files, err := filepath.Glob(filepath.Join(folder, "*.csv.gz"))
	if err != nil {
		return set, err
	}
	set.Columns = columns
	for _, file := range slices.DeleteFunc(files, func(f string) bool { return filepath.Base(f) == "gold.csv.gz" }) {
		rows, err := readColumns(file, append([]string{"id"}, columns...))
		if err != nil {
			return set, err
		}
		for _, row := range rows {
			entity := entities[row[0]]
			if _, known := things[entity]; !known || entity == "" {
				things[entity] = len(set.Records)
			}
			set.Records, set.Things = append(set.Records, match.Record{Source: filepath.Base(file), ID: row[0], Values: row[1:]}), append(set.Things, things[entity])
		}
	}
	return set, nil
}

func readColumns(path string, columns []string) (rows [][]string, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	unzipped, err := gzip.NewReader(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	lines, err := csv.NewReader(unzipped).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for i := 1; i < len(lines); i++ {
		var row []string
		for _, column := range columns {
			at := slices.Index(lines[0], column)
			if at < 0 {
				return nil, fmt.Errorf("%s has no column %s", path, column)
			}
			row = append(row, lines[i][at])
		}
		rows = append(rows, row)
	}
	return rows, nil
}

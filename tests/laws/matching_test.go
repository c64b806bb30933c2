package laws

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/clustertest"
)

// TestLawsOfMatching checks what is left of the laws in a job that matches. On an empty cluster the same
// files give the same table, keys included, and a load that is undone leaves no trace in it.
func TestLawsOfMatching(t *testing.T) {
	for first, end := *seed, *seed+max(*runs/4, 1); first < end; first += runsOfANode {
		t.Run(fmt.Sprint("from ", first), func(t *testing.T) {
			var clusters [2]*clustertest.Cluster // the names must be the same, since keys follow from them
			for i := range clusters {
				clusters[i] = startNode(t)
			}
			for number := first; number < min(first+runsOfANode, end); number++ {
				t.Run(fmt.Sprint(number), func(t *testing.T) {
					var deliveries [2]*delivery
					for i, cluster := range clusters {
						deliveries[i] = (&run{T: t, dice: diceOf(number + i<<20), number: number, url: cluster.URLs()[0]}).delivery()
					}
					checkMatching(deliveries[0], deliveries[1])
				})
			}
		})
	}
}

// towns has the rows of three sources. The first two have ids, and the last may have duplicates.
type towns [3][]string

func (d dice) town() string {
	return pick(d, "Alder", "Birch", "Cold", "Dun", "Elm", "Fox", "Glen") + pick(d, "minster", "harbour", "bridge", "stable", "ford")
}

func (d dice) towns() (all towns) {
	for range 12 {
		name, height := d.town(), d.IntN(900)
		for i := range all {
			for range pick(d, 0, 1, 1, 1, 1+i/2) {
				all[i] = append(all[i], fmt.Sprintf("%d,%s,%d", len(all[i]), name+pick(d, "", "", "", "e", " Town"), height+pick(d, 0, 0, 1)))
			}
		}
	}
	return all
}

// edited has some rows renamed, and some gone.
func (d dice) edited(before towns) (after towns) {
	for i, rows := range before {
		for _, row := range rows {
			cells := strings.Split(row, ",")
			if d.oneIn(5) {
				after[i] = append(after[i], cells[0]+","+pick(d, d.town(), cells[1]+"s")+","+cells[2])
			} else if !d.oneIn(8) {
				after[i] = append(after[i], row)
			}
		}
	}
	return after
}

// matchingJob writes the files with their rows in a random order, and returns the command that loads them.
func (d *delivery) matchingJob(files towns) []string {
	job := "sources:\n"
	for i, rows := range files {
		d.write(fmt.Sprint(i, ".csv"), "id,name,height\n"+strings.Join(shuffled(d.dice, rows), "\n")+"\n")
		job += fmt.Sprintf("  %s%d: {file: %[2]d.csv, class: Expert, mapping: {%svalue_columns: [name, height]}}\n", d.prefix, i, []string{"subject_column: id, ", ""}[i/2])
	}
	job += fmt.Sprintf("match: {by: [name, height], duplicates: %s2, prefix: %[1]s}\n", d.prefix)
	return []string{"load", d.write("job.yaml", job), "--keyring", d.keyring(), "--allow-removals", "-o", "json"}
}

// loadTowns returns the id of the import, which is "" if it changed nothing.
func (d *delivery) loadTowns(files towns) string {
	var report struct{ Import string }
	d.check(json.Unmarshal([]byte(d.stemectl(d.matchingJob(files)...)), &report))
	return report.Import
}

func (d *delivery) matches() string {
	pairs := slices.DeleteFunc(strings.SplitAfter(d.stemectl("pairs", "--csv", "-"), "\n"), func(line string) bool { return !strings.Contains(line, d.prefix) })
	for i, pair := range pairs { // the columns depend on the pairs of other runs
		pairs[i] = fmt.Sprintln(regexp.MustCompile(regexp.QuoteMeta(d.prefix)+`[^,]*`).FindAllString(pair, 2))
	}
	return d.stemectl("table", "--subject", d.prefix, "--ids", "--verdicts", "--sources") + strings.Join(pairs, "")
}

func checkMatching(plain, other *delivery) {
	files := plain.towns()
	plain.loadTowns(files)
	want := plain.matches()
	expect := func(after string) {
		other.Helper()
		if got := other.matches(); got != want {
			other.Fatalf("an accident: %s, the files\n%q\ngive\n%s\ninstead of\n%s", after, files, got, want)
		}
	}
	undo := func(id string) {
		if id != "" {
			other.stemectl("imports", "undo", id, "--keyring", other.keyring())
		}
	}
	if other.oneIn(2) {
		undo(other.loadTowns(other.edited(files)))
	}
	command := other.matchingJob(files)
	other.stemectl(command...)
	if again := other.stemectl(command...); !strings.Contains(again, `"changed": false`) {
		other.Errorf("loading the same files again has changed something:\n%s", again)
	}
	expect("in another order")
	undo(other.loadTowns(other.edited(files)))
	expect("after an undo")
	files = plain.edited(files)
	plain.loadTowns(files)
	other.loadTowns(files)
	want = plain.matches()
	expect("as the next edition")
}

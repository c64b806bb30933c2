package mapping

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer/table"
)

var suspectName = regexp.MustCompile(`"([^"]*)" looks like`)

// suspectsIn returns the labels of the rows that are asked about. Rows are separated by |.
func suspectsIn(t *testing.T, keys, rows string, cluster *knownCluster) string {
	t.Helper()
	problem, _ := answered(t, keys, strings.ReplaceAll(rows, "|", "\n")+"\n", cluster, false)

	var labels []string
	for _, match := range suspectName.FindAllStringSubmatch(problem, -1) {
		labels = append(labels, match[1])
	}
	return strings.Join(labels, " ")
}

func TestSubtotalsAreFoundByTheirSums(t *testing.T) {
	for name, c := range map[string]struct{ rows, want string }{
		"below their blocks":        {"a,120|b,45|c,60|N,225|d,310|e,35|S,345|G,570", "N S G"},
		"above their blocks":        {"N,225|a,120|b,45|c,60|S,345|d,310|e,35", "N S"},
		"with empty lines":          {"a,120|b,45|N,165||d,310|e,35|S,345", "N S"},
		"with a block of one":       {"a,120|b,45|N,165|c,70|M,70|d,310|e,35|S,345", "N M S"},
		"with a rounded one":        {"a,120|b,45|N,165|c,700|f,301|M,1000|d,310|e,35|S,345", "N M S"},
		"with a sum within a block": {"a,10|b,25|c,35|N,70|d,310|e,35|S,345", "N S"},
		"of two levels":             {"a,12|b,15|N,27|c,31|d,3|S,34|X,61|e,8|f,14|E,22|g,9|h,40|W,49|Y,71|G,132", "N S X E W Y G"},
		"small":                     {"a,1|b,2|N,3|c,2|d,5|S,7", "N S"},

		"one block":                {"a,120|b,45|c,165|d,310|e,35", ""},
		"small, and only at first": {"a,1|b,2|c,3|d,2|e,5|f,7|g,4|h,1|i,9", ""},
		"a cycle":                  {"a,10|b,20|c,30|d,10|e,20|f,30", ""},
		"mostly the same number":   {"a,10|b,10|c,10|d,10|e,10|f,10|g,20|h,10|i,10|j,10|k,30", ""},
	} {
		same(t, name, suspectsIn(t, "", "s,v|"+c.rows, nil), c.want)
	}
}

func TestNoSubtotalIsLeftOnceAllQuestionsAreAnswered(t *testing.T) {
	const blocks = maxSuspects + 30
	content := "s,v\n"
	for i := range blocks {
		content += fmt.Sprintf("a%d,%d\nb%[1]d,7\nZ%[1]d,%[3]d\n", i, 100+i, 107+i)
	}

	m := mappingWith(t, "")
	for range 2 {
		_, err := planOf(m, content)
		doubt, asks := errors.AsType[*table.Ambiguity](err)
		if !asks {
			t.Fatalf("got %v", err)
		}
		m.Skip = append(m.Skip, mappingWith(t, doubt.Ways[0].Key).Skip...)
	}
	same(t, "rows", mustPlan(t, m, content).Rows, 2*blocks)
}

func TestOrdinaryNumbersAreNoSubtotals(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for name, draw := range map[string]func() int{
		"ratings": func() int { return 1 + random.IntN(5) },
		"round":   func() int { return 10 * (1 + random.IntN(6)) },
		"ages":    func() int { return 1 + random.IntN(90) },
	} {
		for range 300 {
			var column blockSums
			for range 60 {
				column.add(new(table.Row), float64(draw()), random.IntN(10) == 0)
			}
			if found := column.subtotals(); len(found) > 0 {
				t.Errorf("%s have the subtotals %v", name, found)
			}
		}
	}
}

func TestALastRowNearTheSumsOfTwoColumnsIsAskedAbout(t *testing.T) {
	for rows, want := range map[string]string{
		"a,520,140,3|b,710,205,4|c,330,61,5|Z,1564,407,4":         "Z",
		"a,520,140,3|b,710,205,4|Z,1232,346,4":                    "Z",
		"a,520,140,3|b,710,205,4|c,330,61,5|Z,1564,300,4":         "",
		"a,520,140,3|b,710,205,4|c,330,61,5|Z,1600,420,4":         "",
		"a,520,140,3|b,710,205,4|c,330,61,5|Z,1564,407,4|d,1,1,1": "",
		"a,10,100,3|b,20,200,4|c,30,300,5":                        "",
	} {
		same(t, rows, suspectsIn(t, "value_columns: [v, w, x]", "s,v,w,x|"+rows, nil), want)
	}
}

func TestARowThatTheSourceHasIsData(t *testing.T) {
	cluster := &knownCluster{subjects: []string{"Pro", "Total", "north"}}
	same(t, "a sum", suspectsIn(t, "", "s,v|a,5|b,10|c,15|Pro,30", cluster), "")
	same(t, "a new row", suspectsIn(t, "", "s,v|a,5|b,10|c,15|Max,30", cluster), "Max")
	same(t, "one of two", suspectsIn(t, "", "s,v|a,5|Total,7|Grand total,12", cluster), "Grand total")
	same(t, "a label beside the subject", suspectsIn(t, "", "x,s,v|a,east,4|b,west,5|Total,north,9", cluster), "Total")
}

func TestAnEmptyCellSuggestsANoteOnlyAfterAnEmptyLine(t *testing.T) {
	same(t, "a long name", suspectsIn(t, "value_columns: [v, w]", "s,v,w|a,1,2|b,5,7|Isle of Many Words,3,", nil), "")
	same(t, "an empty line", suspectsIn(t, "value_columns: [v, w]", "s,v,w|a,1,2|b,5,7||Checked,3,", nil), "Checked")
}

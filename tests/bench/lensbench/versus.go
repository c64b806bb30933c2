package lensbench

import (
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/stemedb/stemedb/lens"
)

// Accuracy is the share of the known answers that a lens gives without seeing a label.
// Only, if not empty, is the one method of the truth lens.
func (d *Dataset) Accuracy(name, only string) (float64, error) {
	l, err := lens.Parse(name)
	if err != nil {
		return 0, err
	}
	var k Knowledge
	if l.Needs()&(lens.NeedsTruth|lens.NeedsTrust) != 0 {
		if k, err = d.Learn(nil, only); err != nil {
			return 0, err
		}
	}
	row, err := d.Ask(l, k, nil)
	return row.Accuracy(), err
}

// ReportVersusVote prints a line for each set with the accuracy of a vote and of the truth
// lens, without the weighted median and with it.
func ReportVersusVote(w io.Writer, sets []*Dataset) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "\nclaim set\tconsensus\tpopaccu alone\ttruth")
	for _, d := range sets {
		fmt.Fprint(t, d.Name)
		for _, column := range []struct{ lens, only string }{{"consensus", ""}, {"truth", "popaccu"}, {"truth", ""}} {
			accuracy, err := d.Accuracy(column.lens, column.only)
			if err != nil {
				return fmt.Errorf("%s: %w", d.Name, err)
			}
			fmt.Fprintf(t, "\t%.4f", accuracy)
		}
		fmt.Fprintln(t)
	}
	return t.Flush()
}

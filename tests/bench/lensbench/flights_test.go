package lensbench

import (
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The flights are imported into three nodes, which then answer every question that has a known answer.
func TestFlightsInACluster(t *testing.T) {
	suite.System(t, suite.Slow)
	ctx, data := t.Context(), suite.Dataset(t, "flights-small")
	cluster, err := localcluster.Temporary(ctx, 3, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	c, err := client.New(cluster.URLs())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	keyring, err := client.OpenKeyring(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	var summary importer.Summary
	err = withFlightsPlan(ctx, data, func(plan *mapping.Plan) (err error) {
		summary, err = importer.Run(ctx, plan, keyring, c, importer.Options{BatchSize: 500, Workers: 4})
		return err
	})
	if err != nil || summary.Claims != 7102 || summary.Refused > 0 {
		t.Fatalf("%d claims of which %d were refused (%v), want 7102 and none", summary.Claims, summary.Refused, err)
	}
	gold, err := flightsAnswers(filepath.Join(data, "clean.csv"))
	if err != nil || len(gold) != 400 {
		t.Fatalf("%d known answers (%v), want 400", len(gold), err)
	}
	var wrong, right []float64 // the skeptic's disagreement, by whether consensus is right
	for question, answer := range gold {
		q := client.Query{Subject: question[0], Predicate: question[1]}
		consensus, err := c.Resolve(ctx, "consensus", q)
		if err != nil {
			t.Fatal(err)
		}
		skeptic, err := c.Skeptic(ctx, q)
		if err != nil {
			t.Fatal(err)
		}
		if consensus.Winner != nil && consensus.Winner.Object.String() == answer {
			right = append(right, skeptic.Disagreement)
		} else {
			wrong = append(wrong, skeptic.Disagreement)
		}
	}
	accuracy, auc := float64(len(right))/float64(len(gold)), areaUnderCurve(wrong, right)
	if accuracy < 0.79 || accuracy > 0.81 || auc < 0.82 {
		t.Errorf("consensus is right on %.4f, want 0.79 to 0.81; the disagreement has an AUC of %.4f, want at least 0.82", accuracy, auc)
	}
}

func TestAUC(t *testing.T) {
	for _, tc := range []struct {
		wrong, right []float64
		want         float64
	}{
		{[]float64{0.9, 0.8}, []float64{0.1, 0.2}, 1}, // every wrong answer is more contested
		{[]float64{0.5}, []float64{0.5}, 0.5},         // a tie counts half
		{[]float64{0.9, 0.1}, []float64{0.5, 0.1}, (1 + 1 + 0 + 0.5) / 4.0},
	} {
		if got := areaUnderCurve(tc.wrong, tc.right); got != tc.want {
			t.Errorf("areaUnderCurve(%v, %v) = %v, want %v", tc.wrong, tc.right, got, tc.want)
		}
	}
}

package find_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestScenarios(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	scenario.Run(t, map[string]scenario.Command{
		"find":      findCommand,
		"which":     whichCommand,
		"follow":    followCommand,
		"chains":    chainsCommand,
		"search":    searchCommand,
		"hits":      hitsCommand,
		"describe":  describeCommand,
		"directory": directoryCommand,
	})
}

func findCommand(c *scenario.Call) (any, error) {
	req := find.FindRequest{Ask: c.Ask(), Lens: c.Lens(), Where: c.Texts("where"), Show: c.Texts("show"), Window: c.Window(10), Patience: c.Patience()}
	req.Sort, req.Descending = strings.CutPrefix(c.Text("sort"), "-")
	req.Lenient = c.Flag("lenient")
	return scenario.Read(c, find.Find, req)
}

// whichCommand is find for the cases in which only the subjects and the hints matter.
func whichCommand(c *scenario.Call) (any, error) {
	response, err := findCommand(c)
	if err != nil {
		return nil, err
	}
	found := response.(*v1.FindResponse)
	subjects := []string{}
	for _, match := range found.Matches {
		subjects = append(subjects, match.Subject)
	}
	lines := append([]string{fmt.Sprintf("%v of %d, %d tested", subjects, found.Total, found.Candidates)}, found.Notes...)
	if found.Truncated {
		lines[0] += ", truncated"
	}
	if len(found.DidYouMean) > 0 {
		lines = append(lines, fmt.Sprint("did you mean ", found.DidYouMean))
	}
	return strings.Join(lines, "\n"), nil
}

func describeCommand(c *scenario.Call) (any, error) {
	return scenario.Read(c, find.Describe, find.DescribeRequest{Ask: c.Ask(), Lens: c.Lens(), Window: c.Window(10)})
}

func directoryCommand(c *scenario.Call) (any, error) {
	return scenario.Read(c, find.Directory, find.DirectoryRequest{Prefix: c.Ask().Filter.Subject, Lens: c.Lens(), Window: c.Window(20)})
}

func followCommand(c *scenario.Call) (any, error) {
	return scenario.Read(c, find.Follow, find.FollowRequest{
		Ask: c.Ask(), Lens: c.Lens(), Path: strings.Split(c.Text("path"), ","), Scope: c.Text("scope"), Window: c.Window(20), Patience: c.Patience(),
	})
}

// chainsCommand is follow with one short line for each chain. A question mark follows a rival.
func chainsCommand(c *scenario.Call) (any, error) {
	response, err := followCommand(c)
	if err != nil {
		return nil, err
	}
	got := response.(*v1.FollowResponse)
	lines := []string{fmt.Sprintf("%q (%s) of %d, truncated: %v", got.Text, got.Verdict, got.Total, got.Truncated)}
	for _, chain := range got.Chains {
		line := got.Subject
		for _, hop := range chain.Hops {
			line += " > " + hop.Text
			if hop.Rival {
				line += "?"
			}
		}
		lines = append(lines, fmt.Sprintf("%s (%s)", line, chain.Verdict))
	}
	return strings.Join(append(lines, got.Notes...), "\n"), nil
}

func searchCommand(c *scenario.Call) (any, error) {
	req := find.SearchRequest{
		Text: c.Text("q"), Filter: c.Ask().Filter, Since: c.Time("since"), Until: c.Time("until"), Statuses: c.Texts("status"),
		ByValue: c.Flag("by-value"), Limit: c.Int("limit", 10), MinSimilarity: c.Number("min_similarity", 0),
		Consistency: cluster.Consistency{MinIndex: uint64(c.Int("min_index", 0))},
	}
	if c.Flag("local") {
		req.Consistency.Level = cluster.Local
	}
	for _, component := range strings.FieldsFunc(c.Text("vector"), func(r rune) bool { return r == ',' }) {
		req.Vector = append(req.Vector, 0)
		if _, err := fmt.Sscan(component, &req.Vector[len(req.Vector)-1]); err != nil {
			return nil, err
		}
	}
	if cursor := c.Cursor(); cursor != "" {
		if err := req.From.Continue(cursor); err != nil {
			return nil, err
		}
	}
	response, err := scenario.Read(c, find.Search, req)
	if err == nil {
		hits := response.(*v1.SearchResponse).Hits
		for i := range hits {
			hits[i].Score = min(hits[i].Score*1e9, 1) // package search tests how hits are scored
		}
	}
	return response, err
}

// hitsCommand is search with only the names, the answers and the standing of the hits.
func hitsCommand(c *scenario.Call) (any, error) {
	response, err := searchCommand(c)
	if err != nil {
		return nil, err
	}
	found := response.(*v1.SearchResponse)
	for i, hit := range found.Hits {
		found.Hits[i] = v1.SearchHit{Subject: hit.Subject, Answer: hit.Answer, Value: hit.Value, Standing: hit.Standing, Alone: hit.Alone}
	}
	if c.Flag("count-only") {
		found.Warnings, found.Hits = append(found.Warnings, fmt.Sprintf("(%d hits)", len(found.Hits))), nil
	}
	return found, nil
}

package servers

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// settlingTime is how long a comparison is repeated. Between two reads, a second may end, the leader's
// background jobs may write, or an election may come.
const settlingTime = 5 * time.Second

// tallTrees is rightly refused if the users have left heights with and without a unit, and no schema that gives one.
const tallTrees = "/v1/find?where=height>10"

var comparedPaths = strings.Fields(tallTrees + `
	/v1/query?limit=1000 /v1/table?with=answers /v1/feed?limit=1000 /v1/log/checkpoint
	/v1/conflicts /v1/conflicts?source=atlas /v1/conflicts?outvoted=true /v1/conflicts/recurring /v1/verdicts
	/v1/directory /v1/subjects /v1/predicates /v1/decisions /v1/sources /v1/source-report /v1/imports /v1/lint
	/v1/answer?subject=Birch&predicate=hue /v1/answer?subject=Alder&predicate=height
	/v1/find?where=colour=red /v1/find?where=near=Birch
	/v1/search?limit=100&q=red /v1/search?limit=100&q=Birch /v1/search?limit=100&q=hue
	/v1/search?limit=100&q=timber+gazette /v1/search?limit=100&status=Contested /v1/search?limit=100&status=Settled`)

// nodeFields describe the node that answers, or hold its signature.
var nodeFields = regexp.MustCompile(`"(node|node_id|node_key|verifier_key|key|signature|search_index|note|request_id)":("[^"]*"|\d+)`)

// checkNodesAgree compares all nodes with one that has rebuilt its derived files.
func (s *simulation) checkNodesAgree(rebuilt *machine) {
	for _, path := range comparedPaths {
		s.count("check: reads on all nodes")
		if !s.eventually(settlingTime, func() error { return s.compare(rebuilt, path) }) {
			return
		}
	}
	s.eventually(settlingTime, func() error { return s.compareVerdicts(rebuilt) })
}

func (s *simulation) compare(rebuilt *machine, path string) error {
	want, err := s.getCompared(rebuilt, path)
	if err != nil {
		return err
	}

	for _, m := range s.without(rebuilt) {
		got, err := s.getCompared(m, path)
		if err != nil {
			return err
		}
		if err := difference(got, want, nodeFields); err != nil {
			return fmt.Errorf("%s and the rebuilt %s differ on %s: %w", m.Name(), rebuilt.Name(), path, err)
		}
	}
	return nil
}

// getCompared returns a response that must be the same on all nodes, which a refusal of tallTrees must be too.
func (s *simulation) getCompared(m *machine, path string) (string, error) {
	if path != tallTrees {
		return s.get(m, path)
	}

	status, body, err := s.request(m, rootSecret, path)
	if err == nil && status != http.StatusOK && !strings.Contains(body, "cannot be tested on") {
		err = fmt.Errorf("%s answers %s with %d: %s", m.Name(), path, status, body)
	}
	return body, err
}

// compareVerdicts compares the counts of the dispute list with the table, which finds a mistake that all nodes share.
func (s *simulation) compareVerdicts(m *machine) error {
	listed, err := getJSON[struct{ Counts map[string]int }](s.cluster, m, "/v1/verdicts")
	if err != nil {
		return err
	}
	table, err := s.get(m, "/v1/table")
	if err != nil {
		return err
	}

	cells := map[string]int{}
	for text := range strings.Lines(table) {
		var line v1.TableLine
		must(json.Unmarshal([]byte(text), &line))
		if line.Row == nil {
			continue
		}
		for _, cell := range line.Row.Cells {
			cells[cell.Verdict]++
		}
	}

	for _, verdict := range v1.CellVerdicts() {
		if listed.Counts[verdict] != cells[verdict] {
			return fmt.Errorf("%s counts the verdicts %v, but its table has %v\n%s", m.Name(), listed.Counts, cells, table)
		}
	}
	return nil
}

// difference returns nil if two responses are equal but for the ignored parts. The first line of the error
// shows where they part, and both follow in full.
func difference(a, b string, ignored *regexp.Regexp) error {
	if a != b { // the expression is slow
		a = ignored.ReplaceAllString(a, "")
		b = ignored.ReplaceAllString(b, "")
	}
	if a == b {
		return nil
	}

	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	excerpt := fmt.Sprintf("after «%s» comes «%.100s» or «%.100s»", a[max(same-100, 0):same], a[same:], b[same:])
	return fmt.Errorf("%s\n%s\n%s", strings.ReplaceAll(excerpt, "\n", " "), a, b)
}

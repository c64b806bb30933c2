package importer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
)

// slowNode takes a second of synctest's clock for the claim with the value "slow", and no time for others.
type slowNode struct {
	aliases    [][2]string // one on each page
	aliasError error
	failure    error             // of the slow claim
	refuses    map[string]string // codes by value

	mu     sync.Mutex
	stored []string
	sizes  []int // of the requests
}

func (n *slowNode) Aliases(_ context.Context, q client.Query) (*v1.AliasesResponse, error) {
	page := &v1.AliasesResponse{}
	at, _ := strconv.Atoi(q.Cursor)
	if at < len(n.aliases) {
		page.Aliases = []v1.Alias{{Alias: assertion.Alias{Name: n.aliases[at][0], Canonical: n.aliases[at][1]}}}
	}
	if at+1 < len(n.aliases) {
		page.NextCursor = strconv.Itoa(at + 1)
	}
	return page, n.aliasError
}

func (n *slowNode) AssertBatchWithSources(_ context.Context, claims []*assertion.Assertion, _ map[assertion.Hash]string) (*v1.BatchResponse, error) {
	answer := &v1.BatchResponse{}
	n.mu.Lock()
	n.sizes = append(n.sizes, len(claims))
	n.mu.Unlock()
	for _, claim := range claims {
		value := strings.Trim(claim.Object.String(), `"`)
		if value == "slow" {
			<-time.After(time.Second)
			if n.failure != nil {
				return nil, n.failure
			}
		}
		if code := n.refuses[value]; code != "" {
			answer.Results = append(answer.Results, v1.BatchResult{Status: v1.StatusRefused, Code: code})
			continue
		}
		n.mu.Lock()
		n.stored = append(n.stored, value)
		n.mu.Unlock()
		answer.Results = append(answer.Results, v1.BatchResult{Status: v1.StatusCreated})
	}
	return answer, nil
}

// importRows imports one row after the other, behind one that shows the importer that the node works.
func importRows(t *testing.T, node *slowNode, workers int, rows ...string) (stored string, s Summary, err error) {
	t.Helper()
	m := mapping.Mapping{SubjectColumn: "s", PredicateColumn: "p", SourceColumn: "by", TimestampColumn: "at", ObjectColumn: "v", KeepLast: true}
	input := "s,p,by,at,v\nport,opens,harbour,1999-01-01,first\n" + strings.Join(rows, "\n") + "\n"
	s, err = run1(t, m, input, node, Options{BatchSize: 1, Workers: workers})
	return strings.Join(node.stored[1:], " "), s, err
}

func TestBatchesOverlapOnlyIfTheirOrderDecidesNothing(t *testing.T) {
	const inOrder, overlapping = "slow quick", "quick slow"
	many := make([][2]string, maxAliasPages+1)
	for i := range many {
		many[i] = [2]string{fmt.Sprint("boat ", i), fmt.Sprint("vessel ", i)}
	}
	forbidden := &client.Error{Problem: v1.Problem{Status: http.StatusForbidden}}
	for name, c := range map[string]struct {
		node        *slowNode
		later, want string
	}{
		"the same cell":           {&slowNode{}, "ferry,status,harbour,1999-01-01", inOrder},
		"another source":          {&slowNode{}, "ferry,status,radio,1999-01-01", inOrder},
		"another subject":         {&slowNode{}, "tug,status,harbour,1999-01-01", overlapping},
		"another predicate":       {&slowNode{}, "ferry,state,harbour,1999-01-01", inOrder},
		"another time":            {&slowNode{}, "ferry,status,harbour,1999-01-02", overlapping},
		"an alias":                {&slowNode{aliases: [][2]string{{"tug", "ferry"}}}, "tug,status,harbour,1999-01-01", inOrder},
		"two aliases of one name": {&slowNode{aliases: [][2]string{{"tug", "ship"}, {"ferry", "ship"}}}, "tug,status,harbour,1999-01-01", inOrder},
		"as many as are read":     {&slowNode{aliases: many[1:]}, "tug,status,harbour,1999-01-01", overlapping},
		"too many aliases":        {&slowNode{aliases: many}, "tug,status,harbour,1999-01-01", inOrder},
		"unreadable aliases":      {&slowNode{aliasError: forbidden}, "tug,status,harbour,1999-01-01", inOrder},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if stored, _, err := importRows(t, c.node, 4, "ferry,status,harbour,1999-01-01,slow", c.later+",quick"); err != nil || stored != c.want {
					t.Errorf("stored %q, %v; want %q", stored, err, c.want)
				}
			})
		})
	}
}

func TestBatchesEndBetweenSubjects(t *testing.T) {
	for subjects, want := range map[string][]int{
		"abcdefghijkl": {5, 5, 2},
		"aabbccddeeff": {4, 4, 4},
		"aaabbbcccddd": {3, 3, 3, 3},
		"aaaaaaabcdef": {5, 4, 3},
	} {
		input := "s,v\n"
		for i, subject := range subjects {
			input += fmt.Sprintf("%c,%d\n", subject, i)
		}
		node := &slowNode{}
		if _, err := run1(t, twoColumns(), input, node, Options{BatchSize: 5, Workers: 1}); err != nil || !slices.Equal(node.sizes, want) {
			t.Errorf("%s: requests of %v, %v; want %v", subjects, node.sizes, err, want)
		}
	}
}

func TestNothingThatDependsOnAFailedBatchIsSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := &slowNode{failure: client.Code(v1.CodeOutcomeUnknown)}
		stored, _, err := importRows(t, node, 4,
			"ferry,status,harbour,1999-01-01,slow", "ferry,status,harbour,1999-01-01,docked", "ferry,status,harbour,1999-01-01,gone")
		if stored != "" || !errors.Is(err, node.failure) || !strings.Contains(err.Error(), "lines 3 to 3") {
			t.Errorf("stored %q, %v; want nothing, and the failure of line 3", stored, err)
		}
	})
}

func TestALimitHoldsBackTheLaterRowsOfItsSource(t *testing.T) {
	for code, want := range map[string]string{v1.CodeQuotaExceeded: "heard", v1.CodeCircuitOpen: "heard", v1.CodeContentRefused: "gone heard"} {
		stored, s, err := importRows(t, &slowNode{refuses: map[string]string{"docked": code}}, 1,
			"ferry,status,harbour,1999-01-01,docked", "ferry,status,harbour,1999-01-01,gone", "tug,status,radio,1999-01-01,heard")
		if err != nil || stored != want || s.Created+s.Refused != 4 {
			t.Errorf("%s: stored %q, %+v, %v; want %q and the rest refused", code, stored, s, err, want)
		}
	}
}

package compare

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
)

// remembered carries a file out, and returns its memo as it would be read from a file.
func (c *cluster) remembered(f file) (memo *Memo) {
	c.t.Helper()
	r := c.request(f)
	result := c.compareRequest(r)
	raw, err := json.Marshal(result.MemoAfter(c.apply(r, result)))
	if err == nil {
		err = json.Unmarshal(raw, &memo)
	}
	if err != nil {
		c.t.Fatal(err)
	}
	return memo
}

func TestARecalledComparisonIsWhatComparingWouldFind(t *testing.T) {
	c := newCluster(t)
	c.blocked = map[string]string{"9": v1.BlockedRejected}
	for _, text := range []string{"a,", "a,1 b,2 c,3 e,5 g,7", "a,1 b,20 d,4 e,oops f,9"} {
		f := rows(text, 100)
		f.mapping.ObjectType = "number"
		memo := c.remembered(f)
		want, r := c.compare(f), c.request(f)
		clear(c.requests)
		got, err := Recall(t.Context(), r, c, memo)
		if err != nil || got == nil {
			t.Fatalf("%s: %v, %v", text, got, err)
		}
		if diff := cmp.Diff([]any{want.Report, want.Memo.StatedPredicates, want.Sources[0].Basis}, []any{got.Report, got.Memo.StatedPredicates, got.Sources[0].Basis}); diff != "" {
			t.Errorf("%s: -compared +recalled:\n%s", text, diff)
		}
		if !got.Recalled || got.Memo.Index != c.index || got.Keep(mapping.Unsigned{}) || c.requests["Rows"]+c.requests["Query"] > 0 {
			t.Errorf("%s: got %+v after the requests %v", text, got, c.requests)
		}
	}
}

func TestWhatEndsAMemo(t *testing.T) {
	for name, change := range map[string]func(*cluster, *Request){
		"another file":         func(c *cluster, r *Request) { *r = c.request(rows("a,2", 100)) },
		"another mapping":      func(c *cluster, r *Request) { *r = c.request(rows("a,1", 101)) },
		"another position":     func(_ *cluster, r *Request) { r.Position = 1 },
		"a take-over":          func(_ *cluster, r *Request) { r.TakeOver = true },
		"adopted spellings":    func(_ *cluster, r *Request) { r.AdoptsSpellings = true },
		"other originals":      func(_ *cluster, r *Request) { r.Amendments[0] = 1 },
		"a listener":           func(_ *cluster, r *Request) { r.OnClaim = func(*assertion.Assertion, assertion.Hash) {} },
		"a key of its own":     func(_ *cluster, r *Request) { signedBy(&otherKey)(r) },
		"a successor":          func(c *cluster, r *Request) { c.keys = []assertion.AgentID{ownKey, otherKey}; signedBy(&otherKey)(r) },
		"another edition":      func(c *cluster, _ *Request) { c.record(atlas, ownKey, 100, 0) },
		"other stored claims":  func(c *cluster, _ *Request) { c.changed = true },
		"another description":  func(c *cluster, _ *Request) { c.descriptions["v"] = &assertion.Schema{Values: assertion.ValuesMany} },
		"a failing Imports":    func(c *cluster, _ *Request) { c.failing = "Imports" },
		"a failing check":      func(c *cluster, _ *Request) { c.failing = "SourceUnchanged" },
		"a failing Describing": func(c *cluster, _ *Request) { c.failing = "Description" },
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			memo := c.remembered(rows("a,1", 100))
			r := c.request(rows("a,1", 100))
			earlier := c.compareRequest(r)
			if holds, err := Holds(t.Context(), r, c, earlier); !holds || err != nil {
				t.Fatalf("before the change: %v, %v", holds, err)
			}
			change(c, &r)
			got, err := Recall(t.Context(), r, c, memo)
			holds, _ := Holds(t.Context(), r, c, earlier)
			if got != nil || holds || (err != nil) != (c.failing != "") {
				t.Errorf("recalled %+v, holds %v: %v", got, holds, err)
			}
		})
	}
}

func TestASourceThatJoinsAJobIsNotRecalled(t *testing.T) {
	c := newCluster(t)
	memo := c.remembered(rows("a,1", 100))
	for _, owned := range []bool{true, false} {
		r := c.request(rows("a,1", 100), func(r *Request) { r.Owned = map[assertion.Hash]bool{atlas: owned} })
		if got, err := Recall(t.Context(), r, c, memo); err != nil || (got != nil) != owned {
			t.Errorf("owned is %v: %+v, %v", owned, got, err)
		}
	}
}

func TestComparisonsThatGiveNoMemo(t *testing.T) {
	c := newCluster(t)
	c.blocked = map[string]string{"2": v1.BlockedErased}
	if memo := c.remembered(rows("a,1 b,2", 100)); memo != nil {
		t.Errorf("a file with an erased value has the memo %+v", memo)
	}
	many := Comparison{Memo: Memo{Sources: map[string]MemoSource{}}}
	for i := range maxMemoSources {
		many.Memo.Sources[fmt.Sprint(i)] = MemoSource{}
	}
	if many.MemoAfter(map[string]MemoSource{"0": {Agent: ownKey}}) == nil || many.Memo.Sources["0"].Agent == ownKey {
		t.Error("the most sources give no memo, or it has changed the comparison")
	}
	many.Memo.Sources["one more"] = MemoSource{}
	if many.MemoAfter(nil) != nil {
		t.Error("too many sources give a memo")
	}
}

package query_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestScenarios(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	scenario.Run(t, map[string]scenario.Command{
		"answer": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			return r.Answer(query.AnswerRequest{Ask: askOf(c), Lens: c.Lens()})
		}),
		"answers": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			answers, err := r.AnswersOf(c.Ask(), c.Lens(), c.Text("subject"), c.Texts("predicate"))
			return listOf(answers), err
		}),
		"bounds": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			out, err := r.Answer(query.AnswerRequest{Ask: c.Ask(), Lens: c.Lens()})
			if err != nil {
				return nil, err
			}
			return fmt.Sprintf("%d other spellings, %d narrower, truncated: %t", len(out.OtherSpellings), len(out.Narrower), out.NarrowerTruncated), nil
		}),
		"has-step": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			has, err := r.HasStep(&assertion.ImportStep{Import: *c.Source("id"), Source: *c.Source("source"), Action: assertion.ImportAdded,
				Hashes: []assertion.Hash{c.Claims[c.Int("claim", 0)].ContentHash()}}, nil)
			return fmt.Sprint(has), err
		}),
		"figures":     reading(readFigures),
		"compare":     reading(readComparison),
		"skeptic":     reading(readSkeptic),
		"layered":     reading(readLayered),
		"resolution":  reading(readResolution),
		"list":        reading(readList),
		"constraints": reading(readConstraints),
		"warnings":    reading(readWarnings),
		"suggest": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			near, err := r.Suggest(c.Ask())
			return listOf(near), err
		}),
		"spell": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			return r.Spellings(v1.SpellingsRequest{Subjects: c.Texts("subject"), Predicates: c.Texts("predicate"), Sources: c.Texts("source"), Scope: c.Text("scope"), Exact: c.Flag("exact")})
		}),
		"sources-like": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			names, err := r.SourcesLike(c.Text("name"))
			return listOf(names), err
		}),
		"sources": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			return r.Sources(query.SourcesRequest{Limit: c.Int("limit", 10), After: c.Source("after")})
		}),
		"source":  reading(func(c *scenario.Call, r query.Reader) (any, error) { return r.Source(*c.Source("name")) }),
		"concept": reading(func(c *scenario.Call, r query.Reader) (any, error) { return r.Concept(c.Text("name")) }),
		"aliases": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			return r.Aliases(query.AliasesRequest{Limit: c.Int("limit", 10)})
		}),
		"in-scope": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			claims, truncated, err := r.ClaimsInScope(query.OnSource(*c.Source("source")), c.Int("most", 10))
			var subjects []string
			for _, claim := range claims {
				subjects = append(subjects, claim.Subject)
			}
			return fmt.Sprintf("%v, truncated: %t", subjects, truncated), err
		}),
		"predicates": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			stated, complete, err := r.StatedPredicates(c.Ask())
			if err != nil {
				return nil, err
			}
			main, err := r.MainPredicates(slices.Clone(stated))
			return fmt.Sprintf("%v, mainly %v, complete: %t", stated, main, complete), err
		}),
		"settled": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			var questions []assertion.Question
			err := r.EachDecision(c.Text("prefix"), query.Until(c.Time("as_of")), func(q assertion.Question) error {
				names, err := r.SettledAs(q)
				questions = append(questions, names...)
				return err
			})
			return listOf(questions), err
		}),
		"last-decision": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			last, err := r.LastDecision(c.Text("subject"), c.Text("predicate"))
			return listOf([]*v1.PastDecision{last}), err
		}),
		"imports": reading(func(c *scenario.Call, r query.Reader) (_ any, err error) {
			req := query.ImportsRequest{Source: c.Source("source"), Limit: c.Int("limit", 10)}
			if cursor := c.Cursor(); cursor != "" {
				if req.Before, err = v1.ParsePosition(cursor); err != nil {
					return nil, err
				}
			}
			return r.Imports(req)
		}),
		"import": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			return r.Import(query.ImportRequest{ID: *c.Source("id"), Source: c.Source("source"), Limit: c.Int("limit", 10)})
		}),
		"signing-keys": reading(func(c *scenario.Call, r query.Reader) (any, error) {
			return r.SigningKeys(query.SigningKeysRequest{Agent: c.Ask().Filter.Agent, Limit: c.Int("limit", 10)})
		}),
		"node-keys": reading(func(_ *scenario.Call, r query.Reader) (any, error) { return r.NodeKeys(struct{}{}) }),
		"node-key": func(c *scenario.Call) (any, error) {
			c.Put(&assertion.NodeKey{NodeID: c.Text("node"), Key: *c.Ask().Filter.Agent})
			return nil, nil
		},
		"succeed": func(c *scenario.Call) (any, error) {
			c.Put(byAdmin(&assertion.Succession{AgentID: *c.Ask().Filter.Agent, Successor: claimtest.Agent(c.Text("successor")), Timestamp: c.Log.Clock}))
			return nil, nil
		},
		"revoke": revokeCommand,
		"vote": func(c *scenario.Call) (any, error) {
			c.Put(&assertion.Vote{AssertionHash: c.Claims[c.Int("claim", 0)].ContentHash(), AgentID: *c.Ask().Filter.Agent, Weight: c.Number("weight", 1), Timestamp: c.Log.Clock})
			return nil, nil
		},
	})
}

func reading(read func(*scenario.Call, query.Reader) (any, error)) scenario.Command {
	return func(c *scenario.Call) (any, error) {
		return scenario.Read(c, func(r query.Reader, c *scenario.Call) (any, error) { return read(c, r) }, c)
	}
}

// listOf makes a response of a slice.
func listOf[T any](items []T) any {
	return struct {
		Items []T
		Count string
	}{items, fmt.Sprint(len(items))}
}

func byAdmin(e assertion.Entry) assertion.Entry {
	return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: "admin"}}
}

// askOf is Call.Ask with the flags explain, superseded and quarantined, and with scan and decay.
func askOf(c *scenario.Call) query.Ask {
	a := c.Ask()
	a.Explain, a.Scan = c.Flag("explain"), c.Int("scan", 0)
	a.Filter.Superseded, a.Filter.Quarantined = c.Flag("superseded"), c.Flag("quarantined")
	if decay, err := assertion.ParseDecay(c.Text("decay")); err == nil {
		a.Decay = &decay
	}
	return a
}

// revokeCommand revokes the key of signer. It voids what came after the log index after, or one claim.
func revokeCommand(c *scenario.Call) (any, error) {
	revocation := &assertion.Revocation{AgentID: *c.Ask().Filter.Agent, Timestamp: c.Log.Clock}
	if c.Flag("after") {
		revocation.After = &assertion.LogPoint{Index: uint64(c.Int("after", 0)), Offset: uint16(c.Int("offset", 65535))}
	}
	if c.Flag("claim") {
		revocation.Voids = []assertion.Voided{{Hash: c.Claims[c.Int("claim", 0)].ContentHash(), AgentID: revocation.AgentID}}
	}
	c.Put(byAdmin(revocation))
	return nil, nil
}

// readFigures shows all of an answer, including what a scenario leaves out of one.
func readFigures(c *scenario.Call, r query.Reader) (any, error) {
	response, err := r.Answer(query.AnswerRequest{Ask: askOf(c), Lens: c.Lens()})
	if err != nil {
		return nil, err
	}
	type value v1.AnswerValue
	type answer v1.Answer
	var values []value
	a := response.Answer
	for _, v := range slices.Concat(a.Shown, a.Against, a.Compatible, a.Previously) {
		values = append(values, value(v))
	}
	a.Shown, a.Against, a.Compatible, a.Previously = nil, nil, nil, nil
	return struct {
		Values []value
		Answer answer
	}{values, answer(a)}, nil
}

// readComparison compares the outcome of a question with that of the same predicate for another subject.
func readComparison(c *scenario.Call, r query.Reader) (any, error) {
	a, l, other := c.Ask(), c.Lens(), c.Text("with")
	_, first, err := r.Outcome(a, l, 0)
	if err != nil {
		return nil, err
	}
	in, second, err := r.Outcome(a.About(other, a.Filter.Predicate), l, 0)
	if err != nil {
		return nil, err
	}
	return struct {
		Same    string
		Outcome *v1.Outcome
	}{fmt.Sprint(query.SameValues(&in, first, second)), second.Outcome}, nil
}

// shorten drops the texts of an explanation, which the tests of the lenses check, and makes its parameters printable.
func shorten(e *v1.Explanation) {
	e.Rule, e.Decision = "", ""
	for name, value := range e.Parameters {
		e.Parameters[name] = fmt.Sprintf("%.12s", strings.Trim(querytest.AsJSON(value), `"`))
	}
}

func readSkeptic(c *scenario.Call, r query.Reader) (any, error) {
	out, err := r.Skeptic(query.SkepticRequest{Ask: askOf(c), Limit: c.Int("limit", 10)})
	if err == nil {
		shorten(&out.Explanation)
	}
	return out, err
}

func readLayered(c *scenario.Call, r query.Reader) (any, error) {
	out, err := r.Layered(askOf(c))
	if err == nil {
		shorten(&out.Explanation)
	}
	return out, err
}

func readResolution(c *scenario.Call, r query.Reader) (any, error) {
	out, err := r.Query(query.Request{Ask: askOf(c), Lens: c.Lens(), Limit: c.Int("limit", 10)})
	if err != nil {
		return nil, err
	}
	shorten(&out.Resolution.Explanation)
	return out.Resolution, nil
}

func readList(c *scenario.Call, r query.Reader) (any, error) {
	req := query.Request{Ask: askOf(c), Limit: c.Int("limit", 10), Cursor: c.Cursor()}
	if c.Flag("lens") {
		req.Lens = c.Lens()
	}
	page, err := r.Query(req)
	if err != nil {
		return nil, err
	}
	var claims []string
	for _, a := range page.Assertions {
		line := fmt.Sprintf("%s %s %s", a.Subject, a.Predicate, a.Object)
		if a.EffectiveConfidence != nil {
			line += fmt.Sprintf(" with %.3f left", *a.EffectiveConfidence)
		}
		claims = append(claims, line)
	}
	return struct {
		Claims     []string
		DidYouMean []v1.Suggestion `json:"did_you_mean"`
		NextCursor string          `json:"next_cursor"`
		Index      uint64
	}{claims, page.DidYouMean, page.NextCursor, page.Index}, nil
}

func readConstraints(c *scenario.Call, r query.Reader) (any, error) {
	out, err := r.Constraints(c.Ask())
	if err != nil {
		return nil, err
	}
	var lines []string
	for _, one := range out.Constraints {
		lines = append(lines, fmt.Sprintf("%s: %s, conflict %.2f, %q", one.Object, one.Verdict, one.ConflictScore, one.Reasons))
		for _, predicate := range slices.Sorted(maps.Keys(one.Sides)) {
			side := one.Sides[predicate]
			lines = append(lines, fmt.Sprintf("  %s: support %.2f, voices %d, tiers %d", predicate, side.Support, side.Voices, len(side.Tiers)))
		}
	}
	out.Constraints = nil
	return strings.Join(append(lines, c.Print(out, nil)), "\n"), nil
}

// readWarnings takes the last claims that were written for those of one request.
func readWarnings(c *scenario.Call, r query.Reader) (any, error) {
	created := c.Claims[len(c.Claims)-c.Int("last", 1):]
	warnings, err := r.NameWarnings(created...)
	if err != nil {
		return nil, err
	}
	var lines []string
	for i, claim := range created {
		for _, w := range warnings[claim] {
			lines = append(lines, fmt.Sprintf("claim %d, %s %s %v: %s", i, w.Field, w.Name, w.Existing, w.Message))
		}
	}
	again, err := r.NameWarnings(created...)
	return strings.Join(append(lines, fmt.Sprint(len(again), " when repeated")), "\n"), err
}

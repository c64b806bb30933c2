package query

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/index/shape"
	"github.com/stemedb/stemedb/lens"
)

func TestDecideTriesTheCheapestWayFirst(t *testing.T) {
	cell := requirements{present: true, needs: lens.NeedsTally, forLens: true}
	answer := cell
	answer.sources = true
	few := questionShape{Question: shape.Question{Claims: 5, Counted: true, Values: 2, Listed: true}}
	long := questionShape{Question: shape.Question{Claims: 5000, Counted: true, Values: 5000, Summed: true}}

	for name, c := range map[string]struct {
		requirements requirements
		shape        questionShape
		edit         func(*requirements, *questionShape)
		want         string
	}{
		"a cell of few claims":     {cell, few, nil, "[list small scan prepared large scan]"},
		"an answer of few claims":  {answer, few, nil, "[small scan list prepared large scan]"},
		"few claims that change":   {cell, few, func(req *requirements, _ *questionShape) { req.changes = true }, "[small scan prepared large scan]"},
		"few co-signed claims":     {answer, long, func(_ *requirements, s *questionShape) { s.Claims = 32 }, "[small scan sums prepared large scan]"},
		"one claim more":           {answer, long, func(_ *requirements, s *questionShape) { s.Claims = 33 }, "[latest small scan sums prepared large scan]"},
		"claims of 0.3":            {answer, long, func(_ *requirements, s *questionShape) { s.Claims, s.Counted = 2, false }, "[latest small scan sums prepared large scan]"},
		"a long history":           {answer, long, nil, "[latest sums prepared large scan]"},
		"a cell of few values":     {cell, long, func(_ *requirements, s *questionShape) { s.Values = 11 }, "[sums latest prepared large scan]"},
		"a cell of one value more": {cell, long, func(_ *requirements, s *questionShape) { s.Values = 12 }, "[latest sums prepared large scan]"},
		"a fact that changes":      {answer, long, func(req *requirements, _ *questionShape) { req.changes = true }, "[latest prepared large scan]"},
		"a decision":               {answer, long, func(req *requirements, _ *questionShape) { req.decided = true }, "[sums prepared large scan]"},
		"no lens":                  {answer, long, func(req *requirements, _ *questionShape) { req.forLens = false }, "[sums prepared large scan]"},
		"copies":                   {answer, long, func(_ *requirements, s *questionShape) { s.Copies = true }, "[sums prepared large scan]"},
		"some periods":             {answer, long, func(_ *requirements, s *questionShape) { s.Qualified = 100 }, "[latest sums prepared large scan]"},
		"too many periods":         {answer, long, func(_ *requirements, s *questionShape) { s.Qualified = 101 }, "[sums prepared large scan]"},
		"one source":               {answer, long, func(req *requirements, _ *questionShape) { req.oneSource = true }, "[latest large scan]"},
		"a full receipt":           {answer, long, func(req *requirements, s *questionShape) { req.receipt, s.Claims = true, 1000 }, "[large scan]"},
		"a receipt of more":        {answer, long, func(req *requirements, s *questionShape) { req.receipt, s.Claims = true, 1001 }, "[latest large scan]"},
		"an edition":               {answer, long, func(_ *requirements, s *questionShape) { s.editions = true }, "[prepared large scan]"},
		"every source":             {answer, long, func(req *requirements, _ *questionShape) { req.everySource = true }, "[prepared large scan]"},
		"a lens that reads votes":  {answer, long, func(req *requirements, _ *questionShape) { req.needs |= lens.NeedsVotes }, "[large scan]"},
		"two names":                {answer, questionShape{}, nil, "[small scan prepared large scan]"},
		"the past":                 {answer, questionShape{}, func(req *requirements, _ *questionShape) { req.present = false }, "[small scan large scan]"},
	} {
		if c.edit != nil {
			c.edit(&c.requirements, &c.shape)
		}
		if got := fmt.Sprint(decide(nil, c.requirements, c.shape)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

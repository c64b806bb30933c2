package mcp

import (
	"cmp"
	"context"
)

// formerTools are the names of earlier releases. Prompts and scripts that use them keep
// working, but they take no room in the tool list.
func formerTools() []tool {
	return []tool{askByLens("query", "consensus"), askByLens("skeptic", "skeptic"), askByLens("layered", "layered"), assertTool()}
}

// askByLens is ask under another name and with another default lens.
func askByLens(name, lens string) tool {
	t := askTool()
	t.name, t.unlisted = name, true
	t.run = func(c *call, ctx context.Context) (string, error) {
		c.args["lens"] = cmp.Or(c.args.text("lens"), lens)
		return c.ask(ctx)
	}
	return t
}

// assertTool is state for one claim.
func assertTool() tool {
	return tool{
		name: "assert", unlisted: true, effect: signs,
		example: `{"subject":"Aspirin","predicate":"dose","value":"100","source":"FDA label"}`,
		params:  append(claimParams(), param{name: "reference", kind: booleanKind}, budgetParam),
		run: func(c *call, ctx context.Context) (string, error) {
			if argument(c.args, "reference", false) {
				c.args["type"] = "Reference"
			}
			return c.state(ctx, []arguments{c.args})
		},
	}
}

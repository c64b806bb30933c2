package mcp

import (
	"cmp"
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// v01Limit is how many claims the tools of version 0.1 list by default.
const v01Limit = 20

// v01Tools are those of version 0.1. Programs read their JSON results, so these
// keep their shape. They take no space in the tool list.
func v01Tools() []tool {
	return []tool{
		v01QuestionTool("query", (*call).v01Query, param{name: "lens"}),
		v01QuestionTool("skeptic", (*call).v01Skeptic),
		v01QuestionTool("layered", (*call).v01Layered),
		{
			name: "assert", v01: true, effect: signs,
			example: `{"subject":"Aspirin","predicate":"dose","value":100,"source":"FDA label"}`,
			params:  append(claimParams(valueKind), param{name: "reference", kind: booleanKind}),
			run:     (*call).v01Assert,
		},
	}
}

func v01QuestionTool(name string, answer func(*call, context.Context, client.Query) (jsonObject, error), params ...param) tool {
	return tool{
		name: name, v01: true, example: `{"subject":"Aspirin","predicate":"dose"}`,
		params: append(params, subjectParam, predicateParam, param{name: "as_of"}, param{name: "known_at"}, param{name: "tolerance"},
			param{name: "min_confidence", kind: numberKind}, param{name: "limit", kind: integerKind}),
		run: func(c *call, ctx context.Context) (string, error) {
			q, err := c.query()
			if err != nil {
				return "", err
			}
			q.Lens, q.Limit = c.args.text("lens"), cmp.Or(argument(c.args, "limit", 0), v01Limit)
			result, err := answer(c, ctx, q)
			if err != nil {
				return "", err
			}
			result["subject"], result["predicate"] = q.Subject, q.Predicate
			return result.optional(jsonObject{"notes": c.notesJSON()}).encode()
		},
	}
}

func (c *call) v01Query(ctx context.Context, q client.Query) (jsonObject, error) {
	q.Lens = cmp.Or(q.Lens, defaultLens)
	got, err := c.resolve(ctx, q)
	if err != nil {
		return nil, err
	}
	r := got.Resolution
	return jsonObject{
		"lens": r.Lens, "confidence": r.Confidence, "because": r.Explanation.Decision, "conflict": resolutionConflictJSON(r),
		"runners_up": jsonList(r.RunnersUp, candidateJSON), "claims": jsonList(got.Assertions, claimJSON), "index": got.Index,
	}.optional(jsonObject{"answer": candidateJSON(r.Winner), "more": got.NextCursor != ""}), nil
}

func (c *call) v01Skeptic(ctx context.Context, q client.Query) (jsonObject, error) {
	got, err := c.Client.Skeptic(ctx, q)
	if err != nil {
		return nil, err
	}
	values := make([]any, len(got.Claims))
	for i, v := range got.Claims {
		values[i] = candidateJSON(&v1.Candidate{Object: v.Object, Share: v.Share, Voices: v.Voices, Backing: v.Backing, Tiers: v.Tiers, Findings: v.Findings})
	}
	q.Tolerance = "" // applies to answers only
	listed, err := c.claimsOn(ctx, q)
	if err != nil {
		return nil, err
	}
	return jsonObject{
		"lens": "skeptic", "conflict": conflictJSON(got), "values": values, "claims": jsonList(listed.Assertions, claimJSON), "index": got.Index,
	}, nil
}

func (c *call) v01Layered(ctx context.Context, q client.Query) (jsonObject, error) {
	overall, err := c.v01Skeptic(ctx, q)
	if err != nil {
		return nil, err
	}
	q.Limit = 0 // every class is shown
	got, err := c.Client.Layered(ctx, q)
	if err != nil {
		return nil, err
	}
	tiers := make([]any, len(got.Tiers))
	for i, tier := range got.Tiers {
		w, class := tier.Winner, []v1.TierSupport{{SourceClass: tier.SourceClass}}
		tiers[i] = jsonObject{
			"source_class": tier.SourceClass.String(), "conflict": tier.ConflictScore, "values": tier.Values, "voices": tier.Voices,
			"answer": candidateJSON(&v1.Candidate{Object: w.Object, Share: w.Share, Voices: w.Voices, Tiers: class, Findings: w.Findings}),
		}
	}
	return jsonObject{
		"lens": "layered", "cross_tier_conflict": got.CrossTierConflict, "tiers": tiers,
		"conflict": overall["conflict"], "claims": overall["claims"], "index": got.Index,
	}.optional(jsonObject{"answer": candidateJSON(got.Winner)}), nil
}

func (c *call) v01Assert(ctx context.Context) (string, error) {
	if argument(c.args, "reference", false) {
		c.args["type"] = "Reference"
	}
	d, err := c.newDraft(ctx, c.args, c.args.text("value"))
	if err != nil {
		return "", err
	}
	if err := markLists([]draft{d}); err != nil {
		return "", err
	}
	stored, err := c.store(ctx, d)
	if err != nil {
		return "", err
	}
	if note := whyNotNote(stored); note != "" {
		c.notes = append(c.notes, note)
	}
	result := jsonObject{"hash": stored.Hash.String(), "status": stored.Status, "index": stored.Index, "signer": assertion.AgentOf(c.Key).String()}
	r := &v1.Resolution{}
	if got, err := c.resolve(ctx, client.Query{Subject: d.claim.Subject, Predicate: d.claim.Predicate, Lens: defaultLens, Limit: 1}); err != nil {
		result["unread"] = errorText(err) // an error of the tool would deny that the claim is stored
	} else {
		r = got.Resolution
	}
	result["lens"], result["conflict"] = r.Lens, resolutionConflictJSON(r)
	return result.optional(jsonObject{
		"answer": candidateJSON(r.Winner), "own_claims": jsonList(stored.OwnClaims, ownClaimJSON),
		"replaced": jsonList(stored.Replaced, ownClaimJSON), "notes": c.notesJSON(),
	}).encode()
}

func (c *call) notesJSON() []any {
	return jsonList(c.notes, func(note *string) string { return *note })
}

// Package stranger measures whether an agent that has written none of the claims
// can answer plain questions through the MCP tools, and at what cost.
//
// The stranger is a script, not a model. It knows how English questions are built
// and how the tools lay out their answers, but no subject, predicate or synonym.
// It may use only listed tools and arguments, and never sees the expected answers.
//
// Each folder of testdata is a set, run on a node of its own:
//
//   - evidence.jsonl: on each line a claim, as the arguments of the tool state plus
//     "agent"; or {"describe": PREDICATE}, {"settle": ARGUMENTS} or {"mark": true}.
//   - questions.txt: one question a line. {mark} stands for the time of the mark.
//   - answers.jsonl: for each question {"says": [...], "not": [...]}, the words that
//     the stranger's reply must and must not contain. Tool output is not judged.
//
// The sets are invented and model-labelled.
package stranger

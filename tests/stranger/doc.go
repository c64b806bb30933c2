// Package stranger examines whether a model that has seen neither the data nor the code can answer
// plain questions through the MCP tools. It passes with 19 of 20 right in at most 30 calls.
//
// The evidence is written as agents write it: with other spellings, synonyms, mixed units, lists and
// updates, and without descriptions of predicates. The files are in testdata:
//
//   - evidence.jsonl has on each line an "agent" and the arguments of one tool, under the tool's
//     name. Agents such as helper#1 and helper#2 have one name and two signing keys. A later line
//     refers to the claim of a line with a "label" as {label}. {"mark":true} notes the time.
//   - questions.txt has one question on each line, where {mark} stands for that time.
//   - answers.jsonl has the right answer to each, and calls whose output shows it.
//
// To examine a model, start an empty node, and run:
//
//	go build -o stranger ./tests/stranger/cmd
//	./stranger URL load >questions.txt
//
// Give the model those questions, and no other way to the node than these two commands:
//
//	./stranger URL tools
//	./stranger URL call search '{"query":"words"}'
//
// Each call is added to the file that STRANGER_LOG names, so that the calls can be counted.
//
// The test of this package uses no model. It only checks that the tools can show every answer, and
// so says nothing of how well a model finds them. The set is invented and model-labelled.
package stranger

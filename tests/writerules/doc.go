// Package writerules tests every rule of writing on every way to write, so that no check guards one way and
// misses its neighbour. It has no code of its own.
//
// The table is in table_test.go. Its rows are the rules (rules_test.go), and its columns the ways (ways_test.go).
// A cell says that the result is right, that the write is refused and changes nothing, or why the rule does not
// hold there. An empty cell fails, and so does a route, command, MCP tool or console form that is neither
// in a column nor set aside with a reason (interfaces_test.go).
//
// The ways are the real programs and interfaces. All cells share one node, and each has its own names. A cell of
// an export or a backup also starts the other database that its file comes from.
//
// A plain `go test` runs the columns that need only Go. With -python it runs the others, a DataFrame and the
// memory, as `make test-sdk-writers` does. To run one cell, name its rule and its way:
//
//	go test ./tests/writerules -run 'TestEveryRuleHoldsOnEveryWayToWrite/a_shorter_list/job'
package writerules

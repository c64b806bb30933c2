// Package importbench measures imports with stemectl into nodes of its own. It needs Linux.
//
// `bench import` imports a generated table, and prints the rate and the peak memory of stemectl.
// `bench import-export` loads copies of the airports, exports them, and times the import of that export
// into a new node. The package's Go benchmark compares what kinds of content cost a node.
package importbench

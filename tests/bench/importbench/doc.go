// Package importbench imports a generated table with stemectl into nodes of its own,
// and prints the rate and the peak memory of stemectl. Its Go benchmark compares what
// kinds of content cost a node. It needs Linux.
package importbench

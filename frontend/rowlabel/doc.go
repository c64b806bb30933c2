// Package rowlabel is how front ends ask a node for the labels of rows, and how they print a label
// with its key. The node decides what the label of a row is, and which row a label stands for.
package rowlabel

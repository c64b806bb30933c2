// Package rowlabel is how front ends ask a node for the labels of rows, and how they print a label
// with its key. The node decides what the label of a row is, and which row a label stands for.
//
// A node of version 0.4 knows no labels, so its rows are shown by their keys alone.
package rowlabel

// Package writegap writes claims through one URL in a closed loop until its
// standard input ends, and tells the longest time between two acknowledgements.
// Then it reads every acknowledged claim back. It prints a line once the first
// claims are acknowledged, so that whoever started it can break something.
package writegap

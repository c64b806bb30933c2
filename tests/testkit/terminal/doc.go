// Package terminal runs a program on a pseudo-terminal, and returns what a person would see on the screen.
// Programs print other things there than into a pipe.
package terminal

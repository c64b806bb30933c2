// Package presentation has the rules that the console and a terminal share when they show the same thing to a person:
// the marks of verdicts, the figures of sources, the names of joined subjects, and the pairs of values to make equal.
//
// It works out no answer or figure itself. It must never shape what goes to a pipe, a file or JSON, because programs read those.
package presentation

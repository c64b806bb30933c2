// Package text groups the packages that read, compare and write text, so that every interface treats a name, a value or
// a time alike. It has no code of its own.
package text

// Package advice groups the packages that check what a person is about to do, or suggest a schema or a quota. It has no
// code of its own.
package advice

// Package content makes up the kinds of text that people store, such as web addresses, source code
// and Chinese, so that tests and benchmarks can compare what they cost with plain words.
//
// The same seed gives the same texts. None of them is an attack.
package content

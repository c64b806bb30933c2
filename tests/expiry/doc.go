// Package expiry holds the tests of what the expiry of replaced claims promises as a whole. One applies the same
// random histories to an index with expiry and to one without, and compares their answers.
//
// The rule itself is tested in index/expiry, and what holds a claim in node/jobs.
package expiry

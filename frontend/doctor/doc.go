// Package doctor examines the nodes of a cluster and says what is wrong and what to do.
// `stemectl cluster doctor`, `stemectl cluster debug` and the console show its findings.
//
// [Look] collects what one node reports over HTTP, and a [Report] holds the same for a node
// that another node asks. [Diagnose] judges the reports together.
// A node that does not answer is a finding, never an error. A check without recent data is
// never "ok": it is a warning that says "unknown", and why. The package only
// reads: it must never change a node.
package doctor

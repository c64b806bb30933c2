// Package conformance runs the cases of sdk/conformance against the Go packages
// and a real node, which makes them the reference for the SDKs in other languages.
// TestVectors of the package assertion runs vectors.json. It has no code of its own.
package conformance

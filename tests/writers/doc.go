// Package writers checks that an application reads what it wrote, through the SDKs for Go, Python and
// TypeScript on one real node. It runs the cases of sdk/conformance/client/writer.json, and compares
// seeded random histories with a developer's model, in which each source's last statement counts.
//
// The cases, the generator and the model exist only here. Each SDK has a small driver that makes one call
// for each line of JSON. Those for Python and TypeScript are processes whose clocks are some seconds fast
// or slow, and each history is written by two drivers with the same signing key.
//
// The same drivers show that running clients stay with their database beside a node of another one, directly and
// through HAProxy, and that they carry on after restores.
//
// A plain `go test` uses only the Go SDK, and few histories. `make test-sdk-writers` uses all three.
// The package has no code of its own.
package writers

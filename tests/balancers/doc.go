// Package balancers runs Debian's HAProxy and nginx with the files in deploy/, in front of mock
// nodes that refuse, fail, hang or stop as a test tells them. It checks which requests are repeated,
// that a node's own answer gets through when no node is ready, that slow nodes are waited for, that
// streams leave room for other requests, and that the logs have no names. It has no code of its own.
//
// scripts/debian-programs.sh fetches both programs. Outside CI, the tests are skipped if it has not
// run. tests/operations puts the same programs in front of real nodes.
package balancers

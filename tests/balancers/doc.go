// Package balancers runs Debian's HAProxy and nginx with the files in deploy/, in front of mock
// nodes that refuse, fail, hang or stop as a test tells them. It checks which requests are repeated,
// that a node's own answer gets through when no node is ready, that slow nodes are waited for, that
// streams and requests that wait for a leader leave room for others, that the longest URLs get through,
// that a node's certificate is verified, and that the logs have no names. One test uses a real cluster that
// has lost its majority. The package has no code of its own.
//
// scripts/debian-programs.sh fetches both programs. Outside CI, the tests are skipped if it has not
// run. tests/operations follows the manual's procedures with the same programs.
package balancers

// Package operations follows docs/operate/operations.md: it runs every code block of the page, in
// order and in one shell, against real nodes.
//
// A machine is a folder and a loopback address. The test changes only the page's addresses
// and absolute paths; testdata/machines.sh stands in for ssh, apt and systemd, so that
// neither root nor containers are needed. For each section with commands,
// testdata/checks.sh has a function after_SECTION that checks what they have done, and may
// have one before_SECTION that sets the scene. go test -v prints the whole session.
package operations

// Package datadir is for everything that works in a node's data directory: it locks the
// directory, brings changes to the disk, and leaves the files to the user that the node
// runs as, whoever runs a command.
package datadir

// Package datadir serves all code that works in a node's data directory. It locks the directory,
// makes changes durable, and keeps the files owned by the node's user, whoever runs a command.
package datadir

// Package datadir serves all code that works in a node's data directory. It locks the directory,
// makes changes durable, and keeps the files owned by the node's user, whoever runs a command.
// It also recognises the links and mount points by which a part of the directory lies elsewhere.
package datadir

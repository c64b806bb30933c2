// Package archive holds the commands of stemectl that back up, restore, export and erase data, and
// those that verify exports, receipts and the log.
package archive

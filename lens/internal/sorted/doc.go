// Package sorted merges and divides lists that are sorted already. It changes none of them.
package sorted

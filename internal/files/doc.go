// Package files groups the packages that write, sync, count and recognise files on a local disk. It has no code of its
// own.
package files

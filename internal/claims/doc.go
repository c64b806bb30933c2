// Package claims groups the rules about claims, sources and keys that several layers must apply alike, such as
// encodings, hashes and special names. It has no code of its own.
package claims

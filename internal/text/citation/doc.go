// Package citation says which source a claim has really cited, and when a reader needs to see who signed it.
//
// A claim signs only the hash of its source. The name that people see is free text, from the claim's metadata or from
// whoever has described the source, so it may be the name of any other source. Only a text with the signed hash proves anything.
//
// The node and the front ends share this rule. The package reads nothing itself.
package citation

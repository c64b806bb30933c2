// Package yamlfile reads the YAML that people write by hand or paste from elsewhere: job files and mappings.
//
// Invariants
//   - An unknown key is an error.
//   - An error says what to change, and names no Go type.
//   - Only what has one meaning is put right: a number or boolean in quotes, and an unusual space around a
//     value. Typographic quotes are refused, since they would otherwise become a part of the value.
//
// It knows nothing of what the keys mean. Tables in YAML are read by package table.
package yamlfile

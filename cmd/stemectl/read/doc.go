// Package read holds the commands of stemectl that ask for answers, search, list tables and follow
// changes. Other commands use its functions to print an answer in the same way.
package read

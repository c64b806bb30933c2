// Package agreement finds the description under which the values in a dispute would agree, such as 4.50 and 4.5.
//
// Only a person knows whether those are prices or versions. So the package gives advice, and never changes how a value is
// read. It proposes no type for a predicate that has one, and keeps the rest of the description.
package agreement

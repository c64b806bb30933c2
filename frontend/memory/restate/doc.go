// Package restate signs a claim once more if its author's earlier claims keep it from counting.
//
// A claim's hash is its identity, and its date has whole seconds. So the third of "open", "closed", "open" can be
// the first one again, which the node takes for a late retry. Only the author knows that it is meant as a new
// statement. [Store] then gives it an event mark, which makes it a new claim.
//
// Invariants:
//   - The first try sends the claim as it was built, so one that counts gets no mark.
//   - It decides by the node's response, and reads nothing.
//
// It must never change a date that the author has given, or sign again because of another signer's claim.
package restate

// Package memory groups the conventions by which an agent's memory is stored as claims, which the server and the front
// ends share. It has no code of its own.
package memory

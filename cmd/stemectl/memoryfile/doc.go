// Package memoryfile turns the JSONL file of the MCP memory server into claims.
//
// An entity gives one claim on entity_type and one on observation for each of its
// observations. A relation gives a claim whose value refers to the other entity.
package memoryfile

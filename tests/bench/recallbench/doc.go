// Package recallbench measures how often the first five results of a search hold the evidence for a
// question of LoCoMo (github.com/snap-research/LoCoMo), for one real node and for SQLite's FTS5.
//
// It stores the data set's observations, each of which cites the turns of the conversation that it
// is drawn from. A result holds the evidence if it cites a turn that the question cites. Each
// conversation is searched by itself. Questions that no observation can answer are left out, and so
// are those of category 5, which rest on a false premise. It needs the program sqlite3.
package recallbench

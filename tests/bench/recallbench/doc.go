// Package recallbench measures how often the first result of a search, and the first five, hold the evidence
// for a question of LoCoMo (github.com/snap-research/LoCoMo): for SQLite's FTS5, for a real node, and for one
// with an embedding service.
//
// It stores the turns of the data set's conversations, and its observations, each of which cites the turns
// that it is drawn from. A result holds the evidence if it is or cites a turn that the question cites. Each
// conversation is searched by itself. Questions that nothing stored can answer are left out, and so
// are those of category 5, which rest on a false premise. It needs the program sqlite3.
//
// The folder personal has 40 further questions that share no word with their evidence, and 1,000 other
// passages. A model wrote them, before the fusion of rankings was tuned.
//
// To add semantic search, start `python -m stemedb.meaning` and give its URL. The benchmark then fails if
// a figure is worse than with words alone, or if fewer than 28 personal questions are answered.
package recallbench

// Package matchbench measures package match: its F1 on sets whose right groups are known, before and after a
// person has answered its doubts, how many of those doubts are true pairs, and how its time and memory grow from
// 10,000 to 100,000 records in each source.
//
// The real sets are those of Leipzig University, in a folder with one subfolder for each. A subfolder has a gzipped
// CSV file for each source, with the column id, and gold.csv.gz, with the columns id and entity.
package matchbench

// Package imports holds the commands of stemectl that import files, run load jobs, and list or undo
// imports. They read flags and print results, while importer does the work.
package imports

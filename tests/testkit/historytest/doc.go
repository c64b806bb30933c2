// Package historytest applies the random histories of package kindtest to an index, or sends them over HTTP.
package historytest

// Package unixtime is the one reader of the times in flags, parameters, job files, tool arguments and forms.
//
// [Parse] reads what a person types, and [ParseParameter] what a program sends to the HTTP API. Both return a
// [Span], because a year, a month or a date lasts a while. The caller chooses the second that its use needs,
// such as [Span.Start] for the beginning of a period and [Span.End] for its end. [ParseLength] reads how long
// something lasts.
//
// The package never guesses between two readings, and never reads the clock: callers pass the present. It does
// not read the cells of imported tables, whose format the importer detects from a whole column.
package unixtime

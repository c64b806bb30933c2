// Package table reads tables the way people save them: delimited text in UTF-8 or a named
// encoding, JSON, YAML, Excel workbooks and Parquet, plain or inside gzip or zip.
// In JSON and YAML, paths lead to nested records and values. OpenFolder makes one
// table of many files.
//
// Unpack turns an input into a File that can be read many times. Open works out
// its format, encoding, separator and header. Table.Each streams the rows.
// Table.InferColumns and DateSurvey decide what the cells of a column mean, after
// seeing all of them. A Description and the last edition (Column.Earlier) settle what they leave open.
// A column's decimal mark (decimal_mark.go) also holds for the amounts that stay texts (amounts.go).
// OrderSurvey and DateReader do the same for dates that are values, and write them in the form of ISO 8601.
//
// Invariants
//   - Every guess is described in words and can be overridden. Where two readings
//     are plausible, the result is an error that names the deciding option by its
//     command-line flag. An Ambiguity also lists each way on, with its key in a mapping.
//   - What a file proves comes before a choice that is remembered (Options.Remembered, given_mark.go).
//   - A column without a heading is named by its position.
//   - An input that is known not to be the whole table (Partial) is refused, unless the options allow it.
//   - A bad cell or row is marked as such, and reading goes on. Damage that hides
//     where rows begin or end is an error.
//   - Rows are streamed, except from YAML, whose size is bounded. Whatever else
//     grows with the input goes to temporary files,
//     which File.Close removes.
//   - Text from the input is quoted and cut before it appears in a message.
//
// The package knows nothing of claims, and never writes to its input.
//
// Edge cases:
//   - An amount is respelled only if answers would misread it. With a decimal comma, 1,125 kg becomes 1.1250 kg, which
//     cannot be mistaken for thousands.
//   - Periods from pandas read as 2025, 2025Q4 or 2025-11, and durations as 90 s.
package table

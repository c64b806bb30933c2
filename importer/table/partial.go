package table

import "fmt"

// Partial says why an input is not the table that its source states. Open refuses such an input
// unless Options.AllowPartial is set.
type Partial struct {
	// Reason is a clause such as "the reply names a next page".
	Reason string
	// Remedy says how a job gets the whole table, and ends with the lines for the job file.
	Remedy string
}

// checkWhole refuses a partial input, or notes in the layout that it has been accepted.
func (t *Table) checkWhole() error {
	partial := t.file.Partial
	switch {
	case partial == nil:
		return nil
	case t.options.AllowPartial:
		t.describe("taken as it is although %s", partial.Reason)
		return nil
	}
	return fmt.Errorf("%s. %s\nTo take it as it is all the same, add --allow-partial", partial.Reason, partial.Remedy)
}

// PageSize returns the number of rows of a download that has exactly as many as servers usually put on a page.
// It is 0 for any other table, and if the options allow a part. The table must have been read to its end.
func (t *Table) PageSize() int {
	if t.file.Downloaded && !t.options.AllowPartial && (t.rows == 100 || t.rows == 1000) {
		return t.rows
	}
	return 0
}

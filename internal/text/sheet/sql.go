package sheet

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

var sqlTypes = map[assertion.ValueType]string{
	assertion.TypeNumber: "REAL", assertion.TypeInteger: "INTEGER", assertion.TypeBoolean: "BOOLEAN", assertion.TypeDate: "DATE",
	typeTimestamp: "TIMESTAMP",
}

// writeSQL writes a script for SQLite that replaces a table in one transaction. SQLite's import of
// CSV would make texts of numbers, and empty texts of missing values.
func writeSQL(w io.Writer, table string, columns []v1.TableColumn, rows rowWalk) error {
	definitions, taken := make([]string, len(columns)), map[string]bool{}
	for i, c := range columns {
		for taken[strings.ToLower(c.Predicate)] { // SQLite ignores letter case in names
			c.Predicate += "_"
		}
		kind := sqlTypes[c.Type]
		if kind == "" || c.List {
			kind = "TEXT"
		}
		definitions[i], taken[strings.ToLower(c.Predicate)] = quoted(c.Predicate, `"`)+" "+kind, true
	}
	out, table := bufio.NewWriter(w), quoted(table, `"`)
	fmt.Fprintf(out, "BEGIN;\nDROP TABLE IF EXISTS %s;\nCREATE TABLE %[1]s (%s);\n", table, strings.Join(definitions, ", "))
	err := rows(func(cells []any) error {
		values := make([]string, len(cells))
		for i, cell := range cells {
			values[i] = sqlValue(columns[i], cell)
		}
		_, err := fmt.Fprintf(out, "INSERT INTO %s VALUES (%s);\n", table, strings.Join(values, ", "))
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintln(out, "COMMIT;")
	return out.Flush()
}

func sqlValue(c v1.TableColumn, cell any) string {
	text := textOf(cell)
	switch {
	case cell == nil:
		return "NULL"
	case c.List:
		text = jsonArray(itemsOf(cell))
	case c.Type == typeTimestamp: // as the functions of SQLite write it, so that texts sort by time
		text = timeOf(cell).Format("2006-01-02 15:04:05.999999999")
	case c.Type == assertion.TypeInteger:
		return text
	case c.Type == assertion.TypeNumber, c.Type == assertion.TypeBoolean:
		return fmt.Sprint(cell)
	}
	if strings.ContainsAny(text, "\r\n\x00") { // the shell of SQLite reads lines, and would change their ends
		return fmt.Sprintf("CAST(X'%X' AS TEXT)", text)
	}
	return quoted(text, "'")
}

func quoted(text, quote string) string {
	return quote + strings.ReplaceAll(text, quote, quote+quote) + quote
}

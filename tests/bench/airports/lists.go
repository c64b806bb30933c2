package airports

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// lists are the files that the job reads.
var lists = []struct {
	file       string
	headerRows int
	icao       int // the number of that column, or -1
}{
	{"airportsdata.csv.gz", 1, 0}, {"ip2location-old.csv.gz", 1, 3}, {"openflights.dat.gz", 0, 5}, {"openflights-countries.dat.gz", 0, -1},
}

// Check returns an error unless data is the folder of the airports.
func Check(data string) error {
	if data == "" {
		return errors.New("no folder with the airports was named")
	}
	for _, list := range lists {
		if _, err := os.Stat(filepath.Join(data, list.file)); err != nil {
			return fmt.Errorf("%s is not the folder of the airports, which `make datasets` makes: %w", data, err)
		}
	}
	return nil
}

// Multiply writes lists with so many copies of each airport of the folder data. A copy has its number behind its code.
func Multiply(data, into string, copies int) error {
	for _, list := range lists {
		rows, err := readList(filepath.Join(data, list.file))
		if err != nil {
			return fmt.Errorf("%s: %w", list.file, err)
		}
		if list.icao >= 0 {
			originals := slices.Clone(rows[list.headerRows:])
			rows = rows[:list.headerRows]
			for n := range copies {
				for _, row := range originals {
					row = slices.Clone(row)
					if code := row[list.icao]; code != "" && code != `\N` {
						row[list.icao] = fmt.Sprint(code, "-", n)
					}
					rows = append(rows, row)
				}
			}
		}
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		if err := errors.Join(csv.NewWriter(w).WriteAll(rows), w.Close(), os.WriteFile(filepath.Join(into, list.file), packed.Bytes(), 0o600)); err != nil {
			return err
		}
	}
	return nil
}

func readList(path string) ([][]string, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	if err != nil {
		return nil, err
	}
	return csv.NewReader(unpacked).ReadAll()
}

// Subjects returns the sorted first column of a written table.
func Subjects(table string) (subjects []string, err error) {
	content, err := os.ReadFile(table)
	if err != nil {
		return nil, err
	}
	rows, err := csv.NewReader(bytes.NewReader(content)).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", table, err)
	}
	if len(rows) < 2 {
		return nil, fmt.Errorf("%s has no rows", table)
	}
	for _, row := range rows[1:] {
		subjects = append(subjects, row[0])
	}
	slices.Sort(subjects)
	return subjects, nil
}
